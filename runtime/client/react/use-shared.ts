/** What the hooks of one `createHooks` have in common. */
import { useMemo, useState, useSyncExternalStore } from "react";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { type ClientCodec, encoded } from "../codec.ts";
import type { Connection } from "./connection.ts";
import type { Source } from "./shared-watches.ts";

export interface HookParts {
  readonly codec: ClientCodec;
  /** `hook` names the caller in the error that is thrown outside a provider. */
  useProvided(hook: string): Connection;
}

/**
 * The shared parts of each `createHooks` result. The other hooks are separate functions, so only their users load them.
 */
export const hookParts: WeakMap<object, HookParts> = new WeakMap();

export function partsOf(hooks: object): HookParts {
  const parts = hookParts.get(hooks);
  if (parts === undefined) throw new InvalidArgumentError("the hooks must be the result of createHooks");
  return parts;
}

/** The state of a shared watch. `key` stands for `source`, which is a new object in each render. */
export function useShared<State>(
  { watches }: Connection,
  key: string | Error | undefined,
  source: Source<State>,
  skipped: State,
): State {
  const store = useMemo(() => {
    if (typeof key !== "string") {
      const state = key === undefined ? skipped : source.without(key);
      return { subscribe: () => () => {}, state: () => state, initial: () => state };
    }
    const initial = source.without(undefined);
    let waiting = { error: undefined as Error | undefined, state: initial };
    const state = () => {
      const { error } = watches;
      if (waiting.error !== error) waiting = { error, state: source.without(error) };
      return (watches.subscriptionOf(key)?.state as State | undefined) ?? waiting.state;
    };
    return {
      subscribe: (listener: () => void) => watches.subscribe(key, source, listener),
      state,
      initial: () => initial,
    };
  }, [watches, String(key)]);
  return useSyncExternalStore(store.subscribe, store.state, store.initial);
}

/**
 * The bytes of a query identify it, whatever the order and the types of its fields. A query that cannot be encoded gives an
 * error and does not throw, because queries often contain what a user is still typing.
 */
export function keyOf(codec: ClientCodec, query: unknown): string | Error | undefined {
  try {
    return query === undefined ? undefined : encoded(codec.query, query, "query").join();
  } catch (error) {
    return error as Error;
  }
}

/** While a query loads, returns the last `value` that this component has got over the same connection. */
export function usePrevious<Value>(
  connection: Connection,
  value: Value,
  isLoading: boolean,
  isWanted: boolean,
): Value | undefined {
  const [last, setLast] = useState<{ readonly connection?: Connection; readonly value?: Value }>({});
  const kept = last.connection === connection ? last.value : undefined;
  if (isWanted && !isLoading && !Object.is(value, kept)) setLast({ connection, value });
  return isWanted && isLoading ? kept : undefined;
}
