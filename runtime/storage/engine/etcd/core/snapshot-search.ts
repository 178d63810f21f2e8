import type { SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import { goneIndexOf, type SeenCopy, type SeenSnapshot, type StoreView } from "../store/store-transactions.ts";

/** What a member knows when it looks for the snapshot that precedes the remaining log. */
export interface SearchInputs {
  readonly view: StoreView;
  readonly copies: readonly SeenCopy[];
  readonly memberId: string;
  /** The snapshots on this member's own disk. */
  readonly files: Iterable<SnapshotFile>;
  /** See `MemberSnapshots`. */
  readonly lastResorts?: Iterable<SnapshotFile> | undefined;
  /** The record of the snapshot that this search has fetched, with the digest of the file on this member's disk. */
  readonly fetched?: SnapshotCopy | undefined;
  /** The member from which this one has some files of a checkpoint. */
  readonly source?: FetchSource | undefined;
  /** Index of the newest entry that this member has received. */
  readonly committedIndex: number;
  /** An entry that an earlier process of this member could not apply, or 0. */
  readonly refusedIndex: number;
  /** The entry that the snapshot must contain, because this process has refused something before it. */
  readonly neededIndex?: number | undefined;
  /** Members whose copy could not be fetched, with the reason. */
  readonly avoided: ReadonlyMap<string, string>;
}

export interface FetchSource {
  readonly memberId: string;
  /** Whether its files could not be read here, so that any other holder is better. */
  readonly isAvoided: boolean;
}

/** A complete snapshot on a member's disk. */
export interface HeldCopy extends SeenCopy {
  readonly record: SnapshotCopy;
}

/** The next step towards the current state. */
export type RecoveryStep =
  /** Every entry after the last received one is in the log. */
  | { readonly type: "log" }
  | { readonly type: "etcd"; readonly snapshot: SeenSnapshot }
  /** Load a file of this member's disk. */
  | { readonly type: "file"; readonly file: SnapshotFile; readonly formerIndex: number }
  /** Fetch the snapshot of another member. `promised`: the digest that this member promises. */
  | { readonly type: "fetch"; readonly from: HeldCopy; readonly promised: string | undefined }
  /** Record first that this member fetches the snapshot of entry `index`. `revision`: the revision of this member's record. */
  | { readonly type: "announce"; readonly revision: number; readonly index: number }
  /** Replace the record about this member's own snapshot first, because it is not true. */
  | { readonly type: "correct"; readonly revision: number; readonly record: SnapshotCopy }
  /** No reachable member has a snapshot that is recent enough for the remaining log. */
  | { readonly type: "none"; readonly problem: string };

/**
 * Chooses the next step. A file counts only if etcd has a record with its digest. So the file of another store, or of a
 * log that was replaced by an older backup, is never loaded. A copy of any member's file counts, too. So does
 * the file that was just fetched, because a busy holder replaces its record during the transfer.
 */
export function nextRecoveryStep(grounds: SearchInputs): RecoveryStep {
  const { view, copies, memberId, committedIndex } = grounds;
  const goneIndex = Math.max(goneIndexOf(view), skippedIndex(grounds), grounds.neededIndex ?? 0);
  const files = [...grounds.files];
  const own = ownRecord(copies, memberId);
  const correction = correctionOf(own, files);
  if (correction !== undefined) return correction;
  if (committedIndex > 0 && committedIndex >= goneIndex) return { type: "log" };

  const fromFile = stepFromFiles(grounds, goneIndex, files);
  if (fromFile !== undefined) return fromFile;
  if (view.snapshot?.index === goneIndex) return { type: "etcd", snapshot: view.snapshot };
  if (goneIndex === 0) return { type: "log" };
  const lastResorts = usableCopies(copies, goneIndex).length === 0 ? [...(grounds.lastResorts ?? [])] : [];
  return stepFromFiles(grounds, goneIndex, lastResorts) ?? stepFromOtherMembers(grounds, goneIndex, own);
}

function stepFromFiles(
  { copies, fetched, committedIndex }: SearchInputs,
  goneIndex: number,
  files: readonly SnapshotFile[],
): RecoveryStep | undefined {
  const records = [...copies.map(({ record }) => record), fetched].filter((record) => record?.type === "copy");
  const [file] = files
    .filter(({ index, digest }) => index >= goneIndex && records.some((record) => record.digest === digest))
    .toSorted((first, second) => second.index - first.index);
  if (file === undefined || file.index <= committedIndex) return undefined;
  const formerIndexes = records.filter(({ digest }) => digest === file.digest).map(({ formerIndex }) => formerIndex);
  return { type: "file", file, formerIndex: Math.max(0, ...formerIndexes) };
}

/**
 * Returns the index up to which the log is skipped. At startup, the log up to the refused entry counts as deleted, as long
 * as a member may still provide a snapshot that contains that entry. Otherwise the log is replayed as usual, because the
 * code may have been fixed. A member that had a snapshot, or began to fetch one, skips at least the first entry, which in a
 * restored store only stands for a snapshot.
 */
function skippedIndex({ copies, memberId, committedIndex, refusedIndex, avoided }: SearchInputs): number {
  const index = Math.max(refusedIndex, copies.some((copy) => copy.memberId === memberId) ? 1 : 0);
  const isOffered = usableCopies(copies, index).some((copy) => !avoided.has(copy.memberId));
  return committedIndex === 0 && isOffered ? index : 0;
}

function stepFromOtherMembers(grounds: SearchInputs, goneIndex: number, own: SeenCopy | undefined): RecoveryStep {
  const { view, copies, memberId, avoided } = grounds;
  const holders = usableCopies(copies, goneIndex).filter((copy) => copy.memberId !== memberId);
  const begunIndex = copies.find((copy) => copy.memberId === memberId && copy.isBeside && copy.record.type === "fetch")
    ?.record.index;
  // Prefers a snapshot that is partly fetched. The leader comes last, because it is the busiest.
  const rank = ({ memberId: holderId, record }: SeenCopy) => {
    if (holderId === grounds.source?.memberId) return grounds.source.isAvoided ? 4 : 0;
    if (record.index === begunIndex) return 1;
    return holderId === view.leader?.memberId ? 3 : 2;
  };
  const [from] = holders
    .filter((holder) => !avoided.has(holder.memberId))
    .toSorted((one, other) => rank(one) - rank(other) || other.record.index - one.record.index);
  if (from === undefined) {
    const had = copies.filter(({ record }) => record.type === "copy" && record.isLost && record.index >= goneIndex);
    const lost = `these members have lost theirs: ${[...new Set(had.map((copy) => copy.memberId))].join(", ")}`;
    const failures = holders.map((holder) => `${holder.memberId} (${avoided.get(holder.memberId)})`).join(", ");
    const reasons = [
      ...(holders.length > 0 ? [`these members have one but cannot give it: ${failures}`] : []),
      ...(had.length > 0 ? [lost] : []),
    ];
    const reason = reasons.length > 0 ? reasons.join("; ") : "etcd names no member that has one";
    const need = goneIndex === grounds.neededIndex ? "this code needs" : "the log begins after";
    return { type: "none", problem: `${need} a snapshot of entry ${goneIndex}, and ${reason}` };
  }
  const { index } = from.record;
  if (index !== begunIndex) return { type: "announce", revision: own?.revision ?? 0, index };
  // A fetch deletes the snapshots before the promised one. If that one is lost, they may be the last intact copies.
  const promised = own?.record.type === "copy" && !own.record.isLost ? own.record.digest : undefined;
  return { type: "fetch", from, promised };
}

/** The record under a member's main key. */
export function ownRecord(copies: readonly SeenCopy[], memberId: string): SeenCopy | undefined {
  return copies.find((copy) => copy.memberId === memberId && !copy.isBeside);
}

/** The record that withdraws a member's promise, if the member lacks the file. The digest remains in it. */
export function correctionOf(
  own: SeenCopy | undefined,
  files: readonly SnapshotFile[],
): (RecoveryStep & { readonly type: "correct" }) | undefined {
  if (own?.record.type === "copy" && !own.record.isLost && !files.some(({ digest }) => isCopyOf(own, digest))) {
    return { type: "correct", revision: own.revision, record: { ...own.record, isLost: true } };
  }
  return undefined;
}

/** The complete snapshots that are recent enough for the remaining log. */
export function usableCopies(copies: readonly SeenCopy[], goneIndex: number): readonly HeldCopy[] {
  const isUsable = ({ record }: SeenCopy) => record.type === "copy" && !record.isLost && record.index >= goneIndex;
  return copies.filter((copy): copy is HeldCopy => isUsable(copy));
}

function isCopyOf({ record }: SeenCopy, digest: string): boolean {
  return record.type === "copy" && record.digest === digest;
}
