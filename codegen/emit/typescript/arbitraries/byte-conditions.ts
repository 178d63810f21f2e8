import type { Extent, Part, Scale, Step, VersionModel } from "../../../model/model.ts";
import { stepSearch } from "../../../model/step-search.ts";

/**
 * Whether only the encoder knows that a value can be written: its bytes must fill whole words, an element must not begin with the
 * terminator of its list, or fields must fit together. An arbitrary asks the encoder then.
 */
export const hasByteConditions: (step: Step, version: VersionModel) => boolean = stepSearch((step) => {
  if (step.kind === "sequence") return step.parts.some(dependsOnOthers);
  if (step.kind === "choice" && step.by.kind === "part") return step.otherwise === undefined;
  if (step.kind === "choice") return step.size !== undefined && refusesSizes(step.size);
  if (step.kind === "list" && step.extent.kind === "stop") return true;
  if (step.kind === "list" && step.item.kind === "scope" && step.item.extent.kind === "part") return true;
  return "extent" in step && refusesSizes(step.extent);
});

/** Whether the sizes of other fields decide that a part can be written. */
function dependsOnOthers({ role, step }: Part): boolean {
  if (step.kind === "optional") return step.by.kind === "rest";
  const isConstrained = step.kind === "named" || step.checks !== undefined;
  if (role?.kind === "length") return isConstrained || skipsSizes(role.scale);
  return role?.kind === "used" && isConstrained;
}

function refusesSizes(extent: Extent): boolean {
  if (extent.kind === "prefix" && extent.null === 0) return true;
  return "scale" in extent && skipsSizes(extent.scale);
}

function skipsSizes({ times, more }: Scale): boolean {
  return times > 1 || more < 0;
}
