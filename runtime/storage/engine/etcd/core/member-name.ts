import type { LeaderClaim } from "../../stored-records.ts";
import type { KeyValue } from "../client/etcd-api.ts";
import { leaderOf, type StoreTransactions } from "../store/store-transactions.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnownStore } from "./known-store.ts";

/** Options of `MemberName`. */
export interface MemberNameOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly memberId: string;
  readonly electionTimeoutMs: number;
  readonly random: () => number;
}

/**
 * Detects another process under this member's name. This is a configuration mistake: clients would be sent to the
 * address of one process while the other leads.
 *
 * A new process asks through the key `join` whether its name is free. A process that already has the name objects
 * through the key `keep`. So the first process continues. The second one learns of the conflict, does not lead, and
 * asks again until no objection comes for an election timeout. etcd decides which process is first, because it shows
 * both questions to both processes in the same order.
 */
export class MemberName {
  readonly #options: MemberNameOptions;
  readonly #output: EtcdOutput;
  /** Identifies this process, just as `claim` identifies a claim of the leadership. */
  readonly #process: LeaderClaim;
  #isTaken = false;
  /** The next key to write, and when. */
  #due: { readonly notice: "join" | "keep"; readonly atMs: number } | undefined = { notice: "join", atMs: 0 };
  /** The revision of this process's last question. */
  #askedRevision = 0;
  /** When the name counts as free, if no objection comes before. */
  #freeAtMs: number | undefined;

  constructor(options: MemberNameOptions) {
    this.#options = options;
    this.#output = options.output;
    const claim = Math.floor(options.random() * Number.MAX_SAFE_INTEGER);
    this.#process = { memberId: options.memberId, claim };
  }

  /** Whether another process had the name first and still has it. */
  get isTaken(): boolean {
    return this.#isTaken;
  }

  get nextDeadline(): number | undefined {
    return this.#due?.atMs ?? this.#freeAtMs;
  }

  /** Performs the actions that are due. Call this only while the watch shows the writes of other members. */
  tick(): void {
    const { now } = this.#output;
    if (this.#due !== undefined && now >= this.#due.atMs) this.#write(this.#due.notice);
    if (this.#freeAtMs === undefined || now < this.#freeAtMs) return;
    this.#freeAtMs = undefined;
    this.#setTaken(false);
  }

  /** Handles a write to the key `join` or `keep`, by which processes claim a member's name. */
  written(keyValue: KeyValue): void {
    const { key, modRevision } = keyValue;
    const { memberId, claim } = leaderOf(keyValue);
    if (memberId !== this.#process.memberId) return;
    const isOwn = claim === this.#process.claim;
    const { now } = this.#output;
    if (key === this.#options.transactions.keys.join) {
      const isFirst = !this.#isTaken && this.#askedRevision > 0;
      if (isOwn) this.#asked(modRevision);
      else if (isFirst && modRevision > this.#askedRevision) this.#due = { notice: "keep", atMs: now };
    } else if (!isOwn) {
      this.#freeAtMs = undefined;
      this.#due = { notice: "join", atMs: now + this.#options.electionTimeoutMs };
      this.#setTaken(true);
    }
  }

  #write(notice: "join" | "keep"): void {
    const { output, known, transactions, electionTimeoutMs } = this.#options;
    this.#due = undefined;
    this.#freeAtMs = undefined;
    output.call(transactions.notice(notice, known.storeId ?? "", this.#process), (reply) => {
      const isWritten = reply.type === "answered" && reply.result.succeeded;
      if (!isWritten) this.#due ??= { notice, atMs: output.now + electionTimeoutMs };
      else if (notice === "join") this.#asked(reply.result.revision);
    });
  }

  /** Notes that the question was written. The watch or etcd's answer reports this, whichever comes first. */
  #asked(revision: number): void {
    if (revision <= this.#askedRevision) return;
    this.#askedRevision = revision;
    if (this.#isTaken) this.#freeAtMs = this.#output.now + this.#options.electionTimeoutMs;
  }

  #setTaken(isTaken: boolean): void {
    if (this.#isTaken === isTaken) return;
    this.#isTaken = isTaken;
    this.#output.push({ type: "nameTaken", isTaken });
  }
}
