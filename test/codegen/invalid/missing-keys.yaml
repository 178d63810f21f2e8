# missing-keys.yaml:6:1 S012 key: the schema lacks "messages"
#   |
# 6 | protocol: bad
#   | ^^^^^^^^^^^^^ messages by family: what can arrive at one place, told apart by its tag

protocol: bad
versions:
  1: { status: frozen }
frame: {}
