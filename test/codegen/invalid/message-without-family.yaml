# message-without-family.yaml:8:3 S014 name: the message "Ping" has no family
#   |
# 8 |   Ping: { tag: 1, fields: { id: u8 } }
#   |   ^^^^ put it under the name of the side that sends it, as in client: { Ping: … }
protocol: bad
frame: { tag: u8 }
messages:
  Ping: { tag: 1, fields: { id: u8 } }
