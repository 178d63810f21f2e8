# default-missing.yaml:35:9 V005 default: "gone" is removed in version 2 and needs a default, or an optional type
#    |
# 35 |         gone: { type: Id, removed: 2 }
#    |         ^^^^ choose what decoders return for a version without it: default: ..., or type: Id?. Add ignorable: true if encoders may leave its value out there
#
# default-missing.yaml:36:9 V005 default: "fresh" is new in version 2 and needs a default, or an optional type
#    |
# 36 |         fresh: { type: Id, since: 2 }
#    |         ^^^^^ choose what decoders return for a version without it: default: ..., or type: Id?. Add ignorable: true if encoders may leave its value out there
#
# default-missing.yaml:37:9 V005 default: "hasMore" is new in version 2 and is computed from other fields, so it cannot have a default
#    |
# 37 |         hasMore: { type: bool, since: 2, doc: "Whether more follows." }
#    |         ^^^^^^^ put it into a struct with them, which a version adds or removes as a whole
#
# default-missing.yaml:38:9 V005 default: "more" is new in version 2 and needs a default, or an optional type
#    |
# 38 |         more: { type: Id, when: hasMore, since: 2 }
#    |         ^^^^ choose what decoders return for a version without it: default: ..., or default: null for absent. Add ignorable: true if encoders may leave its value out there

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        gone: { type: Id, removed: 2 }
        fresh: { type: Id, since: 2 }
        hasMore: { type: bool, since: 2, doc: "Whether more follows." }
        more: { type: Id, when: hasMore, since: 2 }
