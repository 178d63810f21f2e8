/** Decides whether a new leader can continue from the snapshot that the archive has. */
import type { Origin } from "../../../../generated/chain-origin/messages.ts";
import { type Trail, trailsIn } from "./trail.ts";
import type { HistoryTree } from "./tree.ts";

export interface OwnLog {
  /** This process has applied all entries after this one, with the outcomes that clients got. */
  readonly appliedAfter: number;
  /** It can still upload all entries after this one. */
  readonly queuedAfter: number;
}

/** Returns the files that a chain with this origin can build on, or `undefined` if it needs a snapshot of its own. */
export function reusableTrail(tree: HistoryTree, origin: Origin, log: OwnLog): Trail | undefined {
  const { cause, continues, code } = origin;
  const [last] = tree.nodes;
  // Older releases remove and restore chains by their numbers, so the base must be the last snapshot in that order.
  if (cause !== "Leader" || last === undefined || last !== tree.live[0]?.nodes[0]) return undefined;
  if (continues === undefined || log.queuedAfter > continues.index) return undefined;

  // A routine snapshot, such as that of a stop, may not have arrived. Its leader's earlier chain is still sound.
  const sound = tree.nodes.find((node) => node.snapshot !== undefined || node.origin.cause !== "Routine");
  if (sound?.chain.writer !== last.chain.writer) return undefined;
  const baseName = sound.snapshot === undefined ? sound.origin.base : sound.chain.name;
  const run = tree.nodes.slice(0, tree.nodes.findIndex(({ chain }) => chain.name === baseName) + 1);
  const isAlike = run.every(
    ({ origin: { code: other } }) =>
      other?.version === code.version && other.exclusiveVersion === code.exclusiveVersion && other.keyId === code.keyId,
  );
  if (!isAlike || run.length >= CHAINS_PER_SNAPSHOT_MAX) return undefined;
  const trail = trailsIn(run, new Set())(continues, continues.index);
  if ("lacking" in trail) return undefined;

  // A restore replays all entries after the snapshot with this leader's code, which may differ within a version.
  return log.appliedAfter <= trail.snapshot.index ? trail : undefined;
}

/** The leader lists each of them once a minute. */
const CHAINS_PER_SNAPSHOT_MAX = 16;
