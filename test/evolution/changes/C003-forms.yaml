# C003-forms.yaml:37:9 note C003 wider: version 1: client.Order.a took any in the shortest form and takes any; encoders send the same as before
#    |
# 37 |         a: { type: v32, example: 1, doc: "A value." }
#    |         ^
#
# C003-forms.yaml:38:9 warning C003 wider: version 1: client.Order.c took any and takes any with zeros
#    |
# 38 |         c: { type: "string[4]", terminator: none, example: a, doc: "A value." }
#    |         ^ older programs refuse the new values; to widen only the decoders, keep the old constraint and add check: encode
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        a: { type: v32, overlong: reject, example: 1, doc: "A value." }
        c: { type: "string[4]", example: a, doc: "A value." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        a: { type: v32, example: 1, doc: "A value." }
        c: { type: "string[4]", terminator: none, example: a, doc: "A value." }
