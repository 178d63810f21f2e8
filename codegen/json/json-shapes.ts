import { acceptedValues, integerBounds } from "../model/accepted-values.ts";
import { baseOf, fieldsOf } from "../model/measure.ts";
import type {
  ChoiceStep,
  EarlierForm,
  Family,
  FormerNames,
  Lifetime,
  Model,
  NamedType,
  NumberRange,
  NumberStep,
  Part,
  Step,
  VersionModel,
} from "../model/model.ts";
import { stepsIn } from "../model/step-search.ts";
import { flagSource, hasConditionalDefault, propertiesOf } from "../plan/fields.ts";
import { type MessageStep, messagesIn, messagesOf } from "../plan/frame-parts.ts";
import { fieldsWhen } from "../plan/references.ts";
import { defaultText, isNullAbsent } from "./defaults.ts";
import {
  decidingValues,
  hasNull,
  type JsonRecord,
  presentStep,
  recordsOf,
  type Surroundings,
  surroundingsOf,
} from "./records.ts";

/**
 * The JSON representation of a value. The runtimes of all languages read and write JSON from it; `JsonShape` of
 * hawser/wire documents it.
 */
export type Shape =
  | { readonly kind: "boolean" | "text" | "bytes" | "uuid" | "ipv4" | "ipv6" | "own" }
  | IntegerShape
  | { readonly kind: "bigint"; readonly min: string; readonly max: string }
  | { readonly kind: "float"; readonly bits: 32 | 64 }
  | {
      readonly kind: "enum";
      readonly names: readonly string[];
      readonly numbers: readonly number[];
      readonly unknown?: IntegerShape;
      readonly lifetimes?: Readonly<Record<string, VersionSpan>>;
      readonly formerNames?: FormerNames;
    }
  | { readonly kind: "nullable" | "list" | "map"; readonly item: Shape }
  | RecordShape
  | {
      readonly kind: "union";
      readonly cases: Readonly<Record<string, string>>;
      readonly unknown?: RecordShape;
      readonly isFamily?: boolean;
      readonly formerNames?: FormerNames;
    }
  | ChoiceShape
  | { readonly kind: "named"; readonly name: string };

interface IntegerShape {
  readonly kind: "integer";
  readonly min: number;
  readonly max: number;
}

interface ChoiceShape<Value = number | string | null> {
  readonly kind: "choice";
  readonly by: readonly string[];
  readonly cases: readonly ChosenShape<Value>[];
  readonly otherwise?: Shape;
}

/** A flag can also select a default. */
export type ConditionShape = ChoiceShape<number | string | false | null>;

interface ConditionalDefault {
  readonly text: string;
  readonly choice: ConditionShape;
  readonly isNot: boolean;
}

export interface RecordShape {
  readonly kind: "record";
  readonly fields: readonly {
    readonly name: string;
    readonly shape: Shape;
    readonly isOptional?: boolean;
    readonly default?: string;
    readonly conditionalDefault?: ConditionalDefault;
    readonly isNullAbsent?: boolean;
    readonly decides?: boolean;
    readonly versions?: FieldVersions;
  }[];
  readonly constants?: Readonly<Record<string, number | string>>;
}

export interface VersionSpan {
  readonly since: number;
  readonly removed?: number;
}

interface FieldVersions extends VersionSpan {
  readonly isIgnorable?: boolean;
  readonly defaultBefore?: number;
  readonly isRequired?: boolean;
  readonly formerNames?: readonly { readonly before: number; readonly name: string }[];
}

interface ChosenShape<Value> {
  readonly is: readonly Value[];
  readonly ranges: readonly NumberRange[];
  readonly shape: Shape;
}

/** Lets an emitter add language-specific data to a shape. With `isCase` the step is a case of a field with `by`. */
export type ExtendShape = (
  shape: Shape,
  step: Step,
  place: { readonly family: Family | undefined; readonly isCase: boolean },
) => Shape;

type Context = Surroundings & { readonly extend: ExtendShape };

/** The shapes of all types, cases, messages and families, by the names of their types in TypeScript. */
export function jsonShapes(
  { all, formerNames = {} }: Model,
  extend: ExtendShape = (shape) => shape,
): Readonly<Record<string, Shape>> {
  const deciders = new Set([
    ...[...all.types, ...all.families].flatMap((one) => decidersIn("step" in one ? one.step : one.frame)),
    ...recordsOf(all).flatMap((record) =>
      propertiesOf(record.step).flatMap((part) => conditionalDefault(part, record)?.choice.by[0] ?? []),
    ),
  ]);
  const types = all.types.filter((type) => type.kind !== "struct" && !isInlined(type, all));
  const former = (owner: string) => Object.hasOwn(formerNames, owner) && { formerNames: formerNames[owner] };
  return Object.fromEntries([
    ...types.map((type) => [
      type.name,
      { ...shapeOf(type.step, { ...surroundingsOf(type, all), extend }), ...former(type.name) },
    ]),
    ...recordsOf(all).map((record) => [record.typeName, recordShape({ ...record, extend }, deciders)]),
    ...all.families.map((family) => [
      family.typeName,
      { ...unionShape(messagesIn(all, family)), isFamily: true, ...former(family.name) },
    ]),
  ]);
}

