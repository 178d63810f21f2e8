import type { JsonSchema } from "../json/scalar-schemas.ts";
import type { SequenceType } from "../model/model.ts";
import type { Keywords } from "./dialects.ts";
import type { MessageSchemas } from "./message-schemas.ts";

/** A field of a query, as the URL of a watch has it. */
export interface UrlField extends UrlValue {
  readonly name: string;
  readonly isRequired: boolean;
  /** The schema of the field if it is a list. The other properties then describe an item. */
  readonly list: JsonSchema | undefined;
}

interface UrlValue {
  readonly schema: JsonSchema;
  /** Whether the URL has the value as it is. Other values are JSON. */
  readonly isText: boolean;
  /** Whether callers must write the JSON themselves, because generated clients put only scalars into a URL. */
  readonly isComposed: boolean;
}

export function urlFieldsOf(schemas: MessageSchemas, query: SequenceType): readonly UrlField[] {
  return schemas.fields(query).map(({ name, isRequired, schema }) => {
    const whole = schemas.resolved(schema);
    const { items } = whole as Keywords;
    return { name, isRequired, list: items && whole, ...urlValueOf(schemas, items ?? schema) };
  });
}

/** The parameter of OpenAPI for a field. `example`: the JSON of a value of the field. */
export function parameterOf({ name, isRequired, list, schema, isComposed }: UrlField, example: unknown): JsonSchema {
  const written = (value: unknown) => (isComposed ? JSON.stringify(value) : value);
  if (list === undefined) return { name, in: "query", required: isRequired, schema, example: written(example) };
  return {
    // Without the brackets, a single text that looks like an array would be read as the whole list.
    name: `${name}[]`,
    in: "query",
    // An empty list has no parameter.
    required: isRequired && (list as Keywords).minItems !== undefined,
    style: "form",
    explode: true,
    schema: { ...list, items: schema },
    example: Array.isArray(example) ? example.map(written) : undefined,
  };
}

function urlValueOf(schemas: MessageSchemas, schema: JsonSchema): UrlValue {
  const choices = choicesOf(schemas, schema).filter(({ type }) => type !== "null");
  const has = (...types: readonly string[]) => choices.some(({ type = "object" }) => types.includes(type));
  const isText = has("string") && !has("number", "object", "array");
  const [first = {}, second] = choices;
  if (second === undefined && !has("object", "array")) {
    const isNullable = (schemas.resolved(schema) as Keywords).anyOf !== undefined;
    return { schema: isNullable ? { ...first } : schema, isText, isComposed: false };
  }
  if (isText) return { schema: { type: "string" }, isText, isComposed: false };
  // A float is described by its numbers, and an enum that keeps unknown values by its names.
  const isFloat = choices.length === 2 && first.type === "number" && second?.enum?.includes("NaN");
  const isEnum = choices.length === 2 && first.enum !== undefined && second?.required?.join() === "unknown";
  if (isFloat || isEnum) return { schema: { ...first }, isText, isComposed: false };
  // With `contentMediaType`, generators would take the parameter for a file.
  const json = { type: "string", description: "The value as JSON.", contentSchema: schema };
  return { schema: json, isText, isComposed: true };
}

/** The schemas of which a value has one, without references. */
function choicesOf(schemas: MessageSchemas, schema: JsonSchema): readonly Keywords[] {
  const resolved: Keywords = schemas.resolved(schema);
  return (resolved.anyOf ?? resolved.oneOf)?.flatMap((one) => choicesOf(schemas, one)) ?? [resolved];
}
