import { typeNamed } from "../../../model/measure.ts";
import type { Extent, Part, Scale, Step, VersionModel } from "../../../model/model.ts";
import { namesIn } from "../../../model/recursion.ts";
import { stepSearch } from "../../../model/step-search.ts";
import { stepsIn } from "../../../model/steps-in.ts";

/**
 * Whether only the encoder can tell if a value is writable: its bytes must fill whole words, an element must not begin with
 * the terminator of its list, or fields must fit together. In that case the arbitrary asks the encoder.
 */
export function hasByteConditions(step: Step, version: VersionModel): boolean {
  return hasOwnConditions(step, version) || hasOpenType(step, version, new Set());
}

/** Whether a step has a type whose values depend on where they are: by outer fields, a depth, or the version. */
function hasOpenType(step: Step, version: VersionModel, seen: Set<string>): boolean {
  return namesIn(step).some((name) => {
    if (seen.has(name)) return false;
    seen.add(name);
    const { outer, depth, earlier = [], step: own } = typeNamed(name, version);
    const hasGrown = earlier.some((form) => form.step !== undefined);
    return outer !== undefined || depth !== undefined || hasGrown || hasOpenType(own, version, seen);
  });
}

const hasOwnConditions = stepSearch((step) => {
  // Padding can be empty, but an element of a list must take at least one byte.
  if (step.kind === "padding") return step.isKept === true || step.to > 1;
  if (step.kind === "bytes" && step.encoding !== undefined) return true;
  if (step.kind === "sequence") return step.parts.some(dependsOnOthers) || sharesSize(step.parts);
  // No rule checks the example of a custom function, and a field with cases has one example for all of them.
  if (step.kind === "function") return true;
  // The selecting number may have no case.
  if (step.kind === "choice" && step.by.kind === "part") return step.otherwise === undefined;
  if (step.kind === "choice") return step.size !== undefined && (refusesSizes(step.size) || canOverflow(step.size));
  if (step.kind === "scope" && canOverflow(step.extent)) return true;
  if (step.kind === "list" && step.extent.kind === "stop") return true;
  return "extent" in step && refusesSizes(step.extent);
});

/** Whether the sizes of other fields determine if a part can be written. */
function dependsOnOthers({ role, step }: Part): boolean {
  if (step.kind === "optional") return step.by.kind === "rest";
  const isConstrained = step.kind === "named" || step.checks !== undefined;
  if (role?.kind === "length") return isConstrained || isShort(step) || skipsSizes(role.scale);
  return role?.kind === "used" && isConstrained;
}

/** Whether a length type is so narrow that random values can exceed it. */
function isShort(step: Step): boolean {
  return step.kind === "number" && (step.bytesMax === undefined ? step.bits : step.bytesMax * 7) < 16;
}

/** Whether content that is drawn freely can be too long for its length. An earlier field can have any width. */
function canOverflow(extent: Extent): boolean {
  return extent.kind === "part" || (extent.kind === "prefix" && isShort(extent.number));
}

/** Whether several fields have one length. Texts that are cut to one length can still differ in their bytes. */
function sharesSize(parts: readonly Part[]): boolean {
  const sizesIn = (step: Step): readonly string[] => [
    ...("extent" in step && step.extent.kind === "part" ? [step.extent.part] : []),
    ...stepsIn(step).flatMap(sizesIn),
  ];
  const sizes = parts.flatMap(({ step }) => sizesIn(step));
  return new Set(sizes).size < sizes.length;
}

function refusesSizes(extent: Extent): boolean {
  if (extent.kind === "prefix" && extent.null === 0) return true;
  return "scale" in extent && skipsSizes(extent.scale);
}

function skipsSizes({ times, more }: Scale): boolean {
  return times > 1 || more < 0;
}
