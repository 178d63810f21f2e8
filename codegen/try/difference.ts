import { isRecord, type Value } from "../interpret/value.ts";

/** The first place at which a frame is not what was expected. */
export interface Difference {
  /** `Connect.keepAlive`, or the family for a whole frame. */
  readonly path: string;
  /** The difference, as the rest of a sentence behind the path: `is 5, expected 7`. */
  readonly problem: string;
  /** Offset in the frame, if the place has bytes. */
  readonly byte?: number | undefined;
}

const shownCharactersMax = 80;

/** A value as JSON, with bytes as `{"hex":"…"}`. */
export function shownValue(value: unknown): string {
  const text =
    JSON.stringify(value, (_name, part: unknown) => {
      if (typeof part === "bigint") return String(part);
      return part instanceof Uint8Array ? { hex: Buffer.from(part).toString("hex") } : part;
    }) ?? "absent";
  return text.length > shownCharactersMax ? `${text.slice(0, shownCharactersMax)}…` : text;
}

/** The value of a property; `undefined` if there is none. */
export function propertyOf(value: Value, name: string): Value | undefined {
  return isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}
