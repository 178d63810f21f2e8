import { keepsTag, sequencesOf, takenTags } from "./measure.ts";
import type { BytesStep, Case, ChoiceStep, Family, Part, Plain, SequenceStep, SequenceType, Step } from "./model.ts";

/**
 * The framing around the messages of one family in one version: the header, the tag and the trailer. The model's JSON
 * has these as steps of each message, and only this module depends on that representation.
 */
export interface Frame {
  /** The parts between the version and the tag. */
  readonly header: readonly Part[];
  /** The choice between the messages; `undefined` if the family has no tag. */
  readonly choice: ChoiceStep | undefined;
  /** By name, in the order of the schema. */
  readonly messages: ReadonlyMap<string, FramedMessage>;
}

/** A message, with the parts that come after its tag. */
export type MessageStep = SequenceStep & { readonly type: SequenceType };

/** A message in its frame. */
export interface FramedMessage {
  readonly step: MessageStep;
  /** All parts after magic and version: the header with the tag in it, the fields, and the trailer. */
  readonly parts: readonly Part[];
  /** The parts up to the tag, which decoders read before they know which message it is. */
  readonly head: ReadonlySet<Part>;
  readonly tag: MessageTag | undefined;
}

/**
 * The tag among the parts of a message, and its allowed values. With `isUnlisted`, all values except these are allowed.
 */
export interface MessageTag {
  readonly part: Part;
  readonly values: readonly Plain[];
  readonly isUnlisted: boolean;
}

/** The frame of a family. With `isNestedMessage`, the frame of a nested message, which has only a tag. */
export function frameOf({ frame, held }: Family, isNestedMessage = false): Frame {
  const step = isNestedMessage ? held : frame;
  if (step === undefined) return { header: [], choice: undefined, messages: new Map() };
  const found = frames.get(step) ?? readFrame(step);
  frames.set(step, found);
  return found;
}

const frames = new WeakMap<Step, Frame>();

function readFrame(step: SequenceStep | ChoiceStep): Frame {
  if (step.kind === "choice") return taggedFrame([], step);
  const parts = step.parts.filter(({ role }) => role?.kind !== "magic" && role?.kind !== "version");
  const last = parts.at(-1);
  if (last?.step.kind === "choice" && last.name === undefined) return taggedFrame(parts.slice(0, -1), last.step);
  const { type } = step;
  const only = type && { step: { ...step, type, parts }, parts, head: new Set<Part>(), tag: undefined };
  return { header: [], choice: undefined, messages: new Map(only && [[only.step.type.name, only]]) };
}

function taggedFrame(header: readonly Part[], choice: ChoiceStep): Frame {
  const messages = sequencesOf(choice).map((message, index): [string, FramedMessage] => {
    const step = message as MessageStep;
    const tag = messageTag(choice, choice.cases[index] as Case);
    const head = [...header, tag.part];
    return [step.type.name, { step, parts: [...head, ...step.parts], head: new Set(head), tag }];
  });
  return { header, choice, messages: new Map(messages) };
}

function messageTag(choice: ChoiceStep, one: Case): MessageTag {
  const { by } = choice;
  if (by.kind !== "prefix") throw new Error(`expected a tag before the message, found the field ${by.part}`);
  const { is, isOther = false } = one;
  const part: Part = {
    name: by.name ?? "tag",
    step: isOther && by.tag.kind === "bytes" ? unlistedTagStep(by.tag) : by.tag,
    since: 1,
    ...(keepsTag(one) ? {} : { role: { kind: "constant", value: is[0] ?? 0 } }),
  };
  tagParts.add(part);
  return { part, values: isOther ? takenTags(choice) : is, isUnlisted: isOther };
}

const tagParts = new WeakSet<Part>();

/** Whether a part of a message is its tag. */
export function isTag(part: Part): boolean {
  return tagParts.has(part);
}

/** The string tag of an unlisted message. It is read as Latin-1, so that any bytes round-trip. */
export function unlistedTagStep(tag: BytesStep): BytesStep {
  return { ...tag, encoding: "latin1", keepsZeros: true };
}

/**
 * If the part is the scope around a message's fields before a trailer, returns those fields. That scope takes no bytes
 * itself.
 */
export function bodyOf({ name, step }: Part): readonly Part[] | undefined {
  const isBody = name === undefined && step.kind === "scope" && step.extent.kind === "end";
  return isBody && step.step.kind === "sequence" ? step.step.parts : undefined;
}
