import type {
  ApplyContext,
  SessionEndReason,
  SessionInfo,
  WorkId,
  WorkOptions,
} from "../protocol/replicated/state-machine.ts";
import type { FlowTypes, ServiceTypes, TableTypes } from "./definition.ts";

/**
 * The behaviour of a service: one handler for each command, query, timer and kind of work in its schema. Handlers keep
 * all state in tables. They are synchronous and deterministic: no clock, no randomness, no I/O.
 *
 * A handler that throws changes nothing: its rows, timers, work and server requests are undone.
 */
export type Handlers<Types extends ServiceTypes> = Section<"commands", CommandHandlers<Types>> &
  Section<"queries", QueryHandlers<Types>> &
  TimerSection<Types> &
  Section<"work", WorkHandlers<Types>> &
  EventHandlers<Types>;

/** A group of handlers, which may be left out if the schema needs none. */
export type Section<Name extends string, Group> = keyof Group extends never
  ? { readonly [Key in Name]?: Record<string, never> }
  : { readonly [Key in Name]: Group };

/** The handlers of timers. That of a removed timer may be left out once none of its timers waits. */
export type TimerSection<Types extends ServiceTypes> = Types extends {
  readonly removedTimers: infer Removed extends keyof Types["timers"];
}
  ? { readonly timers?: Partial<TimerHandlers<Types>> } & (keyof Types["timers"] extends Removed
      ? unknown
      : { readonly timers: Omit<TimerHandlers<Types>, Removed> })
  : Section<"timers", TimerHandlers<Types>>;

/** Each returns one of its flow's answers. A refusal undoes the handler's changes, and is the command's result. */
export type CommandHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["commands"]]: (
    command: Types["commands"][Name]["ask"],
    context: ServiceCommandContext<Types>,
  ) => Types["commands"][Name]["answer"];
};

/** A watched query runs again when a row changes that it has read or looked for. */
export type QueryHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["queries"]]: (
    query: Types["queries"][Name]["ask"],
    context: ServiceQueryContext<Types>,
  ) => Types["queries"][Name]["answer"];
};

/** Each is called once for a timer whose time has come. If it throws, the error is reported and the timer is gone. */
export type TimerHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["timers"]]: (key: Types["timers"][Name], context: ServiceContext<Types>) => Ignored;
};

export type WorkHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["work"]]: WorkHandler<Types, Types["work"][Name]>;
};

/** How the pieces of one kind of work are attempted, and how they end. A piece ends once, unless it is cancelled. */
export interface WorkHandler<Types extends ServiceTypes, Flow extends FlowTypes> extends WorkOptions {
  /** A worker has done the piece. Throw an error to reject the result, which fails the attempt. */
  done(piece: Flow["ask"], result: Flow["answer"], context: ServiceWorkContext<Types> & WithSession): Ignored;
  /** The last attempt has failed. A worker may have had an effect outside all the same. */
  failed(piece: Flow["ask"], problem: string, context: ServiceWorkContext<Types>): Ignored;
}

export interface EventHandlers<Types extends ServiceTypes> {
  /** Called when a session has begun. */
  sessionCreated?(session: SessionInfo, context: ServiceContext<Types>): Ignored;
  /** Called when a session has ended. */
  sessionEnded?(session: SessionInfo, reason: SessionEndReason, context: ServiceContext<Types>): Ignored;
  /**
   * Called at the entry at which `context.version` begins. A table that this version removes still has its rows. The leader
   * calls it on a copy first: if it throws there, the old version stays in force.
   */
  versionChanged?(from: number, context: ServiceContext<Types>): Ignored;
}

/** A result that nothing reads. It must not be a promise, because handlers are synchronous. */
// biome-ignore lint/suspicious/noConfusingVoidType: `void` alone would accept an async function.
export type Ignored = void | boolean | number | (object & { readonly then?: never });

/** What a handler can read and change. It works only during the handler's call. */
export interface ServiceContext<Types extends ServiceTypes>
  extends Pick<ApplyContext, "id" | "index" | "version" | "atUnixMs"> {
  readonly tables: Tables<Types>;
  readonly timers: { readonly [Name in keyof Types["timers"]]: Timer<Types["timers"][Name]> };
  readonly work: ServiceWork<Types["work"][keyof Types["work"]]["ask"]>;
  /** Like `ApplyContext.send`. */
  send(sessionId: string, request: Types["serverRequest"]): boolean;
}

