import { frameOf, type MessageStep } from "../model/frame.ts";
import { versionPartOf } from "../model/header-version.ts";
import { sequencesOf } from "../model/measure.ts";
import type { ChoiceStep, Family, Model, Part, Role, SequenceStep, VersionModel } from "../model/model.ts";

export type { MessageStep };

/** The messages of a family in one version. */
export function messagesIn(version: VersionModel, family: Family): readonly MessageStep[] {
  return Array.from(frameOf(familyIn(version, family.name)).messages.values(), ({ step }) => step);
}

/** A family's frame without magic and version. */
export function bodyIn(version: VersionModel, { name }: Family): SequenceStep {
  const { frame } = familyIn(version, name);
  let body = bodies.get(frame);
  if (body === undefined) {
    const parts = frame.parts.filter(({ role }) => role?.kind !== "magic" && role?.kind !== "version");
    body = { ...frame, parts };
    bodies.set(frame, body);
  }
  return body;
}

const bodies = new WeakMap<SequenceStep, SequenceStep>();

/**
 * Finds a message in one version; `undefined` if the version lacks it. With `isNestedMessage`, finds its form when nested in
 * another message.
 */
export function findMessage(
  version: VersionModel,
  family: Family,
  name: string,
  isNestedMessage = false,
): MessageStep | undefined {
  return frameOf(familyIn(version, family.name), isNestedMessage).messages.get(name)?.step;
}

export function familyIn({ families, number }: VersionModel, name: string): Family {
  const family = families.find((candidate) => candidate.name === name);
  if (family === undefined) throw new Error(`version ${number} has no family ${name}`);
  return family;
}

/** The messages of a frame, or those that can be nested in another message. */
export function messagesOf(step: SequenceStep | ChoiceStep): readonly MessageStep[] {
  let messages = messagesByStep.get(step);
  if (messages === undefined) {
    messages = sequencesOf(step).filter(isMessage);
    messagesByStep.set(step, messages);
  }
  return messages;
}

const messagesByStep = new WeakMap<SequenceStep | ChoiceStep, readonly MessageStep[]>();

function isMessage(step: SequenceStep): step is MessageStep {
  return step.type !== undefined;
}

/** The choice between the messages of a frame; `undefined` if there is only one message. */
export function choiceOf({ parts }: SequenceStep): ChoiceStep | undefined {
  const step = parts.at(-1)?.step;
  return step?.kind === "choice" && parts.at(-1)?.name === undefined ? step : undefined;
}

/** Finds the part of a frame that has a role of this kind. */
export function partWith<Kind extends Role["kind"]>(
  { parts }: SequenceStep,
  kind: Kind,
): { readonly part: Part; readonly role: Extract<Role, { readonly kind: Kind }> } | undefined {
  for (const part of parts) {
    if (part.role !== undefined && isOf(part.role, kind)) return { part, role: part.role };
  }
  return undefined;
}

function isOf<Kind extends Role["kind"]>(role: Role, kind: Kind): role is Extract<Role, { readonly kind: Kind }> {
  return role.kind === kind;
}

/** Whether frames carry a version number. */
export function isVersioned({ versions }: Model): boolean {
  return versions.some((version) => versionPartOf(version) !== undefined);
}
