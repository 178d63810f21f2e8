import { conditionOf, decidingTag, type Listed, valuesOfCases } from "../../model/conditions.ts";
import type { Length, TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import type { AliasDefinition, TypeDefinition, VarintForm } from "../document.ts";
import { child } from "../schema-source.ts";
import { type Phrase, phrase, typePhrase } from "../vocabulary.ts";
import { headerOf, inlinedStruct, tagFieldOf } from "./field-sequences.ts";
import { type IntegerRange, integerRangeOf, withinBytesMax } from "./integer-range.ts";
import { integerOf, integerOfLength, parseLength } from "./number-rules.ts";
import { type Field, type FieldGroup, type RuleContext, visitType } from "./rule-context.ts";
import { isFlag, roles } from "./value-fields.ts";
import { valueProblems } from "./value-rules.ts";

/** P006 to P008 and T006: the keys and types for describing existing protocols are used in valid combinations. */
export function checkKeys(context: RuleContext): void {
  for (const group of context.groups) {
    for (const field of group.fields) {
      if (field.definition.inline === true) checkInline(context, group, field);
      if (field.definition.value !== undefined) checkConstant(context, field);
      checkPairs(context, field);
      checkTerminator(context, field);
      const { type } = field.site;
      const isOne = field.definition.by === undefined;
      const number = type.kind === "length" && typeof type.length === "object" ? type.length.name : typeText(type);
      checkVarintForm(context, field.pointer, field.definition, isOne ? number : "a field with cases");
    }
  }
  for (const [name, definition] of Object.entries(context.document.types)) checkType(context, name, definition);
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      const problem = part.kind === "null" ? nullProblem(context, part) : undefined;
      if (problem !== undefined) context.reportType("T006", site, part, ...problem);
    });
  }
}

/** P006. */
function checkInline(context: RuleContext, group: FieldGroup, { name, pointer, definition, ...field }: Field): void {
  for (const site of [field.site, ...field.cases]) {
    if (inlinedStruct(context, site) !== undefined) continue;
    const message = `${typeText(site.type)} has no fields that could take the place of "${name}"`;
    context.reportType("P006", site, site.type, message, "inline is for a struct, or for sized<L, T> with a struct");
  }
  if (field.site.optional) {
    context.reportKey("P006", pointer, `"${name}" is inlined, so it cannot be absent as a whole`, "leave the ? out");
  }
  for (const key of ["since", "removed", "default", "example"] as const) {
    if (definition[key] === undefined) continue;
    const message = `"${name}" is inlined, so ${key} belongs to the fields of the struct`;
    context.reportKey("P006", `${pointer}/${key}`, message, "write it there");
  }
  const tag = group.kind === "head" ? tagFieldOf(group) : undefined;
  const condition = definition.when === undefined ? undefined : conditionOf(definition.when);
  const decided = { by: definition.by, when: condition?.part };
  const values = { by: valuesOfCases(definition.cases), when: condition?.values };
  for (const key of ["by", "when"] as const) {
    if (decided[key] === undefined || (decided[key] === tag?.name && isDecided(context, group, values[key]))) continue;
    const message = `"${name}" is inlined, so its fields must be the same in every frame of a message`;
    const hint = "only the tag of the header can decide on them, where each message has one tag; or leave inline out";
    context.reportKey("P006", `${pointer}/${key}`, message, hint);
  }
}

/** Whether a condition on the tag has one result for all frames of each message that has this header. */
function isDecided({ document, groups }: RuleContext, head: FieldGroup, values: Listed | undefined): boolean {
  const families = Object.entries(document.messages).filter(([family]) => headerOf(groups, family) === head);
  return families.every(([, family]) =>
    Object.values(family).every(
      (message) =>
        (message.tag ?? message.unknown) === undefined || decidingTag({ message, family }, values) !== undefined,
    ),
  );
}

const withoutMeaning = [
  "range",
  "not",
  "length",
  "count",
  "pattern",
  "characters",
  "finite",
  "check",
  "default",
  "elsewhere",
  "ignorable",
  "example",
  "by",
] as const;

/** P007, and the rules for values. */
function checkConstant(context: RuleContext, { name, pointer, definition, site }: Field): void {
  const base = context.baseOf(site.type)?.type;
  if (base === undefined) return;
  const at = `${pointer}/value`;
  const condition = definition.when === undefined ? undefined : conditionOf(definition.when);
  if (!isPlain(context, base)) {
    const message = `${typeText(site.type)} cannot be a constant`;
    context.reportKey(
      "P007",
      at,
      message,
      "a constant is an integer, a text or bytes[n]; for a struct, make each of its fields a constant",
    );
  } else if (site.optional || (condition !== undefined && condition.values === undefined)) {
    const message = `"${name}" is a constant, so a program cannot choose whether it is present`;
    context.reportKey("P007", at, message, "make it required, or remove value");
  } else {
    for (const problem of valueProblems(context, site.type, [], definition.value ?? null, at)) {
      context.reportValue(problem.rule, problem.pointer, problem.message, problem.hint);
    }
  }
  for (const key of withoutMeaning) {
    if (definition[key] === undefined) continue;
    context.reportKey("P007", `${pointer}/${key}`, `"${name}" is a constant, so ${key} has no effect`, "remove it");
  }
}

