import { Problem } from "../problem.ts";
import { looksLikeKey } from "./headers.ts";

/**
 * Refuses the URL parameters that a caller probably meant as arguments, on routes that read only their body. Other parameters,
 * such as `_` or `utm_source`, come from libraries and links, and are ignored.
 */
export class StrayParameters {
  readonly #openApi: string;
  #fields: ReadonlyMap<string, ReadonlySet<string>> | undefined;

  constructor(openApi: string) {
    this.#openApi = openApi;
  }

  /** `template`: the route's path in the OpenAPI document. Throws a `Problem`. */
  check(target: string, template: string): void {
    const start = target.indexOf("?");
    if (start === -1) return;
    this.#fields ??= fieldsOfBodies(JSON.parse(this.#openApi));
    const fields = this.#fields.get(template);
    if (fields === undefined) return;
    for (const field of new URLSearchParams(target.slice(start)).keys()) {
      const refuse = (advice: string) =>
        new Problem(400, "ERR_BAD_REQUEST", `this route reads no parameters: ${advice}`, { field });
      if (fields.has(field.toLowerCase().replace(/[.[].*/s, ""))) throw refuse("put the fields into the body");
      if (looksLikeKey(field.toLowerCase())) throw refuse("send the key in the header Idempotency-Key");
    }
  }
}

/** The names of the fields in lower case, for each path that has a body. */
function fieldsOfBodies({ paths, components }: Document): ReadonlyMap<string, ReadonlySet<string>> {
  const namesIn = ({ $ref, properties = {}, oneOf = [], anyOf = [], allOf = [] }: Schema = {}): string[] => [
    ...Object.keys(properties).map((name) => name.toLowerCase()),
    ...($ref === undefined ? [] : namesIn(components.schemas[$ref.slice($ref.lastIndexOf("/") + 1)])),
    ...[...oneOf, ...anyOf, ...allOf].flatMap(namesIn),
  ];
  const fields = new Map<string, ReadonlySet<string>>();
  for (const [path, { post }] of Object.entries(paths)) {
    if (post?.requestBody !== undefined)
      fields.set(path, new Set(namesIn(post.requestBody.content["application/json"]?.schema)));
  }
  return fields;
}

/** `fieldsOfBodies` reads only these parts of an OpenAPI document, because it needs only the names of fields. */
interface Document {
  readonly paths: Record<string, { post?: { requestBody?: { content: Record<string, { schema?: Schema }> } } }>;
  readonly components: { readonly schemas: Record<string, Schema> };
}

interface Schema {
  readonly $ref?: string;
  readonly properties?: object;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
}
