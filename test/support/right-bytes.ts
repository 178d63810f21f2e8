/** Schemas whose frames were once written or read wrongly. The bytes are worked out by hand. See short-schema.ts for the form. */
export interface RightBytes {
  readonly schema: string;
  /** A frame, its message, and its version if there are several. */
  readonly frames: readonly (readonly [hex: string, message: object, version?: number])[];
}

const stop = "trailer: { stop: { type: u8, value: 0x16 } }";
const bytes = (...all: number[]) => Uint8Array.from(all);

export const rightBytes: Readonly<Record<string, RightBytes>> = {
  "a later message has several tags": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 },
      messages: { Old: { tag: 1, fields: { n: u8 } }, New: { tag: [2, 6], since: 2 } } }`,
    frames: [
      ["02 01 02", { type: "Old", n: 2 }, 2],
      ["02 06", { type: "New", tag: 6 }, 2],
    ],
  },
  "ff is true in a bool, a constant and the flags of optional fields": {
    schema: `{ frame: { tag: u8, trueByte: 0xff }, messages: { M: { tag: 1, fields: {
      on: bool, always: { type: bool, value: true }, text: string<i32>?, has: bool, n: { type: u8, when: has } } } } }`,
    frames: [
      ["01 ff ff ff 00000001 61 ff 07", { type: "M", on: true, text: "a", n: 7 }],
      ["01 00 ff 00 00", { type: "M", on: false, text: undefined, n: undefined }],
    ],
  },
  "ff is true in a struct that starts inside a byte": {
    schema: `{ frame: { tag: u8, trueByte: 0xff }, types: { S: { struct: { on: bool, n: u8? } } },
      messages: { M: { tag: 1, fields: { a: u4, s: S, b: u4 } } } }`,
    frames: [["01 1f ff f0 72", { type: "M", a: 1, s: { on: true, n: 7 }, b: 2 }]],
  },
  "a list of structs with a flag and a text follows a flag": {
    schema: `{ versions: [bit], types: { Item: { struct: { on: bool, name: string<u8> } } },
      messages: { M: { tag: 1, fields: { ok: bool, items: "list<u8, Item>", fill: align<1> } } } }`,
    frames: [
      [
        "01 81 40 58 40 00",
        {
          type: "M",
          ok: true,
          items: [
            { on: true, name: "a" },
            { on: false, name: "" },
          ],
        },
      ],
    ],
  },
  "an optional union has an optional bool": {
    schema: `{ versions: [bit], types: { U: { union: u8, cases: { A: { tag: 1 }, B: { tag: 3, fields: { on: bool? } } } } },
      messages: { M: { tag: 1, fields: { u: U?, n: u8, fill: align<1> } } } }`,
    frames: [
      ["01 81 df e0", { type: "M", u: { type: "B", on: false }, n: 255 }],
      ["01 7f 80", { type: "M", u: undefined, n: 255 }],
    ],
  },
  "a flag with the name tag shares its byte with the tag": {
    schema: `{ versions: [bit], frame: { header: { tag: bool, kind: tag<u7> } }, messages: { M: { tag: 1, fields: { n: u8 } } } }`,
    frames: [["81 07", { type: "M", tag: true, n: 7 }]],
  },
  "a removed message had several tags": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 },
      messages: { Old: { tag: 1, fields: { n: u8 } }, Gone: { tag: [2, 6], removed: 2 } } }`,
    frames: [["02 01 07", { type: "Old", n: 7 }, 2]],
  },
  "a text in UTF-16 with a terminator decides": {
    schema: `messages: { M: { tag: 1, fields: { t: { type: string<zero>, encoding: utf-16le }, n: { type: u8, when: "t=a,ab" } } } }`,
    frames: [
      ["01 6100 6200 0000 07", { type: "M", t: "ab", n: 7 }],
      ["01 6100 6300 0000", { type: "M", t: "ac", n: undefined }],
    ],
  },
  "only one of two versions is bit-packed": {
    schema: `{ versions: [bit, byte], frame: { version: u8, tag: u8, byteOrder: little },
      messages: { M: { tag: 1, fields: { on: bit, n: u16, rest: u7 } } } }`,
    frames: [
      ["01 01 808001", { type: "M", on: true, n: 1, rest: 1 }, 1],
      ["02 01 800081", { type: "M", on: true, n: 1, rest: 1 }, 2],
    ],
  },
  "an inlined struct has a type that uses a field around both": {
    schema: `{ types: { Inner: { struct: { data: bytes<n> } }, Middle: { struct: { inner: Inner } } },
      messages: { M: { tag: 1, fields: { n: { type: u8, example: 2 }, middle: { type: Middle, inline: true } } } } }`,
    frames: [["01 02 0708", { type: "M", n: 2, inner: { data: bytes(7, 8) } }]],
  },
  "a field is called tag": {
    schema: "messages: { M: { tag: 1, fields: { tag: u8 } } }",
    frames: [["01 07", { type: "M", tag: 7 }]],
  },
  "a field that is called tag decides": {
    schema: `messages: { A: { tag: 1, fields: { tag: bool, n: { type: u8, when: tag=true } } },
      B: { tag: 2, fields: { tag: u16, a: bytes<tag> } }, C: { tag: 3, fields: { tag: { type: u8, example: 1 }, n: { type: u8, by: tag, cases: { 2: bool } } } },
      D: { tag: 4, fields: { tag: bool, n: { type: u8, when: tag } } }, E: { tag: 5, fields: { tag: { type: u8, example: 1 }, sum: "check<u8, sum-8, tag>" } } }`,
    frames: [
      ["01 01 07", { type: "A", tag: true, n: 7 }],
      ["01 00", { type: "A", tag: false }],
      ["02 0001 07", { type: "B", a: bytes(7) }],
      ["03 02 01", { type: "C", tag: 2, n: true }],
      ["04 01 07", { type: "D", n: 7 }],
      ["05 07 07", { type: "E", tag: 7 }],
    ],
  },
  "fields that are called like the magic and the version decide": {
    schema: `{ frame: { magic: h, version: u8, tag: u8 }, types: { E: { enum: u16, values: { A: { tag: 3 } } } }, messages: {
      M: { tag: 1, fields: { version: E, n: { by: version, cases: { A: bool } } } },
      N: { tag: 2, fields: { signature: u16, a: bytes<signature>, version: bool, n: { type: u8, when: version } } } } }`,
    frames: [
      ["68 01 01 0003 01", { type: "M", version: "A", n: true }],
      ["68 01 02 0001 07 01 09", { type: "N", a: bytes(7), n: 9 }],
    ],
  },
  "a message holds another before a trailer": {
    schema: `{ frame: { tag: u8, ${stop} }, messages: { Ping: { tag: 1 }, Wrap: { tag: 2, fields: { inner: message<u8> } } } }`,
    frames: [["02 01 01 16", { type: "Wrap", inner: { type: "Ping" } }]],
  },
  "a bit-packed message has a trailer": {
    schema: `{ versions: [bit], frame: { tag: u8, ${stop} }, messages: { M: { tag: 1, fields: { on: bool } } } }`,
    frames: [["01 80 16", { type: "M", on: true }]],
  },
  "bytes before a trailer are ignored": {
    schema: "{ frame: { trailing: ignore, tag: u8, trailer: { f: u8 } }, messages: { M: { tag: 1 } } }",
    frames: [["01 05", { type: "M", f: 5 }]],
  },
  "the header ends inside a byte": {
    schema: `{ frame: { header: { kind: tag<u4> }, ${stop} }, messages: { M: { tag: 1, fields: { n: u4 } } } }`,
    frames: [["12 16", { type: "M", n: 2 }]],
  },
  "the trailer begins inside a byte": {
    schema:
      "{ frame: { header: { kind: tag<u8> }, trailer: { count: u4 } }, messages: { M: { tag: 1, fields: { n: u12 } } } }",
    frames: [["01 23 45", { type: "M", n: 0x234, count: 5 }]],
  },
  "a trailer has an enum and a null": {
    schema: `{ frame: { tag: u8, trailer: { e: E, n: { type: "null<255, u8>", example: 1 } } },
      types: { E: { enum: u8, values: { A: { tag: 3 } } } }, messages: { M: { tag: 1 } } }`,
    frames: [["01 03 ff", { type: "M", e: "A", n: null }]],
  },
  "a few bits follow a flag in a bit-packed version": {
    schema: "{ versions: [bit], messages: { M: { tag: 1, fields: { a: bit, b: i4 } } } }",
    frames: [["01 f0", { type: "M", a: true, b: -2 }]],
  },
  "a long run of bits ends inside the last byte": {
    schema: "{ versions: [bit], messages: { M: { tag: 1, fields: { a: i5, b: u16, c: u8, d: i4 } } } }",
    frames: [["01 10 00 00 01 00", { type: "M", a: 2, b: 0, c: 0, d: 2 }]],
  },
  "a condition follows a flag in a bit-packed version": {
    schema: "{ versions: [bit], messages: { M: { tag: 1, fields: { on: bool, x: { type: u8, when: on=true } } } } }",
    frames: [
      ["01 81 80", { type: "M", on: true, x: 3 }],
      ["01 00", { type: "M", on: false }],
    ],
  },
  "a length cannot say that all zeros are left out": {
    schema: `messages: { M: { tag: 1, fields: { n: { type: "sized<u8-1, u16>", trailingZeros: omit } } } }`,
    frames: [["01 00 00", { type: "M", n: 0 }]],
  },
  "digits in a text decide": {
    schema: `{ types: { Int: { type: u16 }, Raw: { type: u8 } }, messages: { M: { tag: 1, fields: {
      code: { type: "string[3]", example: "200" }, v: { type: Raw, by: code, cases: { "200": Int, "007": Int } },
      more: { type: u8, when: code=007 } } } } }`,
    frames: [
      ["01 323030 0005", { type: "M", code: "200", v: 5 }],
      ["01 303037 0005 09", { type: "M", code: "007", v: 5, more: 9 }],
      ["01 370000 05", { type: "M", code: "7", v: 5 }],
    ],
  },
  "commas and spaces in a text decide": {
    schema: `{ types: { Int: { type: u16 }, Raw: { type: u8 } }, messages: { M: { tag: 1, fields: {
      kinds: string<zero>, v: { type: Raw, by: kinds, cases: { ",i": Int, " c": Int, '"a,b", "d"': Int, "e, f": Int } } } } } }`,
    frames: [
      ["01 2c6900 0005", { type: "M", kinds: ",i", v: 5 }],
      ["01 206300 0005", { type: "M", kinds: " c", v: 5 }],
      ["01 612c6200 0005", { type: "M", kinds: "a,b", v: 5 }],
      ["01 6600 0005", { type: "M", kinds: "f", v: 5 }],
      ["01 6900 05", { type: "M", kinds: "i", v: 5 }],
    ],
  },
  "a choice is between a struct and a number": {
    schema: `{ types: { B: { type: u8 }, Pair: { struct: { a: B, b: B } } },
      messages: { M: { tag: 1, fields: { kind: B, value: { type: B, by: kind, cases: { 1: Pair } } } } } }`,
    frames: [["01 01 02 03", { type: "M", kind: 1, value: { a: 2, b: 3 } }]],
  },
  "an optional value shares its length with another": {
    schema: "messages: { M: { tag: 1, fields: { n: u8, a: bytes<n>, b: bytes<n>?, s: string<n> } } }",
    frames: [["01 01 07 00 61", { type: "M", a: bytes(7), s: "a" }]],
  },
  "padding is kept inside another message": {
    schema: `messages: { M: { tag: 1, fields: { pad: { type: align<2>, padding: keep } } }, Wrap: { tag: 2, fields: { inner: message<u8> } } }`,
    frames: [["02 02 01 09", { type: "Wrap", inner: { type: "M", pad: bytes(9) } }]],
  },
  "structs of some bits are in a list, after a length of ten bits": {
    schema: `{ frame: { header: { zero: { type: u6, value: 0 }, length: length<u10-1>, kind: tag<u12> }, ${stop} },
      types: { S: { struct: { id: u6, on: bit, level: i4 } } },
      messages: { M: { tag: 1004, fields: { n: u3, all: "list<n, S>", fill: align<1> } } } }`,
    // 001111101100 010 000101 1 1111 111111 0 0010, then 000
    frames: [
      [
        "0005 3e c4 2f ff 10 16",
        {
          type: "M",
          all: [
            { id: 5, on: true, level: -1 },
            { id: 63, on: false, level: 2 },
          ],
        },
      ],
    ],
  },
  "four bits choose the other signals of a frame of CAN": {
    schema: `{ frame: { bitOrder: little, byteOrder: little },
      types: { Speed: { struct: { rpm: u12 } }, Heat: { struct: { oil: u4, water: u8 } } },
      messages: { M: { fields: { mux: u4, signals: { by: mux, cases: { 1: Speed, 2: Heat } }, counter: u8 } } } }`,
    frames: [
      ["c1 ab 07", { type: "M", mux: 1, signals: { rpm: 0xabc }, counter: 7 }],
      ["32 5a 07", { type: "M", mux: 2, signals: { oil: 3, water: 0x5a }, counter: 7 }],
    ],
  },
  "bits have conditions": {
    schema: `messages: { M: { tag: 1, fields: { has: bit, a: { type: u4, when: has }, b: u3?, fill: align<1>, c: u8 } } }`,
    frames: [
      ["01 d0 0d 09", { type: "M", a: 10, b: 5, c: 9 }],
      ["01 00 00 09", { type: "M", c: 9 }],
    ],
  },
  "chosen bits are only constants, also in a list": {
    schema: `{ types: { Idle: { struct: { idle: { type: u4, value: 5 } } }, Busy: { struct: { load: u4 } } }, messages: {
      M: { tag: 1, fields: { mux: u4, x: { type: Busy, by: mux, cases: { 2: Idle } }, all: "list[2, Idle]", fill: align<1> } } } }`,
    frames: [["01 25 55", { type: "M", mux: 2, x: {}, all: [{}, {}] }]],
  },
  "a whole byte needs no filling": {
    schema: "messages: { M: { tag: 1, fields: { n: u8, fill: align<1> } } }",
    frames: [["01 07", { type: "M", n: 7 }]],
  },
  "a reserved bit gets a meaning": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, messages: { M: { tag: 1, fields: {
      on: bit, spare: { type: u7, value: 0, removed: 2 }, fast: { type: bit, since: 2, default: false },
      unused: { type: u6, value: 0, since: 2 }, n: u8 } } } }`,
    frames: [
      ["01 01 80 07", { type: "M", on: true, fast: false, n: 7 }, 1],
      ["02 01 c0 07", { type: "M", on: true, fast: true, n: 7 }, 2],
    ],
  },
  "a later version adds bits and their padding": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, messages: { M: { tag: 1, fields: {
      n: u8, mode: { type: u3?, since: 2 }, fill: { type: align<1>, since: 2 } } } } }`,
    frames: [
      ["01 01 07", { type: "M", n: 7 }, 1],
      ["02 01 07 01 a0", { type: "M", n: 7, mode: 5 }, 2],
    ],
  },
  "a number of an enum and a tag of a union get a name": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: {
      Colour: { enum: u8, unknown: keep, values: { Red: { tag: 1 }, Blue: { tag: 2, since: 2 } } },
      Shape: { union: u8, size: u8, unknown: keep, cases: { Dot: { tag: 1 }, Line: { tag: 2, since: 2, fields: { to: "list<u8, u16>" } } } } },
      messages: { M: { tag: 1, fields: { colour: Colour, shape: Shape } } } }`,
    frames: [
      [
        "01 01 02 02 03 01 0005",
        { type: "M", colour: { unknown: 2 }, shape: { unknown: 2, bytes: bytes(1, 0, 5) } },
        1,
      ],
      ["02 01 02 02 03 01 0005", { type: "M", colour: "Blue", shape: { type: "Line", to: [5] } }, 2],
    ],
  },
  "the default of a field is the null of its named type": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { Speed: { type: "null<0xffff, u16>", example: 1 } },
      messages: { M: { tag: 1, fields: { speed: { type: Speed, since: 2, default: null } } } } }`,
    frames: [
      ["01 01", { type: "M", speed: null }, 1],
      ["02 01 ffff", { type: "M", speed: null }, 2],
      ["02 01 0005", { type: "M", speed: 5 }, 2],
    ],
  },
  "a varint counts a held message with padding": {
    schema: `messages: { A: { tag: 1, fields: { text: string<u8>, fill: align<2> } }, M: { tag: 2, fields: { m: message<v32> } },
      B: { tag: 3, fields: { text: string<u8> } }, N: { tag: 4, fields: { size: length<v32>, l: "list<u8, message<v32>>" } } }`,
    frames: [
      ["02 04 01 01 61 00", { type: "M", m: { type: "A", text: "a" } }],
      [`02 8001 03 7e ${"61".repeat(126)}`, { type: "M", m: { type: "B", text: "a".repeat(126) } }],
      [`04 8301 01 8001 03 7e ${"61".repeat(126)}`, { type: "N", l: [{ type: "B", text: "a".repeat(126) }] }],
    ],
  },
  "a field has the name of the frame's tag, and counts nothing in one version": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 },
      messages: { M: { tag: 1, fields: { tag: u8, x: { type: string<tag>, since: 2, default: z } } } } }`,
    frames: [
      ["01 01 00", { type: "M", x: "z" }, 1],
      ["02 01 01 61", { type: "M", x: "a" }, 2],
    ],
  },
  "a version has no message that a list could hold": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 },
      messages: { A: { tag: 1, since: 2 }, M: { tag: 2, fields: { l: "list<u8, message<u8>>" } } } }`,
    frames: [
      ["01 02 00", { type: "M", l: [] }, 1],
      ["02 02 01 01 01", { type: "M", l: [{ type: "A" }] }, 2],
    ],
  },
  "a constant of one bit is in bits of the other order": {
    schema: `{ frame: { tag: u8, bitOrder: little }, messages: { M: { tag: 1, fields: { spare: { type: u1, value: 0 }, n: u7 } } } }`,
    frames: [["01 02", { type: "M", n: 1 }]],
  },
  "a type contains itself in a field that was required": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 },
      types: { T: { depth: 3, union: u8, cases: { End: { tag: 0 }, More: { tag: 1, fields: { next: { type: "T?", before: { 2: { type: T } } } } } } } },
      messages: { M: { tag: 1, fields: { t: T } } } }`,
    frames: [
      ["01 01 01 00", { type: "M", t: { type: "More", next: { type: "End" } } }, 1],
      ["02 01 01 01 00", { type: "M", t: { type: "More", next: { type: "End" } } }, 2],
    ],
  },
  "a varint is the size of a case with padding": {
    schema: `{ types: { U: { union: u8, size: v32, cases: { A: { tag: 1, fields: { text: string<u8>, fill: align<4> } }, B: { tag: 2, fields: { text: string<u8> } } } } },
      messages: { M: { tag: 1, fields: { u: U } } } }`,
    frames: [
      ["01 01 05 01 61 000000", { type: "M", u: { type: "A", text: "a" } }],
      [`01 02 8101 80 ${"61".repeat(128)}`, { type: "M", u: { type: "B", text: "a".repeat(128) } }],
    ],
  },
  "a number of the header counts in one message, and announces in another": {
    schema: `{ frame: { header: { n: u8, more: u8, kind: tag<u8> } },
      messages: { A: { tag: 1, fields: { l: { type: "list<n, u8>", when: more } } }, B: { tag: 2, fields: { l: "list<more, u8>" } } } }`,
    frames: [
      ["00 00 01", { type: "A", l: undefined }],
      ["01 01 01 07", { type: "A", l: [7] }],
      ["00 01 02 07", { type: "B", l: [7] }],
    ],
  },
  "a text in a struct decides on a type": {
    schema: `{ types: { S: { struct: { code: "string[2]" } } },
      messages: { M: { tag: 1, fields: { s: S, x: { by: s.code, cases: { ab: u8 }, example: 1 } } } } }`,
    frames: [["01 6162 07", { type: "M", s: { code: "ab" }, x: 7 }]],
  },
  "an empty text comes before another field at the end": {
    schema: `messages: { M: { tag: 1, fields: { n: u8, text: { type: string<n>, when: rest }, last: { type: u8, when: rest } } } }`,
    frames: [
      ["01 00 07", { type: "M", text: "", last: 7 }],
      ["01 01 61", { type: "M", text: "a", last: undefined }],
    ],
  },
  "empty values come at the end": {
    schema: `{ frame: { tag: u8, trailing: ignore }, messages: {
      Pair: { tag: 1, fields: { n: u8, m: { type: "map<n, string<u8>, u8>", when: rest, example: { a: 1 } }, last: { type: u8, when: rest } } },
      Open: { tag: 2, fields: { n: u8, text: { type: string<n>, when: rest }, more: "list<rest, u8>" } },
      Last: { tag: 3, fields: { n: u8, l: { type: "list<n, u8>", when: rest } } } } }`,
    frames: [
      ["01 00 07", { type: "Pair", m: {}, last: 7 }],
      ["02 00 07", { type: "Open", text: "", more: [7] }],
      ["02 00", { type: "Open", text: undefined, more: [] }],
      ["03 01 07", { type: "Last", l: [7] }],
    ],
  },
  "a text in UTF-16 has a length that the program gives": {
    schema: `{ types: { S: { struct: { text: { type: string<n>, encoding: utf-16be, example: a } } } },
      messages: { M: { tag: 1, fields: { n: { type: u8, example: 2 }, s: S } } } }`,
    frames: [["01 02 0061", { type: "M", n: 2, s: { text: "a" } }]],
  },
  "the tag of another message decides a field": {
    schema: `{ frame: { header: { kind: tag<u8> } },
      messages: { A: { tag: 1 }, M: { unknown: keep, fields: { x: { type: u8, when: kind } } } } }`,
    frames: [
      ["00", { type: "M", kind: 0 }],
      ["07 05", { type: "M", kind: 7, x: 5 }],
    ],
  },
  "every value of an element would end its list": {
    schema: `{ types: { E: { enum: u8, values: { A: { tag: 0 } } }, L: { type: "list<zero, E>", example: [] } },
      messages: { M: { tag: 1, fields: { l: L } } } }`,
    frames: [["01 00", { type: "M", l: [] }]],
  },
  "constant bytes begin within a byte": {
    schema: `{ versions: [bit], messages: { M: { tag: 1, fields: { a: u4, mark: { type: "bytes[2]", value: ok }, b: u4 } } } }`,
    frames: [["01 16f6b2", { type: "M", a: 1, b: 2 }]],
  },
  "a field decides in a struct that is only inlined": {
    schema: `{ types: { S: { struct: { x: { type: u8, by: k, cases: { 2: bool } } } } },
      messages: { M: { tag: 1, fields: { k: u8, s: { type: S, inline: true } } } } }`,
    frames: [["01 02 01", { type: "M", k: 2, x: true }]],
  },
  "a later map of nullable bytes has a default": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { B: { type: "null<-1, bytes<i8>>", example: ab } },
      messages: { M: { tag: 1, fields: { m: { type: "map<u8, string<u8>, B>", since: 2, example: { a: b }, default: { a: b } } } } } }`,
    frames: [["02 01 01 0161 0162", { type: "M", m: { a: bytes(0x62) } }, 2]],
  },
  "a struct with a length and padding is followed by a field": {
    schema: `{ types: { S: { struct: { size: length<u8>, fill: align<4> } } }, messages: { M: { tag: 1, fields: { s: S, n: u8 } } } }`,
    frames: [["01 02 0000 07", { type: "M", s: {}, n: 7 }]],
  },
  "two lists share a count, and one has an offset": {
    schema: `messages: { M: { tag: 1, fields: { n: u8, a: "list<n, u8>", b: { type: "list<n-1, u8>", example: [0, 0] } } } }`,
    frames: [["01 01 07 0809", { type: "M", a: [7], b: [8, 9] }]],
  },
  "a case has a field that is called unknown": {
    schema: `{ types: { U: { union: u8, size: u8, unknown: keep, cases: { A: { tag: 1, fields: { unknown: u8 } } } } },
      messages: { M: { tag: 1, fields: { u: U } } } }`,
    frames: [["01 01 01 07", { type: "M", u: { type: "A", unknown: 7 } }]],
  },
  "a struct in a list can end before a field": {
    schema: `{ types: { S: { struct: { a: u8, b: { type: u8, when: rest } } } },
      messages: { M: { tag: 1, fields: { l: "list<u8, S>", t: bytes<rest> } } } }`,
    frames: [["01 02 01 02 03", { type: "M", l: [{ a: 1, b: 2 }, { a: 3 }], t: bytes() }]],
  },
  "signed lengths have an offset": {
    schema: `{ types: { S: { struct: { b: bytes<given-1> } } }, messages: {
      Prefix: { tag: 1, fields: { s: string<i8-1> } }, Count: { tag: 2, fields: { l: "list<i8-1, u8>" } },
      Used: { tag: 3, fields: { n: i8, b: bytes<n-1> } }, Length: { tag: 4, fields: { size: length<i8-1>, b: bytes<rest> } },
      Given: { tag: 5, fields: { given: { type: i8, example: 1 }, s: S } } } }`,
    frames: [
      ["01 00 61", { type: "Prefix", s: "a" }],
      ["02 00 07", { type: "Count", l: [7] }],
      ["03 00 07", { type: "Used", b: bytes(7) }],
      ["04 00 07", { type: "Length", b: bytes(7) }],
      ["05 00 07", { type: "Given", given: 0, s: { b: bytes(7) } }],
    ],
  },
  "a field behind the length of a struct decides": {
    schema: `{ types: { Rest: { struct: { size: length<u8>, k: u8, b: bytes<rest> } }, Text: { struct: { size: length<u8>, t: string<u8>, k: u8 } },
        Inner: { struct: { k: u8 } }, Outer: { struct: { i: { type: "sized<u8, Inner>", inline: true } } } },
      messages: { A: { tag: 1, fields: { s: Rest, x: { type: u8, when: s.k=1 } } }, B: { tag: 2, fields: { s: Text, x: { type: u8, when: s.k=1 } } },
        C: { tag: 3, fields: { s: Outer, x: { type: u8, when: s.k=1 } } } } }`,
    frames: [
      ["01 02 01 09 07", { type: "A", s: { k: 1, b: bytes(9) }, x: 7 }],
      ["01 01 00", { type: "A", s: { k: 0, b: bytes() } }],
      ["02 03 0161 01 07", { type: "B", s: { t: "a", k: 1 }, x: 7 }],
      ["03 01 01 07", { type: "C", s: { k: 1 }, x: 7 }],
    ],
  },
  "a field of an inlined struct with a length decides after its end": {
    schema: `{ types: { S: { struct: { k: u8 } } }, messages: {
      A: { tag: 1, fields: { s: { type: "sized<u8, S>", inline: true }, x: { type: u8, when: k=1 } } } } }`,
    frames: [["01 01 01 07", { type: "A", k: 1, x: 7 }]],
  },
  "a field that can lack its zeros decides": {
    schema: `{ types: { S: { struct: { k: u8 } } }, messages: {
      A: { tag: 1, fields: { s: { type: "sized<u8, S>", inline: true, trailingZeros: omit }, x: { type: u8, when: k=0 } } } } }`,
    frames: [["01 00 07", { type: "A", k: 0, x: 7 }]],
  },
  "null is inside a length or a case, and the field can be absent": {
    schema: `{ types: { N: { type: "null<255, u8>", example: 1 } }, messages: {
      A: { tag: 1, fields: { x: { type: "sized<u8, N>?", example: 1 } } },
      B: { tag: 2, fields: { k: u8, x: { type: "u16?", by: k, cases: { 0: N, 2: "null<-1, string<i8>>" } } } } } }`,
    frames: [
      ["01 00", { type: "A" }],
      ["01 01 01 ff", { type: "A", x: null }],
      ["02 00 01 ff", { type: "B", k: 0, x: null }],
    ],
  },
  "the tag decides against the only field with a type that contains itself": {
    schema: `{ frame: { header: { kind: tag<u8> } }, types: { T: { depth: 2, struct: { next: "T?" } } },
      messages: { M: { tag: 1, fields: { t: { type: T, when: kind=2 } } } } }`,
    frames: [["01", { type: "M" }]],
  },
  "padding fills several bytes": {
    schema: `messages: { M: { tag: 1, fields: { a: u1, p: align<1>, b: u1, q: align<1>, c: u1, r: align<1> } } }`,
    frames: [["01 80 00 80", { type: "M", a: 1, b: 0, c: 1 }]],
  },
  "a field with cases is optional": {
    schema: `messages: { M: { tag: 1, fields: { k: u8, x: { type: "u8?", by: k, cases: { 0: u16 } } } } }`,
    frames: [
      ["01 00 00", { type: "M", k: 0 }],
      ["01 00 01 0007", { type: "M", k: 0, x: 7 }],
    ],
  },
  "a later field decides in a struct": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { S: { struct: { x: { type: u8, when: k=2 } } } },
      messages: { M: { tag: 1, fields: { k: { type: u8, since: 2, default: 1, ignorable: true }, s: { type: "S?", since: 2 } } } } }`,
    frames: [["02 01 02 01 07", { type: "M", k: 2, s: { x: 7 } }, 2]],
  },
  "a few bits have the size of a value": {
    schema: `messages: { M: { tag: 1, fields: { n: u3, a: u5, s: { type: "sized<n, string<rest>>", example: ab } } } }`,
    frames: [["01 41 6162", { type: "M", a: 1, s: "ab" }]],
  },
  "a number that decides is beyond the earlier range of its type": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { K: { type: u8, before: { 2: { range: 1..2 } } } },
      messages: { M: { tag: 1, fields: { k: K, x: { type: u8, when: k=3 } } } } }`,
    frames: [["02 01 03 07", { type: "M", k: 3, x: 7 }, 2]],
  },
  "only later messages use an alias of a later type": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { N: { type: u8, since: 2 }, L: { type: "list<u8, N>" } },
      messages: { Old: { tag: 1 }, New: { tag: 2, since: 2, fields: { l: L } } } }`,
    frames: [["02 02 01 07", { type: "New", l: [7] }, 2]],
  },
  "the tag after the first of a range has a message": {
    schema: `messages: { M: { tag: 5..7, fields: { n: u8 } } }`,
    frames: [["06 07", { type: "M", tag: 6, n: 7 }]],
  },
  "a trailer begins with constant bytes": {
    schema: `{ frame: { tag: u8, trailer: { stop: { type: "bytes[2]", value: ok }, last: u8 } }, messages: { M: { tag: 1, fields: { b: bytes<rest> } } } }`,
    frames: [["01 09 6f6b 07", { type: "M", b: bytes(9), last: 7 }]],
  },
  "a field before a required one becomes optional": {
    schema: `{ versions: [byte, byte], frame: { version: u8, tag: u8 },
      messages: { M: { tag: 1, fields: { a: { type: "u8?", before: { 2: { type: u8 } } }, b: u8 } } } }`,
    frames: [
      ["01 01 07 09", { type: "M", a: 7, b: 9 }, 1],
      ["02 01 00 09", { type: "M", b: 9 }, 2],
    ],
  },
  "a field decides from within a struct without its last zeros": {
    schema: `{ types: { S: { struct: { k: u8, j: u8 } },
        Outer: { struct: { i: { type: "sized<u8, S>", inline: true, trailingZeros: omit } } },
        Own: { struct: { i: { type: "sized<u8, S>", inline: true, trailingZeros: omit }, x: { type: u8, when: k=1 } } } },
      messages: { M: { tag: 1, fields: { s: Outer, x: { type: u8, when: s.k=1 } } }, N: { tag: 2, fields: { s: Own, last: u8 } } } }`,
    frames: [
      ["01 0101 07", { type: "M", s: { k: 1, j: 0 }, x: 7 }],
      ["02 0101 07 09", { type: "N", s: { k: 1, j: 0, x: 7 }, last: 9 }],
    ],
  },
  "an inlined struct with a length comes before the tag": {
    schema: `{ frame: { header: { i: { type: "sized<u8, S>", inline: true }, t: tag<u8> } }, types: { S: { struct: { k: u8, j: u8 } } },
      messages: { M: { tag: 1, fields: { x: { type: u8, when: k=1 } } } } }`,
    frames: [["02 0105 01 07", { type: "M", k: 1, j: 5, x: 7 }]],
  },
  "the header has a case for none of the tags of a message": {
    schema: `{ frame: { header: { t: tag<u8>, x: { type: u8, by: t, cases: { 1: u16 } }, y: { type: u8, when: t=1 }, z: { type: u8, when: t!=1 } } },
      messages: { M: { tag: 1 }, N: { tag: [2, 6] } } }`,
    frames: [["06 07 09", { type: "N", t: 6, x: 7, z: 9 }]],
  },
  "the header has a case for none of the texts of a message": {
    schema: `{ frame: { header: { t: "tag<string[1]>", x: { type: u8, by: t, cases: { A: u16 } }, y: { type: u8, when: t=A } } },
      messages: { M: { tag: A }, N: { tag: [B, C] } } }`,
    frames: [["43 07", { type: "N", t: "C", x: 7 }]],
  },
  "a later field depends on a value for which an earlier one has no case": {
    schema: `{ types: { E: { enum: u8, values: { A: { tag: 1 }, B: { tag: 2 } } } }, messages: {
      M: { tag: 1, fields: { k: E, x: { by: k, cases: { A: u8 }, example: 1 }, y: { type: u8, when: k=B } } },
      N: { tag: 2, fields: { k: u8, x: { by: k, cases: { 1: u8 }, example: 1 }, y: { type: u8, by: k, cases: { 2: u16 } } } },
      O: { tag: 3, fields: { k: { type: "string[1]", example: a }, x: { by: k, cases: { a: u8 }, example: 1 }, y: { type: u8, when: k=b } } } } }`,
    frames: [
      ["01 01 07", { type: "M", k: "A", x: 7, y: undefined }],
      ["02 01 07 09", { type: "N", k: 1, x: 7, y: 9 }],
      ["03 61 07", { type: "O", k: "a", x: 7, y: undefined }],
    ],
  },
  "the only field of a struct is called unknown": {
    schema: `{ types: { S: { struct: { unknown: u16 } } }, messages: { M: { tag: 1, fields: { s: S } } } }`,
    frames: [["01 0007", { type: "M", s: { unknown: 7 } }]],
  },
  "a text field has the name of the frame's version": {
    schema: `{ frame: { version: u8, tag: u8 }, messages: { M: { tag: 1, fields: { version: string<u8> } } } }`,
    frames: [["01 01 02 6162", { type: "M", version: "ab" }]],
  },
  "constants share bytes with later fields and with the tag": {
    schema: `{ frame: { header: { mark: { type: u4, value: 5 }, t: tag<u12> } },
      messages: { M: { tag: 1, fields: { spare: { type: u4, value: 0 }, n: u12 } } } }`,
    frames: [["5001 0123", { type: "M", n: 0x123 }]],
  },
  "a type contains itself in an optional list and in an optional map": {
    schema: `{ types: { K: { type: string<u8> }, T: { depth: 2, struct: { items: "list<u8, T>?", named: "map<u8, K, T>?", n: u8 } } }, messages: { M: { tag: 1, fields: { t: T } } } }`,
    frames: [
      [
        "01 01 01 000002 00 01",
        { type: "M", t: { items: [{ items: undefined, named: undefined, n: 2 }], named: undefined, n: 1 } },
      ],
    ],
  },
  "a length counts only bytes that decoders ignore": {
    schema: `{ frame: { tag: u8, trailing: ignore }, types: { S: { struct: { l: length<u8> } } },
      messages: { M: { tag: 1, fields: { s: { type: S, inline: true } } } } }`,
    frames: [["01 00", { type: "M" }]],
  },
  "constants and a count of whole bytes start inside a byte": {
    schema: `{ frame: { tag: u8, bitOrder: little }, messages: { M: { tag: 1, fields: {
      a: u4, c: { type: u16, value: 258 }, d: { type: i8, value: -2 }, n: u16, e: { type: i4, value: -3 }, x: "list<n, u8>" } } } }`,
    frames: [["01 2110e01f00d0 07", { type: "M", a: 1, x: [7] }]],
  },
  "a tag and a constant of 64 bits start inside a byte": {
    schema: `{ frame: { header: { a: u4, t: tag<i16> } }, messages: { M: { tag: -2, fields: { c: { type: i64, value: -3 }, b: u4, d: { type: u32, value: 0xfffffffe } } } } }`,
    frames: [["1fffefffffffffffffffd2 fffffffe", { type: "M", a: 1, b: 2 }]],
  },
  "conditions name signed numbers that start inside a byte of a struct": {
    schema: `{ types: { B: { struct: { p: u2, q: i2 } }, S: { struct: { a: u4, c: i16le, b: u4, inner: B, d: i4 } } },
      messages: { M: { tag: 1, fields: { s: S, x: { type: u8, when: s.c=-2 }, y: { type: u8, when: s.d=-1 }, z: { type: u8, when: s.inner.q=1 } } } } }`,
    frames: [
      [
        "01 1fffe2 5f 07 08 09",
        { type: "M", s: { a: 1, c: -2, b: 2, inner: { p: 1, q: 1 }, d: -1 }, x: 7, y: 8, z: 9 },
      ],
    ],
  },
  // The bytes of the next two are those of the codecs of 0.2.0.
  "an integer or enum of one bit is not a flag": {
    schema: `{ versions: [bit], frame: { tag: u8, byteOrder: little }, types: { E: { enum: u1, values: { On: { tag: 1 } } } },
      messages: { M: { tag: 1, fields: { a: u1, n: u16, b: u7 } }, N: { tag: 2, fields: { a: E, n: u16, b: u7, on: bool, m: u16 } } } }`,
    frames: [
      ["01 807f81", { type: "M", a: 1, n: 255, b: 1 }],
      ["02 807f81 ff8000", { type: "N", a: "On", n: 255, b: 1, on: true, m: 255 }],
    ],
  },
  "flags and integers fill whole bytes before a structured field": {
    schema: `{ versions: [bit], frame: { tag: u8, byteOrder: little },
      types: { Flag: { type: bool }, S: { struct: { a: bit, v: u16, b: u7, text: string<zero> } } },
      messages: { M: { tag: 1, fields: { a: Flag, v: u16, b: u7, s: S, on: Flag, m: u16 } },
        N: { tag: 2, fields: { a: bit, n: u16, b: u7, all: "list<n, u8>" } } } }`,
    frames: [
      [
        "01 807f81 807f81 6100 ff8000",
        { type: "M", a: true, v: 255, b: 1, s: { a: true, v: 255, b: 1, text: "a" }, on: true, m: 255 },
      ],
      ["02 800081 07", { type: "N", a: true, b: 1, all: [7] }],
    ],
  },
  "a text and a little-endian float follow a few bits": {
    schema: `{ versions: [bit], frame: { tag: u8, byteOrder: little },
      messages: { M: { tag: 1, fields: { a: u4, text: string<u8>, f: { type: f32, example: 1 }, n: u16, b: u4 } } } }`,
    frames: [["01 1 01 61 0000c03f 00ff 2", { type: "M", a: 1, text: "a", f: 1.5, n: 255, b: 2 }]],
  },
  "lengths of several kinds follow a byte of flags": {
    schema: `{ versions: [bit], messages: { M: { tag: 1, fields: { a: bool, z: u7,
      s: string<u24>, t: string<v32>, u: string<u8+2>, size: length<u16le> } } } }`,
    frames: [["01 81 00000161 0162 0363 0000", { type: "M", a: true, z: 1, s: "a", t: "b", u: "c" }]],
  },
  "a length and a checksum cover a last byte that zeros fill": {
    schema: `{ versions: [bit], frame: { header: { t: tag<u8>, size: length<u8>, sum: "check<u8, sum-8>" } },
      messages: { M: { tag: 1, fields: { a: bool } } } }`,
    frames: [["01 02 80 80", { type: "M", a: true }]],
  },
  "texts after a flag decide": {
    schema: `{ versions: [bit], types: { S: { struct: { x: { type: u8, when: k=ab } } } },
      messages: { M: { tag: 1, fields: { a: bool, k: string<u8>, z: u7, f: "string[3]", s: S,
        w: { type: u8, when: f=ab }, y: { type: u8, by: k, cases: { ab: u16 } } } } } }`,
    frames: [
      ["01 8130b101 616200 05 06 0007", { type: "M", a: true, k: "ab", z: 1, f: "ab", s: { x: 5 }, w: 6, y: 7 }],
      ["01 80b081 616263 07", { type: "M", a: true, k: "a", z: 1, f: "abc", s: {}, y: 7 }],
    ],
  },
  "a little-endian tag and a condition follow a flag": {
    schema: `{ versions: [bit], frame: { header: { a: bit, t: tag<u16le> } },
      messages: { M: { tag: 258, fields: { c: u16le, x: { type: u8, when: c=1 } } } } }`,
    frames: [["810080800380", { type: "M", a: true, c: 1, x: 7 }]],
  },
};
