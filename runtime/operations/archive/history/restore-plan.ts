/** Chooses the state and the files of a restore. */
import type { Position } from "../../../../generated/chain-origin/messages.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { type Chain, lastFileOf } from "../names.ts";
import { type LeaderChange, leaderChangesIn } from "./code-changes.ts";
import {
  ambiguous,
  beginsLater,
  broken,
  endsEarlier,
  flawed,
  noSuchState,
  severalLive,
  sharedTime,
} from "./refusals.ts";
import { claiming, hiddenAfter, hiddenAtStart, type Period, periodOf, timelinesOf } from "./timeline.ts";
import { type Trail, trailsIn } from "./trail.ts";
import { type Branch, type ChainOrigin, epochAt, type HistoryTree, historyTree } from "./tree.ts";

/** The state to restore. Without `index` and `atUnixMs` it is the newest. */
export interface Wanted {
  readonly index?: number | undefined;
  /** The epoch of that entry, which chooses among histories. */
  readonly epoch?: number | undefined;
  readonly atUnixMs?: number | undefined;
  /** Whether a time after the end of the archive gives its last state. */
  readonly acceptsEnd?: boolean | undefined;
  /** The name of a chain, or its beginning. Later chains and other writers do not count then. */
  readonly chain?: string | undefined;
}

export interface RestorePlan extends Trail {
  /** Describes the code that has stored the snapshot. */
  readonly code: ChainOrigin["code"];
  readonly leaderChanges: readonly LeaderChange[];
  /** Entries after this time are left out of the last file. */
  readonly untilUnixMs: number;
  /** The time of the archive's newest state. The old store has used ids at least until then. */
  readonly newestUnixMs: number;
}

/**
 * Returns `undefined` if the archive has no state. The files and chains in `unusable` are not used, but the plan still ends
 * where it would with them. Throws `ERR_BACKUP_DAMAGED` or `InvalidArgumentError`.
 */
export function planRestore(
  whole: HistoryTree,
  wanted: Wanted,
  unusable: ReadonlySet<string> = new Set(),
): RestorePlan | undefined {
  const tree = wanted.chain === undefined ? whole : upTo(whole, wanted.chain);
  if (new Set(tree.nodes.map(({ chain }) => chain.storeId)).size > 1)
    throw ambiguous("it has chains of several stores");
  const period = wanted.atUnixMs === undefined ? undefined : periodAt(tree, wanted.atUnixMs, wanted);
  const end = period ? { epoch: period.start.epoch, index: period.lastIndex } : entryOf(tree, wanted);
  const newest = whole.nodes.map(lastFileOf).find((file) => file !== undefined);
  if (end === undefined || newest === undefined) return undefined;
  // The chosen chain decides only where the state ends. The files that lead there may be in any chain.
  const trail = trailsIn(whole.nodes, unusable)(end, (period?.start ?? end).index);
  if ("lacking" in trail) throw broken(trail, period ? "that time" : `entry ${end.index}`);
  const code = whole.nodes.find(({ snapshot }) => snapshot === trail.snapshot)?.origin.code;
  return {
    ...trail,
    code,
    leaderChanges: leaderChangesIn(whole, trail),
    untilUnixMs: wanted.atUnixMs ?? Number.POSITIVE_INFINITY,
    newestUnixMs: newest.atUnixMs,
  };
}

/** The tree in which this chain is the newest, and its branch is the only live one. */
export function upTo({ nodes, branches }: HistoryTree, name: string): HistoryTree {
  const [chosen, other] = nodes.filter(({ chain }) => chain.name.startsWith(name) || `${chain.number}` === name);
  if (chosen === undefined || other !== undefined)
    throw new InvalidArgumentError(
      `${chosen ? "several chains have" : "no chain has"} the name ${name}; --list shows them`,
    );
  const { number, storeId } = chosen.chain;
  const own = branches.find((branch) => branch.nodes.includes(chosen)) as Branch;
  const later = new Set(own.nodes.slice(0, own.nodes.indexOf(chosen)));
  const earlier = nodes.filter(
    (node) => node.chain.number < number && node.chain.storeId === storeId && !later.has(node),
  );
  const tree = historyTree([chosen, ...earlier]);
  return { ...tree, live: tree.branches.filter((branch) => branch.nodes.some(({ chain }) => chain === chosen.chain)) };
}

