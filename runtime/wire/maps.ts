/** Decoded maps. They have no prototype, so that a lookup of `constructor` or `toString` finds only what the frame has. */
import { hasFormerRules, refusesRepeatedKeys } from "./stored-rules.ts";
import { repeatedKey } from "./wire-error.ts";

/** Returns an empty map for a decoder to fill. Without a prototype, `__proto__` is an ordinary key. */
export function newMap<Value>(): Record<string, Value> {
  // V8 would make a hash table of `Object.create(null)`, which is several times slower to fill and to list.
  return Object.setPrototypeOf({}, null);
}

/** Completes a map that has had `entryCount` entries in its frame. */
export function endMap(map: object, entryCount: number, path: string, offset: number): void {
  if (hasFormerRules()) Object.setPrototypeOf(map, Object.prototype);
  else if (refusesRepeatedKeys() && Object.keys(map).length !== entryCount) throw repeatedKey(path, offset);
}

/** Returns a map as decoders give it, with the entries of an object. */
export function mapOf<Value>(entries: Readonly<Record<string, Value>>): Record<string, Value> {
  return hasFormerRules() ? { ...entries } : Object.assign(newMap<Value>(), entries);
}
