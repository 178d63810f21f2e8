/** Decides whether a store may add a chain to an archive, and what the chain's origin says. */
import type { Cause, Code, Origin } from "../../../../generated/chain-origin/messages.ts";
import type { History } from "../../../../generated/protocol/messages.ts";
import { hasReached, positionOf } from "../../../protocol/shared/history.ts";
import { lacksEntries } from "./refusals.ts";
import { type Branch, type ChainNode, epochAt, type HistoryTree } from "./tree.ts";

/** What a leader knows about itself. */
export interface Successor {
  readonly writer: string;
  /** `Leader` for the first chain of a leadership. */
  readonly cause: Cause;
  readonly atUnixMs: number;
  readonly history: History;
  /** The entry with which the store became a copy, if this process has applied it. Otherwise 0. */
  readonly copyIndex: number;
  readonly code: Code;
}

/** Throws `ERR_STORE_NOT_EMPTY` if the archive has entries that the store lacks, or an old copy would become the newest state. */
export function originOf(tree: HistoryTree, leader: Successor): Origin {
  const { history, copyIndex, atUnixMs, code } = leader;
  const isReached = (node: ChainNode) => hasReached(history, positionOf(node.history));
  const parent =
    tree.branches.find(({ nodes }) => nodes.some(({ chain }) => chain.writer === leader.writer)) ??
    tree.live.find(({ nodes }) => isReached(nodes[0]));
  const cause = causeOf(tree, parent, leader);
  const branchIndex = Math.max(history.restoreIndex, copyIndex, parent?.firstIndex ?? 0);

  const replaces: Record<string, number> = {};
  for (const branch of tree.branches) {
    if (cause === "Rival" && branch !== parent && branch.replacedBy === undefined) continue;
    for (const node of branch.nodes) {
      const isPast = node.history.index < branchIndex;
      if (branch === parent && !isPast && (cause === "Rival" || isReached(node))) continue;
      replaces[node.chain.writer] = Math.max(replaces[node.chain.writer] ?? 0, node.history.index);
    }
  }

  const restoredFrom = { epoch: epochAt(history, branchIndex - 1) ?? 0, index: branchIndex - 1 };
  const archived = parent?.end && hasReached(history, parent.end) ? parent.end : undefined;
  const continues = cause === "Restore" ? restoredFrom : archived && { epoch: archived.epoch, index: archived.index };
  const known = [epochAt(history, history.restoreIndex) ?? [], ...tree.nodes.map(({ origin }) => origin.restores)];
  const restores = [...new Set(known.flat())].slice(0, RESTORES_MAX);
  const { index, epochs } = history;
  return { type: "Origin", cause, atUnixMs, index, epochs, branchIndex, continues, replaces, restores, code };
}

function causeOf(tree: HistoryTree, parent: Branch | undefined, leader: Successor): Cause {
  const { writer, cause, history, copyIndex } = leader;
  const [live] = tree.live;
  if (live === undefined) return "First";
  if (cause === "Leader" && parent === undefined) {
    if (isNewlyRestored(tree, history)) return "Restore";
    throw lacksEntries(live);
  }
  if (cause === "Takeover") return cause;
  const isForeign = (branch: Branch) => branch !== parent || !hasReached(history, positionOf(branch.nodes[0].history));
  if (tree.live.some(isForeign)) return "Rival";
  // A leader that found the archive empty takes its predecessors for rivals when their deleted chains come back.
  const foundEmpty = ({ chain, origin }: ChainNode) => chain.writer === writer && origin.cause === "First";
  if (cause === "Rival" && live.nodes.slice(0, -1).some(foundEmpty)) return "Repair";
  return copyIndex > live.nodes[0].history.index ? "Copy" : cause;
}

/** A restore may replace any history, but only once: an old copy of the restored store must not do it again. */
function isNewlyRestored({ nodes, live }: HistoryTree, history: History): boolean {
  const epoch = epochAt(history, history.restoreIndex);
  // A store that has forgotten the epoch of its restore may only replace a history that it contains.
  if (epoch === undefined)
    return live.some((branch) => hasReached({ ...history, restoreIndex: 0 }, positionOf(branch.nodes[0].history)));
  return !nodes.some(
    ({ origin }) => origin.restores.includes(epoch) || origin.epochs.some((start) => start.epoch === epoch),
  );
}

const RESTORES_MAX = 255;
