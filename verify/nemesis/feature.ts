import type { ServiceContext, ShortHandlers } from "hawser/service";
import type { Event } from "./events.ts";
import type { Example } from "./example.ts";
import type { Notice } from "./generated/notices/messages.ts";
import type { Account, Done, Memo } from "./generated/world/messages.ts";
import type { Types as FirstTypes } from "./generated/world/server.ts";
import type { Finding, History } from "./history.ts";
import type { World } from "./world.ts";

/**
 * A part of the service, with the callers that use it and the checks of what they see. `Seen` is what these callers
 * record.
 */
export interface Feature<Seen = unknown> {
  readonly handlers: SomeHandlers;
  nothingSeen(): Seen;
  /** Starts the callers. The first event comes when all features have started. */
  start(world: World, seen: Seen): Promise<void>;
  /** Events that only this feature can cause or check. */
  events?(seen: Seen): readonly Event[];
  /** Waits until the service has finished everything that is pending, after the last event and the last call. */
  settle?(world: World, seen: Seen): Promise<void>;
  summary(seen: Seen, history: History): string;
  readonly checks: Readonly<Record<string, Check<Seen>>>;
  /** Writes a short history that passes all checks. */
  example(example: Example, seen: Seen): void;
}

export interface Check<Seen> {
  /** Returns the violations. The result must not depend on the speed of the machine. */
  find(seen: Seen, history: History): Iterable<Finding>;
  /** The negative control: corrupts the feature's example so that this check fails, and no other. */
  corrupt(seen: Seen, history: History): void;
}

export type SomeHandlers = {
  readonly [Section in keyof All]?: NonNullable<All[Section]> extends (...args: never) => unknown
    ? All[Section]
    : Partial<All[Section]>;
};
type All = ShortHandlers<Types>;

/** Both releases share their handlers, so these have the types of release 1 with the additions of release 2. */
type Types = Omit<FirstTypes, "migrations" | "serverRequest"> & {
  tables: { notes: FirstTypes["tables"]["memos"] };
  migrations: { toHundredths: Migration<Account> } & Record<
    "moveMemos" | "moveDrafts" | "returnNotes",
    Migration<Memo>
  >;
  serverRequest: Notice;
};
// biome-ignore lint/suspicious/noConfusingVoidType: `undefined` would not accept a function without `return`.
type Migration<Row> = { before: Row; after: Row; returned: Row | void } & Record<
  "removedTables" | "tablesBefore" | "tablesAfter",
  Record<never, never>
>;

export type Context = ServiceContext<Types> & {
  readonly session?: { readonly user?: string | undefined } | undefined;
  readonly caller?: { readonly role: string };
};

/** Writes a handler's call into the journal. The result is the answer of a command. */
export function record(context: Context, kind: string, op: number, n: number = 0): Done {
  const { tables, atUnixMs, id, index, version, session, caller } = context;
  const seq = (tables.journal.range({ reverse: true, limit: 1 })[0]?.seq ?? 0) + 1;
  const by = `${session?.user ?? ""}/${caller?.role ?? ""}`;
  tables.journal.put({ seq, kind, op, n, atUnixMs, id, index, version, by });
  return { type: "Done", seq, index, n };
}
