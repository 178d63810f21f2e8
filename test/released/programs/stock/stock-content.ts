import type { QueryResultMessage } from "./generated/messages.ts";

/** The content of a store of `stock` when its server ended, as clients saw it. */
export interface StockContent {
  readonly rows: QueryResultMessage;
  /** The calls of handlers after the last snapshot, which a start must repeat. */
  readonly calls: readonly string[];
  /** The count that was answered to the command `Add` with each key, which is also the item's name. */
  readonly keys: Readonly<Record<string, number>>;
  /** The same for the user `ann`, over HTTP. */
  readonly httpKeys: Readonly<Record<string, number>>;
  /** The timers that will not fire in this century, and the jobs that will not begin in it, with their ids. */
  readonly farTimers: readonly string[];
  readonly farJobs: readonly number[];
  /** The events that the other timers and jobs still owe. */
  readonly owed: readonly string[];
}
