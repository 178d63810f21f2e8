import type { Transaction, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import {
  copiesOf,
  goneIndexOf,
  type LeaderTerm,
  pageOf,
  type SeenCopy,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import { type HeldCopy, usableCopies } from "./snapshot-search.ts";

/** Options of `LogTruncator`. */
export interface LogCutterOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  /** See `MemberSnapshots`. */
  readonly inEtcd: boolean | undefined;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
}

/**
 * Truncates the log: deletes entries that members have in snapshots on their own disks. Only the leader does this.
 * Entries are deleted up to an index only when two members have promised a snapshot at that index or a later one. The
 * record of a promise outlives its member and its file, so both members must also answer at their addresses and find
 * their files intact. Then the index is written, on condition that both promises still stand; from then on members
 * treat these entries as deleted.
 * The log retains the entries between the last two snapshots, for members that were briefly down.
 */
export class LogTruncator {
  readonly #options: LogCutterOptions;
  /** The term in which this member truncates the log; 0 while it does not lead. */
  #term = 0;
  #isBusy = false;
  #lack: Lack | undefined;
  /** The number of consecutive checks that found too few copies while a member failed to confirm its own. */
  #unconfirmedChecks = 0;
  #dueMs = 0;
  /** Whether entries that an earlier leader has left may still be there. */
  #mayBeLeft = true;
  /** When each fetch of another member was first seen, by the revision of its record. */
  #fetches = new Map<number, number>();

  constructor(options: LogCutterOptions) {
    this.#options = options;
  }

  /** What the last check found missing; `undefined` if the log can be truncated, or if this member does not lead. */
  get lack(): Lack | undefined {
    return this.#term > 0 ? this.#lack : undefined;
  }

  get nextDeadline(): number | undefined {
    return this.#term === 0 || this.#isBusy ? undefined : this.#dueMs;
  }

  /** `leading`: given only while this member leads. */
  tick(leading: LeaderTerm | undefined): void {
    const { output, inEtcd } = this.#options;
    if ((leading?.term ?? 0) !== this.#term) {
      this.#term = leading?.term ?? 0;
      this.#mayBeLeft = true;
      this.#lack = undefined;
      this.#unconfirmedChecks = 0;
      this.#dueMs = output.now;
    }
    if (leading === undefined || this.#isBusy || output.now < this.#dueMs) return;
    this.#readView(leading, (view, copies) => {
      // While snapshots are stored in etcd, they determine which entries are deleted, and `SnapshotWriter` deletes them.
      if (view.cut === undefined ? inEtcd !== false : inEtcd === true) this.#lack = undefined;
      else this.#choose({ leading, view, copies, failures: new Map() });
    });
  }

  #readView(leading: LeaderTerm, then: (view: StoreView, copies: readonly SeenCopy[]) => void): void {
    const { known, transactions, viewed } = this.#options;
    const { mark } = known;
    this.#ask(transactions.readViewAndCopies(leading.storeId), (result) => {
      const view = viewOf(result);
      viewed(view, mark);
      then(view, copiesOf(result, transactions.keys));
    });
  }

  /** Chooses the newest copies whose holders have not failed, and truncates the log if they confirm them. */
  #choose(round: Round): void {
    const { leading, view, copies, failures } = round;
    const goneIndex = goneIndexOf(view);
    const relied = usableCopies(copies, goneIndex)
      .filter(({ memberId }) => !failures.has(memberId))
      .toSorted((one, other) => other.record.index - one.record.index)
      .slice(0, COPIES);
    const last = relied.at(-1);
    if (relied.length < COPIES || last === undefined) {
      this.#noteLack(copies.length === 0 ? "all" : "some", failures);
      if (view.cut !== undefined) this.#tidy(leading, goneIndex);
      else if (goneIndex === 0) this.#cut(leading, view, [], 0);
      return;
    }
    const formerIndex = Math.max(...relied.map(({ record }) => record.formerIndex));
    const wanted = Math.min(last.record.index, formerIndex, this.#fetchedIndex(copies, goneIndex));
    const index = Math.max(wanted, goneIndex);
    const isDue = view.cut === undefined || index > goneIndex;
    // The quick probe comes first, so that no member reads its whole file while the other one is down.
    this.#probe(round, relied, false, () => {
      // A member that is up but no longer stores snapshots also makes the log grow.
      this.#noteLack(last.record.index < formerIndex ? "some" : undefined, failures);
      if (isDue) this.#probe(round, relied, true, () => this.#cutIfPromised(leading, relied, index));
      else this.#tidy(leading, goneIndex);
    });
  }

  /** Calls `then` if all holders confirm their copies. Otherwise chooses again, without those that have failed. */
  #probe(round: Round, copies: readonly HeldCopy[], isThorough: boolean, then: () => void): void {
    const { output } = this.#options;
    const failedBefore = round.failures.size;
    let waiting = copies.length;
    this.#isBusy = true;
    for (const { memberId, record } of copies) {
      output.probe(record, isThorough, (failure) => {
        if (failure !== undefined) round.failures.set(memberId, failure);
        waiting -= 1;
        if (waiting > 0) return;
        this.#rest();
        if (round.leading.term !== this.#term) return;
        if (round.failures.size > failedBefore) this.#choose(round);
        else then();
      });
    }
  }

  /**
   * Reads the records again, because reading a large file takes time. In a busy service a holder may have promised a
   * newer snapshot meanwhile, which needs no check, because the holder has just written and flushed it.
   */
  #cutIfPromised(leading: LeaderTerm, confirmed: readonly HeldCopy[], index: number): void {
    this.#readView(leading, (view, copies) => {
      const relied = usableCopies(copies, index).filter(({ memberId }) =>
        confirmed.some((copy) => copy.memberId === memberId),
      );
      if (relied.length === confirmed.length && index >= goneIndexOf(view)) this.#cut(leading, view, relied, index);
    });
  }

  #cut(leading: LeaderTerm, view: StoreView, relied: readonly HeldCopy[], index: number): void {
    const formerRevision = view.snapshot?.revision ?? view.cut?.revision ?? 0;
    // The answer may be lost although the log was truncated.
    this.#mayBeLeft = true;
    this.#ask(this.#options.transactions.truncateLog(leading.guard, formerRevision, relied, index), ({ succeeded }) => {
      if (succeeded) this.#forget(leading, index, formerRevision);
    });
  }

  /** Deletes what an earlier truncation may have left. */
  #tidy(leading: LeaderTerm, goneIndex: number): void {
    if (this.#mayBeLeft) this.#forget(leading, goneIndex, 0);
  }

  /** Reports the holders that prevent truncation, once they have failed for longer than a restart takes. */
  #noteLack(lack: Lack | undefined, failures: ReadonlyMap<string, string>): void {
    this.#lack = lack;
    this.#unconfirmedChecks = lack !== undefined && failures.size > 0 ? this.#unconfirmedChecks + 1 : 0;
    if (this.#unconfirmedChecks !== REPORTED_CHECKS) return;
    const holders = [...failures].map(([memberId, failure]) => `${memberId} (${failure})`).join(", ");
    const problem = `the log in etcd grows, because these members do not confirm their snapshots: ${holders}`;
    this.#options.output.push({ type: "engineProblem", problem });
  }

  /** The lowest index that a member has been fetching for less than `limits.etcdFetchPatienceMs`. */
  #fetchedIndex(copies: readonly SeenCopy[], goneIndex: number): number {
    const { now } = this.#options.output;
    const fetches = copies.filter(({ record }) => record.type === "fetch" && record.index >= goneIndex);
    this.#fetches = new Map(fetches.map(({ revision }) => [revision, this.#fetches.get(revision) ?? now]));
    const isRecent = ({ revision }: SeenCopy) =>
      now - (this.#fetches.get(revision) ?? now) < limits.etcdFetchPatienceMs;
    return Math.min(...fetches.filter(isRecent).map(({ record }) => record.index));
  }

  /** Deletes the entries up to `index` and all snapshots in etcd, then the history before the previous truncation. */
  #forget(leading: LeaderTerm, index: number, formerRevision: number): void {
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

  /** Sends a transaction. After a failure the next check starts over. */
  #ask(transaction: Transaction, then: (result: TransactionResult) => void): void {
    const { output } = this.#options;
    this.#isBusy = true;
    output.call(transaction, (reply) => {
      this.#rest();
      if (reply.type === "answered") then(reply.result);
    });
  }

  #rest(): void {
    this.#isBusy = false;
    this.#dueMs = this.#options.output.now + limits.etcdCutIntervalMs;
  }
}

/** `all`: no member has stored a snapshot yet. `some`: fewer than two have a recent one and confirm it. */
export type Lack = "all" | "some";

/** One check of the snapshot copies, and its results so far. */
interface Round {
  readonly leading: LeaderTerm;
  readonly view: StoreView;
  readonly copies: readonly SeenCopy[];
  /** The members that have not confirmed their copies, with the reason. */
  readonly failures: Map<string, string>;
}

/** Number of members whose disks must have what the log no longer has. */
const COPIES = 2;
/** Number of checks after which members that do not confirm their copies are reported. */
const REPORTED_CHECKS = 3;
