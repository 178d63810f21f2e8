import { camelCase, pascalCase } from "../model/naming.ts";
import type { MessageDefinition, SchemaDocument } from "./document.ts";

/** The family whose messages hold the rows of tables. */
export const rowFamily = "row";

/** The message that holds a row of a table, in its field `row`. */
export function rowMessageOf(table: string): string {
  return `RowOf${pascalCase(table)}`;
}

/**
 * Adds a message for each table. A stored row is then an ordinary frame: it has its version, every language can read it,
 * and the rules for tags, versions and locks apply to it. If the author has a family `row`, that family is left in place,
 * and rule D001 refuses it.
 */
export function withRowMessages(document: SchemaDocument): SchemaDocument {
  const { tables = {}, messages, types } = document;
  if (Object.keys(tables).length === 0 || Object.hasOwn(messages, rowFamily)) return document;
  const rows = Object.entries(tables).map(([name, { tag, row, since, removed }]): [string, MessageDefinition] => {
    const first = since ?? (Object.hasOwn(types, row) ? types[row]?.since : undefined);
    const lifetime = {
      ...(first === undefined ? {} : { since: first }),
      ...(removed === undefined ? {} : { removed }),
    };
    return [rowMessageOf(name), { tag, ...lifetime, doc: `A stored row of the table \`${name}\`.`, fields: { row } }];
  });
  return { ...document, messages: { ...messages, [rowFamily]: Object.fromEntries(rows) } };
}

/** Converts a pointer into the messages of `withRowMessages` to one into the table that the author wrote. */
export function pointerInTables(pointer: string): string {
  return pointer.replace(/^\/messages\/row(?=\/|$)(?:\/RowOf(\w+)(?:\/fields(?=\/))?)?/, (_, table?: string) =>
    table === undefined ? "/tables" : `/tables/${camelCase(table)}`,
  );
}
