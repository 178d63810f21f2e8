# bits-of-headers.yaml:14:5 K020 bits: "length" counts bytes, but ends inside one
#    |
# 14 |     length: length<u7>
#    |     ^^^^^^ let the fields before it and its own bits fill whole bytes
#
# bits-of-headers.yaml:20:5 K020 bits: "bytes" (bytes<rest>) starts inside a byte in version 1, after "kind"
#    |
# 20 |     Other: { unknown: keep, doc: "Starts inside a byte." }
#    |     ^^^^^ give Other a field of u3 for the rest of that byte, and then one of bytes<rest>
protocol: bad
doc: A protocol.
frame:
  header:
    length: length<u7>
    reserved: { type: u1, value: 0 }
    kind: tag<u5>
messages:
  client:
    Ping: { tag: 1, doc: "Fills its byte.", fields: { count: { type: u3, example: 1, doc: "A count." } } }
    Other: { unknown: keep, doc: "Starts inside a byte." }
