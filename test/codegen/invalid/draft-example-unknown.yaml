# draft-example-unknown.yaml:14:3 E004 example: type Sku needs an example: there is no example of string<u8>
#    |
# 14 |   Sku: { type: string<u8>, pattern: "[A-Z]{3}" }
#    |   ^^^ add example: and a value
#
# draft-example-unknown.yaml:17:41 E004 example: "code" of Ping needs an example: there is no example of string<u8>
#    |
# 17 |     Ping: { tag: 1, fields: { sku: Sku, code: { type: string<u8>, pattern: "[0-9]+" } } }
#    |                                         ^^^^ add example: and a value, or use a type that has one

protocol: bad
frame: { tag: u8 }
types:
  Sku: { type: string<u8>, pattern: "[A-Z]{3}" }
messages:
  client:
    Ping: { tag: 1, fields: { sku: Sku, code: { type: string<u8>, pattern: "[0-9]+" } } }
