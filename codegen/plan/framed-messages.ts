import { isFixedInteger } from "../model/bit-layout.ts";
import { type FramedMessage, frameOf } from "../model/frame.ts";
import { fieldsOf } from "../model/measure.ts";
import type { Family, VersionModel } from "../model/model.ts";
import type { FieldOwner } from "./fields.ts";
import { familyIn } from "./frame-parts.ts";
import { bytesOfNumber } from "./numbers.ts";
import { checksumStarts, referencesOf } from "./references.ts";

/**
 * How a message is written: the family's function writes `tag`, and the message's function writes the parts of `owner`.
 */
export interface MessageWriting {
  /** Empty if the message's function writes the tag too. */
  readonly tag: Uint8Array;
  readonly owner: FieldOwner;
}

/**
 * Plans how a message is written. Versions share a message's function, so the result depends only on the message and its
 * header. With `isNestedMessage` the message is nested in another one.
 */
export function messageWriting(
  version: VersionModel,
  family: Family,
  name: string,
  isNestedMessage = false,
): MessageWriting {
  const message = framedMessage(version, family, name, isNestedMessage);
  const tag = tagApart(message);
  const { parts, head } = message;
  const own = tag.length === 0 ? { parts, head, tag: message.tag } : { parts: message.step.parts };
  return { tag, owner: { pathPrefix: name, functionName: "", ...own } };
}

export function framedMessage(
  version: VersionModel,
  family: Family,
  name: string,
  isNestedMessage = false,
): FramedMessage {
  const message = frameOf(familyIn(version, family.name), isNestedMessage).messages.get(name);
  if (message === undefined) throw new Error(`version ${version.number} has no message ${name}`);
  return message;
}

/**
 * The tag's bytes if the family's function can write them: the tag is the entire header, is constant, and no field
 * refers to it.
 */
function tagApart({ step: message, head, tag }: FramedMessage): Uint8Array {
  const { name, step, role } = tag?.part ?? {};
  const hasOwn = fieldsOf(message).some((field) => field.name === "tag");
  const isUsed = !hasOwn && (referencesOf(message).has("tag") || checksumStarts(message.parts).has("tag"));
  if (step === undefined || role?.kind !== "constant" || name !== "tag" || head.size > 1 || isUsed)
    return new Uint8Array();
  if (isFixedInteger(step) && step.bits % 8 === 0 && step.bits <= 32) return bytesOfNumber(Number(role.value), step);
  const text = Buffer.from(String(role.value), "latin1");
  return step.kind === "bytes" && step.extent.kind === "prefix"
    ? Uint8Array.of(text.length, ...text)
    : new Uint8Array();
}