/** An alias of a scalar needs no separate shape. */
function isInlined({ kind, step }: NamedType, all: VersionModel): boolean {
  return kind === "alias" && isScalar(step, all);
}

function isScalar(step: Step, all: VersionModel): boolean {
  const base = baseOf(step, all);
  return base.kind === "float" || base.kind === "bytes" || (base.kind === "number" && base.value !== "name");
}

function decidersIn(step: Step): readonly string[] {
  const own = step.kind === "choice" && step.by.kind === "part" ? [step.by.part] : [];
  return [...own, ...stepsIn(step).flatMap(decidersIn)];
}

function recordShape(record: JsonRecord & Context, deciders: ReadonlySet<string>): RecordShape {
  const fields = propertiesOf(record.step).map((part) => {
    const { name = "", step } = part;
    const otherwise = defaultText({ ...part, step: requiredForm(part)?.step ?? step }, record.all);
    const conditional = conditionalDefault(part, record);
    return {
      name,
      shape: shapeOf(step, record),
      ...(step.kind === "optional" ? { isOptional: true } : {}),
      ...(otherwise === undefined ? {} : { default: otherwise }),
      ...(conditional === undefined ? {} : { conditionalDefault: conditional }),
      ...(isNullAbsent(part, record.all) ? { isNullAbsent: true } : {}),
      ...(deciders.has(name) ? { decides: true } : {}),
      ...versionsOf(part, record),
    };
  });
  const constants = fieldsOf(record.step).flatMap(({ name = "", role }) => {
    if (role?.kind !== "constant" || !deciders.has(name)) return [];
    const is = [typeof role.value === "string" ? role.value : Number(role.value)];
    return [[name, decidingValues({ is }, { kind: "part", part: name }, record)[0]]];
  });
  return { kind: "record", fields, ...(constants.length === 0 ? {} : { constants: Object.fromEntries(constants) }) };
}

/** The version information of a field. It is empty if all versions of the record have the field under one name. */
function versionsOf(part: Part, record: JsonRecord): { readonly versions?: FieldVersions } {
  const { name = "", since, removed, isIgnorable, earlier = [] } = part;
  const isRenamed = earlier.some((form) => form.name !== undefined);
  const isLacking = since > record.since || removed !== undefined;
  if (!isRenamed && !isLacking) return {};
  const formerNames = earlier.map((form) => ({ before: form.before, name: form.name ?? name }));
  const required = part.default === undefined ? undefined : requiredForm(part);
  const more = { ...(isRenamed && { formerNames }), ...(required && { defaultBefore: required.before }) };
  return {
    versions: {
      ...spanOf(part),
      ...(isIgnorable && { isIgnorable }),
      ...(isRequiredUntilRemoved(part, record) && { isRequired: true }),
      ...more,
    },
  };
}

/** Whether a field has its default only because later versions lack it. */
export function isRequiredUntilRemoved({ since, removed, step, default: given }: Part, record: JsonRecord): boolean {
  return removed !== undefined && since <= record.since && given !== undefined && step.kind !== "optional";
}

/** The last earlier form in which a now optional field was required. */
function requiredForm({ step, earlier = [] }: Part): EarlierForm | undefined {
  return step.kind === "optional" ? earlier.findLast((form) => (form.step ?? step).kind !== "optional") : undefined;
}

function spanOf({ since, removed }: Lifetime): VersionSpan {
  return removed === undefined ? { since } : { since, removed };
}

