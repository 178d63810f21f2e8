import { ANYTHING, MapEntries, type Reading } from "./reading.ts";

/**
 * Finds the first place at which a reader's result differs from the expected one. Returns `undefined` if there is none.
 *
 * Languages without unsigned 64-bit numbers show great ones as negative. Languages without absent values show a zero or
 * nothing if a flag says that a value is absent.
 */
export function differenceOf(found: Reading | undefined, expected: Reading, path = "frame"): string | undefined {
  if (expected === ANYTHING) return undefined;
  if (expected instanceof MapEntries) {
    if (!Array.isArray(found)) return `${path} is ${shown(found)}, expected a list`;
    return differenceOf(inOrder(found), inOrder(expected.entries), path);
  }
  if (typeof expected === "string") {
    return isSameScalar(found, expected) ? undefined : `${path} is ${shown(found)}, expected ${expected}`;
  }
  if (Array.isArray(expected)) {
    // In Go, bytes and a list of one-byte numbers have the same type.
    if (typeof found === "string" && found.startsWith("x")) {
      return differenceOf(Array.from(Buffer.from(found.slice(1), "hex"), String), expected, path);
    }
    if (!Array.isArray(found)) return `${path} is ${shown(found)}, expected a list`;
    if (found.length !== expected.length) return `${path} has ${found.length} elements, expected ${expected.length}`;
    return firstOf(expected.map((element, index) => () => differenceOf(found[index], element, `${path}[${index}]`)));
  }
  if (typeof found !== "object" || found === null || Array.isArray(found))
    return `${path} is ${shown(found)}, expected an object`;
  const actual = byPlainName(found);
  const wanted = byPlainName(expected);
  // A varint's value is computed from its groups, and most drivers show only what is stored.
  if (wanted.has("groups") && !actual.has("value")) wanted.delete("value");
  // A `v32` has the same number once more, in a wider type.
  const number = wanted.has("groups") ? wanted.get("value") : undefined;
  if (number !== undefined && actual.has("widevalue")) wanted.set("widevalue", number);
  for (const [id, value] of actual) {
    if (!wanted.has(id) && !isNothing(value)) return `${path}.${id} is ${shown(value)}, expected nothing`;
  }
  return firstOf(
    [...wanted].map(
      ([id, value]) =>
        () =>
          differenceOf(actual.get(id), value, `${path}.${id}`),
    ),
  );
}

/**
 * Treats `lenSessionId`, `LenSessionId` and `len_session_id` as the same name, because languages write names
 * differently.
 */
function byPlainName(reading: object): Map<string, Reading> {
  return new Map(
    Object.entries(reading).map(([id, value]) => [id.replaceAll("_", "").toLowerCase(), value as Reading]),
  );
}

function firstOf(comparisons: readonly (() => string | undefined)[]): string | undefined {
  for (const compare of comparisons) {
    const difference = compare();
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function inOrder(entries: readonly Reading[]): Reading[] {
  const keyOf = (entry: Reading) => String(byPlainName(Object(entry)).get("key"));
  return entries.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

function isSameScalar(found: Reading | undefined, expected: string): boolean {
  if (typeof found !== "string") return false;
  if (found === expected) return true;
  if (found.startsWith("x") || expected.startsWith("x")) return false;
  const isWhole = /^(?:0|-?[1-9][0-9]*)$/;
  if (!isWhole.test(expected) || !isWhole.test(found)) return Object.is(numberOf(found), numberOf(expected));
  const [a, b] = [BigInt(found), BigInt(expected)];
  return a === b || (b > 2n ** 63n - 1n && BigInt.asUintN(64, a) === b);
}

/** Parses a floating-point number in the notation of any language. */
function numberOf(text: string): number {
  if (/nan/i.test(text)) return Number.NaN;
  if (/inf/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  return Number(text);
}

/** Whether this is how a language without absent values shows one. */
function isNothing(found: Reading | undefined): boolean {
  if (found === undefined || found === null) return true;
  if (typeof found === "string") return ["0", "x", "false"].includes(found) || Number(found) === 0;
  return Array.isArray(found) && found.length === 0;
}

function shown(found: Reading | undefined): string {
  const text = JSON.stringify(found) ?? "absent";
  return text.length > 80 ? `${text.slice(0, 80)}…` : text;
}
