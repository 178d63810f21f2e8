import { numberRange, trueNumber, writtenOrder } from "../../model/measure.ts";
import type { NumberStep, Plain } from "../../model/model.ts";
import type { SchemaValue } from "../../schema/document.ts";
import { byteCount, sizeText } from "./sizes.ts";

/** The name of an integer type in schemas: `u16`, `i53`, `v32`. The order of its bytes is not part of it. */
export function numberName({ bits, coding, isSigned, value }: NumberStep): string {
  if (coding !== "fixed") return `${coding === "zigzag" ? "z" : "v"}${bits}`;
  if (value === "boolean") return bits === 1 ? "bit" : "bool";
  const isSafe = bits === 64 && value === "number";
  return `${isSigned ? "i" : "u"}${isSafe ? 53 : bits}`;
}

/** The same with the order of bits that the schema has written for it: `u4be`. */
export function writtenName(step: NumberStep): string {
  return numberName(step) + writtenOrder(step);
}

/** How many bits a number takes: always the same, or from `least` on. */
export function sizeOfNumber({ bits, coding, longer = [], bytesMax }: NumberStep): {
  readonly bits: number | undefined;
  readonly size: string | undefined;
  readonly least: number;
} {
  if (coding !== "fixed")
    return { bits: undefined, size: `1 to ${byteCount(bytesMax ?? Math.ceil(bits / 7))}`, least: 8 };
  const most = Math.max(0, ...longer.map((next) => next?.bits ?? 0));
  if (most === 0) return { bits, size: undefined, least: bits };
  return { bits: undefined, size: `${bits / 8} to ${byteCount((bits + most) / 8)}`, least: bits };
}

/** What an integer is on the wire: `2 bytes, 0 to 65535`. */
export function numberText(step: NumberStep): string {
  const { bits, coding, isSigned, value } = step;
  if (value === "boolean")
    return bits === 1 ? "1 bit, 0 or 1" : `1 byte, 00 or ${trueText(step)}; one bit in a bit-packed version`;
  if (coding !== "fixed") {
    const signs = coding === "zigzag" ? "; the lowest bit is the sign: 0, -1, 1, -2 are 0, 1, 2, 3" : "";
    return `1 to ${byteCount(Math.ceil(bits / 7))} with seven bits each, the lowest first; the highest bit of a byte says that another one follows${signs}`;
  }
  const size = sizeText(bits) + (isSigned ? ", two's complement" : "");
  if (bits === 64 && value === "number")
    return isSigned
      ? `${size}, up to 2^53 - 1 either way; both sides refuse more`
      : `${size}, 0 to 9007199254740991 (2^53 - 1); both sides refuse more`;
  const { min, max } = numberRange(step);
  if (bits <= 53) return `${size}, ${min} to ${max}`;
  return isSigned ? `${size}, -2^${bits - 1} to 2^${bits - 1} - 1` : `${size}, 0 to ${max} (2^${bits} - 1)`;
}

/** A value that is always the same. Bytes are in hexadecimal. */
export function constantText(value: SchemaValue): string {
  const entries = typeof value === "object" && value !== null ? Object.entries(value) : [];
  const hex = entries.find(([key]) => key === "hex");
  return hex === undefined ? schemaValueText(value) : String(hex[1]);
}

/** A value in the notation of schemas. */
export function schemaValueText(value: SchemaValue): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item: SchemaValue) => schemaValueText(item)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return String(value);
  const entries = Object.entries(value).map(([key, item]) => `${key}: ${schemaValueText(item)}`);
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}

/** Groups tags into runs. Each tag stands alone, except that many consecutive tags are given by their first and last. */
export function tagRuns(tags: readonly Plain[]): readonly (readonly [first: Plain, last?: Plain])[] {
  const runs: Plain[][] = [];
  for (const tag of tags) {
    const run = runs.at(-1);
    if (typeof tag === "number" && run?.at(-1) === tag - 1) run.push(tag);
    else runs.push([tag]);
  }
  return runs.flatMap(
    (run): ReturnType<typeof tagRuns> =>
      run.length > listedTagsMax ? [[run[0] ?? 0, run.at(-1) ?? 0] as const] : run.map((tag) => [tag] as const),
  );
}

const listedTagsMax = 8;

/** The byte of a flag that is set: `01`. */
export function trueText(flag: NumberStep): string {
  return trueNumber(flag).toString(16).padStart(2, "0");
}
