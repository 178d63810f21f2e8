import { frameOf } from "./frame.ts";
import { fixedBits } from "./measure.ts";
import type { Model, NumberStep, Part, Role, VersionModel } from "./model.ts";
import { placementOf } from "./placement.ts";

/**
 * Where a header has its `version<T>`: `bits` bits of the number `word` at the byte `offset`, after a shift to the right.
 *
 * Within one version that field is a constant, which is written and checked like any other. So only the code that
 * chooses the version needs to know it. That code looks ahead to this place, and then reads the frame from its start.
 */
export interface VersionPlace {
  readonly offset: number;
  readonly word: NumberStep;
  readonly shift: number;
  readonly bits: number;
}

/** The place of `version<T>`, which is the same in all frames; `undefined` if headers have none. */
export function versionPlaceOf({ versions }: Pick<Model, "versions">): VersionPlace | undefined {
  for (const version of versions) {
    const parts = anyFrame(version);
    if (parts.some(isHeaderVersion)) return versionPlaceIn(parts, version);
  }
  return undefined;
}

/** The place among the parts of a message; `undefined` if it is not fixed, or if the number straddles a byte boundary. */
export function versionPlaceIn(parts: readonly Part[], version: VersionModel): VersionPlace | undefined {
  const index = parts.findIndex(isHeaderVersion);
  const step = parts[index]?.step;
  const before = fixedBits({ kind: "sequence", parts: parts.slice(0, index) }, version);
  if (step?.kind !== "number" || before === undefined) return undefined;
  const [offset, bit, { bits }] = [Math.floor(before / 8), before % 8, step];
  if (bit !== 0 && bit + bits > 8) return undefined;
  const { bitOrder, integerOrder = step.order } = placementOf(step, version);
  const word = { kind: "number", coding: "fixed", isSigned: false, value: "number" } as const;
  if (bits === 16) return { offset, word: { ...word, bits, order: integerOrder }, shift: 0, bits };
  const shift = bitOrder === "little" ? bit : 8 - bit - bits;
  return { offset, word: { ...word, bits: 8, order: "big" }, shift, bits };
}

export function isHeaderVersion({ role }: Pick<Part, "role">): boolean {
  return role?.kind === "constant" && role.isVersion === true;
}

/** The part with the version's number, by `frame.version` or by `version<T>`; `undefined` if frames do not carry it. */
export function versionPartOf(
  version: VersionModel,
): { readonly step: Part["step"]; readonly number: number } | undefined {
  const opening = version.families[0]?.frame.parts.find(({ role }) => role?.kind === "version");
  const part = opening ?? anyFrame(version).find(isHeaderVersion);
  return part && { step: part.step, number: Number((part.role as Role & { readonly value: number }).value) };
}

/** The parts of some message, with its header. */
function anyFrame({ families }: VersionModel): readonly Part[] {
  for (const family of families) for (const { parts } of frameOf(family).messages.values()) return parts;
  return [];
}
