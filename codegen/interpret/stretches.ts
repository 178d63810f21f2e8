import { baseOf, fixedBits } from "../model/measure.ts";
import type { Part, Step, VersionModel } from "../model/model.ts";

/** Bytes whose presence a decoder checks before it reads them. Adjacent stretches share one check. */
export interface Stretch {
  readonly path: string;
  readonly size: number;
}

/** The stretches from a part on, up to the first one of unknown length. */
export function leadingStretches(
  parts: readonly Part[],
  from: number,
  owner: string,
  version: VersionModel,
): readonly Stretch[] {
  const stretches: Stretch[] = [];
  for (let index = from; index < parts.length; index++) {
    const part = parts[index];
    if (part?.name === undefined) break;
    const base = baseOf(part.step, version);
    const isScalar = base.kind === "number" || base.kind === "float" || base.kind === "bytes";
    const whole = isScalar ? fixedBits(base) : undefined;
    const bits = whole ?? announcedBits(base);
    if (bits !== undefined) stretches.push({ path: `${owner}.${part.name}`, size: bits / 8 });
    // What follows a length must be looked for within it.
    if (whole === undefined || part.role?.kind === "length") break;
  }
  return stretches;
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
