import type { Scale } from "../../model/model.ts";

/** What a number on the wire counts: `length * 4 - 20`. */
export function scaledText(number: string, { times, more }: Scale = { times: 1, more: 0 }): string {
  const product = times === 1 ? number : `${number} * ${times}`;
  if (more === 0) return product;
  return more > 0 ? `${product} - ${more}` : `${product} + ${-more}`;
}

/** An expression as the right side of a subtraction. */
export function operand(text: string): string {
  return text.includes(" ") ? `(${text})` : text;
}
