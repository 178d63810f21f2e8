import { stepsWithin } from "../model/bit-layout.ts";
import { baseOf, layoutKey, sequencesOf, typeNamed } from "../model/measure.ts";
import type { ChoiceStep, Model, NamedStep, Plain, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { stepSearch } from "../model/step-search.ts";
import { valueFunction } from "./function-names.ts";
import { depthsIn } from "./inherited.ts";
import { referencesOf } from "./references.ts";
import { ownerName } from "./type-names.ts";

/**
 * How a version writes a union with `unknown: keep`. A case that only some versions have is equivalent to an unknown
 * case with the same tag and bytes, so that programs of any version can forward it.
 */
export interface OpenUnion {
  /** Tags that an `unknown` value cannot have: all versions name their case, or this version gives it another layout. */
  readonly refused: readonly Plain[];
  /**
   * The tags of the other cases. An `unknown` value can have one of them if the function `decoder` accepts its bytes.
   */
  readonly checked: { readonly tags: readonly Plain[]; readonly decoder: string } | undefined;
  /** For each case that this version lacks, another version whose encoder writes it. */
  readonly writerVersions: ReadonlyMap<string, VersionModel>;
}

/** The reason in the error when the decoder of `checked` refuses the bytes. */
export const notThatCase = "which has a name, and these bytes are not that case";

/** `step` must refer to a union of `version`. */
export function openUnion(model: Model, version: VersionModel, step: Step): OpenUnion {
  const choice = baseOf(step, version) as ChoiceStep;
  const name = ownerName(step, version) ?? "";
  const union: NamedStep = { kind: "named", name };
  const { since } = typeNamed(name, version);
  const usable = choice.keepsUnknown ? model.versions.filter((one) => standsAlone(union, one)) : [];
  const isUsable = usable.includes(version);
  const cases = choice.keepsInvalid ? [] : choice.cases;
  const casesIn = (one: VersionModel) => sequencesOf(baseOf(union, one)).map(({ type }) => type?.name ?? "");
  const firstVersions = new Map(
    (isUsable ? usable : []).toReversed().flatMap((one) => casesIn(one).map((found) => [found, one] as const)),
  );
  // Versions that lack a case hold it in its first layout. Those bytes would mean something else in a later layout.
  const canBeUnknown = (own: SequenceStep) => {
    const first = firstVersions.get(own.type?.name ?? "");
    if (first === undefined || (own.type?.since === since && own.type.removed === undefined)) return false;
    const written = sequencesOf(baseOf(union, first)).find(({ type }) => type?.name === own.type?.name);
    return layoutKey(written as SequenceStep, first) === layoutKey(own, version);
  };
  const tags = cases.flatMap(({ is, step: one }) => (sequencesOf(one).some(canBeUnknown) ? is : []));
  return {
    refused: cases.flatMap(({ is }) => is).filter((tag) => !tags.includes(tag)),
    checked:
      tags.length === 0 ? undefined : { tags, decoder: valueFunction(model, version, union, { name, key: "" }).key },
    writerVersions: new Map([...firstVersions].filter(([found]) => !casesIn(version).includes(found))),
  };
}

/** Whether a version uses a union whose bytes depend neither on their position in the frame nor on outer fields. */
function standsAlone(union: NamedStep, version: VersionModel): boolean {
  if (!version.types.some(({ name }) => name === union.name)) return false;
  const base = baseOf(union, version);
  const isUsed = stepSearch((step) => step === base);
  return (
    version.families.some(({ frame }) => isUsed(frame, version)) &&
    referencesOf(base).size === 0 &&
    depthsIn(base, version).length === 0 &&
    stepsWithin(base, version).every((one) => one.kind !== "function" && (one.kind !== "padding" || one.to === 1))
  );
}
