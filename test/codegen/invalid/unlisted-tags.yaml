# unlisted-tags.yaml:46:13 U004 unlisted tags: no field of this message uses the length "size"
#    |
# 46 |     Rest: { unknown: keep, doc: "Does not use the size." }
#    |             ^^^^^^^ give it fields, with bytes<size> among them
#
# unlisted-tags.yaml:48:13 U004 unlisted tags: frames have no tag, so no message is unknown
#    |
# 48 |     Only: { unknown: keep, doc: "Has no tag to keep." }
#    |             ^^^^^^^ remove unknown
#
# unlisted-tags.yaml:51:14 U004 unlisted tags: other messages have all tags of u1
#    |
# 51 |     Never: { unknown: keep, doc: "Gets none." }
#    |              ^^^^^^^ remove this message
#
# unlisted-tags.yaml:54:15 U004 unlisted tags: First has the unlisted tags already
#    |
# 54 |     Second: { unknown: keep, doc: "Comes too late." }
#    |               ^^^^^^^ give this message a tag
#
# unlisted-tags.yaml:55:23 U004 unlisted tags: Tagged is the message for all unlisted tags
#    |
# 55 |     Tagged: { tag: 3, unknown: keep, doc: "Has both." }
#    |                       ^^^^^^^ remove its tag
#
# unlisted-tags.yaml:56:23 U002 tag range: 9..5 is not a range of 1 to 1024 tags
#    |
# 56 |     Backwards: { tag: 9..5, doc: "Has an empty range." }
#    |                       ^^^^ write both ends, the lower one first; unknown: keep takes all tags that are left
#
# unlisted-tags.yaml:57:22 U002 tag range: tag -2 does not fit u8
#    |
# 57 |     Negative: { tag: -2, doc: "Needs a signed tag." }
#    |                      ^^ the least is 0, and a signed type such as i8 has negative tags
protocol: bad
doc: Messages for unlisted tags that cannot have them.
frame:
  header: { size: u8, kind: tag<u8> }
  headers:
    plain: { length: length<u8> }
    full: { kind: tag<u1>, spare: { type: u7, value: 0 } }
    twice: { kind: tag<u8> }
messages:
  counted:
    Data: { tag: 1, doc: "Bytes.", fields: { data: { type: bytes<size>, example: a, doc: "They." } } }
    Rest: { unknown: keep, doc: "Does not use the size." }
  plain:
    Only: { unknown: keep, doc: "Has no tag to keep." }
  full:
    Both: { tag: 0..1, doc: "Takes all tags." }
    Never: { unknown: keep, doc: "Gets none." }
  twice:
    First: { unknown: keep, doc: "Takes them." }
    Second: { unknown: keep, doc: "Comes too late." }
    Tagged: { tag: 3, unknown: keep, doc: "Has both." }
    Backwards: { tag: 9..5, doc: "Has an empty range." }
    Negative: { tag: -2, doc: "Needs a signed tag." }
