/** `hawser restore ARCHIVE --verify` */

import type { Archive } from "../../runtime/operations/archive/archive.ts";
import { checkChain, type Damage } from "../../runtime/operations/archive/check-chain.ts";
import { crossesRelease, REPAIR_ADVICE } from "../../runtime/operations/archive/history/code-changes.ts";
import type { ArchiveView } from "../../runtime/operations/archive/history/ownership.ts";
import { restorableSpans, type Span } from "../../runtime/operations/archive/history/restorable-spans.ts";
import { planRestore, type RestorePlan } from "../../runtime/operations/archive/history/restore-plan.ts";
import type { HistoryTree } from "../../runtime/operations/archive/history/tree.ts";
import { ownerPath } from "../../runtime/operations/archive/names.ts";
import type { ListedChain } from "../../runtime/operations/archive/old-formats/guessed-origins.ts";
import { listChains, treeOf } from "../../runtime/operations/archive/read-tree.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import { sizeOf, timeOf } from "../describe.ts";
import { withProgress } from "../progress.ts";

/** Reads every file, and prints the times whose files are complete. */
export async function verifyArchive(archive: Archive, output: CommandOutput): Promise<ExitCode> {
  const { all, damages, unread, fileCount } = await readAll(archive, output);
  const unusable = new Set([...damages.flatMap(({ path }) => path ?? []), ...unread.map(({ chain }) => chain.name)]);
  const tree = await treeOf(archive, all);
  const newest = planOfNewest(tree, unusable);
  if (newest === undefined) throw new CommandError(`${archive.name} has no state of a continuous backup`);
  const spans = restorableSpans(tree, unusable);
  output.print(`Read ${fileCount} files with ${sizeOf(archive.readBytes)}, in ${all.length - unread.length} chains.`);
  // Data in an unread chain is not known to be lost.
  const isKnown = unread.length === 0;
  for (const span of spans) if (isKnown || span.refusal === undefined) output.print(describeSpan(span));
  if (!(newest instanceof Error))
    output.print(`The newest state is that after entry ${newest.logs.at(-1)?.to ?? newest.snapshot.index}.`);
  else if (isKnown) output.print(`The newest state cannot be restored: ${newest.message}`);
  if (damages.length > 0 || all.some(lacksSnapshot))
    output.print(
      "A restore past a damaged or missing snapshot needs code that can apply all entries since an older one. --check names a change of version among them.",
    );
  if (damages.length === 0 && !isKnown)
    throw new CommandError(`${unread.length} chains were not verified: repeat the command with their key`);
  const lacksEntries = spans.some(
    ({ refusal }) => refusal && "code" in refusal && refusal.code === "ERR_BACKUP_DAMAGED",
  );
  const obstacle =
    newest instanceof Error ? undefined : obstacleTo(newest, { tree, record: await archive.ownerRecord() });
  if (obstacle !== undefined) output.print(obstacle);
  const isComplete = damages.length === 0 && obstacle === undefined && !lacksEntries && !(newest instanceof Error);
  output.print(ONLY_FILES_CHECKED);
  output.print(isComplete ? "The archive is intact." : "The archive is damaged or incomplete.");
  return isComplete ? 0 : 1;
}

/** Why a restore may fail although its files are intact. */
function obstacleTo(plan: RestorePlan, { tree, record }: ArchiveView): string | undefined {
  if (record.number > 0 && record.owner === undefined)
    return `damaged: ${ownerPath(record.number)}. AUTO_RESTORE needs BACKUP_TAKE_OVER until the leader has replaced it`;
  const change = plan.leaderChanges.find(({ isCovered }) => !isCovered);
  const isRelease = crossesRelease(tree, plan);
  // Within one release the code has seldom changed. That doubt fails only an archive with an owner, as in `hawser status`.
  if (change === undefined || (!isRelease && record.number === 0)) return undefined;
  const cause = isRelease ? "Another release began" : "The code or its files may have changed";
  return `${cause} at entry ${change.index}, and the archive has no snapshot since. A running server uploads one. If it is lost, ${REPAIR_ADVICE}.`;
}

async function readAll(archive: Archive, output: CommandOutput) {
  const listed = await listChains(archive);
  const total = listed.reduce(
    (sum, { origin, snapshot, logs }) => sum + (origin ? 1 : 0) + logs.length + (snapshot ? snapshot.partCount + 1 : 0),
    0,
  );
  const [all, unread, damages]: [ListedChain[], ListedChain[], Damage[]] = [[], [], []];
  for (const numbers of lostNumbers(listed)) {
    const problem = `no chain has the number ${numbers}, although earlier and later ones exist`;
    damages.push({ problem });
    output.print(`damaged: ${problem}`);
  }
  let fileCount = 0;
  const progress = () => `verifying: ${fileCount} of ${total} files, ${sizeOf(archive.readBytes)}`;
  await withProgress(output, progress, async () => {
    // Reads the oldest chains first, before the server removes them.
    for (const files of listed.toReversed()) {
      const check = await checkChain(archive, files, FILES_AHEAD, () => fileCount++);
      // The server's retention has removed this chain since it was listed, which is no damage.
      if (check === undefined) continue;
      if (files.origin !== undefined) fileCount++;
      all.unshift(files);
      for (const damage of check.damages) {
        damages.push(damage);
        output.print(`damaged: ${damage.problem}`);
      }
      if (files.origin === undefined)
        output.print(`no origin: ${files.chain.name}. An older hawser wrote it, or that file is lost or damaged`);
      // A kill just before the mark leaves the same files as a lost mark, so this is no proof of damage.
      if (lacksSnapshot(files))
        output.print(
          `no snapshot: ${files.chain.name}. Its leader has not stored it yet, or stopped before it did, or a file is lost`,
        );
      if (check.unreadable === undefined) continue;
      unread.push(files);
      output.print(`not verified: ${check.unreadable}`);
    }
  });
  return { all, damages, unread, fileCount };
}

/** The holes among the numbers of chains. At the end of an abandoned history, nothing else shows that a chain is lost. */
function lostNumbers(all: readonly ListedChain[]): readonly string[] {
  return all.flatMap(({ chain }, position) => {
    const before = all[position + 1]?.chain;
    // The retention keeps a chain whose clock was ahead for longer than those after it.
    if (before === undefined || before.beganAtUnixMs > chain.beganAtUnixMs) return [];
    const [first, last] = [before.number + 1, chain.number - 1];
    return first > last ? [] : first === last ? `${first}` : `${first} to ${last}`;
  });
}

function planOfNewest(tree: HistoryTree, unusable: ReadonlySet<string>): RestorePlan | Error | undefined {
  try {
    return planRestore(tree, {}, unusable);
  } catch (error) {
    return error as Error;
  }
}

function lacksSnapshot({ snapshot, origin }: ListedChain): boolean {
  return snapshot === undefined && origin?.base === undefined;
}

function describeSpan({ fromUnixMs, toUnixMs, refusal }: Span): string {
  const times = `${timeOf(fromUnixMs)} to ${timeOf(toUnixMs)}`;
  return refusal === undefined
    ? `${times} can be restored, as far as its files show`
    : `${times} cannot be restored: ${refusal.message}`;
}

export const ONLY_FILES_CHECKED =
  "Only the files were checked, and not whether your code can start from them. To test that, run your server with --replay-archive.";

const FILES_AHEAD = 16;
