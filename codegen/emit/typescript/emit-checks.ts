import type { CodeBlockWriter } from "ts-morph";
import type { Checks, Range } from "../../model/model.ts";
import { throwIf } from "./codec-file.ts";

/** The names of a value in the surrounding code. Every member is an expression. */
export interface CheckedValue {
  readonly isBigint?: boolean;
  readonly value: string;
  /** The length of a string or bytes, or the count of a list or map. */
  readonly size: string | undefined;
  readonly path: string;
  /** Where the value begins in the frame. */
  readonly at: string;
}

/** Emits checks for all constraints of a value. */
export function emitChecks(
  writer: CodeBlockWriter,
  side: "read" | "write",
  checks: readonly Checks[],
  subject: CheckedValue,
): void {
  for (const { range, length, count, not, pattern, encodeOnly } of checks) {
    if (side === "read" && encodeOnly) continue;
    const { value, size = "", path, at } = subject;
    const literal = subject.isBigint ? (bound: bigint) => `${bound}n` : String;
    emitRange(writer, range, value, literal, (limit) => `wire.outOfRange(${path}, ${at}, ${value}, "${limit}")`);
    emitRange(writer, length, size, String, (limit) => `wire.lengthOutOfRange(${path}, ${at}, ${size}, "${limit}")`);
    emitRange(writer, count, size, String, (limit) => `wire.countOutOfRange(${path}, ${at}, ${size}, "${limit}")`);
    for (const refused of not ?? []) {
      const text = typeof refused === "string" ? JSON.stringify(refused) : literal(BigInt(refused));
      throwIf(writer, `${value} === ${text}`, `wire.outOfRange(${path}, ${at}, ${value}, "which is not allowed")`);
    }
    if (pattern !== undefined) {
      const whole = new RegExp(`^(?:${pattern})$`, "u");
      const expected = JSON.stringify(`a string like ${pattern}`);
      throwIf(writer, `!${whole}.test(${value})`, `wire.invalidValue(${path}, ${at}, ${value}, ${expected})`);
    }
  }
}

/** Whether one side checks anything about the value. */
export function looksAtValue(checks: readonly Checks[], side: "read" | "write"): boolean {
  return checks.some(({ encodeOnly }) => !(side === "read" && encodeOnly));
}

/** Whether one side checks the length in bytes. */
export function looksAtLength(checks: readonly Checks[], side: "read" | "write"): boolean {
  return looksAtValue(
    checks.filter(({ length }) => length !== undefined),
    side,
  );
}

function emitRange(
  writer: CodeBlockWriter,
  range: Range | undefined,
  value: string,
  literal: (bound: bigint) => string,
  error: (limit: string) => string,
): void {
  if (range?.min !== undefined) {
    throwIf(writer, `${value} < ${literal(range.min)}`, error(`the smallest is ${range.min}`));
  }
  if (range?.max !== undefined) {
    throwIf(writer, `${value} > ${literal(range.max)}`, error(`the largest is ${range.max}`));
  }
}
