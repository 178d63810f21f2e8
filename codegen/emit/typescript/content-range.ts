import type { BytesStep } from "../../model/model.ts";
import { type Place, placeText } from "./codec-file.ts";
import type { WireValue } from "./wire-value.ts";

/** Bytes that a length or something else bounds. */
export interface ContentRange {
  readonly start: Place;
  /** The variable with the end. */
  readonly end: string;
  /** The number of bytes, if the code has it. */
  readonly length: string | undefined;
  /** What follows the bytes: a byte that ends them, or nothing. */
  readonly next: Place;
}

/** The expression that reads a text or bytes. */
export function contentRead(value: WireValue, { form }: BytesStep, { start, end }: ContentRange, at: string): string {
  const range = `bytes, ${placeText(start)}, ${end}`;
  if (form === "bytes") return `wire.readBytes(${range})`;
  if (value.isKey === true) return `wire.readKey(${range}, ${value.path}, ${at}, recentKeys)`;
  return `wire.readString(${range}, ${value.path}, ${at})`;
}
