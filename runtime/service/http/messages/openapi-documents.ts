import type { CheckedHttpApiOptions } from "../options.ts";

/**
 * The OpenAPI documents that an API serves. They add what the generator cannot know: where the API is served, and whether
 * callers need tokens.
 */
export class OpenApiDocuments {
  readonly #options: CheckedHttpApiOptions;
  readonly #made = new Map<number | undefined, Uint8Array>();

  constructor(options: CheckedHttpApiOptions) {
    this.#options = options;
  }

  /** `undefined`: the document of the paths without a version. */
  of(named: number | undefined): Uint8Array {
    const bytes = this.#made.get(named) ?? Buffer.from(JSON.stringify(this.#document(named)));
    this.#made.set(named, bytes);
    return bytes;
  }

  /** The edits that turn `api.openApi` into the document of a version. */
  #editsFor(version: number | undefined): readonly (readonly [path: string[], value?: unknown])[] {
    const own = version === undefined ? undefined : this.#options.api.versions?.[version];
    return own === undefined ? [] : [...this.#editsFor(own.openApiBase), ...JSON.parse(own.openApiPatch)];
  }

  #document(named: number | undefined): object {
    const { api, basePath, user, jsonVersion } = this.#options;
    const document = JSON.parse(api.openApi);
    for (const [path, ...value] of this.#editsFor(named ?? jsonVersion)) {
      const parent = path.slice(0, -1).reduce((outer, key) => outer[key], document);
      if (value.length === 0) delete parent[path.at(-1) ?? ""];
      else parent[path.at(-1) ?? ""] = value[0];
    }
    const security = user === undefined ? [] : [{ bearer: [] }];
    const infix = named === undefined ? "" : `v${named}/`;
    const paths = Object.entries(document.paths).map(([path, item]) => [path.replace(/^\/\w+\//, `$&${infix}`), item]);
    return { ...document, paths: Object.fromEntries(paths), security, servers: [{ url: basePath || "/" }] };
  }
}
