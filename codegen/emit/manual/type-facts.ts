import { charactersText } from "../../model/characters.ts";
import { deciderText } from "../../model/conditions.ts";
import { baseOf, checksOf, typeNamed } from "../../model/measure.ts";
import type { Checks, ChoiceStep, Decider, Lifetime, Part, PhysicalRange, Range, Step } from "../../model/model.ts";
import { formulaText } from "../../model/scaling.ts";
import { anchorOfType } from "./anchors.ts";
import { code, codeLink, type Inline, type Lines, type Phrase } from "./block.ts";
import { groupBy } from "./group-by.ts";
import { isEverywhere, isPresent, lifetimeText, type ManualSource, typeIn } from "./manual-source.ts";
import { schemaValueText } from "./notation.ts";
import { decidingStep, plainsPhrase } from "./part-roles.ts";

/** The type of a field in the notation of schemas, with links to named types. An earlier field can select the type. */
export function typeLines(part: Part, siblings: readonly Part[], source: ManualSource): Lines {
  const { step } = part;
  const inner = withoutOptional(step);
  if (inner.kind === "choice" && inner.by.kind === "part") return chosenLines(inner, inner.by, siblings, source);
  return [typePhrase(step, source)];
}

function chosenLines(choice: ChoiceStep, by: Decider, siblings: readonly Part[], source: ManualSource): Lines {
  const { cases, otherwise } = choice;
  const deciding = decidingStep(by, siblings);
  const groups = [...groupBy(cases, ({ step }) => step.notation).values()];
  const lines = groups.flatMap((group): Phrase[] => {
    const [first] = group;
    const values = { is: group.flatMap(({ is }) => is), ranges: group.flatMap(({ ranges = [] }) => ranges) };
    return first === undefined
      ? []
      : [[...plainsPhrase(values, deciding, source), ": ", ...typePhrase(first.step, source)]];
  });
  const others = otherwise === undefined ? ["others are refused"] : ["others: ", ...typePhrase(otherwise, source)];
  return [["by ", code(deciderText(by))], ...lines, others];
}

/** A type in the notation of schemas, with links to named types. */
export function typePhrase({ notation = "" }: Step, { model }: ManualSource): Phrase {
  const phrase: Inline[] = [];
  let plain = "";
  const endPlain = (): void => {
    const text = plain.trim();
    if (plain.startsWith(" ") && phrase.length > 0) phrase.push(" ");
    if (text !== "") phrase.push(code(text));
    if (plain.endsWith(" ") && text !== "") phrase.push(" ");
    plain = "";
  };
  for (const [token] of notation.matchAll(/\w+|\W+/g)) {
    if (typeIn(model.all, token) !== undefined) {
      endPlain();
      phrase.push(codeLink(anchorOfType(token), token));
    } else plain += token;
  }
  endPlain();
  return phrase;
}

export function withoutOptional(step: Step): Step {
  return step.kind === "optional" ? step.step : step;
}

/** The limits of a field's value: those of its type and its own. */
export function fieldLimits({ step }: Part, { model }: ManualSource): Lines {
  const value = withoutOptional(step);
  return [...checksOf(value, model.all), ...elementChecks(value)].flatMap((checks) => limitLines(checks));
}

/** The constraint `finite` of a list or map, which the model has at the elements. */
export function elementChecks(step: Step): readonly Checks[] {
  if (step.kind !== "list") return [];
  return step.item.kind === "float" ? (step.item.checks ?? []) : elementChecks(step.item);
}

/** How the value of a number follows from the wire, if it has a scale or an offset. */
export function scalingLines(step: Step, { model }: ManualSource): Lines {
  const base = baseOf(withoutOptional(step), model.all);
  return base.kind === "number" && base.scaling !== undefined ? [["value = ", code(formulaText(base.scaling))]] : [];
}

/** `1 to 36`, `at least 1 byte`. If only one side checks the limit, the line says which one. */
export function limitLines(checks: Checks): Lines {
  const { range, physicalRange, length, count, not = [], pattern, characters, finite, encodeOnly } = checks;
  const lines: Phrase[] = [];
  if (range !== undefined) {
    const text = rangeText(range, undefined);
    lines.push([physicalRange === undefined ? text : `${rangeText(physicalRange, undefined)} (raw ${text})`]);
  }
  if (length !== undefined) lines.push([rangeText(length, ["byte", "bytes"])]);
  if (count !== undefined) lines.push([rangeText(count, ["entry", "entries"])]);
  if (not.length > 0) lines.push(["not ", code(not.map((value) => schemaValueText(value)).join(", "))]);
  if (characters !== undefined) lines.push([charactersText(characters)]);
  if (finite) lines.push(["finite"]);
  if (pattern !== undefined) lines.push(["matches ", code(pattern)]);
  return encodeOnly ? lines.map((line) => [...line, ", checked when encoding only"]) : lines;
}

/** The versions that have a field, and how other versions treat it. Empty if all versions of `owner` have it. */
export function lifetimeLines(field: Part, owner: Lifetime, source: ManualSource): Lines {
  if (!isLacking(field, owner, source))
    return isEverywhere({ ...field, since: 0, removed: undefined }, source) ? [] : [[lifetimeText(field, source)]];
  return [[`in ${lifetimeText(field, source)}; elsewhere `, ...lackingPhrase(field)]];
}

/** How a decoder and an encoder treat a field that the frame's version lacks. */
export function lackingPhrase(field: Part): Phrase {
  const read: Phrase = field.default === undefined ? ["absent"] : ["read as ", code(schemaValueText(field.default))];
  if (field.isIgnorable) return [...read, ", and left out when writing"];
  return [
    ...read,
    field.default === undefined ? ", and refused when writing" : ", and anything else is refused when writing",
  ];
}

/** Whether some version has the owner of a field but not the field. */
export function isLacking(field: Part, owner: Lifetime, { model }: ManualSource): boolean {
  return model.versions.some((version) => isPresent(owner, version) && !isPresent(field, version));
}

/** The doc of the type that a field has. */
export function docOfType(step: Step, { model }: ManualSource): string {
  const inner = withoutOptional(step);
  return inner.kind === "named" ? typeNamed(inner.name, model.all).doc : "";
}

function rangeText({ min, max }: Range | PhysicalRange, units: readonly [string, string] | undefined): string {
  const unit = (number: bigint | number): string =>
    units === undefined ? "" : ` ${number === 1n ? units[0] : units[1]}`;
  if (min !== undefined && min === max) return `${min}${unit(min)}`;
  if (max === undefined) return `at least ${min}${unit(min ?? 0n)}`;
  return min === undefined ? `at most ${max}${unit(max)}` : `${min} to ${max}${unit(max)}`;
}