function isPlain(context: RuleContext, type: TypeExpression): boolean {
  if (type.kind === "named") {
    const definition = context.typeNamed(type.name);
    return definition !== undefined && "enum" in definition;
  }
  if (type.kind === "primitive" || type.kind === "simple") return isFlag(type) || integerRangeOf(type) !== undefined;
  return type.kind === "string" || type.kind === "fixedBytes";
}

/** P008, for fields. */
function checkPairs(context: RuleContext, { name, pointer, definition, site, cases }: Field): void {
  const report = (key: string, message: string, hint: string) =>
    context.reportKey("P008", `${pointer}/${key}`, message, hint);
  const { by, when, fill } = definition;
  if (by !== undefined && definition.cases === undefined) {
    report("by", `"${by}" chooses the type, but there are no cases`, "add cases: with the types of some values");
  }
  if (by === undefined && definition.cases !== undefined) {
    report("cases", "cases needs a field that chooses between them", "add by: and the name of an earlier field");
  }
  if (when !== undefined && site.optional) {
    report("when", `"${name}" has both a presence flag (?) and when`, "leave one of them out");
  }
  for (const one of definition.refusesOthers ? [site, ...cases] : cases) {
    if (!one.optional) continue;
    context.reportType("T001", one, one.type, "only a field can be optional, not a case of it", "leave the ? out");
  }
  if ((by !== undefined || when !== undefined) && roles.has(site.type.kind)) {
    report(by === undefined ? "when" : "by", `"${name}" must always be present, with one type`, "remove it");
  }
  const isFilled =
    site.type.kind === "fixedBytes" || (site.type.kind === "string" && typeof site.type.length === "number");
  if (fill !== undefined && !isFilled && !reportNamedType(context, { pointer, site }, "fill")) {
    report("fill", `${typeText(site.type)} has no fixed size, so fill has no effect`, "use string[n], or remove it");
  }
}

/** P008. */
function checkTerminator(context: RuleContext, { pointer, definition, site }: Field): void {
  const { terminator, fill = 0, by } = definition;
  if (terminator === undefined) return;
  const isFixedString = site.type.kind === "string" && typeof site.type.length === "number" && by === undefined;
  if (isFixedString && fill === 0) return;
  if (by === undefined && fill === 0 && reportNamedType(context, { pointer, site }, "terminator")) return;
  const message = "terminator is for a field of the type string[n] that is filled with zeros";
  context.reportKey("P008", `${pointer}/terminator`, message, "remove it");
}

/**
 * P008, for a key that would be valid if the field spelled out its named type. The hint must not suggest removing the
 * key, because that would change what the bytes mean.
 */
function reportNamedType(
  context: RuleContext,
  { pointer, site }: Pick<Field, "pointer" | "site">,
  key: "fill" | "terminator",
): boolean {
  const base = context.baseOf(site.type)?.type;
  const fits =
    base?.kind === "string" ? typeof base.length === "number" : base?.kind === "fixedBytes" && key === "fill";
  if (site.type.kind !== "named" || base === undefined || !fits) return false;
  const message = `${key} cannot go with a named type such as ${site.type.name}`;
  context.reportKey(
    "P008",
    `${pointer}/${key}`,
    message,
    `write type: "${typeText(base)}" here, with the other keys of ${site.type.name}`,
  );
  return true;
}

/** P008. `type` is the text of the type that has the keys. */
function checkVarintForm(
  context: RuleContext,
  pointer: string,
  { overlong, bytesMax, longer }: VarintForm & Pick<AliasDefinition, "longer">,
  type: string,
): void {
  const [, bits] = /^[vz](32|64)$/.exec(type) ?? [];
  const hint = "write it beside type: v32; a length before a value can use such a named type, as in bytes<Size>";
  if (overlong !== undefined && bits === undefined && longer === undefined)
    context.reportKey("P008", `${pointer}/overlong`, `overlong is for a varint, not for ${type}`, hint);
  if (bytesMax === undefined) return;
  const most = Math.ceil(Number(bits) / 7);
  if (bits === undefined)
    context.reportKey("P008", `${pointer}/bytesMax`, `bytesMax is for v32, v64, z32 and z64, not for ${type}`, hint);
  else if (bytesMax >= most)
    context.reportValue("P008", `${pointer}/bytesMax`, `${type} has at most ${most} bytes anyway`, "remove it");
}

