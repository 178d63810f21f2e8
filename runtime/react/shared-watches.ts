import type { Client } from "../client/client.ts";

/** What `useWatch` returns. The object stays the same until one of its values changes. */
export interface WatchState<Answer> {
  /** The newest answer. There is none while the first one loads, and none after an error. */
  readonly data: Answer | undefined;
  /** Why the watch has ended: the query is invalid or forbidden, or the connection has failed for good. */
  readonly error: Error | undefined;
  /** Whether the first answer to this query is still to come. */
  readonly isLoading: boolean;
  /** Whether `data` may be out of date, as during a lost connection. */
  readonly isStale: boolean;
}

export const SKIPPED: WatchState<never> = { data: undefined, error: undefined, isLoading: false, isStale: false };
export const LOADING: WatchState<never> = { ...SKIPPED, isLoading: true };

export function failedWatch(error: Error): WatchState<never> {
  return { ...SKIPPED, error };
}

interface Watch {
  readonly query: unknown;
  readonly listeners: Set<() => void>;
  state: WatchState<unknown>;
  /** Ends the loop over the answers. A watch that waits for a client has no loop, and neither has one that has failed. */
  loop: AbortController | undefined;
}

/** The watches of one connection. Components with the same query share a watch, so they always show the same answer. */
export class SharedWatches {
  readonly #watches = new Map<string, Watch>();
  #client: Client | undefined;
  /** The state in which a new watch begins. */
  #first: WatchState<never> = LOADING;

  stateOf(key: string): WatchState<unknown> {
    return this.#watches.get(key)?.state ?? this.#first;
  }

  /** Calls `listener` at each change, until the returned function is called. Equal queries have the same `key`. */
  subscribe(key: string, query: unknown, listener: () => void): () => void {
    const known = this.#watches.get(key);
    const watch = known ?? { query, listeners: new Set(), state: this.#first, loop: undefined };
    watch.listeners.add(listener);
    this.#watches.set(key, watch);
    if (known === undefined) void this.#follow(watch);
    return () => {
      watch.listeners.delete(listener);
      // Strict mode subscribes again at once, and so may a component that replaces this one. The watch then goes on.
      queueMicrotask(() => {
        if (watch.listeners.size > 0 || this.#watches.get(key) !== watch) return;
        this.#watches.delete(key);
        watch.loop?.abort();
      });
    };
  }

  /** Starts the watches that wait, and those that have failed, because a new connection may have other claims. */
  connected(client: Client): void {
    this.#client = client;
    for (const watch of this.#watches.values()) if (watch.loop === undefined) void this.#follow(watch);
  }

  /** Forgets the client and its answers. The watches show `error` if there is one, and wait for the next client. */
  reset(error?: Error): void {
    this.#client = undefined;
    this.#first = error === undefined ? LOADING : failedWatch(error);
    for (const watch of this.#watches.values()) {
      watch.loop?.abort();
      watch.loop = undefined;
      show(watch, this.#first);
    }
  }

  async #follow(watch: Watch): Promise<void> {
    if (this.#client === undefined) return;
    watch.loop = new AbortController();
    const { signal } = watch.loop;
    const onStale = (): void => {
      if (!signal.aborted && !watch.state.isLoading && !watch.state.isStale)
        show(watch, { ...watch.state, isStale: true });
    };
    show(watch, LOADING);
    try {
      for await (const data of this.#client.watch(watch.query as Uint8Array, { signal, onStale })) {
        if (!signal.aborted) show(watch, { ...SKIPPED, data });
      }
    } catch (error) {
      if (signal.aborted) return;
      watch.loop = undefined;
      show(watch, failedWatch(error as Error));
    }
  }
}

function show(watch: Watch, state: WatchState<unknown>): void {
  watch.state = state;
  for (const listener of watch.listeners) listener();
}
