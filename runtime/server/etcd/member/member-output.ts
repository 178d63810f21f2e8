import type { RequestFailure, Transaction, TransactionResult } from "../client/etcd-api.ts";
import type { MemberEffect, MemberEvent } from "./member-events.ts";

/** The outcome of a call. */
export type Reply =
  | { readonly type: "answered"; readonly result: TransactionResult }
  | { readonly type: "failed"; readonly failure: RequestFailure };

/** Shared by the parts of a member: the time of the step, its effects, and the calls without an answer. */
export class MemberOutput {
  /** The time of the present step, in monotonic milliseconds. */
  now = 0;
  /** Time limit for one attempt. */
  readonly attemptTimeoutMs: number;
  #effects: MemberEffect[] = [];
  readonly #calls = new Map<number, { readonly rotation: number; readonly reply: (reply: Reply) => void }>();
  #lastCallId = 0;
  /** Number of changes to another endpoint. It ensures that calls which fail together cause only one change. */
  #rotation = 0;

  constructor(attemptTimeoutMs: number) {
    this.attemptTimeoutMs = attemptTimeoutMs;
  }

  push(effect: MemberEffect): void {
    this.#effects.push(effect);
  }

  /** Returns the effects of the step and removes them here. */
  take(): readonly MemberEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Sends a transaction once. `reply` is called once, in a later step. */
  call(transaction: Transaction, reply: (reply: Reply) => void): void {
    this.#lastCallId += 1;
    const callId = this.#lastCallId;
    this.#calls.set(callId, { rotation: this.#rotation, reply });
    this.push({ type: "call", callId, transaction, timeoutMs: this.attemptTimeoutMs });
  }

  /** Drops all calls, because their answers are no longer needed. */
  forgetCalls(): void {
    this.#calls.clear();
  }

  /** Passes the outcome of a call to the part that made it. */
  replied(event: MemberEvent & { readonly type: "answered" | "failed" }): void {
    const call = this.#calls.get(event.callId);
    if (call === undefined) return;
    this.#calls.delete(event.callId);
    if (event.type === "failed" && event.failure.reason === "unavailable" && call.rotation === this.#rotation) {
      this.#rotation += 1;
      this.push({ type: "rotate", of: "calls" });
    }
    call.reply(event);
  }
}
