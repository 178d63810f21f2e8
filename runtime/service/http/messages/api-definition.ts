import type { JsonLimits, JsonOptions } from "../../../wire/index.ts";
import type { JsonView } from "../../../wire/json/versions.ts";
import type { Message, ServiceDefinition, ServiceFamily } from "../../machine/definition.ts";

/** Describes the HTTP API of a service as data. `hawser generate` writes it as `api` in `http.ts`. */
export interface ApiDefinition {
  readonly definition: ServiceDefinition;
  /** The JSON codec of each family that the routes take or give. */
  readonly json: { readonly [Family in ServiceFamily]?: FamilyJson };
  /**
   * Faster writers for decoded answers of the newest version, by family and message. A message may have none.
   * @internal
   */
  readonly writers?: Readonly<Record<string, Readonly<Record<string, AnswerWriter>>>>;
  /** For each query, the fields whose JSON is a string. The URL of a watch has their values without quotes. */
  readonly textFields: Readonly<Record<string, readonly string[]>>;
  /** For each query, the lists whose items a URL can give as separate parameters. */
  readonly listFields: Readonly<Record<string, readonly ListField[]>>;
  /** The document in OpenAPI 3.1, as JSON. */
  readonly openApi: string;
  /** The differences between the versions of the schema, from which the API serves each version. `httpApi` requires them. */
  readonly versions?: Readonly<Record<number, ApiVersion>>;
  /** Describes, in plain words, the changes between versions that would break callers who name no version. */
  readonly unversionedRisks?: readonly string[];
}

export interface ApiVersion {
  /** Turns its base into the version's document. It is JSON: a list of paths, each with its new value, or with none to delete it. */
  readonly openApiPatch: string;
  /** The version whose document is the base of the patch. By default the base is `openApi`. */
  readonly openApiBase?: number;
  readonly textFields?: ApiDefinition["textFields"];
  readonly listFields?: Readonly<Record<string, readonly ListField[]>>;
}

/** @internal */
export interface AnswerWriter {
  write(message: Message): string;
  /** Whether the message has fields that only older versions show. */
  readonly hidesFields: boolean;
}

/** A field of a query that is a list. */
export interface ListField {
  readonly name: string;
  /** Whether an item is a string in JSON. */
  readonly hasTexts: boolean;
  /** A required list is empty if the URL has no item of it. */
  readonly isRequired: boolean;
}

/** Writes and reads the JSON of one family's messages. */
export interface FamilyJson {
  toJson(message: never): string;
  /** @internal */
  toJson(message: never, options: { readonly view: JsonView | undefined }): string;
  fromJsonValue(json: unknown, options: Omit<JsonOptions, keyof JsonLimits>): Message;
}
