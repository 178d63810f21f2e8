import { type BitOrder, type BitPlace, bitFormOf, hasPresenceBit, orderAt, placeAfter } from "../model/bit-layout.ts";
import { baseOf } from "../model/measure.ts";
import type { NumberStep, Part, VersionModel } from "../model/model.ts";

/** One integer in a bit group. */
export interface BitMember {
  readonly part: Part;
  readonly step: NumberStep;
  /** Offset in bits from the start of the group. */
  readonly offset: number;
}

/** Consecutive integers that share bytes. Codecs read and write them together, as one word. */
export interface BitGroup {
  readonly members: readonly BitMember[];
  /** Size in bytes. The first and the last byte may have bits that belong to no member. */
  readonly size: number;
  readonly order: BitOrder;
  /** The position after the last member. */
  readonly end: BitPlace;
}

/**
 * Collects the integers from `parts[index]` on, until one ends at a byte boundary or a value of another kind follows.
 */
export function bitGroupAt(parts: readonly Part[], index: number, start: BitPlace, version: VersionModel): BitGroup {
  const members: BitMember[] = [];
  let [bits, end] = [start.bit ?? 0, start];
  for (let part = parts[index]; part !== undefined; part = parts[index + members.length]) {
    if (bitFormOf(part.step, end, version) !== "number") break;
    const step = baseOf(part.step, version) as NumberStep;
    members.push({ part, step, offset: bits });
    [bits, end] = [bits + step.bits, placeAfter(step, end, version)];
    if (end.bit === 0) break;
  }
  const order = orderAt((parts[index] as Part).step, start, version);
  return { members, size: Math.ceil(bits / 8), order, end };
}

/** Whether a part begins with a number or a presence bit that shares its byte with others. */
export function sharesByte({ step }: Part, version: VersionModel): boolean {
  const base = baseOf(step, version);
  return hasPresenceBit(base) || (base.kind === "number" && base.coding === "fixed" && base.bits % 8 !== 0);
}

/** How many bits a member is shifted left within the group's word. */
export function shiftOf({ step, offset }: BitMember, { order, size }: BitGroup): number {
  return order === "little" ? offset : size * 8 - offset - step.bits;
}
