import { fixedBits } from "../model/measure.ts";
import type { Extent, Part, Scale, Step, VersionModel } from "../model/model.ts";

/** What stands for a number that follows from the rest of the frame. */
export type Computed = bigint | Uint8Array;

/** The number on the wire for something that has so many bytes or elements; `undefined` if no number says it. */
export function unscaledNumber(count: number, { times, more }: Scale): bigint | undefined {
  const number = (count + more) / times;
  return Number.isInteger(number) && number >= 0 ? BigInt(number) : undefined;
}

/**
 * The number that a writer takes where nothing uses an earlier part: the fixed size of the elements that an empty list would have, and
 * 0 for a field that is absent.
 */
export function unusedNumber(name: string, parts: readonly Part[], version: VersionModel): bigint {
  for (const { step } of parts) {
    const size = sizeCountedBy(name, step, version);
    if (size !== undefined) return size;
  }
  return 0n;
}

function sizeCountedBy(name: string, step: Step, version: VersionModel): bigint | undefined {
  switch (step.kind) {
    case "scope": {
      const bits = isCountedBy(name, step.extent) ? fixedBits(step.step, version) : undefined;
      if (bits === undefined || step.extent.kind !== "part") return sizeCountedBy(name, step.step, version);
      return unscaledNumber(bits / 8, step.extent.scale);
    }
    case "list":
      return sizeCountedBy(name, step.item, version);
    case "sequence":
      return step.parts.map((part) => sizeCountedBy(name, part.step, version)).find((size) => size !== undefined);
    default:
      return undefined;
  }
}

function isCountedBy(name: string, extent: Extent): boolean {
  return extent.kind === "part" && extent.part === name;
}
