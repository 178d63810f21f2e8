import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type CheckpointRef,
  describeFiles,
  newCheckpointName,
  writeManifest,
} from "../../runtime/storage/state/files/checkpoint-files.ts";

/** Writes a checkpoint whose files have any content, for code that does not open them with RocksDB. */
export async function writeCheckpoint(
  stateDirectory: string,
  index: number,
  contents: Readonly<Record<string, string>>,
): Promise<CheckpointRef> {
  const name = newCheckpointName(index);
  const directory = join(stateDirectory, name);
  mkdirSync(directory, { recursive: true });
  for (const [file, content] of Object.entries(contents)) writeFileSync(join(directory, file), content);
  const files = await describeFiles(directory, []);
  const state = {
    trees: { lastId: 0, used: [], dropped: [] },
    keys: { bytes: 0, firstExpiry: 0, versions: [] },
    tables: { sums: [], tables: [], systemFormat: 2 },
  };
  return { type: "Checkpoint", name, digest: await writeManifest(directory, { type: "Manifest", files, state }) };
}
