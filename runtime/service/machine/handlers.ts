import type { JobScheduling } from "../../protocol/replicated/jobs/job-port.ts";
import type {
  ApplyContext,
  SessionEndReason,
  SessionInfo,
  WorkId,
  WorkOptions,
} from "../../protocol/replicated/state-machine.ts";
import type { WithBudgets } from "./calls/budget-types.ts";
import type { Random } from "./calls/random.ts";
import type { FlowTypes, ServiceTypes } from "./definition.ts";
import type { JobKeyOption, OrderedWork, RepeatingTimer, WithDueTime } from "./system/system-types.ts";
import type { ReadTables, Tables } from "./tables/table-types.ts";

/**
 * The behaviour of a service: one handler for each command, query, timer and job type in its schema. Handlers keep all
 * state in tables. They are synchronous and deterministic: no clock, no randomness, no I/O.
 *
 * A handler that throws changes nothing: its rows, timers, jobs and server requests are undone.
 *
 * The second argument has no effect. It lets `Handlers<Types, WithCallVersion>` compile.
 */
export type Handlers<Types extends ServiceTypes, _Call = WithCallVersion> = CommonHandlers<Types> &
  Section<"work", WorkHandlers<Types>>;

/** Like `Handlers`, with the section `jobs` in place of `work`. */
export type ServiceHandlers<Types extends ServiceTypes> = CommonHandlers<Types> & Section<"jobs", WorkHandlers<Types>>;

/** All handler sections except the one for jobs. */
export type CommonHandlers<Types extends ServiceTypes> = Section<"commands", CommandHandlers<Types>> &
  Section<"queries", QueryHandlers<Types>> &
  TimerSection<Types> &
  EventHandlers<Types> &
  WithBudgets<Types> & {
    readonly changed?: ChangeHandlers<Types>;
    readonly migrations?: Migrations<Types>;
  } & IfCaller<Types, AccessHandlers<Types>>;

/** The access rules. They must be deterministic, and belong to the version of the service like its handlers. */
export interface AccessHandlers<Types extends ServiceTypes, Claims = Types["caller"]> {
  /** A rule for each command, query and job type. Only `true` allows the call. */
  readonly allow: {
    readonly [Name in keyof Types["commands"]]: Rule<Types, Claims, Types["commands"][Name]["ask"]>;
  } & { readonly [Name in keyof Types["queries"]]: Rule<Types, Claims, Types["queries"][Name]["ask"]> } & {
    readonly [Name in keyof Types["work"]]: (caller: Claims) => boolean;
  };
  /**
   * Computes the caller's effective claims from the authenticated ones and the tables; `undefined` denies the caller
   * all access. Use it for roles that the service stores, for revoked tokens, and for guests. Default: the
   * authenticated claims.
   */
  caller?(proven: Claims | undefined, context: RuleContext<Types>): Claims | undefined;
  /**
   * The caller's tenant. The same user in another tenant is another caller, with its own sessions and idempotency keys. The
   * callers of a tenant share one quota of keys.
   */
  tenantOf?(proven: Claims): string | undefined;
  /**
   * Names the caller's quota group: callers with the same name share one quota. Default: one quota for each tenant, or
   * else for each user or key.
   */
  shareOf?(proven: Claims): string | undefined;
}

/** Whether a caller may make a call. It may read the tables. */
export type Rule<Types extends ServiceTypes, Claims, Ask> = (
  caller: Claims,
  ask: Ask,
  context: RuleContext<Types>,
) => boolean;

/** A rule gets the caller's `owner` and `user`, and the tables as they are before the call. */
export interface RuleContext<Types extends ServiceTypes> extends Pick<SessionInfo, "owner" | "user"> {
  readonly tables: ReadTables<Types>;
}

/**
 * The claims of the caller, if the schema has `caller`. A watched query that reads them does not share its answer with
 * other watchers.
 */
export type WithCaller<Types extends ServiceTypes> = IfCaller<Types, { readonly caller: Types["caller"] }>;

/**
 * Adds `Extra` only if the service's schema has `caller`. The condition selects a key, because in a function
 * that is generic in `Types` the compiler allows no assignment to a conditional type.
 */
export type IfCaller<Types extends ServiceTypes, Extra> = {
  readonly with: Extra;
  readonly without: unknown;
}[CallerOf<Types>];

