import { baseOf, fixedBits } from "../model/measure.ts";
import type { Part, Step, VersionModel } from "../model/model.ts";

/** Bytes whose presence a decoder checks before it reads them. Adjacent fixed-size runs share one check. */
export interface FixedRun {
  readonly path: string;
  readonly size: number;
  /** The adjacent run after this one. */
  readonly next: FixedRun | undefined;
  /** The size of this run and of all that follow by `next`. */
  readonly totalSize: number;
}

/** The run with which each part begins. The parts share their chains, so the work is linear in their number. */
export function fixedRunsOf(
  parts: readonly Part[],
  owner: string,
  version: VersionModel,
): readonly (FixedRun | undefined)[] {
  let following: FixedRun | undefined;
  const runs = parts.toReversed().map((part) => {
    following = fixedRunOf(part, owner, version, following);
    return following;
  });
  return runs.reverse();
}

function fixedRunOf(part: Part, owner: string, version: VersionModel, following?: FixedRun): FixedRun | undefined {
  if (part.name === undefined) return undefined;
  const base = baseOf(part.step, version);
  const isScalar = base.kind === "number" || base.kind === "float" || base.kind === "bytes";
  const whole = isScalar ? fixedBits(base) : undefined;
  const bits = whole ?? announcedBits(base);
  if (bits === undefined) return undefined;
  // A chain ends at a value of unknown length, and at a `length<L>`, because later fields are checked against that
  // length.
  const next = whole === undefined || part.role?.kind === "length" ? undefined : following;
  return { path: `${owner}.${part.name}`, size: bits / 8, next, totalSize: bits / 8 + (next?.totalSize ?? 0) };
}

/** The size of the number or flag that comes right before a value. */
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
