import { useId, useMemo } from "react";
import type { AnswerOf, Asking, ClientCodec, QueryOf, QueryResultOf } from "../codec.ts";
import { FIRST_PAGES, type LiveList, type PagesState, resumePages } from "../pages.ts";
import type { Hooks, UseWatchOptions } from "./hooks.ts";
import type { Source } from "./shared-watches.ts";
import { keyOf, partsOf, usePrevious, useShared } from "./use-shared.ts";

/**
 * Returns the first rows of a live list, and `more`, which loads another page. A changed query starts with one page
 * again, and `undefined` shows nothing. Throws `InvalidArgumentError` outside `ClientProvider`.
 */
export type UsePages<Codec extends ClientCodec> = <Type extends string = string>(
  query: (Asking<QueryOf<Codec>, Codec["queryResult"], Type> & { cursor?: never; until?: never }) | undefined,
  options?: UseWatchOptions,
) => PagesState<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>> & { readonly more: () => void };

/**
 * Makes the hook for queries with `pages`. The generated `react.ts` exports it as `usePages`.
 *
 * @example
 * ```ts
 * import { createHooks, pagesHook } from "hawser/react";
 * import { clientCodec } from "./generated/codec.ts";
 *
 * export const usePages = pagesHook(createHooks({ codec: clientCodec() }));
 * ```
 */
export function pagesHook<Codec extends ClientCodec>(hooks: Hooks<Codec>): UsePages<Codec> {
  const { codec, useProvided } = partsOf(hooks);
  return function usePages(query, { keepPrevious = false } = {}) {
    const connection = useProvided("usePages");
    const bytes = keyOf(codec, query);
    // Each component has a list of its own, because `more` of one must not lengthen another.
    const id = useId();
    const key = typeof bytes === "string" ? `${id} ${bytes}` : bytes;
    // The watch stops while `Activity` hides the component. The list then loads as many rows as it had.
    const loaded = useMemo(() => ({ rowCount: 0 }), [connection, String(key)]);
    const source: Source<PagesState<unknown>> = {
      without: (error) => (error === undefined ? FIRST_PAGES : { ...NO_PAGES, error }),
      start(client, changed) {
        const listener = ({ rows }: PagesState<unknown>): void => {
          if (rows.length > 0) loaded.rowCount = rows.length;
          changed();
        };
        return resumePages(client, query as object, listener, loaded.rowCount);
      },
    };
    const state = useShared(connection, key, source, NO_PAGES);
    const rows = usePrevious(connection, state.rows, state.isLoading && state.rows.length === 0, keepPrevious);
    return useMemo(() => {
      const more = () => (connection.watches.subscriptionOf(String(key)) as LiveList<unknown> | undefined)?.more();
      return { ...state, ...(rows && { rows, isStale: true }), more } as never;
    }, [connection, String(key), state, rows]);
  };
}

const NO_PAGES: PagesState<never> = {
  rows: [],
  hasMore: false,
  isLoading: false,
  isStale: false,
  refusal: undefined,
  error: undefined,
};
