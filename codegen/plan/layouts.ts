import { baseOf, layoutKey } from "../model/measure.ts";
import type { Model, Step, VersionModel } from "../model/model.ts";

/**
 * One byte layout of a message or type. Generated code has one function for each layout. `version` stands for all
 * versions that share it.
 */
export interface Layout {
  /** The first version with this layout. */
  readonly version: VersionModel;
  /** The suffix of function names, such as `V2`. Empty if there is only one layout. */
  readonly suffix: string;
}

/** The layout of a message or type in one version. `stepIn` finds it in each version that has it. */
export function layoutIn(
  model: Model,
  version: VersionModel,
  stepIn: (version: VersionModel) => Step | undefined,
): Layout {
  const firstByKey = new Map<string, VersionModel>();
  for (const candidate of model.versions) {
    const step = stepIn(candidate);
    if (step === undefined) continue;
    const key = keyIn(step, candidate);
    if (!firstByKey.has(key)) firstByKey.set(key, candidate);
  }
  const step = stepIn(version);
  const first = step === undefined ? undefined : firstByKey.get(keyIn(step, version));
  if (first === undefined) throw new Error(`version ${version.number} lacks what is to be written`);
  return { version: first, suffix: firstByKey.size === 1 ? "" : `V${first.number}` };
}

/** Messages in a message count as different in each version, because they are not compared here. */
function keyIn(step: Step, version: VersionModel): string {
  const key = layoutKey(step, version);
  return holdsMessages(step, version) ? `${version.number} ${key}` : key;
}

/** Whether a value of the step contains messages. */
export function holdsMessages(step: Step, version: VersionModel): boolean {
  const base = baseOf(step, version);
  switch (base.kind) {
    case "held":
      return true;
    case "list":
      return holdsMessages(base.item, version);
    case "scope":
    case "optional":
      return holdsMessages(base.step, version);
    case "sequence":
      return base.type !== undefined && base.parts.some((part) => holdsMessages(part.step, version));
    default:
      return false;
  }
}
