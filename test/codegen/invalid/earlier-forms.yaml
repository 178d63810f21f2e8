# earlier-forms.yaml:71:22 V013 substitute: every version of Colour has Red
#    |
# 71 |       Red: { tag: 1, olderAs: Green, doc: "Old." }
#    |                      ^^^^^^^ remove olderAs, or write since
#
# earlier-forms.yaml:73:42 V013 substitute: Colour has no value Gren in version 1
#    |
# 73 |       Blue: { tag: 3, since: 2, olderAs: Gren, doc: "New." }
#    |                                          ^^^^ did you mean "Green"?
#
# earlier-forms.yaml:74:80 V011 earlier form: tokens contain the name of a claim, so it cannot change
#    |
# 74 |   Claims: { doc: "A caller.", struct: { team: { type: u8, before: { 2: { name: org } }, example: 1, doc: "Renamed." } } }
#    |                                                                                ^^^ add a new claim with since, and write removed and ignorable on this one
#
# earlier-forms.yaml:76:1 D008 caller: caller is for services, and this schema has no commands, queries or jobs
#    |
# 76 | caller: Claims
#    | ^^^^^^ remove it
#
# earlier-forms.yaml:84:60 V011 earlier form: it exists only since version 2, so it has no form before version 2
#    |
# 84 |         late: { type: u16, since: 2, default: 0, before: { 2: { type: u8 } }, example: 1, doc: "New." }
#    |                                                            ^ write the first version with the new form
#
# earlier-forms.yaml:85:9 V004 field order: "ahead" (since 1) comes after "late" (since 2)
#    |
# 85 |         ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
#    |         ^^^^^ new fields go last; to use reserved bits, keep their constant beside "late" with removed: 2
#
# earlier-forms.yaml:85:39 V002 version: version 3 is not declared
#    |
# 85 |         ahead: { type: u16, before: { 3: { type: u8 } }, example: 1, doc: "No such version." }
#    |                                       ^ declare it under versions
#
# earlier-forms.yaml:86:51 V011 earlier form: it is removed in version 2, so no version has the new form
#    |
# 86 |         gone: { type: u16?, removed: 2, before: { 2: { type: u8? } }, example: 1, doc: "Never wider." }
#    |                                                   ^ write its last form, without before
#
# earlier-forms.yaml:87:28 V011 earlier form: "size" is used by "text", so it cannot change
#    |
# 87 |         size: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
#    |                            ^^^^^^ add a new field with since, and write removed on this one
#
# earlier-forms.yaml:88:58 V011 earlier form: "colour" also names another field, so JSON could mean either
#    |
# 88 |         text: { type: string<size>, before: { 2: { name: colour } }, example: a, doc: "Had the name of another." }
#    |                                                          ^^^^^^ give the other field a new name
#
# earlier-forms.yaml:98:9 E004 example: "width" of Draw needs an example: there is no example of u16
#    |
# 98 |         width: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
#    |         ^^^^^ add example: and a value, or use a type that has one
#
# earlier-forms.yaml:98:29 V011 earlier form: "width" is used by "Line", so it cannot change
#    |
# 98 |         width: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
#    |                             ^^^^^^ add a new field with since, and write removed on this one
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
  Line: { doc: "A line.", struct: { dots: { type: bytes<width>, example: a, doc: "Its dots." } } }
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
    Draw:
      tag: 3
      doc: A struct uses one of its fields, and a type has the name of another.
      fields:
        width: { type: u16, before: { 2: { type: u8 } }, doc: "Counts." }
        line: Line
        uuid: { type: u16, before: { 2: { type: u8 } }, example: 1, doc: "Has grown." }
        ids: { type: "list<u8, uuid>", example: [], doc: "Some ids." }
