/**
 * Every kind of number, end and value in every place where the language takes one. Schemas of real protocols use few of these
 * pairs, and each generator can get any of them wrong. The rules may refuse a combination. If they accept it, it must work.
 */
export interface Combination {
  readonly name: string;
  /** The fields of its message. */
  readonly fields: Fields;
  readonly head?: Fields;
  /** The tag of the message if the head has a field `kind` or `tag`. Default: 1. */
  readonly tag?: string | number;
  /** The type that the fields call `Own`. */
  readonly own?: object;
  /** The type that the fields or `own` call `Inner`. */
  readonly inner?: object;
  /** The family also has a message for all other tags. */
  readonly keepsUnlisted?: boolean;
}

export type Fields = Readonly<Record<string, object>>;

export type Uses = Readonly<Record<string, Omit<Combination, "name">>>;

/** A field that fills up the byte of a number with an odd width. */
export function bitsBefore(number: string): Fields {
  const missing = { u4: "u4", u12: "u4", u4le: "u4le", i12be: "u4be", Narrow: "u1" }[number];
  return missing === undefined ? {} : { bits: field(missing, 1) };
}

export function field(type: string, example?: unknown): object {
  return { type, example, doc };
}

export const doc = "For a test.";
export const last: object = field("u16", 7);
export const oneCase: object = { One: { tag: 1, doc, fields: { number: field("u32", 1) } } };
export const namedTypes: Readonly<Record<string, object>> = {
  Alias: { type: "u16", range: "..1000", example: 1 },
  Wide: { type: "u8", longer: ["u16", "u24le", "u40"], example: 1 },
  Huge: { type: "u8", longer: ["u16", "u64"], example: 1 },
  Narrow: { type: "u7", longer: ["u16", "u53"], example: 1 },
  Brief: { type: "v32", bytesMax: 2, example: 1 },
  Least: { type: "z32", overlong: "reject", example: 1 },
  Compact: { type: "u8", longer: ["u16", "u32"], overlong: "reject", example: 1 },
  Tenths: { type: "i16", scale: 0.1, offset: -40, unit: "°C", example: 0.3 },
  Falling: { type: "null<1, z32>", scale: "-1/3", range: "-1000..1000.5", example: 1 },
  Point: { struct: { x: field("u8", 1), label: field("string<u8>", "a") } },
};
export const numbers: readonly string[] =
  "u4 u12 u8 i16le u24 u32 u53 u64 v32 z32 v64 z64 Alias Wide Huge Narrow Brief Least Compact u4le i12be Tenths".split(
    " ",
  );
export const scales: readonly string[] = ["", "+1", "-2", "*4"];
export const ends: readonly string[] = ["zero", "until 0x0a", "until 0xff"];
export const values: Readonly<Record<string, unknown>> = {
  bool: true,
  i24: -1,
  z64: -1,
  f32le: 0.5,
  Tenths: 0.3,
  Falling: 1,
  ipv6: "2001:db8::1",
  "string[4]": "a",
  "string<zero>": "a",
  "bytes<v32>": "a",
  "null<-1, i32>": 1,
  "null<-1, string<i16>>": "a",
  "null<-1, list<i16, u8>>": [1],
  "list<zero, u8>": [1],
  "sized<u8, Point>": { x: 1, label: "a" },
  "null<0, sized<u8, Point>>": { x: 1, label: "a" },
  Point: { x: 1, label: "a" },
};
