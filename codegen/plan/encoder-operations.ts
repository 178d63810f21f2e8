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

/** By name. */
export type SizeFields = Readonly<Record<string, SizeField>>;

/** A field that holds the length or count of later fields. The encoder computes it. */
export interface SizeField {
  readonly step: NumberStep;
  /**
   * Exactly one place sets the number, always, and nothing looks at it afterwards. Otherwise it starts as unknown: the first place
   * that is reached sets it, and each further one verifies it.
   */
  readonly isSetOnce: boolean;
}

interface OfField {
  readonly part: Part;
  /** Its step is that of the present value, if the field is optional. */
  readonly value: WireValue;
}

/** A field, or the room for one that is computed after the others. */
export type FieldOperation = OfField &
  Readonly<
    /** The program gives the value. */
    | {
        op: "given";
        presence: PresenceCheck | undefined;
        /** The field is the tag of a message that has several. Fails for other values, or with `isOther` for these. */
        tags: { readonly expected: string; readonly values: readonly Plain[]; readonly isOther: boolean } | undefined;
        /** The value reaches to the end, and the bytes end before the earlier field `other` if that is absent. Fails then unless it is empty. */
        emptyWithout: { readonly other: Part; readonly expected: string } | undefined;
        /** A later field depends on its number. */
        isReferenced: boolean;
        /** For a value that can end early, what can come after it. The function of its type takes that as `bytesFollow`. */
        followers: Followers | undefined;
        /** The field has `when: rest`. Fails with `invalidValue` if it is absent and bytes follow. */
        isLastOfRest: boolean;
        /** A `flag` before this operation has written whether the value is present. */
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
  /** What the caller has given as `bytesFollow`. */
  | { kind: "inherited" }
>[];

/** What the error for an absent field expects, if bytes follow it. */
export const expectedBeforeBytes = "a value, because the bytes after it would be read as one";

/** Fails with the error for a wrong presence, which names the field `decider`. See also `hasConditionalDefault`. */
export type PresenceCheck = Readonly<
  /** The value is present if and only if an earlier field meets a condition. */
  | { kind: "condition"; decider: string; by: Extract<Presence, { readonly kind: "part" }> }
  /** The value is present if and only if `other` is, because they share a flag. */
  | { kind: "together"; decider: string; other: Part }
  /** The value is absent if `other` is, because the bytes end there. With `mayBeEmpty` it is present if `other` is empty, which would else read as absent. */
  | { kind: "after"; decider: string; other: Part; mayBeEmpty: boolean }
>;

export type WriteOperation =
  | FieldOperation
  | Readonly<
      /** The version lacks the field. Fails unless it is absent or has its default. */
      | (OfField & { op: "refuseIfSet" })
      /** With `isKept` the program gives the first bytes. Fails if they are more than there is room. */
      | (OfField & { op: "padding"; to: number; isKept: boolean })
      | (OfField & { op: "reserveChecksum"; size: number })
      /** Numbers that share bytes. `fields` has one operation for each member of the group. */
      | { op: "bitFields"; group: BitGroup; fields: readonly FieldOperation[] }
      /**
       * Values that share bytes and are not all numbers. They begin at a whole byte, and zeros fill their last one. In `body`, and in
       * the functions that it calls, each number takes its bits alone, and padding fills the byte.
       */
      | { op: "bitRun"; order: BitOrder; first: WireValue; body: readonly WriteOperation[] }
      /** In a `bitRun`: a field of whole bytes, which begin after `bit` bits of a byte. */
      | { op: "shifted"; bit: number; field: FieldOperation }
      /** Fields with a common extent. `value.step` is the scope, which `planValue` takes. */
      | { op: "scope"; value: WireValue; extent: Extent; body: readonly WriteOperation[] }
      /**
       * Completes a size field. If nothing has set it, it is `unused`, or 1 if `setBy` is present. Then the number must pass `checks`,
       * and each of `announces` must be present if and only if the number is not 0. Errors name the offset of the size field.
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
      /** Sets the length of all that follows the field. A varint moves those bytes, so it is the last operation. */
      | (OfField & {
          op: "setLength";
          step: NumberStep;
          scale: Scale;
          checks: readonly EncoderCheck[];
          /** The counted fields that hold messages. */
          holders: readonly Part[];
        })
      /**
       * Sets a checksum. Its bytes begin at the field `from`, or without one after the checksum. They end before the checksum, or with
       * `isToEnd` where the fields do. If they contain the checksum, its room has zeros.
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
      /** Fails if the content has its terminator. In UTF-16 that is the character U+0000, not the byte. */
      | { kind: "noTerminator"; byte: number }
      /** Sets or verifies a size field, as `(size + more) / times`. Another number fails with `otherNumber`. */
      | { kind: "setSize"; field: string; scale: Scale; isSetOnce: boolean }
      /** Fails with `otherSize` unless the size is what a given field says: `number * times - more`. */
      | { kind: "requireSize"; field: string; scale: Scale; unit: Unit }
      /** Unless the list is empty or null, does `operations` with the fixed `size` of its elements. */
      | { kind: "ifNotEmpty"; size: number; operations: readonly ValueOperation[] }
    >;

export function isCheck(operation: ValueOperation): operation is EncoderCheck {
  const { kind } = operation;
  return ["limit", "pattern", "tooLarge", "movesPadding", "multiple"].includes(kind);
}

/** What an encoder does for a list or map. What follows its elements is in `planValue`. */
export interface ListPlan {
  /** The checks of the count, which come before those of the elements. */
  readonly checks: readonly EncoderCheck[];
  /** The check of the bytes that an element or entry took, if it can take none. */
  readonly elementCheck: Check | undefined;
}
