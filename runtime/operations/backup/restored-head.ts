import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { ServiceState } from "../../protocol/replicated/service-state.ts";
import { idGapSince } from "../../protocol/shared/id-gap.ts";

type ServiceSnapshot = SnapshotRecord & { readonly type: "Service" };

/** The beginning of a backup. `service` is missing in format 1. */
export interface BackupHead {
  readonly index: number;
  readonly takenAtUnixMs: number;
  readonly service: ServiceSnapshot | undefined;
}

/**
 * The records that begin the snapshot of a restored store.
 *
 * Unless the restore is a move, the old store has kept running after the backup, and so may an earlier restore of the same
 * backup. Clients have seen their indexes and ids. So the new store skips a gap that grows faster than a service uses them.
 */
export function restoredHead(
  { index, takenAtUnixMs, service = serviceOfFormat1(index, takenAtUnixMs) }: BackupHead,
  { keepSessions, nowUnixMs }: { readonly keepSessions: boolean; readonly nowUnixMs: number },
): readonly SnapshotRecord[] {
  const gap = keepSessions ? 0 : idGapSince(takenAtUnixMs, nowUnixMs);
  const appliedIndex = index + gap;
  const owedGap = keepSessions ? service.owedGap : (service.owedGap ?? 0) + gap;
  // All members begin with this state, so there is nothing left to compare.
  const checks = { checkedIndex: appliedIndex, unchecked: [] };
  return [
    { type: "Start", appliedIndex },
    { ...service, ...checks, isRetired: false, owedGap },
  ];
}

/** In format 1 each entry uses up a wide range of ids, so the old store may be much further ahead than the gap. */
function serviceOfFormat1(index: number, takenAtUnixMs: number): ServiceSnapshot {
  const state = new ServiceState();
  state.begin(index + FORMAT_1_ENTRIES_SKIPPED, 2, undefined);
  return state.snapshot(takenAtUnixMs) as ServiceSnapshot;
}

/** Seven weeks of 1,000 entries a second, and a quarter of all ids. */
const FORMAT_1_ENTRIES_SKIPPED = 2 ** 32;
