import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { reasonOf } from "../../codegen/output.ts";
import {
  mayChangeState,
  openDirectorySource,
  readLog,
  readSnapshot,
  type SnapshotRecord,
  StateChunks,
} from "../../runtime/engine/inspection/index.ts";
import type { Inspection } from "../../runtime/protocol/replicated/system-port.ts";
import { readBackup } from "../../runtime/server/backup/backup-file.ts";
import { restored } from "../../runtime/service/table-snapshots.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { storedDefinition } from "./stored-definition.ts";
import { StoredInspection } from "./stored-inspection.ts";

export interface StoredState {
  readonly inspection: Inspection;
  /** The version of the service that was active. */
  readonly version: number;
}

/** Loads the snapshot of a data directory, or a backup, by the schema in its catalog. */
export function storedState(path: string, functions: string | undefined, output: CommandOutput): Promise<StoredState> {
  return reading(path, output, (records) => inspectionOf(records, path, functions, output));
}

/** The text of the schema in the snapshot of a data directory, or in a backup. */
export function storedSchemaIn(path: string, output: CommandOutput): Promise<string> {
  return reading(path, output, async (records) => {
    const chunks: Uint8Array[] = [];
    for await (const record of records) if (record.type === "State") chunks.push(new Uint8Array(record.chunk));
    return catalogIn(chunks, path).schema;
  });
}

async function reading<Result>(
  path: string,
  output: CommandOutput,
  read: (records: AsyncIterable<SnapshotRecord>) => Promise<Result>,
): Promise<Result> {
  try {
    const isDirectory = (await stat(path)).isDirectory();
    const records = isDirectory ? directoryRecords(path, output) : backupRecords(path);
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
    const why = "a snapshot has one only if the schema's systemTables were active";
    const cure = "give the URL of the service's admin endpoint, or use hawser log --snapshot --schema FILE";
    throw new CommandError(`${path} has no catalog that describes its rows; ${why}: ${cure}`);
  }
  return first;
}

async function inspectionOf(
  records: AsyncIterable<SnapshotRecord>,
  path: string,
  functions: string | undefined,
  output: CommandOutput,
) {
  const work: SnapshotRecord[] = [];
  const timers = new Map<string, SnapshotRecord & { readonly type: "Timer" }>();
  // All is read before the tables are built, because a running server replaces its snapshot, and a backup's checksum comes last.
  const chunks: Uint8Array[] = [];
  let version = 1;
  for await (const record of records) {
    if (record.type === "State") chunks.push(new Uint8Array(record.chunk));
    else if (record.type === "Work") work.push({ ...record, payload: new Uint8Array(record.payload) });
    else if (record.type === "Timer") timers.set(record.name, record);
    else if (record.type === "Service") version = record.version;
  }
  const definition = await storedDefinition(catalogIn(chunks, path), functions);
  const database = await restored(definition, taken(chunks), undefined);
  database.activeVersion = version;
  const migration = database.system?.migration.first();
  if (migration !== undefined)
    output.printError(
      `This snapshot was taken during the migration from version ${migration.from} to ${migration.to}, so some rows may not be migrated yet.`,
    );
  const scheduled = {
    timerAt: (name: string) => timers.get(name)?.at,
    timers: () => timers.values(),
    work: () => work,
  };
  return { inspection: new StoredInspection(database, definition, scheduled), version };
}

/** Frees each chunk that was read. */
async function* taken(chunks: Uint8Array[]): AsyncGenerator<Uint8Array> {
  chunks.reverse();
  for (let chunk = chunks.pop(); chunk !== undefined; chunk = chunks.pop()) yield chunk;
}

async function* backupRecords(path: string): AsyncGenerator<SnapshotRecord> {
  for await (const { records } of readBackup(createReadStream(path))) yield* records;
}

async function* directoryRecords(directory: string, output: CommandOutput): AsyncGenerator<SnapshotRecord> {
  const source = await openDirectorySource(directory);
  try {
    const { snapshot } = source;
    if (snapshot?.chunks === undefined) throw new CommandError(`${directory} has no snapshot yet. ${CURRENT_STATE}`);
    let [index, count] = [0, 0];
    for await (const record of readSnapshot(snapshot.chunks(), snapshot.index)) {
      if (record.type === "Start") index = record.appliedIndex;
      yield record;
    }
    for await (const item of readLog(source, index + 1, Number.MAX_SAFE_INTEGER))
      if (item.type === "gone") count += item.to - item.from + 1;
      else if (mayChangeState(item.entry)) count += 1;
    if (count === 0) return;
    const later = `${count} later ${count === 1 ? "entry is" : "entries are"} left out`;
    output.printError(
      `This is the state after entry ${index}: ${later}, which only the service can apply. ${CURRENT_STATE}`,
    );
  } finally {
    await source.close();
  }
}

const HOST_AND_PORT = /^[^/\\]+:\d+(\/|$)/;

const CURRENT_STATE =
  "For the current state, give the URL of the running service's admin endpoint, or stop the service cleanly, which takes a snapshot.";
