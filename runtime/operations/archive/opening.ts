/** What a leader asks the archive before it begins a chain, and while it writes one. */
import type { Origin } from "../../../generated/chain-origin/messages.ts";
import type { Position } from "../../../generated/protocol/messages.ts";
import type { Archive } from "./archive.ts";
import { type OwnLog, reusableTrail } from "./history/reuse.ts";
import { originOf, type Successor } from "./history/succession.ts";
import type { Trail } from "./history/trail.ts";
import { type HistoryTree, historyTree } from "./history/tree.ts";
import { type Chain, lastFileOf, logPath, snapshotPathsOf } from "./names.ts";

export interface Opening {
  readonly chain: Chain;
  readonly origin: Origin;
  /** The files of earlier chains that replace a snapshot of its own. */
  readonly reused: Trail | undefined;
  /** The archive with the new chain, and without the names of files of entries. */
  readonly tree: HistoryTree;
  /** The last entries of the other writers that may still have been running. */
  readonly watched: ReadonlyMap<Chain, number>;
}

/** Without `log`, the chain gets a snapshot in any case. */
export function openingOf(before: HistoryTree, chain: Chain, leader: Successor, log: OwnLog | undefined): Opening {
  const own = originOf(before, leader);
  const reused = log && reusableTrail(before, own, log);
  const origin = { ...own, base: reused?.snapshot.chain.name };
  const records = [{ chain, origin, snapshot: undefined }, ...before.nodes];
  const others = before.live.map(({ nodes }) => nodes[0]).filter((head) => head.chain.writer !== chain.writer);
  const watched = new Map(others.map((head) => [head.chain, head.history.index]));
  return { chain, origin, reused, watched, tree: historyTree(records.map((record) => ({ ...record, logs: [] }))) };
}

/** Whether a file is gone that the chain has written or builds on. */
export async function hasLoss(
  archive: Archive,
  { chain, reused }: Opening,
  written: readonly string[],
): Promise<boolean> {
  const logs = reused?.logs.map(({ file }) => file) ?? [];
  const missing = new Set([...written, ...logs.map(logPath), ...(reused ? snapshotPathsOf(reused.snapshot) : [])]);
  for (const needed of new Set([chain, reused?.snapshot.chain ?? chain, ...logs.map((log) => log.chain)]))
    for (const path of await archive.pathsOf(needed)) missing.delete(path);
  return missing.size > 0;
}

/**
 * Whether another server has begun a chain since, or has added entries that this store lacks. The origin cannot tell which
 * those are, because a stopping leader also uploads the first entries of its successor.
 */
export async function hasRival(
  archive: Archive,
  { chain: own, watched }: Opening,
  chains: readonly Chain[],
  storeHas: (entry: Position) => Promise<boolean>,
): Promise<boolean> {
  if (chains.some(({ number, writer }) => number >= own.number && writer !== own.writer)) return true;
  for (const [chain, index] of watched) {
    const last = lastFileOf(await archive.filesOf(chain));
    if (last !== undefined && last.index > index && !(await storeHas(last))) return true;
  }
  return false;
}