/** The default of a field with `when`, if the other fields can demand a value. Writers of older versions leave such a field out. */
function conditionalDefault(part: Part, record: JsonRecord): ConditionalDefault | undefined {
  const { step } = part;
  if (!hasConditionalDefault(part) || step.kind !== "optional" || step.by.kind !== "part") return undefined;
  const { by } = step;
  const text = defaultText({ ...part, step: step.step }, record.all);
  const decider = record.parts.findLast(({ name }) => name === by.part);
  if (text === undefined || decider === undefined) return undefined;
  const fields = fieldsOf(record.step);
  const base = presentStep(by.decider ?? decider.step, record.all);
  const isFlag = base.kind === "number" && base.value === "boolean";
  if (fields.some(({ name, role }) => name === by.part && role?.kind === "used")) {
    // The flag is not in the JSON, so the presence of another field that depends on the flag shows whether the flag is set.
    const source = flagSource(fieldsWhen(by.part, fields));
    if (!isFlag || source?.name === undefined || hasConditionalDefault(source)) return undefined;
    return { text, choice: { kind: "choice", by: [source.name], cases: [] }, isNot: true };
  }
  const isAny = by.is === undefined && by.ranges === undefined;
  const is = isFlag
    ? [false as const]
    : decidingValues({ is: isAny ? [0] : (by.is ?? []), ranges: by.ranges }, by, record);
  const cases = [{ is, ranges: by.ranges ?? [], shape: { kind: "boolean" } }] as const;
  return {
    text,
    choice: { kind: "choice", by: [by.part, ...(by.path ?? [])], cases },
    isNot: isAny || by.isNot === true,
  };
}

function shapeOf(step: Step, around: Context, isCase = false): Shape {
  const base = isScalar(step, around.all) ? baseOf(step, around.all) : step;
  const shape = base.kind === "number" ? numberShape(base, step, around.all) : presentShape(base, around);
  return around.extend(hasNull(base) ? { kind: "nullable", item: shape } : shape, step, {
    family: around.family,
    isCase,
  });
}

function presentShape(step: Exclude<Step, NumberStep>, around: Context): Shape {
  switch (step.kind) {
    case "float":
      return { kind: "float", bits: step.bits };
    case "bytes":
      return { kind: step.form === "utf8" ? "text" : step.form };
    case "padding":
      return { kind: "bytes" };
    case "list":
      return { kind: step.key === undefined ? "list" : "map", item: shapeOf(step.item, around) };
    case "optional":
    case "scope":
    case "lacking":
      return shapeOf(step.step, around);
    case "choice":
      return choiceShape(step, around);
    case "named":
      return { kind: "named", name: step.name };
    case "held":
      return { kind: "named", name: around.family?.typeName ?? "" };
    case "function":
      return { kind: "own" };
    case "sequence":
      throw new Error("a value of several fields has a name");
  }
}

/** The bounds come from the constraints of `step`, so that an error names the effective limit. */
function numberShape(base: NumberStep, step: Step, all: VersionModel): Shape {
  if (base.value === "boolean") return { kind: "boolean" };
  // The shape has no bounds, because the encoder checks them after rounding.
  if (base.scaling !== undefined) return { kind: "float", bits: 64 };
  if (base.value === "name") {
    const names = (base.names ?? []).map(({ name }) => name);
    const numbers = (base.names ?? []).map(({ number }) => number);
    if (!base.keepsUnknown) return { kind: "enum", names, numbers };
    const some = (base.names ?? []).filter(({ since, removed }) => since > 1 || removed !== undefined);
    const lifetimes = some.length > 0 && { lifetimes: Object.fromEntries(some.map((one) => [one.name, spanOf(one)])) };
    return { kind: "enum", names, numbers, unknown: integerShape(base), ...lifetimes };
  }
  const { min, max } = acceptedValues(step, all, () => undefined).extent ?? integerBounds(base);
  if (base.value === "bigint") return { kind: "bigint", min: String(min), max: String(max) };
  return { kind: "integer", min: Number(min), max: Number(max) };
}

function integerShape(step: NumberStep): IntegerShape {
  const { min, max } = integerBounds(step);
  return { kind: "integer", min: Number(min), max: Number(max) };
}

function choiceShape(step: ChoiceStep, around: Context): Shape {
  const { by, otherwise } = step;
  if (by.kind === "prefix") {
    const union = unionShape(messagesOf(step));
    if (!step.keepsUnknown || by.tag.kind !== "number") return union;
    const bytes = { name: "bytes", shape: { kind: "bytes" } } as const;
    return { ...union, unknown: { kind: "record", fields: [{ name: "unknown", shape: integerShape(by.tag) }, bytes] } };
  }
  const cases = step.cases.map((one) => ({
    is: decidingValues(one, by, around),
    ranges: one.ranges ?? [],
    shape: shapeOf(one.step, around, true),
  }));
  const choice = { kind: "choice", by: [by.part, ...(by.path ?? [])], cases } as const;
  return otherwise === undefined ? choice : { ...choice, otherwise: shapeOf(otherwise, around, true) };
}

function unionShape(cases: readonly MessageStep[]): Shape & { readonly kind: "union" } {
  return { kind: "union", cases: Object.fromEntries(cases.map(({ type }) => [type.name, type.typeName])) };
}
