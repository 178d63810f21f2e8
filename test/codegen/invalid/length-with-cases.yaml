# length-with-cases.yaml:14:15 P002 earlier field: "size" has several types, chosen by "order", so it cannot be a length
#    |
# 14 |         body: bytes<size>
#    |               ^^^^^^^^^^^ give each case a struct with the length and with what it counts, and choose among these structs
protocol: bad
frame: { tag: u8 }
messages:
  client:
    Call:
      tag: 1
      fields:
        order: u8
        size: { type: u32le, by: order, cases: { 66: u32be } }
        body: bytes<size>
