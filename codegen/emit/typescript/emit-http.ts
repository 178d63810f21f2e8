import { commentText } from "../../model/documentation.ts";
import type { Model } from "../../model/model.ts";
import { answeringFamilies, familyNamed, serviceOf } from "../../model/service-model.ts";
import { openApiDocument } from "../../openapi/document.ts";
import { MessageSchemas } from "../../openapi/message-schemas.ts";
import { type UrlField, urlFieldsOf } from "../../openapi/url-parameters.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { printSourceFile } from "./source-file.ts";

/** Emits `http.ts` for a schema that describes a service: the `api` for `runService` and `httpApi`. */
export function emitHttp(model: Model, options: GenerateOptions): readonly GeneratedFile[] {
  const calls = serviceOf(model) ?? [];
  if (calls.length === 0) return [];
  const families = [...new Set(calls.flatMap(({ kind }) => [kind, answeringFamilies[kind]]))];
  const codecs = families.map((name) => {
    const typeName = familyNamed(model, name)?.typeName ?? "";
    return { name, value: `json.${typeName.charAt(0).toLowerCase()}${typeName.slice(1)}Json` };
  });
  const schemas = new MessageSchemas(model, calls);
  const queries = calls
    .filter(({ kind }) => kind === "query")
    .map(({ ask }) => ({ name: ask.name, fields: urlFieldsOf(schemas, ask) }));
  const byQuery = (of: (fields: readonly UrlField[]) => unknown) =>
    queries.map(({ name, fields }) => `    ${name}: ${JSON.stringify(of(fields))},`);
  const textFields = byQuery((fields) => fields.filter(({ isText, list }) => isText && !list).map(({ name }) => name));
  const listFields = byQuery((fields) =>
    fields.filter(({ list }) => list).map(({ name, isText, isRequired }) => ({ name, hasTexts: isText, isRequired })),
  );
  const statements = [
    `import * as json from "./json${options.importExtension}";`,
    `import { definition } from "./service${options.importExtension}";`,
    "",
    commentText("Describes the service's HTTP API, for the option `api` of `runService` and of `httpApi`."),
    "export const api: {",
    "  readonly definition: typeof definition;",
    "  readonly json: {",
    ...codecs.map(({ name, value }) => `    readonly ${name}: typeof ${value};`),
    "  };",
    "  readonly textFields: Readonly<Record<string, readonly string[]>>;",
    "  readonly listFields: Readonly<Record<string, readonly { name: string; hasTexts: boolean; isRequired: boolean }[]>>;",
    "  readonly openApi: string;",
    "} = {",
    "  definition,",
    "  json: {",
    ...codecs.map(({ name, value }) => `    ${name}: ${value},`),
    "  },",
    "  textFields: {",
    ...textFields,
    "  },",
    "  listFields: {",
    ...listFields,
    "  },",
    `  openApi: ${JSON.stringify(JSON.stringify(openApiDocument(model, calls)))},`,
    "};",
  ];
  return [{ name: "http.ts", text: printSourceFile(statements, options) }];
}
