import type { ClientCodec } from "../../client/codec.ts";
import type { ServiceClient } from "../../client/service-client.ts";

type AppClient = ServiceClient<ClientCodec>;

/** The client of one attempt. */
export interface Loan {
  readonly client: () => AppClient;
  /** Frees the client for a later job. The attempt may still use it, as for a call that it has not awaited. */
  end(): void;
}

/**
 * Lends each running job a client of its own.
 *
 * A job's command must wait for a locked table, because a refusal would cost an attempt. All later commands of its session wait
 * behind it, to keep their order, so jobs that run at the same time must not share a session. A later job reuses the client,
 * because each new session costs entries in the log.
 */
export class JobClients {
  readonly #open: () => AppClient;
  readonly #all = new Set<AppClient>();
  /** The clients that no job has, with the one that was freed last at the end. */
  readonly #idle: AppClient[] = [];

  constructor(open: () => AppClient) {
    this.#open = open;
  }

  /**
   * The loan also ends at the attempt's signal, because a function that hangs would keep its client for ever. Most jobs never read
   * their client, so only that asks for the signal.
   */
  lend(signalOf: () => AbortSignal): Loan {
    let own: AppClient | undefined;
    let isOver = false;
    const end = (): void => {
      // Both the signal and the job's end call this. By the second call, the client may be lent to another job.
      if (!isOver && own !== undefined) this.#idle.push(own);
      isOver = true;
    };
    const client = (): AppClient => {
      if (own !== undefined && !hasEnded(own)) return own;
      if (own === undefined && !isOver) {
        const signal = signalOf();
        isOver = signal.aborted;
        signal.addEventListener("abort", end, { once: true });
      }
      if (own !== undefined) this.#all.delete(own);
      own = this.#takeIdle();
      // Nothing would end a loan that began after the attempt, so the client stays free for other jobs.
      if (isOver) this.#idle.push(own);
      return own;
    };
    return { client, end };
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#all, (client) => client.$close()));
  }

  #takeIdle(): AppClient {
    for (let index = this.#idle.length - 1; index >= 0; index--) {
      const client = this.#idle[index] as AppClient;
      // A command that an earlier job has left behind may still wait for its table.
      if (!hasEnded(client) && client.$client.pendingCallCount > 0) continue;
      this.#idle.splice(index, 1);
      if (!hasEnded(client)) return client;
      this.#all.delete(client);
    }
    const client = this.#open();
    this.#all.add(client);
    return client;
  }
}

export function hasEnded({ $client }: AppClient): boolean {
  return $client.connectionState === "over";
}
