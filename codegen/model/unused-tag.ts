import { numberRange, takenTags, unlistedCase } from "./measure.ts";
import type { BytesStep, ChoiceStep, NumberStep, Plain } from "./model.ts";

/** An unused tag: the one after the greatest if possible. Returns `undefined` if all tags are used. */
export function unusedTag(used: readonly number[], step: NumberStep): number | undefined {
  const taken = new Set(used);
  const max = greatest(step);
  const next = Math.max(0, ...taken) + 1;
  if (next <= max) return next;
  for (let tag = 0; tag < max; tag++) if (!taken.has(tag)) return tag;
  for (let tag = -1; step.isSigned && tag >= -max - 1; tag--) if (!taken.has(tag)) return tag;
  return undefined;
}

/** An unused tag of a message, which can be a text. */
function unusedPlain(used: readonly Plain[], step: NumberStep | BytesStep): Plain | undefined {
  if (step.kind === "number") return unusedTag(used.map(Number), step);
  const isFitting = (text: string) => step.extent.kind !== "fixed" || text.length <= step.extent.count;
  return ["NONE", "NONE2", "?", "~"].find((text) => isFitting(text) && !used.includes(text));
}

/** The largest number that the bits can hold, even if the step is a bool or an enum. */
export function greatest(step: NumberStep): number {
  return Number(numberRange({ ...step, value: step.bits > 53 ? "bigint" : "number" }).max);
}

/** A tag for the message of unlisted tags. */
export function unlistedTag(choice: ChoiceStep): Plain | undefined {
  return choice.by.kind === "prefix" ? unusedPlain(takenTags(choice), choice.by.tag) : undefined;
}

/** A tag that decoders refuse; `undefined` if every tag has a message. */
export function refusedTag(choice: ChoiceStep): Plain | undefined {
  return unlistedCase(choice) === undefined ? unlistedTag(choice) : undefined;
}
