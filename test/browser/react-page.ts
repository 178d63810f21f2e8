import { type ClientProviderProps, type ConnectionState, createHooks, type WatchState } from "hawser/react";
import { createElement, type ReactElement, StrictMode } from "react";
import { clientCodec } from "../../templates/typescript/src/generated/codec.ts";

/** The components that react.slow.test.ts renders, in a browser and on a server. */
const codec: ReturnType<typeof clientCodec> = clientCodec(1);
const { ClientProvider, useClient, useWatch } = createHooks({ codec, connectTimeoutMs: 2_000 });

export interface Scene extends Omit<ClientProviderProps, "children" | "token"> {
  readonly token?: string;
  /** Gives the token by a function, which is a new one in each render. */
  readonly isTokenFetched?: boolean;
  /** One component watches each item, and nothing for `null`. */
  readonly items: readonly (string | null)[];
  readonly keepPrevious?: boolean;
  /** The number of providers. Default: 1. */
  readonly providers?: number;
}

/** Every text that was rendered, also for a moment, and the last values of the hooks. */
export const seen: { texts: string[]; connection?: ConnectionState<typeof codec>; watch?: WatchState<unknown> } = {
  texts: [],
};

export function view({ items, keepPrevious, isTokenFetched, providers = 1, ...props }: Scene): ReactElement {
  const token = isTokenFetched ? async () => props.token ?? "" : props.token;
  const shelves = items.map((item) => createElement(Shelf, { item, keepPrevious, user: props.user ?? props.token }));
  const provider = createElement(ClientProvider, { ...props, token }, createElement(Status), ...shelves);
  return createElement(StrictMode, null, ...Array.from({ length: providers }, () => provider));
}

export function withoutProvider(): ReactElement {
  return createElement(Status);
}

function Status(): ReactElement {
  seen.connection = useClient();
  const { status, error } = seen.connection;
  return line([status, codeOf(error)]);
}

function Shelf(props: { item: string | null; keepPrevious: boolean | undefined; user: string | undefined }) {
  const { item, keepPrevious, user } = props;
  const state = useWatch(item === null ? undefined : { type: "Read", item }, { keepPrevious });
  const count: number | undefined = state.data?.count;
  seen.watch = state;
  return line([user, item, count, state.isLoading && "loading", state.isStale && "stale", codeOf(state.error)]);
}

function line(parts: readonly unknown[]): ReactElement {
  const text = parts.filter((part) => part || part === 0).join(" ");
  seen.texts.push(text);
  return createElement("p", null, text);
}

function codeOf(error: Error | undefined): unknown {
  return error && Reflect.get(error, "code");
}
