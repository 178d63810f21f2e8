import { characterBytesMax } from "../../model/characters.ts";
import { parsePhysicalRange, physicalText, rawRange } from "../../model/scaling.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import type { AliasDefinition, Constraints, ScaleForm } from "../document.ts";
import type { RuleId } from "../rules.ts";
import { type Phrase, phrase, typePhrase } from "../vocabulary.ts";
import {
  cutRange,
  type IntegerRange,
  integerRangeOf,
  isIntegerRange,
  lengthRangeOf,
  parseRange,
} from "./integer-range.ts";
import type { BaseType, RuleContext } from "./rule-context.ts";
import { hasScale, rawNumbersLeft, scalingIn } from "./scale-rules.ts";

/** An alias or field, which can have constraints. */
interface ConstraintSite {
  readonly pointer: string;
  readonly own: Constraints & ScaleForm & Pick<AliasDefinition, "longer" | "unit" | "as">;
  /** The type as written, before aliases are followed. */
  readonly type: TypeExpression;
}

/** R001 to R007: constraints fit their types and leave some value. */
export function checkConstraints(context: RuleContext): void {
  for (const site of constraintSitesOf(context)) {
    const base = contentOf(context, site.type);
    if (base === undefined) continue;
    const applicable = checkApplicable(context, site, base.type);
    const integers = integerRangeOf(base.type, site.own.longer ?? base.longer);
    const isPhysical = integers !== undefined && [...base.constraints, site.own].some(hasScale);
    if (applicable && isPhysical) checkPhysicalRange(context, site, base, integers);
    else if (applicable) checkRanges(context, site, base, integers);
    if (applicable) checkCharacters(context, site, base);
    if (applicable) checkFinite(context, site, base.type);
    checkPattern(context, site);
    checkNot(context, site, base.type, integers);
    checkWithoutEffect(context, site, base.type);
  }
}

/** The type that constraints apply to. For `null<n, T>` and `check<T, name>` it is `T`. */
function contentOf(context: RuleContext, type: TypeExpression): BaseType | undefined {
  const base = context.baseOf(type);
  if (base?.type.kind !== "null" && base?.type.kind !== "check") return base;
  const content = contentOf(context, base.type.content);
  return content && { ...content, constraints: [...content.constraints, ...base.constraints] };
}

function* constraintSitesOf(context: RuleContext): Generator<ConstraintSite> {
  for (const { pointer, site, constraints } of context.aliases.values()) {
    yield { pointer, own: constraints, type: site.type };
  }
  for (const group of context.groups) {
    for (const { pointer, definition, site } of group.fields) yield { pointer, own: definition, type: site.type };
  }
}

const constraintKeys = ["range", "not", "length", "characters", "count", "pattern", "finite"] as const;

/** The types that each constraint applies to, for diagnostics. */
const purposes: Readonly<Record<(typeof constraintKeys)[number], string>> = {
  range: "integers",
  not: "integers and strings",
  length: "strings and bytes",
  count: "lists and maps",
  characters: "strings",
  pattern: "strings",
  finite: "floats, and lists and maps of plain floats",
};

function canHave(key: (typeof constraintKeys)[number], type: TypeExpression): boolean {
  switch (key) {
    case "range":
      return integerRangeOf(type) !== undefined;
    case "not":
      return integerRangeOf(type) !== undefined || type.kind === "string";
    case "length":
      return type.kind === "string" || type.kind === "bytes";
    case "count":
      return type.kind === "list" || type.kind === "map";
    case "characters":
    case "pattern":
      return type.kind === "string";
    case "finite":
      return holdsFloats(type);
  }
}

/** Whether a type is a float, or a list or map of floats. Named types are not followed. */
export function holdsFloats(type: TypeExpression): boolean {
  if (type.kind === "list") return holdsFloats(type.element);
  if (type.kind === "map") return holdsFloats(type.value);
  return /^f(32|64)/.test(typeText(type));
}

function checkApplicable(context: RuleContext, site: ConstraintSite, base: TypeExpression): boolean {
  const wrong = constraintKeys.filter((key) => site.own[key] !== undefined && !canHave(key, base));
  const right = constraintKeys.filter((key) => canHave(key, base));
  for (const key of wrong) {
    const resolved = site.type.kind === "named" && base !== site.type ? phrase` (${typePhrase(base)})` : "";
    const message = phrase`${key} is for ${purposes[key]}, not for ${typePhrase(site.type)}${resolved}`;
    const hint = right.length === 0 ? "remove it" : `this type can have ${right.join(", ")}`;
    context.reportKey("R001", `${site.pointer}/${key}`, message, hint);
  }
  return wrong.length === 0;
}

