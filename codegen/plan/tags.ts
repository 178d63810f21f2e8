import type { BytesStep, ChoiceStep, NumberStep, Part } from "../model/model.ts";
import { isVarint } from "./numbers.ts";
import { checksumStarts } from "./references.ts";

/**
 * Whether a frame begins with a tag that fills whole bytes, and each message has one. The tag is then written and read apart from the
 * fields.
 */
export function hasPlainTag(parts: readonly Part[], choice: ChoiceStep): boolean {
  const { by, cases } = choice;
  if (parts.length > 1 || by.kind === "part" || by.name !== "tag") return false;
  if (by.tag.kind === "number" ? by.tag.bits % 8 !== 0 || isVarint(by.tag) : by.tag.extent.kind !== "prefix")
    return false;
  let isOneEach = oneTagEach.get(choice);
  if (isOneEach === undefined) {
    isOneEach = cases.every(
      ({ is, step }) => is.length <= 1 && !(step.kind === "sequence" && checksumStarts(step.parts).has("tag")),
    );
    oneTagEach.set(choice, isOneEach);
  }
  return isOneEach;
}

/** Whether each message has one tag, which no checksum covers. Every message asks, and the answer takes a look at all of them. */
const oneTagEach = new WeakMap<ChoiceStep, boolean>();

/** The tag that tells messages apart. */
export function tagStep({ by }: ChoiceStep): NumberStep | BytesStep {
  if (by.kind === "part") throw new Error(`expected a tag before the message, found the field ${by.part}`);
  return by.tag;
}

/** The tag of a union. */
export function tagOf({ by }: ChoiceStep): NumberStep {
  if (by.kind !== "prefix" || by.tag.kind !== "number") throw new Error("the tag of a union is not a number");
  return by.tag;
}
