/**
 * A member's `SNAPSHOTS` outlives the store in etcd, and may have entries that the archive never got. So before `AUTO_RESTORE`
 * fills the store, each member says in etcd whether it has such a snapshot.
 */
import { decodeStoreMessage, encodeStoreMessage } from "../../generated/log/codec.ts";
import type { RestoreOffer } from "../../generated/log/messages.ts";
import type { Position } from "../../generated/protocol/messages.ts";
import { type ArchiveView, chosenEntry } from "../operations/archive/history/ownership.ts";
import { newestLogFormat } from "../protocol/replicated/log-formats.ts";
import { hasReached } from "../protocol/shared/history.ts";
import type { EtcdEngineOptions } from "../storage/engine/etcd/options.ts";
import type { SnapshotHead } from "../storage/engine/inspection/member-source.ts";

/**
 * The members restore the snapshot of `holder`, because it has entries that the archive lacks. If no member has such a snapshot,
 * `holder` is `undefined`, and they restore the archive.
 */
export type Verdict =
  | { readonly type: "waiting"; readonly silent: readonly string[] }
  | { readonly type: "decided"; readonly holder: { readonly memberId: string; readonly index: number } | undefined };

/** The last entry of the state that the archive would give; `undefined` if it has no single one. */
export function endOf(view: ArchiveView): Position | undefined {
  // A takeover may have chosen an earlier entry. Then only a state of the store that it has restored is later.
  if (chosenEntry(view) !== undefined) return view.record.owner;
  return view.tree.live.length === 1 ? view.tree.live[0]?.end : undefined;
}

/** The newest snapshot that continues the archive's history. `heads` have the highest entry first. */
export function laterSnapshot(heads: readonly SnapshotHead[], end: Position): SnapshotHead | undefined {
  // A restored store still has the entries before its restore.
  return heads.find(({ history }) => history.index > end.index && hasReached({ ...history, restoreIndex: 0 }, end));
}

/** Posts this member's offer, and compares those of all members. Rejects with `EngineError`. */
export async function compareOffers(
  etcd: EtcdEngineOptions,
  memberIds: readonly string[],
  end: Position,
  laterIndex: number | undefined,
): Promise<Verdict> {
  const { exchangeOffers } = await import("../storage/engine/inspection/etcd-source.ts");
  const own = { type: "RestoreOffer", endIndex: end.index, endEpoch: end.epoch, laterIndex } as const;
  const stored = await exchangeOffers(etcd, encodeStoreMessage(own, newestLogFormat));
  const offers = new Map<string, RestoreOffer>();
  for (const [memberId, bytes] of stored) {
    const { message } = decodeStoreMessage(bytes);
    // An offer about another state of the archive is left from an earlier attempt.
    if (message.type === "RestoreOffer" && message.endIndex === end.index && message.endEpoch === end.epoch)
      offers.set(memberId, message);
  }
  const silent = memberIds.filter((memberId) => !offers.has(memberId));
  if (silent.length > 0) return { type: "waiting", silent };
  const holders = memberIds.toSorted().flatMap((memberId) => {
    const index = offers.get(memberId)?.laterIndex;
    return index === undefined ? [] : { memberId, index };
  });
  return { type: "decided", holder: holders.toSorted((one, other) => other.index - one.index)[0] };
}
