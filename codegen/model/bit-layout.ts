import { baseOf } from "./measure.ts";
import type { NumberStep, Step, VersionModel } from "./model.ts";
import { isRecursive } from "./recursion.ts";
import { stepsIn } from "./steps-in.ts";

/*
 * Computes the bit offsets of values. The position is counted in bits from the first field of the header to the last one of the
 * trailer, also through structs and lists. The rules, the decoders and the encoders all follow this one count.
 */

/** Whether the first field of a byte has its highest or its lowest bits. */
export type BitOrder = "big" | "little";

/** A position within a byte. */
export interface BitPlace {
  /** How many bits of the byte earlier values have used; `undefined` if that differs between frames. */
  readonly bit: number | undefined;
  /** The order of these bits. */
  readonly order: BitOrder;
  /** Whether the last used bit is a flag of a bit-packed version. Integers after such a flag keep their byte order. */
  readonly isAfterFlag: boolean;
}

export const wholeByte: BitPlace = { bit: 0, order: "big", isAfterFlag: false };

/**
 * How a value is aligned in the frame.
 *
 * - `whole`: it starts and ends at byte boundaries.
 * - `number`: an integer that shares a byte with others.
 * - `shifted`: whole bytes that start inside a byte of a bit-packed version, or after their own presence bit.
 * - `bitwise`: anything else that shares bytes, such as a struct or a list. It consists of integers. In a bit-packed
 *   version it can also have floats, texts, bytes, maps and unions.
 */
export type BitForm = "whole" | "number" | "shifted" | "bitwise";

export function bitFormOf(step: Step, place: BitPlace, version: VersionModel): BitForm {
  const base = baseOf(step, version);
  const isKnown = place.bit !== undefined;
  if (base.kind === "lacking") return "whole";
  if (isFixedInteger(base)) {
    if (base.bits % 8 !== 0) return "number";
    return place.bit === 0 ? "whole" : isKnown && place.isAfterFlag ? "shifted" : "number";
  }
  if (place.bit === 0 && !takesBits(step, version)) return "whole";
  const content = base.kind === "optional" ? baseOf(base.step, version) : base;
  const isShifted = isFixedInteger(content)
    ? content.bits % 8 === 0 && (place.isAfterFlag || hasPresenceBit(base))
    : content.kind === "float" || content.kind === "bytes";
  return version.packing === "bit" && isKnown && isShifted ? "shifted" : "bitwise";
}

/** The position after a value. */
export function placeAfter(step: Step, place: BitPlace, version: VersionModel): BitPlace {
  const [form, base] = [bitFormOf(step, place, version), baseOf(step, version)];
  const bit = bitAfter(step, place.bit, version);
  if (form === "whole" || bit === 0) return wholeByte;
  const order = orderAt(step, place, version);
  if (form === "shifted") return { bit, order, isAfterFlag: place.isAfterFlag || hasPresenceBit(base) };
  const isFlag = version.packing === "bit" && base.kind === "number" && isFlagBit(base) && order === "big";
  return { bit, order, isAfterFlag: isFlag };
}

/** The bit order of a value that shares bytes. The first integer after a byte boundary determines it. */
export function orderAt(step: Step, place: BitPlace, version: VersionModel): BitOrder {
  if (place.bit !== 0) return place.order;
  return integersIn(step, version).find(({ bits }) => bits % 8 !== 0)?.order ?? "big";
}

/**
 * How many bits of its last byte a value uses if it starts at bit offset `bit`; `undefined` if that differs between
 * frames.
 */
