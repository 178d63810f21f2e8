# openings-too-many.yaml:6:39 S010 shape: "client" has more than 8 entries
#   |
# 6 | frame: { tag: u8, openings: { client: [a, a, a, a, a, a, a, a, a] } }
#   |                                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^ at most eight families, in their order
protocol: bad
frame: { tag: u8, openings: { client: [a, a, a, a, a, a, a, a, a] } }
messages:
  client: { Ping: { tag: 1 } }
  a: { Hello: { tag: 1 } }
