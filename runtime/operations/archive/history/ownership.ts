/**
 * Decides whether a store is the service of an archive.
 *
 * A restore after a lost volume and a staging server with production's settings cause the same events, so no rule can tell
 * them apart. The archive therefore records a deployment's name and its store. A copy that was put back has both, and only
 * the chains show that it is outdated.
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

/** A store that wants to serve and to write. */
export interface Candidate {
  readonly deployment: string;
  /** `undefined` if the store is empty. */
  readonly storeId: string | undefined;
  readonly history: History;
  readonly newestUnixMs: number;
  /** Whether the store was restored, and its log does not say so yet. */
  readonly isRestorePending: boolean;
  /** The name of its leadership, if it leads. */
  readonly writer: string | undefined;
  /** The record under which this process was last admitted. */
  readonly admittedUnder: OwnerRecord | undefined;
}

/** `outdated`: the store lacks entries. `replaced`: another store has taken over. `fork`: a restored store has not taken over. */
export type Objection = "otherDeployment" | "otherStore" | "empty" | "fork" | "replaced" | "outdated";

export function objectionTo(store: Candidate, { record, tree }: ArchiveView): Objection | undefined {
  const { owner } = record;
  if (tree.nodes.some(({ chain }) => chain.storeId !== store.storeId)) {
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
  if (!isAdmitted && isRestored) return "fork";
  // An archive of an earlier release may have no record, and a record may be damaged. The chains decide then.
  if (!isAdmitted && owner !== undefined) return "replaced";
  // A store that has just taken over lacks the replaced entries on purpose, and has no chain yet that says so.
  return continues || isRestored || isTakeoverPending({ record, tree }) ? undefined : "outdated";
}

/** Whether the store continues a live history of the archive. */
export function hasAllEntries(store: Candidate, tree: HistoryTree): boolean {
  const head = parentOf(tree, store)?.nodes[0];
  if (head === undefined) return false;
  // A store remembers only its newest epochs, and cannot prove that it has an older entry. A leader has passed its start, and a
  // long outage of the archive must not end it.
  return store.writer !== undefined || epochAt(store.history, head.history.index) !== undefined;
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

/** The first name needs no takeover, so that a running service can get one. */
function isOfOtherDeployment({ owner }: OwnerRecord, deployment: string): boolean {
  return owner !== undefined && owner.deployment !== UNNAMED && owner.deployment !== deployment;
}

/** Whether a deployment may take over without an operator. Every copy of the settings would have the default name too. */
export function mayRestoreItself({ owner }: OwnerRecord, deployment: string): boolean {
  return deployment !== UNNAMED && owner?.deployment === deployment;
}

/** Whether the record is that of this store, or of a copy of it that was not restored since. */
export function describes(owner: Owner, { storeId, history, isRestorePending }: Candidate): boolean {
  if (owner.storeId !== storeId || !hasReached({ ...history, restoreIndex: 0 }, owner)) return false;
  return owner.restoreIndex === undefined || (!isRestorePending && owner.restoreIndex === history.restoreIndex);
}

export function liveWriters({ live }: HistoryTree): readonly string[] {
  return live.map(({ nodes }) => nodes[0].chain.writer);
}

/** The name of a deployment without `BACKUP_OWNER`. */
export const UNNAMED = "unnamed";
