import type { Scaling } from "../../model/model.ts";
import { fractionProblem, parsePhysicalRange, rawRange, scalingOf, stepsMax } from "../../model/scaling.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import type { AliasDefinition, Constraints, FieldDefinition, ScaleForm } from "../document.ts";
import { child } from "../schema-source.ts";
import { type Phrase, phrase, typePhrase } from "../vocabulary.ts";
import { type IntegerRange, integerRangeOf, withinBytesMax } from "./integer-range.ts";
import { type Problem, parseLength } from "./number-rules.ts";
import { type RuleContext, visitType } from "./rule-context.ts";

type Definition = Partial<AliasDefinition & FieldDefinition>;

/**
 * P013 and P014: a scaled integer is not used by the codec itself, and each raw number round-trips through its physical
 * value.
 */
export function checkScales(context: RuleContext): void {
  for (const { pointer, site, constraints } of context.aliases.values())
    checkDefinition(context, pointer, constraints, site.type);
  for (const { pointer, definition, site } of context.groups.flatMap(({ fields }) => fields))
    checkDefinition(context, pointer, definition, site.type);
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      const problem = useProblem(context, part);
      if (problem !== undefined) context.reportType("P013", site, part, ...problem);
    });
  }
  for (const [name, definition] of Object.entries(context.document.types)) {
    const length = "union" in definition && definition.size !== undefined ? parseLength(definition.size) : undefined;
    const problem = length === undefined ? undefined : useProblem(context, { kind: "bytes", length });
    if (problem !== undefined) context.reportValue("P013", `${child("/types", name)}/size`, ...problem);
  }
}

/** Whether the values of a type are physical ones. `own` is the definition that has the type. */
export function isScaled(context: RuleContext, type: TypeExpression, own: ScaleForm = {}): boolean {
  return [own, ...definitionsOf(context, type)].some(hasScale);
}

/** The scaling that some definitions give a number; `undefined` without one, or if P013 refuses it. */
export function scalingIn(definitions: readonly ScaleForm[]): Scaling | undefined {
  const form = definitions.find(hasScale);
  const isValid = [form?.scale, form?.offset].every((one) => one === undefined || fractionProblem(one) === undefined);
  const scaling = form !== undefined && isValid ? scalingOf(form) : undefined;
  return scaling?.times === 0 ? undefined : scaling;
}

export function hasScale({ scale, offset }: ScaleForm): boolean {
  return scale !== undefined || offset !== undefined;
}

/** The diagnostic for a scaled number in a role that it cannot have. `what` completes "so it cannot …". */
export function scaledProblem(name: string, what: string): Problem {
  return [`${name} has a scale or an offset, so it cannot ${what}`, "use an integer without them there"];
}

/** The raw numbers of a type that the ranges of some definitions leave. If none is left, `min` is above `max`. */
export function rawNumbersLeft(all: IntegerRange, definitions: readonly Constraints[], scaling: Scaling): IntegerRange {
  let { min, max } = all;
  for (const { range = ".." } of definitions) {
    const wanted = rawRange(parsePhysicalRange(range), scaling);
    if (wanted.min !== undefined && wanted.min > min) min = wanted.min;
    if (wanted.max !== undefined && wanted.max < max) max = wanted.max;
  }
  return { min, max };
}

/** The named types that lead to a number, also through `null<n, T>`. */
function definitionsOf(context: RuleContext, type: TypeExpression): readonly Definition[] {
  const base = context.baseOf(type);
  const content = base?.type.kind === "null" ? context.baseOf(base.type.content) : undefined;
  return [...(base?.constraints ?? []), ...(content?.constraints ?? [])];
}

function useProblem(context: RuleContext, type: TypeExpression): Problem | undefined {
  if ((type.kind === "tag" || type.kind === "check") && isScaled(context, type.content))
    return scaledProblem(typeText(type.content), type.kind === "tag" ? "be a tag" : "be a checksum");
  if (!("length" in type) || typeof type.length !== "object") return undefined;
  const { name } = type.length;
  return isScaled(context, { kind: "named", name }) ? scaledLengthProblem(name) : undefined;
}

export function scaledLengthProblem(name: string): Problem {
  const [message] = scaledProblem(name, "be a length");
  return [message, "leave them out; a length in units of four bytes is written bytes<words*4>"];
}

function checkDefinition(context: RuleContext, pointer: string, own: Definition, type: TypeExpression): void {
  if (!isScaled(context, type, own)) return;
  const refuse = (key: keyof Definition, ...problem: Problem) =>
    context.reportKey("P013", `${pointer}/${key}`, ...problem);
  if (own.value !== undefined) refuse("value", "a constant has no scale", "write the raw number of a plain integer");
  if (own.not !== undefined)
    refuse("not", "not is for numbers without a scale", "use range, or null<n, T> for a raw number that means nothing");
  if (!hasScale(own)) return;
  const key = own.scale === undefined ? "offset" : "scale";
  const carried = withinBytesMax(integerRangeOf(type, own.longer), [own]);
  if (own.by !== undefined)
    refuse(key, `${key} is not for a field with cases`, "give the cases named types that have it");
  else if (carried === undefined || type.kind === "tag" || type.kind === "check") {
    const hint = "write it beside an integer type such as i16, in a named type if that is a part of another type";
    refuse(key, phrase`${key} is for an integer type, not for ${typePhrase(type)}`, hint);
  } else if (checkFractions(context, pointer, own)) checkPrecision(context, `${pointer}/${key}`, own, type, carried);
}

function checkFractions(context: RuleContext, pointer: string, own: Definition): boolean {
  const wrong = (["scale", "offset"] as const).filter((key) => {
    const problem = own[key] === undefined ? undefined : fractionProblem(own[key]);
    if (problem !== undefined) context.reportValue("P013", `${pointer}/${key}`, problem, "write 0.1, 1e-7 or 1/256");
    return problem !== undefined;
  });
  if (wrong.length > 0) return false;
  if (scalingIn([own]) !== undefined) return true;
  context.reportValue(
    "P013",
    `${pointer}/scale`,
    "with a scale of 0 all raw numbers have the same value",
    "leave it out",
  );
  return false;
}

function checkPrecision(
  context: RuleContext,
  pointer: string,
  own: Definition,
  type: TypeExpression,
  carried: IntegerRange,
): void {
  const scaling = scalingIn([own]);
  if (scaling === undefined) return;
  const name = typeText(type.kind === "null" ? type.content : type);
  const shift = Math.abs(scaling.plus / scaling.times);
  const { min, max } = rawNumbersLeft(carried, own.check === "encode" ? [] : [own], scaling);
  const report = (message: Phrase, hint: Phrase) => context.reportKey("P014", pointer, message, hint);
  const narrow = "add a range that leaves at most 2^49 steps on each side of 0";
  if (carried.max > Number.MAX_SAFE_INTEGER) {
    const narrower = name.startsWith("i") || name.startsWith("z") ? "i53" : "u53";
    const hint = /^[ui]64/.test(name)
      ? phrase`write ${typePhrase(narrower)}, which has the same bytes, and ${narrow}`
      : "use at most 49 bits";
    report(phrase`a double cannot tell all numbers of ${typePhrase(name)} apart`, hint);
  } else if (Math.max(-Number(min), Number(max)) > stepsMax)
    report(phrase`after scaling, a double cannot tell all numbers of ${typePhrase(name)} apart`, narrow);
  else if (Math.max(-Number(min), Number(max)) + shift > stepsMax) {
    const message = `beside the offset ${scaling.offset}, a double cannot tell steps of ${scaling.scale} apart`;
    report(message, "leave the offset out, and add it in the program");
  }
}
