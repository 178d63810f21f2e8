/**
 * Writes the rows and keys of a full snapshot straight into a checkpoint, so that a restore needs no space for that snapshot.
 * This is the reverse of `withRows`.
 *
 * The engine's snapshot is the only commit. Until then the checkpoint has the file `restoring`, by which a repeated restore
 * tells it from rows whose log was lost.
 */
import { existsSync } from "node:fs";
import { mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { decodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { IdempotencyKeys } from "../../protocol/replicated/keys/idempotency-keys.ts";
import { ReplicatedLimits } from "../../protocol/replicated/limits.ts";
import { formatOfSnapshot } from "../../protocol/replicated/log-formats.ts";
import { UNKNOWN_VERSION } from "../../protocol/replicated/migrator.ts";
import { identityIn } from "../../protocol/replicated/store-identity.ts";
import { limits } from "../../server/limits.ts";
import { snapshotChunks } from "../../server/snapshots/snapshot.ts";
import { programId } from "../../server/storage/program-id.ts";
import { checkHardLinks } from "../../server/storage/system-checks.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { prepareDataDirectory, syncDirectory, unusableDirectory } from "../../storage/engine/data-directory.ts";
import { StateChunks } from "../../storage/engine/inspection/state-chunks.ts";
import {
  findCheckpoints,
  refuseLink,
  removeDirectory,
  storeFault,
} from "../../storage/state/files/checkpoint-files.ts";
import { removeTemporaryStores, temporaryPath, WorkingStore } from "../../storage/state/files/working-store.ts";
import { NoSpaceError } from "../../storage/state/ordered-store.ts";
import type { LoadTables } from "../../storage/state/stored-state.ts";

export interface RestoredCheckpoint {
  readonly name: string;
  /** The snapshot that names the checkpoint. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** Makes a durable checkpoint in the folder of a state, which the engine must have locked. */
export async function restoreCheckpoint(
  directory: string,
  chunks: AsyncIterable<Uint8Array>,
  loadTables: LoadTables,
): Promise<RestoredCheckpoint> {
  await prepareDataDirectory(directory);
  await refuseLink(directory);
  const work = temporaryPath(directory, "work");
  try {
    await checkHardLinks(directory);
    await mkdir(work);
    const checkpoint = await writeCheckpoint(work, chunks, loadTables);
    const made = join(work, checkpoint.name);
    await writeFile(join(made, MARK), "");
    await syncDirectory(made);
    await rename(made, join(directory, checkpoint.name));
    await syncDirectory(directory);
    return checkpoint;
  } catch (error) {
    throw error instanceof NoSpaceError ? unusableDirectory(directory, error) : error;
  } finally {
    await removeDirectory(work);
  }
}

export function isUnfinished(directory: string, name: string): boolean {
  return existsSync(join(directory, name, MARK));
}

/** Call this once the engine has the snapshot. A mark that a kill leaves does no harm, because no restore takes that store. */
export function markFinished(directory: string, name: string): Promise<void> {
  return rm(join(directory, name, MARK));
}

/** Frees the space of earlier attempts. Call this only for a store that is locked, and known to be empty. */
export async function removeUnfinished(directory: string): Promise<void> {
  // The rename is atomic, whereas a kill during the deletion could leave a checkpoint without its mark.
  for (const { name } of await findCheckpoints(directory))
    if (isUnfinished(directory, name)) await rename(join(directory, name), temporaryPath(directory, "work"));
  await removeTemporaryStores(directory);
}

async function writeCheckpoint(
  directory: string,
  chunks: AsyncIterable<Uint8Array>,
  loadTables: LoadTables,
): Promise<RestoredCheckpoint> {
  const working = await WorkingStore.open({
    directory,
    memoryBytes: limits.stateHeapBytes,
    changesMax: Number.POSITIVE_INFINITY,
    program: programId,
    onFault: (cause) => storeFault(directory, cause, "Check the disk, and repeat the restore"),
    // No server needs a reserve yet.
    isNearlyFull: () => false,
  });
  try {
    const { state } = working;
    const splitter = new SnapshotSplitter(working);
    const tables = await loadTables(splitter.stateChunks(chunks), state);
    const { appliedIndex, records, application } = splitter;
    const service = records.find((record) => record.type === "Service");
    const summary = { trees: state.store.beginCheckpoint(), keys: state.keys.summary, tables };
    const checkpoint = await working.checkpoint(appliedIndex, identityIn(service?.limits)?.storeId, summary);
    const format = formatOfSnapshot(service);
    const rest = { appliedIndex, format, sessions: records.values(), application, checkpoint };
    return { name: checkpoint.name, chunks: snapshotChunks(rest) };
  } finally {
    await working.close();
  }
}

/** Stores the idempotency keys of a snapshot, and collects everything that is neither a key nor a row. */
class SnapshotSplitter {
  appliedIndex = 0;
  readonly records: SnapshotRecord[] = [];
  /** These chunks keep their bytes, so that the start checks its code against the code that wrote the backup. */
  readonly application: Uint8Array[] = [];
  readonly #working: WorkingStore;
  readonly #keys = new IdempotencyKeys(new ReplicatedLimits());
  readonly #reader = new StateChunks();
  readonly #parts: Uint8Array[] = [];

  constructor(working: WorkingStore) {
    this.#working = working;
    this.#keys.reset(working.state.keys);
    // A start that must know the versions of the answers then reads the keys.
    this.#keys.versionOfResult = () => UNKNOWN_VERSION;
  }

  /** Yields all chunks of the state machine, no faster than the disk takes them. */
  async *stateChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      for (const record of decodeSnapshotMessage(chunk).message.records) {
        this.#add(record);
        if (record.type === "State") yield record.chunk;
      }
      // The engine needs the event loop to keep its claim on the store.
      await nextTurn();
      await this.#working.room();
    }
  }

  #add(record: SnapshotRecord): void {
    if (record.type === "Start") this.appliedIndex = record.appliedIndex;
    else if (record.type === "Key") this.#keys.add(record);
    else if (record.type === "State") this.#keepUnlessRows(record.chunk);
    else if (record.type !== "End") this.records.push(record);
  }

  #keepUnlessRows(chunk: Uint8Array): void {
    this.#parts.push(chunk);
    const type = this.#reader.read(chunk)?.type;
    if (type === "Part") return;
    const parts = this.#parts.splice(0);
    if (type !== "Rows" && type !== "SystemRows") this.application.push(...parts);
  }
}

const MARK = "restoring";
