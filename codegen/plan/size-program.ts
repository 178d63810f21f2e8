import type { Values } from "../model/conditions.ts";
import type { Term, Variable } from "./encoder-program.ts";

/**
 * The functions that give an upper bound for the bytes of a frame, as plain data, for a language that reserves memory before it writes.
 * They never fail: a value that the encoder will refuse counts nothing.
 *
 * All numbers are whole and not negative. They are only added, or multiplied by a count. Both must saturate, because a bound that wraps
 * around is too small. Floats do that by themselves.
 */
export interface SizeProgram {
  /** By key. */
  readonly functions: ReadonlyMap<string, SizeFunction>;
  /** The bytes of magic and version. The functions do not count them. */
  readonly header: number;
  /** By the name of the family, one for each version. */
  readonly entries: ReadonlyMap<string, readonly { readonly version: number; readonly key: string }[]>;
}

export interface SizeFunction {
  /** `Member`, `ClientMessageV2`. Two functions can want the same name. */
  readonly name: string;
  readonly value: Variable;
  /** The earlier fields that it uses, and the depths that it counts. */
  readonly outer: readonly Variable[];
  readonly depths: readonly Variable[];
  /** It measures a whole frame with depths, so it first forgets that an earlier one was `tooDeep`. */
  readonly resetsTooDeep: boolean;
  readonly body: SizeBody;
}

export type SizeBody = Readonly<
  | { kind: "record"; size: Size }
  /** A union, or the messages of a family. `name` is that of the variant. */
  | { kind: "union"; cases: readonly (SizeCase & { readonly name: string })[]; unknown: SizeCase | undefined }
  /** The earlier field `selector` says which shape the value has. Callers give it before the value. */
  | { kind: "chosen"; selector: Variable; cases: readonly (SizeCase & Values)[]; otherwise: SizeCase | undefined }
  /** `extent`, and `each` for every element or entry. If the list can be null, that has only the extent. */
  | { kind: "list"; extent: number; isNullable: boolean; key: Variable | undefined; item: Variable; each: Size }
>;

/** `into` is the value with the shape of the case. */
export interface SizeCase {
  readonly into: Variable;
  readonly size: Size;
}

/** A sum of bytes: those that do not depend on the value, and those that do. */
export interface Size {
  readonly constant: number;
  readonly terms: readonly SizeTerm[];
}

export type SizeTerm = Readonly<
  /** At least as many as bytes have, or as a text has in UTF-8 or UTF-16. No encoding of single bytes needs more than UTF-8. */
  | { kind: "content"; form: "bytes" | "utf8" | "utf16"; of: Term }
  /** What a function of the schema says. */
  | { kind: "custom"; name: string; of: Term }
  | { kind: "call"; key: string; values: readonly Term[] }
  /** 0 for an option without a value. `into` is what the option holds. */
  | { kind: "ifPresent"; of: Term; none: "absent" | "null"; into: Variable; size: SizeTerm }
  /** 0 once any such condition in the frame was true. Encoders stop at that value, and measuring all of a cycle takes exponential time. */
  | { kind: "tooDeep"; condition: Term; otherwise: SizeTerm }
>;
