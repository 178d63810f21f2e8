import type { NotLeaderError, UnavailableError } from "../../consensus.ts";
import type { RequestFailure, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import {
  barrierHeadOf,
  type LeaderTerm,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import { unavailable } from "../store/unavailable.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";

/** Options of `ReadBarriers`. */
export interface ReadBarriersOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly kind: "write" | "read";
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /** Called after a successful transaction that was conditional on the term and was sent at this time. */
  readonly confirmed: (sentAtMs: number, isWrite: boolean) => void;
}

/**
 * Answers read barriers. A barrier asks etcd whether the term is still current and how long the log is, and then waits
 * until the application has applied that many entries. A follower asks about the newest term that it knows, and again
 * if there is a later one. A leader's barriers are refused when it is deposed, so they never pass in another term.
 *
 * One request is in flight at a time. Later barriers wait for the next request, or for the next append, which confirms
 * the same. They cannot join the request in flight, because another leader may have committed entries since it was
 * sent.
 */
export class ReadBarriers {
  readonly #options: ReadBarriersOptions;
  readonly #output: EtcdOutput;
  readonly #known: KnownStore;
  #waiting: Barrier[] = [];
  #asked: readonly Barrier[] | undefined;
  /** Barriers that etcd has confirmed and that wait for the application, with the index that they need. */
  #confirmed: { readonly barrierId: number; readonly index: number }[] = [];
  #retryAtMs: number | undefined;

  constructor(options: ReadBarriersOptions) {
    this.#options = options;
    this.#output = options.output;
    this.#known = options.known;
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#asked === undefined && this.#confirmed.length === 0;
  }

  get nextDeadline(): number | undefined {
    return this.#waiting.length > 0 ? this.#retryAtMs : undefined;
  }

  add(barrierId: number): void {
    this.#waiting.push({ barrierId, sinceMs: this.#output.now });
  }

  /** Hands the waiting barriers to an append that is about to be sent. */
  take(): number[] {
    return this.#waiting.splice(0).map(({ barrierId }) => barrierId);
  }

  /** Sends a request if barriers wait. `leading`: given only while this member leads. */
  tick(leading: LeaderTerm | undefined): void {
    if (this.#retryAtMs !== undefined && this.#output.now >= this.#retryAtMs) this.#retryAtMs = undefined;
    if (this.#retryAtMs !== undefined) return;
    if (this.#asked !== undefined || this.#waiting.length === 0) return;
    const asked = this.#waiting.splice(0);
    this.#asked = asked;
    const sentAtMs = this.#output.now;
    const { mark, storeId = "", term } = this.#known;
    const { transactions, kind } = this.#options;
    const guard = leading?.guard ?? transactions.guard(storeId, term);
    this.#output.call(transactions.barrier(guard, kind), (reply) => {
      if (this.#asked !== asked) return;
      this.#asked = undefined;
      if (reply.type === "failed") this.#failed(asked, reply.failure);
      else this.#answered(asked, reply.result, { mark, sentAtMs });
    });
  }

  /** Notes that these barriers resolve once entry `index` is applied. */
  confirmed(barrierIds: readonly number[], index: number): void {
    for (const barrierId of barrierIds) this.#confirmed.push({ barrierId, index });
    this.applied();
  }

  refuse(barrierIds: readonly number[], error: NotLeaderError | UnavailableError): void {
    for (const barrierId of barrierIds) {
      this.#output.push({ type: "settleBarrier", barrierId, outcome: { type: "rejected", error } });
    }
  }

  /**
   * Refuses the unconfirmed barriers, because this member no longer leads. Barriers that etcd has confirmed remain
   * valid.
   */
  deposed(error: NotLeaderError | UnavailableError): void {
    const open = [...(this.#asked ?? []), ...this.#waiting.splice(0)];
    this.#asked = undefined;
    this.refuse(
      open.map(({ barrierId }) => barrierId),
      error,
    );
  }

  /** Refuses every barrier, because the member has ended and the application applies nothing more. */
  end(error: UnavailableError): void {
    this.deposed(error);
    this.refuse(
      this.#confirmed.splice(0).map(({ barrierId }) => barrierId),
      error,
    );
  }

  /** Resolves the barriers whose entries the application has applied. */
  applied(): void {
    const { appliedIndex } = this.#known;
    if (!this.#confirmed.some(({ index }) => index <= appliedIndex)) return;
    const reached = this.#confirmed.filter(({ index }) => index <= appliedIndex);
    this.#confirmed = this.#confirmed.filter(({ index }) => index > appliedIndex);
    for (const { barrierId } of reached) {
      this.#output.push({ type: "settleBarrier", barrierId, outcome: { type: "reached", index: appliedIndex } });
    }
  }

  #answered(asked: readonly Barrier[], result: TransactionResult, sent: Sent): void {
    if (!result.succeeded) {
      // These barriers are queued again, so that they are refused with the others if the term is over.
      this.#waiting.unshift(...asked);
      this.#options.viewed(viewOf(result), sent.mark);
      return;
    }
    const head = barrierHeadOf(result);
    if (head === undefined || head < sent.mark.committedIndex) {
      // The answer is stale, or comes from another store. The next write shows which is the case.
      const message = `a read of etcd ended with entry ${head ?? 0}, entry ${sent.mark.committedIndex} was seen before`;
      this.#failed(asked, { outcome: "refused", reason: "unavailable", message });
      return;
    }
    this.#options.confirmed(sent.sentAtMs, false);
    this.confirmed(
      asked.map(({ barrierId }) => barrierId),
      head,
    );
  }

  #failed(asked: readonly Barrier[], failure: RequestFailure): void {
    const isPassing = failure.reason === "unavailable";
    const oldestMs = this.#output.now - limits.etcdSettleTimeoutMs;
    const isOver = ({ sinceMs }: Barrier) => !isPassing || sinceMs <= oldestMs;
    this.refuse(
      asked.filter(isOver).map(({ barrierId }) => barrierId),
      unavailable(failure),
    );
    this.#waiting.unshift(...asked.filter((barrier) => !isOver(barrier)));
    this.#retryAtMs = this.#output.now + limits.etcdRetryPauseMs;
  }
}

interface Barrier {
  readonly barrierId: number;
  readonly sinceMs: number;
}

/** The member's knowledge and the time when a request was sent. */
interface Sent {
  readonly mark: KnowledgeMark;
  readonly sentAtMs: number;
}
