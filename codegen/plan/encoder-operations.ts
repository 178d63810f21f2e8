import type { BitOrder } from "../model/bit-layout.ts";
import type { Extent, NumberStep, Part, Plain, Presence, Scale, Step } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import type { BitGroup } from "./bit-groups.ts";
import type { Check, EncoderCheck, Unit } from "./checks.ts";
import type { WireConstant } from "./constants.ts";
import type { WireValue } from "./fields.ts";
import type { GivenFields } from "./inherited.ts";

/**
 * What an encoder computes and checks for one message, struct or case, in order, as plain data.
 *
 * The plan does not say how bytes are put together: TypeScript writes in place, Go appends and patches, and Python joins pieces.
 */
export interface EncoderPlan extends Surroundings {
  readonly operations: readonly WriteOperation[];
}

/** The fields that a value can refer to. */
export interface Surroundings {
  readonly sizeFields: SizeFields;
  readonly givenFields: GivenFields;
}

/** The size fields, by name. */
export type SizeFields = Readonly<Record<string, SizeField>>;

/** A field that holds the length or count of later fields. The encoder computes it. */
export interface SizeField {
  readonly step: NumberStep;
  /**
   * True if exactly one later field always sets the number, and nothing reads it afterwards. Otherwise the number starts as
   * unknown: the first field that is written sets it, and each further field verifies it.
   */
  readonly isSetOnce: boolean;
}

interface OfField {
  readonly part: Part;
  /** For an optional field, `value.step` is the type of the value when it is present. */
  readonly value: WireValue;
}

/** Writes a field, or reserves space for one that is computed after the others. */
export type FieldOperation = OfField &
  Readonly<
    /** The program supplies the value. */
    | {
        op: "given";
        presence: PresenceCheck | undefined;
        /**
         * Set if the field is the tag of a message with several tags. Fails if the value is not in `values`. With
         * `isUnlisted`, fails if the value is in `values`.
         */
        tags:
          | { readonly expected: string; readonly values: readonly Plain[]; readonly isUnlisted: boolean }
          | undefined;
        /**
         * Set if the value extends to the end, and the frame ends early when the earlier field `other` is absent. Fails
         * if `other` is absent and this value is not empty. With `expectedAfterEmpty` it also fails if both are empty.
         */
        emptyWithout: Readonly<{ other: Part; expected: string; expectedAfterEmpty: string | undefined }> | undefined;
        /** Whether a later field depends on this field's value. */
        isReferenced: boolean;
        /**
         * For a value that can end early, the fields that can follow it. Its type's function gets the result as
         * `bytesFollow`.
         */
        followers: Followers | undefined;
        /** The field has `when: rest`. Fails with `invalidValue` if it is absent and bytes follow. */
        isLastOfRest: boolean;
        /** An earlier `flag` operation has already written the presence flag. */
        isFlagApart?: boolean;
      }
    | { op: "constant"; constant: SchemaValue; wire: WireConstant | undefined; isReferenced: boolean }
    /** A flag that is set if the field `source` is present. Without a source it is 0. */
    | { op: "flag"; step: NumberStep; source: Part | undefined }
    | { op: "reserveSize"; step: NumberStep; isSetOnce: boolean }
    | { op: "reserveLength"; step: NumberStep; checks: readonly EncoderCheck[] }
  >;

/** Bytes follow a value if one of these conditions holds. */
export type Followers = readonly Readonly<
  | { kind: "always" }
  | { kind: "present" | "notEmpty"; part: Part }
  /** The caller's argument `bytesFollow`. */
  | { kind: "inherited" }
>[];

/** The "expected" text in the error for an absent field that is followed by more bytes. */
export const expectedBeforeBytes = "a value, because the bytes after it would be read as one";

/**
 * A check that a field is present exactly when it must be. The error names the field `decider`. See also
 * `hasConditionalDefault`.
 */
export type PresenceCheck = Readonly<
  /** The value is present if and only if an earlier field meets a condition. */
  | { kind: "condition"; decider: string; by: Extract<Presence, { readonly kind: "part" }> }
  /** The value is present if and only if `other` is, because they share a flag. */
  | { kind: "together"; decider: string; other: Part }
  /**
   * The value must be absent if `other` is, because the frame ends there. With `mayBeEmpty` it must be present if
   * `other` is empty, because `other` would otherwise be read as absent.
   */
  | { kind: "after"; decider: string; other: Part; mayBeEmpty: boolean }
