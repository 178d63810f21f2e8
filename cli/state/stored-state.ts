import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { reasonOf } from "../../codegen/output.ts";
import { type BackupBytes, readBackup } from "../../runtime/operations/backup/backup-file.ts";
import { isKeptCheckpoint, keptBackup, keptSnapshot } from "../../runtime/operations/backup/kept-checkpoint.ts";
import type { Inspection } from "../../runtime/protocol/replicated/system-port.ts";
import type { Database } from "../../runtime/service/machine/tables/database.ts";
import {
  chunksWithoutRows,
  isMemberSource,
  mayChangeState,
  openDirectorySource,
  openMemberSource,
  readLog,
  readSnapshot,
  type SnapshotRecord,
  StateChunks,
} from "../../runtime/storage/engine/inspection/index.ts";
import type { LogSource } from "../../runtime/storage/engine/inspection/log-source.ts";
import { readCheckpoint } from "../../runtime/storage/state/files/with-rows.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { RowFiles } from "./row-files.ts";
import { type StoredDefinition, storedDefinition } from "./stored-definition.ts";
import { StoredInspection } from "./stored-inspection.ts";

export interface StoredState {
  readonly inspection: Inspection;
  /** The version of the service that was active. */
  readonly version: number;
}

/** Lets `use` read the snapshot of a data directory, or a backup, by the schema in its catalog. */
export async function withStoredState(
  path: string,
  functions: string | undefined,
  output: CommandOutput,
  use: (state: StoredState) => Promise<void>,
): Promise<void> {
  const rows = new RowFiles();
  try {
    await use(await reading(path, rows, (records) => inspectionOf(records, { path, functions, rows }, output)));
  } finally {
    rows.close();
  }
}

/** The text of the schema in the snapshot of a data directory, or in a backup. */
export function storedSchemaIn(path: string): Promise<string> {
  return reading(path, undefined, async (records) => {
    const reader = new StateChunks();
    const chunks: Uint8Array[] = [];
    let isWhole = false;
    // A backup's checksum comes last.
    for await (const record of records) {
      if (record.type !== "State" || isWhole) continue;
      chunks.push(new Uint8Array(record.chunk));
      isWhole = reader.read(record.chunk)?.type !== "Part";
    }
    return catalogIn(chunks, path).schema;
  });
}

/** Lets `use` read the records of a data directory's snapshot or of a backup, with all rows among them. */
export function withAllRecords<Result>(
  path: string,
  use: (records: AsyncIterable<SnapshotRecord>) => Promise<Result>,
): Promise<Result> {
  return reading(path, "records", use);
}

/** Where the rows of a checkpoint go: to a `RowFiles`, among the other records, or nowhere. */
type RowTarget = RowFiles | "records" | undefined;

async function reading<Result>(
  path: string,
  rows: RowTarget,
  read: (records: AsyncIterable<SnapshotRecord>) => Promise<Result>,
): Promise<Result> {
  try {
    if (isKeptCheckpoint(path)) return await read(keptRecords(path, rows));
    const isStore = (await stat(path)).isDirectory() || (await isMemberSource(path));
    const records = isStore ? directoryRecords(path, rows) : backupRecords(fileBytes(path));
    return await read(records);
  } catch (cause) {
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    const hint = HOST_AND_PORT.test(path) ? `. An admin endpoint needs its full URL, such as http://${path}` : "";
    throw new CommandError(`cannot read ${path}: ${reasonOf(cause)}${hint}`, { cause });
  }
}

function catalogIn(chunks: readonly Uint8Array[], path: string) {
  const reader = new StateChunks();
  let first: ReturnType<StateChunks["read"]>;
  for (const chunk of chunks) {
    first = reader.read(chunk);
    if (first?.type !== "Part") break;
  }
  if (first?.type !== "Catalog") {
    const why = "only a service() writes one, and in 0.5.0 or before only with systemTables";
    const cure = "give the URL of the service's admin endpoint, or use hawser log --snapshot --schema FILE";
    throw new CommandError(`${path} has no catalog that describes its rows; ${why}: ${cure}`);
  }
  return first;
}

