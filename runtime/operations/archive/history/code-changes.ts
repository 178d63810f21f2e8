/**
 * Finds where the code may have changed among the entries that a restore replays. One process must replay them all, so a
 * snapshot is needed there. Code changes only with the leader, and so with the epoch.
 */
import type { Origin } from "../../../../generated/chain-origin/messages.ts";
import type { Chain } from "../names.ts";
import type { OwnLog } from "./reuse.ts";
import { type Trail, trailsIn } from "./trail.ts";
import { type ChainNode, epochAt, type HistoryTree } from "./tree.ts";

export interface LeaderChange {
  /** The new leader's first entry. */
  readonly index: number;
  /** Whether this leader or a later one has built on the trail's snapshot, and so expected to replay the entries after it. */
  readonly isCovered: boolean;
  /** The first chain after the change that has no snapshot, and so can take the missing one. */
  readonly chain: Chain | undefined;
}

/** A leader whose first entry follows the snapshot is left out, because it started from that state itself. */
export function leaderChangesIn(tree: HistoryTree, trail: Trail): readonly LeaderChange[] {
  const [{ nodes }, { snapshot, logs }] = [tree, trail];
  const builders = nodes.filter(({ chain, origin }) => [chain.name, origin.base].includes(snapshot.chain.name));
  const covered = new Set(builders.flatMap(({ history }) => history.epochs.map(({ epoch }) => epoch)));
  const changes = logs.flatMap(({ file: { epoch }, from: index }, position) => {
    if (epoch === (logs[position - 1]?.file.epoch ?? epoch)) return [];
    const free = nodes.findLast((node) => node.snapshot === undefined && epochAt(node.history, index) === epoch);
    return [{ index, isCovered: covered.has(epoch), chain: free?.chain }];
  });
  return [...changes, ...changeAfterRollback(tree, trail)];
}

/** After a rollback the next leader has older code, even if it has not started yet. */
function changeAfterRollback(tree: HistoryTree, { snapshot, logs }: Trail): readonly LeaderChange[] {
  const [last, end] = [lastChainOf(tree), logs.at(-1)?.to];
  if (last?.origin.code === undefined || last.snapshot !== undefined) return [];
  if (end === undefined || end !== tree.live[0]?.nodes[0].history.index) return [];
  const before = tree.nodes.find((node) => node.snapshot === snapshot)?.origin.code?.version ?? 0;
  return last.origin.code.version < before ? [{ index: end + 1, isCovered: false, chain: last.chain }] : [];
}

/** Whether the newest chain's leader ran another release than the one that stored the trail's snapshot. */
export function crossesRelease(tree: HistoryTree, { snapshot }: Trail): boolean {
  const before = tree.nodes.find((node) => node.snapshot === snapshot)?.origin.code;
  const after = lastChainOf(tree)?.origin.code;
  return before !== undefined && after !== undefined && releaseOf(before) !== releaseOf(after);
}

/**
 * The last chain of the leader that has the newest entry. That entry can be in an earlier chain, which gets entries until
 * the origin of the next one is stored.
 */
function lastChainOf({ nodes, live }: HistoryTree): ChainNode | undefined {
  return nodes.find(({ chain }) => chain.writer === live[0]?.nodes[0].chain.writer);
}

function releaseOf({ version, exclusiveVersion }: Origin["code"]): number {
  return exclusiveVersion ?? version;
}

/** Whether a restore can reach a new leader's entries by replaying only what that leader's process has applied itself. */
export function isReplayable(tree: HistoryTree, { continues }: Origin, log: OwnLog): boolean {
  if (continues === undefined || log.queuedAfter > continues.index) return false;
  const trail = trailsIn(tree.nodes, new Set())(continues, continues.index);
  return !("lacking" in trail) && log.appliedAfter <= trail.snapshot.index;
}

export const REPAIR_ADVICE =
  "run the former code once with the server's settings and --repair-archive, and then restore into an empty store";
