import type { RequestFailure, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import type { SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import {
  copiesOf,
  type SeenCopy,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import type { Refusal } from "./etcd-events.ts";
import type { EtcdOutput, Reply } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import { type FetchSource, nextRecoveryStep, type RecoveryStep, usableCopies } from "./snapshot-search.ts";

/** Options of `SnapshotFinder`. */
export interface SnapshotFinderOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly memberId: string;
  /** See `EtcdCoreOptions`. */
  readonly refusedIndex: number;
  /** The snapshots on this member's disk, by digest. */
  readonly files: ReadonlyMap<string, SnapshotFile>;
  /** See `MemberSnapshots`. */
  readonly lastResorts: ReadonlyMap<string, SnapshotFile>;
  readonly source: (() => FetchSource | undefined) | undefined;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /** Called when the member can load a snapshot, or continue with the log. */
  readonly found: (way: FinalRecoveryStep, result: TransactionResult) => void;
  /** Called when a fetch begins. */
  readonly fetches: () => void;
  /** Called when no member can provide the snapshot, or when this one's disk cannot store it. The search continues. */
  readonly missing: (problem: string, isOwnDisk: boolean) => void;
  readonly unanswered: (failure: RequestFailure) => void;
  readonly answered: () => void;
}

/** A step that ends the search. */
export type FinalRecoveryStep = Exclude<RecoveryStep, { readonly type: "fetch" | "announce" | "correct" | "none" }>;

/**
 * Finds the snapshot that precedes the remaining log, on a member that keeps snapshots on its own disk. The snapshot is
 * either there already, or is fetched from another member. After a fetch the search restarts and finds it on the disk.
 */
export class SnapshotFinder {
  /** What the application has refused at this start. */
  refusal: Refusal | undefined;
  readonly #options: SnapshotFinderOptions;
  /** The holders that have failed since all were last asked, with the reason. */
  readonly #avoided = new Map<string, string>();
  /** The holders whose failure was reported during this search. */
  readonly #reported = new Set<string>();
  #state: "off" | "asking" | "fetching" | { readonly untilMs: number } = "off";
  /** The member whose copy is fetched. */
  #holder = "";
  /** The record of that copy. */
  #wanted: SnapshotCopy | undefined;
  /** The member that was reported to have the only snapshot of a restore. */
  #awaited: string | undefined;
  #fetched: SnapshotCopy | undefined;
  /** See `SearchInputs`. */
  #neededIndex: number | undefined;

  constructor(options: SnapshotFinderOptions) {
    this.#options = options;
  }

  get nextDeadline(): number | undefined {
    return typeof this.#state === "object" ? this.#state.untilMs : undefined;
  }

  begin(): void {
    const { output, known, transactions } = this.#options;
    const { mark, storeId = "" } = known;
    this.#state = "asking";
    output.call(transactions.readViewAndCopies(storeId), (reply) =>
      this.#whenAnswered(reply, (result) => this.#choose(result, mark)),
    );
  }

  tick(): void {
    if (typeof this.#state === "object" && this.#options.output.now >= this.#state.untilMs) this.begin();
  }

  /** Notes that the last `fetch` has succeeded. */
  fetched(file: SnapshotFile): void {
    if (this.#state !== "fetching") return;
    this.#fetched = this.#wanted && { ...this.#wanted, ...file };
    this.#avoided.clear();
    this.begin();
  }

  /** Notes that the last `fetch` has failed, because of the holder or of this member's own disk. */
  fetchFailed(failure: string, isOwnDisk: boolean): void {
    if (this.#state !== "fetching") return;
    const problem = `the snapshot of member ${this.#holder} cannot be fetched: ${failure}`;
    if (isOwnDisk) {
      this.#options.missing(problem, true);
      this.#pause(limits.etcdCopyRetryMs);
      return;
    }
    if (!this.#reported.has(this.#holder)) this.#options.output.push({ type: "engineProblem", problem });
    this.#reported.add(this.#holder);
    this.#avoided.set(this.#holder, failure);
    this.#pause();
  }

  #choose(result: TransactionResult, mark: KnowledgeMark): void {
    const { output, known, transactions, memberId, files, viewed, found, missing } = this.#options;
    const view = viewOf(result);
    viewed(view, mark);
    const copies = copiesOf(result, transactions.keys);
    const { committedIndex, storeId = "" } = known;
    const grounds = { view, copies, memberId, files: files.values(), committedIndex, avoided: this.#avoided };
    if (this.refusal !== undefined) this.#neededIndex ??= this.#newestIndex(this.refusal, view, copies);
    const way = nextRecoveryStep({
      ...grounds,
      refusedIndex: this.#options.refusedIndex,
      neededIndex: this.#neededIndex,
      lastResorts: this.#options.lastResorts.values(),
      source: this.#options.source?.(),
      fetched: this.#fetched,
    });
    switch (way.type) {
      case "announce":
      case "correct": {
        this.#state = "asking";
        const write =
          way.type === "correct"
            ? transactions.writeCopy(storeId, memberId, way.revision, way.record)
            : transactions.announceFetch(storeId, memberId, way.revision, way.index);
        output.call(write, (reply) =>
          this.#whenAnswered(reply, ({ succeeded }) => {
            if (succeeded && way.type === "correct" && !this.#options.lastResorts.has(way.record.digest))
              output.push({ type: "engineProblem", problem: absence(way.record) });
            this.begin();
          }),
        );
        return;
      }
      case "fetch":
        this.#state = "fetching";
        this.#holder = way.from.memberId;
        this.#wanted = way.from.record;
        this.#options.fetches();
        output.push({ type: "fetch", holder: this.#holder, copy: way.from.record, promised: way.promised });
        return;
      case "none":
        // Holders may have come back, so all are asked again.
        this.#avoided.clear();
        if (!this.#followsRestore) missing(way.problem, false);
        else this.#awaitRestorer(copies);
        this.#pause(limits.etcdCopyRetryMs);
        return;
      default:
        this.#state = "off";
        this.#avoided.clear();
        this.#reported.clear();
        this.#fetched = undefined;
        found(way, result);
    }
  }

  /** Whether the log only stands for a snapshot that a restore has put on a member's disk. */
  get #followsRestore(): boolean {
    return this.refusal?.error.code === "ERR_RESTORE_UNFINISHED";
  }

  /** There is no time limit, because that member checks its snapshot before it gives it out, however long it is. */
  #awaitRestorer(copies: readonly SeenCopy[]): void {
    const [holder] = usableCopies(copies, this.#neededIndex ?? 0);
    if (holder === undefined) throw this.refusal?.error;
    if (this.#awaited === holder.memberId) return;
    this.#awaited = holder.memberId;
    const problem = `the restored state is only on the disk of ${holder.memberId}, so start that member. If it is lost, stop all members, and restore again under a new ETCD_PREFIX`;
    this.#options.output.push({ type: "snapshotMissing", problem });
  }

  /** After a release or a rollback, only the snapshot of the member that stopped last is sure to fit the code. */
  #newestIndex({ index, error }: Refusal, view: StoreView, copies: readonly SeenCopy[]): number {
    const newestIndex = Math.max(
      view.snapshot?.index ?? 0,
      ...usableCopies(copies, 0).map(({ record }) => record.index),
    );
    if (newestIndex < index) throw error;
    if (this.#followsRestore) return newestIndex;
    const problem = `this code cannot continue from this member's state (${error.code}), so it tries the cluster's snapshot of entry ${newestIndex}`;
    this.#options.output.push({ type: "engineProblem", problem });
    return newestIndex;
  }

  #whenAnswered(reply: Reply, then: (result: TransactionResult) => void): void {
    if (reply.type === "answered") {
      this.#options.answered();
      then(reply.result);
    } else {
      this.#options.unanswered(reply.failure);
      this.#pause();
    }
  }

  #pause(pauseMs: number = limits.etcdRetryPauseMs): void {
    this.#state = { untilMs: this.#options.output.now + pauseMs };
  }
}

function absence({ index }: SnapshotFile): string {
  return `this member has promised a snapshot of entry ${index}, which is no longer in its directory; check the disk, and that it is mounted`;
}
