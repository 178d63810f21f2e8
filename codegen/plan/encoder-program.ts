import type { BitOrder } from "../model/bit-layout.ts";
import type { Values } from "../model/conditions.ts";
import type { FloatStep, NumberStep, VersionModel } from "../model/model.ts";
import type { Property } from "./checks.ts";
import type { Literal } from "./literals.ts";
import type { BoundedScale } from "./numbers.ts";
import type { ScalePlan } from "./scales.ts";
import type { Shape } from "./shapes.ts";

/**
 * Everything that the encoders of a schema do, as plain data, for languages that append bytes to a buffer and patch in
 * lengths. The program fixes the functions, the order of all checks, and the path, offset and text of each error. A
 * printer only translates it.
 */
export interface EncoderProgram {
  /** All functions, by their keys. */
  readonly functions: ReadonlyMap<string, EncoderFunction>;
  /** The entry points by family name, one for each version. */
  readonly entries: ReadonlyMap<string, readonly EncoderEntry[]>;
}

/** A frame consists of `header` (magic and version), followed by what the function `key` writes. */
export interface EncoderEntry {
  readonly version: number;
  readonly header: Uint8Array;
  readonly key: string;
}

export interface EncoderFunction {
  /** The preferred name, such as `Member` or `CreateSessionV2`. It need not be unique. */
  readonly name: string;
  /** A family's function only dispatches to a message's function: each of its branches fails or ends with a call. */
  readonly kind: "family" | "message" | "type";
  readonly value: Variable;
  /** Further parameters: the earlier fields that the function uses, then its nesting depth counters. */
  readonly inherited: readonly Variable[];
  /**
   * Custom functions share state within one message. The message's function creates it, and other functions take it as
   * a parameter.
   */
  readonly usesMemory: boolean;
  readonly body: Block;
}

/**
 * Variables are compared by object identity. Printers make the identifier from `name` and `role`, such as `payload` and
 * `Size`.
 */
export interface Variable {
  readonly kind: "variable";
  readonly name: string;
  readonly role: string;
  readonly shape: Shape;
}

/** An expression without side effects. Both operands of an operator have the same shape, or one is a literal. */
export type Term =
  | Variable
  | ({ readonly shape: Shape } & Readonly<
      /**
       * With zeroed shapes it gives the field's fallback in place of an empty option. In the plan of sizes, `version`
       * selects the substitutes of an enum.
       */
      | { kind: "field"; of: Term; name: string; version?: VersionModel }
      | { kind: "literal"; value: bigint | string | boolean | Uint8Array }
      | { kind: "constant"; literal: Literal }
      /** The offset of the next byte in the frame. */
      | { kind: "here" }
      /** Bytes that are already written. Without `to` they extend to the current end of the frame. */
      | { kind: "written"; from: Term; to?: Term }
      | { kind: "byteAt"; at: Term }
      /** Whether the decoder function with the key `decoder` refuses the bytes written since `from`. */
      | { kind: "isUnreadable"; decoder: string; from: Term }
      /** `+` also concatenates strings. */
      | { kind: "binary"; left: Term; operator: Operator; right: Term }
      | { kind: Unary; of: Term }
      /**
       * Converts an offset or an integer to a length. With `scale`, the result is the size that the number stands for.
       */
      | { kind: "length"; of: Term; scale?: BoundedScale }
      | { kind: "among"; of: Term; values: Values; isNot: boolean }
      | { kind: "hasByte" | "endsWith"; of: Term; byte: number }
      | { kind: "mismatch"; of: Term; pattern: string }
      | { kind: "lacks"; of: Term; property: Property }
      | { kind: "differs"; of: Term; literal: Literal }
      /** Whether an enum's number has no name in this version. */
      | { kind: "isUnnamed"; of: Term; version: VersionModel }
      /** Whether a union's value has the shape `variant`. */
      | { kind: "isVariant"; of: Term; variant: Shape }
      | { kind: "checksum"; name: string; of: Term }
    >);

export type Operator = "+" | "-" | "/" | "%" | "<" | ">" | ">=" | "==" | "!=" | "&&" | "||";

export type Unary =
  /** The length in bytes of a string (in UTF-8) or of bytes, or the number of entries in a list or map. */
  | "size"
  | "isPresent"
  | "isAbsent"
  /** The number of a bool or an enum. */
  | "number"
  /** Bytes, a UUID or an address as the string that constraints compare. */
  | "text"
  /** A value as errors show it. */
  | "shown"
  /**
   * Whether a string is not valid Unicode, or an address has the wrong IP version. Always false if the language's types
   * rule that out.
   */
  | "isMalformed";

/**
 * The path in an error: a literal text, an element or entry of the list or map at `of`, or a field of the struct at
 * `of`. A field's `path` starts with a dot.
 */
