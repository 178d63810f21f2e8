/**
 * Encoders write a length after the bytes that it counts, and move those bytes if the length needs more space. Padding
 * in them would then be misaligned. Rule P002 forbids this for a message's own padding. Released schemas may have
 * padding in a nested message, so encoders limit a length to its shortest form while it counts such a message.
 */
import { frameOf } from "./frame.ts";
import { numberRange } from "./measure.ts";
import type { ChoiceStep, Family, NumberStep, SequenceType, Step, VersionModel } from "./model.ts";
import { containsMessages, hasPadding } from "./step-search.ts";

/** The largest number that fits the shortest form of a length; `undefined` if the length has only one form. */
export function shortestFormMax(length: NumberStep): bigint | undefined {
  const { coding, longer = [] } = length;
  if (coding === "fixed" && longer.length === 0) return undefined;
  return numberRange(coding === "fixed" ? length : { ...length, bytesMax: 1 }).max - BigInt(longer.length);
}

/** `shortestFormMax` for a length that counts nested messages; otherwise `undefined`. */
export function unmovedLengthMax(
  length: NumberStep,
  counted: readonly Step[],
  version: VersionModel,
): bigint | undefined {
  const max = shortestFormMax(length);
  return max !== undefined && counted.some((step) => containsMessages(step, version)) ? max : undefined;
}

/** The messages with padding that can be nested in another message of the family. */
export function paddedMessages(
  version: VersionModel,
  family: Pick<Family, "name"> | undefined,
): readonly SequenceType[] {
  const own = version.families.find(({ name }) => name === family?.name);
  if (own?.held === undefined) return [];
  const steps = Array.from(frameOf(own, true).messages.values(), ({ step }) => step);
  return steps.filter((step) => hasPadding(step, version)).map(({ type }) => type);
}

/**
 * The union to use when encoding the case `own`. If the case has padding, its varint size is limited to one byte, because
 * rule P002, which forbids a varint length around padding, has never covered unions.
 */
export function unionFor(own: Step, union: ChoiceStep, version: VersionModel): ChoiceStep {
  const { size } = union;
  if (size?.kind !== "prefix" || size.number.coding === "fixed" || !hasPadding(own, version)) return union;
  return { ...union, size: { ...size, number: { ...size.number, bytesMax: 1 } } };
}
