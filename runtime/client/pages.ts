import { callListener } from "#needs-node";
import { InvalidArgumentError, isRequestError } from "../protocol/shared/errors.ts";
import { inMicrotask } from "../shared/shell/next-turn.ts";
import type { Client } from "./client.ts";
import type { AnswerOf, Asking, ClientCodec, QueryOf, QueryResultOf } from "./codec.ts";
import type { Subscription, WatchState } from "./watches.ts";

/** The loaded part of a live list. The object stays the same until one of its values changes. */
export interface PagesState<Answer> {
  /**
   * The first rows of the list at one moment, without gaps or duplicates. There are none after an error or a refusal.
   */
  readonly rows: readonly RowOf<Answer>[];
  /** Whether the list may have more rows after these. */
  readonly hasMore: boolean;
  /** Whether further rows are loading: the first ones, or those of `more`. */
  readonly isLoading: boolean;
  /** Whether the rows may be out of date, as during a lost connection. */
  readonly isStale: boolean;
  /** The query's answer, if it is a refusal instead of a page. */
  readonly refusal: Exclude<Answer, { readonly rows: unknown }> | undefined;
  readonly error: Error | undefined;
}

export type RowOf<Answer> = Answer extends { readonly rows: readonly (infer Row)[] } ? Row : never;

export interface LiveList<Answer> extends Subscription<PagesState<Answer>> {
  /** Loads another page, if there is one. */
  more(): void;
}

/**
 * Shows a query with `pages` as one live list, and calls `listener` at each change. `limit` is the size of a page, by default 20.
 * Throws like `client.subscribe`, and if the query has `cursor` or `until`.
 *
 * @example
 * ```ts
 * import { type Client, subscribePages } from "hawser/client";
 *
 * export function showList(client: Client, query: Uint8Array): () => void {
 *   return subscribePages(client, query, ({ rows }) => console.log(rows)).more;
 * }
 * ```
 */
export function subscribePages<Codec extends ClientCodec, Type extends string = string>(
  client: Client<Codec>,
  query: Asking<QueryOf<Codec>, Codec["queryResult"], Type>,
  listener: (state: PagesState<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>>) => void,
): LiveList<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>> {
  return resumePages(client as never, query as object, listener as () => void, 0) as never;
}

/** Like `subscribePages`, for a list that had `rowCount` rows before. It shows none until it has loaded as many again. */
export function resumePages(
  client: Client,
  query: object,
  listener: (state: PagesState<unknown>) => void,
  rowCount: number,
): LiveList<unknown> {
  const { cursor, until, limit = 20 } = query as Bounds & { readonly limit?: number };
  if ((cursor ?? until) !== undefined) throw new InvalidArgumentError("a live list sets cursor and until by itself");
  const open: Open = (bounds, changed) =>
    client.subscribe({ ...query, limit, ...bounds } as never, changed) as Page["watch"];
  return new PageChain(open, limit, listener, rowCount);
}

export const FIRST_PAGES: PagesState<never> = {
  rows: [],
  hasMore: false,
  isLoading: true,
  isStale: false,
  refusal: undefined,
  error: undefined,
};

interface Bounds {
  readonly cursor?: string | undefined;
  readonly until?: string | undefined;
}

interface PageAnswer {
  readonly rows?: readonly unknown[];
  readonly next?: string | undefined;
  readonly split?: string | undefined;
}

interface Page extends Bounds {
  readonly watch: Subscription<WatchState<PageAnswer>>;
  /** The greatest number of rows that this page has had. */
  rowsMax: number;
}

type Open = (bounds: Bounds, changed: () => void) => Page["watch"];

/**
 * Each page is a watch between two fixed cursors, and begins where the one before it ends. All watches show one moment,
 * so each row is in exactly one page. A new page has no end at first, and then gets the end cursor from its answer.
 *
 * Pages that have grown are split, and pages that have shrunk are joined. The old ones stay until their successors have
 * loaded, so the list is current meanwhile. The number of pages has a limit, which only `more` raises. Beyond it the
 * list drops its last pages.
 */
