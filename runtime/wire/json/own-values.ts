import { isBytes } from "../strings.ts";
import { isRecord } from "../values.ts";
import { invalidValue } from "../wire-error.ts";
import { propertyOf } from "./deciders.ts";
import { jsonDepthMax } from "./limits.ts";
import { propertyPath, RoundedNumber, tooDeepForJson } from "./parse-json.ts";
import { readText } from "./read-scalars.ts";
import { floatText, floatWords, hexBytes, hexText, readableText } from "./scalar-texts.ts";

/**
 * The values of a schema's custom functions. The schema does not know their types, so their JSON names what JSON lacks:
 * `{"$bytes": "00ff"}`, `{"$bigint": "1"}` and `{"$float": "NaN"}`.
 */

export function ownValueText(value: unknown, path: string, depth: number, bytesAsText: boolean = false): string {
  if (depth > jsonDepthMax) throw tooDeepForJson();
  if (typeof value === "bigint") return `{"$bigint":"${value}"}`;
  if (typeof value === "number") return Number.isFinite(value) ? floatText(value, 64) : `{"$float":"${value}"}`;
  if (typeof value === "string" || typeof value === "boolean" || value === null) return JSON.stringify(value);
  if (isBytes(value)) {
    const text = bytesAsText ? readableText(value) : undefined;
    return text === undefined ? `{"$bytes":"${hexText(value)}"}` : `{"$text":${text}}`;
  }
  if (Array.isArray(value))
    return `[${Array.from(value, (item, index) => ownValueText(item, `${path}[${index}]`, depth + 1, bytesAsText))}]`;
  if (!isRecord(value)) throw invalidValue(path, 0, value, "a value that JSON can hold");
  const entries = Object.entries(value as object).filter(([, item]) => item !== undefined);
  return `{${entries.map(([key, item]) => `${JSON.stringify(key)}:${ownValueText(item, propertyPath(path, key), depth + 1, bytesAsText)}`)}}`;
}

export function readOwnValue(json: unknown, path: string, depth: number, bytesAsText: boolean): unknown {
  if (depth > jsonDepthMax) throw tooDeepForJson();
  if (json instanceof RoundedNumber) return Number(json.text);
  if (Array.isArray(json))
    return json.map((item, index) => readOwnValue(item, `${path}[${index}]`, depth + 1, bytesAsText));
  if (!isRecord(json)) return json;
  const entries = Object.entries(json as object);
  const [mark = "", text] = entries.length === 1 ? (entries[0] ?? []) : [];
  if (bytesAsText && mark === "$text") return new TextEncoder().encode(readText(text, path));
  const marked = markedValues.get(mark);
  if (marked === undefined)
    return Object.fromEntries(
      entries.map(([key, item]) => [key, readOwnValue(item, propertyPath(path, key), depth + 1, bytesAsText)]),
    );
  const value = marked.read(text);
  if (value === undefined) throw invalidValue(path, 0, text, marked.expected);
  return value;
}

/**
 * Refuses a value that a function has written as something else. Functions trust their types, so a function that gets a text
 * in the place of a number may not notice it. Texts and bytes can have several forms, and numbers can be rounded.
 */
export function checkOwnValue(given: unknown, readBack: unknown, path: string): void {
  const kind = kindOf(readBack);
  if (kindOf(given) !== kind) throw invalidValue(path, 0, given, kind);
  if (kind !== "an array" && kind !== "an object") return;
  for (const key of new Set([...Object.keys(given as object), ...Object.keys(readBack as object)])) {
    const inner = kind === "an array" ? `${path}[${key}]` : propertyPath(path, key);
    checkOwnValue(propertyOf(given, key), propertyOf(readBack, key), inner);
  }
}

function kindOf(value: unknown): string {
  if (value === undefined) return "nothing";
  if (value === null) return "null";
  if (isBytes(value)) return 'bytes such as {"$bytes": "00ff"}';
  if (typeof value === "bigint") return 'a number such as {"$bigint": "1"}';
  if (typeof value !== "object") return `a ${typeof value}`;
  return Array.isArray(value) ? "an array" : "an object";
}

const markedValues: ReadonlyMap<string, { read(text: unknown): unknown; readonly expected: string }> =
  /* @__PURE__ */ new Map([
    ["$bytes", { read: hexBytes, expected: "two hexadecimal digits for each byte" }],
    ["$float", { read: (text: unknown): unknown => floatWords.get(text), expected: "NaN, Infinity or -Infinity" }],
    ["$bigint", { read: bigintOf, expected: "an integer in a string" }],
  ]);

function bigintOf(text: unknown): bigint | undefined {
  return typeof text === "string" && /^(?:0|-?[1-9][0-9]{0,999})$/.test(text) ? BigInt(text) : undefined;
}
