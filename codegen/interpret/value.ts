/**
 * A value of a message in TypeScript's form. `u64` and `i64` are bigints. A struct, case or message is an object with
 * its fields by name, and `type` is the name of the case or message. Absent values are omitted.
 */
export type Value =
  | boolean
  | number
  | bigint
  | string
  | null
  | Uint8Array
  | readonly Value[]
  | ValueRecord
  | WrittenMessage
  | WrittenEntries;

export interface ValueRecord {
  readonly [name: string]: Value | undefined;
}

/** A message inside another one, given as bytes that an encoder would not write. */
export class WrittenMessage {
  readonly message: ValueRecord;
  readonly bytes: Uint8Array;

  constructor(message: ValueRecord, bytes: Uint8Array) {
    this.message = message;
    this.bytes = bytes;
  }
}

/** The entries of a map, which unlike those of an object can repeat a key. */
export class WrittenEntries {
  readonly entries: readonly (readonly [string, Value | undefined])[];

  constructor(entries: WrittenEntries["entries"]) {
    this.entries = entries;
  }
}

/**
 * Converts a value to JSON: `{"$bigint": "…"}` for 64-bit numbers, `{"$bytes": "…"}` for bytes in hexadecimal, and
 * `{"$float": "…"}` for NaN and the infinities.
 */
export function jsonOfValue(value: Value): unknown {
  if (typeof value === "bigint") return { $bigint: String(value) };
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0) ? value : floatOf(value);
  if (value instanceof Uint8Array) return { $bytes: hexOf(value) };
  if (value instanceof WrittenMessage) return jsonOfValue(value.message);
  if (isList(value)) return value.map(jsonOfValue);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter((entry): entry is [string, Value] => entry[1] !== undefined);
  return Object.fromEntries(entries.map(([name, item]) => [name, jsonOfValue(item)]));
}

/** The reverse of `jsonOfValue`. */
export function valueOfJson(json: unknown): Value {
  if (typeof json !== "object" || json === null) return json as Value;
  if (Array.isArray(json)) return json.map(valueOfJson);
  if ("$bigint" in json) return BigInt(String(json.$bigint));
  if ("$float" in json) return Number(json.$float);
  if ("$bytes" in json) return new Uint8Array(Buffer.from(String(json.$bytes), "hex"));
  return Object.fromEntries(Object.entries(json).map(([name, item]) => [name, valueOfJson(item)]));
}

export function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

export function isRecord(value: Value | undefined): value is ValueRecord {
  if (typeof value !== "object" || value === null || isList(value)) return false;
  return !(value instanceof Uint8Array) && !(value instanceof WrittenMessage) && !(value instanceof WrittenEntries);
}

export function isList(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value);
}

function floatOf(value: number): { readonly $float: string } {
  return { $float: Object.is(value, -0) ? "-0" : String(value) };
}
