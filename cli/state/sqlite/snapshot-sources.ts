/** Gets one snapshot with all its rows from a running service, a directory, a backup or an archive. */
import { stat } from "node:fs/promises";
import { Archive } from "../../../runtime/operations/archive/archive.ts";
import { isMemberSource, type SnapshotRecord } from "../../../runtime/storage/engine/inspection/index.ts";
import { findLeader, type Leader } from "../../cluster/admin-client.ts";
import type { CommandOutput } from "../../command.ts";
import { refuseOptions, type Source, type StateValues } from "../source.ts";
import { backupRecords, withAllRecords } from "../stored-state.ts";
import { type ArchiveValues, withArchivedSnapshot } from "./archived-snapshot.ts";

export interface SnapshotChoice {
  readonly source: Source;
  readonly values: StateValues & ArchiveValues;
}

/** `leader` is the member that has sent the records, if the source is a running service. */
type Use<Result> = (records: AsyncIterable<SnapshotRecord>, leader?: Leader) => Promise<Result>;

/** `use` is called again if it fails at a damaged file of an archive, and others can replace that file. */
export async function withSnapshot<Result>(
  { source, values }: SnapshotChoice,
  output: CommandOutput,
  use: Use<Result>,
): Promise<Result> {
  const archive = await archiveAddressIn(source);
  if (archive !== undefined) return withArchivedSnapshot(archive, values, output, use);
  refuseOptions("rows", values, ["at", "accept-end", "chain", "server"], "without an archive");
  if ("path" in source) return withAllRecords(source.path, use);
  const leader = await findLeader("rows", source.urls, values);
  async function* download(): AsyncGenerator<Uint8Array> {
    yield* await leader.read("api/backup?export");
  }
  return use(backupRecords(download()), leader);
}

async function archiveAddressIn(source: Source): Promise<string | undefined> {
  if ("urls" in source) return undefined;
  if (/^s3:\/\//i.test(source.path)) return source.path;
  const isDirectory = (await stat(source.path).catch(() => undefined))?.isDirectory();
  if (!isDirectory || (await isMemberSource(source.path))) return undefined;
  const archive = new Archive(source.path, undefined);
  const chains = await archive.chains().finally(() => archive.close());
  return chains.length > 0 ? source.path : undefined;
}
