import { acceptedValues } from "./accepted-values.ts";
import { characterBytesMax } from "./characters.ts";
import { baseOf, fixedBits } from "./measure.ts";
import type { Extent, NumberStep, Step, VersionModel } from "./model.ts";
import { isRecursive } from "./recursion.ts";

/**
 * An upper bound for a step's size in bits, from its types and its constraints. `Infinity` if
 * there is none.
 */
export function mostBits(step: Step, version: VersionModel): number {
  const known = new Map<Step, number>();
  const most = (one: Step): number => {
    const bits = known.get(one) ?? fixedBits(one, version) ?? measuredMost(one, version, most);
    known.set(one, bits);
    return bits;
  };
  return most(step);
}

function measuredMost(step: Step, version: VersionModel, most: (inner: Step) => number): number {
  if (step.kind === "named" && isRecursive(step.name, version)) return Number.POSITIVE_INFINITY;
  const base = baseOf(step, version);
  const count = () => Number(acceptedValues(step, version, () => undefined).extent?.max);
  switch (base.kind) {
    case "number":
      return mostOfNumber(base);
    case "float":
      return base.bits;
    case "bytes": {
      const { characters } = acceptedValues(step, version, () => undefined);
      const bytes = characters ? Math.min(count(), Number(characters.max * characterBytesMax)) : count();
      return mostOfExtent(base.extent) + 8 * bytes;
    }
    case "list":
      return mostOfExtent(base.extent) + (count() && count() * (most(base.item) + (base.key ? most(base.key) : 0)));
    case "sequence":
      return base.parts.reduce((bits, part) => bits + most(part.step), 0);
    case "optional":
      return (base.by.kind === "prefix" ? base.by.number.bits : 0) + most(base.step);
    case "choice": {
      const cases = [...base.cases.map((one) => one.step), ...(base.otherwise ? [base.otherwise] : [])];
      const tag = base.by.kind === "prefix" ? most(base.by.tag) : 0;
      return tag + (base.size ? mostOfExtent(base.size) : 0) + Math.max(0, ...cases.map(most));
    }
    case "scope":
      return mostOfExtent(base.extent) + most(base.step);
    case "padding":
      return base.to === 1 ? 7 : 8 * (base.to - 1);
    case "lacking":
      return 0;
    case "held":
    case "function":
      return Number.POSITIVE_INFINITY;
  }
}

function mostOfNumber({ bits, coding, bytesMax, longer = [] }: NumberStep): number {
  const own = coding === "fixed" ? bits : 8 * (bytesMax ?? Math.ceil(bits / 7));
  return own + Math.max(0, ...longer.map((one) => (one === null ? 0 : mostOfNumber(one))));
}

/** The bits of a length prefix or a terminator. */
function mostOfExtent(extent: Extent): number {
  if (extent.kind === "prefix") return mostOfNumber(extent.number);
  return extent.kind === "stop" ? 8 : 0;
}
