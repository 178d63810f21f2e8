import { caseNamed } from "../model/measure.ts";
import type { ChoiceStep, Family, Part, Plain, VersionModel } from "../model/model.ts";
import type { FieldOwner } from "./fields.ts";
import { bodyIn, choiceOf, messageIn } from "./frame-parts.ts";

/** A message with the parts of the header before it. */
export function frameOwner(version: VersionModel, family: Family, name: string, functionName: string): FieldOwner {
  const body = bodyIn(version, family);
  const { parts } = messageIn(version, family, name);
  const choice = choiceOf(body);
  if (choice?.by.kind !== "prefix") return { pathPrefix: name, functionName, parts, isMessage: true };
  const is = tagsOf(choice, name);
  const tag: Part = {
    name: choice.by.name ?? "tag",
    step: choice.by.tag,
    since: 1,
    ...(is.length === 1 ? { role: { kind: "constant", value: is[0] ?? 0 } } : {}),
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
    tag: { part: tag, values: is },
  };
}

const tagParts = new WeakSet<Part>();

/** Whether a part of a message is its tag. */
export function isTag(part: Part): boolean {
  return tagParts.has(part);
}

/** All tags of a message. */
export function tagsOf(choice: ChoiceStep, name: string): readonly Plain[] {
  return caseNamed(choice, name)?.is ?? [];
}
