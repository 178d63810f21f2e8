/**
 * Prints the functions that find a property which the encoder of a row or a job has ignored. They run for each write, so each
 * type gets its own. A client interprets the same data instead, because that makes a smaller bundle.
 */
import { recordsOf } from "../../../json/records.ts";
import type { Model } from "../../../model/model.ts";
import { callsOf, familyNamed } from "../../../model/service-model.ts";
import { propertiesOf } from "../../../plan/fields.ts";
import type { SchemaDocument } from "../../../schema/document.ts";
import { type KnownContent, knownFields } from "./known-fields.ts";

/** The families whose messages a handler writes into the state. */
export const WRITTEN_FAMILIES: readonly string[] = ["row", "work"];

/** Declares `unknownIn…` for each of those families, and for each type in them. */
export function writeChecks(model: Model, document: SchemaDocument): readonly string[] {
  const families = WRITTEN_FAMILIES.flatMap((name) => familyNamed(model, name) ?? []);
  const types = new Map(families.flatMap((family) => Object.entries(knownFields(model, family))));
  if (types.size === 0) return [];
  return [
    ...lossTest(model, document),
    ...[...types].flatMap(([name, content]) => searchFunction(`unknownIn${name}`, content)),
  ];
}

/**
 * Handlers spread calls and rows, which have properties that the author cannot or need not take out: the `type` of a message, and
 * in the short form the removed fields, which old callers and old rows still have. The sources of a conversion never get that far.
 */
function lossTest(model: Model, { shortForm }: SchemaDocument): readonly string[] {
  const messages = callsOf(model).flatMap(({ ask, answers, refusals }) => [ask, ...answers, ...refusals]);
  const removed = (shortForm ? recordsOf(model.all) : [])
    .flatMap(({ step }) => propertiesOf(step))
    .filter((part) => part.removed !== undefined && (!part.isAbsentElsewhere || part.isIgnorable));
  const setOf = (all: readonly { readonly name?: string | undefined }[]) =>
    `new Set<unknown>(${JSON.stringify([...new Set(all.map(({ name }) => name))])})`;
  return [
    `const messageNames = ${setOf(messages)};`,
    `const removedFields = ${setOf(removed)};`,
    "",
    "function isLost(record: unknown, key: string): boolean {",
    "  const value: unknown = Object.hasOwn(record as object, key) ? (record as Fields)[key] : undefined;",
    '  return value !== undefined && !removedFields.has(key) && !(key === "type" && messageNames.has(value));',
    "}",
    "",
    "type Fields = { readonly [key: string]: unknown };",
    "",
  ];
}

function searchFunction(name: string, content: KnownContent): readonly string[] {
  const declared = (body: readonly string[]) => [
    `function ${name}(value: unknown): string | undefined {`,
    ...body.map((line) => `  ${line}`),
    "}",
    "",
  ];
  if (typeof content === "string" || "items" in content) return declared([`return ${search(content, "value")};`]);
  if ("fields" in content) return declared(fieldLoop(content.fields));
  const cases = Object.entries(content.cases);
  return [
    ...declared([
      'switch ((value as Fields | undefined)?.["type"]) {',
      ...cases.map(([type]) => `  case "${type}": return ${name}_${type}(value);`),
      "  default: return undefined;",
      "}",
    ]),
    ...cases.flatMap(([type, record]) => searchFunction(`${name}_${type}`, record)),
  ];
}

function fieldLoop(fields: Readonly<Record<string, KnownContent | null>>): readonly string[] {
  const cases = Object.entries(fields).map(([field, content]) =>
    content === null
      ? `    case "${field}": continue;`
      : `    case "${field}": path = ${search(content, "(value as Fields)[key]")}; break;`,
  );
  return [
    "for (const key in value as Fields) {",
    "  let path: string | undefined;",
    "  switch (key) {",
    ...cases,
    '    default: if (isLost(value, key)) path = "";',
    "  }",
    '  if (path !== undefined) return "." + key + path;',
    "}",
    "return undefined;",
  ];
}

function search(content: KnownContent, value: string): string {
  if (typeof content === "string") return `unknownIn${content}(${value})`;
  // A record or a union always has a name, so this is a list or a map.
  const { items } = content as { readonly items: KnownContent };
  const inner = typeof items === "string" ? `unknownIn${items}` : `(item) => ${search(items, "item")}`;
  return `hawser.unknownInItems(${value}, ${inner})`;
}
