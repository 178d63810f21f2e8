import { AmbiguousCommitError, EngineError, type Entry, NotLeaderError, UnavailableError } from "../../consensus.ts";
import { encodeEntry } from "../../stored-records.ts";
import type { RequestFailure, Transaction, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import {
  type LeaderTerm,
  occupantOf,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import { unavailable } from "../store/unavailable.ts";
import type { ProposalOutcome } from "./etcd-events.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import { heldBytesOf } from "./log-follower.ts";
import type { ReadBarriers } from "./read-barriers.ts";

/** Options of `LogAppender`. */
export interface LogAppenderOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly barriers: ReadBarriers;
  /** The leader, for errors that tell callers which member to ask. */
  readonly leaderHint: () => string | undefined;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /** Called after a successful transaction that was conditional on the term and was sent at this time. */
  readonly confirmed: (sentAtMs: number, isWrite: boolean) => void;
  /** Called with an entry that was appended. */
  readonly appended: (entry: Entry) => void;
  readonly isLeading: (term: number) => boolean;
  /** Called when the outcome of an append is unknown. This member must then not append in this term again. */
  readonly gaveUp: () => void;
}

/**
 * Appends proposals to the log while this member leads: one after the other, each in a transaction of its own.
 *
 * An append is retried until it is settled. Every attempt has the same bytes and the same fence, so at most one attempt
 * takes effect. The first of these events settles it:
 *
 * - An attempt succeeds, or fails and shows that the log holds these very bytes: committed.
 * - An attempt fails and shows another entry at that index, or a later term without such an entry: never committed.
 * - The followed log continues. Its next entry is of this term (committed), or of another term, or a later term begins
 *   before it (never committed).
 * - etcd refuses an attempt, and no earlier attempt may have had an effect: never committed.
 * - The member reads the entry's key after etcd has reported lack of space. This is necessary because etcd may have
 *   written the entry despite that error.
 * - Time runs out. The outcome is then unknown, the member gives up the term, and the log shows the outcome to all
 *   members later.
 *
 * An attempt can also fail and show a later term, no entry at that index, and a log that continues after it. This
 * settles nothing, because a snapshot may have replaced the entry that was there.
 */
export class LogAppender {
  readonly #options: LogAppenderOptions;
  readonly #output: EtcdOutput;
  readonly #known: KnownStore;
  readonly #queue: Proposal[] = [];
  #heldBytes = 0;
  #append: Append | undefined;

  constructor(options: LogAppenderOptions) {
    this.#options = options;
    this.#output = options.output;
    this.#known = options.known;
  }

  /** Bytes of the proposals that are not settled. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Whether every proposal is settled. */
  get isIdle(): boolean {
    return this.#append === undefined && this.#queue.length === 0;
  }

  /** Whether an append is in flight, in this term or an earlier one. */
  get isAppending(): boolean {
    return this.#append !== undefined;
  }

  get nextDeadline(): number | undefined {
    return this.#append?.retryAtMs;
  }

  propose(proposalId: number, payload: Uint8Array): void {
    this.#queue.push({ proposalId, payload });
    this.#heldBytes += heldBytesOf(payload);
  }

  /** Sends the transaction that is due. `leading`: given only while this member leads. */
  tick(leading: LeaderTerm | undefined): void {
    const append = this.#append;
    if (append === undefined) {
      const proposal = leading === undefined ? undefined : this.#queue.shift();
      if (leading !== undefined && proposal !== undefined) this.#begin(leading, proposal);
    } else if (append.retryAtMs !== undefined && this.#output.now >= append.retryAtMs) {
      append.retryAtMs = undefined;
      this.#attempt(append);
    }
  }

  /**
   * Refuses the proposals that were not sent, because this member no longer leads. Proposals that were sent must still
   * be settled.
   */
  deposed(): void {
    for (const proposal of this.#queue.splice(0)) this.#reject(proposal, this.#notLeader());
    const append = this.#append;
    if (append === undefined) return;
    this.#options.barriers.refuse(append.barrierIds.splice(0), this.#notLeader());
    if (!append.mayBeWritten && append.retryAtMs !== undefined) this.#refuse(this.#notLeader());
  }

  /** Notes that the log continues with this entry. */
  committed(entry: Entry): void {
    const append = this.#append;
    if (append === undefined || entry.index !== append.head + 1) return;
    if (entry.term === append.term) this.#commit(append);
    else this.#refuse(this.#notLeader());
  }

  /** Notes that the log has at least `head` entries, and that a term has begun so that no earlier leader can append. */
  fenced(term: number, head: number): void {
    const append = this.#append;
    if (append !== undefined && term > append.term && head <= append.head) this.#refuse(this.#notLeader());
  }

  /**
   * Notes that the application received a snapshot in place of the entries up to `index`. Their contents are unknown.
   */
  skipped(index: number): void {
    if (this.#append !== undefined && index > this.#append.head) this.#doubt("a snapshot has replaced it");
  }

  /** Settles all proposals, because the member has ended and sends nothing more. */
  end(error: UnavailableError): void {
    for (const proposal of this.#queue.splice(0)) this.#reject(proposal, error);
    if (this.#append === undefined) return;
    if (this.#append.mayBeWritten || this.#append.retryAtMs === undefined) this.#doubt(error.message);
    else this.#refuse(error);
  }

  #begin({ term, guard }: LeaderTerm, proposal: Proposal): void {
    const head = this.#known.committedIndex;
    const entry: Entry = { index: head + 1, term, payload: proposal.payload };
    const record = encodeEntry(entry);
    this.#append = {
      term,
      head,
      proposal,
      entry,
      barrierIds: this.#options.barriers.take(),
      record,
      transaction: this.#options.transactions.append(guard, head, record),
      sinceMs: this.#output.now,
      mayBeWritten: false,
      complaint: undefined,
      retryAtMs: undefined,
    };
    this.#attempt(this.#append);
  }

  #attempt(append: Append): void {
    const sentAtMs = this.#output.now;
    const { mark, storeId = "" } = this.#known;
    const { transactions } = this.#options;
    const isLook = append.complaint !== undefined;
    this.#output.call(isLook ? transactions.readViewAndEntry(storeId, append.head) : append.transaction, (reply) => {
      if (this.#append !== append) return;
      if (reply.type === "failed") {
        this.#failed(append, reply.failure);
      } else if (reply.result.succeeded) {
        this.#options.confirmed(sentAtMs, true);
        this.#commit(append);
        this.#options.appended(append.entry);
      } else {
        this.#compared(append, reply.result, mark);
      }
    });
  }

  #failed(append: Append, failure: RequestFailure): void {
    const isFirstDoubt = !append.mayBeWritten;
    if (failure.outcome === "unknown") append.mayBeWritten = true;
    if (failure.reason === "noSpace" && isFirstDoubt) {
      append.complaint = failure;
      this.#attempt(append);
      return;
    }
    const isOver = this.#output.now - append.sinceMs >= limits.etcdSettleTimeoutMs;
    if (append.mayBeWritten) {
      if (isOver) this.#doubt(failure.message);
      else append.retryAtMs = this.#output.now + limits.etcdRetryPauseMs;
    } else if (!this.#options.isLeading(append.term)) {
      this.#refuse(this.#notLeader());
    } else if (isOver || failure.reason !== "unavailable") {
      this.#refuse(unavailable(failure));
    } else {
      append.retryAtMs = this.#output.now + limits.etcdRetryPauseMs;
    }
  }

  /**
   * Handles an attempt whose comparison failed. The answer shows the leader, the length of the log, and the entry at
   * the expected index.
   */
  #compared(append: Append, result: TransactionResult, mark: KnowledgeMark): void {
    const view = viewOf(result);
    this.#options.viewed(view, mark);
    if (this.#append !== append) return;
    const occupant = occupantOf(result);
    if (occupant !== undefined && isEqual(occupant.value, append.record)) {
      this.#commit(append);
      this.#options.appended(append.entry);
    } else if (occupant !== undefined) {
      this.#refuse(this.#notLeader());
      this.#options.gaveUp();
    } else if (view.head !== append.head) {
      this.#doubt(`entry ${append.head + 1} is in a snapshot by now`);
    } else if (append.complaint !== undefined) {
      // This read has also confirmed the term, which is all that the read barriers need.
      this.#options.barriers.confirmed(append.barrierIds.splice(0), append.head);
      this.#refuse(unavailable(append.complaint));
    } else {
      throw new EngineError("ERR_STORE_FAILED", "etcd has refused a transaction although all of its conditions hold");
    }
  }

  #commit({ term, proposal, entry: { index }, barrierIds }: Append): void {
    this.#append = undefined;
    this.#settle(proposal, { type: "committed", position: { index, term } });
    this.#options.barriers.confirmed(barrierIds, index);
  }

  /** Rejects the proposal of the append. It is not in the log and never will be. */
  #refuse(error: NotLeaderError | UnavailableError): void {
    const append = this.#append;
    if (append === undefined) return;
    this.#append = undefined;
    this.#reject(append.proposal, error);
    this.#options.barriers.refuse(append.barrierIds, error);
  }

  #doubt(message: string): void {
    const append = this.#append;
    if (append === undefined) return;
    this.#append = undefined;
    this.#reject(append.proposal, new AmbiguousCommitError(append.entry.index, { cause: new Error(message) }));
    this.#options.barriers.refuse(append.barrierIds, new UnavailableError(message));
    this.#options.gaveUp();
  }

  #reject(proposal: Proposal, error: NotLeaderError | UnavailableError | AmbiguousCommitError): void {
    this.#settle(proposal, { type: "rejected", error });
  }

  #settle({ proposalId, payload }: Proposal, outcome: ProposalOutcome): void {
    this.#heldBytes -= heldBytesOf(payload);
    this.#output.push({ type: "settle", proposalId, outcome });
  }

  #notLeader(): NotLeaderError {
    return new NotLeaderError(this.#options.leaderHint());
  }
}

interface Proposal {
  readonly proposalId: number;
  readonly payload: Uint8Array;
}

/** An append that was sent and is not settled. */
interface Append {
  readonly term: number;
  /** Length of the log before the append. */
  readonly head: number;
  readonly proposal: Proposal;
  readonly entry: Entry;
  /** Read barriers that were requested before the append was sent. */
  readonly barrierIds: number[];
  /** The entry as etcd stores it. */
  readonly record: Uint8Array;
  readonly transaction: Transaction;
  readonly sinceMs: number;
  /** Whether an attempt has ended without a certain outcome. */
  mayBeWritten: boolean;
  /** Set when etcd's store was full during the only attempt. From then on the member only reads the outcome. */
  complaint: RequestFailure | undefined;
  /** When the next attempt is due; `undefined` while an attempt is in flight. */
  retryAtMs: number | undefined;
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, position) => byte === other[position]);
}
