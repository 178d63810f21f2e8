# tag-missing.yaml:13:5 U002 tag range: frames have no tag, so decoders cannot tell that this is Zoom
#    |
# 13 |     Zoom:
#    |     ^^^^ add tag: u8 to the frame, or keep one message in the family, without a tag
protocol: s
doc: S.
versions:
  1: { status: draft, packing: byte, doc: "One." }
frame: { version: u8 }
types: {}
messages:
  a:
    Zoom:
      tag: 1
      doc: Z.
      fields:
        more: { type: u8, example: 1, doc: "M." }
