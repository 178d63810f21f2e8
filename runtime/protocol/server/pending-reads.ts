import type { CorrelationId, Position, SessionId } from "../../../generated/protocol/messages.ts";
import type { WaitingHandshake } from "./live-session.ts";
import { type QuotaSwitch, Quotas } from "./quotas/quotas.ts";
import type { Recipient } from "./server-events.ts";
import type { ServerOutput } from "./server-output.ts";
import type { Watch } from "./watches/watch.ts";

/** A read that waits for a read barrier: a query, a new watch, or the check that a session or an entry does not exist. */
export type PendingRead =
  | {
      readonly type: "query";
      readonly recipient: Recipient;
      readonly sessionId: SessionId;
      readonly correlationId: CorrelationId;
      readonly payload: Uint8Array;
      readonly createdAt: number;
      readonly caller?: string | undefined;
      readonly account: string | undefined;
    }
  | { readonly type: "watch"; readonly sessionId: SessionId; readonly watch: Watch }
  | (WaitingHandshake & {
      readonly type: "continue";
      readonly sessionId: SessionId;
      /** The entry that the client has seen and this member lacked. */
      readonly seen?: Position;
    });

/**
 * Reads that wait for a barrier. At most one barrier is in progress. Reads that arrive meanwhile wait for the next one,
 * because a barrier that began before a read arrived does not cover commands that were committed in between.
 */
export class PendingReads {
  readonly #output: ServerOutput;
  #waiting: PendingRead[] = [];
  #started: { readonly readId: number; readonly reads: readonly PendingRead[] } | undefined;
  #lastReadId = 0;
  #lastSessionId: SessionId | undefined;
  #hasSeveralReaders = false;
  readonly #quotas: Quotas;

  constructor(output: ServerOutput, sharing: QuotaSwitch) {
    this.#quotas = new Quotas(sharing);
    this.#output = output;
  }

  /** Number of reads that wait or are in progress. */
  get size(): number {
    return this.#waiting.length + (this.#started?.reads.length ?? 0);
  }

  /** Whether the last two reads came from different sessions. */
  get hasSeveralReaders(): boolean {
    return this.#hasSeveralReaders;
  }

  /** Number of each session's queries that wait or are in progress. */
  queriesBySession(): ReadonlyMap<SessionId, number> {
    const counts = new Map<SessionId, number>();
    for (const { type, sessionId } of [...this.#waiting, ...(this.#started?.reads ?? [])]) {
      if (type === "query") counts.set(sessionId, (counts.get(sessionId) ?? 0) + 1);
    }
    return counts;
  }

  /** Whether another read would exceed an account's quota of `readsMax`. */
  exceedsQuota(account: string | undefined, readsMax: number): boolean {
    return this.#quotas.exceeds(account, 1, readsMax - this.size);
  }

  /** Adds a read, and requests its barrier unless one is in progress. */
  add(read: PendingRead): void {
    this.#quotas.add(accountOf(read), 1);
    this.#hasSeveralReaders = (this.#lastSessionId ?? read.sessionId) !== read.sessionId;
    this.#lastSessionId = read.sessionId;
    this.#waiting.push(read);
    this.start();
  }

  /** Lets reads that were taken wait for another barrier, before those that have come since. */
  putBack(reads: readonly PendingRead[]): void {
    if (reads.length === 0) return;
    for (const read of reads) this.#quotas.add(accountOf(read), 1);
    this.#waiting = reads.concat(this.#waiting);
  }

  /** Requests one barrier for all waiting reads, unless there are none or a barrier is in progress. */
  start(): void {
    if (this.#started !== undefined || this.#waiting.length === 0) return;
    this.#lastReadId += 1;
    this.#started = { readId: this.#lastReadId, reads: this.#waiting };
    this.#waiting = [];
    this.#output.read(this.#lastReadId);
  }

  /** Lets the waiting reads share a barrier that was requested, but has not begun. */
  join(readId: number): void {
    if (this.#started?.readId !== readId) return;
    this.#started = { readId, reads: this.#started.reads.concat(this.#waiting) };
    this.#waiting = [];
  }

  /** Ends the barrier and returns its reads. Returns none if the barrier is no longer in progress. */
  take(readId: number): readonly PendingRead[] {
    if (this.#started?.readId !== readId) return [];
    const { reads } = this.#started;
    this.#started = undefined;
    for (const read of reads) this.#quotas.add(accountOf(read), -1);
    return reads;
  }

  /** Drops every read. */
  clear(): void {
    this.#waiting = [];
    this.#started = undefined;
    this.#quotas.clear();
  }
}

function accountOf(read: PendingRead): string | undefined {
  if (read.type === "watch") return read.watch.account;
  return read.type === "query" ? read.account : undefined;
}
