import { baseOf, fixedBits } from "../model/measure.ts";
import type { Part, Step, VersionModel } from "../model/model.ts";

/** Bytes whose presence a decoder checks before it reads them. Adjacent stretches share one check. */
export interface Stretch {
  readonly path: string;
  readonly size: number;
  /** The adjacent stretch behind this one. */
  readonly next: Stretch | undefined;
  /** The size of this stretch and of all that follow by `next`. */
  readonly totalSize: number;
}

/** The stretch with which each part begins. The parts share their chains, so the work is linear in their number. */
export function stretchesOf(
  parts: readonly Part[],
  owner: string,
  version: VersionModel,
): readonly (Stretch | undefined)[] {
  let following: Stretch | undefined;
  const stretches = parts.toReversed().map((part) => {
    following = stretchOf(part, owner, version, following);
    return following;
  });
  return stretches.reverse();
}

function stretchOf(part: Part, owner: string, version: VersionModel, following?: Stretch): Stretch | undefined {
  if (part.name === undefined) return undefined;
  const base = baseOf(part.step, version);
  const isScalar = base.kind === "number" || base.kind === "float" || base.kind === "bytes";
  const whole = isScalar ? fixedBits(base) : undefined;
  const bits = whole ?? announcedBits(base);
  if (bits === undefined) return undefined;
  // A chain ends at a value of unknown length. What follows a length must be looked for within it.
  const next = whole === undefined || part.role?.kind === "length" ? undefined : following;
  return { path: `${owner}.${part.name}`, size: bits / 8, next, totalSize: bits / 8 + (next?.totalSize ?? 0) };
}

/** The size of the number or flag that stands right before a value. */
function announcedBits(step: Step): number | undefined {
  if (step.kind === "optional") return step.by.kind === "prefix" ? fixedBits(step.by.number) : undefined;
  if (step.kind !== "bytes" && step.kind !== "scope") return undefined;
  return step.extent.kind === "prefix" ? fixedBits(step.extent.number) : undefined;
}

/** Whether a part begins with a number that does not fill whole bytes. What follows it need not begin with a byte. */
export function sharesByte(step: Step, version: VersionModel): boolean {
  const base = baseOf(step, version);
  const number = base.kind === "optional" && base.by.kind === "prefix" ? base.by.number : base;
  return number.kind === "number" && number.bits % 8 !== 0 && number.coding === "fixed";
}
