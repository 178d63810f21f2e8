import type { Checks, Range } from "../../model/model.ts";
import type { CodecModule } from "./codec-module.ts";
import { pythonPattern } from "./python-pattern.ts";
import { type PythonWriter, quoted } from "./python-text.ts";

/** The names of a value in the surrounding code. Every member is an expression. */
export interface CheckedValue {
  readonly value: string;
  /** The length of a text or bytes, or the count of a list or map. */
  readonly size: string;
  readonly path: string;
  readonly at: string;
  /** The expression for a value of an enum, by its name. */
  readonly named?: ((name: string) => string) | undefined;
}

/** Emits checks for all constraints of a value. */
export function emitChecks(
  file: CodecModule,
  writer: PythonWriter,
  side: "read" | "write",
  checks: readonly Checks[],
  { value, size, path, at, named = quoted }: CheckedValue,
): void {
  for (const { range, length, count, not, pattern, encodeOnly } of checks) {
    if (side === "read" && encodeOnly) continue;
    emitRange(writer, range, value, (limit) => `wire.out_of_range(${path}, ${at}, ${value}, "${limit}")`);
    emitRange(writer, length, size, (limit) => `wire.bad_length(${path}, ${at}, ${size}, "${limit}")`);
    emitRange(writer, count, size, (limit) => `wire.bad_count(${path}, ${at}, ${size}, "${limit}")`);
    for (const refused of not ?? []) {
      const text = typeof refused === "string" ? named(refused) : String(refused);
      writer.raiseIf(`${value} == ${text}`, `wire.out_of_range(${path}, ${at}, ${value}, "which is not allowed")`);
    }
    const translated = pattern === undefined ? undefined : pythonPattern(pattern);
    if (translated !== undefined) {
      const compiled = file.constant("_PATTERN", `re.compile(${quoted(translated)}, re.ASCII)`);
      const expected = quoted(`a string like ${pattern}`);
      writer.raiseIf(
        `not ${compiled}.fullmatch(${value})`,
        `wire.invalid_value(${path}, ${at}, ${value}, ${expected})`,
      );
    }
  }
}

function emitRange(
  writer: PythonWriter,
  range: Range | undefined,
  value: string,
  error: (limit: string) => string,
): void {
  if (range?.min !== undefined) writer.raiseIf(`${value} < ${range.min}`, error(`the smallest is ${range.min}`));
  if (range?.max !== undefined) writer.raiseIf(`${value} > ${range.max}`, error(`the largest is ${range.max}`));
}