/** Whether a service is with or without `caller`. */
export type CallerOf<Types extends ServiceTypes> = Types extends { readonly caller: object } ? "with" : "without";

/** A group of handlers, which may be left out if the schema needs none. */
export type Section<Name extends string, Group> = keyof Group extends never
  ? { readonly [Key in Name]?: Record<string, never> }
  : { readonly [Key in Name]: Group };

/** The handlers of timers. The handler of a removed timer may be left out once no such timer is pending. */
export type TimerSection<Types extends ServiceTypes> = {
  readonly someRemoved: {
    readonly timers?: Partial<TimerHandlers<Types>>;
  } & (keyof Types["timers"] extends Types["removedTimers"]
    ? unknown
    : { readonly timers: Omit<TimerHandlers<Types>, Types["removedTimers"] & string> });
  readonly noneRemoved: Section<"timers", TimerHandlers<Types>>;
}[Types extends { readonly removedTimers: string } ? "someRemoved" : "noneRemoved"];

/**
 * A command handler returns one of its flow's answers. A refusal undoes the handler's changes, and is the command's
 * result.
 */
export type CommandHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["commands"]]: (
    command: Types["commands"][Name]["ask"],
    context: ServiceCommandContext<Types> & WithCaller<Types>,
  ) => Types["commands"][Name]["answer"];
};

/** A watched query runs again after a change to any row that it has read or looked for. */
export type QueryHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["queries"]]: (
    query: Types["queries"][Name]["ask"],
    context: ServiceQueryContext<Types> & WithCaller<Types>,
  ) => Types["queries"][Name]["answer"];
};

/** A timer handler is called when its timer is due. If it throws, the error is reported, and it is retried with backoff. */
export type TimerHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["timers"]]: (
    key: Types["timers"][Name],
    context: ServiceContext<Types> & WithDueTime,
  ) => Ignored;
};

export type WorkHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["work"]]: JobHandler<Types, Types["work"][Name]>;
};

/** The retry options and completion handlers of one job type. A handler that throws is retried with backoff. */
export interface JobHandler<Types extends ServiceTypes, Flow extends FlowTypes>
  extends WorkOptions,
    JobScheduling<Flow["ask"]> {
  /** Called when a worker has completed the job. */
  done?(job: Flow["ask"], result: Flow["answer"], context: JobDoneContext<Types> & WithCaller<Types>): Ignored;
  /**
   * Called when the last attempt has failed. The job ends when this returns; without this handler the job waits for an
   * operator.
   */
  failed?(job: Flow["ask"], problem: string, context: ServiceWorkContext<Types>): Ignored;
  /**
   * Merges consecutive waiting jobs of an ordered queue into one job. The combined job gets a new id, and the ids of the
   * merged jobs end.
   */
  combine?(jobs: readonly Flow["ask"][]): Flow["ask"];
  /** The greatest number of jobs that `combine` gets at once. Default: 100. */
  readonly combineMax?: number | undefined;
  /** Whether a combined job whose last attempt fails is replaced by its parts, which then run one by one. Default: false. */
  readonly splitOnFailure?: boolean | undefined;
}

export interface JobDoneContext<Types extends ServiceTypes>
  extends ServiceWorkContext<Types>,
    WithSession,
    WithCallVersion {
  /** Ends the handler, undoes its changes, and fails the attempt with this problem. */
  reject(problem: string): never;
}

/**
 * A change handler is called after a handler or an operator has changed a row of its table, in the same transaction.
 */
export type ChangeHandlers<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]?: (
    change: RowChange<Types["tables"][Name]["row"]>,
    context: ServiceContext<Types> & Partial<WithSession>,
  ) => Ignored;
};

/** A row before and after all changes of one handler. `row` is `after`, or `before` if the row was deleted. */
export type RowChange<Row> =
  | { readonly before: Row | undefined; readonly after: Row; readonly row: Row }
  | { readonly before: Row; readonly after: undefined; readonly row: Row };

/**
 * The migrations, by version of the service. `up` runs at the upgrade to that version, and `down` undoes it at a
 * rollback.
 */
export type Migrations<Types extends ServiceTypes> = Readonly<
  Record<
    number,
    {
      readonly up: Passes<Types>;
      readonly down?: Passes<Types> | undefined;
      /**
       * Required for each table with a handler `changed` that the steps write to. `"run"` calls that handler after each row.
       * Choose `"skip"` if what it keeps is right already.
       */
      readonly changed?: { readonly [Name in keyof Types["tables"]]?: "skip" | "run" } | undefined;
    }
  >
