# tag-text-in-head.yaml:17:19 U002 tag range: tag "Parse" does not fit string[1]
#    |
# 17 |     Parse: { tag: Parse, doc: "Prepares a query." }
#    |                   ^^^^^ the most is 1 character
#
# tag-text-in-head.yaml:18:18 U002 tag range: tag 66 is a number, and the tags of messages are texts here (string[1])
#    |
# 18 |     Bind: { tag: 66, doc: "Runs a query." }
#    |                  ^^ write a text, such as B
protocol: bad
doc: A protocol.
frame: { head: { kind: "tag<string[1]>", length: length<u32+4> } }
types: {}
messages:
  client:
    Query: { tag: Q, doc: "Asks for something." }
    Parse: { tag: Parse, doc: "Prepares a query." }
    Bind: { tag: 66, doc: "Runs a query." }
