import { decodeOrderMessage, encodeOrderMessage } from "../../../../generated/tables/codec.ts";
import type { OrderMessage, RowChange } from "../../../../generated/tables/messages.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import { entryRefusedError } from "../../../protocol/replicated/state-machine-event.ts";
import { isInRefusedEntry } from "../../../protocol/replicated/system-calls.ts";
import {
  type AdminCommand,
  AdminCommandError,
  type CheckedRows,
  type EncodedAdminCommand,
  type RowOrder,
  type RowsCommand,
} from "../../../protocol/replicated/system-port.ts";
import { limits as sharedLimits } from "../../../protocol/shared/limits.ts";
import { lockedTableError } from "../../../protocol/shared/locked-tables.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { existsIn, type FamilyCodec } from "../definition.ts";
import { DuplicateError } from "../indexes/unique-index.ts";
import { stateJsonOf } from "../inspection/state-json.ts";
import { isSameValue } from "../messages/same-value.ts";
import { bytesOf } from "../tables/row-text.ts";
import { keyPartsOf, type Row, rowIn, type StoredTable } from "../tables/stored-table.ts";
import { keyInJson, keyOfJson } from "../transactions/timer-names.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { fieldsLost, versionsFrom } from "../upgrades/lost-fields.ts";
import { differencesOf, pathLostIn } from "../upgrades/row-differences.ts";
import { rowName } from "../upgrades/row-fit.ts";
import { type ConvertedPut, holderOf, idsIn, RowImport } from "./row-imports.ts";
import type { SystemRules } from "./system-rules.ts";

/** See `SystemPort.encode`. */
export function encodeAdminCommand(calls: Transactions, order: AdminCommand, version: number): EncodedAdminCommand {
  return refusing(undefined, () => {
    if (order.type !== "ChangeRows") return { payload: payloadOf(order), addedCount: 0, ids: [] };
    const { changes, rows, table, addedCount } = changesOf(calls, order, version);
    // Repairing a row adds no new key, so no ids need to be skipped.
    const isRepair = order.changes.some((change) => "put" in change && change.was !== undefined);
    const ids = isRepair ? [] : rows.flatMap((row) => idsIn(table, row));
    return { payload: payloadOf({ type: "ChangeRows", changes, onlyNew: order.onlyNew }), addedCount, ids };
  });
}

/** See `SystemPort.check`. */
export function checkRows(
  calls: Transactions,
  order: RowsCommand,
  version: number,
  absent: readonly string[],
): CheckedRows {
  return refusing(undefined, () => {
    const { changes, rows, puts, rowImport } = changesOf(calls, order, version);
    payloadOf({ type: "ChangeRows", changes, onlyNew: order.onlyNew });
    const json = stateJsonOf(calls.code.definition);
    const factsOf = (row: Row, { absentFields }: ConvertedPut) =>
      rowImport.factsOf(row, order.onlyNew ? [] : absentFields(absent), json);
    return {
      rows: rows.map((row, position) => refusing(position, () => factsOf(row, puts[position] as ConvertedPut))),
      earlierSteps: rowImport.earlierSteps,
    };
  });
}

/** See `SystemPort.applyAdminCommand`. */
export function applyAdminCommand(
  calls: Transactions,
  system: SystemRules,
  payload: Uint8Array,
  context: ApplyContext,
): number {
  let changed = 0;
  const each = <Item>(items: readonly Item[], change: (item: Item) => boolean) => {
    for (const [position, item] of items.entries()) if (refusing(position, () => change(item))) changed += 1;
  };
  refusing(undefined, () => {
    if (isInRefusedEntry(context)) throw entryRefusedError(context.index);
    const order = decodeOrderMessage(payload).message;
    calls.run(context, () => {
      if (order.type === "ChangeRows") each(order.changes, (change) => changeRow(calls, system, change, order.onlyNew));
      else if (order.type === "ChangeJobs")
        each(order.workIds, (workId) => system.jobs.applyAdminCommand(order.action, workId));
      else if (order.type === "ChangeTimers")
        each(order.names, (name) => system.timers.applyAdminCommand(order.action, name));
      else system.timers.putZone(order.zone, order.rules);
    });
  });
  return changed;
}

function payloadOf(message: OrderMessage): Uint8Array {
  const payload = encodeOrderMessage(message, message.type === "ChangeJobs" && message.action === "Split" ? 3 : 2);
  if (payload.length <= sharedLimits.payloadBytesMax) return payload;
  throw new AdminCommandError(
    `the admin command is ${payload.length} bytes, the limit is ${sharedLimits.payloadBytesMax}: split it`,
  );
}