>;

/**
 * The steps of a migration. Each step is called with every row of its table, one table after the other. No other call
 * runs meanwhile. If the table's fields change, the step puts each new row with all new fields, or deletes it.
 */
export type Passes<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]?: (
    row: Types["tables"][Name]["row"],
    context: ServiceContext<Types> & WithTablesBefore<Types>,
  ) => Ignored;
};

export interface WithTablesBefore<Types extends ServiceTypes> {
  /** The tables of the previous version. They never change. */
  readonly before: ReadTables<Types>;
}

export interface EventHandlers<Types extends ServiceTypes> {
  /** Called when a session has begun. */
  sessionCreated?(session: SessionInfo, context: ServiceContext<Types>): Ignored;
  /** Called when a session has ended. */
  sessionEnded?(session: SessionInfo, reason: SessionEndReason, context: ServiceContext<Types>): Ignored;
  /**
   * Called before the migration steps of a change to `context.version`. A table that this version removes still has its
   * rows. If it throws, the old version stays active.
   */
  versionChanged?(from: number, context: ServiceContext<Types> & WithTablesBefore<Types>): Ignored;
}

/** A result that nothing reads. It must not be a promise, because handlers are synchronous. */
// biome-ignore lint/suspicious/noConfusingVoidType: `void` alone would accept an async function.
export type Ignored = void | boolean | number | (object & { readonly then?: never });

/** What a handler can read and change. It works only during the handler's call. */
export interface ServiceContext<Types extends ServiceTypes>
  extends Pick<ApplyContext, "id" | "index" | "version" | "atUnixMs"> {
  readonly tables: Tables<Types>;
  readonly timers: {
    readonly [Name in keyof Types["timers"]]: Timer<Types["timers"][Name]> & RepeatingTimer<Types["timers"][Name]>;
  };
  /** Adds, cancels and retries jobs. */
  readonly jobs: ServiceWork<Types["work"][keyof Types["work"]]["ask"]>;
  /** The same object as `jobs`. */
  readonly work: ServiceWork<Types["work"][keyof Types["work"]]["ask"]>;
  readonly random: Random;
  /** Returns another id like `id`, above all earlier ones. Use it when a call creates several rows. */
  readonly newId: () => number;
  /** Like `ApplyContext.send`. */
  send(sessionId: string, request: Types["serverRequest"]): boolean;
}

export interface WithCallVersion {
  /**
   * The version of the schema in which the command, the query or the job's result has arrived. Fields that this version
   * lacks have their defaults, which the sender did not choose.
   */
  readonly callVersion: number;
}

export interface WithSession {
  /** The session that has sent the command or the result. */
  readonly session: SessionInfo;
}

export interface ServiceCommandContext<Types extends ServiceTypes>
  extends ServiceContext<Types>,
    WithSession,
    WithCallVersion {}

export interface ServiceWorkContext<Types extends ServiceTypes> extends ServiceContext<Types> {
  readonly workId: WorkId;
  /** The number of the attempt that has ended, from 1. */
  readonly attempt: number;
}

/** A query has no clock, because nothing could tell a watch when to run it again. */
export interface ServiceQueryContext<Types extends ServiceTypes> extends WithCallVersion {
  readonly tables: ReadTables<Types>;
  /** The session that asks. If a watched query reads this property, its answer is shared with no other session. */
  readonly session: SessionInfo;
}

/** The timers of one type. Each key has at most one. */
export interface Timer<Key> {
  /** Sets the timer of a key, or moves it. It fires in the first later entry whose time is at least `atUnixMs`. */
  set(key: Key, atUnixMs: number): void;
  /** Returns false if the key has no timer. */
  cancel(key: Key): boolean;
}

export interface ServiceWork<Job> extends OrderedWork<Job> {
  /**
   * Adds a job for workers. `options` override those of its handler. Throws `RangeError` if too many jobs are
   * unfinished.
   */
  add(job: Job, options?: WorkOptions & JobKeyOption): WorkId;
  /**
   * Ends a job without `done` or `failed`. Returns false if there is no such job. With `unlessStarted` it also returns false, and
   * changes nothing, if a worker may have started the job.
   */
  cancel(workId: WorkId, options?: { readonly unlessStarted?: boolean | undefined }): boolean;
}
