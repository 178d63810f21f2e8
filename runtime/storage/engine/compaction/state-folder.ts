import { lstat, readdir } from "node:fs/promises";
import { join } from "node:path";
import { decodeSnapshotMessage, encodeSnapshotMessage } from "../../../../generated/log/codec.ts";
import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import { identityIn } from "../../../protocol/replicated/store-identity.ts";
import { syncDirectory } from "../../../shared/shell/sync-directory.ts";
import {
  type CheckpointRef,
  findCheckpoints,
  ignoreMissing,
  indexOfCheckpoint,
  openManifest,
  removeDirectory,
  STATE_FOLDER,
} from "../../state/files/checkpoint-files.ts";
import { STATE_NOTE_FILES } from "../../state/files/state-notes.ts";
import { checkpointOf, readCheckpoint } from "../../state/files/with-rows.ts";
import { removeTemporaryStores } from "../../state/files/working-store.ts";
import type { Key } from "../../state/tree.ts";
import { KEPT_FOLDER } from "../kept-files.ts";
import type { OutsideFiles } from "../lmdb/lmdb-compaction.ts";
import { rewriteCheckpoint } from "./checkpoint-rewrite.ts";
import type { Finding } from "./findings.ts";
import type { TextSearch } from "./text-search.ts";

/**
 * Compacts the folder of a state on disk. RocksDB's files are compressed and keep deleted rows, so a search of their bytes
 * proves nothing. Only a checkpoint that this run has written is known to hold no more than a reader finds in it.
 */
export class StateFolder implements OutsideFiles {
  readonly path: string;
  #fresh: CheckpointRef | undefined;
  #firstChunk: Uint8Array | undefined;
  #linkCount = 0;

  constructor(directory: string) {
    this.path = join(directory, STATE_FOLDER);
  }

  /** The directory of the checkpoint that this run has written. */
  get freshPath(): string | undefined {
    return this.#fresh && join(this.path, this.#fresh.name);
  }

  async *rewrite(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      const former = this.#firstChunk === undefined ? checkpointOf(chunk) : undefined;
      this.#firstChunk ??= new Uint8Array(chunk);
      yield former === undefined ? chunk : await this.#withFreshCheckpoint(this.#firstChunk, former);
    }
  }

  /** Another store's checkpoint stays, because it may be the last copy of its rows. */
  async removeOthers(): Promise<void> {
    await removeTemporaryStores(this.path);
    await this.countLinks();
    const found = await findCheckpoints(this.path);
    const ownId = found.find(({ name }) => name === this.#fresh?.name)?.manifest?.storeId ?? this.#storeId;
    for (const { name, manifest } of found) {
      if (name === this.#fresh?.name || (manifest?.storeId ?? ownId) !== ownId) continue;
      await removeDirectory(join(this.path, name));
      await syncDirectory(this.path);
    }
  }

  /** Notes how many links elsewhere will keep the files of checkpoints. */
  async countLinks(): Promise<void> {
    const links = new Map<bigint, bigint>();
    for (const path of (await readdir(this.path, { recursive: true }).catch(ignoreMissing)) ?? []) {
      const file = await lstat(join(this.path, path), { bigint: true });
      if (file.isFile()) links.set(file.ino, (links.get(file.ino) ?? file.nlink) - 1n);
    }
    this.#linkCount = Number([...links.values()].reduce((sum, count) => sum + count, 0n));
  }

  /** Reports what the folder still has. The survey of the snapshot covers the rows and idempotency keys. */
  async *survey(search: TextSearch): AsyncIterable<Finding> {
    if (this.#linkCount > 0) yield { type: "linkedCheckpoint", count: this.#linkCount };
    for (const name of ((await readdir(this.path).catch(ignoreMissing)) ?? []).sort()) {
      const type = indexOfCheckpoint(name) === undefined ? "foreignFile" : "oldCheckpoint";
      if (name !== this.#fresh?.name && name !== KEPT_FOLDER && !Object.values(STATE_NOTE_FILES).includes(name))
        yield { type, path: join(this.path, name) };
    }
    const count = this.#fresh === undefined || search.isEmpty ? 0 : await this.#countInKeys(this.#fresh, search);
    if (count > 0) yield { type: "inKeys", count };
  }

  get #storeId(): string | undefined {
    const records = this.#firstChunk && decodeSnapshotMessage(this.#firstChunk).message.records;
    return identityIn(records?.find((record) => record.type === "Service")?.limits)?.storeId;
  }

  async #withFreshCheckpoint(firstChunk: Uint8Array, former: CheckpointRef): Promise<Uint8Array> {
    // Unless the checkpoint is complete, a working store may have the last copy of a file.
    await openManifest(this.path, former);
    // The copy needs the space that a killed run has taken.
    await removeTemporaryStores(this.path);
    const fresh = await rewriteCheckpoint(this.path, former);
    this.#fresh = fresh;
    const { message, version } = decodeSnapshotMessage(firstChunk);
    const records = message.records.map((record): SnapshotRecord => (record.type === "Checkpoint" ? fresh : record));
    return encodeSnapshotMessage({ ...message, records }, version);
  }

  /** A key can spell a value differently than its row does, such as a UUID, or a field that a conversion computes. */
  async #countInKeys(checkpoint: CheckpointRef, search: TextSearch): Promise<number> {
    const { trees } = (await openManifest(this.path, checkpoint)).state;
    const { store } = await readCheckpoint(this.path, checkpoint);
    const isIn = (key: Key) => typeof key === "string" && search.isIn([key, Buffer.from(key, "latin1")]);
    let count = 0;
    try {
      for (const { name } of trees.used) for (const [key] of store.tree(name).walk()) if (isIn(key)) count += 1;
    } finally {
      store.reader.close();
    }
    return count;
  }
}
