import { NotEncodable } from "./number-form.ts";
import { isRecord, type Value, type ValueRecord } from "./value.ts";

/** Type checks for the values that the frame writer accepts. */

export function required(value: Value | undefined): Value {
  if (value === undefined) throw new NotEncodable("a value is missing");
  return value;
}

export function bytesOf(value: Value | undefined): Uint8Array {
  if (value instanceof Uint8Array) return value;
  throw new NotEncodable("no bytes");
}

export function recordOf(value: Value | undefined): ValueRecord {
  if (!isRecord(value)) throw new NotEncodable("no struct, case or map");
  return value;
}
