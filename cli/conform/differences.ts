import { propertyPath, RoundedNumber } from "../../runtime/wire/json/parse-json.ts";
import { isRecord } from "../../runtime/wire/values.ts";
import { shownLengthMax } from "./limits.ts";

/** Describes each place where two JSON values differ. The order of keys does not matter. */
export function jsonDifferences(actual: unknown, expected: unknown, path: string): readonly string[] {
  if (Array.isArray(actual) && Array.isArray(expected)) {
    if (actual.length !== expected.length)
      return [`${path} has ${actual.length} elements, expected ${expected.length}`];
    return expected.flatMap((item, index) => jsonDifferences(actual[index], item, `${path}[${index}]`));
  }
  if (isJsonObject(actual) && isJsonObject(expected)) {
    const actualEntries = new Map(Object.entries(actual));
    const expectedEntries = new Map(Object.entries(expected));
    return Object.keys({ ...expected, ...actual }).flatMap((key) =>
      jsonDifferences(actualEntries.get(key), expectedEntries.get(key), propertyPath(path, key)),
    );
  }
  const value = actual instanceof RoundedNumber ? Number(actual.text) : actual;
  return Object.is(value, expected) ? [] : [`${path} is ${jsonText(actual)}, expected ${jsonText(expected)}`];
}

/** Shows two different frames around their first difference. */
export function frameDifferences(actualHex: string, expectedHex: string): readonly string[] {
  let digit = 0;
  while (digit < expectedHex.length && actualHex[digit] === expectedHex[digit]) digit++;
  const offset = Math.floor(digit / 2);
  const start = Math.max(0, 2 * offset - shownLengthMax / 2);
  const excerpt = (hex: string) => (start > 0 ? "…" : "") + shortened(hex.slice(start));
  return [`the bytes differ at offset ${offset}`, `got      ${excerpt(actualHex)}`, `expected ${excerpt(expectedHex)}`];
}

export function isJsonObject(json: unknown): json is Readonly<Record<string, unknown>> {
  return isRecord(json) && !(json instanceof RoundedNumber);
}

export function jsonText(json: unknown): string {
  if (json === undefined) return "absent";
  if (Object.is(json, -0)) return "-0.0";
  return shortened(json instanceof RoundedNumber ? json.text : JSON.stringify(json));
}

export function shortened(text: string): string {
  return text.length > shownLengthMax ? `${text.slice(0, shownLengthMax)}…` : text;
}

/** Keeps the start and the end of a long text, because the reason often follows a long message. */
export function shortenedInside(text: string): string {
  const half = 2 * shownLengthMax;
  return text.length > 2 * half ? `${text.slice(0, half)} … ${text.slice(-half)}` : text;
}
