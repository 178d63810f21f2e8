# earlier-field.yaml:109:23 P001 earlier field: "size" comes later, and is not known here yet
#     |
# 109 |         text: { type: string<size>, example: a, doc: "A text." }
#     |                       ^^^^^^^^^^^^ only a field before "text" can be used here
#
# earlier-field.yaml:111:24 P001 earlier field: Later has no field "siez" before this one
#     |
# 111 |         other: { type: bytes<siez>, example: a, doc: "Bytes." }
#     |                        ^^^^^^^^^^^ did you mean "size"?
#
# earlier-field.yaml:112:22 P001 earlier field: "own" refers to itself
#     |
# 112 |         own: { type: bytes<own>, example: a, doc: "Bytes." }
#     |                      ^^^^^^^^^^ name a field before it
#
# earlier-field.yaml:122:20 P002 earlier field: "name" is string<u8>, so it cannot be a length
#     |
# 122 |         a: { type: bytes<name>, example: a, doc: "Bytes." }
#     |                    ^^^^^^^^^^^ give it an integer type, such as u16
#
# earlier-field.yaml:123:20 P002 earlier field: "maybe" can be absent, so other fields cannot depend on it
#     |
# 123 |         b: { type: bytes<maybe>, example: a, doc: "Bytes." }
#     |                    ^^^^^^^^^^^^ refer to a field that is always present
#
# earlier-field.yaml:124:30 P002 earlier field: "kind" is never "Three"
#     |
# 124 |         c: { type: u8, when: kind=Three, example: 1, doc: "A number." }
#     |                              ^^^^^^^^^^ one of One, Two
#
# earlier-field.yaml:126:30 P002 earlier field: "flag" is true or false, and has no values to list
#     |
# 126 |         e: { type: u8, when: flag=1, example: 1, doc: "A number." }
#     |                              ^^^^^^ write when: flag; for cases, give it an integer type such as u1 or u8
#
# earlier-field.yaml:127:9 P010 computed number: "maybe" is not part of the message, so it cannot decide on "f"
#     |
# 127 |         f: { type: u8, when: maybe, example: 1, doc: "A number." }
#     |         ^ refer to a plain field, or use function<name>
#
# earlier-field.yaml:127:30 P002 earlier field: "maybe" can be absent, so other fields cannot depend on it
#     |
# 127 |         f: { type: u8, when: maybe, example: 1, doc: "A number." }
#     |                              ^^^^^ refer to a field that is always present
#
# earlier-field.yaml:128:30 P001 earlier field: Wrong has no field "nmae" before this one
#     |
# 128 |         g: { type: u8, when: nmae=x, example: 1, doc: "A number." }
#     |                              ^^^^^^ did you mean "name"?
#
# earlier-field.yaml:129:43 P002 earlier field: "kind" is never 300
#     |
# 129 |         h: { type: u8, by: kind, cases: { 300: u16, "One, 2": u32, Two: u64 }, example: 1, doc: "A number." }
#     |                                           ^^^ one of One, Two
#
# earlier-field.yaml:130:20 P002 earlier field: length<L> stands for its own number, not for "name"
#     |
# 130 |         i: { type: length<name>, doc: "A length." }
#     |                    ^^^^^^^^^^^^ write an integer type: length<u16>
#
# earlier-field.yaml:131:21 P001 earlier field: Wrong has no field "jj" before this one
#     |
# 131 |         j: { type: "check<u32, crc32, jj>", doc: "A checksum." }
#     |                     ^^^^^^^^^^^^^^^^^^^^^ those before it are name, maybe, kind, flag, a, b, c, d, e, f, g, h, i
#
# earlier-field.yaml:138:23 P002 earlier field: "size" has a variable size, but is written before its value is known
#     |
# 138 |         text: { type: string<size>, example: a, doc: "A text." }
#     |                       ^^^^^^^^^^^^ write the length right before what it counts: string<v32>
#
# earlier-field.yaml:139:24 P002 earlier field: "long" has a variable size, but is written before its value is known
#     |
# 139 |         bytes: { type: bytes<long>, example: a, doc: "Bytes." }
#     |                        ^^^^^^^^^^^ write the length right before what it counts: string<Long>
#
# earlier-field.yaml:145:25 P002 earlier field: it covers "size", which has a variable size and is written last
#     |
# 145 |         after: { type: "check<u32, crc32>", doc: "A checksum of all that follows." }
#     |                         ^^^^^^^^^^^^^^^^^ give the length a fixed size, such as length<u32>
#
# earlier-field.yaml:147:26 P002 earlier field: it covers "size", which has a variable size and is written last
#     |
# 147 |         before: { type: "check<u32, crc32, size>", doc: "A checksum from the length on." }
#     |                          ^^^^^^^^^^^^^^^^^^^^^^^ give the length a fixed size, such as length<u32>
#
# earlier-field.yaml:155:22 P002 earlier field: "gap" has padding, whose size depends on that of the length "size"
#     |
# 155 |         gap: { type: align<4>, doc: "Up to a multiple of four." }
#     |                      ^^^^^^^^ give the length a fixed size, such as u32
#
# earlier-field.yaml:160:25 P002 earlier field: the size of the padding inside depends on that of the length
#     |
# 160 |         inner: { type: "sized<v32, Padding>", doc: "Bytes and padding." }
#     |                         ^^^^^^^^^^^^^^^^^^^ give the length a fixed size, such as u32
protocol: bad
doc: A protocol.
frame: { tag: u8 }
types:
  Kind: { doc: "Which.", enum: u8, unknown: reject, values: { One: { tag: 1, doc: "1." }, Two: { tag: 2, doc: "2." } } }
  Long: { type: u8, longer: [u16], example: 1, doc: "A length." }
  Padding: { doc: "P.", struct: { bytes: { type: bytes<u8>, example: a, doc: "B." }, gap: { type: align<4>, doc: "G." } } }
  Text: { type: string<size>, example: a, doc: "A text whose size is elsewhere." }
