# earlier-forms.yaml:61:22 V013 substitute: every version of Colour has Red
#    |
# 61 |       Red: { tag: 1, olderAs: Green, doc: "Old." }
#    |                      ^^^^^^^ remove olderAs, or write since
#
# earlier-forms.yaml:63:42 V013 substitute: Colour has no value Gren in version 1
#    |
# 63 |       Blue: { tag: 3, since: 2, olderAs: Gren, doc: "New." }
#    |                                          ^^^^ did you mean "Green"?
#
# earlier-forms.yaml:64:80 V011 earlier form: tokens contain the name of a claim, so it cannot change
#    |
# 64 |   Claims: { doc: "A caller.", struct: { team: { type: u8, before: { 2: { name: org } }, example: 1, doc: "Renamed." } } }
#    |                                                                                ^^^ add a new claim with since, and write removed and ignorable on this one
#
# earlier-forms.yaml:65:1 D008 caller: caller is for services, and this schema has no commands, queries or jobs
#    |
# 65 | caller: Claims
#    | ^^^^^^ remove it
#
# earlier-forms.yaml:73:60 V011 earlier form: it exists only since version 2, so it has no form before version 2
#    |
# 73 |         late: { type: u16, since: 2, default: 0, before: { 2: { type: u8 } }, example: 1, doc: "New." }
#    |                                                            ^ write the first version with the new form
#
# earlier-forms.yaml:74:9 V004 field order: "ahead" (since 1) comes after "late" (since 2)
#    |
# 74 |         ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
#    |         ^^^^^ new fields go last; to use reserved bits, keep their constant beside "late" with removed: 2
#
# earlier-forms.yaml:74:39 V002 version: version 3 is not declared
#    |
# 74 |         ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
#    |                                       ^ declare it under versions
#
# earlier-forms.yaml:75:51 V011 earlier form: it is removed in version 2, so no version has the new form
#    |
# 75 |         gone: { type: u16?, removed: 2, before: { 2: { type: u8? } }, example: 1, doc: "Never wider." }
#    |                                                   ^ write its last form, without before
#
# earlier-forms.yaml:76:28 V011 earlier form: "size" is used by "text", so it cannot change
#    |
# 76 |         size: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
#    |                            ^^^^^^ add a new field with since, and write removed on this one
#
# earlier-forms.yaml:77:58 V011 earlier form: "colour" also names another field, so JSON could mean either
#    |
# 77 |         text: { type: string<size>, before: { 2: { name: colour } }, example: a, doc: "Had the name of another." }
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
        gone: { type: u16?, removed: 2, before: { 2: { type: u8? } }, example: 1, doc: "Never wider." }
        size: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
        text: { type: string<size>, before: { 2: { name: colour } }, example: a, doc: "Had the name of another." }
    Resize:
      tag: 2
      doc: Nothing uses this message's size.
      fields:
        size: { type: u16, before: { 2: { type: u8 } }, example: 1, doc: "Has grown." }
