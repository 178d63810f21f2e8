# flow-last.yaml:21:44 F008 flow: Done is not listed under answer
#    |
# 21 |   list: { ask: List, answer: [Row], last: [Done] }
#    |                                            ^^^^ list it there too; a refusal always ends its flow
#
# flow-last.yaml:22:43 F008 flow: no answer can come before the last one
#    |
# 22 |   scan: { ask: Scan, answer: [Row, Done], last: [Row, Done] }
#    |                                           ^^^^ list the earlier answers under answer, or remove last
protocol: bad
doc: A protocol.
frame: { tag: u8 }
messages:
  client:
    List: { tag: 1, doc: Lists. }
    Scan: { tag: 2, doc: Scans. }
  server:
    Row: { tag: 1, doc: A row. }
    Done: { tag: 2, doc: The end. }
flows:
  list: { ask: List, answer: [Row], last: [Done] }
  scan: { ask: Scan, answer: [Row, Done], last: [Row, Done] }
