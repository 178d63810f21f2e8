import type { Message, ServiceDefinition, ServiceFamily } from "../service/definition.ts";

/** Describes the HTTP API of a service as data. `hawser generate` writes it as `api` in `http.ts`. */
export interface ApiDefinition {
  readonly definition: ServiceDefinition;
  /** The JSON codec of each family that the routes take or give. */
  readonly json: { readonly [Family in ServiceFamily]?: FamilyJson };
  /** For each query, the fields whose JSON is a string. The URL of a watch has their values without quotes. */
  readonly textFields: Readonly<Record<string, readonly string[]>>;
  /** For each query, the lists whose items a URL can have one by one. Code from older generators has none. */
  readonly listFields?: Readonly<Record<string, readonly ListField[]>>;
  /** The document in OpenAPI 3.1, as JSON. */
  readonly openApi: string;
}

/** A field of a query that is a list. */
export interface ListField {
  readonly name: string;
  /** Whether the JSON of an item is a string. */
  readonly hasTexts: boolean;
  /** A required list is empty if the URL has no item of it. */
  readonly isRequired: boolean;
}

/** Writes and reads the JSON of one family's messages. */
export interface FamilyJson {
  toJson(message: never): string;
  fromJsonValue(
    json: unknown,
    options: {
      readonly type: string | undefined;
      /** @internal */
      readonly missingAsNull?: boolean;
    },
  ): Message;
}
