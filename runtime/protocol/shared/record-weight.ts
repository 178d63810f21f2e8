/**
 * The approximate length of a record in the log or in a snapshot. It is never too small, and names no field, so that it also counts those that
 * a change of the schema adds.
 */
export function recordWeight(record: object): number {
  let bytes = RECORD_BYTES;
  for (const name in record) if (name !== "type" && name !== "sessionId") bytes += valueBytes((record as Fields)[name]);
  return bytes;
}

/** A character takes up to three bytes in UTF-8. Texts, bytes, lists and maps are stored after their length. */
function valueBytes(value: unknown): number {
  if (typeof value === "string") return 4 + 3 * value.length;
  if (typeof value !== "object" || value === null) return value === undefined ? 0 : 8;
  if (value instanceof Uint8Array) return 4 + value.length;
  let bytes = 4;
  if (Array.isArray(value))
    for (const item of value) bytes += item instanceof Uint8Array ? 4 + item.length : valueBytes(item);
  else for (const name in value) bytes += valueBytes(name) + valueBytes((value as Fields)[name]);
  return bytes;
}

/** Within `for … in`, V8 reads a field by its index. `Reflect.get` and `Object.entries` take several times as long. */
type Fields = Readonly<Record<string, unknown>>;

/** Enough for a tag, a session id, and the flags of optional fields. */
const RECORD_BYTES = 64;