class PageChain implements LiveList<PageAnswer> {
  readonly #open: Open;
  readonly #limit: number;
  readonly #listener: (state: PagesState<PageAnswer>) => void;
  /** All of these have loaded. */
  #pages: Page[] = [];
  /**
   * The pages that will replace `count` pages from the position `at` on. The old pages had `rows` rows when the new ones
   * were opened.
   */
  #change: { readonly at: number; readonly count: number; readonly rows: number; readonly pages: Page[] } | undefined;
  #rowsWanted: number;
  #pagesMax: number;
  #mayRestart = false;
  #isRestarting: boolean;
  #state: PagesState<PageAnswer> = FIRST_PAGES;
  /** The states of the pages that `#state` was made from. */
  #shown: readonly unknown[] = [];
  #reported = this.#state;
  #isStopped = false;

  constructor(open: Open, limit: number, listener: (state: PagesState<PageAnswer>) => void, rowCount: number) {
    this.#open = open;
    this.#limit = limit;
    this.#listener = listener;
    this.#rowsWanted = Math.max(limit, rowCount);
    this.#pagesMax = SPARE_PAGES + Math.ceil(rowCount / Math.max(1, limit));
    this.#isRestarting = rowCount > limit;
    this.#replace(0, 0, [undefined, undefined]);
  }

