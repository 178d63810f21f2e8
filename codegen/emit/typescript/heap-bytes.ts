/**
 * Estimates what decoded values take of V8's heap on 64 bits. The decoders of a service count it wherever a frame decides the
 * number of values: at each entry of a list or a map, and at each value of a recursive type.
 */
import { baseOf, fieldsOf } from "../../model/measure.ts";
import type { Family, ListStep, Step, VersionModel } from "../../model/model.ts";
import { isRecursive } from "../../model/recursion.ts";

export function entryHeapBytes({ item, key }: ListStep, version: VersionModel): number {
  return innerBytes(item, version) + (key === undefined ? ELEMENT_BYTES : MAP_ENTRY_BYTES);
}

/** Leaves out what is counted elsewhere, and the characters of texts, which take at most twice their bytes. */
export function valueHeapBytes(step: Step, version: VersionModel): number {
  const base = baseOf(step, version);
  const inner = (one: Step) => innerBytes(one, version);
  switch (base.kind) {
    case "number":
      return base.bits > 31 || base.scaling !== undefined || base.keepsUnknown ? BOXED_BYTES : 0;
    case "float":
      return BOXED_BYTES;
    case "bytes":
      return base.form === "bytes" ? VIEW_BYTES : base.form === "utf8" ? BOXED_BYTES : ADDRESS_BYTES;
    case "list":
      return COLLECTION_BYTES;
    case "sequence":
      return fieldsOf(base).reduce((sum, part) => sum + FIELD_BYTES + inner(part.step), OBJECT_BYTES);
    case "choice": {
      const cases = [...base.cases.map((one) => one.step), ...(base.otherwise ? [base.otherwise] : [])];
      return Math.max(base.keepsUnknown ? OBJECT_BYTES + VIEW_BYTES : 0, ...cases.map(inner));
    }
    case "optional":
    case "scope":
      return inner(base.step);
    // The types of a field that this version lacks may be missing too.
    case "lacking":
      return COLLECTION_BYTES;
    case "held":
    case "padding":
    case "function":
      return VIEW_BYTES;
  }
}

/** Whether a value of this step can contain further ones, so that its reader counts it. */
export function canNest(step: Step, version: VersionModel, family?: Family): boolean {
  return step.kind === "named"
    ? isRecursive(step.name, version)
    : step.kind === "sequence" && family?.held !== undefined;
}

function innerBytes(step: Step, version: VersionModel): number {
  if (canNest(step, version)) return 0;
  // Types share parts, so without the cache the time could double with each level.
  const base = baseOf(step, version);
  const known = cache.get(version) ?? new Map<Step, number>();
  cache.set(version, known);
  if (!known.has(base)) known.set(base, valueHeapBytes(base, version));
  return known.get(base) as number;
}

const cache = new WeakMap<VersionModel, Map<Step, number>>();

/** An array grows by half, and is copied then. */
const ELEMENT_BYTES = 20;
/** A key's text, and its place in a hash table. */
const MAP_ENTRY_BYTES = 128;
const FIELD_BYTES = 8;
/** With the property `type`. */
const OBJECT_BYTES = 32;
/** A number outside V8's small integers, a bigint, or the head of a text. */
const BOXED_BYTES = 32;
const ADDRESS_BYTES = 64;
const COLLECTION_BYTES = 64;
const VIEW_BYTES = 112;
