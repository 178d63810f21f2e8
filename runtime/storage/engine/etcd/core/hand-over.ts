import type { Transaction } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import type { EtcdOutput } from "./etcd-output.ts";

/**
 * A leader's hand-over: it resigns, and waits until the watch shows its successor. The server can then redirect its
 * clients. The wait has a time limit, because the other members may be down.
 */
export class HandOver {
  readonly #output: EtcdOutput;
  readonly #endsAtMs: number;
  /** Whether this is the only member of its service. */
  readonly #isAlone: boolean;
  #isOver = false;
  #isResigning = false;
  /** A resignation that got no answer, and when it is sent again. */
  #retry: { readonly resignation: Transaction; readonly atMs: number } | undefined;

  constructor(output: EtcdOutput, timeoutMs: number, isAlone: boolean) {
    this.#output = output;
    this.#endsAtMs = output.now + timeoutMs;
    this.#isAlone = isAlone;
  }

  /** Whether a resignation is in flight. A process that exited now might not have sent it yet. */
  get isResigning(): boolean {
    return this.#isResigning;
  }

  get nextDeadline(): number | undefined {
    return this.#isOver ? undefined : Math.min(this.#endsAtMs, this.#retry?.atMs ?? this.#endsAtMs);
  }

  /** Sends the resignation until etcd answers. It is conditional on the term, so a retry cannot end a later term. */
  resign(resignation: Transaction): void {
    this.#retry = undefined;
    this.#isResigning = true;
    this.#output.call(resignation, (reply) => {
      this.#isResigning = false;
      if (reply.type === "failed" && reply.failure.reason === "unavailable") {
        this.#retry = { resignation, atMs: this.#output.now + limits.etcdRetryPauseMs };
      } else if (reply.type === "failed" || this.#isAlone) {
        // A store that refuses the resignation refuses claims as well.
        this.end(undefined);
      }
    });
  }

  /** `successor`: the member that leads in place of this one, if it is known. */
  tick(successor: string | undefined): void {
    const { now } = this.#output;
    if (successor !== undefined || now >= this.#endsAtMs) this.end(successor);
    if (!this.#isOver && this.#retry !== undefined && now >= this.#retry.atMs) this.resign(this.#retry.resignation);
  }

  /** Reports the result, unless it was reported before. */
  end(successor: string | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#output.push({ type: "handedOver", successor });
  }
}
