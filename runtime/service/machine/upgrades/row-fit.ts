import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { BatchPauses } from "../../../shared/shell/time-slice.ts";
import { WireError } from "../../../wire/wire-error.ts";
import { ConversionError } from "../conversions/conversion-error.ts";
import { existsIn, type FamilyCodec } from "../definition.ts";
import type { UniqueIndex } from "../indexes/unique-index.ts";
import { isSameValue } from "../messages/same-value.ts";
import { isLossless } from "../messages/service-messages.ts";
import { checkRowLength } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import { keyPartsOf, type Row, rowIn, type StoredTable } from "../tables/stored-table.ts";
import { shown } from "./findings.ts";

/** The version of the schema that rows are to be written in. */
export interface RowTarget {
  readonly version: number;
  /** The active version. */
  readonly from: number;
  readonly acceptsLoss: boolean;
}

/** Returns by how many bytes a row grows in the target's version, or why that version cannot hold the row. */
export function fitOf(table: StoredTable, text: RowText, { version, from, acceptsLoss }: RowTarget): number | string {
  const stored = table.decodeStored(text);
  if (stored.version === version) return 0;
  const row = rowIn(stored.message);
  try {
    const bytes = table.encode(rewrittenRow(table, stored, version), version);
    checkRowLength(table, bytes);
    // In an upgrade the schema itself says that a removed field may be dropped.
    const mayLose = stored.version < version || acceptsLoss;
    const lost =
      mayLose || isLossless(table.codec, bytes, stored) ? undefined : lostField(row, table.decodeBytes(bytes));
    return lost === undefined ? bytes.length - text.length : `its ${lost} would be lost; ${ACCEPT_LOSS}`;
  } catch (error) {
    return reasonOfMisfit(error, version < from);
  }
}

/** `error`: what the rewriting of a row has thrown. */
export function reasonOfMisfit(error: unknown, isRollback: boolean): string {
  if (error instanceof ConversionError) return error.reason;
  const hasCure = isRollback && error instanceof WireError;
  return textOfThrown(error) + (hasCure ? "; start the newer code, and repair or delete such rows first" : "");
}

/** The row that a rewrite stores in `version`. A rollback has no choice here: its leader has asked about any loss. */
export function rewrittenRow({ codec }: StoredTable, stored: ReturnType<FamilyCodec["decode"]>, version: number): Row {
  const nearest = stored.version > version ? codec.nearest?.(stored.message, version) : undefined;
  return rowIn(nearest ?? stored.message);
}

/** Describes why a row with this `fit` cannot be in the target's version; `undefined` if it can. */
export function misfitOf(
  table: StoredTable,
  text: RowText,
  fit: number | string,
  { version, from }: RowTarget,
): (() => string) | undefined {
  const isBroken = (unique: UniqueIndex) =>
    unique.holdsIn(version) && !unique.holdsIn(from) && unique.isBrokenBy(table.decode(text));
  const problem = typeof fit === "string" ? fit : table.uniques.find(isBroken)?.error.message;
  if (problem === undefined) return undefined;
  return () => `${rowName(table, table.decode(text))} does not fit version ${version} of the schema: ${problem}`;
}

/** Describes the rows that are not stored in this version; `undefined` if there are none. It reads at most a batch. */
export function outdatedRows(table: StoredTable, version: number, advice: string): string | undefined {
  const isOutdated = (stored: number) => stored !== version || !existsIn(version, table.definition);
  const outdated = [...table.versions.counts].filter(([stored]) => isOutdated(stored));
  if (outdated[0] === undefined) return undefined;
  let subject = `a row of ${table.definition.name} is still in version ${outdated[0][0]}`;
  let rowsRead = 0;
  table.rows.tree.visit({ low: table.rows.tree.size > ROWS_PER_TURN ? table.leftBehind : undefined }, (_, text) => {
    const stored = table.versionOf(text);
    if (!isOutdated(stored)) return ++rowsRead < ROWS_PER_TURN;
    subject = `${rowName(table, table.decode(text))} is still in version ${stored}`;
    return false;
  });
  const others = outdated.reduce((sum, [, count]) => sum + count, -1);
  return `${subject} of the schema: ${advice}${others > 0 ? ` (and ${others} more)` : ""}`;
}

/** Names a row in a message. */
export function rowName({ definition }: Pick<StoredTable, "definition">, row: Row): string {
  return `the row ${shown(keyPartsOf(definition, row))} of ${definition.name}`;
}

/** Like `rowName`, for a row that a conversion may refuse. */
export function storedRowName(table: StoredTable, text: RowText): string {
  return rowName(table, rowIn(table.decodeStored(text, table.codec.unconverted).message));
}

/** Visits the rows that the table has now, and yields to the event loop meanwhile. */
export async function visitRows({ rows }: StoredTable, visit: (text: RowText, key: TreeKey) => void): Promise<void> {
  let count = 0;
  const pauses = new BatchPauses();
  for (const [key, text] of rows.tree.walk()) {
    visit(text, key);
    count += 1;
    if (count % ROWS_PER_TURN === 0) await pauses.afterBatch();
  }
}

function lostField(row: Row, kept: Row): string | undefined {
  const changed = Object.keys(row).filter((name) => !isSameValue(row[name], kept[name]));
  // An absent field with `when` also differs, because the older version gives its default. So a field with a value comes first.
  return changed.find((name) => row[name] !== undefined) ?? changed[0];
}

export const ACCEPT_LOSS = "to accept this loss, add --accept-loss";

const ROWS_PER_TURN = 2_000;
