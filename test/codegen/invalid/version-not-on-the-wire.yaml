# version-not-on-the-wire.yaml:10:3 V007 version on the wire: there is more than one version, and the frame does not carry it
#    |
# 10 |   2: { status: draft, packing: byte, doc: "Second." }
#    |   ^ remove version 2 and each since: 2; version 1 can gain messages and flows, so put new fields into a new message

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
