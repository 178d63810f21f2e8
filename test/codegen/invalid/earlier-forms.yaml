# earlier-forms.yaml:56:22 V013 substitute: every version of Colour has Red
#    |
# 56 |       Red: { tag: 1, olderAs: Green, doc: "Old." }
#    |                      ^^^^^^^ remove olderAs, or write since
#
# earlier-forms.yaml:58:42 V013 substitute: Colour has no value Gren in version 1
#    |
# 58 |       Blue: { tag: 3, since: 2, olderAs: Gren, doc: "New." }
#    |                                          ^^^^ did you mean "Green"?
#
# earlier-forms.yaml:59:80 V011 earlier form: tokens have a claim's name, so it cannot change
#    |
# 59 |   Claims: { doc: "A caller.", struct: { team: { type: u8, before: { 2: { name: org } }, example: 1, doc: "Renamed." } } }
#    |                                                                                ^^^ add a new claim with since, and write removed and ignorable on this one
#
# earlier-forms.yaml:60:1 D008 caller: caller is for services, and this schema has no commands, queries or work
#    |
# 60 | caller: Claims
#    | ^^^^^^ remove it
#
# earlier-forms.yaml:68:60 V011 earlier form: it is there only since version 2, so it has no form before version 2
#    |
# 68 |         late: { type: u16, since: 2, default: 0, before: { 2: { type: u8 } }, example: 1, doc: "New." }
#    |                                                            ^ write the first version with the new form
#
# earlier-forms.yaml:69:9 V004 field order: "ahead" (since 1) comes after "late" (since 2)
#    |
# 69 |         ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
#    |         ^^^^^ new fields go last; to use reserved bits, keep their constant beside "late" with removed: 2
#
# earlier-forms.yaml:69:39 V002 version: version 3 is not declared
#    |
# 69 |         ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
#    |                                       ^ declare it under versions
#
# earlier-forms.yaml:70:28 V011 earlier form: "size" is used by "text", so it cannot change
#    |
# 70 |         size: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
#    |                            ^^^^^^ add a new field with since, and write removed on this one
#
# earlier-forms.yaml:71:58 V011 earlier form: "colour" also names another field, so JSON could mean either
#    |
# 71 |         text: { type: string<size>, before: { 2: { name: colour } }, example: a, doc: "Had the name of another." }
#    |                                                          ^^^^^^ give the other field a new name
protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Colour:
    doc: A colour.
    enum: u8
    values:
      Red: { tag: 1, olderAs: Green, doc: "Old." }
      Green: { tag: 2, doc: "Old." }
      Blue: { tag: 3, since: 2, olderAs: Gren, doc: "New." }
  Claims: { doc: "A caller.", struct: { team: { type: u8, before: { 2: { name: org } }, example: 1, doc: "Renamed." } } }
caller: Claims
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        colour: Colour
        late: { type: u16, since: 2, default: 0, before: { 2: { type: u8 } }, example: 1, doc: "New." }
        ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
        size: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
        text: { type: string<size>, before: { 2: { name: colour } }, example: a, doc: "Had the name of another." }
