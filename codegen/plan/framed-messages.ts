import { caseNamed, keepsTag, takenTags } from "../model/measure.ts";
import type { BytesStep, Case, Family, Part, VersionModel } from "../model/model.ts";
import type { FieldOwner } from "./fields.ts";
import { bodyIn, choiceOf, messageIn } from "./frame-parts.ts";
import { bytesOfNumber } from "./numbers.ts";
import { referencesOf } from "./references.ts";
import { hasPlainTag, tagStep } from "./tags.ts";

/** A message with the parts of the header before it. */
export function frameOwner(version: VersionModel, family: Family, name: string, functionName: string): FieldOwner {
  const body = bodyIn(version, family);
  const { parts } = messageIn(version, family, name);
  const choice = choiceOf(body);
  if (choice?.by.kind !== "prefix") return { pathPrefix: name, functionName, parts, isMessage: true };
  const one = caseNamed(choice, name) as Case;
  const { is, isOther = false } = one;
  const step = choice.by.tag;
  const tag: Part = {
    name: choice.by.name ?? "tag",
    step: isOther && step.kind === "bytes" ? otherTagStep(step) : step,
    since: 1,
    ...(keepsTag(one) ? {} : { role: { kind: "constant", value: is[0] ?? 0 } }),
  };
  tagParts.add(tag);
  const head = [...body.parts.slice(0, -1), tag];
  const all = [...head, ...parts];
  return {
    pathPrefix: name,
    functionName,
    parts: all,
    isMessage: true,
    head: new Set(head),
    tag: { part: tag, values: isOther ? takenTags(choice) : is, isOther },
  };
}

/** The tag of a message that its family does not list. Each byte is one character, so that any bytes come back. */
export function otherTagStep(tag: BytesStep): BytesStep {
  return { ...tag, encoding: "latin1", keepsZeros: true };
}

/** The parts that the function for a message writes: its fields, and the header unless that is only a tag which is written apart. */
export function messageOwner(version: VersionModel, family: Family, name: string, functionName: string): FieldOwner {
  if (!hasTagApart(version, family, name)) return frameOwner(version, family, name, functionName);
  return { pathPrefix: name, functionName, parts: messageIn(version, family, name).parts, isMessage: true };
}

/** Whether the code that chooses between the messages writes the tag of this one. */
function hasTagApart(version: VersionModel, family: Family, name: string): boolean {
  const body = bodyIn(version, family);
  const choice = choiceOf(body);
  if (choice === undefined || !hasPlainTag(body.parts, choice)) return false;
  const { isOther, step } = caseNamed(choice, name) as Case;
  return !isOther && !referencesOf(step).has("tag");
}

/** The bytes of the tag of a message. There are none if its function writes the tag with the fields. */
export function tagApart(version: VersionModel, family: Family, name: string): Uint8Array {
  const choice = choiceOf(bodyIn(version, family));
  if (choice === undefined || !hasTagApart(version, family, name)) return new Uint8Array();
  const [step, tag = ""] = [tagStep(choice), caseNamed(choice, name)?.is[0]];
  if (step.kind === "number") return bytesOfNumber(Number(tag), step);
  const text = Buffer.from(String(tag), "latin1");
  return Uint8Array.of(text.length, ...text);
}

const tagParts = new WeakSet<Part>();

/** Whether a part of a message is its tag. */
export function isTag(part: Part): boolean {
  return tagParts.has(part);
}
