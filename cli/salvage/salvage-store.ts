import { dirname } from "node:path";
import { backupFrames, verifyBackup } from "../../runtime/operations/backup/backup-file.ts";
import { timeOfSnapshot } from "../../runtime/operations/backup/member-backup.ts";
import type { Loss } from "../../runtime/operations/backup/salvage/losses.ts";
import { SalvagedSnapshot } from "../../runtime/operations/backup/salvage/salvaged-snapshot.ts";
import { mayBeLocked } from "../../runtime/storage/engine/directory-lock.ts";
import {
  type Catalog,
  EngineError,
  isMemberSource,
  mayChangeState,
  openDirectorySource,
  openMemberSource,
  readLog,
} from "../../runtime/storage/engine/inspection/index.ts";
import type { LogSource } from "../../runtime/storage/engine/inspection/log-source.ts";
import { intoPlace, type Write } from "../backup/destination.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import { describeBackup } from "../describe.ts";
import { withByteProgress } from "../progress.ts";
import { storedDefinition } from "../state/stored-definition.ts";
import { escaped } from "../store/log-lines.ts";
import { LossLines } from "./loss-lines.ts";

interface Choices {
  readonly out: string;
  readonly functions: string | undefined;
}

/** Writes the backup, and prints what it lacks. */
export async function salvageStore(
  path: string,
  { out, functions }: Choices,
  output: CommandOutput,
): Promise<ExitCode> {
  let isLogDamaged = false;
  const onDamagedLog = (problem: string) => {
    isLogDamaged = true;
    output.printError(problem);
  };
  const member = (await isMemberSource(path)) ? await openMemberSource(path) : undefined;
  const source = member ?? (await openDirectorySource(path, onDamagedLog));
  try {
    await refuseRunningServer(member === undefined ? path : dirname(member.manifestPath));
    const { snapshot } = source;
    if (snapshot === undefined)
      throw new CommandError(`${path} has no snapshot yet, only entries: hawser log prints them`);
    const salvaged = new SalvagedSnapshot(snapshot, output.printError);
    const frames = backupFrames(salvaged.chunks(), await timeOfSnapshot(snapshot, path));
    const info = await intoPlace(out, ({ write }) =>
      withByteProgress(output, { step: "saving" }, written(frames, write), verifyBackup),
    );
    const from = info.index + 1;
    const entries = isLogDamaged ? [damagedEntries(from)] : await laterEntries(source, from, output);
    const losses = [...salvaged.losses, ...entries];
    const lines = new LossLines(await definitionOf(salvaged.catalog, functions, output));
    for (const line of losses.flatMap((loss) => lines.of(loss))) output.print(escaped(line));
    if (losses.length === 0) output.print("Nothing in this directory is lost.");
    if (member !== undefined)
      output.print(`Any entries from ${from} on are only in etcd; hawser log --etcd prints them.`);
    output.print(`${out} is a ${describeBackup(info)}`);
    return losses.length === 0 ? 0 : 1;
  } finally {
    await source.close();
  }
}

/** A server deletes files, which would count as lost. Windows does not show whether one runs. */
async function refuseRunningServer(directory: string): Promise<void> {
  if (process.platform !== "win32" && (await mayBeLocked(directory)))
    throw new CommandError(`a server uses ${directory}: stop it first`);
}

async function* written(frames: AsyncIterable<Uint8Array>, write: Write): AsyncGenerator<Uint8Array> {
  for await (const frame of frames) {
    await write(frame);
    yield frame;
  }
}

async function laterEntries(source: LogSource, from: number, output: CommandOutput): Promise<readonly Loss[]> {
  let to: number | undefined;
  try {
    for await (const item of readLog(source, from, Number.MAX_SAFE_INTEGER)) {
      if (item.type === "gone") return [damagedEntries(from)];
      if (mayChangeState(item.entry)) to = item.entry.index;
    }
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    output.printError(error.message);
    return [damagedEntries(from)];
  }
  return to === undefined ? [] : [{ type: "entries", from, to }];
}

function damagedEntries(from: number): Loss {
  return { type: "entries", from, to: undefined };
}

/** The backup is written by now, so its losses must be listed even without the schema. */
async function definitionOf(catalog: Catalog | undefined, functions: string | undefined, output: CommandOutput) {
  try {
    return catalog && (await storedDefinition(catalog, functions));
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    output.printError(`rows are not decoded: ${error.message}`);
    return undefined;
  }
}
