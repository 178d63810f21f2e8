import type { Extent, Scale, Step, VersionModel } from "../../../model/model.ts";
import { stepSearch } from "../../../model/step-search.ts";

/**
 * Whether only the bytes of a value show that it can be written: they must fill whole words, or an element must not begin with the
 * byte that ends its list. An arbitrary asks the encoder then.
 */
export const hasByteConditions: (step: Step, version: VersionModel) => boolean = stepSearch((step) => {
  if (step.kind === "sequence") return step.parts.some(({ role }) => role?.kind === "length" && skipsSizes(role.scale));
  if (step.kind === "choice" && step.by.kind === "part") return step.otherwise === undefined;
  if (step.kind === "choice") return step.size !== undefined && refusesSizes(step.size);
  if (step.kind === "list" && step.extent.kind === "stop") return true;
  if (step.kind === "list" && step.item.kind === "scope" && step.item.extent.kind === "part") return true;
  return "extent" in step && refusesSizes(step.extent);
});

function refusesSizes(extent: Extent): boolean {
  if (extent.kind === "prefix" && extent.null === 0) return true;
  return "scale" in extent && skipsSizes(extent.scale);
}

function skipsSizes({ times, more }: Scale): boolean {
  return times > 1 || more < 0;
}