/** The constraint that bounds a type (`range`, `length` or `count`), and the range that the type itself allows. */
function extentOf(
  base: TypeExpression,
  integers: IntegerRange | undefined,
): { key: "range" | "length" | "count"; range: IntegerRange } | undefined {
  if (integers !== undefined) return { key: "range", range: integers };
  if (base.kind === "string" || base.kind === "bytes") return { key: "length", range: lengthRangeOf(base.length) };
  if (base.kind === "list" || base.kind === "map") return { key: "count", range: lengthRangeOf(base.length) };
  return undefined;
}

function checkRanges(
  context: RuleContext,
  site: ConstraintSite,
  { type: base, constraints: inherited }: BaseType,
  integers: IntegerRange | undefined,
): void {
  const extent = extentOf(base, integers);
  if (extent === undefined) return;
  const { key, range } = extent;
  const text = site.own[key];
  if (text !== undefined && !checkRange(context, `${site.pointer}/${key}`, text, base, range)) return;
  let left: IntegerRange | undefined = range;
  for (const constraints of [...inherited, site.own]) {
    if (left === undefined) break;
    left = cutRange(left, constraints[key]);
  }
  if (left === undefined) {
    if (text === undefined) return;
    const others = inherited.map((constraints) => constraints[key]).filter((other) => other !== undefined);
    const message = phrase`no value is left: ${typePhrase(site.type)} has ${key} ${others.join(" and ")} already`;
    context.reportValue("R007", `${site.pointer}/${key}`, message, "choose a range that overlaps the type's range");
    return;
  }
  checkSomethingLeft(context, site, left, inherited);
}

/** R002, R003 and R007 for `characters`. */
function checkCharacters(
  context: RuleContext,
  { own, pointer }: ConstraintSite,
  { type, constraints }: BaseType,
): void {
  if (own.characters === undefined || type.kind !== "string") return;
  const carried = { min: 0n, max: lengthRangeOf(type.length).max };
  if (!checkRange(context, `${pointer}/characters`, own.characters, type, carried)) return;
  let left: IntegerRange | undefined = carried;
  for (const { characters, length = ".." } of [...constraints, own]) {
    const { min = 0n, max = "" } = parseRange(length);
    left &&= cutRange(left, characters);
    left &&= cutRange(left, `${(min + characterBytesMax - 1n) / characterBytesMax}..${max}`);
  }
  if (left !== undefined) return;
  const message = `no value is left: the other limits allow no text of ${own.characters} characters`;
  context.reportValue("R007", `${pointer}/characters`, message, "widen or remove one of the limits");
}

/** All uses of a named list share the code for its elements, so only its definition can limit them. */
function checkFinite(context: RuleContext, { own, pointer, type }: ConstraintSite, base: TypeExpression): void {
  if (own.finite === undefined || type.kind !== "named" || (base.kind !== "list" && base.kind !== "map")) return;
  const message = `finite cannot limit the elements of the named type ${type.name}`;
  context.reportKey("R001", `${pointer}/finite`, message, `write it where the ${base.kind} is defined`);
}

/** R002, R003 and R007 for a number with a scale. */
function checkPhysicalRange(
  context: RuleContext,
  { pointer, own }: ConstraintSite,
  { type, constraints }: BaseType,
  carried: IntegerRange,
): void {
  const scaling = scalingIn([...constraints, own]);
  if (own.range === undefined || scaling === undefined) return;
  const report = (rule: RuleId, message: Phrase, hint: Phrase) =>
    context.reportValue(rule, `${pointer}/range`, message, hint);
  const { min, max } = parsePhysicalRange(own.range);
  const raw = rawRange({ min, max }, scaling);
  const left = rawNumbersLeft(carried, [...constraints, own], scaling);
  const all = phrase`the physical values of this ${typePhrase(type)} are ${physicalText(carried, scaling)}`;
  if (min === undefined && max === undefined)
    report("R002", `".." has no bounds, so it has no effect`, "add a bound, or remove range");
  else if (min !== undefined && max !== undefined && min > max)
    report("R002", `${own.range} is empty: ${min} is greater than ${max}`, `write ${max}..${min}`);
  else if ([raw.min, raw.max].some((end) => end !== undefined && (end < carried.min || end > carried.max)))
    report("R003", phrase`${own.range} is beyond what ${typePhrase(type)} can hold with its scale and offset`, all);
  else if (left.min > left.max)
    report("R007", `no value is left: no step of ${scaling.scale} is in all ranges of this number`, "widen the range");
}

