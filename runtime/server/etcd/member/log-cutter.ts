import type { Transaction, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import {
  copiesOf,
  goneIndexOf,
  type Leading,
  pageOf,
  type SeenCopy,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import type { MemberOutput } from "./member-output.ts";
import { usableCopies } from "./snapshot-search.ts";

/** Options of `LogCutter`. */
export interface LogCutterOptions {
  readonly output: MemberOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  /** See `MemberSnapshots`. */
  readonly inEtcd: boolean | undefined;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
}

/**
 * Deletes entries of the log that members have in snapshots on their own disks. Only the leader does this.
 *
 * Entries are deleted up to an index only when two members have promised a snapshot of it or of a later one. First the
 * index is written, on condition that both promises are unchanged; from then on members take these entries for deleted.
 * The log keeps one more piece, from the last snapshot to the one before, for members that were away for a short time.
 */
export class LogCutter {
  readonly #options: LogCutterOptions;
  /** The term in which this member looks after the log; 0 while it does not lead. */
  #term = 0;
  #isBusy = false;
  #lacksCopies = false;
  #dueMs = 0;
  /** Whether entries that an earlier leader has left may still be there. */
  #mayBeLeft = true;
  /** When each fetch of another member was first seen. */
  readonly #fetches = new Map<string, { readonly revision: number; readonly sinceMs: number }>();

  constructor(options: LogCutterOptions) {
    this.#options = options;
  }

  /** Whether the last look has found fewer than two members with a snapshot. */
  get lacksCopies(): boolean {
    return this.#term > 0 && this.#lacksCopies;
  }

  get nextDeadline(): number | undefined {
    return this.#term === 0 || this.#isBusy ? undefined : this.#dueMs;
  }

  /** `leading`: given only while this member leads. */
  tick(leading: Leading | undefined): void {
    const { output, known, transactions } = this.#options;
    if (leading?.term !== this.#term) {
      this.#term = leading?.term ?? 0;
      this.#mayBeLeft = true;
      this.#dueMs = output.now;
    }
    if (leading === undefined || this.#isBusy || output.now < this.#dueMs) return;
    const { mark } = known;
    this.#ask(transactions.lookAtCopies(leading.storeId), (result) => {
      const view = viewOf(result);
      this.#options.viewed(view, mark);
      this.#cut(leading, view, copiesOf(result, transactions.keys));
    });
  }

  #cut(leading: Leading, view: StoreView, copies: readonly SeenCopy[]): void {
    const { inEtcd, transactions } = this.#options;
    // While snapshots are in etcd, they decide what is deleted, and `SnapshotWriter` does it.
    if (view.cut === undefined ? inEtcd !== false : inEtcd === true) return;
    const goneIndex = goneIndexOf(view);
    const plan = this.#plan(copies, goneIndex);
    if (plan === undefined || (view.cut !== undefined && plan.index === goneIndex)) {
      if (view.cut !== undefined && this.#mayBeLeft) this.#forget(leading, goneIndex, 0);
      return;
    }
    const formerRevision = view.snapshot?.revision ?? view.cut?.revision ?? 0;
    // The answer may be lost although the log was cut.
    this.#mayBeLeft = true;
    this.#ask(transactions.cutLog(leading.guard, formerRevision, plan.copies, plan.index), ({ succeeded }) => {
      if (succeeded) this.#forget(leading, plan.index, formerRevision);
    });
  }

  /** The index up to which entries may be deleted, and the copies on which this relies. */
  #plan(copies: readonly SeenCopy[], goneIndex: number): Plan | undefined {
    const relied = usableCopies(copies, goneIndex)
      .toSorted((one, other) => other.record.index - one.record.index)
      .slice(0, COPIES);
    const last = relied.at(-1);
    this.#lacksCopies = relied.length < COPIES;
    if (relied.length < COPIES || last === undefined) return goneIndex === 0 ? { index: 0, copies: [] } : undefined;
    const formerIndex = Math.max(...relied.map(({ record }) => record.formerIndex));
    const index = Math.min(last.record.index, formerIndex, this.#fetchedIndex(copies));
    return { index: Math.max(index, goneIndex), copies: relied };
  }

  /** The least index that a member has been fetching for less than `limits.etcdFetchPatienceMs`. */
  #fetchedIndex(copies: readonly SeenCopy[]): number {
    const { now } = this.#options.output;
    let least = Number.POSITIVE_INFINITY;
    for (const { memberId, revision, record } of copies) {
      if (record.type !== "fetch") continue;
      const seen = this.#fetches.get(memberId);
      const sinceMs = seen?.revision === revision ? seen.sinceMs : now;
      this.#fetches.set(memberId, { revision, sinceMs });
      if (now - sinceMs < limits.etcdFetchPatienceMs) least = Math.min(least, record.index);
    }
    return least;
  }

  /** Deletes the entries up to `index` and all snapshots in etcd, then the history before the previous cut. */
  #forget(leading: Leading, index: number, formerRevision: number): void {
    const { transactions, output } = this.#options;
    const { guard, storeId } = leading;
    const forgetFrom = (from: number): void => {
      if (from > index) {
        this.#mayBeLeft = false;
        if (formerRevision > 0) output.push({ type: "compact", revision: formerRevision });
        return;
      }
      const to = Math.min(index, from + limits.etcdDeletionsMax - 1);
      this.#ask(transactions.forgetEntries(guard, from, to), ({ succeeded }) => {
        if (succeeded) forgetFrom(to + 1);
      });
    };
    this.#ask(transactions.forgetChunks(guard, Number.MAX_SAFE_INTEGER), ({ succeeded }) => {
      if (!succeeded) return;
      this.#ask(transactions.page(storeId, 1, 1), (result) => {
        const [oldest] = pageOf(result);
        const from = oldest === undefined ? undefined : transactions.keys.indexOf(oldest.key);
        forgetFrom(from ?? index + 1);
      });
    });
  }

  /** Sends a transaction. After a failure everything begins again with the next look. */
  #ask(transaction: Transaction, then: (result: TransactionResult) => void): void {
    const { output } = this.#options;
    this.#isBusy = true;
    output.call(transaction, (reply) => {
      this.#isBusy = false;
      this.#dueMs = output.now + limits.etcdCutIntervalMs;
      if (reply.type === "answered") then(reply.result);
    });
  }
}

interface Plan {
  readonly index: number;
  readonly copies: readonly SeenCopy[];
}

/** Number of members whose disks must have what the log no longer has. */
const COPIES = 2;
