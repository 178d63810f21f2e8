/**
 * `--try-upgrade`: fills a temporary store from a backup, and lets a real server upgrade it. So the verdict and its texts
 * are those of a deployment. With `--roll-back` it tries that instead.
 */

import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { archiveToRead } from "../operations/archive/options.ts";
import { snapshotBytes } from "../operations/archive/restore-archive.ts";
import { withIntactFiles } from "../operations/archive/restore-run.ts";
import type { BackupBytes, BackupInfo } from "../operations/backup/backup-file.ts";
import { fillFromBackup } from "../operations/backup/restore.ts";
import { versionsOf } from "../protocol/replicated/machine-versions.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { visibleText } from "../protocol/shared/visible-text.ts";
import { checkServerOptions } from "../server/options.ts";
import { Server } from "../server/server.ts";
import { RowComparison } from "../service/machine/inspection/row-comparison.ts";
import type { ConsensusEngine } from "../storage/engine/consensus.ts";
import { lmdbEngine } from "../storage/engine/lmdb/index.ts";
import { lineLogger } from "./line-logger.ts";
import type { ProgramOptions } from "./options.ts";
import { problemOf } from "./process-control.ts";
import { machineForRollback } from "./roll-back.ts";
import type { Settings } from "./settings.ts";
import { guardUnreleased } from "./start-service.ts";
import { isInconclusive, problemAfterStart, StoreCopy } from "./store-copy.ts";

type Print = (line: string) => void;

interface CopiedState extends BackupInfo {
  /** The entries that an archive has after this snapshot. */
  readonly laterCount: number;
}

/** Resolves with why the upgrade would fail, or with `undefined` if it passes. Rejects if nothing could be tried. */
export async function tryUpgrade(
  program: ProgramOptions,
  settings: Settings,
  source: string,
  write: Print,
): Promise<string | undefined> {
  const print = (line: string) => write(visibleText(line));
  const { asksForRollback } = settings;
  const stateMachine = asksForRollback ? machineForRollback(program.stateMachine) : program.stateMachine;
  const version = versionsOf(stateMachine).version - (asksForRollback ? 1 : 0);
  const change = asksForRollback ? "rollback" : "upgrade";
  const copy = new StoreCopy("upgrade");
  let server: Server | undefined;
  try {
    const options = checkServerOptions(copy.serverOptions({ ...program, stateMachine }, settings));
    guardUnreleased(program, lineLogger(settings, process.stderr));
    const state = await copyState(source, copy.directory, settings, print);
    describeState(state, print);
    // At today's time, the timers that were due since the backup would change rows too.
    const timeBehindMs = Math.max(0, Date.now() - state.takenAtUnixMs);
    const started = new Server({ ...options, timeBehindMs, onlyRollsBack: asksForRollback });
    server = started;
    const rows = new RowComparison(join(copy.directory, "rows"), () => started.inspect());
    beforeLeading(options.engine, () => rows.recordBefore());
    const problem = await activate(started, stateMachine, version, settings.acceptsLoss);
    if (problem !== undefined) return visibleText(problem);
    if (state.version === version)
      throw new InvalidArgumentError(`${source} has version ${version} already, so there is no ${change} to try`);
    // Any upgrade passes on empty tables. The rows are probably in the later entries, so a pass would be misleading.
    if (rows.wasEmpty && state.laterCount > 0)
      throw new InvalidArgumentError(`the newest snapshot of ${source} has no rows yet: try a file of hawser backup`);
    for await (const line of rows.report()) print(line);
    print(`The ${change} from version ${state.version} to ${version} passes with the state of entry ${state.index}.`);
    return undefined;
  } finally {
    await server?.stop();
    copy.remove();
  }
}

async function copyState(source: string, directory: string, settings: Settings, print: Print): Promise<CopiedState> {
  const fill = (bytes: BackupBytes) => fillFromBackup(lmdbEngine({ directory }), bytes, "trial");
  print(`Copying ${source} into the temporary directory ${directory}.`);
  if (!(await isArchive(source))) return { ...(await fill(createReadStream(source))), laterCount: 0 };
  const archive = archiveToRead(
    { to: source, key: settings.text("backupKey"), insecure: settings.isOn("insecure") },
    print,
  );
  try {
    // The advice of a restore is about the entries, which are not read.
    const state = await withIntactFiles(archive, {}, ignore, async (plan) => {
      const info = await fill(snapshotBytes(archive, plan));
      return { ...info, laterCount: (plan.logs.at(-1)?.to ?? info.index) - info.index };
    });
    if (state !== undefined) return state;
    throw new InvalidArgumentError(
      `${archive.name} has no state of a continuous backup. If it is a data directory, try a file of hawser backup`,
    );
  } finally {
    archive.close();
  }
}

async function isArchive(source: string): Promise<boolean> {
  if (source.includes("://")) return true;
  try {
    return (await stat(source)).isDirectory();
  } catch (cause) {
    throw new InvalidArgumentError(`${source} cannot be read (${(cause as NodeJS.ErrnoException).code})`, { cause });
  }
}

function describeState({ index, takenAtUnixMs, version, laterCount }: CopiedState, print: Print): void {
  print(`The state is that of entry ${index}, from ${new Date(takenAtUnixMs).toJSON()}, in version ${version}.`);
  if (laterCount === 0) return;
  print(
    `Entries after this snapshot that are left out, because they need the code that wrote them: ${laterCount}. ` +
      "A file of hawser backup has the present state.",
  );
}

/** An engine announces its leader when the state is loaded, and the server may upgrade from then on. */
function beforeLeading(engine: ConsensusEngine, run: () => void): void {
  const start = engine.start.bind(engine);
  engine.start = (application) =>
    start({
      ...application,
      onLeadership(leadership) {
        if (leadership.role === "leader") run();
        application.onLeadership(leadership);
      },
    });
}

async function activate(
  server: Server,
  stateMachine: StateMachine,
  version: number,
  acceptLoss: boolean,
): Promise<string | undefined> {
  try {
    // The start activates the oldest version that the code serves. Any later one waits for an operator.
    await server.start();
    const problem = await problemAfterStart(server, stateMachine);
    if (problem === undefined && server.status().version !== version) await server.upgrade({ version, acceptLoss });
    return problem;
  } catch (error) {
    if (isInconclusive(error)) throw error;
    return problemOf(error);
  }
}

function ignore(): void {}
