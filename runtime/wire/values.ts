import { isBytes } from "./strings.ts";

/** Checks that generated code makes on the program's values before it relies on their types. */

/** Whether `value` can have fields. */
export function isObject(value: unknown): boolean {
  return typeof value === "object" && value !== null;
}

export function isList(value: unknown): boolean {
  return Array.isArray(value);
}

/** Whether `value` can represent a map: an object with entries of its own, but not a list or a JavaScript Map. */
export function isRecord(value: unknown): boolean {
  return isObject(value) && !Array.isArray(value) && !ArrayBuffer.isView(value) && !(value instanceof Map);
}

const { hasOwnProperty: isOwn } = Object.prototype;

/**
 * Whether a map itself has the key. In a loop over the map's keys this costs almost nothing, unlike `Object.hasOwn` or
 * a list of the keys.
 */
export function hasOwn(value: object, key: string): boolean {
  return isOwn.call(value, key);
}

/**
 * Sets a property of an object. The key `__proto__` is treated as data and does not change the object's prototype.
 */
export function setEntry<Value>(entries: Record<string, Value>, key: string, value: Value): void {
  // Comparing the length first rules out nearly every key without a call.
  if (key.length === 9 && key === "__proto__") {
    Object.defineProperty(entries, key, { value, enumerable: true, configurable: true, writable: true });
  } else {
    entries[key] = value;
  }
}

/**
 * Whether two values of a message are equal in all parts, for example a field and its default. A part that is `undefined` is
 * the same as none. Lengths are compared first, because the value can be as large as a frame.
 */
export function isEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b) || a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (isBytes(a) || isBytes(b)) {
    return isBytes(a) && isBytes(b) && a.length === b.length && a.every((byte, index) => byte === b[index]);
  }
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b)) return false;
    return a.length === b.length && a.every((item, index) => isEqual(item, b[index]));
  }
  const isMissing = (key: string) => !hasOwn(a, key) && Reflect.get(b, key) !== undefined;
  if (Object.keys(b).some(isMissing)) return false;
  return Object.keys(a).every((key) => isEqual(Reflect.get(a, key), hasOwn(b, key) ? Reflect.get(b, key) : undefined));
}

/** Whether the value of an enum or union represents a number without a name. A case, which has a `type`, can have a field `unknown`. */
export function isUnknownTag<Value>(
  value: Value,
): value is Exclude<Extract<Value, { readonly unknown: number }>, { readonly type: string }> {
  return typeof value === "object" && value !== null && "unknown" in value && Reflect.get(value, "type") === undefined;
}

/** The path of a map's entry, with its key, or with its position while the key is unknown. */
export function entryPath(path: string, key: string | undefined, index: number): string {
  return `${path}[${key === undefined ? index : JSON.stringify(key)}]`;
}
