import { type AcceptedValues, acceptedValues, integerBounds } from "../model/accepted-values.ts";
import { isAmong, type Values } from "../model/conditions.ts";
import { vanishesIfEmpty } from "../model/early-ends.ts";
import { bodyOf, isTag } from "../model/frame.ts";
import { baseOf, fieldsOf, isProperty } from "../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  FloatStep,
  ListStep,
  Model,
  NumberStep,
  Part,
  Plain,
  SequenceType,
  Step,
  VersionModel,
} from "../model/model.ts";
import { propertiesOf } from "../plan/fields.ts";
import { choiceOf, type MessageStep, messagesIn, messagesOf } from "../plan/frame-parts.ts";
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
import {
  bytesSchema,
  floatSchema,
  hexSchema,
  integerSchema,
  type JsonSchema,
  limits,
  numberSchema,
  objectSchema,
} from "./scalar-schemas.ts";

/** The points at which a document may be stricter or looser than the exact JSON Schema. */
export interface Dialect {
  reference(name: string): JsonSchema;
  scalar(exact: JsonSchema, step: NumberStep | FloatStep | BytesStep): JsonSchema;
  /** A struct, a case or a message. `rules` are the conditions between its fields, and `nullable` the fields of a type `null<n, T>`. */
  record(exact: JsonSchema, rules: readonly JsonSchema[], nullable: readonly string[]): JsonSchema;
  /** `unknown`: the schema of cases that the union keeps without listing them. */
  union(name: string, cases: readonly SequenceType[], unknown?: JsonSchema): JsonSchema;
}

const exactDialect: Dialect = {
  reference: (name) => ({ $ref: `#/$defs/${name}` }),
  scalar: (exact) => exact,
  record: (exact, rules) => (rules.length === 0 ? exact : { ...exact, allOf: rules }),
  union: (_, cases, unknown) => ({
    oneOf: [...cases.map(({ typeName }) => exactDialect.reference(typeName)), ...(unknown ? [unknown] : [])],
  }),
};

/** The JSON Schema 2020-12 of every type, case, message and family, by the names of their types in TypeScript. */
export function jsonSchemaDefinitions(
  { all, versions }: Model,
  dialect: Dialect = exactDialect,
): Readonly<Record<string, JsonSchema>> {
  const schemas = new Schemas(all, versions[0]?.number ?? 1, dialect);
  const types = all.types.filter(({ kind }) => kind !== "struct");
  return Object.fromEntries([
    ...all.families.map((family) => [
      family.typeName,
      {
        description: `Every message of the family ${family.name}.`,
        ...dialect.union(family.typeName, typesOf(messagesIn(all, family))),
      },
    ]),
    ...recordsOf(all).map((record) => [record.typeName, schemas.record(record)]),
    ...types.map((type) => [
      type.name,
      {
        description: withUnit(type.doc, type.unit),
        ...schemas.of(type.step, { ...surroundingsOf(type, all), typeName: type.name }),
      },
    ]),
  ]);
}

/** JSON Schema has no keyword for a unit. */
function withUnit(doc: string | undefined, unit: string | undefined): string | undefined {
  return unit === undefined ? doc : `${doc ?? ""} Unit: ${unit}.`.trim();
}

function typesOf(messages: readonly MessageStep[]): readonly SequenceType[] {
  return messages.map(({ type }) => type);
}

/** The named type or the record that a value is in. */
type Place = Surroundings & { readonly typeName: string };

class Schemas {
  readonly #all: VersionModel;
  readonly #oldestVersion: number;
  readonly #dialect: Dialect;

  constructor(all: VersionModel, oldestVersion: number, dialect: Dialect) {
    this.#oldestVersion = oldestVersion;
    this.#all = all;
    this.#dialect = dialect;
  }

