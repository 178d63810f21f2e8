import { mkdir, readdir, rename, stat } from "node:fs/promises";
import { join } from "node:path";
import type { BuildSummary, StateSummary } from "../../../../generated/state/messages.ts";
import { syncDirectory } from "../../../shared/shell/sync-directory.ts";
import { boundOf, summaryUpTo } from "../../state/build-bounds.ts";
import {
  type CheckpointRef,
  describeFiles,
  indexOfCheckpoint,
  MANIFEST_FILE,
  newCheckpointName,
  openManifest,
  removeDirectory,
  writeManifest,
} from "../../state/files/checkpoint-files.ts";
import { openRocksStore } from "../../state/files/rocks-store.ts";
import { readCheckpoint } from "../../state/files/with-rows.ts";
import { temporaryPath } from "../../state/files/working-store.ts";
import type { StateStore } from "../../state/state-store.ts";
import { successor, type Tree } from "../../state/tree.ts";
import { EngineError } from "../consensus.ts";
import { makeLike } from "../file-owner.ts";

/**
 * Makes a checkpoint with the same state, in files that have never held anything else. RocksDB's own compaction would not do:
 * its MANIFEST keeps the first and last keys of former files. A kill leaves only what a start or another run removes.
 */
export async function rewriteCheckpoint(stateDirectory: string, former: CheckpointRef): Promise<CheckpointRef> {
  const { storeId, state } = await openManifest(stateDirectory, former);
  const folderOwner = await stat(join(stateDirectory, former.name));
  const fileOwner = await stat(join(stateDirectory, former.name, MANIFEST_FILE));
  const { store } = await readCheckpoint(stateDirectory, former);
  const work = temporaryPath(stateDirectory, "work");
  const copy = join(work, "copy");
  try {
    await mkdir(work);
    await makeLike(folderOwner, work);
    await copyTrees(store, state, work, copy);
    await makeLike(folderOwner, copy);
    checkCopy(copy, state);
    const files = await describeFiles(copy, []);
    const digest = await writeManifest(copy, { type: "Manifest", storeId, files, state: withoutDeleted(state, store) });
    for (const file of await readdir(copy)) await makeLike(fileOwner, join(copy, file));
    const name = newCheckpointName(indexOfCheckpoint(former.name) as number);
    await rename(copy, join(stateDirectory, name));
    await syncDirectory(stateDirectory);
    return { type: "Checkpoint", name, digest };
  } finally {
    store.reader.close();
    await removeDirectory(work);
  }
}

async function copyTrees(store: StateStore, { trees }: StateSummary, work: string, copy: string): Promise<void> {
  const target = openRocksStore(work, "work");
  try {
    for (const { name, id } of trees.used.toSorted((a, b) => a.id - b.id))
      for (const [key, value] of store.tree(name).walk()) target.put(id, key, value);
    await target.checkpoint(copy);
  } finally {
    target.close();
  }
}

/** Reads everything back, because the copy is about to replace the original. */
function checkCopy(directory: string, { trees }: StateSummary): void {
  const copy = openRocksStore(directory, "read");
  try {
    for (const { name, id, size } of trees.used) {
      const cursor = copy.cursor(id, {});
      let count = 0;
      while (cursor.next() !== undefined) count += 1;
      cursor.close();
      if (count !== size)
        throw new EngineError(
          "ERR_STORE_CORRUPT",
          `the copy of ${name} has ${count} keys instead of ${size}, so the store stays as it is`,
        );
    }
  } finally {
    copy.close();
  }
}

function withoutDeleted(state: StateSummary, store: StateStore): StateSummary {
  const used = state.trees.used.map((tree) => ({ ...tree, hasDeletions: false }));
  const tables = state.tables.tables.map((table) => ({
    ...table,
    indexes: table.indexes.map((index) => ({
      ...index,
      build: index.build && atExistingRow(index.build, store.tree(table.tree)),
    })),
  }));
  return { ...state, trees: { ...state.trees, used, dropped: [] }, tables: { ...state.tables, tables } };
}

/** A build may have stopped at a row that is deleted now. The key before it describes the same progress. */
function atExistingRow(build: BuildSummary, rows: Tree): BuildSummary {
  const bound = boundOf(build);
  if (bound === undefined) return build;
  return summaryUpTo(
    rows.visit({ high: successor(bound), reverse: true }, () => false),
    build.doneRows,
  );
}
