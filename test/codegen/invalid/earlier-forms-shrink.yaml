# earlier-forms-shrink.yaml:32:41 V012 earlier form: version 2 takes 0..255, but the one before it takes 0..65535
#    |
# 32 |         narrower: { type: u8, before: { 2: { type: u16 } }, example: 1, doc: "Holds less." }
#    |                                         ^ for another change, add a new field with since, and write removed on the old one
#
# earlier-forms-shrink.yaml:33:41 V012 earlier form: version 2 requires a field that was optional
#    |
# 33 |         required: { type: u8, before: { 2: { type: u8? } }, example: 1, doc: "Was optional." }
#    |                                         ^ for another change, add a new field with since, and write removed on the old one
#
# earlier-forms-shrink.yaml:34:37 V012 earlier form: version 2 has u64 in the place of u32, which is another type in TypeScript and JSON; u53 and i53 are the widest that stay numbers
#    |
# 34 |         big: { type: u64, before: { 2: { type: u32 } }, example: 1, doc: "Is a bigint." }
#    |                                     ^ for another change, add a new field with since, and write removed on the old one
#
# earlier-forms-shrink.yaml:35:45 V012 earlier form: version 2 has string<u8> in the place of bytes<u8>, which is another type
#    |
# 35 |         text: { type: string<u8>, before: { 2: { type: bytes<u8> } }, example: a, doc: "Were bytes." }
#    |                                             ^ for another change, add a new field with since, and write removed on the old one
protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        narrower: { type: u8, before: { 2: { type: u16 } }, example: 1, doc: "Holds less." }
        required: { type: u8, before: { 2: { type: u8? } }, example: 1, doc: "Was optional." }
        big: { type: u64, before: { 2: { type: u32 } }, example: 1, doc: "Is a bigint." }
        text: { type: string<u8>, before: { 2: { type: bytes<u8> } }, example: a, doc: "Were bytes." }
