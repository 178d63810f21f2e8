# C002-forms.yaml:43:9 C002 narrower: version 1: client.Order.a took any and takes any in the shortest form
#    |
# 43 |         a: { type: v32, overlong: reject, example: 1, doc: "A value." }
#    |         ^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
#
# C002-forms.yaml:44:9 C002 narrower: version 1: client.Order.b took any in at most 4 bytes and takes any in at most 3 bytes
#    |
# 44 |         b: { type: v32, bytesMax: 3, example: 1, doc: "A value." }
#    |         ^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
#
# C002-forms.yaml:45:9 C002 narrower: version 1: client.Order.c took any with zeros and takes any
#    |
# 45 |         c: { type: "string[4]", example: a, doc: "A value." }
#    |         ^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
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
        b: { type: v32, bytesMax: 4, example: 1, doc: "A value." }
        c: { type: "string[4]", terminator: none, example: a, doc: "A value." }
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
        a: { type: v32, overlong: reject, example: 1, doc: "A value." }
        b: { type: v32, bytesMax: 3, example: 1, doc: "A value." }
        c: { type: "string[4]", example: a, doc: "A value." }
