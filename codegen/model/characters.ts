/** The constraint `characters` counts code points, as JSON Schema and SQL databases do. */
import type { Range } from "./model.ts";

/** No encoding needs more bytes for one character. */
export const characterBytesMax = 4n;

export function hasCharacters(text: string, { min = 0n, max }: Range): boolean {
  const count = [...text].length;
  return count >= min && (max === undefined || count <= max);
}

/** `1 to 80 characters`, `at least 1 character` */
export function charactersText({ min = 0n, max }: Range): string {
  const noun = (max ?? min) === 1n ? "character" : "characters";
  if (max === undefined) return `at least ${min} ${noun}`;
  if (min === max) return `${max} ${noun}`;
  return min === 0n ? `at most ${max} ${noun}` : `${min} to ${max} ${noun}`;
}

/** Whether a range refuses some count. Under `before`, `0..` says that older versions had no limit. */
export function limitsCharacters({ min = 0n, max }: Range): boolean {
  return min > 0n || max !== undefined;
}
