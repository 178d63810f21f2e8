import type { BitOrder } from "../model/bit-layout.ts";
import type { Values } from "../model/conditions.ts";
import type { FloatStep, NumberStep, VersionModel } from "../model/model.ts";
import type { Literal } from "./literals.ts";
import type { BoundedScale } from "./numbers.ts";
import type { ScalePlan } from "./scales.ts";
import type { Shape } from "./shapes.ts";

/**
 * All that the encoders of a schema do, as plain data, for a language that appends bytes to a buffer and patches lengths. It fixes the
 * functions, the order of all checks, and the path, offset and text of each error. A printer only spells it.
 */
export interface EncoderProgram {
  /** By key. */
  readonly functions: ReadonlyMap<string, EncoderFunction>;
  /** By the name of the family, one for each version. */
  readonly entries: ReadonlyMap<string, readonly EncoderEntry[]>;
}

/** A frame is `header`, which has magic and version, and then what the function `key` writes. */
export interface EncoderEntry {
  readonly version: number;
  readonly header: Uint8Array;
  readonly key: string;
}

export interface EncoderFunction {
  /** `Member`, `CreateSessionV2`. Two functions can want the same name. */
  readonly name: string;
  /** The function of a family only chooses that of a message: each of its paths fails, or ends with a call. */
  readonly kind: "family" | "message" | "type";
  readonly value: Variable;
  /** The earlier fields that it uses, then the depths that it counts. */
  readonly inherited: readonly Variable[];
  /** The schema's own functions share a memory within a message. The function of the message makes it, and the others take it. */
  readonly usesMemory: boolean;
  readonly body: Block;
}

/** Its identity is that of the object. `name` and `role` suggest what to call it: `payload` and `Size`. */
export interface Variable {
  readonly kind: "variable";
  readonly name: string;
  readonly role: string;
  readonly shape: Shape;
}

/** An expression without effects. Both sides of an operator have the same shape, or one is a literal. */
export type Term =
  | Variable
  | ({ readonly shape: Shape } & Readonly<
      | { kind: "field"; of: Term; name: string }
      | { kind: "literal"; value: bigint | string | boolean | Uint8Array }
      | { kind: "constant"; literal: Literal }
      /** The offset of the next byte in the frame. */
      | { kind: "here" }
      /** Bytes of the frame so far. Without `to` they reach to its end. */
      | { kind: "written"; from: Term; to?: Term }
      | { kind: "byteAt"; at: Term }
      /** Whether the decoder's function with this key refuses the bytes from there on. */
      | { kind: "isUnreadable"; decoder: string; from: Term }
      /** `+` also joins texts. */
      | { kind: "binary"; left: Term; operator: Operator; right: Term }
      | { kind: Unary; of: Term }
      /** An offset or a number as a length. With `scale` it is what the number counts. */
      | { kind: "length"; of: Term; scale?: BoundedScale }
      | { kind: "among"; of: Term; values: Values; isNot: boolean }
      | { kind: "hasByte" | "endsWith"; of: Term; byte: number }
      | { kind: "mismatch"; of: Term; pattern: string }
      | { kind: "differs"; of: Term; literal: Literal }
      /** The version has no name for the number of an enum. */
      | { kind: "isUnnamed"; of: Term; version: VersionModel }
      /** The value of a union has this shape. */
      | { kind: "isVariant"; of: Term; variant: Shape }
      | { kind: "checksum"; name: string; of: Term }
    >);

export type Operator = "+" | "-" | "/" | "%" | "<" | ">" | ">=" | "==" | "!=" | "&&" | "||";

export type Unary =
  /** The bytes of a text in UTF-8 or of bytes, or the entries of a list or map. */
  | "size"
  | "isPresent"
  | "isAbsent"
  /** The number of a bool or an enum. */
  | "number"
  /** Bytes, a UUID or an address as the text that constraints compare. */
  | "text"
  /** A value as errors show it. */
  | "shown"
  /** A text that is not Unicode, or an address of another kind. It is never true if the types of a language rule that out. */
  | "isMalformed";