export interface WithSession {
  /** The session that has sent the command or the result. */
  readonly session: SessionInfo;
}

export interface ServiceCommandContext<Types extends ServiceTypes> extends ServiceContext<Types>, WithSession {}

export interface ServiceWorkContext<Types extends ServiceTypes> extends ServiceContext<Types> {
  readonly workId: WorkId;
  /** The number of the attempt that has ended, from 1. */
  readonly attempt: number;
}

/** A query has no clock, because nothing could tell a watch when to run it again. */
export interface ServiceQueryContext<Types extends ServiceTypes> {
  readonly tables: ReadTables<Types>;
  /** The session that asks. If a watched query reads this property, its answer is shared with no other session. */
  readonly session: SessionInfo;
}

/** The timers of one kind. Each key has at most one. */
export interface Timer<Key> {
  /** Sets the timer of a key, or moves it. It fires in the first later entry whose time is at least `atUnixMs`. */
  set(key: Key, atUnixMs: number): void;
  /** Returns false if the key has no timer. */
  cancel(key: Key): boolean;
}

export interface ServiceWork<Piece> {
  /** Adds a piece for workers. `options` replace those of its handler. Throws `RangeError` if too much work waits. */
  add(piece: Piece, options?: WorkOptions): WorkId;
  /** Ends a piece without `done` or `failed`. Returns false if there is no such piece. */
  cancel(workId: WorkId): boolean;
}

export type Tables<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]: Table<Types["tables"][Name]["row"], Types["tables"][Name]["key"]> &
    Indexes<Types["tables"][Name]>;
};

export type ReadTables<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]: ReadTable<Types["tables"][Name]["row"], Types["tables"][Name]["key"]> &
    Indexes<Types["tables"][Name]>;
};

export type Indexes<Types extends TableTypes> = {
  readonly [Name in keyof Types["indexes"]]: Index<Types["row"], Types["indexes"][Name]>;
};

/** Rows that are sorted by their key. Each read returns new objects, so only `put` changes a row. */
export interface Table<Row, Key extends readonly unknown[]> extends ReadTable<Row, Key> {
  /** Adds the row, or replaces the one with its key. Throws if the row does not fit the schema, or the tables are full. */
  put(row: Row): void;
  /** Returns false if there is no such row. */
  delete(...key: Key): boolean;
}

export interface ReadTable<Row, Key extends readonly unknown[]> extends Index<Row, Key> {
  get(...key: Key): Row | undefined;
  has(...key: Key): boolean;
  /** The number of rows. */
  readonly size: number;
}

/** An order of a table's rows. The key of an index has the index's own fields, then those of the table's key. */
export interface Index<Row, Key extends readonly unknown[]> {
  range(range?: Range<Key>): Row[];
}

/**
 * Selects the rows that meet all conditions. Each bound is a key, or its first parts. Strings sort as in JavaScript,
 * enums by their tags, and false before true. Leave a bound out for an open end; a part that is `undefined` or
 * `Infinity` throws `TypeError`.
 */
export interface Range<Key extends readonly unknown[]> {
  /** Rows whose keys begin with these parts. */
  readonly prefix?: Bound<Key> | undefined;
  /** Rows from here on. */
  readonly from?: Bound<Key> | undefined;
  /** Rows up to here, with those that begin so. */
  readonly to?: Bound<Key> | undefined;
  /** Rows after all that begin so. The next page begins after the key of a page's last row. */
  readonly after?: Bound<Key> | undefined;
  /** Rows before all that begin so. With `reverse`, the next page begins before the key of a page's last row. */
  readonly before?: Bound<Key> | undefined;
  /** The most rows to return. Default: all. */
  readonly limit?: number | undefined;
  /** Begins with the last row of the range. */
  readonly reverse?: boolean | undefined;
}

/**
 * The first parts of a key. A bound without parts is no condition. No part may be `undefined`, because a missing user or
 * cursor would then select the wrong rows.
 */
export type Bound<Key extends readonly unknown[]> =
  | readonly []
  | Readonly<Key>
  // Optional elements would take `undefined` unless a program is compiled with `exactOptionalPropertyTypes`.
  | (Key extends readonly [...infer First, unknown] ? Bound<First> : never);