async function inspectionOf(
  records: AsyncIterable<SnapshotRecord>,
  { path, functions, rows }: { readonly path: string; readonly functions: string | undefined; readonly rows: RowFiles },
  output: CommandOutput,
) {
  const jobs: SnapshotRecord[] = [];
  const timers = new Map<string, SnapshotRecord & { readonly type: "Timer" }>();
  let version = 1;
  async function* stateChunks(): AsyncGenerator<Uint8Array> {
    for await (const record of records) {
      if (record.type === "State") yield new Uint8Array(record.chunk);
      else if (record.type === "Work") jobs.push({ ...record, payload: new Uint8Array(record.payload) });
      else if (record.type === "Timer") timers.set(record.name, record);
      else if (record.type === "Service") version = record.version;
    }
  }
  const rest = stateChunks();
  let definition: StoredDefinition;
  let database: Database;
  try {
    const first = await rows.readAhead(rest);
    definition = await storedDefinition(catalogIn(first, path), functions);
    database = await rows.load(definition, first, rest);
  } finally {
    await rest.return(undefined);
  }
  database.activeVersion = version;
  const migration = database.system.migration.first();
  if (migration !== undefined)
    output.printError(
      `This snapshot was taken during the migration from version ${migration.from} to ${migration.to}, so some rows may not be migrated yet.`,
    );
  const scheduled = {
    timerAt: (name: string) => timers.get(name)?.at,
    timers: () => timers.values(),
    jobs: () => jobs,
  };
  return { inspection: new StoredInspection(database, definition, scheduled), version };
}

export async function* backupRecords(bytes: BackupBytes): AsyncGenerator<SnapshotRecord> {
  for await (const { records } of readBackup(bytes)) yield* records;
}

/** Opens the file only when it is read, because a stream that fails without a reader would end the process. */
export async function* fileBytes(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path);
}

async function* keptRecords(folder: string, rows: RowTarget): AsyncGenerator<SnapshotRecord> {
  for await (const record of backupRecords(rows === "records" ? keptBackup(folder) : keptSnapshot(folder))) {
    if (record.type === "Checkpoint" && rows instanceof RowFiles)
      rows.useCheckpoint(await readCheckpoint(folder, record));
    yield record;
  }
}

async function* directoryRecords(path: string, rows: RowTarget): AsyncGenerator<SnapshotRecord> {
  const member = (await isMemberSource(path)) ? await openMemberSource(path) : undefined;
  const source = member ?? (await openDirectorySource(path));
  // The schema is that of the snapshot, but rows must not lack any change.
  const needsAllChanges = rows !== undefined;
  try {
    if (needsAllChanges && member !== undefined && member.manifestPath !== path) {
      const advice = `Give the URL of a member's admin endpoint, or ${member.manifestPath} for the last snapshot alone`;
      throw new CommandError(`${path} lacks the entries after its last snapshot, which are only in etcd. ${advice}`);
    }
    const { snapshot } = source;
    const chunks = rows === "records" ? snapshot?.chunks() : chunksWithoutRows(snapshot);
    if (snapshot === undefined || chunks === undefined)
      throw new CommandError(source.lastIndex === 0 ? NO_ENTRY : `${path} has no snapshot yet. ${CURRENT_STATE}`);
    if (snapshot.onDisk !== undefined && rows instanceof RowFiles) rows.useCheckpoint(await snapshot.onDisk.open());
    for await (const record of readSnapshot(chunks, snapshot.index)) {
      if (record.type === "Start" && needsAllChanges) await refuseLaterChanges(path, source, record.appliedIndex);
      yield record;
    }
  } finally {
    await source.close();
  }
}

/** A running or killed server has entries after its last snapshot, and applying them needs the service's handlers. */
async function refuseLaterChanges(path: string, source: LogSource, snapshotIndex: number): Promise<void> {
  for await (const item of readLog(source, snapshotIndex + 1, Number.MAX_SAFE_INTEGER)) {
    if (item.type === "entry" && !mayChangeState(item.entry)) continue;
    const problem = `${path} has changes after its snapshot of entry ${snapshotIndex}, which only the service can apply`;
    throw new CommandError(`${problem}. ${CURRENT_STATE}. hawser salvage writes the snapshot alone as a backup`);
  }
}

export const NO_ENTRY =
  "the store has had no command yet, so it has neither rows nor a schema: give the URL of the running service's admin endpoint";

const HOST_AND_PORT = /^[^/\\]+:\d+(\/|$)/;

const CURRENT_STATE =
  "Give the URL of the running service's admin endpoint, or let the service stop cleanly, which takes a snapshot";
