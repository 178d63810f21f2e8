/** `--export-archive`: replays an archive up to one entry, and writes that state as a backup. `hawser rows --server` reads it. */
import { open, rm } from "node:fs/promises";
import { archiveToRead } from "../operations/archive/options.ts";
import { withIntactFiles } from "../operations/archive/restore-run.ts";
import { type StateChoice, wantedBy } from "../operations/archive/wanted-state.ts";
import { versionsOf } from "../protocol/replicated/machine-versions.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { Server } from "../server/server.ts";
import type { ProgramOptions } from "./options.ts";
import { withServerOn } from "./replaying-server.ts";
import type { Settings } from "./settings.ts";
import { optionsFrom } from "./start-service.ts";

/** Rejects if the file exists, or if this code does not give the recorded outcomes. */
export async function exportArchive(
  program: ProgramOptions,
  settings: Settings,
  { path, ...choice }: StateChoice & { readonly path: string },
  print: (line: string) => void,
): Promise<void> {
  const wanted = wantedBy(choice);
  const { continuousBackup: backup } = optionsFrom(settings, program);
  if (backup === undefined) throw new InvalidArgumentError("--export-archive needs BACKUP_TO or --backup-to");
  const archive = archiveToRead(backup, print);
  try {
    const index = await withIntactFiles(archive, wanted, print, (plan) =>
      withServerOn(plan, { program, settings, archive }, (server) => writeBackup(server, program, path)),
    );
    if (index === undefined) throw new InvalidArgumentError(`${archive.name} has no state of a continuous backup`);
    print(`Replayed up to entry ${index}.`);
  } finally {
    archive.close();
  }
}

/** Resolves with the last entry of the backup. */
async function writeBackup(server: Server, { stateMachine }: ProgramOptions, path: string): Promise<number> {
  await server.start();
  const { version = 1 } = server.status();
  if (version < versionsOf(stateMachine).oldestVersion)
    throw new InvalidArgumentError(
      `this code no longer runs version ${version}, which that state has: use its own code`,
    );
  await using file = await open(path, "wx", 0o600);
  try {
    for await (const bytes of server.idleBackup(() => {})) await file.appendFile(bytes);
    await file.sync();
  } catch (error) {
    await rm(path);
    throw error;
  }
  return server.appliedIndex;
}
