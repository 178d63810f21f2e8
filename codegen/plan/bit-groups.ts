import { baseOf } from "../model/measure.ts";
import type { NumberStep, Part, VersionModel } from "../model/model.ts";
import { isFlag } from "./fields.ts";

/** A number of some bits in a group. */
export interface BitMember {
  readonly part: Part;
  readonly step: NumberStep;
  /** Offset in bits from the start of the group. */
  readonly offset: number;
}

/** Numbers that share bytes. They are read and written together. */
export interface BitGroup {
  readonly members: readonly BitMember[];
  /** Size in bytes. The last byte may have bits that belong to no member. */
  readonly size: number;
  /** Which bits come first. */
  readonly order: "big" | "little";
  /** How many bits of the last byte are used, or 0 if it is complete. */
  readonly rest: number;
}

/**
 * The group that begins with the part at `index`; `undefined` if that fills whole bytes. `skipped` bits before it belong to
 * something else.
 */
export function bitGroupAt(
  parts: readonly Part[],
  index: number,
  version: VersionModel,
  skipped = 0,
): BitGroup | undefined {
  const members: BitMember[] = [];
  let bits = skipped;
  for (let next = index; next < parts.length; next++) {
    const part = parts[next] as Part;
    const step = baseOf(part.step, version);
    const isNumber = step.kind === "number" && step.coding === "fixed" && step.longer === undefined;
    if (!isNumber || (bits % 8 === 0 && (members.length > 0 || step.bits % 8 === 0))) break;
    members.push({ part, step, offset: bits });
    bits += step.bits;
  }
  const order = members.find(({ step }) => step.bits % 8 !== 0)?.step.order ?? "big";
  return members.length === 0 ? undefined : { members, size: Math.ceil(bits / 8), order, rest: bits % 8 };
}

/**
 * The index of the first flag of a bit-packed message after which values do not begin at whole bytes; -1 without one. Flags before a
 * structure fill their bytes, as numbers that share a byte do.
 */
export function firstPackedIndex(parts: readonly Part[], version: VersionModel): number {
  if (version.packing !== "bit") return -1;
  const behind = parts.findLastIndex(({ step }) => {
    const base = baseOf(step, version);
    if (base.kind === "bytes") return base.extent.kind !== "fixed" && base.extent.kind !== "prefix";
    return base.kind !== "number" && base.kind !== "float" && base.kind !== "optional";
  });
  return parts.findIndex((part, index) => index > behind && isFlag(part, version));
}

/** Whether a part begins with a number that shares its byte with others. */
export function sharesByte({ step }: Part, version: VersionModel): boolean {
  const base = baseOf(step, version);
  return base.kind === "number" && base.coding === "fixed" && base.bits % 8 !== 0;
}

/** How far the bits of a member are from the lowest bit of the group. */
export function shiftOf({ step, offset }: BitMember, { order, size }: BitGroup): number {
  return order === "little" ? offset : size * 8 - offset - step.bits;
}
