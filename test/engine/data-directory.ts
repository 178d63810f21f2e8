import { readdirSync, rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { ConsensusEngine } from "../../runtime/storage/engine/consensus.ts";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { LmdbStore } from "../../runtime/storage/engine/lmdb/lmdb-store.ts";
import { DirectoryDisk } from "../../runtime/storage/engine/lmdb/write-ahead-disk.ts";
import { WriteAheadStore } from "../../runtime/storage/engine/lmdb/write-ahead-store.ts";
import { SingleMemberEngine } from "../../runtime/storage/engine/single-member-engine.ts";
import { copyStore } from "../support/copy-store.ts";
import { bytes, Recorder } from "./recorder.ts";

/** A new directory that is removed after the test. */
export async function makeDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "hawser-lmdb-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

/** Starts an engine on `directory` that is stopped after the test. */
export async function startEngine(
  directory: string,
  application: Recorder = new Recorder(),
  disk?: DirectoryDisk,
): Promise<{ engine: ConsensusEngine; application: Recorder }> {
  const engine = disk
    ? new SingleMemberEngine(new WriteAheadStore(new LmdbStore(directory), disk))
    : lmdbEngine({ directory });
  onTestFinished(() => engine.stop());
  await engine.start(application);
  return { engine, application };
}

/** A disk whose records are written by `around`, which can do other things before and after `write`. */
export function interruptedDisk(
  directory: string,
  around: (write: () => Promise<void>, position: number) => Promise<void>,
): DirectoryDisk {
  const disk = new DirectoryDisk(directory);
  const create = disk.create.bind(disk);
  disk.create = async (id, content) => {
    const file = await create(id, content);
    const write = file.write.bind(file);
    file.write = (record, position) => around(async () => write(record, position), position);
    return file;
  };
  return disk;
}

/** A new directory with what a kill would leave in `directory` now. No write may be under way. */
export async function copyOf(directory: string): Promise<string> {
  const copy = await makeDirectory();
  copyStore(directory, copy);
  return copy;
}

/** The payloads that a start would find if the engine on `directory` were killed now. */
export async function payloadsAfterKill(directory: string): Promise<readonly string[]> {
  const { engine, application } = await startEngine(await copyOf(directory));
  await engine.stop();
  return application.payloads;
}

export function writeAheadFilesOf(directory: string): readonly string[] {
  return readdirSync(directory).flatMap((name) => (name.endsWith(".ahead") ? join(directory, name) : []));
}

/** Removes the sockets that show which process uses the directory. Nobody should do this. */
export function removeFlags(directory: string): void {
  const flags = readdirSync(directory).filter((name) => name.endsWith(".sock"));
  if (flags.length === 0) throw new Error(`${directory} has no socket`);
  for (const flag of flags) rmSync(join(directory, flag));
}

/** Proposes `payloads` together and waits until they are applied. */
export async function proposeAll(engine: ConsensusEngine, payloads: readonly string[]): Promise<void> {
  await Promise.all(payloads.map((payload) => engine.propose(bytes(payload))));
  await engine.readBarrier();
}

/** `count` different payloads. */
export function payloadsOf(name: string, count: number): string[] {
  return Array.from({ length: count }, (_, number) => `${name}-${number}`);
}
