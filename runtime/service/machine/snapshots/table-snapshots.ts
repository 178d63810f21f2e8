import { decodeTablesMessage, encodeTablesMessage } from "../../../../generated/tables/codec.ts";
import type { TablesMessage } from "../../../../generated/tables/messages.ts";
import { tooLargeFor } from "../../../protocol/replicated/limits.ts";
import { ChunkAssembler, partsOf } from "../../../protocol/shared/chunk-parts.ts";
import { messageOf } from "../../../protocol/shared/errors.ts";
import { STOP_NEEDS_SNAPSHOT } from "../../../protocol/shared/snapshot-advice.ts";
import { heapLimitBytes } from "../../../shared/shell/heap-gauge.ts";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { ownRowChunks, systemRowChunks } from "../../../storage/state/row-chunks.ts";
import type { StoredState } from "../../../storage/state/stored-state.ts";
import { checkStackReserve } from "../calls/stack-reserve.ts";
import { optionsForNewSchema } from "../check-service.ts";
import { ConversionError } from "../conversions/conversion-error.ts";
import { existsIn, type FamilyCodec, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import { openOrders, resumeOrders } from "../indexes/stored-orders.ts";
import { catalogWithKeys, takeStoredKeys } from "../old-formats/stored-keys.ts";
import { digestOfUnconverted } from "../old-formats/unconverted-rows.ts";
import { changedKeyProblem, omitsCatalog } from "../old-formats/without-system-tables.ts";
import type { StoredHistory } from "../short-form/stored-history.ts";
import { catalogChunk, StoredCatalog } from "../system/stored-catalog.ts";
import { systemCodec } from "../system/system-tables.ts";
import { Database } from "../tables/database.ts";
import { bytesOf, type RowText, textOf } from "../tables/row-text.ts";
import { type Row, rowIn, type StoredTable } from "../tables/stored-table.ts";
import { rowName, visitRows } from "../upgrades/row-fit.ts";
import type { ActiveVersion, WriterRecord } from "./snapshot-facts.ts";
import { resumeTables } from "./table-summaries.ts";

/**
 * The chunks of the tables as they are now, while this version of the service is active. A clone of a tree shares all
 * nodes until one of them changes, so this call takes the same time for any number of rows, unless some await a conversion.
 */
export function viewOf(database: Database, version: ActiveVersion, hasRows = true): Iterable<Uint8Array> {
  const { definition } = database;
  // A new store is in version 1 until its first entry, and `schemaVersionOf` need not know that version.
  const schemaVersion = definition.versions.includes(version.schema) ? version.schema : undefined;
  const catalog = omitsCatalog(database, version)
    ? undefined
    : catalogChunk(catalogWithKeys(database, version.logFormat), schemaVersion);
  return viewWith(database, { catalog, unconverted: digestOfUnconverted(database, version.schema) }, hasRows);
}

/** Like `viewOf`, with the record of any code. */
export function viewWith(database: Database, writer: WriterRecord, hasRows = true): Iterable<Uint8Array> {
  const { stored, system, rewrittenUpTo, views } = database;
  const { catalog, unconverted: digest } = writer;
  const rowsOf = (tables: readonly StoredTable[]) => (hasRows ? tables.map(({ rows }) => rows.walk({})) : []);
  const progress = [
    ...(rewrittenUpTo === undefined
      ? []
      : [encodeTablesMessage({ type: "Rewriting", after: bytesOf(rewrittenUpTo) }, 1)]),
    ...(digest === undefined ? [] : [encodeTablesMessage({ type: "Unconverted", digest }, 4)]),
  ];
  return views.open(chunksOf(catalog, rowsOf(stored), progress, rowsOf(system.stored), system.format));
}

/** Reads the chunks of a view. Rows keep their bytes, so the digest does not depend on when a member restarted. */
export async function restored(
  definition: ServiceDefinition,
  chunks: AsyncIterable<Uint8Array>,
  version: ActiveVersion | undefined,
  stored?: StoredState,
): Promise<Database> {
  const database = new Database(definition, stored?.store);
  const reader = new ChunkReader(database, version);
  const load = (chunk: Uint8Array) =>
    reader.read(chunk, (table, row, text, rowVersion) => table.load(row, text, rowVersion));
  const limitBytes = heapLimitBytes();
  // V8 may abort the process long before the heap is full. So the last chunks wait outside the heap until all rows are
  // counted.
  const waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  const whole = new ChunkAssembler();
  for await (const part of chunks) {
    const chunk = whole.add(part);
    if (chunk === undefined) continue;
    const takenBytes = LEAST_PROCESS_BYTES + database.heapBytes;
    // Rows on disk do not fill the heap, so they never have to wait.
    if (stored !== undefined || takenBytes < limitBytes * SAFE_FRACTION) {
      load(chunk);
      continue;
    }
    waiting.push(new Uint8Array(chunk));
    reader.read(chunk, (table, row, text) => {
      waitingBytes += table.heapOf(row, text);
    });
    if (takenBytes + waitingBytes > limitBytes) throw new HeapTooSmallError(tooLargeFor(limitBytes));
  }
  for (const chunk of waiting) {
    load(chunk);
    await nextTurn();
  }
  if (stored?.tables !== undefined) {
    await resumeTables(database, stored.store, stored.tables, reader);
    // A tool has no version. Its definition comes from the snapshot, without the functions of conversions.
    if (version === undefined) openOrders(database, stored.tables);
    else await resumeOrders(database, stored.tables, version.schema, (bytes) => reader.ownRow(bytes)[1]);
  }
  for (const table of database.all) {
    if (await table.finishLoading()) continue;
    throw new UnreadableTablesError(
      `two stored rows of ${table.rows.name} have the same key: give the table its former key again`,
    );
  }
  const { catalog, unconverted } = reader;
  database.lastWriter = { catalog, unconverted };
  if (version !== undefined && !reader.isOwn) await checkOtherCode(database, version, catalog !== undefined);
  if (version !== undefined && unconverted !== undefined) checkConversions(database, version, unconverted);
  if (stored?.tables !== undefined) stopAtUnreadableRows(database, stored);
  return database;
}

/** Refuses code with rules that the active version did not have when the rows were written. */
async function checkOtherCode(database: Database, version: ActiveVersion, hasCatalog: boolean): Promise<void> {
  const problem = changedKeyProblem(database, version, hasCatalog);
  if (problem !== undefined) throw new UnreadableTablesError(problem);
  const isMigrating = database.system.migration.first() !== undefined;
  // Rows that a migration has not reached yet may still break an index that its version makes unique.
  for (const table of isMigrating ? [] : database.stored) {
    const uniques = table.uniques.filter((unique) => unique.holdsIn(version.schema) && !unique.isVerified);
    if (uniques.length === 0) continue;
    await visitRows(table, (text) => {
      const row = table.decode(text);
      const broken = uniques.find((unique) => unique.isBrokenBy(row));
      if (broken === undefined) return;
      const advice = "let the index be unique from a new version on, whose migration fixes such rows";
      throw new UnreadableTablesError(`${rowName(table, row)} is stored, but ${broken.error.message}: ${advice}`);
    });
  }
}

function checkConversions(database: Database, { schema }: ActiveVersion, recorded: Uint8Array): void {
  if (Buffer.compare(digestOfUnconverted(database, schema) ?? recorded, recorded) === 0) return;
  throw new UnreadableTablesError(
    `the up of a conversion gives stored rows other values than callers may have got since the upgrade to release ${schema}: ` +
      "start the former code, let it run until it reports versionComplete, and stop it cleanly. Correct wrong values by a migration",
  );
}

/** Only a change of the service's version migrates rows, so the active version must keep its version of the schema. */
function checkSchemaVersion(
  { versions }: ServiceDefinition,
  { service, schema }: ActiveVersion,
  stored: number | undefined,
): void {
  if (stored === undefined || stored === schema) return;
  const newest = versions.at(-1) ?? 1;
  const advice =
    newest > stored
      ? `. Version ${newest} of the schema needs a new version of the service, and its steps belong under migrations.${service + 1}: ${optionsForNewSchema(service + 1, stored, newest)}`
      : "";
  throw new UnreadableTablesError(
    `this store has run version ${service} of the service with version ${stored} of the schema, and this code gives it ${schema}, ` +
      `but no migration would run: keep the answers of the former schemaVersionOf up to version ${service}${advice}`,
  );
}

/** A store runs each release once, so it would skip a migration that the release has gained since. */
function checkHistory(history: StoredHistory, { schema }: ActiveVersion): void {
  const amended = history.amendedRelease(schema);
  if (amended !== undefined)
    throw new UnreadableTablesError(
      `this store has run another release ${amended} than this code has, because hawser release --amend has replaced one by the other. ` +
        "Start the code that the store has run. To go on from there, take the store's history with hawser recover --discard-later, and release again",
    );
  const differences = history.differences(schema);
  if (differences.length === 0) return;
  throw new UnreadableTablesError(
    `${differences.join(", and ")} since this store has run it, as happens in a merge of two branches that have both released, or after a deploy without hawser release. ` +
      "Take the store's history with hawser recover --discard-later, and release again",
  );
}

/** Decodes chunks, and refuses rows that this code would misread. */
class ChunkReader implements WriterRecord {
  catalog: Uint8Array | undefined;
  /** Whether code with the same schema has written the snapshot. */
  isOwn = false;
  unconverted: Uint8Array | undefined;
  readonly #database: Database;
  readonly #version: ActiveVersion | undefined;
  readonly #tables: ReadonlyMap<string, StoredTable>;
  #checked: { readonly table: StoredTable; readonly version: number } | undefined;

  constructor(database: Database, version: ActiveVersion | undefined) {
    this.#database = database;
    this.#version = version;
    this.#tables = new Map(database.stored.map((table) => [table.definition.message, table]));
  }

  read(chunk: Uint8Array, take: (table: StoredTable, row: Row, text: RowText, version: number) => void): void {
    const database = this.#database;
    const { definition, system } = database;
    const message = decodedChunk(chunk);
    if (message.type === "Rewriting") database.rewrittenUpTo = textOf(message.after);
    else if (message.type === "Unconverted") this.unconverted = new Uint8Array(message.digest);
    else if (message.type === "Rows") {
      for (const bytes of message.rows) {
        const [table, row, version] = this.ownRow(bytes);
        take(table, row, textOf(bytes), version);
      }
    } else if (message.type === "Catalog") {
      this.catalog = new Uint8Array(chunk);
      takeStoredKeys(database, message.schema, this.#version?.logFormat);
      if (this.#version !== undefined) checkSchemaVersion(definition, this.#version, message.schemaVersion);
      this.isOwn = Buffer.compare(chunk, catalogChunk(definition.catalog, message.schemaVersion)) === 0;
      if (!this.isOwn) database.storedCatalog = new StoredCatalog(message, definition.catalog);
      if (database.storedCatalog && this.#version) checkHistory(database.storedCatalog.history, this.#version);
      database.commandLayouts = database.storedCatalog?.commands ?? "stored";
    } else if (message.type === "SystemRows") {
      for (const bytes of message.rows) {
        const { message: stored, version } = systemCodec.decode(bytes);
        const table = system.stored.find((one) => one.definition.message === stored.type) as StoredTable;
        take(table, rowIn(stored), textOf(bytes), version);
      }
    }
  }

  ownRow(bytes: Uint8Array): [StoredTable, Row, version: number] {
    const { message, version } = decodedRow(this.#database.definition, bytes);
    const table = this.#tables.get(message.type);
    if (table === undefined) throw new Error(`the definition has no table for the row ${message.type}`);
    if (this.#checked?.table !== table || this.#checked.version !== version) this.checkVersion(table, version);
    return [table, rowIn(message), version];
  }

  checkVersion(table: StoredTable, version: number): void {
    const { definition } = this.#database;
    if (!definition.versions.includes(version) || !existsIn(version, table.definition))
      throw unreadableRow(definition, new Error(`it lacks version ${version} of ${table.definition.name}`));
    const { name } = table.definition;
    const problem = this.#database.storedCatalog?.problemOf("row", name, version);
    const advice = this.#database.definition.shortForm
      ? "the store has run another schema under the same release. Take its history with hawser recover, and release this change after it"
      : "undo that change of the schema, and make it in a new version, with since and removed";
    if (problem !== undefined)
      throw new UnreadableTablesError(`this code would misread the rows of ${name} (${problem}): ${advice}`);
    this.#checked = { table, version };
  }
}

function* chunksOf(
  catalog: Uint8Array | undefined,
  tables: readonly Iterable<RowText>[],
  progress: readonly Uint8Array[],
  systemTables: readonly Iterable<RowText>[],
  systemFormat: 2 | 3,
): Generator<Uint8Array> {
  if (catalog !== undefined) yield* partsOf(catalog);
  yield* ownRowChunks(tables);
  yield* progress;
  yield* systemRowChunks(systemTables, systemFormat);
}

function decodedChunk(chunk: Uint8Array): TablesMessage {
  try {
    return decodeTablesMessage(chunk).message;
  } catch (cause) {
    throw new UnreadableTablesError(
      "the snapshot has no tables: it was written by another state machine than service()",
      { cause },
    );
  }
}

function decodedRow(definition: ServiceDefinition, bytes: Uint8Array): ReturnType<FamilyCodec["decode"]> {
  try {
    if (definition.codecs.row === undefined) throw new Error("the schema has no tables");
    return definition.codecs.row.decode(bytes);
  } catch (cause) {
    throw unreadableRow(definition, cause);
  }
}

/**
 * A start on disk reads only the first rows. A later row that this code cannot read stops the member, as it would have
 * refused a start in memory, because a handler would turn the error into an outcome.
 */
function stopAtUnreadableRows({ stored, definition }: Database, { store }: StoredState): void {
  for (const table of stored) {
    table.onUnreadable = (cause) => {
      const isOfRow = cause instanceof ConversionError || String(Object(cause).code).startsWith("ERR_WIRE_");
      if (!isOfRow) return cause;
      // A conversion also fails if its handler has used up the stack.
      checkStackReserve();
      return store.fault.caught(unreadableRow(definition, cause));
    };
  }
}

function unreadableRow({ name, shortForm, tables }: ServiceDefinition, cause: unknown): Error {
  if (cause instanceof ConversionError) {
    const definition = tables.find(({ message }) => message === cause.given.type) as TableDefinition;
    return new UnreadableTablesError(
      `${rowName({ definition }, rowIn(cause.given))} cannot be converted from release ${cause.version}: ${cause.reason}. ` +
        "Correct the function, or start the former code and repair the row. If a migration fills its field, deploy that release first",
      { cause },
    );
  }
  const problem = messageOf(cause);
  const advice = shortForm
    ? "If the store is older than oldest, deploy that release first. If it has run another branch or an unreleased schema, use hawser recover"
    : "Keep each table and each version in the schema for as long as rows have it, and change a row only in a new version, with since";
  return new UnreadableTablesError(
    `the schema ${name} cannot read a stored row (${problem}). ${advice}. If the rows were rewritten after this ` +
      `snapshot, start the former code once and stop it cleanly. ${STOP_NEEDS_SNAPSHOT}`,
    { cause },
  );
}

/** The least heap that a server needs for its code. */
const LEAST_PROCESS_BYTES = 8 * 2 ** 20;
const SAFE_FRACTION = 0.6;

/** This error's code tells a server that the snapshot is intact, and that this program does not fit it. */
export class UnreadableTablesError extends Error {
  readonly code = "ERR_STATE_MACHINE_VERSION";
}

class HeapTooSmallError extends Error {
  readonly code = "ERR_HEAP_TOO_SMALL";
}
