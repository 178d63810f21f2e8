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

/**
 * The layout of a message or type in one version. `stepIn` looks the message or type up in any version, and `id` identifies
 * what it looks up.
 */
export function layoutIn(model: Model, version: VersionModel, id: string, stepIn: StepIn): Layout {
  const known = layoutsByModel.getOrInsertComputed(model, () => new Map());
  const layout = known.getOrInsertComputed(id, () => layoutsOf(model, stepIn)).get(version.number);
  if (layout === undefined) throw new Error(`version ${version.number} lacks what is to be written`);
  return layout;
}

/** The layout of a named type in one version. */
export function typeLayoutIn(model: Model, version: VersionModel, name: string): Layout {
  return layoutIn(model, version, `type ${name}`, ({ types }) => types.find((type) => type.name === name)?.step);
}

type StepIn = (version: VersionModel) => Step | undefined;

const layoutsByModel = new WeakMap<Model, Map<string, ReadonlyMap<number, Layout>>>();

/** By the numbers of the versions that have the step. */
function layoutsOf({ versions }: Model, stepIn: StepIn): ReadonlyMap<number, Layout> {
  const keys = new Map<Step, string>();
  const firstByKey = new Map<string, VersionModel>();
  const firstByNumber = new Map<number, VersionModel>();
  for (const version of versions) {
    const step = stepIn(version);
    if (step === undefined) continue;
    const key = keys.getOrInsertComputed(step, () => keyIn(step, version));
    firstByNumber.set(version.number, firstByKey.getOrInsert(key, version));
  }
  const layoutOf = (first: VersionModel) => ({
    version: first,
    suffix: firstByKey.size === 1 ? "" : `V${first.number}`,
  });
  return new Map(Array.from(firstByNumber, ([number, first]) => [number, layoutOf(first)]));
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
