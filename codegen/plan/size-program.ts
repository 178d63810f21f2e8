import type { Values } from "../model/conditions.ts";
import type { Term, Variable } from "./encoder-program.ts";

/**
 * The functions that compute an upper bound for a frame's size, as plain data, for languages that allocate before they
 * write. They never fail: a value that the encoder will refuse counts as 0.
 *
 * All numbers are non-negative integers. They are only added, or multiplied by a count. Both operations must saturate,
 * because a bound that wraps around would be too small. Floats saturate by themselves.
 */
export interface SizeProgram {
  /** All functions, by their keys. */
  readonly functions: ReadonlyMap<string, SizeFunction>;
  /** The size of magic and version, which the functions do not include. */
  readonly header: number;
  /** The entry points by family name, one for each version. */
  readonly entries: ReadonlyMap<string, readonly { readonly version: number; readonly key: string }[]>;
}

export interface SizeFunction {
  /** The preferred name, such as `Member` or `ClientMessageV2`. It need not be unique. */
  readonly name: string;
  readonly value: Variable;
  /** Further parameters: the earlier fields that the function uses, and its nesting depth counters. */
  readonly outer: readonly Variable[];
  readonly depths: readonly Variable[];
  /** Whether the function measures an entire frame with recursive types, and so must first reset the `tooDeep` flag. */
  readonly resetsTooDeep: boolean;
  readonly body: SizeBody;
}

export type SizeBody = Readonly<
  | { kind: "record"; size: Size }
  /** A union, or the messages of a family. `name` is that of the variant. */
  | { kind: "union"; cases: readonly (SizeCase & { readonly name: string })[]; unknown: SizeCase | undefined }
  /** The earlier field `selector` determines the value's shape. Callers pass it before the value. */
  | { kind: "chosen"; selector: Variable; cases: readonly (SizeCase & Values)[]; otherwise: SizeCase | undefined }
  /** The size is `extent`, plus `each` for every element or entry. A null list has only `extent`. */
  | { kind: "list"; extent: number; isNullable: boolean; key: Variable | undefined; item: Variable; each: Size }
>;

/** `into` is the value, narrowed to the shape of the case. */
export interface SizeCase {
  readonly into: Variable;
  readonly size: Size;
}

/** A size in bytes: a constant, plus terms that depend on the value. */
export interface Size {
  readonly constant: number;
  readonly terms: readonly SizeTerm[];
}

export type SizeTerm = Readonly<
  /**
   * An upper bound for the length of bytes, or of a string in UTF-8 or UTF-16. The UTF-8 bound also covers single-byte
   * encodings.
   */
  | { kind: "content"; form: "bytes" | "utf8" | "utf16"; of: Term }
  /** The size that a custom function reports. */
  | { kind: "custom"; name: string; of: Term }
  | { kind: "call"; key: string; values: readonly Term[] }
  /** 0 for an option without a value. In `size`, `into` is the unwrapped value. */
  | { kind: "ifPresent"; of: Term; none: "absent" | "null"; into: Variable; size: SizeTerm }
  /**
   * 0 as soon as any such condition in the frame has been true. Encoders refuse that value anyway, and measuring a
   * cyclic value to its full depth would take exponential time.
   */
  | { kind: "tooDeep"; condition: Term; otherwise: SizeTerm }
>;