function entryOf({ nodes, live }: HistoryTree, wanted: Wanted): Position | undefined {
  const { index, chain } = wanted;
  if (index === undefined) {
    if (live.length > 1) throw severalLive(live);
    // The real service may be idle, while a copy adds entries to the same branch.
    if (chain === undefined && nodes[0]?.origin.cause === "Rival")
      throw ambiguous(`two servers were writing to it when ${nodes[0].chain.name} began`);
    return live[0]?.end;
  }
  if (wanted.epoch !== undefined) return { epoch: wanted.epoch, index };
  const holders = nodes.flatMap(({ snapshot, logs }): readonly Holder[] =>
    snapshot?.index === index ? [snapshot] : logs.filter((log) => log.firstIndex <= index && index <= log.index),
  );
  if (holders.length === 0) throw noSuchState();
  // A store from a backup file begins above all earlier indexes, so those can only mean the other histories.
  const hasSkipped = ({ firstIndex, nodes: own }: Branch) =>
    index < firstIndex && nodes.every((node) => own.includes(node) || node.history.index < firstIndex - 1);
  const all = holders.map((file) => file.epoch);
  // A store that has forgotten the entry's epoch may still know that of the file's first entry.
  const ofLive = holders
    .filter((file) =>
      live.some((branch) => mayHave(branch, file, index) && mayHave(branch, file, file.firstIndex ?? index)),
    )
    .map((file) => file.epoch);
  const [epoch, other] = new Set(ofLive.length === 0 && live.every(hasSkipped) ? all : ofLive);
  if (epoch === undefined) throw ambiguous(`only an abandoned history has entry ${index}`);
  if (other !== undefined) throw ambiguous(`several histories have entry ${index}`);
  return { epoch, index };
}

/** A file that has an entry. */
type Holder = Position & { readonly chain: Chain; readonly firstIndex?: number };

function mayHave({ nodes, firstIndex }: Branch, { epoch, chain }: Holder, index: number): boolean {
  const epochs = nodes.filter(({ history }) => history.index >= index).map(({ history }) => epochAt(history, index));
  // A guessed origin can lack the epochs of a gap, which a later chain has filled.
  if (epochs.includes(epoch)) return true;
  if (epochs.length === 0 || epochs.at(-1) !== undefined) return false;
  // The store has forgotten the epoch. If it was writing chains before the entry, another store's file is a rival's.
  const hadBegun = nodes.some(({ history }) => firstIndex <= history.index && history.index < index);
  return !hadBegun || nodes.some((node) => node.chain === chain);
}

/** Throws unless the archive shows that it has every change up to the time. */
function periodAt(tree: HistoryTree, atUnixMs: number, { chain, acceptsEnd }: Wanted): Period {
  const timelines = timelinesOf(tree);
  const begun = timelines.filter(({ fromUnixMs }) => fromUnixMs <= atUnixMs);
  const chosen = chain === undefined ? undefined : begun.find(({ branch }) => tree.live.includes(branch));
  const claims = chosen === undefined ? claiming(begun, atUnixMs) : [chosen];
  if (claims.length > 1) throw sharedTime(claims);
  const timeline =
    claims[0] ?? begun.filter(({ toUnixMs }) => toUnixMs < atUnixMs).sort((a, b) => b.toUnixMs - a.toUnixMs)[0];
  const period = timeline && periodOf(timeline, atUnixMs);
  if (timeline === undefined || period === undefined) throw beginsLater(hiddenAtStart(timelines));
  if (period.flaw !== undefined) throw flawed(period);
  if (atUnixMs <= timeline.toUnixMs) return period;
  const lastIndex = timeline.branch.end?.index ?? 0;
  // The branch has had later entries, whose times are unknown. Some of them may be from before the wanted time.
  if (lastIndex > period.lastIndex) throw flawed({ ...period, lastIndex, flaw: "gap" });
  if (acceptsEnd && timeline.branch.replacedBy === undefined) return period;
  throw endsEarlier(timeline, hiddenAfter(timelines, atUnixMs));
}
