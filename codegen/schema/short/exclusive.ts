/** Decides which releases cannot run beside the code of the release before. */
import { type FieldDefinitions, fieldDefinition, type SchemaDocument } from "../document.ts";
import { usesIn } from "./uses.ts";

/** Why the newest release's code can give a call another outcome than its predecessor's; `undefined` if it cannot. */
export function whyExclusive({ versions, shortForm }: SchemaDocument): string | undefined {
  const release = Math.max(...Object.keys(versions ?? {}).map(Number));
  const migrations = Object.values(shortForm?.migrations ?? {});
  if (migrations.some(({ since, replacesData }) => since === release && replacesData))
    return "Until its migrations have run, its code refuses calls that the old code applies.";
  return undefined;
}

/**
 * Marks the migrations of a new release that removes what they may read. The history keeps the mark. So releases of 0.3.0
 * have none, and their logs, which do not say whose code has written them, still replay.
 */
export function withReplacingMigrations(document: SchemaDocument, release: number): SchemaDocument {
  const { shortForm } = document;
  const added = Object.entries(shortForm?.migrations ?? {}).filter(([, { since }]) => since === release);
  if (shortForm === undefined || added.length === 0) return document;
  const movesRows = added.some(([, { table }]) => document.tables?.[table]?.removed === release);
  if (!movesRows && !removesStoredField(document, release)) return document;
  const marked = Object.fromEntries(
    added.map(([name, migration]) => [name, { ...migration, replacesData: true as const }]),
  );
  return { ...document, shortForm: { ...shortForm, migrations: { ...shortForm.migrations, ...marked } } };
}

function removesStoredField(document: SchemaDocument, release: number): boolean {
  const useOf = usesIn(document);
  const losesField = (fields: FieldDefinitions = {}) =>
    Object.values(fields).some((field) => fieldDefinition(field).removed === release);
  return Object.entries(document.types ?? {}).some(([name, type]) => {
    if (useOf(name).tables.size === 0) return false;
    if ("struct" in type) return losesField(type.struct);
    return "cases" in type && Object.values(type.cases).some(({ fields }) => losesField(fields));
  });
}
