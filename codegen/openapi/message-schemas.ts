import { ExampleValues } from "../interpret/example-values.ts";
import { valueText } from "../json/defaults.ts";
import { absent, jsonSchemaDefinitions } from "../json/json-schema.ts";
import type { JsonSchema } from "../json/scalar-schemas.ts";
import type { Model, SequenceType } from "../model/model.ts";

/** One field of a message, as a parameter of a URL. */
export interface Field {
  readonly name: string;
  readonly isRequired: boolean;
  readonly schema: JsonSchema;
  /** The types of JSON that the field's values have. */
  readonly types: ReadonlySet<string>;
}

export const schemasPrefix = "#/components/schemas/";

/** The JSON Schemas and examples of a schema's messages, as OpenAPI refers to them. */
export class MessageSchemas {
  readonly #definitions: Record<string, JsonSchema>;
  readonly #examples: ExampleValues;

  constructor(model: Model) {
    this.#definitions = { ...jsonSchemaDefinitions(model, schemasPrefix) };
    this.#examples = new ExampleValues(model.versions.at(-1) ?? model.all);
  }

  /** Adds a schema of the API's own, and returns the reference to it. No name of a schema's type has an underscore. */
  add(name: string, schema: JsonSchema): JsonSchema {
    const free = name in this.#definitions ? `${name}_` : name;
    this.#definitions[free] = schema;
    return { $ref: schemasPrefix + free };
  }

  /** The schema of one of these messages, which their property `type` tells apart. */
  oneOf(messages: readonly SequenceType[]): JsonSchema {
    const [only, ...others] = messages.map(({ typeName }) => ({ $ref: schemasPrefix + typeName }));
    if (others.length === 0) return only ?? { not: {} };
    const mapping = Object.fromEntries(messages.map(({ name, typeName }) => [name, schemasPrefix + typeName]));
    return { oneOf: [only, ...others], discriminator: { propertyName: "type", mapping } };
  }

  /** The schema of a request's body. If the path leaves one message, the body need not name it. */
  body(messages: readonly SequenceType[]): JsonSchema {
    const [only] = messages;
    if (only !== undefined && messages.length === 1) {
      const { required = [], ...rest } = this.#definitions[only.typeName] as Described;
      this.#definitions[only.typeName] = { ...rest, required: required.filter((name) => name !== "type") };
    }
    // Another route may have made `type` optional in one of these messages.
    return { ...this.oneOf(messages), ...(messages.length > 1 && { required: ["type"] }) };
  }

  fields({ typeName }: SequenceType): readonly Field[] {
    const { properties = {}, required = [] } = this.#definitions[typeName] as Described;
    return Object.entries(properties)
      .filter(([name]) => name !== "type")
      .map(([name, schema]) => [name, withoutAbsent(schema)] as const)
      .map(([name, schema]) => ({
        name,
        schema,
        isRequired: required.includes(name),
        types: new Set(this.#types(schema)),
      }));
  }

  /** The examples of these messages, by their names. */
  examples(family: string, messages: readonly SequenceType[]): Readonly<Record<string, { readonly value: unknown }>> {
    const examples = messages.flatMap((message) =>
      this.#examples
        .ofMessage(family, message.name)
        .map(({ name = message.name, value }) => [name, { value: JSON.parse(valueText(value, false)) }]),
    );
    return Object.fromEntries(examples);
  }

  /** The schemas to which `root` refers, directly or by others. Rows of tables and their like stay out of the API. */
  usedBy(root: unknown): Readonly<Record<string, JsonSchema>> {
    const names = new Set(referencesIn(root));
    for (const name of names) for (const other of referencesIn(this.#definitions[name])) names.add(other);
    return Object.fromEntries(Object.entries(this.#definitions).filter(([name]) => names.has(name)));
  }

  #types(schema: JsonSchema): readonly string[] {
    const { $ref, type, anyOf = [], oneOf = [], enum: values = [] } = schema as Described;
    if ($ref !== undefined) return this.#types(this.#definitions[$ref.slice(schemasPrefix.length)] ?? {});
    if (type !== undefined) return [type].flat();
    return [...values.map((value) => typeof value), ...[...anyOf, ...oneOf].flatMap((one) => this.#types(one))];
  }
}

/** Whether the URL of a watch has a field's value as it is. Other values are JSON. */
export function isText({ types }: Field): boolean {
  return types.has("string") && !["number", "object", "array"].some((type) => types.has(type));
}

/** A URL says that a field is absent by leaving its parameter out. */
function withoutAbsent(schema: JsonSchema): JsonSchema {
  const { anyOf, ...rest } = schema as Described;
  return anyOf?.[1] === absent ? { ...rest, ...anyOf[0] } : schema;
}

interface Described {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
}

function referencesIn(value: unknown): readonly string[] {
  if (typeof value === "string") return value.startsWith(schemasPrefix) ? [value.slice(schemasPrefix.length)] : [];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(referencesIn) : [];
}
