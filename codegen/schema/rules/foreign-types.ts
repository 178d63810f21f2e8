/**
 * Suggests what to write instead of a type of another language; `undefined` for an unknown name. If there is no
 * equivalent type, the hint says so, because a similar one would have other bytes.
 */
export function foreignTypeHint(name: string): string | undefined {
  const lower = name.toLowerCase();
  const otherName = otherNames.get(lower);
  if (otherName !== undefined) return `write ${otherName}`;
  if (/^bcd\d*$/.test(lower)) return bcdHint;
  return missing.get(lower) ?? orderedHint(lower) ?? widthHint(lower);
}

export const bcdHint: string =
  "BCD is a list of digits: write list[4, Digit], and declare Digit: { type: u4, range: 0..9 } under types";

/** `uint16le` */
function orderedHint(name: string): string | undefined {
  const [, type, order] = /^((?:[uif]|u?int|float)(?:16|24|32|64))_?(le|be)$/.exec(name) ?? [];
  if (type === undefined) return undefined;
  return `write ${otherNames.get(type) ?? type.replace("uint", "u").replace("int", "i")}${order}`;
}

/** `uint24`, `b4`, `u128`, `f16` */
function widthHint(name: string): string | undefined {
  const [, kind, digits] = /^([uifb]|u?int|bits?|float)_?(\d{1,4})$/.exec(name) ?? [];
  if (kind === undefined) return undefined;
  const bits = Number(digits);
  const isFloat = kind.startsWith("f");
  if (!isFloat && bits >= 1 && bits <= 64) return `write ${/^i/.test(kind) ? "i" : "u"}${bits}`;
  if (bits % 8 !== 0 || bits === 0) return isFloat ? "write f32 or f64" : "an integer has 1 to 64 bits: u4, u24, u64";
  const what = isFloat ? "floating-point numbers" : "integers";
  return `there are no ${what} of ${bits} bits: ${bits / 8} bytes are bytes[${bits / 8}]`;
}

/** Hints for types that have no direct equivalent. */
const missing: ReadonlyMap<string, string> = new Map([
  ["varint", "write v32 or v64, which have seven bits in a byte; z32 and z64 are those with zigzag"],
  ["char", "a byte is u8, a text is string<u16>"],
]);

/** Types that have another name in this language. */
const otherNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    boolean: "bool",
    bits: "u2, u3 or another number of bits",
    cstring: "string<zero>",
    cstr: "string<zero>",
    stringz: "string<zero>",
    strz: "string<zero>",
    uvarint: "v32 or v64",
    leb128: "v32 or v64",
    vlq: "v32 or v64",
    zigzag: "z32 or z64",
    sint32: "z32",
    sint64: "z64",
    ip: "ipv4 or ipv6",
    byte: "u8",
    octet: "u8",
    sbyte: "i8",
    short: "i16",
    ushort: "u16",
    int: "i32",
    integer: "i53",
    long: "i64",
    bigint: "i64",
    ulong: "u64",
    uint: "u32",
    int8: "i8",
    int16: "i16",
    int32: "i32",
    int64: "i64",
    uint8: "u8",
    uint16: "u16",
    uint32: "u32",
    uint64: "u64",
    float: "f32",
    float32: "f32",
    double: "f64",
    float64: "f64",
    number: "f64 or i53",
    str: "string<u16>",
    varchar: "string<u16>",
    text: "string<u16>",
    binary: "bytes<u32>",
    blob: "bytes<u32>",
    buffer: "bytes<u32>",
    array: "list<u16, T>",
    vector: "list<u16, T>",
    dict: "map<u16, string<u16>, T>",
    record: "map<u16, string<u16>, T>",
    optional: "T?",
    option: "T?",
  }),
);