export type WritePath =
  | string
  | { readonly kind: "element" | "entry"; readonly of: WritePath; readonly by: Variable }
  | { readonly kind: "field"; readonly of: WritePath; readonly path: string };

/** The value that an error is about, and the offset at which it begins. */
export interface Site {
  readonly path: WritePath;
  readonly at: Term;
}

/** An error. `name` is the function of the runtime that creates it. */
export interface Refusal extends Site {
  readonly name:
    | "invalidValue"
    | "invalidUtf8"
    | "outOfRange"
    | "lengthOutOfRange"
    | "countOutOfRange"
    | "tooLarge"
    | "tooDeep"
    | "otherSize"
    | "otherNumber"
    | "wrongPresence"
    /** The entry point adds the version number to this error's text, because versions share functions. */
    | "notInVersion";
  readonly details: readonly Term[];
}

export type Block = readonly Statement[];

export type Statement = ControlStatement | WriteStatement;

export type ControlStatement = Readonly<
  | { op: "let" | "set"; into: Variable; value: Term }
  | { op: "fail"; condition: Term | undefined; error: Refusal }
  | { op: "if"; condition: Term; body: Block }
  /** In `body`, `into` is the unwrapped value. */
  | { op: "ifPresent"; value: Term; into: Variable; body: Block; otherwise: Block }
  | { op: "switch"; value: Term; cases: readonly (Values & { readonly body: Block })[]; otherwise: Block }
  /**
   * Runs the case whose `into` has the same shape as the union's value. Any other value fails, with `expected` in the
   * error.
   */
  | (Site & { op: "match"; value: Term; cases: readonly { into: Variable; body: Block }[]; expected: string })
  /** Casts a value, whose type the field `decider` selects, to the shape of `into`. Fails if it has another shape. */
  | (Site & { op: "narrow"; value: Term; into: Variable; decider: string; isUnused?: boolean })
  /**
   * Loops over a list or map. `by` is the index or the key. Keys are sorted by their bytes. A language whose maps can
   * repeat a key first refuses that.
   */
  | (Site & {
      op: "each";
      value: Term;
      by: Variable;
      into: Variable;
      body: Block;
      isUnused?: boolean;
      isItemUnused?: boolean;
    })
  /** With `path`, the paths of the callee's errors are relative to it. */
  | { op: "call"; key: string; value: Term; inherited: readonly Term[]; path: WritePath | undefined }
  /** Converts a physical value to the raw number `into`. `ScalePlan` describes the errors. */
  | (Site & { op: "raw"; into: Variable; value: Term; scale: ScalePlan })
  /** Fails with `error` if the encoding lacks a character. */
  | { op: "encodeText"; into: Variable; value: Term; encoding: string; error: Refusal }
>;

/** These statements append to the frame. With `at` they overwrite the bytes that were reserved there. */
export type WriteStatement = Readonly<
  /** The value has already been checked. A varint that needs more than its reserved space moves the bytes after it. */
  | { op: "number"; step: NumberStep | FloatStep; value: Term; at?: Term }
  /** Also writes a string, a UUID or an address. */
  | { op: "bytes"; value: Term; at?: Term }
  | { op: "fill"; count: Term; byte: number }
  /** Removes trailing zeros, but none before `from`. */
  | { op: "trim"; from: Term }
  /** Appends a bit group of up to eight bytes. */
  | { op: "word"; size: number; order: "big" | "little"; members: readonly Bits[] }
  /** Patches one member into a bit group of `size` bytes, where its bits are still zero. */
  | { op: "bits"; at: Term; size: number; order: "big" | "little"; member: Bits }
  /** Appends an integer after the `used` bits of the last byte, and updates `used`. The rest of the byte is zero. */
  | { op: "putBits"; used: Variable; bits: number; order: BitOrder; value: Term }
  /** Patches an integer into zero bits that start `used` bits into the byte `at`. */
  | { op: "setBits"; at: Term; used: Term; bits: number; order: BitOrder; value: Term }
  /**
   * Shifts the bytes after `from` left, so that they directly follow the `used` bits of the byte before them. Does
   * nothing if `used` is 0.
   */
  | { op: "pack"; from: Term; used: Term }
  /** A custom function of the schema writes the value, or refuses it. */
  | (Site & { op: "custom"; name: string; field: string; value: Term })
>;

/**
 * An integer in a bit group. It starts `offset` bits into the group, and is shifted left by `shift` bits in the group's
 * word.
 */
export interface Bits {
  readonly value: Term;
  readonly bits: number;
  readonly offset: number;
  readonly shift: number;
}

export type StatementOf<Name extends Statement["op"]> = Statement & { readonly op: Name };
