import { existsSync } from "node:fs";
import { join } from "node:path";
import { decodeSnapshotMessage } from "../../../../generated/log/codec.ts";
import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import type { TableSummary, TablesSummary } from "../../../../generated/state/messages.ts";
import { decodeTablesMessage } from "../../../../generated/tables/codec.ts";
import { EngineError } from "../../../protocol/member/engine-errors.ts";
import { encodeChunk } from "../../../protocol/replicated/entry-format.ts";
import { keySnapshot } from "../../../protocol/replicated/keys/idempotency-keys.ts";
import type { LogFormat } from "../../../protocol/replicated/log-formats.ts";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { WireError } from "../../../wire/index.ts";
import { FaultLatch } from "../fault-latch.ts";
import { ownRowChunks, systemRowChunks } from "../row-chunks.ts";
import { StoredState } from "../stored-state.ts";
import { valuesOf } from "../tree.ts";
import { type CheckpointRef, MANIFEST_FILE, openManifest, storeFault } from "./checkpoint-files.ts";
import { loadBinding } from "./rocks-binding.ts";
import { openRocksStore } from "./rocks-store.ts";

/** The checkpoint that the first chunk of a snapshot names. A chunk that cannot be read is left for its reader to report. */
export function checkpointOf(firstChunk: Uint8Array): CheckpointRef | undefined {
  try {
    return decodeSnapshotMessage(firstChunk).message.records.find((record) => record.type === "Checkpoint");
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** Opens a checkpoint for reading. Close it with `store.reader.close()`. */
export async function readCheckpoint(stateDirectory: string, checkpoint: CheckpointRef): Promise<StoredState> {
  loadBinding();
  const { state } = await openManifest(stateDirectory, checkpoint);
  // RocksDB opens the files of long rows only when it reads them.
  const fault = new FaultLatch((cause) =>
    existsSync(join(stateDirectory, checkpoint.name, MANIFEST_FILE))
      ? storeFault(stateDirectory, cause)
      : new EngineError(
          "ERR_STORE_FAILED",
          "a server has deleted the checkpoint while it was read; read a backup, or ask its admin endpoint",
          { cause },
        ),
  );
  const files = fault.attempt(() => openRocksStore(join(stateDirectory, checkpoint.name), "read"));
  // Nothing changes, so the store is its own pin.
  const store = { ...files, pin: () => ({ ...files, close() {} }) };
  const openScratch = () => {
    throw new Error("a checkpoint cannot be changed");
  };
  return new StoredState({ store, fault, memoryBytes: 2 ** 24, openScratch }, state);
}

/** Yields a snapshot with the rows and keys of its checkpoint, as a member in memory writes it. Other snapshots pass unchanged. */
export async function* withRows(chunks: AsyncIterable<Uint8Array>, stateDirectory: string): AsyncGenerator<Uint8Array> {
  let stored: StoredState | undefined;
  let isFirst = true;
  let format: LogFormat = 1;
  /** The state machine's chunks, which are few without the rows. */
  const own: Uint8Array[] = [];
  const kept: SnapshotRecord[] = [];
  try {
    for await (const chunk of chunks) {
      const checkpoint = isFirst ? checkpointOf(chunk) : undefined;
      isFirst = false;
      if (checkpoint !== undefined) stored = await readCheckpoint(stateDirectory, checkpoint);
      if (stored === undefined) {
        yield chunk;
        continue;
      }
      const { records } = decodeSnapshotMessage(chunk).message;
      for (const record of records) {
        if (record.type === "Service") format = (record.format ?? 2) as LogFormat;
        if (record.type === "State") own.push(new Uint8Array(record.chunk));
        else if (record.type !== "Checkpoint" && record.type !== "End") kept.push(record);
      }
      // The head joins the next records, because a restore replaces it and would be left with an empty chunk.
      if (kept.length > 0 && records.at(-1)?.type !== "Checkpoint") yield encodeChunk(kept.splice(0), format);
      const end = records.at(-1);
      if (end?.type === "End") yield* lastChunks(storedRecords(stored, own), end.recordCount - own.length - 1, format);
    }
  } finally {
    stored?.store.reader.close();
  }
}

/** Puts the rows among the other chunks of a state machine, in the order of a full snapshot. */
export function* chunksWithRows(
  own: readonly Uint8Array[],
  { tables, systemFormat }: TablesSummary,
  rowsOf: (table: TableSummary) => Iterable<string>,
): Generator<Uint8Array> {
  const rewriting = own.filter((chunk) =>
    ["Rewriting", "Unconverted"].includes(decodeTablesMessage(chunk).message.type),
  );
  yield* own.filter((chunk) => !rewriting.includes(chunk));
  yield* ownRowChunks(tables.filter(({ isSystem }) => !isSystem).map(rowsOf));
  yield* rewriting;
  yield* systemRowChunks(tables.filter(({ isSystem }) => isSystem).map(rowsOf), systemFormat as 2 | 3);
}

function* storedRecords(stored: StoredState, own: readonly Uint8Array[]): Generator<SnapshotRecord> {
  const rowsOf = ({ tree }: TableSummary) => valuesOf(stored.store.tree(tree).walk());
  yield* keySnapshot(stored.keys.view());
  for (const chunk of chunksWithRows(own, stored.tables as TablesSummary, rowsOf)) yield { type: "State", chunk };
}

async function* lastChunks(
  records: Iterable<SnapshotRecord>,
  countBefore: number,
  format: LogFormat,
): AsyncGenerator<Uint8Array> {
  const packed: SnapshotRecord[] = [];
  let recordCount = countBefore;
  let packedBytes = 0;
  for (const record of records) {
    const bytes = record.type === "Key" ? KEY_BYTES + (record.result?.length ?? 0) : CHUNK_BYTES;
    if (packed.length > 0 && packedBytes + bytes > CHUNK_BYTES) {
      yield encodeChunk(packed.splice(0), format);
      packedBytes = 0;
      await nextTurn();
    }
    packed.push(record);
    packedBytes += bytes;
    recordCount += 1;
  }
  yield encodeChunk([...packed, { type: "End", recordCount }], format);
}

const CHUNK_BYTES = 128 * 1024;
const KEY_BYTES = 256;
