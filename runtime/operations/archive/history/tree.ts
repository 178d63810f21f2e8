/** Builds the tree of an archive's histories from the names and origins of its chains. It compares no times. */
import type { Origin, Position } from "../../../../generated/chain-origin/messages.ts";
import type { History } from "../../../../generated/protocol/messages.ts";
import { hasReached, positionOf } from "../../../protocol/shared/history.ts";
import { type ChainFiles, lastFileOf } from "../names.ts";

/** A guessed origin has no `code`, and has the cause `Unreadable` if a file that may hide a restore cannot be read. */
export type ChainOrigin = Omit<Origin, "type" | "cause" | "code"> & {
  readonly cause: Origin["cause"] | "Unreadable";
  readonly code?: Origin["code"];
};

export interface ChainRecord extends ChainFiles {
  readonly origin: ChainOrigin;
}

export interface ChainNode extends ChainRecord {
  /** All that the chain's store is known to have reached. The files may end earlier. */
  readonly history: History;
}

/** The chains that one store has written in a row. A restore begins another branch, as a copy did up to 0.5.0. */
export interface Branch {
  /** Newest first. */
  readonly nodes: readonly [ChainNode, ...ChainNode[]];
  /** Entries before this one belong to the branch from which the store was restored or copied. */
  readonly firstIndex: number;
  /** The last entry that the archive has or once had. */
  readonly end: Position | undefined;
  /** The first chain whose leader saw all of this branch, and took its place. A branch without one is *live*. */
  readonly replacedBy: ChainNode | undefined;
}

export interface HistoryTree {
  /** Highest number first. */
  readonly nodes: readonly ChainNode[];
  readonly branches: readonly Branch[];
  readonly live: readonly Branch[];
}

/** `records` have the highest number first. */
export function historyTree(records: readonly ChainRecord[]): HistoryTree {
  const nodes = records.map((record) => ({ ...record, history: historyOf(record) }));
  const lines: { nodes: [ChainNode, ...ChainNode[]]; firstIndex: number }[] = [];
  for (const node of nodes.toSorted((a, b) => b.history.index - a.history.index)) {
    // Clones of a disk share their earlier chains. Those belong to their own writer, or else to the next one.
    const following = lines.filter((candidate) => precedes(node, candidate));
    following.sort((a, b) => oldestOf(a).chain.number - oldestOf(b).chain.number);
    const line = following.find((found) => oldestOf(found).chain.writer === node.chain.writer) ?? following[0];
    if (line === undefined) lines.push({ nodes: [node], firstIndex: node.origin.branchIndex });
    else {
      line.nodes.push(node);
      line.firstIndex = Math.max(line.firstIndex, node.origin.branchIndex);
    }
  }
  const branches = lines.map((line) => {
    const topNumber = line.nodes.reduce((top, { chain }) => Math.max(top, chain.number), 0);
    const ends = line.nodes.flatMap((node) => [lastFileOf(node), node.origin.continues]);
    const [end] = ends.filter((position) => position !== undefined).sort((a, b) => b.index - a.index);
    const replacedBy = nodes.findLast((later) => later.chain.number > topNumber && replaces(later, line.nodes[0]));
    return { ...line, end, replacedBy };
  });
  return { nodes, branches, live: branches.filter(({ replacedBy }) => replacedBy === undefined) };
}

export function historyOf(record: ChainRecord): History {
  const { origin, logs } = record;
  const last = lastFileOf(record);
  const epochs = [...origin.epochs];
  let { index } = origin;
  for (const file of last === undefined ? [] : [...logs, last]) {
    if (file.index <= index) continue;
    if (file.epoch !== epochs.at(-1)?.epoch) epochs.push({ epoch: file.epoch, index: index + 1 });
    index = file.index;
  }
  return { index, epochs, restoreIndex: origin.branchIndex };
}

/** `undefined` if the store has forgotten the entry's epoch. */
export function epochAt({ epochs }: Pick<History, "epochs">, index: number): number | undefined {
  return epochs.findLast((start) => start.index <= index)?.epoch;
}

function precedes(node: ChainNode, { nodes, firstIndex }: Pick<Branch, "nodes" | "firstIndex">): boolean {
  if (node.history.index < firstIndex) return false;
  // A store remembers only its newest epochs, so the nearest chain knows best.
  const nearest = oldestOf({ nodes });
  const { history } = nearest;
  if (epochAt(history, node.history.index) === undefined && replaces(nearest, node)) return false;
  // An idle store can replace a copy that has all of its entries, and more.
  return hasReached(history, positionOf(node.history)) && !replaces(node, nodes[0]);
}

function oldestOf({ nodes }: Pick<Branch, "nodes">): ChainNode {
  return nodes.at(-1) ?? nodes[0];
}

function replaces(later: ChainNode, { chain, history }: ChainNode): boolean {
  return later.chain.number > chain.number && (later.origin.replaces[chain.writer] ?? -1) >= history.index;
}
