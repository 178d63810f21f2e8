/** Decides what the origin of a leader's new chain says. */
import type { Cause, Code, Origin, Position } from "../../../../generated/chain-origin/messages.ts";
import type { History } from "../../../../generated/protocol/messages.ts";
import { hasReached, positionOf } from "../../../protocol/shared/history.ts";
import { type Branch, type ChainNode, epochAt, type HistoryTree } from "./tree.ts";

/** What a leader knows about itself. */
export interface Successor {
  readonly writer: string;
  /** `Leader` for the first chain of a leadership. */
  readonly cause: Cause;
  readonly atUnixMs: number;
  readonly history: History;
  readonly code: Code;
}

/** Call this only for a store to which `objectionTo` has no objection, or which takes over. */
export function originOf(tree: HistoryTree, leader: Successor): Origin {
  const { history, atUnixMs, code } = leader;
  const isReached = (node: ChainNode) => hasReached(history, positionOf(node.history));
  const parent = parentOf(tree, leader);
  const cause = causeOf(tree, parent, leader);
  const branchIndex = Math.max(history.restoreIndex, parent?.firstIndex ?? 0);

  const replaces: Record<string, number> = {};
  for (const branch of tree.branches) {
    // A rival's branch stays live, because it may be the real service. A restore must then be told which one to take.
    if (cause === "Rival" && branch !== parent && branch.replacedBy === undefined) continue;
    for (const node of branch.nodes) {
      // Chains from before the store's last restore belong to a history that it has left, so it replaces them.
      const isPast = node.history.index < branchIndex;
      if (branch === parent && !isPast && (cause === "Rival" || isReached(node))) continue;
      replaces[node.chain.writer] = Math.max(replaces[node.chain.writer] ?? 0, node.history.index);
    }
  }

  const restoredFrom = { epoch: epochAt(history, branchIndex - 1) ?? 0, index: branchIndex - 1 };
  const archived = lastArchived(tree, parent, history);
  const continues = cause === "Restore" ? restoredFrom : archived && { epoch: archived.epoch, index: archived.index };
  // Each origin repeats the earlier restores, so `isNewlyRestored` still knows them after their chains have expired.
  const known = [epochAt(history, history.restoreIndex) ?? [], ...tree.nodes.map(({ origin }) => origin.restores)];
  const restores = [...new Set(known.flat())].slice(0, RESTORES_MAX);
  const { index, epochs } = history;
  return { type: "Origin", cause, atUnixMs, index, epochs, branchIndex, continues, replaces, restores, code };
}

/**
 * The branch that a store continues: that of its own chains, or a live one of which it has every entry. A branch that has
 * missed a history gives its store no such standing.
 */
export function parentOf(
  tree: HistoryTree,
  { writer, history }: { readonly writer: string | undefined; readonly history: History },
): Branch | undefined {
  const parent =
    tree.branches.find(({ nodes }) => nodes.some(({ chain }) => chain.writer === writer)) ??
    tree.live.find(({ nodes }) => hasReached(history, positionOf(nodes[0].history)));
  if (parent === undefined || hasMissedHistory(tree, parent)) return undefined;
  // A store that has written nothing since it found the archive empty has no branch of its own yet.
  const isIdleFirst = ({ chain, origin }: ChainNode) =>
    chain.writer === writer && origin.cause === "First" && origin.index === history.index;
  return parent.nodes.some(isIdleFirst) && parent.nodes[0].history.index > history.index ? undefined : parent;
}

/**
 * Whether a leader of this branch found the archive empty while chains with other entries were away. Those chains would have
 * refused it. A branch that has that leader's entries, or replaces them, came later, and is only a rival.
 */
function hasMissedHistory({ live }: HistoryTree, own: Branch): boolean {
  const firsts = own.nodes.filter(({ origin }) => origin.cause === "First");
  return live.some((other) => {
    const [head] = other.nodes;
    if (contains(own.nodes[0].history, head) || replacesWriterOf(own, head)) return false;
    return firsts.some((first) => !hasEntriesOf(head.history, first) && !replacesWriterOf(other, first));
  });
}

/** A restored store still has the entries before its restore. */
function contains(history: History, node: ChainNode): boolean {
  return hasReached({ ...history, restoreIndex: 0 }, positionOf(node.history));
}

function replacesWriterOf({ nodes }: Branch, { chain }: ChainNode): boolean {
  return nodes.some(({ origin }) => chain.writer in origin.replaces);
}

/** A leader may begin its chain before its first entry, so its epoch is that of the entry after the origin. */
function hasEntriesOf({ epochs }: History, { origin, history }: ChainNode): boolean {
  const leaderEpoch = epochAt(history, origin.index + 1);
  // A store remembers only its newest epochs, so the lack of an older one does not show that it lacks the entries.
  const mayHaveForgotten = epochAt({ epochs }, origin.index + 1) === undefined;
  return mayHaveForgotten || epochs.some(({ epoch }) => epoch === leaderEpoch);
}

function lastArchived(tree: HistoryTree, parent: Branch | undefined, history: History): Position | undefined {
  if (parent !== undefined) return parent.end && hasReached(history, parent.end) ? parent.end : undefined;
  // An older copy that takes over may end within another branch.
  const own = positionOf(history);
  return tree.nodes.some((node) => hasReached(node.history, own)) ? own : undefined;
}

function causeOf(tree: HistoryTree, parent: Branch | undefined, leader: Successor): Cause {
  const { writer, cause, history } = leader;
  const [live] = tree.live;
  // `hasMissedHistory` looks for this cause, because the archive may only seem empty while its disk is not mounted.
  if (live === undefined) return "First";
  // A store that continues no branch replaces them all. Unless it was restored, an operator has chosen it.
  if (parent === undefined) return isNewlyRestored(tree, history) ? "Restore" : "Takeover";
  // The leader has seen no sign of its rival for long enough.
  if (cause === "Takeover") return cause;
  // Another store has written if a second branch is live, or if this store's own branch has entries that it lacks.
  const isForeign = (branch: Branch) => branch !== parent || !hasReached(history, positionOf(branch.nodes[0].history));
  if (tree.live.some(isForeign)) return "Rival";
  // A leader that found the archive empty takes its predecessors for rivals when their deleted chains come back.
  const foundEmpty = ({ chain, origin }: ChainNode) => chain.writer === writer && origin.cause === "First";
  if (cause === "Rival" && live.nodes.slice(0, -1).some(foundEmpty)) return "Repair";
  return cause;
}

/** A restore may replace any history, but only once: an old copy of the restored store must not do it again. */
export function isNewlyRestored(tree: HistoryTree, history: History): boolean {
  const { nodes, live } = tree;
  const epoch = epochAt(history, history.restoreIndex);
  // A store that has forgotten the epoch of its restore may only replace a history that it contains.
  if (epoch === undefined)
    return live.some((branch) => contains(history, branch.nodes[0]) && !hasMissedHistory(tree, branch));
  return !nodes.some(
    ({ origin }) => origin.restores.includes(epoch) || origin.epochs.some((start) => start.epoch === epoch),
  );
}

/** The list `restores` of an origin has a length of one byte. */
const RESTORES_MAX = 255;
