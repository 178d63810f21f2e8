/** An archive has a snapshot, and the entries after it. Only the service's own program can apply those. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { Archive } from "../../../runtime/operations/archive/archive.ts";
import type { RestorePlan } from "../../../runtime/operations/archive/history/restore-plan.ts";
import { entriesOf, snapshotBytes } from "../../../runtime/operations/archive/restore-archive.ts";
import { withIntactFiles } from "../../../runtime/operations/archive/restore-run.ts";
import { type StateChoice, wantedBy } from "../../../runtime/operations/archive/wanted-state.ts";
import { EXPORT_ONLY } from "../../../runtime/run/export-only.ts";
import { mayChangeState, type SnapshotRecord } from "../../../runtime/storage/engine/inspection/index.ts";
import { CommandError, type CommandOutput } from "../../command.ts";
import { timeOf } from "../../describe.ts";
import { onInterrupt } from "../../on-interrupt.ts";
import { isInsecure, secretOfServer } from "../../store/store-options.ts";
import { backupRecords, fileBytes } from "../stored-state.ts";

export interface ArchiveValues extends StateChoice {
  /** The program that runs the service. */
  readonly server?: string | undefined;
}

type Use<Result> = (records: AsyncIterable<SnapshotRecord>) => Promise<Result>;

export async function withArchivedSnapshot<Result>(
  address: string,
  values: ArchiveValues,
  output: CommandOutput,
  use: Use<Result>,
): Promise<Result> {
  const wanted = wantedBy(values);
  if (values.server !== undefined) return withReplay(values.server, replayFlags(address, values), output, use);
  const archive = new Archive(
    address,
    secretOfServer("backupKey"),
    (problem) => output.printError(`trying again: ${problem}`),
    isInsecure(),
  );
  try {
    const result = await withIntactFiles(archive, wanted, output.printError, async (plan) => {
      if (await hasLaterChanges(archive, plan)) throw laterChangesError(plan);
      return use(backupRecords(snapshotBytes(archive, plan)));
    });
    if (result === undefined) throw new CommandError(`${archive.name} has no state of a continuous backup`);
    return result;
  } finally {
    archive.close();
  }
}

async function hasLaterChanges(archive: Archive, plan: RestorePlan): Promise<boolean> {
  for await (const entry of entriesOf(archive, plan)) if (mayChangeState(entry)) return true;
  return false;
}

function laterChangesError({ snapshot }: RestorePlan): CommandError {
  const problem = `only the service's code can apply the entries after the snapshot of ${timeOf(snapshot.atUnixMs)}`;
  const advice = `name its program, as in --server dist/server.js, or take the snapshot with --at ${snapshot.index}`;
  return new CommandError(`${problem}: ${advice}`);
}

function replayFlags(address: string, { at, chain, "accept-end": acceptsEnd }: ArchiveValues): readonly string[] {
  const flags = [`--backup-to=${address}`];
  if (at !== undefined) flags.push(`--at=${at}`);
  if (chain !== undefined) flags.push(`--chain=${chain}`);
  if (acceptsEnd) flags.push("--accept-end");
  return flags;
}

/** The backup goes through a file, because the program's own code may print to its standard output. */
async function withReplay<Result>(program: string, flags: readonly string[], output: CommandOutput, use: Use<Result>) {
  const folder = mkdtempSync(join(tmpdir(), "hawser-rows-"));
  const backup = join(folder, "backup");
  const child = spawn(process.execPath, [resolve(program), ...flags, `--export-archive=${backup}`], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, [EXPORT_ONLY]: "true" },
  });
  const cleanUp = () => {
    child.kill();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    using _ = onInterrupt(cleanUp);
    for (const input of [child.stdout, child.stderr]) createInterface({ input }).on("line", output.printError);
    const [exitCode, signal] = await once(child, "close");
    if (exitCode !== 0)
      throw new CommandError(`${program} has not replayed the archive: it ended with ${signal ?? exitCode}`);
    return await use(backupRecords(fileBytes(backup)));
  } finally {
    cleanUp();
  }
}
