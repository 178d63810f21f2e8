import type { RequestFailure, Transaction, TransactionResult } from "../client/etcd-api.ts";
import type { SnapshotCopy } from "../store/copy-records.ts";
import type { EtcdEffect, EtcdEvent } from "./etcd-events.ts";

/** The outcome of a call. */
export type Reply =
  | { readonly type: "answered"; readonly result: TransactionResult }
  | { readonly type: "failed"; readonly failure: RequestFailure };

/** Shared by the parts of a member: the time of the step, its effects, and the calls without an answer. */
export class EtcdOutput {
  /** The time of the current step, in monotonic milliseconds. */
  now = 0;
  /** Time limit for one attempt. */
  readonly attemptTimeoutMs: number;
  /** When etcd last refused a write because it was full; `undefined` if it has accepted one since. */
  fullAtMs: number | undefined;
  #effects: EtcdEffect[] = [];
  readonly #calls = new Map<number, Call>();
  readonly #probes = new Map<number, (failure: string | undefined) => void>();
  #lastCallId = 0;
  /** Counts the switches to another endpoint, so that calls which fail together cause only one switch. */
  #rotation = 0;

  constructor(attemptTimeoutMs: number) {
    this.attemptTimeoutMs = attemptTimeoutMs;
  }

  push(effect: EtcdEffect): void {
    this.#effects.push(effect);
  }

  /** Returns the effects of the step and removes them here. */
  take(): readonly EtcdEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Sends a transaction once. `reply` is called once, in a later step. */
  call(transaction: Transaction, reply: (reply: Reply) => void): void {
    this.#lastCallId += 1;
    const callId = this.#lastCallId;
    this.#calls.set(callId, { transaction, rotation: this.#rotation, reply });
    this.push({ type: "call", callId, transaction, timeoutMs: this.attemptTimeoutMs });
  }

  /** Asks a member whether it has the snapshot that it promises. `reply` is called once, in a later step. */
  probe(copy: SnapshotCopy, isThorough: boolean, reply: (failure: string | undefined) => void): void {
    this.#lastCallId += 1;
    this.#probes.set(this.#lastCallId, reply);
    this.push({ type: "probe", probeId: this.#lastCallId, copy, isThorough });
  }

  probed(probeId: number, failure: string | undefined): void {
    const reply = this.#probes.get(probeId);
    this.#probes.delete(probeId);
    reply?.(failure);
  }

  /** Drops all calls, because their answers are no longer needed. */
  forgetCalls(): void {
    this.#calls.clear();
  }

  /** Passes the outcome of a call to the part that made it. */
  replied(event: EtcdEvent & { readonly type: "answered" | "failed" }): void {
    const call = this.#calls.get(event.callId);
    if (call === undefined) return;
    this.#calls.delete(event.callId);
    if (event.type === "failed" && event.failure.reason === "unavailable" && call.rotation === this.#rotation) {
      this.#rotation += 1;
      this.push({ type: "rotate", of: "calls" });
    }
    if (event.type === "failed") {
      if (event.failure.reason === "noSpace") this.fullAtMs = this.now;
    } else if (this.fullAtMs !== undefined && call.transaction.success.some(({ type }) => type === "put")) {
      this.fullAtMs = undefined;
    }
    call.reply(event);
  }
}

interface Call {
  readonly transaction: Transaction;
  readonly rotation: number;
  readonly reply: (reply: Reply) => void;
}
