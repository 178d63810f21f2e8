# smallest-frame.yaml:10:5 A004 size: even the smallest Large has 101 bytes, and maxSize is 100
#    |
# 10 |     Large: { tag: 2, fields: { data: "bytes[96]", sum: u32 } }
#    |     ^^^^^ write maxSize: 101 or more
protocol: bad
frame: { tag: u8, maxSize: 100 }
messages:
  client:
    Fits: { tag: 1, fields: { data: "bytes[99]", more: { type: u8, when: rest } } }
    Large: { tag: 2, fields: { data: "bytes[96]", sum: u32 } }
