/** Removes the bytes of deleted data from a directory that no server uses, for `hawser compact`. */

import { readdir, realpath, rm } from "node:fs/promises";
import { join } from "node:path";
import { ignoreMissing, STATE_FOLDER } from "../../state/files/checkpoint-files.ts";
import { isCallMark } from "../call-marks.ts";
import { EngineError } from "../consensus.ts";
import { errorCodeOf, unusableDirectory } from "../data-directory.ts";
import { isFlag } from "../directory-lock.ts";
import type { EtcdEngineOptions } from "../etcd/options.ts";
import { isSnapshotFile } from "../etcd/snapshots/snapshot-files.ts";
import { KEPT_FOLDER, keptFoldersOf, keptKindOf } from "../kept-files.ts";
import { compactStore } from "../lmdb/lmdb-compaction.ts";
import { dataFile } from "../lmdb/lmdb-data-file.ts";
import { lockFile } from "../lmdb/lmdb-files.ts";
import { isHomeMark } from "../lmdb/store-files.ts";
import { isQueryNote } from "../query-notes.ts";
import type { Finding } from "./findings.ts";
import { compactSnapshots } from "./member-snapshots.ts";
import { StateFolder } from "./state-folder.ts";
import { surveyStore } from "./survey.ts";
import { TextSearch } from "./text-search.ts";

export type { Finding };

export interface CompactionOptions {
  /** Texts to search for afterwards. */
  readonly texts: readonly string[];
  /** The member of a cluster whose snapshots the directory has. */
  readonly member: EtcdEngineOptions | undefined;
}

/** Compacts the store of one machine, or the snapshots of a member. Throws `EngineError` and `InvalidArgumentError`. */
export async function* compactDirectory(path: string, { texts, member }: CompactionOptions): AsyncIterable<Finding> {
  const search = new TextSearch(texts);
  try {
    const directory = await realpath(path);
    const names = await readdir(directory);
    const [hasStore, hasSnapshots] = [names.includes(dataFile), names.some(isSnapshotFile)];
    if (!hasSnapshots && (!hasStore || member !== undefined)) {
      const lack = hasStore
        ? "is the store of one machine, which needs no etcd"
        : `has no ${dataFile} and no snapshots of a member`;
      throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${directory} ${lack}`);
    }
    const state = new StateFolder(directory);
    if (hasStore && hasSnapshots && names.includes(STATE_FOLDER)) {
      const problem = `${directory} has both ${dataFile} and snapshots of a member, and either may own ${state.path}`;
      throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${problem}: move the store that is not in use away`);
    }
    if (hasStore) {
      const count = await compactStore(directory, state);
      if (count > 0) yield { type: "hardLinks", count };
      yield* surveyStore(directory, search);
    }
    if (hasSnapshots) yield* compactSnapshots(directory, member, search, state);
    // The compaction has shown that no server uses the directory.
    for (const folder of keptFoldersOf(directory)) yield* deleteKeptStates(folder);
    if (member !== undefined) yield* compactEtcd(member);
    yield* state.survey(search);
    for (const name of (await readdir(directory)).sort()) {
      const isOwn =
        name === dataFile ||
        name === lockFile ||
        name === STATE_FOLDER ||
        name === KEPT_FOLDER ||
        isSnapshotFile(name) ||
        isFlag(name) ||
        isHomeMark(name) ||
        isCallMark(name) ||
        isQueryNote(name);
      if (!isOwn) yield { type: "foreignFile", path: join(directory, name) };
    }
    if (!search.isEmpty) yield* search.inFiles(directory, state.freshPath);
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    const isMissing = errorCodeOf(error) === "ENOENT" && error.syscall === "realpath";
    throw isMissing
      ? new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${path} does not exist`)
      : unusableDirectory(path, error);
  }
}

/** Deletes the states that leaders have kept in etcd. Servers may run meanwhile. Throws like `compactDirectory`. */
export async function* compactEtcd(options: Omit<EtcdEngineOptions, "memberId">): AsyncIterable<Finding> {
  // Loaded on demand, because the etcd client needs packages that a single-machine installation lacks.
  const { deleteKeptKeys } = await import("../inspection/etcd-source.ts");
  for (const path of await deleteKeptKeys(options)) yield { type: "keptState", path };
}

async function* deleteKeptStates(folder: string): AsyncIterable<Finding> {
  for (const name of ((await readdir(folder).catch(ignoreMissing)) ?? []).sort()) {
    const [path, kind] = [join(folder, name), keptKindOf(name)];
    if (kind !== undefined) await rm(path, { recursive: true });
    if (kind !== "label") yield { type: kind === "state" ? "keptState" : "foreignFile", path };
  }
}
