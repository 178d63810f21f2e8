import { absent, type Dialect } from "../json/json-schema.ts";
import type { JsonSchema } from "../json/scalar-schemas.ts";
import { integerBounds } from "../model/accepted-values.ts";
import type { BytesStep, FloatStep, NumberStep, SequenceType } from "../model/model.ts";

/** The keywords of a schema that the document looks into. */
export interface Keywords {
  readonly $ref?: string;
  readonly type?: string;
  readonly const?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly items?: JsonSchema;
  readonly minItems?: number;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
}

/** The schemas among the components of the document. */
export interface Components {
  /** Refers to a type, case or message of the service. */
  reference(name: string): JsonSchema;
  /** Adds a schema of the API's own, and refers to it. */
  add(name: string, schema: JsonSchema): JsonSchema;
}

/** Describes what a caller may send. The server refuses unknown fields, values and cases, so these schemas are closed. */
export function requestDialect({ reference, add }: Components): Dialect {
  return {
    reference,
    scalar: (exact, step) => scalarSchema(exact, step, add),
    record(exact, rules, nullable) {
      // The client for Java leaves null out, so the server treats a missing field as null.
      const required = (exact as Keywords).required?.filter((name) => !nullable.includes(name));
      return { ...withDefaultType(exact), required, ...onlyForValidators(rules) };
    },
    union(name, cases, unknown) {
      // The client for Java cannot write a union within a union, so the unlisted case is a sibling of the others.
      if (unknown === undefined) return unionSchema("oneOf", cases, [], reference);
      // In a `oneOf`, openapi-typescript would require a `type` of the unlisted case, which the server refuses.
      return unionSchema("anyOf", cases, [add(`Unlisted${name}`, unknown)], reference);
    },
  };
}

/** Describes what a caller must be able to read. A later release may add fields, values and cases, so these schemas are open. */
export function answerDialect({ reference, add }: Components): Dialect {
  return {
    reference,
    scalar(exact, step) {
      const schema = scalarSchema(exact, step, add);
      if (step.kind !== "number" || step.value !== "name") return schema;
      const name = { type: "string", examples: step.names?.map(({ name }) => name) };
      const [, unknown] = (schema as Keywords).anyOf ?? [];
      return unknown === undefined ? name : { anyOf: [name, unknown] };
    },
    record(exact) {
      const fields = Object.entries((exact as Keywords).properties ?? {});
      const properties = Object.fromEntries(fields.map(([name, field]) => [name, withoutAbsent(field)]));
      // Some generators take a missing keyword for `false`.
      return { ...withDefaultType({ ...exact, properties }), additionalProperties: true };
    },
    union(name, cases, unknown) {
      const properties = { type: { type: "string" }, ...(unknown as Keywords | undefined)?.properties };
      const other = unknown === undefined ? { properties, required: ["type"] } : { properties };
      return openUnionSchema({ reference, add }, name, cases, other);
    },
  };
}

/** A union of these cases, plus a last one for all unlisted cases. `keywords` describes that last one. */
export function openUnionSchema(
  { reference, add }: Components,
  name: string,
  cases: readonly SequenceType[],
  keywords: JsonSchema,
): JsonSchema {
  const other = add(`Other${name}`, {
    description: "A case that this document does not list, such as one of a later release.",
    type: "object",
    ...keywords,
    additionalProperties: true,
    not: { required: ["type"], properties: { type: { enum: cases.map((one) => one.name) } } },
    ...AS_PYTHON_DICT,
  });
  return {
    // Generated clients ignore `not`, so a listed case also fits the catch-all. With `anyOf` they take the first case that
    // fits.
    ...unionSchema("anyOf", cases, [other], reference),
    ...placeholderFor(other),
  };
}

/**
 * TypeScript cannot narrow a union in which one `type` is any string. So generators give such a case the name of its schema
 * as a placeholder: hey-api in each choice with a discriminator, and openapi-typescript only in a `oneOf`.
 * openapi-typescript also finds a `oneOf` in an extension, which other tools skip.
 */
