/**
 * Decoded maps. They have no prototype, so that a lookup of `constructor` or `toString` finds only what the frame has.
 *
 * Up to 0.5.0 they inherited from `Object.prototype`, and the last entry of a repeated key won. Servers still read by
 * those rules what was stored under them.
 */
import { repeatedKey } from "./wire-error.ts";

/** Returns an empty map for a decoder to fill. Without a prototype, `__proto__` is an ordinary key. */
export function newMap<Value>(): Record<string, Value> {
  // V8 would make a hash table of `Object.create(null)`, which is several times slower to fill and to list.
  return Object.setPrototypeOf({}, null);
}

/** Completes a map that has had `entryCount` entries in its frame. */
export function endMap(map: object, entryCount: number, path: string, offset: number): void {
  if (rules === "former") Object.setPrototypeOf(map, Object.prototype);
  else if (rules === "strict" && Object.keys(map).length !== entryCount) throw repeatedKey(path, offset);
}

/** Returns a map as decoders give it, with the entries of an object. */
export function mapOf<Value>(entries: Readonly<Record<string, Value>>): Record<string, Value> {
  return rules === "former" ? { ...entries } : Object.assign(newMap<Value>(), entries);
}

/** The `olderAs` of an enum value. Encoders of 0.5.0 ignored it, and the entries of a log that they have answered must replay alike. */
export function olderValue<Value>(value: Value, olderAs: Value): Value {
  return rules === "former" ? value : olderAs;
}

/** @internal Whether decoders follow the rules of 0.5.0 at present. */
export function hasFormerMaps(): boolean {
  return rules === "former";
}

/** @internal Lets the decoders that `run` calls follow the rules of 0.5.0. */
export function withFormerMaps<Result>(run: () => Result): Result {
  return withRules("former", run);
}

/** @internal Lets the decoders that `run` calls keep the last entry of a repeated key, in a frame that 0.5.0 may have stored. */
export function withRepeatedKeys<Result>(run: () => Result): Result {
  return withRules(rules === "strict" ? "stored" : rules, run);
}

function withRules<Result>(inner: MapRules, run: () => Result): Result {
  const outer = rules;
  rules = inner;
  try {
    return run();
  } finally {
    rules = outer;
  }
}

type MapRules = "strict" | "stored" | "former";

let rules: MapRules = "strict";
