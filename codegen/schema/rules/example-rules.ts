import { isBit } from "../../model/integers.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import type { SchemaValue } from "../document.ts";
import { child } from "../schema-source.ts";
import { type Phrase, phrase, terms, typePhrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import { parseRange } from "./integer-range.ts";
import type { Alias, Field, FieldGroup, RuleContext } from "./rule-context.ts";
import { propertiesOf, valueFields } from "./value-fields.ts";
import { defaultProblems, fieldValueProblems, unknownField, type ValueProblem, valueProblems } from "./value-rules.ts";

/** E001 to E005: examples and defaults belong to their types, and every field from before `firstDraft` has an example. */
export function checkExamples(context: RuleContext, firstDraft: number): void {
  for (const [name, definition] of Object.entries(context.document.types)) {
    if (definition.example === undefined) continue;
    const pointer = child(child("/types", name), "example");
    report(context, valueProblems(context, { kind: "named", name }, [], definition.example, pointer));
  }
  for (const alias of context.aliases.values()) {
    const lacking = lackingInAlias(context, alias);
    if (lacking === undefined || (context.typeNamed(alias.name)?.since ?? 1) >= firstDraft) continue;
    const message = phrase`type ${alias.name} needs an example: ${lacking}`;
    context.reportKey("E004", alias.pointer, message, "add example: and a value");
  }
  for (const group of context.groups) {
    for (const field of group.fields) checkField(context, group, field, firstDraft);
  }
  for (const sequence of fieldSequences(context)) checkMessageExamples(context, sequence);
}

/** Whether a type needs an example of its own, and has none. */
export function aliasLacksExample(context: RuleContext, alias: Alias): boolean {
  return lackingInAlias(context, alias) !== undefined;
}

/** Whether a field needs an example of its own, and has none. */
export function fieldLacksExample(context: RuleContext, field: Field): boolean {
  const { definition, site } = field;
  if (definition.value !== undefined || definition.example !== undefined || !valueFields(context).has(field))
    return false;
  return (lackingExample(context, site.type, definition.count) ?? inheritedProblem(context, field)) !== undefined;
}

function lackingInAlias(context: RuleContext, { name, site, constraints }: Alias): Phrase | undefined {
  if (context.typeNamed(name)?.example !== undefined) return undefined;
  return lackingExample(context, site.type, constraints.count);
}

/**
 * The problems that count for an example. An example may be rounded to its scale. A default is compared with decoded
 * values, so it must be exact.
 */
export function ofExample(problems: readonly ValueProblem[]): readonly ValueProblem[] {
  return problems.filter(({ isRounded }) => !isRounded);
}

function report(context: RuleContext, problems: readonly ValueProblem[], isDefault = false): void {
  for (const { rule, pointer, message, hint, atKey } of isDefault ? problems : ofExample(problems)) {
    if (atKey) context.reportKey(rule, pointer, message, hint);
    else context.reportValue(rule, pointer, message, hint);
  }
}

function checkField(context: RuleContext, group: FieldGroup, field: Field, firstDraft: number): void {
  const { definition, pointer, site } = field;
  if (definition.value !== undefined) return;
  if (!valueFields(context).has(field)) {
    checkWithoutValue(context, field);
    return;
  }
  report(context, defaultProblems(context, field), true);
  if (definition.dropped !== undefined)
    report(context, fieldValueProblems(context, field, definition.dropped.value, `${pointer}/dropped/value`), true);
  if (definition.example !== undefined) {
    report(context, fieldValueProblems(context, field, definition.example, child(pointer, "example")));
    return;
  }
  if (field.lifetime.since >= firstDraft) return;
  checkCases(context, field);
  const lacking = lackingExample(context, site.type, definition.count);
  if (lacking !== undefined) {
    const message = phrase`"${field.name}" of ${group.name} needs an example: ${lacking}`;
    context.reportKey("E004", pointer, message, "add example: and a value, or use a type that has one");
    return;
  }
  const problem = inheritedProblem(context, field);
  if (problem !== undefined) context.reportKey("E004", pointer, problem, "add example: and a value that fits");
}

/** E006. Skips the fields of a struct that no message uses, because that type is already reported as unused. */
function checkWithoutValue(context: RuleContext, { name, pointer, definition }: Field): void {
  const isKnown = fieldSequences(context).some(({ entries }) => entries.some(({ field }) => field.pointer === pointer));
  for (const key of ["example", "default", "elsewhere", "ignorable"] as const) {
    if (definition[key] === undefined || !isKnown) continue;
    const message = `"${name}" is computed by the encoder, so it is not part of the value`;
    context.reportKey("E006", `${pointer}/${key}`, message, phrase`remove ${key === "default" ? terms.default : key}`);
  }
}

/** E004: if a field with `by` has no example, each of its possible types needs one. */
function checkCases(context: RuleContext, { name, cases }: Field): void {
  for (const site of cases) {
    const lacking = lackingExample(context, site.type, undefined);
    if (lacking === undefined) continue;
    const message = phrase`this type of "${name}" needs an example: ${lacking}`;
    context.reportType("E004", site, site.type, message, "add example:, or give this type a name that has one");
  }
}

/** Says why a field's own constraints refuse the example of its type; `undefined` if they do not. */
function inheritedProblem(context: RuleContext, field: Field): Phrase | undefined {
  const { type } = field.site;
  if (type.kind !== "named") return undefined;
  const inherited = context.typeNamed(type.name)?.example;
  if (inherited === undefined || ofExample(valueProblems(context, type, [], inherited, field.pointer)).length > 0)
    return undefined;
  const [problem] = ofExample(valueProblems(context, type, [field.definition], inherited, field.pointer));
  return problem && phrase`the example of ${type.name} is not valid for "${field.name}": ${problem.message}`;
}

/**
 * Explains why a type has no example; `undefined` if it has one. Named types have an example or are reported
 * separately. In a release, numbers, texts and bytes need an explicit one, because a made-up 1 or "a" would not show
 * what real messages contain.
 */
function lackingExample(context: RuleContext, type: TypeExpression, count: string | undefined): Phrase | undefined {
  switch (type.kind) {
    case "named":
      return undefined;
    case "primitive":
    case "simple":
      return type.name === "bool" || isBit(type.name) ? undefined : phrase`there is no example of ${typePhrase(type)}`;
    case "string":
    case "bytes":
    case "fixedBytes":
      return phrase`there is no example of ${typePhrase(type)}`;
    case "list":
      return lackingExample(context, type.element, undefined);
    case "map": {
      const { min = 0n } = parseRange(count ?? "..");
      if (min > 1n) return "one entry is not enough";
      return lackingExample(context, type.key, undefined) ?? lackingExample(context, type.value, undefined);
    }
    case "sized":
    case "null":
      return lackingExample(context, type.content, undefined);
    case "function":
      return `there is no example of ${type.name}`;
    case "message":
    case "tag":
    case "version":
    case "length":
    case "check":
    case "align":
      return undefined;
  }
}

function checkMessageExamples(context: RuleContext, sequence: FieldSequence): void {
  const { family = "", name: message, pointer: at } = sequence.owner;
  const { examples = {} } = context.document.messages[family]?.[message] ?? {};
  const fields = Object.keys(examples).length === 0 ? [] : propertiesOf(context, sequence);
  const names = fields.map(({ name }) => name);
  for (const [exampleName, example] of Object.entries(examples)) {
    const pointer = child(`${at}/examples`, exampleName);
    for (const [name, value] of Object.entries<SchemaValue>(example)) {
      const field = fields.find((one) => one.name === name);
      if (field !== undefined) report(context, fieldValueProblems(context, field, value, child(pointer, name)));
      else if (sequence.isComplete) report(context, [unknownField(message, name, names, child(pointer, name))]);
    }
  }
}