export function placeholderFor(other: JsonSchema): JsonSchema {
  return { "x-placeholder": { oneOf: [other], discriminator: { propertyName: "type" } } };
}

/** For a class, datamodel-code-generator would admit only the placeholder as the `type` of an unlisted case. */
export const AS_PYTHON_DICT: JsonSchema = { "x-python-import": { module: "builtins", name: "dict" } };

/** The name of the schema to which a reference leads. */
export function nameOf(reference: JsonSchema): string {
  const { $ref = "" } = reference as Keywords;
  return $ref.slice($ref.lastIndexOf("/") + 1);
}

/** The schema of a field without the `null` that stands for leaving it out. */
export function withoutAbsent(schema: JsonSchema): JsonSchema {
  const { anyOf, ...rest } = schema as Keywords;
  return anyOf?.[1] === absent ? { ...anyOf[0], ...rest } : schema;
}

/** Gives each number its `format`. Without one, generators choose types of 32 bits, which lose digits without an error. */
function scalarSchema(exact: JsonSchema, step: NumberStep | FloatStep | BytesStep, add: Components["add"]): JsonSchema {
  const { allOf = [], ...plain } = exact as Keywords;
  const [first, second] = plain.anyOf ?? [];
  if (step.kind === "bytes") return { ...plain, ...onlyForValidators(allOf) };
  if (step.kind === "float") {
    const number = { ...(first ?? exact), format: step.bits === 32 ? "float" : "double" };
    if (second === undefined) return number;
    return add(`Float${step.bits}`, { description: FLOAT, anyOf: [number, second] });
  }
  if (step.value === "boolean") return exact;
  if (step.scaling !== undefined) return { ...exact, format: "double" };
  if (step.value === "number") return { ...exact, format: integerFormat(step) };
  // The server also takes small values as numbers, but a choice of two types would be a class of its own in each client.
  if (step.value === "bigint") return { ...(first ?? exact), format: step.isSigned ? "int64" : "uint64" };
  if (second === undefined) return exact;
  const unknown = { ...(second as Keywords).properties?.["unknown"], format: integerFormat(step) };
  return { anyOf: [first, { ...second, properties: { unknown } }] };
}

/** The `format` of an integer. It follows the type and not the field's range, which a later release may widen. */
function integerFormat(step: NumberStep): string {
  const { min, max } = integerBounds(step);
  return min >= -(2n ** 31n) && max < 2n ** 31n ? "int32" : "int64";
}

/** Gives `type` a default, so that generated classes fill it in themselves. */
function withDefaultType(record: JsonSchema): JsonSchema {
  const { properties = {} } = record as Keywords;
  const name = (properties["type"] as Keywords | undefined)?.const;
  if (name === undefined) return record;
  return { ...record, properties: { ...properties, type: { type: "string", const: name, default: name } } };
}

/** Wraps rules in `then`, so that only validators see them. Generators read `allOf` as inheritance, but skip `then`. */
function onlyForValidators(rules: readonly JsonSchema[]): JsonSchema {
  // biome-ignore lint/suspicious/noThenProperty: this is a keyword of JSON Schema
  return rules.length === 0 ? {} : { if: {}, then: { allOf: rules } };
}

function unionSchema(
  keyword: "oneOf" | "anyOf",
  cases: readonly SequenceType[],
  others: readonly JsonSchema[],
  reference: Components["reference"],
): JsonSchema {
  const mapping = Object.fromEntries(cases.map(({ name, typeName }) => [name, reference(typeName)["$ref"]]));
  const listed = cases.map(({ typeName }) => reference(typeName));
  return { [keyword]: [...listed, ...others], discriminator: { propertyName: "type", mapping } };
}

const FLOAT = "A number, or a string for a value that JSON numbers cannot express.";