  record(record: JsonRecord): JsonSchema {
    const fields = propertiesOf(record.step);
    const required = fields.filter(
      (part) => part.step.kind !== "optional" && defaultText(part, this.#all) === undefined,
    );
    const properties = [
      ...(record.type === undefined ? [] : [["type", { type: "string", const: record.type }]]),
      ...fields.map((part) => [part.name, this.#field(part, record)]),
    ];
    const names = [...(record.type === undefined ? [] : ["type"]), ...required.map(({ name = "" }) => name)];
    const rules = fields.flatMap((part) => [
      ...presenceRules(part, record),
      ...restRules(part, record),
      ...this.#choiceRules(part, record),
    ]);
    const exact = {
      description: record.doc,
      ...(record.isDeprecated ? { deprecated: true } : {}),
      ...objectSchema(Object.fromEntries(properties), names),
    };
    const nullable = fields.filter(({ step }) => hasNull(baseOf(step, this.#all))).map(({ name = "" }) => name);
    return this.#dialect.record(exact, rules, nullable);
  }

  of(step: Step, around: Place): JsonSchema {
    // A named type is only referenced if the field has no constraints, because those would narrow the type.
    if (step.kind === "named" && step.checks === undefined) return this.#dialect.reference(step.name);
    const schema = this.#present(step, around);
    return hasNull(baseOf(step, this.#all)) ? { anyOf: [schema, { type: "null" }] } : schema;
  }

  #present(step: Step, around: Place): JsonSchema {
    const base = baseOf(step, this.#all);
    switch (base.kind) {
      case "number":
        return this.#dialect.scalar(numberSchema(base, accepted(step, around)), base);
      case "float":
        return this.#dialect.scalar(floatSchema(base, accepted(step, around)), base);
      case "bytes":
        return this.#dialect.scalar(bytesSchema(base, accepted(step, around)), base);
      case "padding":
        return hexSchema;
      case "list":
        return this.#list(base, accepted(step, around), around);
      case "optional":
      case "scope":
      case "lacking":
        return this.of(base.step, around);
      case "choice":
        return this.#choice(base, around);
      case "held": {
        const { held, typeName = "" } = around.family ?? {};
        return this.#dialect.union(`Held${typeName}`, held === undefined ? [] : typesOf(messagesOf(held)));
      }
      case "function":
        return {};
      case "sequence":
        throw new Error("a value of several fields has a name");
    }
  }

  #field(part: Part, record: JsonRecord): JsonSchema {
    const { deprecated, step } = part;
    const doc = withUnit(part.doc, part.unit);
    const otherwise = defaultText(part, this.#all);
    return {
      ...(doc === undefined ? {} : { description: doc }),
      ...(deprecated === undefined ? {} : { deprecated: true }),
      ...orAbsent(
        { ...this.of(step, record), ...(isTag(part) ? tagsSchema(record, this.#oldestVersion) : {}) },
        part,
        record,
      ),
      ...(otherwise === undefined ? {} : { default: JSON.parse(otherwise) }),
    };
  }

  #list({ key, item }: ListStep, { extent }: AcceptedValues, around: Place): JsonSchema {
    const values = this.of(item, around);
    if (key === undefined) return { type: "array", items: values, ...(extent && limits("Items", extent)) };
    const names = this.of(key, around);
    return {
      type: "object",
      propertyNames: names,
      additionalProperties: values,
      ...(extent && limits("Properties", extent)),
    };
  }

  #choice(step: ChoiceStep, around: Place): JsonSchema {
    const { by, cases, otherwise } = step;
    if (by.kind === "part") {
      const steps = [...cases.map((one) => one.step), ...(otherwise === undefined ? [] : [otherwise])];
      const distinct = new Map(steps.map((one) => this.of(one, around)).map((one) => [JSON.stringify(one), one]));
      return { anyOf: [...distinct.values()] };
    }
    const known = typesOf(messagesOf(step));
    if (!step.keepsUnknown || by.tag.kind !== "number") return this.#dialect.union(around.typeName, known);
    const tags = integerSchema(
      integerBounds(by.tag),
      step.keepsInvalid ? [] : lastingTags(step, this.#oldestVersion).map(Number),
    );
    const unknown = this.#dialect.scalar(tags, { ...by.tag, value: "number" });
    return this.#dialect.union(
      around.typeName,
      known,
      objectSchema({ unknown, bytes: hexSchema }, ["unknown", "bytes"]),
    );
  }

  /** Narrows a field with `by` to the type that another field of the record has chosen. */
  #choiceRules(part: Part, record: JsonRecord): readonly JsonSchema[] {
    const { name = "", step } = part;
    const choice = step.kind === "optional" ? step.step : step;
    if (choice.kind !== "choice" || choice.by.kind !== "part") return [];
    const { by, cases, otherwise } = choice;
    const conditions = cases.map((one) => conditionSchema(one, by, record));
    if (conditions.includes(undefined)) return [];
    const chosen = (one: Step | undefined) => ({
      properties: {
        [name]:
          one === undefined ? isNullAbsent(part, this.#all) && absent : orAbsent(this.of(one, record), part, record),
      },
    });
    return [
      ...cases.map((one, index) => ({ anyOf: [{ not: conditions[index] }, chosen(one.step)] })),
      { anyOf: [...conditions, chosen(otherwise)] },
    ];
  }
}

/**
 * The `null` that means an omitted field. It is a single object, so that it can be distinguished from the null of
 * `null<n, T>`.
 */
export const absent: JsonSchema = { type: "null" };

function orAbsent(schema: JsonSchema, part: Part, { all }: JsonRecord): JsonSchema {
  return isNullAbsent(part, all) ? { anyOf: [schema, absent] } : schema;
}

/** Holds if the record has a value for a field. */
function present(part: Part, { all }: JsonRecord): JsonSchema {
  const { name = "" } = part;
  return { required: [name], ...(isNullAbsent(part, all) ? { properties: { [name]: { not: absent } } } : {}) };
}

function accepted(step: Step, { all, parts }: Surroundings): AcceptedValues {
  return acceptedValues(step, all, (name) => {
    const found = parts.findLast((part) => part.name === name);
    const base = found && presentStep(found.step, all);
    return base?.kind === "number" ? base : undefined;
  });
}

/** The tags of a message that has several. */
function tagsSchema({ tags, family }: JsonRecord, oldestVersion: number): JsonSchema {
  if (!tags?.isOther) return { enum: tags?.is };
  const choice = family && choiceOf(family.frame);
  const listed = choice === undefined ? [] : lastingTags(choice, oldestVersion);
  return listed.length === 0 ? {} : { not: { enum: listed } };
}

/** The tags that are known in every supported version. */
function lastingTags({ cases }: ChoiceStep, oldestVersion: number): readonly Plain[] {
  const typed = cases.flatMap(({ is, step }) => (step.kind === "sequence" && step.type ? [{ is, ...step.type }] : []));
  const first = typed.reduce((least, { since }) => Math.min(least, since), Number.POSITIVE_INFINITY);
  return typed.flatMap(({ is, since, removed }) =>
    since <= Math.max(first, oldestVersion) && removed === undefined ? is : [],
  );
}

/**
 * The rules for when a field with `when` is present. A field with a default gets none, because JSON does not name the
 * version.
 */
function presenceRules(part: Part, record: JsonRecord): readonly JsonSchema[] {
  const { step } = part;
  if (step.kind !== "optional" || step.by.kind === "prefix" || part.default !== undefined) return [];
  const { by } = step;
  const lasting = propertiesOf(record.step).filter((one) => one.default === undefined);
  const earlier = lasting.slice(0, lasting.indexOf(part));
  const alike = earlier.filter(
    ({ step: other }) => other.kind === "optional" && JSON.stringify(other.by, noSteps) === JSON.stringify(by, noSteps),
  );
  const isThere = present(part, record);
  if (by.kind === "rest") {
    const needed = alike.findLast((other) => endsBytesOf(other, part, record));
    if (needed === undefined) return [];
    return [{ anyOf: [{ not: isThere }, present(needed, record)] }, ...emptyRules(needed, part, record)];
  }
  const before = alike.at(-1);
  const isAny = by.is === undefined && by.ranges === undefined;
  const condition = conditionSchema(isAny ? { is: [0] } : by, by, record);
  if (condition !== undefined) return [{ oneOf: [isAny || by.isNot ? condition : { not: condition }, isThere] }];
  // A value whose own length is its presence condition cannot be empty.
  const value = presentStep(step, record.all);
  const extent = value.kind === "bytes" || value.kind === "list" ? value.extent : undefined;
  if (isAny && extent?.kind === "part" && extent.part === by.part && extent.scale.more === 0) return [notEmpty(part)];
  // A computed flag is not in the JSON, so the fields that depend on it must be all present or all absent.
  const flag = fieldsOf(record.step).findLast((one) => one.name === by.part);
  const base = flag && presentStep(flag.step, record.all);
  const isFlag = base?.kind === "number" && base.value === "boolean";
  return before === undefined || !isFlag ? [] : [{ oneOf: [{ not: present(before, record) }, isThere] }];
}

/** Requires `part` to take bytes after an empty value with `when: rest`, which would otherwise read as absent. */
function emptyRules(earlier: Part, part: Part, record: JsonRecord): readonly JsonSchema[] {
  if (!vanishesIfEmpty(presentStep(earlier.step, record.all), record.all)) return [];
  const fields = propertiesOf(record.step);
  // In some versions a field with a default follows the value instead.
  const between = fields.slice(fields.indexOf(earlier) + 1, fields.indexOf(part));
  if (between.some((one) => one.default !== undefined)) return [];
  return [{ anyOf: [part.step.kind === "optional" ? present(part, record) : notEmpty(part), notEmpty(earlier)] }];
}

function notEmpty({ name = "" }: Part): JsonSchema {
  return { properties: { [name]: { not: { enum: ["", [], {}] } } } };
}

/**
 * Whether no bytes are left for `part` if an earlier field with `when: rest` is absent. A function can read no bytes, and an inlined
 * struct with a length has an end of its own.
 */
function endsBytesOf(earlier: Part, part: Part, { step, all }: JsonRecord): boolean {
  const isApart = (parts: readonly Part[]): boolean =>
    parts.some((one) => {
      if (one.step.kind !== "scope" || one.step.step.kind !== "sequence" || one.name !== undefined) return false;
      const fields = fieldsOf(one.step.step);
      const hasEnded = bodyOf(one) === undefined && fields.includes(earlier) && !fields.includes(part);
      return hasEnded || isApart(one.step.step.parts);
    });
  return presentStep(earlier.step, all).kind !== "function" && !isApart(step.parts);
}

/** Requires a `rest` value to be empty if an earlier field with `when: rest` is absent. */
function restRules(part: Part, record: JsonRecord): readonly JsonSchema[] {
  const base = baseOf(part.step, record.all);
  if (part.step.kind === "optional" || (base.kind !== "bytes" && base.kind !== "list") || base.extent.kind !== "end")
    return [];
  const fields = propertiesOf(record.step);
  const before = fields
    .slice(0, fields.indexOf(part))
    .findLast(({ step }) => step.kind === "optional" && step.by.kind === "rest");
  // A version that lacks the earlier field has no such rule, and neither has a function, which can read no bytes.
  if (before === undefined || before.since > part.since || before.removed !== undefined || before.place !== part.place)
    return [];
  if (presentStep(before.step, record.all).kind === "function") return [];
  const isEmpty = { properties: { [part.name ?? ""]: { enum: ["", [], {}, null] } } };
  return [{ anyOf: [present(before, record), isEmpty] }, ...emptyRules(before, part, record)];
}

function noSteps(key: string, value: unknown): unknown {
  return key === "decider" ? undefined : value;
}

/**
 * A schema that holds if the deciding field has one of `values`. `undefined` if that field is not in the record's JSON.
 */
function conditionSchema(values: Values, by: Decider, record: JsonRecord): JsonSchema | undefined {
  // A field can be called `tag`, like the part of the frame before it.
  const part = fieldsOf(record.step).findLast(({ name }) => name === by.part);
  if (part === undefined || !isProperty(part) || part.step.kind === "optional") return undefined;
  const base = presentStep(by.decider ?? part.step, record.all);
  const isEnum = base.kind === "number" && base.value === "name";
  const isFlag = base.kind === "number" && base.value === "boolean";
  const listed = decidingValues({ is: values.is ?? [], ranges: values.ranges }, by, record).map((one) => {
    if (typeof one !== "number") return one;
    return isFlag ? one !== 0 : isEnum ? { unknown: one } : one;
  });
  const ranges = (values.ranges ?? []).map(({ min, max }) => ({ type: "integer", minimum: min, maximum: max }));
  const options: JsonSchema[] = [...(listed.length === 0 ? [] : [{ enum: listed }]), ...ranges];
  const { default: otherwise } = part;
  const isDefault =
    (typeof otherwise === "string" || typeof otherwise === "number" || typeof otherwise === "boolean") &&
    (listed.includes(otherwise) || isAmong(Number(otherwise), { ranges: values.ranges }));
  if (isDefault && isNullAbsent(part, record.all)) options.push(absent);
  return [by.part, ...(by.path ?? [])].reduceRight<JsonSchema>(
    (inner, name) => ({ type: "object", properties: { [name]: inner }, ...(isDefault ? {} : { required: [name] }) }),
    options.length === 1 ? (options[0] ?? {}) : { anyOf: options },
  );
}
