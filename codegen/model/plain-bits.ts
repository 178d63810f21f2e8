import { bitAfter, isFixedInteger, isFlagBit } from "./bit-layout.ts";
import { withoutUndefined } from "./lower-step.ts";
import { baseOf, typeNamed } from "./measure.ts";
import type { Part, Step, VersionModel } from "./model.ts";

/**
 * Sets `isPlainBit` in a bit-packed version. Where flags and integers fill whole bytes before a structured field, released
 * codecs treat the flags as one-bit integers. Only flags for which that makes a difference are marked.
 *
 * This is not part of `lowerVersion`, because it resolves the aliases of such flags, whose names the digests of locks cover.
 */
export function withPlainBits(version: VersionModel): VersionModel {
  if (version.packing !== "bit") return version;
  const marked = <Kind extends Step>(step: Kind): Kind => {
    if (step.kind === "scope") return { ...step, step: marked(step.step) };
    if (step.kind === "choice")
      return { ...step, cases: step.cases.map((one) => ({ ...one, step: marked(one.step) })) };
    if (step.kind !== "sequence") return step;
    const plain = inPlainGroups(step.parts, version);
    const parts = step.parts.map((part) =>
      plain.includes(part) ? asPlainBit(part, version) : { ...part, step: marked(part.step) },
    );
    return { ...step, parts };
  };
  return {
    ...version,
    families: version.families.map((one) => ({
      ...one,
      frame: marked(one.frame),
      ...(one.held && { held: marked(one.held) }),
    })),
    types: version.types.map((one) => ({ ...one, step: marked(one.step) })),
  };
}

/** The parts of those groups of integers, from one byte boundary to the next, whose flags need the mark. */
function inPlainGroups(all: readonly Part[], version: VersionModel): readonly Part[] {
  const parts = all.filter(({ step }) => step.kind !== "lacking");
  const end = parts.findLastIndex((part) => isStructured(part, version));
  // After a flag such an integer would have another byte order, or could not be a count.
  const needsMark = ({ step, role }: Part) => {
    const base = baseOf(step, version);
    if (base.kind !== "number" || base.bits % 8 !== 0) return false;
    return role?.kind === "used" || (base.bits > 8 && base.order === "little");
  };
  const found: Part[] = [];
  let group: Part[] = [];
  let bit: number | undefined = 0;
  for (const part of parts.slice(0, Math.max(end, 0))) {
    group.push(part);
    bit = bitAfter(part.step, bit, version);
    if (bit !== 0) continue;
    if (group.every(({ step }) => isFixedInteger(baseOf(step, version))) && group.some(needsMark)) found.push(...group);
    group = [];
  }
  return found;
}

function isStructured({ name, step }: Part, version: VersionModel): boolean {
  const base = baseOf(step, version);
  if (base.kind === "bytes") return base.extent.kind !== "fixed" && base.extent.kind !== "prefix";
  // The choice between messages is not a field.
  if (base.kind === "choice") return name !== undefined;
  return base.kind !== "number" && base.kind !== "float" && base.kind !== "optional";
}

function asPlainBit(part: Part, version: VersionModel): Part {
  const base = baseOf(part.step, version);
  if (base.kind !== "number" || !isFlagBit(base)) return part;
  if (part.step.kind !== "named") return { ...part, step: { ...base, isPlainBit: true } };
  const { step, doc, example } = typeNamed(part.step.name, version);
  return asPlainBit(withoutUndefined<Part>({ doc, example, ...part, step }), version);
}
