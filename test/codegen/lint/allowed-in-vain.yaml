# lint: allow L010

protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  # lint: allow L012, L099, L001
  Text: { type: string<u8>, example: a, doc: "What is said." }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: { text: Text } } # lint: allow L010
# lint: allow L011
# ---
# allowed-in-vain.yaml:1:15 warning L022 lint comment: L010 reports nothing here
#   |
# 1 | # lint: allow L010
#   |               ^^^^ remove the comment
#
# allowed-in-vain.yaml:9:17 warning L022 lint comment: L012 reports nothing here
#   |
# 9 |   # lint: allow L012, L099, L001
#   |                 ^^^^ remove the comment
#
# allowed-in-vain.yaml:9:23 warning L022 lint comment: there is no lint L099
#   |
# 9 |   # lint: allow L012, L099, L001
#   |                       ^^^^ see hawser lint --help
#
# allowed-in-vain.yaml:9:29 warning L022 lint comment: there is no lint L001
#   |
# 9 |   # lint: allow L012, L099, L001
#   |                             ^^^^ see hawser lint --help
#
# allowed-in-vain.yaml:13:83 warning L022 lint comment: L010 reports nothing here
#    |
# 13 |     Ping: { tag: 1, doc: "Are you there?", fields: { text: Text } } # lint: allow L010
#    |                                                                                   ^^^^ remove the comment
#
# allowed-in-vain.yaml:14:15 warning L022 lint comment: L011 reports nothing here
#    |
# 14 | # lint: allow L011
#    |               ^^^^ remove the comment
