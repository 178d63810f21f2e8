/**
 * Decides whether a store is the service of an archive.
 *
 * A restore after a lost volume and a staging server with production's settings cause the same events, so no rule can tell
 * them apart. The archive therefore records a deployment's name and its store. A copy that was put back has both, and only
 * the chains show that it is outdated. Without a name and a record only that second check applies, and any restore takes over.
 */
import type { Owner } from "../../../../generated/archive-owner/messages.ts";
import type { History, Position } from "../../../../generated/protocol/messages.ts";
import { hasReached } from "../../../protocol/shared/history.ts";
import { isNewlyRestored, parentOf } from "./succession.ts";
import { epochAt, type HistoryTree } from "./tree.ts";

/** The newest record of an archive. `number` is 0 if there is none; otherwise a missing `owner` means damage. */
export interface OwnerRecord {
  readonly number: number;
  readonly owner: Owner | undefined;
}

export interface ArchiveView {
  readonly record: OwnerRecord;
  readonly tree: HistoryTree;
}

/** Decides the flags with which `hawser restore` replaces a store. `clusterWithSnapshots`: the members keep them on their disks. */
export interface StoreKind {
  readonly place: "directory" | "cluster" | "clusterWithSnapshots";
  readonly isOnDisk: boolean;
}

/** A store that wants to serve and to write. */
export interface Candidate {
  readonly deployment: string | undefined;
  /** `undefined` if the store is empty. */
  readonly storeId: string | undefined;
  readonly history: History;
  readonly newestUnixMs: number;
  readonly kind: StoreKind;
  /** Whether the engine has found the store in another location. Many copies go unnoticed. */
  readonly isCopy: boolean;
  /** Whether the store was restored, and its log does not say so yet. */
  readonly isRestorePending: boolean;
  /** The name of its leadership, if it leads. */
  readonly writer: string | undefined;
  /** The record under which this process was last admitted. */
  readonly admittedUnder: OwnerRecord | undefined;
}

/** `outdated`: the store lacks entries. `replaced`: another store has taken over. `fork`: a restore or a copy has not taken over. */
export type Objection = "otherDeployment" | "otherStore" | "empty" | "fork" | "replaced" | "outdated";

export function objectionTo(store: Candidate, { record, tree }: ArchiveView): Objection | undefined {
  const { owner } = record;
  const isOwned = store.deployment !== undefined || record.number > 0;
  if (tree.nodes.some(({ chain }) => chain.storeId !== store.storeId)) {
    // Without an owner such a store serves, and only its backup fails.
    if (!isOwned) return undefined;
    const isOwnDeployment = !isOfOtherDeployment(record, store.deployment);
    return store.storeId === undefined && isOwnDeployment ? "empty" : "otherStore";
  }
  if (isOfOtherDeployment(record, store.deployment)) return "otherDeployment";
  // A takeover names the leaders that it has replaced. They must stop even if they have every entry of the archive.
  if (store.writer !== undefined && owner?.deposed.includes(store.writer)) return "replaced";
  // An archive without chains has no entries that the store could lack.
  if (tree.live.length === 0) return undefined;

  const continues = hasAllEntries(store, tree);
  const isRestored =
    store.isRestorePending || (parentOf(tree, store) === undefined && isNewlyRestored(tree, store.history));
  // An accepted divergence looks like a restore in the log. It comes after the admission, which stays valid.
  const isAdmitted = isSameRecord(store.admittedUnder, record) || (owner !== undefined && describes(owner, store));
  if (isOwned && !isAdmitted) {
    if (isRestored) return "fork";
    // The first record needs no takeover, so that a deployment can add its name. A known copy must not get in first.
    if (owner === undefined && continues && store.isCopy) return "fork";
    if (owner !== undefined) return "replaced";
  }
  // A store that has just taken over lacks the replaced entries on purpose, and has no chain yet that says so.
  return continues || isRestored || isTakeoverPending({ record, tree }) ? undefined : "outdated";
}

/** Whether the store continues a live history of the archive. */
export function hasAllEntries(store: Candidate, tree: HistoryTree): boolean {
  const head = parentOf(tree, store)?.nodes[0];
  if (head === undefined) return false;
  // A store remembers only its newest epochs. Without a name it gets the benefit of that doubt, as it always has.
  const isProven = head.chain.writer === store.writer || epochAt(store.history, head.history.index) !== undefined;
  return isProven || store.deployment === undefined;
}

/** The entry that the last takeover has restored, until that store has a chain. It need not be the archive's newest. */
export function chosenEntry(view: ArchiveView): Position | undefined {
  const { owner } = view.record;
  if (owner?.restoredEpoch === undefined || !isTakeoverPending(view)) return undefined;
  return { epoch: owner.restoredEpoch, index: owner.index - 1 };
}

/** Whether a store has taken over, and has no chain yet that replaces the other histories. */
function isTakeoverPending({ record, tree }: ArchiveView): boolean {
  return liveWriters(tree).every((writer) => record.owner?.deposed.includes(writer));
}

/** The number alone does not tell, because storage without conditional writes can overwrite a record. */
export function isSameRecord(known: OwnerRecord | undefined, { number, owner }: OwnerRecord): boolean {
  return known?.number === number && known.owner?.nonce === owner?.nonce;
}

/** A damaged record still shows that the archive's deployment has a name. */
export function isOfOtherDeployment({ number, owner }: OwnerRecord, deployment: string | undefined): boolean {
  return owner === undefined ? number > 0 && deployment === undefined : owner.deployment !== deployment;
}

/** Whether the record is that of this store, or of a copy of it that was not restored since. */
export function describes(owner: Owner, { storeId, history, isRestorePending }: Candidate): boolean {
  if (owner.storeId !== storeId || !hasReached({ ...history, restoreIndex: 0 }, owner)) return false;
  return owner.restoreIndex === undefined || (!isRestorePending && owner.restoreIndex === history.restoreIndex);
}

export function liveWriters({ live }: HistoryTree): readonly string[] {
  return live.map(({ nodes }) => nodes[0].chain.writer);
}
