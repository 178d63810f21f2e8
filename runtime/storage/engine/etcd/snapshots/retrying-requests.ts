import { setTimeout as delay } from "node:timers/promises";
import type { Transaction, TransactionResult } from "../client/etcd-api.ts";
import type { EtcdClient } from "../client/etcd-client.ts";
import { EtcdRequestError } from "../client/etcd-failure.ts";
import { limits } from "../limits.ts";

/**
 * Sends snapshot requests to etcd, with retries, which are allowed because these requests are not part of the log's
 * protocol. The member chooses the endpoint, since it soon notices when one does not answer.
 */
export class RetryingRequests {
  readonly #client: EtcdClient;
  readonly #signal: AbortSignal;

  /** `signal`: ends the attempts. */
  constructor(client: EtcdClient, signal: AbortSignal) {
    this.#client = client;
    this.#signal = signal;
  }

  /**
   * Retries a transaction until it is answered, for at most `limits.etcdPatienceMs`. The transaction must be
   * idempotent. Rejects with the last `EtcdRequestError`.
   */
  transact(transaction: Transaction): Promise<TransactionResult> {
    return this.#repeat(() => this.#client.transact(transaction, limits.etcdRequestTimeoutMs));
  }

  async #repeat<Value>(request: () => Promise<Value>): Promise<Value> {
    const end = performance.now() + limits.etcdPatienceMs;
    for (;;) {
      try {
        return await request();
      } catch (error) {
        const mayPass = error instanceof EtcdRequestError && error.failure.reason === "unavailable";
        if (!mayPass || this.#signal.aborted || performance.now() > end) throw error;
        await delay(PAUSE_MS);
      }
    }
  }
}

const PAUSE_MS = 100;
