import type { Scale } from "../model/model.ts";
import type { Depth } from "../plan/inherited.ts";

/** The size that a length field stands for: `length * 4 - 20`. */
export function scaledText(number: string, { times, more }: Scale = { times: 1, more: 0 }): string {
  const product = times === 1 ? number : `${number} * ${times}`;
  if (more === 0) return product;
  return more > 0 ? `${product} - ${more}` : `${product} + ${-more}`;
}

/** An expression as the right side of a subtraction. */
export function operand(text: string): string {
  return text.includes(" ") ? `(${text})` : text;
}

/** A position in the frame: the value of an expression, plus a number of bytes. */
export interface Position {
  readonly base: string;
  readonly delta: number;
}

export function after({ base, delta }: Position, size: number): Position {
  return { base, delta: delta + size };
}

/** `start + 8` */
export function positionText({ base, delta }: Position): string {
  if (delta === 0) return base;
  return delta > 0 ? `${base} + ${delta}` : `${base} - ${-delta}`;
}

/** `depthOfTree + 1` */
export function depthText({ parameter, more }: Depth<string>): string {
  return parameter === undefined ? String(more) : positionText({ base: parameter, delta: more });
}
