import type { ClientCodec } from "../client/codec.ts";
import type { ServiceClient } from "../client/service-client.ts";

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
  readonly #lent = new Set<AppClient>();

  constructor(open: () => AppClient) {
    this.#open = open;
  }

  /** The loan also ends at `signal`, because a function that hangs would keep its client for ever. */
  lend(signal: AbortSignal): Loan {
    let own: AppClient | undefined;
    let isOver = signal.aborted;
    const end = (): void => {
      // Both the signal and the job's end call this. By the second call, the client may be lent to another job.
      if (!isOver && own !== undefined) this.#lent.delete(own);
      isOver = true;
    };
    const client = (): AppClient => {
      if (own !== undefined && !hasEnded(own)) return own;
      if (own !== undefined) this.#lent.delete(own);
      own = this.#idleClient();
      // Nothing would end a loan that began after the attempt, so the client stays free for other jobs.
      if (!isOver) this.#lent.add(own);
      return own;
    };
    signal.addEventListener("abort", end, { once: true });
    return { client, end };
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#all, (client) => client.$close()));
  }

  #idleClient(): AppClient {
    for (const client of this.#all) {
      if (hasEnded(client)) this.#all.delete(client);
      // A command that an earlier job has left behind may still wait for its table.
      else if (!this.#lent.has(client) && client.$client.pendingCallCount === 0) return client;
    }
    const client = this.#open();
    this.#all.add(client);
    return client;
  }
}

export function hasEnded({ $client }: AppClient): boolean {
  return $client.connectionState === "over";
}
