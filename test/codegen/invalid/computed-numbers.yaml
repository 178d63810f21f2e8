# computed-numbers.yaml:21:9 P010 computed number: "size" is not part of the message, so it cannot decide on "more"
#    |
# 21 |         more: { type: u8, when: size=4, example: 1, doc: "A number." }
#    |         ^^^^ refer to a plain field, or use function<name>
#
# computed-numbers.yaml:27:9 P010 computed number: "size" is the length of elements whose sizes can differ
#    |
# 27 |         items: { type: "list<u8, bytes<size>>", example: [a], doc: "Some bytes each." }
#    |         ^^^^^ write sized<size, T> with a T of fixed size
protocol: computed
doc: Numbers that no encoder can work out.
frame: { tag: u8 }
messages:
  any:
    Decides:
      tag: 1
      doc: A length decides on another field.
      fields:
        size: u8
        content: { type: bytes<size>, example: a, doc: "Some bytes." }
        more: { type: u8, when: size=4, example: 1, doc: "A number." }
    Shared:
      tag: 2
      doc: All elements have one length.
      fields:
        size: u8
        items: { type: "list<u8, bytes<size>>", example: [a], doc: "Some bytes each." }