/** A text, an element or entry of the list or map at `of`, or a field of the struct there, whose `path` begins with a dot. */
export type WritePath =
  | string
  | { readonly kind: "element" | "entry"; readonly of: WritePath; readonly by: Variable }
  | { readonly kind: "field"; readonly of: WritePath; readonly path: string };

/** The value that an error is about, and the offset at which it begins. */
export interface Site {
  readonly path: WritePath;
  readonly at: Term;
}

/** An error, named as the function of the runtime that makes it. */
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
    /** The entry adds the version to its text, because versions share functions. */
    | "notInVersion";
  readonly details: readonly Term[];
}

export type Block = readonly Statement[];

export type Statement = ControlStatement | WriteStatement;

export type ControlStatement = Readonly<
  | { op: "let" | "set"; into: Variable; value: Term }
  | { op: "fail"; condition: Term | undefined; error: Refusal }
  | { op: "if"; condition: Term; body: Block }
  /** `into` is what the option holds. */
  | { op: "ifPresent"; value: Term; into: Variable; body: Block; otherwise: Block }
  | { op: "switch"; value: Term; cases: readonly (Values & { readonly body: Block })[]; otherwise: Block }
  /** Runs the case whose `into` has the shape of the union's value. Any other value is invalid: `expected` says what is not. */
  | (Site & { op: "match"; value: Term; cases: readonly { into: Variable; body: Block }[]; expected: string })
  /** Takes a value that the field `decider` chooses as the shape of `into`. A value of another shape is invalid. */
  | (Site & { op: "narrow"; value: Term; into: Variable; decider: string; isUnused?: boolean })
  /** `by` is the index, or the key of a map. Keys come in the order of their bytes. */
  | { op: "each"; value: Term; by: Variable; into: Variable; body: Block; isUnused?: boolean }
  /** With `path`, the paths of the callee's errors are relative to it. */
  | { op: "call"; key: string; value: Term; inherited: readonly Term[]; path: WritePath | undefined }
  /** `into` is the raw number for a physical value. Fails as `ScalePlan` says. */
  | (Site & { op: "raw"; into: Variable; value: Term; scale: ScalePlan })
  /** Fails with `error` if the encoding lacks a character. */
  | { op: "encodeText"; into: Variable; value: Term; encoding: string; error: Refusal }
>;

/** These append to the frame. With `at` they write into room that was left there. */
export type WriteStatement = Readonly<
  /** The value is known to fit. A varint that needs more than its room moves what follows. */
  | { op: "number"; step: NumberStep | FloatStep; value: Term; at?: Term }
  /** Also a text, a UUID or an address. */
  | { op: "bytes"; value: Term; at?: Term }
  | { op: "fill"; count: Term; byte: number }
  /** Takes zeros off the end, but none before `from`. */
  | { op: "trim"; from: Term }
  /** Up to eight bytes that numbers share. */
  | { op: "word"; size: number; order: "big" | "little"; members: readonly Bits[] }
  /** Sets a number among the zeros of `size` shared bytes. */
  | { op: "bits"; at: Term; size: number; order: "big" | "little"; member: Bits }
  /** Appends a number after the `used` bits of the last byte, and sets `used` anew. Zeros fill the byte. */
  | { op: "putBits"; used: Variable; bits: number; order: BitOrder; value: Term }
  /** Sets a number among zeros that begin after `used` bits of the byte `at`. */
  | { op: "setBits"; at: Term; used: Term; bits: number; order: BitOrder; value: Term }
  /** Moves the bytes from `from` on up to the `used` bits of the byte before them. */
  | { op: "pack"; from: Term; used: number }
  /** A function of the schema writes the value, or refuses it. */
  | (Site & { op: "custom"; name: string; field: string; value: Term })
>;

/** A number in shared bytes. It begins `offset` bits after their start, and `shift` bits above their lowest bit. */
export interface Bits {
  readonly value: Term;
  readonly bits: number;
  readonly offset: number;
  readonly shift: number;
}

export type StatementOf<Name extends Statement["op"]> = Statement & { readonly op: Name };
