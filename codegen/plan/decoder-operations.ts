import type { Values } from "../model/conditions.ts";
import type { BytesStep, Case, Decider, FloatStep, NumberStep, Part, Plain, Scale, Step } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import type { Property } from "./checks.ts";
import type { ScalePlan } from "./scales.ts";

/**
 * What the decoders of a schema do, as plain data. The plan fixes the functions, the order of all checks, and the path,
 * offset and text of each error. A printer only translates the operations into its language.
 *
 * There is no moving cursor: a position is a local plus a constant. A local is assigned once, unless `declare`
 * introduces it. Positions normally count bytes. Where a value's bit offset differs between frames, they count bits
 * from a known byte.
 */
export interface DecoderPlan {
  /** All functions, by their keys. */
  readonly functions: Readonly<Record<string, DecoderFunction>>;
  /** The key of the function that checks magic and version and returns the version number, if frames have either. */
  readonly header: string | undefined;
  /** The key of the function that reads a frame after its magic and version: `entries[family][version]`. */
  readonly entries: Readonly<Record<string, Readonly<Record<number, string>>>>;
}

export interface DecoderFunction {
  /** The preferred name, such as `Member` or `CreateSessionV2`. It need not be unique. */
  readonly name: string;
  readonly family: string;
  readonly version: number;
  readonly result: Step;
  /** `start` and `end`, then the earlier fields that the function uses, then its nesting depth counters. */
  readonly parameters: readonly Local[];
  /** Whether error paths in the body are relative to the value's path, which the caller knows. */
  readonly isNested: boolean;
  /** Whether the function also returns the offset after the value. */
  readonly returnsEnd: boolean;
  readonly body: readonly Operation[];
}

export interface Local {
  readonly kind: "local";
  /** Unique within the function, unlike `name`. */
  readonly id: number;
  readonly name: string;
  /** An `offset` lies within the frame. A `length` comes from the wire, so it can be negative or far too large. */
  readonly type: "offset" | "length" | Step;
  /** The only values that the local can have, if these are known. */
  readonly oneOf?: readonly Plain[];
}

export interface Offset {
  readonly kind: "offset";
  readonly base: Local;
  readonly delta: number;
}

/** The path in an error: a literal text, the path of the function's own value, or that of one of its elements. */
export type Path =
  | string
  | { readonly kind: "own" }
  | { readonly kind: "element"; readonly index: Local }
  /** If `index` is set, the key may not have been read yet. The path then shows the index. */
  | { readonly kind: "entry"; readonly key: Local; readonly index?: Local };

export type Expression =
  | Local
  | Offset
  | Readonly<
      | { kind: "literal"; value: number | bigint | string | boolean | null }
      /** A constant or default of the schema. */
      | { kind: "constant"; value: SchemaValue; step: Step }
      | { kind: "scaled"; number: Local; scale: Scale }
      /** The physical value of a raw number. */
      | { kind: "physical"; number: Local; scale: ScalePlan }
      | { kind: "distance"; from: Offset; to: Offset }
      | { kind: "advance"; from: Offset; length: Local }
      | { kind: "max"; of: readonly Offset[] }
      | { kind: "aligned"; at: Offset; to: number }
      /** The end of the bytes without the trailing filler `byte`. With `atFirst`, the first filler byte ends them. */
      | { kind: "trim"; from: Offset; to: Offset; byte: number; atFirst?: boolean }
      /** The offset of the first zero code unit in UTF-16, or else the end of the last complete code unit. */
      | { kind: "zeroUnit"; from: Offset; to: Offset }
      /** How many elements of at least `bits` bits fit between the offsets. */
      | { kind: "capacity"; from: Offset; to: Offset; bits: number }
      /** The number of elements in a list or entries in a map; 0 for null. */
      | { kind: "count"; list: Local }
      /** A property of a struct that was read earlier. An enum gives its number. */
      | { kind: "member"; struct: Local; by: Decider }
      | { kind: "byte"; at: Offset }
      | { kind: "slice"; from: Offset; to: Offset }
      /** The bytes as a string, without validating their encoding. */
      | { kind: "tagText"; from: Offset; to: Expression }
      /** Extracts bits from a word of up to 32 bits. `longBitField` does the same for longer words. */
      | { kind: "bitField"; step: NumberStep; word: Local; wordBits: number; shift: number }
      | { kind: "longBitField"; step: NumberStep; at: Offset; bit: Expression; order: "big" | "little" }
      /** The offset of the byte that contains a bit. `bit` counts from the byte `from`. */
      | { kind: "byteOfBit"; from: Offset; bit: Offset }
      /** How many bits of that byte come before the bit: 0 to 7. */
      | { kind: "bitInByte"; bit: Offset }
      /** The position `bit`, moved on by the bits of the bytes between the offsets. */
      | { kind: "advanceBits"; bit: Offset; from: Offset; to: Offset }
      | { kind: "record"; step: Step; fields: readonly { readonly part: Part; readonly value?: Expression }[] }
      | { kind: "unknownCase"; tag: Local; bytes: Expression }
    >;

