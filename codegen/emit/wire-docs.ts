import { describeChecks, describeLifetime, wireLine } from "../model/documentation.ts";
import type { Lifetime, Part, Plain, Step } from "../model/model.ts";
import { formulaText } from "../model/scaling.ts";

/** Whether a part or value has another lifetime than its owner. */
export function isYounger(part: Lifetime, owner: Lifetime): boolean {
  return part.since !== owner.since || part.removed !== undefined || part.deprecated !== undefined;
}

/** The line of a field's docs that says what is on the wire; `undefined` if the type says it. */
export function partWireLine(part: Part, owner: Lifetime): string | undefined {
  const step = part.step.kind === "optional" ? part.step.step : part.step;
  const parts = [
    ...wireParts(step.kind === "named" ? { ...step, notation: undefined } : step, part.unit),
    ...(isYounger(part, owner) ? [describeLifetime(part)] : []),
  ];
  return parts.length === 0 ? undefined : wireLine(...parts);
}

/** The type in the notation of schemas, its scale, its unit and its own constraints. */
export function wireParts(step: Step, unit: string | undefined): string[] {
  const { notation, checks = [] } = step;
  const formula = step.kind === "number" && step.scaling !== undefined ? [`value ${formulaText(step.scaling)}`] : [];
  const limits = checks.flatMap((one) => describeChecks(one) ?? []);
  return [
    ...(notation === undefined ? [] : [notation]),
    ...formula,
    ...(unit === undefined ? [] : [`unit ${unit}`]),
    ...limits,
  ];
}

/** Describes the field with the tag of a message. A message without tags takes every tag that no other message has. */
export function tagDoc(tags: readonly Plain[] = []): string {
  return `The tag of the message: ${tags.length === 0 ? "any that no other message has" : tags.join(", ")}.`;
}

/** Joins words to lines of at most `width` columns. A longer word gets a line of its own. */
export function wrappedWords(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length >= width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
