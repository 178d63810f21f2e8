import type { OwnedArchive } from "../../../generated/log/messages.ts";
import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { positionOf } from "../../protocol/shared/history.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { limits } from "../../server/limits.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import { loggedText } from "../../shared/telemetry/logged-text.ts";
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
} from "./history/ownership.ts";
import type { CheckedContinuousBackup } from "./options.ts";
import { newArchiveCodes, type OwnershipError, refusalOf, takeOverCode } from "./owner-refusals.ts";
import { readView } from "./read-tree.ts";
import type { StorePlace } from "./restore-advice.ts";

export interface GuardedStore {
  readonly replicated: ReplicatedState;
  readonly place: Omit<StorePlace, "archive" | "clusterFlags" | "hasAutoRestore">;
  /** Lets the log record that the store owns this archive. */
  recorded(archive: OwnedArchive): void;
}

/** Keeps a server from serving and from writing while its store is not the service of its archive. */
export class OwnerGuard {
  readonly #options: CheckedContinuousBackup;
  readonly #store: GuardedStore;
  #admittedUnder: OwnerRecord | undefined;
  #asking: Promise<unknown> | undefined;

  constructor(options: CheckedContinuousBackup, store: GuardedStore) {
    this.#options = options;
    this.#store = store;
  }

  /**
   * Compares the loaded store with the archive. Resolves with `undefined` if it may serve, and otherwise with why that is not
   * known yet. Rejects like `admit`. `catchUp` resolves with whether the member has applied all committed entries.
   */
  async compareAtStart(catchUp: () => Promise<boolean>): Promise<string | undefined> {
    // A retired store serves no calls, and its successor has the newer entries.
    if (this.#store.replicated.service.isRetired) return undefined;
    let view: ArchiveView;
    try {
      view = await this.#readInTime();
    } catch (error) {
      // The archive has answered, and the settings do not fit it.
      if (error instanceof InvalidArgumentError) throw error;
      return unreadArchive(error, this.#store.replicated.appliedIndex === 0);
    }
    // A running leader adds entries to the archive too, so an objection counts only if the member does not lag.
    if (objectionTo(this.#candidate(undefined), view) !== undefined && !(await catchUp()))
      return "the store differs from its archive, and this member cannot tell whether it only lags. Start the other members";
    const store = this.#candidate(undefined);
    const objection = objectionTo(store, view);
    // A store with a takeover code may start, but counts as admitted only when its leader has passed `admit`.
    if (objection !== undefined) {
      if (this.#overrules(objection, view)) return undefined;
      throw this.#refusal(objection, store, view);
    }
    const missing = this.#missingArchive(view);
    if (missing === undefined) this.#admittedUnder = view.record;
    return missing;
  }

  /**
   * Lets a leader begin a chain, and records its store unless the archive has that record. Rejects with `OwnershipError`, or with
   * another error if the archive or its key is missing.
   */
  async admit(view: ArchiveView, writer: string): Promise<void> {
    const { archive, owner: deployment } = this.#options;
    const store = this.#candidate(writer);
    const objection = objectionTo(store, view);
    if (objection !== undefined && !this.#overrules(objection, view)) throw this.#refusal(objection, store, view);
    await refuseMissingKey(archive, view.tree);
    // Files in a bare mount point would be a second archive, which the mount hides until its next failure. A bucket has no such place.
    const missing = archive.isDirectory ? this.#missingArchive(view) : undefined;
    if (missing !== undefined) throw new Error(missing);
    let { record } = view;
    const { owner } = record;
    const isRecorded = owner?.deployment === deployment && owner.restoreIndex !== undefined && describes(owner, store);
    if (objection !== undefined || !isRecorded) {
      // An objection that is left here was overruled, so this is a takeover, and the writers of all live histories must
      // stop.
      const deposed = objection === undefined ? (owner?.deposed ?? []) : liveWriters(view.tree);
      const { storeId = "", history } = store;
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
    const { index } = store.history;
    if (record.owner !== undefined) this.#store.recorded({ name: archive.name, nonce: record.owner.nonce, index });
  }

  /** Whether a newer record exists. This costs one request, so it can precede each upload. */
  hasNewerRecord(): Promise<boolean> {
    return this.#options.archive.hasOwnerRecord((this.#admittedUnder?.number ?? 0) + 1);
  }

  /** Whether the record was replaced, lost or damaged. */
  async hasRecordChanged(): Promise<boolean> {
    return !isSameRecord(this.#admittedUnder, await this.#options.archive.ownerRecord());
  }

  async #readInTime(): Promise<ArchiveView> {
    const { archive } = this.#options;
    // A mount that hangs would lose a thread of the process to each further request.
    this.#asking ??= archive.chains().finally(() => {
      this.#asking = undefined;
    });
    // Only the first answer has this limit, because a long archive has many files to list.
    if ((await withTimeout(this.#asking, limits.archiveStartTimeoutMs)) === undefined)
      throw new Error(`the archive ${archive.name} has not answered in time`);
    const view = await readView(archive);
    await refuseMissingKey(archive, view.tree);
    return view;
  }

  /** A directory whose disk is not mounted looks like a new archive. Only the store knows that it has had one there. */
  #missingArchive({ record, tree }: ArchiveView): string | undefined {
    const { archive, owner, takeOver } = this.#options;
    const owned = this.#store.replicated.service.archive;
    if (record.number > 0 || tree.nodes.length > 0 || owned?.name !== archive.name) return undefined;
    const codes = newArchiveCodes(owned, owner, Date.now());
    // The code says that the files are lost, which is wrong if this process has seen them.
    const hasSeenFiles = (this.#admittedUnder?.number ?? 0) > 0;
    if (takeOver !== undefined && codes.includes(takeOver) && !hasSeenFiles) return undefined;
    return `the archive ${archive.name} is empty, although this store has written to it. Mount its disk. If its files are lost, start once with BACKUP_TAKE_OVER=${codes[0]}`;
  }

  #overrules(objection: Objection, view: ArchiveView): boolean {
    const { takeOver, owner } = this.#options;
    // The chains of two unrelated stores cannot share an archive.
    if (objection === "otherStore" || objection === "empty") return false;
    return takeOver === takeOverCode(view, owner);
  }

  #refusal(objection: Objection, store: Candidate, view: ArchiveView): OwnershipError {
    const { archive, clusterFlags, hasAutoRestore } = this.#options;
    const place = { ...this.#store.place, archive: archive.address, clusterFlags, hasAutoRestore };
    return refusalOf(objection, store, view, place);
  }

  #candidate(writer: string | undefined): Candidate {
    const { service, history, newestUnixMs } = this.#store.replicated;
    return {
      deployment: this.#options.owner,
      storeId: service.identity?.storeId,
      history,
      newestUnixMs,
      isRestorePending: service.owedGap !== undefined,
      writer,
      admittedUnder: this.#admittedUnder,
    };
  }
}

/** What a start says while it waits for an archive that it cannot read. */
export function unreadArchive(error: unknown, isStoreEmpty: boolean): string {
  const condition = isStoreEmpty ? "If this is a new service" : "If you know that this store has the newest state";
  return `${loggedText(textOfThrown(error))}. The start goes on when the archive answers. ${condition}, start with BACKUP_TO=off until then`;
}