/** P008, for types. */
function checkType(context: RuleContext, name: string, definition: TypeDefinition): void {
  const pointer = child("/types", name);
  if ("union" in definition) {
    if (definition.size !== undefined && !isPlainLength(definition.size)) {
      const message = `"${definition.size}" is not a length that could come between the tag and the case`;
      context.reportValue("P008", `${pointer}/size`, message, "write an integer type: u8, u16+4");
    }
    if (definition.invalid === "keep" && definition.unknown !== "keep") {
      const message = `an invalid case is kept like an unknown one, which ${name} refuses`;
      context.reportKey("P008", `${pointer}/invalid`, message, "add unknown: keep");
    }
    if (definition.unknown !== "keep" || definition.size !== undefined) return;
    const message = `${name} has no size, so decoders cannot tell where an unknown case ends`;
    context.reportKey("P008", `${pointer}/unknown`, message, "add size: and the type of the length, or reject them");
  } else if ("type" in definition) {
    checkVarintForm(context, pointer, definition, definition.type);
    if (definition.longer !== undefined) checkLonger(context, pointer, definition.type, definition.longer);
  }
}

function isPlainLength(text: string): boolean {
  const length = parseLength(text);
  const name = typeof length === "object" ? length.name : String(length);
  return integerRangeOf({ kind: "simple", name }) !== undefined;
}

function checkLonger(context: RuleContext, pointer: string, type: string, longer: readonly string[]): void {
  const bits = bitsOf(type);
  if (bits === undefined) {
    const message = `${type} cannot have longer forms`;
    context.reportKey("P008", `${pointer}/longer`, message, "longer is for u8 and other unsigned integers");
    return;
  }
  for (const [index, name] of longer.entries()) {
    if (name === "none" || (bitsOf(name) ?? 0) > bits) continue;
    context.reportValue(
      "P008",
      `${pointer}/longer/${index}`,
      `${name} is not longer than ${type}`,
      "write a longer one",
    );
  }
}

/** The width in bits of a fixed-width unsigned integer type. */
function bitsOf(name: string): number | undefined {
  const [, bits] = /^u([0-9]+)(?:le|be)?$/.exec(name) ?? [];
  return bits === undefined ? undefined : Number(bits);
}

type NullType = Extract<TypeExpression, { readonly kind: "null" }>;

/** T006: why a number cannot stand for null, and what to do. */
function nullProblem(context: RuleContext, { number, content }: NullType): readonly [Phrase, string] | undefined {
  const { type: base, constraints = [] } = context.baseOf(content) ?? {};
  if (base === undefined) return undefined;
  const range =
    "length" in base ? prefixRange(context, base.length) : withinBytesMax(integerRangeOf(base), constraints);
  const isInteger = base.kind === "primitive" || base.kind === "simple" || "length" in base;
  if (range === undefined || !isInteger || base.kind === "length") {
    const message = phrase`${typePhrase(content)} has no length prefix that could stand for null`;
    return [message, "null<n, T> is for integers, and for types with a length such as string<i16>; T? has a flag"];
  }
  if (number >= range.min && number <= range.max) {
    if (!("length" in base)) return undefined;
    const { times, more } = typeof base.length === "object" ? base.length : { times: 1, more: 0 };
    if (number <= Math.max(0, Math.ceil(more / times)) || number === range.max) return undefined;
    const hint = "null is a number below all lengths, the smallest or the greatest; others need function<name>";
    return [phrase`${number} lies between the lengths of ${typePhrase(content)}`, hint];
  }
  const carrier = "length" in base ? phrase`the length of ${typePhrase(content)}` : typePhrase(content);
  const sameBits = BigInt(number) + (range.max - range.min + 1n) * (number < 0 ? 1n : -1n);
  const isOtherSign = number < 0 === (range.min === 0n) && sameBits >= range.min && sameBits <= range.max;
  const isFixed = integerOf(context, content)?.varies === false && !/53/.test(typeText(base));
  const cure = isOtherSign && isFixed ? `; for the same bits write ${sameBits}` : "";
  return [phrase`${carrier} cannot be ${number}`, `its range is ${range.min}..${range.max}${cure}`];
}

/** The numbers that a length before a value can have on the wire. */
function prefixRange(context: RuleContext, length: Length): IntegerRange | undefined {
  const integer = integerOfLength(context, length);
  if (integer === undefined) return undefined;
  const named = typeof length === "object" ? context.baseOf({ kind: "named", name: length.name }) : undefined;
  return withinBytesMax(
    integerRangeOf({ kind: "simple", name: integer.name }, named?.longer),
    named?.constraints ?? [],
  );
}