export type Condition = Readonly<
  | { kind: "compare"; left: Expression; operator: "<" | ">" | ">=" | "==" | "!="; right: Expression }
  | { kind: "all" | "any"; of: readonly Condition[] }
  | { kind: "among"; local: Local; values: Values; isNot: boolean }
  | { kind: "flag"; local: Local; is: boolean }
  | { kind: "mismatch"; local: Local; pattern: string }
  | { kind: "lacks"; local: Local; property: Property }
  | { kind: "differs"; local: Local; value: SchemaValue; step: Step }
  | { kind: "bytesDiffer"; at: Offset; bytes: readonly number[] }
>;

/** An error. `name` is the function of the runtime that creates it. */
export interface Failure {
  readonly name:
    | "truncatedValue"
    | "truncatedEntries"
    | "trailingBytes"
    | "unknownDiscriminator"
    | "noTypeFor"
    | "outOfRange"
    | "lengthOutOfRange"
    | "countOutOfRange"
    | "invalidValue"
    | "repeatedKey"
    | "wrongBytes"
    | "badSignature"
    | "unsupportedVersion"
    | "tooDeep";
  readonly path: Path;
  readonly at: Offset;
  readonly details: readonly Expression[];
}

/** A field of fixed size. Adjacent ones share one bounds check. */
export interface FixedField {
  readonly path: Path;
  readonly size: number;
}

/**
 * A read stores the value in `into` and its end in `next`; each is absent if nothing uses it. Errors report `path` and
 * `at`.
 */
interface Read {
  readonly into?: Local | undefined;
  readonly next?: Local | undefined;
  readonly path: Path;
  readonly at: Offset;
}

export type Operation = ReadOperation | ControlOperation;

export type ReadOperation = Readonly<
  /** Fails for the first field that does not fit before `end`. */
  | { op: "need"; at: Offset; end: Offset; fields: readonly FixedField[] }
  /** Computes the end of `length` bytes that start at `from`. Fails unless they and the `following` fields fit. */
  | (Read & {
      op: "span";
      into: Local;
      from: Offset;
      length: Local;
      end: Offset;
      following: readonly FixedField[];
      /** No later operation reads `into`. Go and Rust refuse such a variable. */
      isUnused?: boolean;
    })
  /** Finds the offset of a terminator. */
  | (Read & { op: "find"; into: Local; byte: number; end: Offset })
  /**
   * Fails for a bool other than 0 and 1, and for an unsafe integer. With `scale` the number is converted to a length.
   */
  | (Read & { op: "readNumber"; step: NumberStep | FloatStep; scale?: Scale | undefined })
  | (Read & { op: "readVarint"; step: NumberStep; end: Offset; scale?: Scale | undefined })
  /** Fails if the bytes are not valid text in their encoding. */
  | (Read &
      Pick<BytesStep, "form" | "encoding"> & { op: "readBytes"; from: Offset; to: Offset; isKey?: boolean | undefined })
  | (Read & { op: "readTerminatedString"; into: Local; byte: number; end: Offset })
  /** Reads `size` bytes that start `bit` bits into the byte `from`. */
  | (Read & {
      op: "readPacked";
      step: NumberStep | FloatStep | BytesStep;
      from: Offset;
      bit: Expression;
      size: Expression;
      end: Offset;
    })
  | (Read & { op: "enum"; name: string; number: Local; keepsUnknown: boolean })
  | (Read & { op: "custom"; name: string; end: Offset })