/** `rows` are those of the puts as they will be stored, because encoding can change a value. */
function changesOf(calls: Transactions, order: RowsCommand, version: number) {
  const table = calls.database.table(order.table);
  const rowImport = new RowImport(calls, table, version);
  const schemaVersion = versionOfRows(calls, table, version);
  const versions = calls.system.migrations.rowVersions();
  const encode = (row: object) =>
    encodeLossless(
      calls,
      table,
      row as Row,
      versions?.stored(table, row as Row, { database: calls.database, context: undefined }) ?? schemaVersion,
    );
  const deletion = (key: readonly unknown[]): RowChange => {
    return { type: "Delete", table: table.definition.tag, key: keyInJson(table.rows.keys, key) };
  };
  const rows: Row[] = [];
  const puts: ConvertedPut[] = [];
  const changeOf = (change: RowOrder): RowChange => {
    if (!("put" in change)) return deletion(change.delete);
    const converted = rowImport.converted(change);
    const row = encode(converted.put);
    puts.push(converted);
    rows.push(table.decodeBytes(row));
    return { type: "Put", row, was: converted.was && encode(converted.was) };
  };
  const own = order.changes.map((change, position) => refusing(position, () => changeOf(change)));
  const replacesAll = !order.onlyNew && own.every((change) => change.type === "Put" && change.was === undefined);
  const conflictingRows = replacesAll ? rowImport.conflictingRows(rows) : [];
  const added = conflictingRows.map((row) => deletion(keyPartsOf(table.definition, row)));
  // Pins each put to the stored row, because a timer retries a stalled migration and may convert the row just before
  // this command is applied.
  const pinned = (change: RowChange, position: number): RowChange => {
    const stored = table.rows.tree.get(table.keyOf(rows[position] as Row));
    return change.type === "Put" && stored !== undefined ? { ...change, was: bytesOf(stored) } : change;
  };
  const changes = replacesAll && table.isClosed && added.length === 0 ? own.map(pinned) : [...added, ...own];
  return { table, rowImport, rows, puts, changes, addedCount: added.length };
}

/**
 * Encodes a row, and throws if that loses a value. The codec drops `ignorable` fields that the version lacks, such as
 * those of an export from before a migration.
 */
function encodeLossless(
  { code: { definition } }: Transactions,
  table: StoredTable,
  row: Row,
  version: number,
): Uint8Array {
  const bytes = table.encode(row, version);
  const lacking = fieldsLost(definition, table.definition, version, definition.versions);
  if (lacking.length === 0) return bytes;
  const lost = pathLostIn(version, lacking, differencesOf(definition, table.definition, row, table.decodeBytes(bytes)));
  if (lost === undefined) return bytes;
  throw new Error(
    `${rowName(table, row)} would lose its ${lost}, because version ${version} of the schema has no place for it: convert the field, or leave it out`,
  );
}

/**
 * The schema version for an operator's rows: the nearest one that has the table. This matters when a migration has stalled
 * at a row of a removed table, because the operator must then fix that row.
 */
function versionOfRows({ code, system }: Transactions, { definition }: StoredTable, version: number): number {
  const own = code.schemaVersionOf(version);
  const from = code.schemaVersionOf(system.migrations.present?.from ?? version);
  return versionsFrom(code.definition, own, from).find((one) => existsIn(one, definition)) ?? own;
}

/** Returns false if the row stays as it is. */
function changeRow(calls: Transactions, system: SystemRules, change: RowChange, onlyNew: boolean): boolean {
  const { database, code, context, schemaVersion } = calls;
  const open = (table: StoredTable | undefined): StoredTable => {
    if (table === undefined) throw new Error("this code lacks the table");
    // A locked table accepts repairs only while its migration has stalled, and not during an undo, which would
    // overwrite them.
    const isUndoing = system.migrations.present?.step.type === "Undo";
    if (table.isClosed && (!system.isStalled || isUndoing)) throw lockedTableError(table.definition.name);
    // The handlers `changed` may read what the operator repairs.
    database.opensAll = system.isStalled;
    database.rowVersions = system.migrations.rowVersions();
    const migration = table.isClosed ? system.migrations.present : undefined;
    if (migration !== undefined) database.skipChangedBetween(migration.from, migration.to);
    return table;
  };
  if (change.type === "Delete") {
    const table = open(database.tableTagged(change.table));
    const parts = keyOfJson(table.definition.key, change.key);
    const isCopied = system.migrations.isPassing && !system.migrations.isAhead(table, table.rows.keys.ofParts(parts));
    if (isCopied && !existsIn(schemaVersion, table.definition)) throw migratedError();
    return database.delete(table, parts);
  }
  const { message } = (code.definition.codecs.row as FamilyCodec).decode(change.row);
  const table = open(database.stored.find(({ definition }) => definition.message === message.type));
  const row = rowIn(message);
  const key = table.keyOf(row);
  const old = table.rows.tree.get(key);
  const stored = old === undefined ? undefined : table.decode(old);
  // A row that a conversion rounds reads like its repair, but stops the upgrade until it is replaced.
  const isRounded = old !== undefined && code.definition.codecs.row?.rounding?.(bytesOf(old)) !== undefined;
  if ((onlyNew && stored !== undefined) || (isSameValue(stored, row) && !isRounded)) return false;
  if (change.was !== undefined && !isSameValue(stored, table.decodeBytes(change.was)))
    throw new Error(`${rowName(table, row)} has changed meanwhile`);
  if (!existsIn(schemaVersion, table.definition) && !system.migrations.isAhead(table, key))
    throw system.migrations.isPassing
      ? migratedError()
      : new Error(`version ${schemaVersion} of the schema lacks ${table.definition.name}`);
  try {
    database.put(table, row, versionOfRows(calls, table, context.version));
  } catch (cause) {
    const unique = table.uniques.find(({ name }) => cause instanceof DuplicateError && name === cause.index);
    const holder = unique && holderOf(table, unique, row);
    throw holder === undefined ? cause : new Error(`${unique?.error.message}: ${rowName(table, holder)}`, { cause });
  }
  return true;
}

function migratedError(): Error {
  return new Error("the migration has passed this key already: change the row in the table that has its copy");
}

function refusing<Result>(position: number | undefined, run: () => Result): Result {
  try {
    return run();
  } catch (cause) {
    if (cause instanceof AdminCommandError) throw cause;
    throw new AdminCommandError(cause instanceof Error ? cause.message : textOfThrown(cause), position, { cause });
  }
}