/** Checks that `not` and the range together leave some value. */
function checkSomethingLeft(
  context: RuleContext,
  site: ConstraintSite,
  left: IntegerRange,
  inherited: readonly Constraints[],
): void {
  if (site.own.not === undefined || left.max - left.min > 1000n) return;
  const refused = new Set([...inherited, site.own].flatMap(({ not = [] }) => not.filter(isInteger).map(BigInt)));
  const refusedInside = [...refused].filter((value) => value >= left.min && value <= left.max);
  if (BigInt(refusedInside.length) <= left.max - left.min) return;
  const message = `no value is left: not lists all of ${left.min}..${left.max}`;
  context.reportValue("R007", `${site.pointer}/not`, message, "leave at least one");
}

function checkRange(
  context: RuleContext,
  pointer: string,
  text: string,
  base: TypeExpression,
  range: IntegerRange,
): boolean {
  const { min, max } = parseRange(text);
  const key = pointer.slice(pointer.lastIndexOf("/") + 1);
  if (!isIntegerRange(text)) {
    const hint = "write whole numbers, or give it a scale";
    context.reportValue(
      "R003",
      pointer,
      phrase`${text} has a bound that is not an integer of ${typePhrase(base)}`,
      hint,
    );
    return false;
  }
  if (min === undefined && max === undefined) {
    context.reportValue("R002", pointer, `".." has no bounds, so it has no effect`, `add a bound, or remove ${key}`);
    return false;
  }
  if (min !== undefined && max !== undefined && min > max) {
    context.reportValue("R002", pointer, `${text} is empty: ${min} is greater than ${max}`, `write ${max}..${min}`);
    return false;
  }
  const beyond = [min, max].find((end) => end !== undefined && (end < range.min || end > range.max));
  if (beyond === undefined) return true;
  const message = phrase`${beyond} is beyond what ${typePhrase(base)} can hold`;
  context.reportValue(
    "R003",
    pointer,
    message,
    phrase`the ${key} of ${typePhrase(base)} is ${range.min}..${range.max}`,
  );
  return false;
}

function checkPattern(context: RuleContext, site: ConstraintSite): void {
  const { pattern } = site.own;
  if (pattern === undefined) return;
  try {
    new RegExp(`^(?:${pattern})$`, "u");
  } catch (error) {
    const reason = error instanceof Error ? error.message.slice(error.message.lastIndexOf(": ") + 2) : String(error);
    const message = `not a regular expression: ${reason.charAt(0).toLowerCase()}${reason.slice(1)}`;
    context.reportValue(
      "R004",
      `${site.pointer}/pattern`,
      message,
      "as in JavaScript with the flag u; in double quotes, a backslash is written twice",
    );
  }
}

function checkNot(
  context: RuleContext,
  site: ConstraintSite,
  base: TypeExpression,
  range: IntegerRange | undefined,
): void {
  const seen = new Set<number | bigint | string>();
  for (const [index, value] of (site.own.not ?? []).entries()) {
    const pointer = `${site.pointer}/not/${index}`;
    if (seen.has(value)) context.reportValue("R006", pointer, `${value} is listed twice`, "remove the duplicate");
    seen.add(value);
    if (range !== undefined) {
      const fits = isInteger(value) && BigInt(value) >= range.min && BigInt(value) <= range.max;
      if (fits) continue;
      context.reportValue(
        "R006",
        pointer,
        phrase`${JSON.stringify(String(value))} is not a value of ${typePhrase(base)}`,
        "remove it",
      );
    } else if (base.kind === "string" && typeof value !== "string") {
      context.reportValue(
        "R006",
        pointer,
        phrase`${value} is a number, and ${typePhrase(site.type)} is a string`,
        `write "${value}"`,
      );
    }
  }
}

function isInteger(value: number | bigint | string): value is number | bigint {
  return typeof value !== "string";
}

function checkWithoutEffect(context: RuleContext, site: ConstraintSite, base: TypeExpression): void {
  const { pointer, own } = site;
  if (own.check !== undefined && constraintKeys.every((key) => own[key] === undefined)) {
    const message = "check applies to the constraints beside it, but there are none";
    context.reportKey("R005", `${pointer}/check`, message, "remove it, or write it where the constraints are");
  }
  const isFloat = /^f(32|64)/.test(typeText(base));
  if (own.unit !== undefined && integerRangeOf(base) === undefined && !isFloat) {
    const message = phrase`a unit is for numbers, not for ${typePhrase(site.type)}`;
    context.reportKey("R005", `${pointer}/unit`, message, "remove it");
  }
  if (
    own.as !== undefined &&
    (!["ns", "us", "ms", "s"].includes(own.unit ?? "") || integerRangeOf(base) === undefined)
  ) {
    const message = `as: ${own.as} is for an integer with a unit of time`;
    context.reportKey("R005", `${pointer}/as`, message, "add unit: ns, us, ms or s");
  }
}
