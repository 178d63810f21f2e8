import { isDeepStrictEqual } from "node:util";
import { commentText } from "../../model/documentation.ts";
import type { Model } from "../../model/model.ts";
import { answeringFamilies, callsOf, familyNamed, serviceOf } from "../../model/service-model.ts";
import { openApiDocument } from "../../openapi/document.ts";
import { MessageSchemas } from "../../openapi/message-schemas.ts";
import { unversionedRisks } from "../../openapi/unversioned-risks.ts";
import { type UrlField, urlFieldsOf } from "../../openapi/url-parameters.ts";
import { modelOfVersion, openApiOfVersion, patchBetween } from "../../openapi/versions.ts";
import type { SchemaDocument } from "../../schema/document.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { printJsonWriters } from "./emit-json-writers.ts";
import { printSourceFile } from "./source-file.ts";

/** Emits `http.ts` for a schema that describes a service: the `api` for `runService` and `httpApi`. */
export function emitHttp(model: Model, options: GenerateOptions, schema: SchemaDocument): readonly GeneratedFile[] {
  const calls = serviceOf(model) ?? [];
  if (calls.length === 0) return [];
  const families = [...new Set(calls.flatMap(({ kind }) => [kind, answeringFamilies[kind]]))];
  const codecs = families.map((name) => {
    const typeName = familyNamed(model, name)?.typeName ?? "";
    return { name, value: `json.${typeName.charAt(0).toLowerCase()}${typeName.slice(1)}Json` };
  });
  const answers = ["result", "queryResult"].flatMap((name) => familyNamed(model, name) ?? []);
  const writers = printJsonWriters(model, answers);
  const schemas = new MessageSchemas(model, calls);
  const usual = urlFields(model, schemas);
  const openApi = JSON.stringify(openApiDocument(model, calls, schemas));
  const versions = versionLines(model, schema, openApi, usual);
  const byQuery = (fields: object) =>
    Object.entries(fields).map(([name, own]) => `    ${name}: ${JSON.stringify(own)},`);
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
    "  readonly writers?: Readonly<",
    "    Record<string, Readonly<Record<string, { write(message: unknown): string; hidesFields: boolean }>>>",
    "  >;",
    "  readonly textFields: Readonly<Record<string, readonly string[]>>;",
    "  readonly listFields: Readonly<Record<string, readonly { name: string; hasTexts: boolean; isRequired: boolean }[]>>;",
    "  readonly openApi: string;",
    "  readonly versions?: Readonly<",
    '    Record<number, { openApiPatch: string; openApiBase?: number } & Partial<Pick<typeof api, "textFields" | "listFields">>>',
    "  >;",
    "  readonly unversionedRisks?: readonly string[];",
    "} = {",
    "  definition,",
    "  json: {",
    ...codecs.map(({ name, value }) => `    ${name}: ${value},`),
    "  },",
    "  writers: {",
    ...[...writers.entries].flatMap(([{ name }, lines]) => [
      `    ${name}: {`,
      ...lines.map((line) => `      ${line}`),
      "    },",
    ]),
    "  },",
    "  textFields: {",
    ...byQuery(usual.textFields),
    "  },",
    "  listFields: {",
    ...byQuery(usual.listFields),
    "  },",
    `  openApi: ${JSON.stringify(openApi)},`,
    "  versions: {",
    ...versions,
    "  },",
    `  unversionedRisks: ${JSON.stringify(unversionedRisks(model, calls))},`,
    "};",
    ...writers.functions,
  ];
  return [{ name: "http.ts", text: printSourceFile(statements, options) }];
}

/** The entries of `api.versions`. Each document is a patch of the next one, so that a change is printed once. */
function versionLines(model: Model, schema: SchemaDocument, openApi: string, usual: UrlFields): readonly string[] {
  const versions = model.versions.map(({ number }) => {
    const own = modelOfVersion(model, schema, number);
    const schemas = new MessageSchemas(own, callsOf(own));
    const otherFields = Object.entries(urlFields(own, schemas, (name) => todaysQuery(model, name))).filter(
      ([key, fields]) => !isDeepStrictEqual(fields, Reflect.get(usual, key)),
    );
    return { number, otherFields, document: openApiOfVersion(own, schemas) };
  });
  return versions.map(({ number, otherFields, document }, index) => {
    const next = versions[index + 1];
    const openApiPatch = JSON.stringify(patchBetween(next?.document ?? JSON.parse(openApi), document));
    const entry = { openApiPatch, openApiBase: next?.number, ...Object.fromEntries(otherFields) };
    return `    ${number}: ${JSON.stringify(entry)},`;
  });
}

function todaysQuery({ formerNames }: Model, name: string): string {
  const renamed = Object.entries(formerNames?.["query"] ?? {});
  return renamed.find(([, names]) => names.some((one) => one.name === name))?.[0] ?? name;
}

/** For each query, the fields whose values a URL writes in a special way. */
interface UrlFields {
  readonly textFields: object;
  readonly listFields: object;
}

function urlFields(model: Model, schemas: MessageSchemas, nameOf = (name: string) => name): UrlFields {
  const calls = callsOf(model);
  const byQuery = (of: (fields: readonly UrlField[]) => unknown) =>
    Object.fromEntries(
      calls.filter(({ kind }) => kind === "query").map(({ ask }) => [nameOf(ask.name), of(urlFieldsOf(schemas, ask))]),
    );
  return {
    textFields: byQuery((fields) => fields.filter(({ isText, list }) => isText && !list).map(({ name }) => name)),
    listFields: byQuery((fields) =>
      fields.filter(({ list }) => list).map(({ name, isText, isRequired }) => ({ name, hasTexts: isText, isRequired })),
    ),
  };
}
