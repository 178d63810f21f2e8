import { isDeepStrictEqual } from "node:util";
import { ExampleValues } from "../interpret/example-values.ts";
import { valueText } from "../json/defaults.ts";
import { absent, type Dialect, jsonSchemaDefinitions } from "../json/json-schema.ts";
import type { JsonSchema } from "../json/scalar-schemas.ts";
import type { Model, SequenceType } from "../model/model.ts";
import type { Call } from "../model/service-model.ts";
import {
  answerDialect,
  type Keywords,
  openUnionSchema,
  placeholderFor,
  requestDialect,
  withoutAbsent,
} from "./dialects.ts";

/** One field of a message that callers send. */
export interface Field {
  readonly name: string;
  readonly isRequired: boolean;
  readonly schema: JsonSchema;
}

/**
 * The schemas and examples of a service's messages, as OpenAPI refers to them. A type that is in requests and in answers has two
 * schemas, unless they are equal. The name of the one for requests ends in `Input`.
 */
export class MessageSchemas {
  readonly #definitions = new Map<string, JsonSchema>();
  /** The names of the service's own types, which the API's own schemas must not take. */
  readonly #taken: Set<string>;
  readonly #requests: Dialect;
  readonly #answers: Dialect;
  readonly #examples: ExampleValues;

