/** The part of `hawser restore` that reads the archive of a continuous backup. */

import { Archive } from "../../runtime/operations/archive/archive.ts";
import { type ArchiveView, mayRestoreItself, UNNAMED } from "../../runtime/operations/archive/history/ownership.ts";
import { ArchiveEndsError } from "../../runtime/operations/archive/history/refusals.ts";
import { ownerProblem } from "../../runtime/operations/archive/owner-refusals.ts";
import { readView } from "../../runtime/operations/archive/read-tree.ts";
import { restoreState } from "../../runtime/operations/archive/restore-run.ts";
import { takingOver } from "../../runtime/operations/archive/take-over.ts";
import { type StateChoice, wantedBy } from "../../runtime/operations/archive/wanted-state.ts";
import type { RestoreTarget } from "../../runtime/operations/backup/fill-store.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import { sizeOf, timeOf } from "../describe.ts";
import { withProgress } from "../progress.ts";
import { isInsecure, secretOfServer } from "../store/store-options.ts";
import { listArchive } from "./list-archive.ts";
import { ONLY_FILES_CHECKED, verifyArchive } from "./verify-archive.ts";

interface Choices extends StateChoice {
  readonly "take-over"?: boolean | undefined;
  readonly "if-empty"?: boolean | undefined;
  readonly list?: boolean | undefined;
  readonly verify?: boolean | undefined;
  readonly "if-archived"?: boolean | undefined;
}

/** Restores an archive. Without a target store, it only checks the archive. */
export async function restoreArchive(
  source: string,
  target: RestoreTarget | undefined,
  choices: Choices,
  output: CommandOutput,
): Promise<ExitCode> {
  const wanted = wantedBy(choices);
  // The key is read as the server reads it, so that the same variable or file gives the same key.
  const key = secretOfServer("backupKey");
  const archive = new Archive(source, key, (problem) => output.printError(`trying again: ${problem}`), isInsecure());
  const withBytesRead = <Result>(work: () => Promise<Result>) =>
    withProgress(output, () => `read ${sizeOf(archive.readBytes)}`, work);
  try {
    if (choices["take-over"] && target === undefined) throw new CommandError("--take-over needs a store to fill");
    if (choices.list) return await withBytesRead(() => listArchive(archive, output));
    if (choices.verify) return await verifyArchive(archive, output);
    const view = choices["take-over"] ? await readView(archive) : undefined;
    const deployment = view && newOwnerOf(view, choices);
    const takeOver = view && deployment !== undefined ? takingOver(archive, view.record, deployment) : undefined;
    const reached = await withBytesRead(() =>
      restoreState(archive, wanted, target && { ...target, takeOver }, output.print),
    );
    if (reached === undefined) {
      const problem = `${archive.name} has no state of a continuous backup`;
      if (!choices["if-archived"])
        throw new CommandError(`${problem}: give the place of BACKUP_TO, or one backup file`);
      output.print(`${problem}, so nothing is restored.`);
      return 0;
    }
    const state = `the state after entry ${reached.index} of ${timeOf(reached.atUnixMs)}`;
    if (target === undefined && reached.damagedCount > 0) {
      output.print(`The archive has damaged files, but others lead to ${state}.`);
      return 1;
    }
    if (target === undefined)
      output.print(
        `The archive has ${state}, and its files are intact. --verify reads those of all other states too.\n${ONLY_FILES_CHECKED}`,
      );
    else
      output.print(`The store has ${state}. Start the servers now, with the code of that time; all sessions then end.`);
    if (target !== undefined)
      output.print(takeOver ? `It has taken over the archive for BACKUP_OWNER=${deployment}. ${IS_OWNER}` : IS_FORK);
    return 0;
  } catch (error) {
    if (!(error instanceof ArchiveEndsError) || (wanted.atUnixMs ?? 0) <= Date.now()) throw error;
    throw new CommandError(`--at is ${timeOf(wanted.atUnixMs ?? 0)}, which is in the future; ${error.message}`);
  } finally {
    archive.close();
  }
}

/** The deployment that a takeover records; `undefined` if nothing is there to take over. Only a server changes a real name. */
function newOwnerOf({ record, tree }: ArchiveView, choices: Choices): string | undefined {
  if (tree.nodes.length === 0) return undefined;
  const recorded = record.owner?.deployment ?? UNNAMED;
  const given = process.env["BACKUP_OWNER"]?.trim() || undefined;
  // A start script also runs in each copy of its deployment, so it must prove its name, as `AUTO_RESTORE` does.
  if (choices["if-empty"] && given === undefined)
    throw new CommandError("--if-empty with --take-over needs BACKUP_OWNER, with the name that the server has");
  if (given === undefined) return recorded;
  if (mayRestoreItself(record, given) || (recorded === UNNAMED && !choices["if-empty"])) return given;
  throw new CommandError(
    `${ownerProblem(record, given)}: restore without --take-over, and the start says how to take over`,
  );
}

const IS_OWNER =
  "The former store no longer starts with it. Under another name, the start prints a code to change the name.";
const IS_FORK =
  "It has not taken over the archive. Start a copy with BACKUP_TO=off; with the archive, the start says how to take over.";
