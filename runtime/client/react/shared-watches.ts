import type { Client } from "../client.ts";
import type { Subscription } from "../watches.ts";

/** What components with the same query share. */
export interface Source<State> {
  /** The state without a client. */
  without(error: Error | undefined): State;
  start(client: Client, changed: () => void): Subscription<State>;
}

interface Watch {
  readonly source: Source<unknown>;
  readonly listeners: Set<() => void>;
  /** `undefined` while the watch waits for a client. */
  subscription: Subscription<unknown> | undefined;
}

/** The watches of one connection. Components with the same query share a watch, so they always show the same answer. */
export class SharedWatches {
  /** Why the connection has failed permanently. */
  error: Error | undefined;
  readonly #watches = new Map<string, Watch>();
  #client: Client | undefined;

  /** Components read the subscription directly, because a render may happen before all listeners were notified. */
  subscriptionOf(key: string): Subscription<unknown> | undefined {
    return this.#watches.get(key)?.subscription;
  }

  /** Calls `listener` at each change, until the returned function is called. Equal queries have the same `key`. */
  subscribe(key: string, source: Source<unknown>, listener: () => void): () => void {
    const watch = this.#watches.get(key) ?? { source, listeners: new Set(), subscription: undefined };
    watch.listeners.add(listener);
    this.#watches.set(key, watch);
    this.#start(watch);
    return () => {
      watch.listeners.delete(listener);
      // Strict mode subscribes again at once, and so may a component that replaces this one. The watch then continues.
      queueMicrotask(() => {
        if (watch.listeners.size > 0 || this.#watches.get(key) !== watch) return;
        this.#watches.delete(key);
        watch.subscription?.stop();
      });
    };
  }

  /** Starts the watches that were waiting for a client. */
  connected(client: Client): void {
    this.#client = client;
    for (const watch of this.#watches.values()) this.#start(watch);
  }

  /** Forgets the client and its answers. The watches show `error` if there is one, and wait for the next client. */
  reset(error?: Error): void {
    this.#client = undefined;
    this.error = error;
    for (const watch of this.#watches.values()) {
      watch.subscription?.stop();
      watch.subscription = undefined;
    }
    for (const watch of this.#watches.values()) tell(watch);
  }

  #start(watch: Watch): void {
    if (this.#client === undefined || watch.subscription !== undefined) return;
    watch.subscription = watch.source.start(this.#client, () => tell(watch));
    tell(watch);
  }
}

function tell({ listeners }: Watch): void {
  for (const listener of listeners) listener();
}
