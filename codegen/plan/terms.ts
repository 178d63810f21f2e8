import type { Scale } from "../model/model.ts";
import type { Operator, Term, Unary, Variable, WritePath } from "./encoder-program.ts";
import type { Shape } from "./shapes.ts";

/** A term, or the value of a literal. */
export type Operand = Term | number | bigint | string | boolean | Uint8Array;

export const boolShape: Shape = { kind: "bool" };
export const bytesShape: Shape = { kind: "bytes" };
export const textShape: Shape = { kind: "text" };
export const offsetShape: Shape = { kind: "offset" };
export const lengthShape: Shape = { kind: "length" };

export const here: Term = { kind: "here", shape: offsetShape };

export function term(value: Operand): Term {
  if (value instanceof Uint8Array) return { kind: "literal", value, shape: bytesShape };
  if (typeof value === "object") return value;
  if (typeof value === "string") return { kind: "literal", value, shape: textShape };
  if (typeof value === "boolean") return { kind: "literal", value, shape: boolShape };
  return { kind: "literal", value: BigInt(value), shape: lengthShape };
}

export function variable(name: string, role: string, shape: Shape): Variable {
  return { kind: "variable", name, role, shape };
}

export function binary(first: Operand, operator: Operator, second: Operand): Term {
  const [left, right] = [term(first), term(second)];
  const isArithmetic = ["+", "-", "/", "%"].includes(operator);
  const shape = isArithmetic ? (left.kind === "literal" ? right : left).shape : boolShape;
  return { kind: "binary", left, operator, right, shape };
}

export function plus(value: Term, more: number): Term {
  return more === 0 ? value : binary(value, more > 0 ? "+" : "-", Math.abs(more));
}

export function anyOf(conditions: readonly Term[]): Term {
  const possible = conditions.filter((one) => one.kind !== "literal" || one.value === true);
  if (possible.length === 0) return term(false);
  return possible.find(({ kind }) => kind === "literal") ?? possible.reduce((left, right) => binary(left, "||", right));
}

export function unary(kind: Unary, of: Term): Term {
  return { kind, of, shape: resultShapes[kind] };
}

const resultShapes: Readonly<Record<Unary, Shape>> = {
  size: offsetShape,
  isPresent: boolShape,
  isAbsent: boolShape,
  number: lengthShape,
  text: textShape,
  shown: textShape,
  isMalformed: boolShape,
};

/**
 * Converts a term to a length. Bounds are compared as lengths, because they may not fit an offset on a 32-bit machine.
 */
export function asLength(of: Term): Term {
  return of.shape.kind === "length" ? of : { kind: "length", of, shape: lengthShape };
}

/** The number on the wire for a length or count. */
export function unscaled(size: Term, { times, more }: Scale): Term {
  const sum = plus(asLength(size), more);
  return times === 1 ? sum : binary(sum, "/", times);
}

/** How many bytes `size` is short of the next multiple of `unit`. */
export function missingTo(unit: number, size: Term): Term {
  return binary(binary(unit, "-", binary(size, "%", unit)), "%", unit);
}

/** The path of a field of the value at `of`. `path` starts with a dot, unless `of` is empty. */
export function fieldPath(of: WritePath, path: string): WritePath {
  return typeof of === "string" ? of + path : { kind: "field", of, path };
}
