import { layoutKey, unlistedCase } from "../model/measure.ts";
import type { Model, Step, VersionModel } from "../model/model.ts";
import { stepsIn } from "../model/steps-in.ts";
import { choiceOf } from "./frame-parts.ts";

/**
 * One byte layout of a message or type. Generated code has one function for each layout, which all versions with that
 * layout share.
 */
export interface Layout {
  /** The first version with this layout. */
  readonly version: VersionModel;
  /** The suffix of function names, such as `V2`. Empty if there is only one layout. */
  readonly suffix: string;
}

/** The layout of a message or type in one version. `stepIn` looks the message or type up in any version. */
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

/** The layout of a named type in one version. */
export function typeLayoutIn(model: Model, version: VersionModel, name: string): Layout {
  return layoutIn(model, version, ({ types }) => types.find((type) => type.name === name)?.step);
}

/**
 * The layout key of a step. Two kinds of message get a different key in each version, because `layoutKey` does not
 * cover everything they depend on: messages that contain other messages, and the message for unlisted tags.
 */
function keyIn(step: Step, version: VersionModel): string {
  const key = layoutKey(step, version);
  return containsMessages(step) || isUnlistedMessage(step, version) ? `${version.number} ${key}` : key;
}

function isUnlistedMessage(step: Step, version: VersionModel): boolean {
  let messages = unlistedMessages.get(version);
  if (messages === undefined) {
    const choices = version.families.flatMap(({ frame, held }) => [choiceOf(frame) ?? [], held ?? []].flat());
    messages = new Set(choices.flatMap((choice) => unlistedCase(choice)?.step ?? []));
    unlistedMessages.set(version, messages);
  }
  return messages.has(step);
}

const unlistedMessages = new WeakMap<VersionModel, ReadonlySet<Step>>();

/** Whether a value of the step contains messages. Named types cannot. */
function containsMessages(step: Step): boolean {
  return step.kind === "held" || stepsIn(step).some(containsMessages);
}
