import { isDeepStrictEqual } from "node:util";
import { fieldsOf, sequencesOf } from "../../model/measure.ts";
import type { ChoiceStep, Family, Part } from "../../model/model.ts";

/** The header and trailer that all frames of a family share. */
export interface FrameHead {
  /** The parts before the tag. */
  readonly opening: readonly Part[];
  /** The choice between the messages, with their tags; `undefined` for a family with one message. */
  readonly choice: ChoiceStep | undefined;
  /** The parts between the tag and the fields of the message. It has `undefined` where these differ between messages. */
  readonly following: readonly (Part | undefined)[];
  /** The parts after the fields of the message. */
  readonly tail: readonly Part[];
  /** All parts of the header and the trailer. */
  readonly shared: readonly Part[];
}

export function headerOf(family: Family): FrameHead {
  let head = heads.get(family);
  if (head === undefined) {
    head = findHead(family);
    heads.set(family, head);
  }
  return head;
}

const heads = new WeakMap<Family, FrameHead>();

function findHead({ frame }: Family): FrameHead {
  const isOnly = frame.type !== undefined;
  const choice = frame.parts.map(({ step }) => step).find((step) => step.kind === "choice");
  const opening = isOnly ? [] : fieldsOf(frame);
  const messages = sequencesOf(frame).map(fieldsOf);
  const placed = (place: Part["place"]) =>
    (messages[0] ?? []).filter((part) => part.place === place).map((part) => inAll(part, messages));
  const following = placed("head").filter(
    (part, index, all) => part !== undefined || all[index - 1] !== undefined || index === 0,
  );
  const tail = placed("tail").filter((part) => part !== undefined);
  const alike = [...following, ...tail].filter((part) => part !== undefined);
  return { opening, choice: isOnly ? undefined : choice, following, tail, shared: [...opening, ...alike] };
}

/** Returns the part that all messages share; `undefined` if some message has a different part in its place. */
function inAll(part: Part, messages: readonly (readonly Part[])[]): Part | undefined {
  const others = messages.map((parts) => parts.find((one) => isSame(one, part)));
  if (others.includes(undefined)) return undefined;
  // A length that some messages do not use is a constant 0 in those messages only.
  const isAlike = others.every((other) => isDeepStrictEqual(other?.role, part.role));
  return isAlike ? part : { ...part, role: { kind: "used" } };
}

function isSame(one: Part, other: Part): boolean {
  return one.name === other.name && one.doc === other.doc && one.step.notation === other.step.notation;
}
