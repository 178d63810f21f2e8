/** Reads the snapshots that a cluster's member keeps on its disk. It needs no etcd, takes no lock, and changes no file. */
import { open, readdir, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { SnapshotManifest } from "../../../../generated/member-snapshots/messages.ts";
import type { History } from "../../../../generated/protocol/messages.ts";
import { identityIn } from "../../../protocol/replicated/store-identity.ts";
import { ignoreMissing, STATE_FOLDER } from "../../state/files/checkpoint-files.ts";
import { checkpointOf, readCheckpoint, withRows } from "../../state/files/with-rows.ts";
import { EngineError } from "../consensus.ts";
import { errorCodeOf, unusableDirectory } from "../data-directory.ts";
import { DamagedSnapshotError } from "../etcd/snapshots/snapshot-errors.ts";
import { chunksOf, decodeManifest } from "../etcd/snapshots/snapshot-files.ts";
import { dataFile } from "../lmdb/lmdb-data-file.ts";
import { readSnapshotChunk } from "../log-reading.ts";
import type { LocalSnapshot, LocalSource, OnDamage } from "./log-source.ts";

/** One snapshot of a member. The entries after it are only in etcd. */
export interface MemberSource extends LocalSource {
  readonly snapshot: LocalSnapshot;
  readonly manifestPath: string;
}

/** What the first chunk of a snapshot says about its state. */
export interface SnapshotHead {
  /** That of its manifest. */
  readonly path: string;
  /** The id that a restore keeps. */
  readonly storeId: string | undefined;
  readonly history: History;
  readonly atUnixMs: number;
}

interface FoundSnapshot {
  readonly path: string;
  /** `undefined` if it is damaged. */
  readonly manifest: SnapshotManifest | undefined;
}

/** Whether a path is a member's `SNAPSHOTS`, or the manifest of one snapshot in it. */
export async function isMemberSource(path: string): Promise<boolean> {
  if (isManifest(path)) return true;
  // The other readers explain a path that cannot be listed.
  const names = await readdir(path).catch((): string[] => []);
  return names.some(isManifest) && !names.includes(dataFile);
}

/** Opens the snapshot of a manifest, or the newest one in a directory. Throws `EngineError`. */
export async function openMemberSource(path: string): Promise<MemberSource> {
  try {
    return await openSnapshot(isManifest(path) ? await readManifest(path) : await newestIn(path));
  } catch (error) {
    throw explained(error, path);
  }
}

/** The highest entry first. Leaves out damaged snapshots, and those of format 1, which has no history. */
export async function snapshotHeadsIn(directory: string): Promise<readonly SnapshotHead[]> {
  const names = (await readdir(directory).catch(ignoreMissing)) ?? [];
  const heads = await Promise.all(names.filter(isManifest).map((name) => headOf(join(directory, name))));
  return heads.filter((head) => head !== undefined).sort((a, b) => b.history.index - a.history.index);
}

async function headOf(path: string): Promise<SnapshotHead | undefined> {
  try {
    const { manifest } = await readManifest(path);
    if (manifest === undefined) return undefined;
    await using opened = await open(partsPathOf(path));
    const first = await chunksOf(opened, manifest.parts, partsPathOf(path)).next();
    const [start, service] = first.done ? [] : readSnapshotChunk(first.value, manifest.index).records;
    if (start?.type !== "Start" || service?.type !== "Service") return undefined;
    const { epochs = [], restoreIndex = 0, newestAt: atUnixMs, limits } = service;
    const history = { index: start.appliedIndex, epochs, restoreIndex };
    return { path, storeId: identityIn(limits)?.storeId, history, atUnixMs };
  } catch (error) {
    // A running member may have just replaced the snapshot.
    if (error instanceof DamagedSnapshotError || errorCodeOf(error) === "ENOENT") return undefined;
    throw explained(error, dirname(path));
  }
}

async function openSnapshot({ path, manifest }: FoundSnapshot): Promise<MemberSource> {
  if (manifest === undefined) throw new DamagedSnapshotError(`${path} is damaged`);
  const { index, parts } = manifest;
  const partsPath = partsPathOf(path);
  const opened = await open(partsPath).catch(ignoreMissing);
  if (opened === undefined) throw new DamagedSnapshotError(`${partsPath} is missing`);
  const stored = async function* (): AsyncGenerator<Uint8Array> {
    try {
      yield* chunksOf(opened, parts, partsPath);
    } catch (error) {
      throw explained(error, dirname(path));
    }
  };
  const intactChunks = async function* (onDamage: OnDamage): AsyncGenerator<Uint8Array> {
    let start = 0;
    for (const part of parts) {
      try {
        yield* chunksOf(opened, [part], partsPath, start);
      } catch (error) {
        if (!(error instanceof DamagedSnapshotError) && errorCodeOf(error) !== "EIO") throw error;
        onDamage(`${partsPath} is damaged after byte ${start}`);
      }
      start += part.byteLength;
    }
  };
  try {
    const first = await chunksOf(opened, parts, partsPath).next();
    const checkpoint = first.done ? undefined : checkpointOf(first.value);
    const stateDirectory = join(dirname(path), STATE_FOLDER);
    const onDisk = checkpoint && {
      stateDirectory,
      checkpoint,
      chunks: stored,
      open: () => readCheckpoint(stateDirectory, checkpoint),
    };
    return {
      manifestPath: path,
      snapshot: { index, chunks: () => withRows(stored(), stateDirectory), intactChunks, ...(onDisk && { onDisk }) },
      lastIndex: index,
      entriesFrom: async () => [],
      close: () => opened.close(),
    };
  } catch (error) {
    await opened.close();
    throw error;
  }
}

/** A member keeps the files of its former stores, whose indexes and times cannot show which one has served last. */
async function newestIn(directory: string): Promise<FoundSnapshot> {
  const names = (await readdir(directory)).filter(isManifest);
  const found = await Promise.all(names.map((name) => readManifest(join(directory, name))));
  const stores = new Set(found.map(({ manifest }) => manifest?.storeId));
  const [newest] = found.sort((a, b) => (b.manifest?.index ?? 0) - (a.manifest?.index ?? 0));
  if (newest !== undefined && stores.size === 1) return newest;
  const heads = await snapshotHeadsIn(directory);
  const choices = found.map(({ path, manifest }) => {
    const head = heads.find((candidate) => candidate.path === path);
    if (head === undefined) return `${path}${manifest === undefined ? " (damaged)" : ""}`;
    return `${path} (entry ${head.history.index} of ${new Date(head.atUnixMs).toJSON()})`;
  });
  const reason = stores.has(undefined) ? "a damaged manifest" : "snapshots of several stores";
  const advice = "Give one of these files instead";
  throw new EngineError(
    "ERR_DATA_DIRECTORY_UNUSABLE",
    `${directory} has ${reason}, so the newest state is unknown. ${advice}: ${choices.join(", ")}`,
  );
}

async function readManifest(path: string): Promise<FoundSnapshot> {
  try {
    return { path, manifest: decodeManifest(await readFile(path), basename(path, ".manifest")) };
  } catch (error) {
    if (error instanceof DamagedSnapshotError) return { path, manifest: undefined };
    throw error;
  }
}

function partsPathOf(manifestPath: string): string {
  return manifestPath.replace(/manifest$/, "parts");
}

function isManifest(path: string): boolean {
  return /^[0-9a-f]{64}\.manifest$/.test(basename(path));
}

function explained(cause: unknown, path: string): unknown {
  if (cause instanceof DamagedSnapshotError) return new EngineError("ERR_STORE_CORRUPT", cause.message, { cause });
  return cause instanceof Error && "syscall" in cause ? unusableDirectory(path, cause) : cause;
}
