# C001-by-without-type.yaml:33:9 C001 wire: version 1: client.Order.a was u8 by kind { 1: u8 } and is a choice by kind { 1: u8 }
#    |
# 33 |         a: { by: kind, cases: { 1: u8 }, example: 1, doc: "A value." }
#    |         ^ put u8 by kind { 1: u8 } back; a new version can have a new field of another type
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
        kind: { type: u8, example: 1, doc: "A value." }
        a: { type: u8, by: kind, cases: { 1: u8 }, example: 1, doc: "A value." }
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
        kind: { type: u8, example: 1, doc: "A value." }
        a: { by: kind, cases: { 1: u8 }, example: 1, doc: "A value." }