>;

export type WriteOperation =
  | FieldOperation
  | Readonly<
      /** The version lacks the field. Fails unless it is absent or has its default. */
      | (OfField & { op: "refuseIfSet" })
      /** With `isKept` the program supplies the first bytes of the padding. Fails if they do not fit. */
      | (OfField & { op: "padding"; to: number; isKept: boolean })
      | (OfField & { op: "reserveChecksum"; size: number })
      /** Numbers that share bytes. `fields` has one operation for each member of the group. */
      | { op: "bitFields"; group: BitGroup; fields: readonly FieldOperation[] }
      /**
       * Values that share bytes and are not all plain integers. They start at a byte boundary, and zeros fill their
       * last byte. In `body`, and in the functions that it calls, each integer is appended bit by bit, and padding
       * fills the current byte.
       */
      | { op: "bitRun"; order: BitOrder; first: WireValue; body: readonly WriteOperation[] }
      /** Inside a `bitRun`: a field of whole bytes that starts `bit` bits into a byte. */
      | { op: "shifted"; bit: number; field: FieldOperation }
      /** Fields that one length covers together. `value.step` is the scope, to be passed to `planValue`. */
      | { op: "scope"; value: WireValue; extent: Extent; body: readonly WriteOperation[] }
      /**
       * Patches in a size field. If no field has set it, its value is `unused`, or 1 if `setBy` is present. The value
       * must then pass `checks`, and each field in `announces` must be present if and only if the value is not 0.
       * Errors report the offset of the size field.
       */
      | (OfField & {
          op: "setSize";
          step: NumberStep;
          isSetOnce: boolean;
          unused: bigint;
          setBy: Part | undefined;
          checks: readonly Check[];
          announces: readonly OfField[];
        })
      /**
       * Patches in the length of everything after the field. A varint length can move those bytes, so it is the last
       * operation.
       */
      | (OfField & {
          op: "setLength";
          step: NumberStep;
          scale: Scale;
          checks: readonly EncoderCheck[];
          /** The counted fields that contain nested messages. */
          holders: readonly Part[];
        })
      /**
       * Patches in a checksum. The covered bytes start at the field `from`, or else right after the checksum. They end
       * before the checksum, or with `isToEnd` after the last field. If they include the checksum itself, it counts as
       * zeros.
       */
      | (OfField & {
          op: "setChecksum";
          step: Step;
          size: number;
          function: string;
          from: string | undefined;
          isToEnd: boolean;
        })
    >;

export type WriteOperationOf<Name extends WriteOperation["op"]> = Extract<WriteOperation, { readonly op: Name }>;

/** What an encoder does for a value, after it has checked the value's type. */
export type ValueOperation =
  | EncoderCheck
  | Readonly<
      /**
       * Fails if the content contains its terminator. In UTF-16 the terminator is the character U+0000, not a zero
       * byte.
       */
      | { kind: "noTerminator"; byte: number }
      /**
       * Sets a size field to `(size + more) / times`. Fails with `otherNumber` if it is already set to something else.
       */
      | { kind: "setSize"; field: string; scale: Scale; isSetOnce: boolean }
      /**
       * Fails with `otherSize` unless the size equals `number * times - more`, where the program supplies `number` in
       * `field`.
       */
      | { kind: "requireSize"; field: string; scale: Scale; unit: Unit }
      /** Unless the list is empty or null, runs `operations` with the fixed `size` of its elements. */
      | { kind: "ifNotEmpty"; size: number; operations: readonly ValueOperation[] }
    >;

export function isCheck(operation: ValueOperation): operation is EncoderCheck {
  const { kind } = operation;
  return ["limit", "pattern", "property", "tooLarge", "movesPadding", "multiple"].includes(kind);
}

/** The checks that an encoder makes for a list or map. `planValue` plans the operations after its elements. */
export interface ListPlan {
  /** The checks of the count, which come before those of the elements. */
  readonly checks: readonly EncoderCheck[];
  /** Refuses an element of zero bytes. Set only if an element can be that short. */
  readonly elementCheck: Check | undefined;
}
