import { stepsWithin } from "./bit-layout.ts";
import { isProperty } from "./measure.ts";
import type { Step, VersionModel } from "./model.ts";
import { stepSearch, stepsIn } from "./step-search.ts";

/**
 * The fields in a frame that give the length of a value with `trailingZeros: omit`, and must also agree with something
 * else. The omitted zeros decide that length, so encoders refuse some messages that decoders return.
 */
export function conflictingLengths(frame: Step, version: VersionModel): readonly string[] {
  if (!omitsZeros(frame, version)) return [];
  return stepsWithin(frame, version).flatMap((step) => {
    // All elements of a list share a length from outside it.
    if (step.kind === "list") return trimmedLengths(step.item, version);
    if (step.kind !== "sequence") return [];
    return step.parts.flatMap((part) =>
      trimmedLengths(part.step, version).filter((name) =>
        step.parts.some((other) => {
          if (other.name === name) return isProperty(other);
          return other !== part && lengthUses(other.step, version).some((use) => use.name === name);
        }),
      ),
    );
  });
}

/** Whether a step has a value with `trailingZeros: omit`. */
export const omitsZeros: ReturnType<typeof stepSearch> = stepSearch(
  (step) => step.kind === "scope" && step.trimmed !== undefined,
);

interface LengthUse {
  readonly name: string;
  readonly isTrimmed: boolean;
}

function trimmedLengths(step: Step, version: VersionModel): readonly string[] {
  return lengthUses(step, version).flatMap(({ name, isTrimmed }) => (isTrimmed ? [name] : []));
}

/** The fields that a step takes lengths or counts from, except those that are private to a named type. */
function lengthUses(step: Step, version: VersionModel): readonly LengthUse[] {
  if (step.kind !== "named")
    return [...directUse(step), ...stepsIn(step).flatMap((inner) => lengthUses(inner, version))];
  const { outer } = step;
  if (outer === undefined) return [];
  return stepsWithin(step, version)
    .flatMap(directUse)
    .filter(({ name }) => outer.includes(name));
}

function directUse(step: Step): readonly LengthUse[] {
  if (!("extent" in step) || step.extent?.kind !== "part") return [];
  return [{ name: step.extent.part, isTrimmed: step.kind === "scope" && step.trimmed !== undefined }];
}
