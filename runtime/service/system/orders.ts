import { isDeepStrictEqual } from "node:util";
import { decodeOrderMessage, encodeOrderMessage } from "../../../generated/tables/codec.ts";
import type { OrderMessage, RowChange } from "../../../generated/tables/messages.ts";
import type { ApplyContext } from "../../protocol/replicated/state-machine.ts";
import { entryRefusedError } from "../../protocol/replicated/state-machine-report.ts";
import { type Order, OrderError, type RowOrder } from "../../protocol/replicated/system-port.ts";
import { closedTableError } from "../../protocol/shared/closed-tables.ts";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { existsIn, type FamilyCodec } from "../definition.ts";
import { fieldsLost, firstLost, versionsFrom } from "../lost-fields.ts";
import { rowName } from "../row-fit.ts";
import { type Row, rowIn, type StoredTable } from "../stored-table.ts";
import { keyInJson, keyOfJson } from "../timer-names.ts";
import type { Transactions } from "../transactions.ts";
import type { SystemRules } from "./system-rules.ts";

/** See `SystemPort.encode`. */
export function encodeOrder(calls: Transactions, order: Order, version: number): Uint8Array {
  const payload = refusing(undefined, () => encodeOrderMessage(messageOf(calls, order, version), 2));
  if (payload.length <= sharedLimits.payloadBytesMax) return payload;
  throw new OrderError(`the order is ${payload.length} bytes, the limit is ${sharedLimits.payloadBytesMax}: divide it`);
}

/** See `SystemPort.obey`. */
export function obey(calls: Transactions, system: SystemRules, payload: Uint8Array, context: ApplyContext): number {
  let changed = 0;
  const each = <Item>(items: readonly Item[], change: (item: Item) => boolean) => {
    for (const [position, item] of items.entries()) if (refusing(position, () => change(item))) changed += 1;
  };
  refusing(undefined, () => {
    if (calls.code.refusedEntries.has(context.index)) throw entryRefusedError(context.index);
    const order = decodeOrderMessage(payload).message;
    calls.run(context, () => {
      if (order.type === "ChangeRows") each(order.changes, (change) => changeRow(calls, system, change, order.onlyNew));
      else if (order.type === "ChangeJobs") each(order.workIds, (workId) => system.jobs.obey(order.action, workId));
      else if (order.type === "ChangeTimers") each(order.names, (name) => system.timers.obey(order.action, name));
      else system.timers.putZone(order.zone, order.rules);
    });
  });
  return changed;
}

function messageOf(calls: Transactions, order: Order, version: number): OrderMessage {
  if (order.type !== "ChangeRows") return order;
  const table = calls.database.table(order.table);
  const schemaVersion = versionOfRows(calls, table, version);
  const versions = calls.system?.migrations.rowVersions();
  const encode = (row: object) =>
    encodeWhole(calls, table, row as Row, versions?.stored(table, row as Row) ?? schemaVersion);
  const changeOf = (change: RowOrder): RowChange =>
    "put" in change
      ? { type: "Put", row: encode(change.put), was: change.was && encode(change.was) }
      : { type: "Delete", table: table.definition.tag, key: keyInJson(table.rows.keys, change.delete) };
  const changes = order.changes.map((change, position) => refusing(position, () => changeOf(change)));
  return { type: "ChangeRows", changes, onlyNew: order.onlyNew };
}

/** The codec drops the values of `ignorable` fields that the version lacks, such as those of an export from before a migration. */
function encodeWhole(
  { code: { definition } }: Transactions,
  table: StoredTable,
  row: Row,
  version: number,
): Uint8Array {
  const bytes = table.encode(row, version);
  const lacking = fieldsLost(definition, table.definition, version, definition.versions);
  const lost = lacking.length === 0 ? undefined : firstLost(lacking, row, table.decodeBytes(bytes));
  if (lost === undefined) return bytes;
  throw new Error(
    `${rowName(table, row)} would lose its ${lost}, because version ${version} of the schema has no place for it: convert the field, or leave it out`,
  );
}

/** A migration that has stopped at a row of a removed table needs that row mended, in the nearest version that has it. */
function versionOfRows({ code, system }: Transactions, { definition }: StoredTable, version: number): number {
  const own = code.schemaVersionOf(version);
  const from = code.schemaVersionOf(system?.migrations.present?.from ?? version);
  return versionsFrom(code.definition, own, from).find((one) => existsIn(one, definition)) ?? own;
}

/** Returns false if the row stays as it is. */
function changeRow(calls: Transactions, system: SystemRules, change: RowChange, onlyNew: boolean): boolean {
  const { database, code, context, schemaVersion } = calls;
  const open = (table: StoredTable | undefined): StoredTable => {
    if (table === undefined) throw new Error("this code lacks the table");
    if (table.isClosed && !system.isStalled) throw closedTableError(table.definition.name);
    // The handlers `changed` may read what the operator mends.
    database.opensAll = system.isStalled;
    database.rowVersions = system.migrations.rowVersions();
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
  if ((onlyNew && stored !== undefined) || isDeepStrictEqual(stored, row)) return false;
  if (change.was !== undefined && !isDeepStrictEqual(stored, table.decodeBytes(change.was)))
    throw new Error(`${rowName(table, row)} has changed meanwhile`);
  if (!existsIn(schemaVersion, table.definition) && !system.migrations.isAhead(table, key))
    throw system.migrations.isPassing
      ? migratedError()
      : new Error(`version ${schemaVersion} of the schema lacks ${table.definition.name}`);
  database.put(table, row, versionOfRows(calls, table, context.version));
  return true;
}

function migratedError(): Error {
  return new Error("the migration has passed this key already: change the row in the table that has its copy");
}

function refusing<Result>(position: number | undefined, run: () => Result): Result {
  try {
    return run();
  } catch (cause) {
    if (cause instanceof OrderError) throw cause;
    throw new OrderError(cause instanceof Error ? cause.message : textOfThrown(cause), position, { cause });
  }
}