>;

export type ControlOperation = Readonly<
  | (Read & { op: "call"; key: string; end: Offset; outer: readonly Expression[]; isTail: boolean })
  /** Verifies a checksum. If `ownSize` is set, it covers itself, and its `ownSize` bytes at `at` count as zeros. */
  | {
      op: "checksum";
      name: string;
      found: Local;
      from: Offset;
      to: Offset;
      ownSize: number | undefined;
      path: Path;
      at: Offset;
    }
  | { op: "let"; into: Local; value: Expression }
  /** `isSetAtOnce`: the next operation sets the local, and no other does. */
  | { op: "declare"; into: Local; value?: Expression | undefined; isSetAtOnce?: boolean }
  /** `isOptional`: the local has an optional or nullable type, but the assigned value does not. */
  | { op: "set"; into: Local; value: Expression; isOptional?: boolean }
  /**
   * An earlier check has shown that `count` elements can fit the frame. With `reserveMax` the count is still not
   * trusted: the list starts with a capacity of at most `reserveMax`, and grows as elements are read.
   */
  | {
      op: "newList";
      into: Local;
      item: Step;
      isMap: boolean;
      count?: Local | undefined;
      reserveMax: number | undefined;
    }
  | { op: "append"; list: Local; value: Local; index?: Local | undefined; key?: Local | undefined }
  /** Fails with `error` if a complete map has fewer different keys than the `count` entries that were read. */
  | { op: "endMap"; map: Local; count: Local; error: Failure }
  | { op: "fail"; condition?: Condition | undefined; error: Failure }
  | { op: "if"; condition: Condition; body: readonly Operation[] }
  | {
      op: "switch";
      value: Local;
      cases: readonly (Pick<Case, "is" | "ranges"> & { readonly body: readonly Operation[] })[];
      otherwise: readonly Operation[];
    }
  | { op: "loop"; index: Local; condition?: Condition | undefined; body: readonly Operation[] }
  | { op: "breakIf"; condition: Condition }
  /** The paths of errors in the body are relative to `path`. */
  | { op: "within"; path: Path; body: readonly Operation[] }
  /**
   * The body reads a copy of the bytes from `from` to `to`, cut or padded with zeros to `size`. Its offsets are
   * relative to that copy, and `from` is added to the offsets in its errors. Later operations can use its locals.
   */
  | { op: "zeroExtended"; from: Offset; to: Offset; size: number; body: readonly Operation[] }
  /** The body ends with a return. If the body fails, the function returns `value` and `end` instead of the error. */
  | { op: "attempt"; body: readonly Operation[]; value: Expression; end: Offset }
  | { op: "return"; value: Expression; end?: Offset | undefined }
>;

export type OperationOf<Name extends Operation["op"]> = Extract<Operation, { readonly op: Name }>;

export function offsetOf(base: Local, delta = 0): Offset {
  return { kind: "offset", base, delta };
}

export function plus({ base, delta }: Offset, size: number): Offset {
  return offsetOf(base, delta + size);
}

export function isSameOffset(one: Offset, other: Offset): boolean {
  return one.base.id === other.base.id && one.delta === other.delta;
}

export function literal(value: number | bigint | string | boolean | null): Expression {
  return { kind: "literal", value };
}

export function distance(from: Offset, to: Offset): Expression {
  return from.base.id === to.base.id ? literal(to.delta - from.delta) : { kind: "distance", from, to };
}

export function compare(left: Expression, operator: "<" | ">" | ">=" | "==" | "!=", right: Expression): Condition {
  return { kind: "compare", left, operator, right };
}

export function sizeOf(fields: readonly FixedField[]): number {
  return fields.reduce((sum, { size }) => sum + size, 0);
}

/** All operations, including those nested in branches and loops. */
export function flattened(operations: readonly Operation[]): readonly Operation[] {
  return operations.flatMap((one) => {
    if (one.op === "switch") return [one, ...flattened([...one.cases.flatMap(({ body }) => body), ...one.otherwise])];
    return "body" in one ? [one, ...flattened(one.body)] : [one];
  });
}
