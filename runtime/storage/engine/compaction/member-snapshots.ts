import { stat } from "node:fs/promises";
import { withRows } from "../../state/files/with-rows.ts";
import { removeTemporaryStores } from "../../state/files/working-store.ts";
import { EngineError } from "../consensus.ts";
import type { EtcdEngineOptions } from "../etcd/options.ts";
import { DamagedSnapshotError } from "../etcd/snapshots/snapshot-errors.ts";
import { SnapshotFiles } from "../etcd/snapshots/snapshot-files.ts";
import type { SnapshotFile } from "../etcd/store/copy-records.ts";
import { makeLike } from "../file-owner.ts";
import type { Finding } from "./findings.ts";
import type { StateFolder } from "./state-folder.ts";
import { surveySnapshot } from "./survey.ts";
import type { TextSearch } from "./text-search.ts";

/**
 * Deletes the incomplete snapshots in the directory of a cluster's member. With `member` it also deletes the snapshots that
 * are older than the member's promised one. Only etcd knows which snapshot is promised: the newest file may never have been
 * promised, and then no member would load it.
 */
export async function* compactSnapshots(
  directory: string,
  member: EtcdEngineOptions | undefined,
  search: TextSearch,
  state: StateFolder,
): AsyncIterable<Finding> {
  const files = await SnapshotFiles.open(directory);
  try {
    await state.countLinks();
    if (member !== undefined) {
      const promised = await checkedPromise(files, member, directory);
      await files.freeSpace(promised.digest);
      if (files.checkpointOf(promised.digest) !== undefined) await rewritePromised(files, promised, member, state);
    }
    await files.dropIncomplete();
    const kept = files.all.toSorted((one, other) => one.index - other.index);
    for (const file of kept) yield* surveySnapshot(withRows(files.chunks(file), state.path), file.index, search);
    // Only now are the checkpoints known to be complete, so that no working store has the last copy of a file.
    await removeTemporaryStores(state.path);
    if (kept.length > 1) yield { type: "severalSnapshots", count: kept.length };
  } catch (cause) {
    if (!(cause instanceof DamagedSnapshotError)) throw cause;
    const advice = "start the member, which replaces a damaged snapshot, and stop it again";
    throw new EngineError("ERR_STORE_CORRUPT", `${cause.message}; ${advice}`, { cause });
  } finally {
    await files.close();
  }
}

/** The new checkpoint gives the snapshot another digest. Replacing the promise is the commit, so a kill leaves a promised one. */
async function rewritePromised(
  files: SnapshotFiles,
  former: SnapshotFile,
  member: EtcdEngineOptions,
  state: StateFolder,
): Promise<void> {
  const { replacePromise } = await import("../inspection/etcd-source.ts");
  const owner = await stat(files.manifestPath(former.digest));
  const storeId = files.storeIdOf(former.digest) as string;
  const fresh = await files.write(storeId, former.index, state.rewrite(files.chunks(former)));
  for (const path of [files.manifestPath(fresh.digest), files.partsPath(fresh.digest)]) await makeLike(owner, path);
  await replacePromise(member, storeId, former, fresh);
  const newer = files.all.filter(({ index }) => index > fresh.index);
  await files.keep(
    storeId,
    [fresh, ...newer].map(({ digest }) => digest),
  );
}

/** The promised snapshot, after all its parts were read and found intact. */
async function checkedPromise(
  files: SnapshotFiles,
  member: EtcdEngineOptions,
  directory: string,
): Promise<SnapshotFile> {
  // Loaded on demand, because the etcd client needs packages that a single-machine installation lacks.
  const { promisedDigest } = await import("../inspection/etcd-source.ts");
  const digest = await promisedDigest(member);
  const file = files.all.find((candidate) => candidate.digest === digest);
  if (file === undefined) {
    const problem = `etcd names no snapshot of the member ${member.memberId} that is in ${directory}`;
    throw new EngineError("ERR_SNAPSHOT_MISSING", `${problem}; check the member's name, the prefix and the directory`);
  }
  for await (const _ of files.chunks(file));
  return file;
}