  constructor(model: Model, calls: readonly Call[]) {
    this.#examples = new ExampleValues(model.versions.at(-1) ?? model.all);
    this.#taken = new Set(Object.keys(jsonSchemaDefinitions(model)));
    const add = (name: string, schema: JsonSchema) => this.add(name, schema);
    this.#answers = answerDialect({ reference: referenceTo, add });
    for (const [name, schema] of Object.entries(jsonSchemaDefinitions(model, this.#answers)))
      this.#definitions.set(name, schema);
    const answered = calls.flatMap(({ kind, ask, answers, refusals }) =>
      kind === "work" ? [ask] : [...answers, ...refusals],
    );
    const inAnswers = Object.entries(this.usedBy(answered.map(({ typeName }) => referenceTo(typeName))));
    // This draft only shows which schemas differ, so it adds no schemas.
    const plain = jsonSchemaDefinitions(model, requestDialect({ reference: referenceTo, add: referenceTo }));
    const inputNames = new Map<string, string>();
    for (const [name, schema] of inAnswers) {
      const isShared =
        !(name in plain) || (referencesIn(schema).length === 0 && isDeepStrictEqual(schema, plain[name]));
      if (isShared) continue;
      const inputName = this.#freeName(`${name}Input`);
      inputNames.set(name, inputName);
      this.#taken.add(inputName);
    }
    this.#requests = requestDialect({ reference: (name) => referenceTo(inputNames.get(name) ?? name), add });
    for (const [name, schema] of Object.entries(jsonSchemaDefinitions(model, this.#requests)))
      this.#definitions.set(inputNames.get(name) ?? name, schema);
  }

  /** Adds a schema of the API's own, and returns the reference to it. */
  add(name: string, schema: JsonSchema): JsonSchema {
    const free = this.#freeName(name, schema);
    this.#definitions.set(free, schema);
    return referenceTo(free);
  }

  /**
   * Adds a case whose `type` is any string, with its own TypeScript placeholder, because no enclosing choice provides one.
   */
  addOther(name: string, schema: JsonSchema): JsonSchema {
    const free = this.#freeName(name);
    const self = referenceTo(free);
    const discriminator = { propertyName: "type", mapping: { [free]: self["$ref"] } };
    return this.add(free, { ...schema, discriminator, ...placeholderFor(self) });
  }

  /** The schema of an answer that is one of these messages. `name` is for their union, if they are several. */
  answer(name: string, messages: readonly SequenceType[]): JsonSchema {
    const [only, ...others] = messages;
    return only !== undefined && others.length === 0 ? referenceTo(only.typeName) : this.openUnion(name, messages);
  }

  /** The schema of one of these messages, or of one that a later release has added. */
  openUnion(name: string, messages: readonly SequenceType[]): JsonSchema {
    return this.add(name, this.#answers.union(name, messages));
  }

  /** Like `openUnion`, but an object without `type` fits too, if it fits `untyped`. */
  openUnionOr(name: string, messages: readonly SequenceType[], untyped: JsonSchema): JsonSchema {
    const components = { reference: referenceTo, add: this.add.bind(this) };
    const other = { properties: { type: { type: "string" } }, if: { required: ["type"] }, else: untyped };
    return openUnionSchema(components, name, messages, other);
  }

  /** The schema of a request's body. If the path leaves one message, the body need not name it. */
  body(messages: readonly SequenceType[]): JsonSchema {
    const [only, ...others] = messages;
    if (only === undefined || others.length > 0) return this.named(messages);
    const { required = [], properties, ...rest } = this.#definitions.get(only.typeName) as Keywords;
    const type = { anyOf: [{ type: "string", const: only.name }, absent], default: only.name };
    const fields = required.filter((name) => name !== "type");
    const message = { ...rest, properties: { ...properties, type }, required: fields };
    this.#definitions.set(only.typeName, fields.length > 0 ? message : objectOrNull(message));
    return referenceTo(only.typeName);
  }

  /** The schema of one of these messages in a request, which must name it by `type`. */
  named(messages: readonly SequenceType[]): JsonSchema {
    // Another route may have made `type` optional in one of these messages.
    return { ...this.#requests.union("", messages), required: ["type"], not: { properties: { type: absent } } };
  }

  fields({ typeName }: SequenceType): readonly Field[] {
    const { properties = {}, required = [] } = this.#definitions.get(typeName) as Keywords;
    return Object.entries(properties)
      .filter(([name]) => name !== "type")
      .map(([name, schema]) => ({ name, schema: withoutAbsent(schema), isRequired: required.includes(name) }));
  }

  /** The schema that a reference points to. Any other schema is returned unchanged. */
  resolved(schema: JsonSchema): JsonSchema {
    const { $ref } = schema as Keywords;
    return $ref === undefined ? schema : this.resolved(this.#definitions.get($ref.slice(PREFIX.length)) ?? {});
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

  /**
   * The schemas to which `root` refers, directly or indirectly. Others, such as the rows of tables, stay out of the
   * API.
   */
  usedBy(root: unknown): Readonly<Record<string, JsonSchema>> {
    const names = new Set(referencesIn(root));
    for (const name of names) for (const other of referencesIn(this.#definitions.get(name))) names.add(other);
    return Object.fromEntries([...this.#definitions].filter(([name]) => names.has(name)));
  }

  /**
   * Returns an unused name. The suffix is a number, because generators drop underscores. A name that already has this very
   * `schema` counts as free.
   */
  #freeName(wanted: string, schema?: JsonSchema): string {
    for (let count = 1; ; count++) {
      const name = count === 1 ? wanted : `${wanted}${count}`;
      if (!this.#taken.has(name) && isDeepStrictEqual(this.#definitions.get(name) ?? schema, schema)) return name;
    }
  }
}

/**
 * A schema that accepts a message or null. Generators recognize an object by its `properties`. With a choice of two types,
 * the client for Python could not leave the body out. openapi-typescript warns of a case of a union that has neither `type`
 * nor `allOf`.
 */
function objectOrNull(message: JsonSchema): JsonSchema {
  return { ...message, type: undefined, allOf: [{ not: { not: { type: ["object", "null"] } } }] };
}

function referenceTo(name: string): JsonSchema {
  return { $ref: PREFIX + name };
}

function referencesIn(value: unknown, found: string[] = []): readonly string[] {
  if (typeof value === "string" && value.startsWith(PREFIX)) found.push(value.slice(PREFIX.length));
  if (typeof value === "object" && value !== null) for (const inner of Object.values(value)) referencesIn(inner, found);
  return found;
}

const PREFIX = "#/components/schemas/";