export function bitAfter(step: Step, bit: number | undefined, version: VersionModel): number | undefined {
  switch (step.kind) {
    case "number":
      return bit === undefined || !isFixedInteger(step) ? bit : (bit + step.bits) % 8;
    case "named":
      return isRecursive(step.name, version) ? bit : bitAfterType(baseOf(step, version), bit, version);
    case "sequence":
      return step.parts.reduce((at, part) => bitAfter(part.step, at, version), bit);
    case "optional": {
      const start = step.by.kind === "prefix" ? bitAfter(step.by.number, bit, version) : bit;
      return common([start, bitAfter(step.step, start, version)]);
    }
    case "choice":
      if (step.cases.length === 0 && step.by.kind === "prefix") return bit;
      if (step.by.kind === "prefix" && !isPackedUnion(step, version)) return bit;
      return common(stepsIn(step).map((inner) => bitAfter(inner, bit, version)));
    case "list": {
      if (step.extent.kind !== "fixed") return common([bit, bitAfter(step.item, bit, version)]);
      // The positions repeat after eight elements.
      const { count } = step.extent;
      const elements = Array.from({ length: Math.min(count, 8 + (count % 8)) }, () => step.item);
      return elements.reduce((at, item) => bitAfter(item, at, version), bit);
    }
    case "padding":
      return step.to === 1 ? 0 : bit;
    default:
      return bit;
  }
}

/**
 * Caches `bitAfter` for named types. Otherwise types that use another type several times would take exponential time.
 */
function bitAfterType(step: Step, bit: number | undefined, version: VersionModel): number | undefined {
  const known = bitsAfterTypes.get(step) ?? new Map<number | undefined, number | undefined>();
  bitsAfterTypes.set(step, known);
  if (!known.has(bit)) known.set(bit, bitAfter(step, bit, version));
  return known.get(bit);
}

const bitsAfterTypes = new WeakMap<Step, Map<number | undefined, number | undefined>>();

function common(bits: readonly (number | undefined)[]): number | undefined {
  return bits.every((one) => one === bits[0]) ? bits[0] : undefined;
}

/** Whether a value that starts at a byte boundary ends inside a byte, or has elements that do. */
export function takesBits(step: Step, version: VersionModel): boolean {
  if (step.kind === "named" && isRecursive(step.name, version)) return false;
  const base = baseOf(step, version);
  if (base.kind === "padding") return base.to === 1;
  if (base.kind === "sequence" || base.kind === "number" || isPackedUnion(base, version))
    return bitAfter(step, 0, version) !== 0;
  const isTransparent =
    base.kind === "list" || base.kind === "optional" || (base.kind === "choice" && base.by.kind === "part");
  return hasPresenceBit(base) || (isTransparent && stepsIn(base).some((inner) => takesBits(inner, version)));
}

/** All steps within a value in wire order. Each named type is visited once. */
export function stepsWithin(step: Step, version: VersionModel, seen: Set<Step> = new Set()): readonly Step[] {
  const base = baseOf(step, version);
  if (seen.has(base)) return [];
  seen.add(base);
  const by = base.kind === "optional" ? base.by : base.kind === "list" ? base.extent : undefined;
  const prefix = by?.kind === "prefix" ? [by.number] : [];
  const tag = base.kind === "choice" && base.by.kind === "prefix" && isPackedUnion(base, version) ? [base.by.tag] : [];
  return [base, ...prefix, ...tag, ...stepsIn(base).flatMap((inner) => stepsWithin(inner, version, seen))];
}

export function integersIn(step: Step, version: VersionModel): readonly NumberStep[] {
  return stepsWithin(step, version).filter(isFixedInteger);
}

/** Whether a step is an integer of fixed width. */
export function isFixedInteger(step: Step): step is NumberStep & { readonly coding: "fixed" } {
  return step.kind === "number" && step.coding === "fixed" && step.longer === undefined;
}

/** Whether a number is a `bool`, `bit` or presence bit after which the integers of a bit-packed version keep their byte order. */
export function isFlagBit({ bits, value, isPlainBit }: NumberStep): boolean {
  return bits === 1 && value === "boolean" && isPlainBit !== true;
}

/** Whether a value is a `T?` of a bit-packed version. */
export function hasPresenceBit(step: Step): boolean {
  return step.kind === "optional" && step.by.kind === "prefix" && step.by.number.bits === 1;
}

/** Whether a step is a union that can start and end inside a byte. A `size` rules that out, because it counts bytes. */
export function isPackedUnion(step: Step, version: VersionModel): boolean {
  if (version.packing !== "bit" || step.kind !== "choice") return false;
  return step.by.kind === "prefix" && step.by.name === undefined && step.size === undefined;
}
