import {
  createContext,
  createElement,
  type ReactElement,
  type ReactNode,
  useContext,
  useEffect,
  useInsertionEffect,
  useMemo,
  useSyncExternalStore,
} from "react";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkKeys, describe } from "../../shared/shell/check-options.ts";
import {
  type AnswerOf,
  type Asking,
  type BytesCodec,
  type ClientCodec,
  checkCodec,
  type QueryOf,
  type QueryResultOf,
} from "../codec.ts";
import type { ConnectOptions } from "../options.ts";
import { LOADING, SKIPPED, type WatchState } from "../watches.ts";
import { Connection, type ConnectionState } from "./connection.ts";
import type { Source } from "./shared-watches.ts";
import { hookParts, keyOf, usePrevious, useShared } from "./use-shared.ts";

/** Options of `createHooks`. They mean the same as for `connect`. */
export type HooksOptions<Codec extends ClientCodec = BytesCodec> = Pick<
  ConnectOptions<Codec>,
  "codec" | "capabilities" | "sessionTimeoutMs" | "connectionTimeoutMs" | "requestTimeoutMs" | "connectTimeoutMs"
>;

/** Props of `ClientProvider`. */
export interface ClientProviderProps {
  /** Names and addresses of the members: `{ a: "wss://example.com/hawser" }`. Changing them creates a new client. */
  readonly members: Readonly<Record<string, string>>;
  /**
   * Proves who the user is. A function is called before each connection. A changed string takes effect at once, through
   * a new connection. Default: none.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /**
   * Any name for the owner of the token; the server never sees it. Changing it creates a new client, which shows none
   * of the earlier answers. Without `user`, each new string in `token` counts as another user. A function in `token`
   * needs `user`.
   */
  readonly user?: string | undefined;
  /** Allows `token` with a `ws://` address of another machine, to which it travels in clear text. Default: false. */
  readonly insecure?: boolean | undefined;
  /** `false` keeps the provider from connecting, as before a login. Default: true. */
  readonly enabled?: boolean | undefined;
  readonly children?: ReactNode;
}

/** Options of `useWatch`. */
export interface UseWatchOptions {
  /** Whether the answer to the previous query stays in `data`, as stale, while a changed query loads. Default: false. */
  readonly keepPrevious?: boolean | undefined;
}

/** A provider and its hooks, with the types of one codec. */
export interface Hooks<Codec extends ClientCodec = BytesCodec> {
  /**
   * Provides one client to all components within it. It connects when it mounts, and closes the client when it
   * unmounts.
   *
   * @example
   * ```tsx
   * <ClientProvider members={{ a: "wss://example.com/hawser" }} user={login.name} token={login.token}>
   *   <Shop />
   * </ClientProvider>
   * ```
   */
  readonly ClientProvider: (props: ClientProviderProps) => ReactElement;
  /**
   * Returns the client and the state of its connection. Throws `InvalidArgumentError` outside `ClientProvider`.
   *
   * @example
   * ```tsx
   * const { client, status } = useClient();
   * const add = () => client?.submit({ type: "Add", item: "apples", count: 1 });
   * return <button disabled={status !== "connected"} onClick={add}>Add</button>;
   * ```
   */
  readonly useClient: () => ConnectionState<Codec>;
  /**
   * Returns the newest answer to a query, and renders again at each change. Queries are compared by their content, and
   * `undefined` watches nothing. Throws `InvalidArgumentError` outside `ClientProvider`.
   *
   * @example
   * ```tsx
   * const { data, error } = useWatch({ type: "Read", item });
   * return <p>{error?.message ?? data?.count ?? "Loading"}</p>;
   * ```
   */
  readonly useWatch: <Type extends string = string>(
    query: Asking<QueryOf<Codec>, Codec["queryResult"], Type> | undefined,
    options?: UseWatchOptions,
  ) => WatchState<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>>;
}

/**
 * Creates the provider and the hooks for one service. Call it once, outside of components. It connects to nothing, so a server
 * that renders pages may call it too. Throws `InvalidArgumentError` for an unknown option or a wrong codec.
 *
 * @example
 * ```ts
 * import { createHooks } from "hawser/react";
 * import { clientCodec } from "./generated/codec.ts";
 *
 * export const { ClientProvider, useClient, useWatch } = createHooks({ codec: clientCodec() });
 * ```
 */
export function createHooks<Codec extends ClientCodec = BytesCodec>(options: HooksOptions<Codec> = {}): Hooks<Codec> {
  checkKeys(options, OPTION_KEYS, "the options of createHooks");
  const codec = checkCodec(options.codec);
  const Context = createContext<Connection | undefined>(undefined);
  function useProvided(hook: string): Connection {
    const connection = useContext(Context);
    if (connection !== undefined) return connection;
    throw new InvalidArgumentError(`${hook} needs the ClientProvider of the same createHooks around its component`);
  }
  const hooks: Hooks<Codec> = {
    ClientProvider(props) {
      const value = useConnection(options as HooksOptions, props);
      return createElement(Context.Provider, { value }, props.children);
    },
    useClient() {
      const connection = useProvided("useClient");
      return useSyncExternalStore(
        connection.subscribe,
        () => connection.state,
        () => connection.initial,
      ) as unknown as ConnectionState<Codec>;
    },
    useWatch(query, { keepPrevious = false } = {}) {
      const connection = useProvided("useWatch");
      const source: Source<WatchState<unknown>> = {
        without: (error) => (error === undefined ? LOADING : { ...SKIPPED, error }),
        start: (client, changed) => client.subscribe(query as never, changed),
      };
      const state = useShared(connection, keyOf(codec, query), source, SKIPPED);
      const previous = usePrevious(connection, state.data, state.isLoading, keepPrevious);
      const shown = () => (previous === undefined ? state : { ...state, data: previous, isStale: true });
      return useMemo(shown, [state, previous]) as WatchState<never>;
    },
  };
  hookParts.set(hooks, { codec, useProvided });
  return hooks;
}

/**
 * A change of user replaces the connection in the same render, so no render shows the new user the old user's answers.
 */
function useConnection(
  options: HooksOptions,
  { members, token, user, insecure, enabled = true }: ClientProviderProps,
): Connection {
  if (token !== undefined && typeof token !== "string" && typeof token !== "function") {
    throw wrongOption("token", `is ${describe(token)}, it must be a string, a function or undefined`);
  }
  // A function can return another user's token at any time, and the provider would go on showing the former user's answers.
  if (typeof token === "function" && user === undefined && enabled) {
    throw wrongOption("user", "is needed with a function in token: give any name that changes with the user");
  }
  const key = JSON.stringify([
    members,
    user,
    user === undefined && typeof token === "string" && token,
    insecure,
    enabled,
  ]);
  // Without both, a later token makes a new connection.
  const allowsPlain = insecure === true || (token === undefined && user === undefined);
  // The key stands for the props, because each render may have a new object of members.
  const connection = useMemo(() => new Connection({ ...options, members }, user, enabled, allowsPlain), [key]);
  // Only this kind of effect is neither repeated by strict mode nor cleaned up when `Activity` hides the provider.
  useInsertionEffect(() => connection.mount(), [connection]);
  useEffect(() => connection.setToken(token), [connection, token]);
  useEffect(() => {
    if (enabled) connection.open();
    return () => connection.close();
  }, [connection, enabled]);
  return connection;
}

const OPTION_KEYS: readonly (keyof HooksOptions)[] = [
  "codec",
  "capabilities",
  "sessionTimeoutMs",
  "connectionTimeoutMs",
  "requestTimeoutMs",
  "connectTimeoutMs",
];
