/**
 * Runs a complete restore from an archive: it plans, reads, replaces damaged files by others, and tells the operator
 * what it does.
 */

import { hasReached } from "../../protocol/shared/history.ts";
import { NotLeaderError } from "../../storage/engine/consensus.ts";
import type { Archive } from "./archive.ts";
import { REPAIR_ADVICE } from "./history/code-changes.ts";
import { planRestore, type RestorePlan, upTo, type Wanted } from "./history/restore-plan.ts";
import type { HistoryTree } from "./history/tree.ts";
import { readEnds, readTree } from "./read-tree.ts";
import { type ArchiveTarget, type Moment, restorePlan, verifyPlan } from "./restore-archive.ts";
import { DamagedFileError, isForeign } from "./sealing.ts";

export interface RestoredState extends Moment {
  /** The last entry in the snapshot. A server replays the later ones. */
  readonly snapshotIndex: number;
  readonly damagedCount: number;
}

/**
 * Fills a store, or without one only reads the files of the state. Resolves with `undefined` if the archive has no
 * state. Rejects with `ERR_BACKUP_DAMAGED` if no intact files lead to the state.
 */
export async function restoreState(
  archive: Archive,
  wanted: Wanted,
  target: ArchiveTarget | undefined,
  say: (line: string) => void,
): Promise<RestoredState | undefined> {
  return withIntactFiles(archive, wanted, say, async (plan, damagedCount) => {
    const reached = await (target ? restorePlan(target, archive, plan, say) : verifyPlan(archive, plan, say));
    return { ...reached, snapshotIndex: plan.snapshot.index, damagedCount };
  });
}

/** Calls `read` with a plan, and with another one whenever it fails at a file that others can replace. */
export async function withIntactFiles<Result>(
  archive: Archive,
  wanted: Wanted,
  say: (line: string) => void,
  read: (plan: RestorePlan, damagedCount: number) => Promise<Result>,
): Promise<Result | undefined> {
  const damaged = new Set<string>();
  let unusable = new Set<string>();
  const wantsNewest = (wanted.index ?? wanted.atUnixMs ?? wanted.chain) === undefined;
  // The newest state rarely needs the log files of old chains, so those are listed only if the first plan fails.
  const ends = wantsNewest ? await readEnds(archive, await archive.chains()) : undefined;
  let tree = ends ?? (await readTree(archive));
  let plan: RestorePlan | undefined;
  try {
    plan = planRestore(tree, wanted);
  } catch (error) {
    if (tree !== ends) throw error;
    // A restored store that has no snapshot yet can need any older chain.
    tree = await readTree(archive);
    plan = planRestore(tree, wanted);
  }
  if (plan !== undefined) sayWhatIsLeftOut(tree, wanted, say);
  let keyError: Error | undefined;
  for (let lostClaimCount = 0; plan !== undefined;) {
    // With a wrong key every further plan fails too, and advice about its missing snapshots would mislead.
    if (keyError === undefined) announce(plan, say);
    try {
      const result = await read(plan, damaged.size);
      if (keyError !== undefined) announce(plan, say);
      return result;
    } catch (error) {
      if (error instanceof NotLeaderError && ++lostClaimCount < CLAIMS_MAX) {
        say("The restore has lost its claim on the store, and starts over.");
        continue;
      }
      // A chain with another key may only repeat the entries of a chain that can be read.
      if (isForeign(error)) keyError = error;
      const damage = error instanceof DamagedFileError ? error : undefined;
      if (damage !== undefined) damaged.add(damage.path);
      const known = new Set([...damaged, ...(keyError ? archive.foreignChains : [])]);
      // The error has ruled out no further file, so the next plan would be the same and fail again.
      if (known.size === unusable.size) throw error;
      unusable = known;
      if (tree === ends) tree = await readTree(archive);
      try {
        plan = planRestore(tree, wanted, unusable);
      } catch (cause) {
        if (damage === undefined || !(cause instanceof Error)) throw error;
        cause.message = `${damage.problem}. Without it, ${(keyError ?? cause).message}`;
        throw cause;
      }
      if (damage !== undefined) say(`${damage.problem}, so other files are taken.`);
    }
  }
  return undefined;
}

function sayWhatIsLeftOut(tree: HistoryTree, { chain, index, atUnixMs }: Wanted, say: (line: string) => void): void {
  if (chain !== undefined) {
    const chosen = upTo(tree, chain).nodes[0]?.chain;
    const last = tree.branches.find(({ nodes }) => nodes.some((node) => node.chain === chosen))?.nodes[0].chain;
    if (last !== chosen) say(`Later chains of this history are left out. --chain ${last?.name} has all of it.`);
    return;
  }
  const [live] = tree.live;
  if (live === undefined || (index ?? atUnixMs) !== undefined) return;
  for (const { nodes, end, replacedBy } of tree.branches) {
    if (end === undefined || replacedBy === undefined || !live.nodes.includes(replacedBy)) continue;
    // The replacing store has all entries of that history, so the restore leaves nothing out.
    if (hasReached({ ...replacedBy.history, restoreIndex: 0 }, end)) continue;
    say(
      `${replacedBy.chain.name} has replaced a history with other entries. --chain ${nodes[0].chain.name} gives that one.`,
    );
  }
}

function announce({ snapshot, logs, leaderChanges }: RestorePlan, say: (line: string) => void): void {
  say(`Reading the snapshot of entry ${snapshot.index} in ${snapshot.chain.name}; files of entries: ${logs.length}.`);
  const change = leaderChanges.find(({ isCovered }) => !isCovered);
  if (change === undefined) return;
  const advice = `If the code or a file that it reads has changed there, ${REPAIR_ADVICE}. --at ${change.index - 1} gives the state before it.`;
  say(`A new leader began at entry ${change.index}, and its snapshot is missing. ${advice}`);
}

const CLAIMS_MAX = 5;
