/** The error of a call that uses a table while a migration has it. The call has changed nothing, and may be repeated. */
export function closedTableError(table: string): Error {
  return new Error(`the table ${table}${CLOSED}`);
}

/** A refusal is only a text in the log and on the wire. */
export function isClosedTable(refusal: string): boolean {
  return refusal.endsWith(CLOSED);
}

/** How soon a client should ask again. */
export const closedRetryMs = 250;

const CLOSED = " is being migrated: try again later";
