/**
 * Prints the functions that find a property which the encoder of a row or a job has ignored. They run for each write, so each
 * type gets its own. A client interprets the same data instead, because that makes a smaller bundle.
 */
import { recordsOf } from "../../../json/records.ts";
import type { Model, Part } from "../../../model/model.ts";
import { callsOf, familyNamed } from "../../../model/service-model.ts";
import { propertiesOf } from "../../../plan/fields.ts";
import type { SchemaDocument } from "../../../schema/document.ts";
import { type KnownContent, knownFields } from "./known-fields.ts";

/** The families whose messages a handler writes into the state. */
export const WRITTEN_FAMILIES: readonly string[] = ["row", "work"];

/** Declares `unknownIn…` for each of those families, and for each type in them. */
export function writeChecks(model: Model, document: SchemaDocument): readonly string[] {
  const families = WRITTEN_FAMILIES.flatMap((name) => familyNamed(model, name) ?? []);
  const isKnown = (part: Part) => !isRemoved(part, document);
  const types = new Map(families.flatMap((family) => Object.entries(knownFields(model, family, isKnown))));
  if (types.size === 0) return [];
  return [
    ...lossTest(model, document),
    ...[...types].flatMap(([name, content]) => searchFunction(`unknownIn${name}`, content)),
  ];
}

/** The encoder refuses the sources of a conversion itself. */
function isRemoved({ removed, isAbsentElsewhere, isIgnorable }: Part, { shortForm }: SchemaDocument): boolean {
  return shortForm !== undefined && removed !== undefined && (!isAbsentElsewhere || isIgnorable === true);
}

/**
 * Handlers spread calls and rows, which have properties that the author cannot or need not take out: the `type` of a message, and
 * the fields of a release's old rows and callers until that release is active.
 */
function lossTest(model: Model, document: SchemaDocument): readonly string[] {
  const messages = callsOf(model).flatMap(({ ask, answers, refusals }) => [ask, ...answers, ...refusals]);
  const removed = recordsOf(model.all)
    .flatMap(({ step }) => propertiesOf(step))
    .filter((part) => isRemoved(part, document));
  const releases = [...Map.groupBy(removed, ({ name }) => name)].map(
    ([name, parts]) => `["${name}", ${Math.max(...parts.map((part) => part.removed as number))}]`,
  );
  return [
    `const messageNames = new Set<unknown>(${JSON.stringify([...new Set(messages.map(({ name }) => name))])});`,
    `const removedIn = new Map<string, number>([${releases.join(", ")}]);`,
    "",
    "function isLost(record: unknown, key: string, version: number): boolean {",
    "  const value: unknown = Object.hasOwn(record as object, key) ? (record as Fields)[key] : undefined;",
    '  if (value === undefined || (key === "type" && messageNames.has(value))) return false;',
    "  const release = removedIn.get(key);",
    "  return release === undefined || release <= Math.min(version, hawser.removedUpTo());",
    "}",
    "",
    "type Fields = { readonly [key: string]: unknown };",
    "",
  ];
}

function searchFunction(name: string, content: KnownContent): readonly string[] {
  const declared = (body: readonly string[]) => [
    `function ${name}(value: unknown, version: number): string | undefined {`,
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
      ...cases.map(([type]) => `  case "${type}": return ${name}_${type}(value, version);`),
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
    '    default: if (isLost(value, key, version)) path = "";',
    "  }",
    '  if (path !== undefined) return "." + key + path;',
    "}",
    "return undefined;",
  ];
}

function search(content: KnownContent, value: string): string {
  if (typeof content === "string") return `unknownIn${content}(${value}, version)`;
  // A record or a union always has a name, so this is a list or a map.
  const { items } = content as { readonly items: KnownContent };
  const inner = typeof items === "string" ? `unknownIn${items}` : `(item) => ${search(items, "item")}`;
  return `hawser.unknownInItems(${value}, version, ${inner})`;
}