  /** Updates the state first, because another listener may read it before the pages' listeners have run. */
  get state(): PagesState<PageAnswer> {
    const before = this.#state;
    if (!this.#isStopped) this.#settle();
    if (this.#state !== before) inMicrotask(this.#changed);
    return this.#state;
  }

  readonly more = (): void => {
    const { hasMore, isLoading, rows } = this.state;
    if (!hasMore || isLoading || this.#isStopped) return;
    this.#rowsWanted = rows.length + this.#limit;
    this.#pagesMax = Math.max(this.#pagesMax, this.#pages.length + SPARE_PAGES);
    this.#shown = [];
    this.#changed();
  };

  readonly stop = (): void => {
    this.#isStopped = true;
    this.#cutAt(0);
  };

  readonly #changed = (): void => {
    if (this.#isStopped || this.state === this.#reported) return;
    this.#reported = this.#state;
    callListener(this.#listener, this.#state);
  };

  #settle(): void {
    const change = this.#change;
    // A page that exceeds a quota is retried. Its error must not replace the rows that are shown.
    const waits = ({ isLoading, error }: WatchState<unknown>) =>
      isLoading || (this.#state.rows.length > 0 && isRequestError(error) && error.retryAfterMs !== undefined);
    if (change?.pages.every(({ watch }) => !waits(watch.state))) {
      this.#change = undefined;
      // Rows that were removed while the new pages loaded count as lost by the first one, so that it can be joined again.
      (change.pages[0] as Page).rowsMax = change.rows - countOf(...change.pages.slice(1));
      for (const { watch } of this.#pages.splice(change.at, change.count, ...change.pages)) watch.stop();
    }
    // A page that could not hold all its rows leaves a gap.
    const gap = this.#pages.findIndex(({ watch }) => watch.state.data?.next !== undefined);
    const length = Math.min(gap < 0 ? Infinity : gap + 1, this.#pagesMax);
    if (length < this.#pages.length) {
      if (gap >= 0) this.#rowsWanted = Math.max(this.#rowsWanted, this.#state.rows.length);
      this.#cutAt(length);
    }
    const states = this.#pages.map(({ watch }) => watch.state);
    if (states.length === this.#shown.length && states.every((one, at) => one === this.#shown[at])) return;
    this.#shown = states;
    const failed = states.find(({ data }) => data?.rows === undefined);
    if (failed === undefined) this.#showRows(states);
    else this.#showFailure(failed);
  }

  #showRows(states: readonly WatchState<PageAnswer>[]): void {
    const rows = states.flatMap(({ data }) => data?.rows ?? []);
    const hasMore = endOf(this.#pages.at(-1) as Page) !== "end";
    const isLoading = hasMore && rows.length < this.#rowsWanted && this.#pages.length < this.#pagesMax;
    if (!isLoading) {
      // From now on only an empty list loads more by itself.
      this.#rowsWanted = 1;
      this.#mayRestart = true;
      this.#isRestarting = false;
    }
    // A stale page shows a different moment than the others, so together they could have a row twice.
    if (this.#isRestarting || states.some((one) => one.isStale)) this.#state = { ...this.#state, isStale: true };
    else this.#state = { ...FIRST_PAGES, rows: rows as never[], hasMore, isLoading };
    for (const page of this.#pages) page.rowsMax = Math.max(page.rowsMax, countOf(page));
    if (this.#change === undefined) this.#improve(isLoading);
  }

  #showFailure({ data, error }: WatchState<PageAnswer>): void {
    this.#isRestarting = this.#mayRestart && isRequestError(error) && error.code === "ERR_INVALID_REQUEST";
    if (!this.#isRestarting) {
      this.#state = { ...FIRST_PAGES, isLoading: false, refusal: data, error };
      return;
    }
    // The list may have another index or direction now, and then refuses the cursors.
    this.#mayRestart = false;
    this.#state = { ...this.#state, isStale: true };
    this.#rowsWanted = Math.max(this.#state.rows.length, this.#limit);
    this.#cutAt(0);
    this.#shown = [];
    this.#replace(0, 0, [undefined, undefined]);
  }

  /** Begins the next change of the pages, if one is due. */
  #improve(wantsMore: boolean): void {
    const pages = this.#pages;
    const last = pages.at(-1) as Page;
    const at = pages.findIndex((page) => page.until !== endOf(page) || page.watch.state.data?.split !== undefined);
    const page = pages[at];
    if (page !== undefined) {
      const { split } = page.watch.state.data ?? {};
      const following = wantsMore && page === last ? [undefined] : [];
      this.#replace(at, 1, [page.cursor, ...(split === undefined ? [] : [split]), endOf(page), ...following]);
    } else if (wantsMore) {
      this.#replace(pages.length, 0, [last.until, undefined]);
    } else {
      const second = pages.findIndex(
        (one, position) => position > 0 && this.#canJoin(pages[position - 1] as Page, one),
      );
      if (second > 0) this.#replace(second - 1, 2, [pages[second - 1]?.cursor, pages[second]?.until]);
    }
  }

  /** Does not join pages that were always short: they hit their scan limit, and would only be split again. */
  #canJoin(first: Page, second: Page): boolean {
    const count = countOf(first, second);
    return count <= this.#limit && count < first.rowsMax + second.rowsMax;
  }

  /** Opens a page between each two of the `cursors`. */
  #replace(at: number, count: number, cursors: readonly (string | undefined)[]): void {
    const pages = cursors.slice(1).map((until, position) => {
      const bounds = { cursor: cursors[position], until };
      return { ...bounds, watch: this.#open(bounds, this.#changed), rowsMax: 0 };
    });
    this.#change = { at, count, rows: countOf(...this.#pages.slice(at, at + count)), pages };
  }

  #cutAt(length: number): void {
    for (const { watch } of [...this.#pages.splice(length), ...(this.#change?.pages ?? [])]) watch.stop();
    this.#change = undefined;
  }
}

function endOf({ watch, until = "end" }: Page): string {
  return watch.state.data?.next ?? until;
}

function countOf(...pages: Page[]): number {
  return pages.reduce((sum, { watch }) => sum + (watch.state.data?.rows?.length ?? 0), 0);
}

/** How many pages a list may gain without a call of `more`: by growing, or by pages that a filter leaves short. */
const SPARE_PAGES = 16;