messages:
  client:
    Later:
      tag: 1
      doc: Refers to what is not there yet.
      fields:
        text: { type: string<size>, example: a, doc: "A text." }
        size: { type: u8, example: 1, doc: "Its size." }
        other: { type: bytes<siez>, example: a, doc: "Bytes." }
        own: { type: bytes<own>, example: a, doc: "Bytes." }
        alias: Text
    Wrong:
      tag: 2
      doc: Refers to what cannot say it.
      fields:
        name: { type: string<u8>, example: a, doc: "A name." }
        maybe: { type: u8?, example: 1, doc: "A number or none." }
        kind: Kind
        flag: { type: bool, doc: "A flag." }
        a: { type: bytes<name>, example: a, doc: "Bytes." }
        b: { type: bytes<maybe>, example: a, doc: "Bytes." }
        c: { type: u8, when: kind=Three, example: 1, doc: "A number." }
        d: { type: u8, when: kind=Two, example: 1, doc: "A number, which is fine." }
        e: { type: u8, when: flag=1, example: 1, doc: "A number." }
        f: { type: u8, when: maybe, example: 1, doc: "A number." }
        g: { type: u8, when: nmae=x, example: 1, doc: "A number." }
        h: { type: u8, by: kind, cases: { 300: u16, "One, 2": u32, Two: u64 }, example: 1, doc: "A number." }
        i: { type: length<name>, doc: "A length." }
        j: { type: "check<u32, crc32, jj>", doc: "A checksum." }
    Varying:
      tag: 3
      doc: Has lengths of variable length too early.
      fields:
        size: { type: v32, doc: "The size of the text." }
        long: { type: Long, doc: "The size of the bytes." }
        text: { type: string<size>, example: a, doc: "A text." }
        bytes: { type: bytes<long>, example: a, doc: "Bytes." }
        fine: { type: string<Long>, example: a, doc: "A text with its length before it." }
    Covered:
      tag: 4
      doc: Has checksums of a length whose size is not known yet.
      fields:
        after: { type: "check<u32, crc32>", doc: "A checksum of all that follows." }
        size: { type: length<v32>, doc: "The length." }
        before: { type: "check<u32, crc32, size>", doc: "A checksum from the length on." }
        fine: { type: "check<u32, crc32, before>", doc: "A checksum of a checksum." }
    Padded:
      tag: 5
      doc: Padding changes a length whose own size changes the padding.
      fields:
        size: length<v32>
        bytes: { type: bytes<u8>, example: a, doc: "Bytes." }
        gap: { type: align<4>, doc: "Up to a multiple of four." }
    PaddedInside:
      tag: 6
      doc: The same inside a value.
      fields:
        inner: { type: "sized<v32, Padding>", doc: "Bytes and padding." }
        fine: { type: "sized<u8, Padding>", doc: "The same behind a length of one size." }
