import { isDeepStrictEqual } from "node:util";
import type { FamilyCodec, Message } from "../definition.ts";

/**
 * The same frame with the entries of each map in one order, so that equal messages have equal bytes. Idempotency keys store
 * fingerprints of such bytes, so this order never changes. Returns `frame` itself if the frame already has that order, or if
 * the codec cannot write its message again without a loss.
 */
export function withSortedMaps(codec: FamilyCodec, frame: Uint8Array): Uint8Array {
  try {
    const { version, message } = codec.decode(frame);
    const sorted = codec.encode(sortedValue(message) as Message, version);
    if (Buffer.compare(sorted, frame) === 0) return frame;
    return isDeepStrictEqual(codec.decode(sorted).message, message) ? sorted : frame;
  } catch {
    // Encoders refuse some values that decoders take, such as those with `check: encode`.
    return frame;
  }
}

/** Sorts structs too, which does no harm, because encoders read their fields by name. */
function sortedValue(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(sortedValue);
  // Bytes, and the instances of classes that a schema's functions give, stay as they are.
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== null && prototype !== Object.prototype) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, sortedValue(Reflect.get(value, key))]));
}
