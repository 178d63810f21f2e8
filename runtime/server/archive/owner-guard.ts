import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import { positionOf } from "../../protocol/shared/history.ts";
import { withTimeout } from "../../shell/with-timeout.ts";
import { limits } from "../limits.ts";
import { refuseMissingKey } from "./encryption-check.ts";
import {
  type ArchiveView,
  type Candidate,
  describes,
  isSameRecord,
  liveWriters,
  type Objection,
  type OwnerRecord,
  objectionTo,
  type StoreKind,
} from "./history/ownership.ts";
import { parentOf } from "./history/succession.ts";
import type { CheckedContinuousBackup } from "./options.ts";
import { type OwnershipError, refusalOf, takeOverCode } from "./owner-refusals.ts";
import { readView } from "./read-tree.ts";

export interface GuardedStore {
  readonly replicated: ReplicatedState;
  readonly kind: StoreKind;
  wasCopy(): boolean;
}

/** Keeps a server from serving and from writing while its store is not the service of its archive. */
export class OwnerGuard {
  /** Whether the start could not read the archive, and the store has not been admitted since. */
  isUnchecked = false;
  readonly #options: CheckedContinuousBackup;
  readonly #store: GuardedStore;
  /** The archive as it was before the store was loaded, until the store has passed. */
  #atStart: ArchiveView | undefined;
  #admittedUnder: OwnerRecord | undefined;
  #admittedWriter: string | undefined;

  constructor(options: CheckedContinuousBackup, store: GuardedStore) {
    this.#options = options;
    this.#store = store;
  }

  /**
   * Reads the archive. Call this before the store is loaded, because a running leader adds entries to both. Rejects if the
   * archive cannot be read in time, and with `InvalidArgumentError` if its key is missing.
   */
  async readAtStart(): Promise<void> {
    const { archive } = this.#options;
    this.isUnchecked = true;
    // An archive that answers gets more time, because a long one has many files to list.
    const hasAnswered = (await withTimeout(archive.chains(), limits.archiveStartTimeoutMs)) !== undefined;
    if (hasAnswered) this.#atStart = await withTimeout(readView(archive), limits.archiveRequestTimeoutMs);
    if (this.#atStart === undefined) throw new Error(`${archive.name} has not answered in time`);
    await refuseMissingKey(archive, this.#atStart.tree);
    this.isUnchecked = false;
  }

  /** Why the loaded store must not serve. The result is certain only if the member has applied all committed entries. */
  refusalAtStart(): OwnershipError | undefined {
    const view = this.#atStart;
    // A retired store serves no calls, and its successor has the newer entries.
    if (view === undefined || this.#store.replicated.service.isRetired) return undefined;
    const store = this.#candidate(undefined);
    const objection = objectionTo(store, view);
    // A store with a takeover code may start, but counts as admitted only when its leader has passed `admit`.
    if (objection === undefined) this.#admittedUnder = view.record;
    else if (!this.#overrules(objection, view)) return refusalOf(objection, store, view, this.#options.archive.address);
    this.#atStart = undefined;
    return undefined;
  }

  /**
   * Lets a leader begin a chain, and records its store unless the archive has that record. Rejects with `OwnershipError`, or with
   * `InvalidArgumentError` if the archive's key is missing.
   */
  async admit(view: ArchiveView, writer: string): Promise<void> {
    const { archive, owner: deployment } = this.#options;
    const store = this.#candidate(writer);
    const objection = objectionTo(store, view);
    if (objection !== undefined && !this.#overrules(objection, view)) throw this.#errorOf(objection, store, view);
    await refuseMissingKey(archive, view.tree);
    const { owner } = view.record;
    const { storeId = "", history } = store;
    const isRecorded = objection === undefined && owner?.restoreIndex !== undefined && describes(owner, store);
    let { record } = view;
    if (deployment !== undefined && !isRecorded) {
      // An objection that is left here was overruled, so this is a takeover, and the writers of all live histories must
      // stop.
      const deposed = objection === undefined ? (owner?.deposed ?? []) : liveWriters(view.tree);
      const { restoreIndex } = history;
      record = await archive.replaceOwner(record, {
        deployment,
        storeId,
        ...positionOf(history),
        restoreIndex,
        deposed,
      });
    }
    this.#admittedUnder = record;
    this.#admittedWriter = writer;
    this.isUnchecked = false;
  }

  /** Whether a newer record exists. This costs one request, so it can precede each upload. */
  async hasNewerRecord(): Promise<boolean> {
    const { archive, owner } = this.#options;
    return owner !== undefined && archive.hasOwnerRecord((this.#admittedUnder?.number ?? 0) + 1);
  }

  /** Whether the record was replaced, lost or damaged. */
  async hasRecordChanged(): Promise<boolean> {
    return !isSameRecord(this.#admittedUnder, await this.#options.archive.ownerRecord());
  }

  #overrules(objection: Objection, view: ArchiveView): boolean {
    const { takeOver, owner } = this.#options;
    // The chains of two unrelated stores cannot share an archive.
    if (objection === "otherStore" || objection === "empty") return false;
    return takeOver !== undefined && takeOver === takeOverCode(view, owner);
  }

  #errorOf(objection: Objection, store: Candidate, view: ArchiveView): Error {
    const refusal = refusalOf(objection, store, view, this.#options.archive.address);
    // A member without a name that has passed its start stops only for an explicit takeover, and otherwise only its backup
    // fails. The other writer may be a test, or this very cluster, which gets its name in a rolling restart.
    const hasPassedUnnamed = store.deployment === undefined && this.#admittedUnder?.number === 0;
    const isTakenOver = (view.record.owner?.deposed.length ?? 0) > 0;
    // A leader that the archive does not know was compared with another one, such as an empty mount point.
    const hasPassedElsewhere = store.writer === this.#admittedWriter && parentOf(view.tree, store) === undefined;
    return hasPassedUnnamed && !isTakenOver && !hasPassedElsewhere ? new Error(refusal.message) : refusal;
  }

  #candidate(writer: string | undefined): Candidate {
    const { service, history, newestUnixMs } = this.#store.replicated;
    return {
      deployment: this.#options.owner,
      storeId: service.identity?.storeId,
      history,
      newestUnixMs,
      kind: this.#store.kind,
      isCopy: this.#store.wasCopy(),
      isRestorePending: service.owedGap !== undefined,
      writer,
      admittedUnder: this.#admittedUnder,
    };
  }
}
