/**
 * Encoders write a length after what it counts, and move those bytes if the number needs more room. Padding would then be in the wrong
 * place. P002 forbids this for a message's own padding. Released schemas may have it in a held message, so encoders keep a length
 * to its shortest form while it counts such a message.
 */
import { frameOf } from "./frame.ts";
import { numberRange } from "./measure.ts";
import type { ChoiceStep, Family, NumberStep, SequenceType, Step, VersionModel } from "./model.ts";
import { hasPadding, holdsMessages } from "./step-search.ts";

/** The greatest number that a length has in its shortest form; `undefined` if it has no other form. */
export function shortestFormMax(length: NumberStep): bigint | undefined {
  const { coding, longer = [] } = length;
  if (coding === "fixed" && longer.length === 0) return undefined;
  return numberRange(coding === "fixed" ? length : { ...length, bytesMax: 1 }).max - BigInt(longer.length);
}

/** `shortestFormMax` of a length that counts held messages. */
export function unmovedLengthMax(
  length: NumberStep,
  counted: readonly Step[],
  version: VersionModel,
): bigint | undefined {
  const max = shortestFormMax(length);
  return max !== undefined && counted.some((step) => holdsMessages(step, version)) ? max : undefined;
}

/** The messages with padding that another message of the family can hold. */
export function paddedMessages(
  version: VersionModel,
  family: Pick<Family, "name"> | undefined,
): readonly SequenceType[] {
  const own = version.families.find(({ name }) => name === family?.name);
  if (own?.held === undefined) return [];
  const steps = Array.from(frameOf(own, true).messages.values(), ({ step }) => step);
  return steps.filter((step) => hasPadding(step, version)).map(({ type }) => type);
}

/** The union as encoders write one of its cases. The size of a case with padding stays in one byte, because P002 has never covered it. */
export function unionFor(own: Step, union: ChoiceStep, version: VersionModel): ChoiceStep {
  const { size } = union;
  if (size?.kind !== "prefix" || size.number.coding === "fixed" || !hasPadding(own, version)) return union;
  return { ...union, size: { ...size, number: { ...size.number, bytesMax: 1 } } };
}
