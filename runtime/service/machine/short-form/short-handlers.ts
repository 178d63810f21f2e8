/** The types of a service in the short form. Its generated `server.ts` uses them. */

import type { Removals } from "../../../wire/json/converted-values.ts";
import type { WithBudgets } from "../calls/budget-types.ts";
import type { ConversionPlan } from "../conversions/plan.ts";
import type { FlowTypes, ServiceTypes } from "../definition.ts";
import type {
  AccessHandlers,
  ChangeHandlers,
  EventHandlers,
  IfCaller,
  Ignored,
  JobHandler,
  ServiceCommandContext,
  ServiceContext,
  ServiceQueryContext,
  TimerSection,
  WithCaller,
} from "../handlers.ts";
import type { Service } from "../service.ts";
import type { ReadTables, Tables } from "../tables/table-types.ts";

/** The types of a service in its current release. The generated `server.ts` has them as `Types`. */
export interface ShortTypes extends ServiceTypes {
  readonly commands: Readonly<Record<string, ShortFlowTypes>>;
  readonly queries: Readonly<Record<string, ShortFlowTypes>>;
  /** The names of the commands, queries and jobs that only older releases have. */
  readonly removedCalls: string;
  readonly migrations: Readonly<Record<string, MigrationTypes>>;
  /** The tables of the previous release. */
  readonly tablesBefore: ServiceTypes["tables"];
  /** The codec of the generated client. */
  readonly codec: object;
}

export interface ShortFlowTypes extends FlowTypes {
  /** What the handler may return. */
  readonly returned: unknown;
}

export interface MigrationTypes {
  /**
   * A row in the release before the migration, and in the migration's own release. The type is `never` if that release lacks
   * the table.
   */
  readonly before: object;
  readonly after: object;
  /** What `up` may return, besides `null`. */
  readonly returned: unknown;
  /** The tables that the migration has, and the current handlers lack. */
  readonly removedTables: ServiceTypes["tables"];
  /** The tables of those two releases. */
  readonly tablesBefore: ServiceTypes["tables"];
  readonly tablesAfter: ServiceTypes["tables"];
}

/**
 * The behaviour of a service. Handlers keep all state in tables, and are synchronous and deterministic: no clock, no
 * randomness, no I/O. A handler that throws or refuses changes nothing. The handler of a removed call may stay, for old
 * clients.
 */
export type ShortHandlers<Types extends ShortTypes> = Group<
  "commands",
  {
    readonly [Name in keyof Types["commands"]]: (
      args: Types["commands"][Name]["ask"],
      context: ServiceCommandContext<Types> & WithCaller<Types>,
    ) => Types["commands"][Name]["returned"];
  },
  Types["removedCalls"]
> &
  Group<
    "queries",
    {
      readonly [Name in keyof Types["queries"]]: (
        args: Types["queries"][Name]["ask"],
        context: ServiceQueryContext<Types> & WithCaller<Types>,
      ) => Types["queries"][Name]["returned"];
    },
    Types["removedCalls"]
  > &
  Group<
    "jobs",
    {
      readonly [Name in keyof Types["work"]]: JobHandler<Types, Types["work"][Name]>;
    },
    Types["removedCalls"]
  > &
  Group<"migrations", { readonly [Name in keyof Types["migrations"]]: Migration<Types, Types["migrations"][Name]> }> &
  TimerSection<Types> &
  WithBudgets<Types> &
  Omit<EventHandlers<Types>, "versionChanged"> & {
    /** Like `EventHandlers.versionChanged`. */
    versionChanged?(
      from: number,
      context: ServiceContext<Types> & WithRemovedTables<Types> & WithBefore<Types["tablesBefore"]>,
    ): Ignored;
    readonly changed?: ChangeHandlers<Types>;
  } & IfCaller<
    Types,
    Omit<AccessHandlers<Types>, "allow"> & Group<"allow", AccessHandlers<Types>["allow"], Types["removedCalls"]>
  >;

/** `versionChanged` can read the tables that its release removes, and fill them again in a rollback. */
type WithRemovedTables<Types> = Types extends {
  readonly removedTables: infer Removed extends ShortTypes["tables"];
}
  ? { readonly tables: Tables<Omit<ShortTypes, "tables"> & { tables: Removed }> }
  : unknown;

export interface WithBefore<Before extends ServiceTypes["tables"]> {
  /** The tables as they were when the upgrade or the rollback began. They never change. */
  readonly before: ReadTables<Omit<ShortTypes, "tables"> & { tables: Before }>;
}

/**
 * The row that a migration returns. It must name each field of `Given`, even if that is optional, so that a forgotten or misspelt
 * one does not compile. It may leave out those of `Unfilled`, which are new too, but not among its `fills`.
 */
export type MigratedRow<Row, Given extends keyof Row, Unfilled extends keyof Row = never> = Omit<
  Row,
  Given | Unfilled
> & {
  // The intersection keeps the mapped type from copying the `?`, and the value may still be `undefined`.
  readonly [Field in Given & string]: Row[Field];
} & Partial<Pick<Row, Unfilled>>;

/** A section of the handlers. It may be left out if all its members are `Optional`. */
export type Group<Name extends string, Members, Optional extends string = never> = [keyof Members] extends [never]
  ? { readonly [Key in Name]?: Record<string, never> }
  : [Extract<keyof Members, Optional>] extends [never]
    ? { readonly [Key in Name]: Members }
    : [Exclude<keyof Members, Optional>] extends [never]
      ? { readonly [Key in Name]?: Partial<Members> }
      : { readonly [Key in Name]: Omit<Members, Optional> & Partial<Pick<Members, Extract<keyof Members, Optional>>> };

/** A plain function is the same as `{ up }`. A rollback needs `down`, which undoes it. */
export type Migration<Types extends ShortTypes, Rows extends MigrationTypes> =
  | MigrationStep<Types, Rows, Rows["before"], Rows["returned"]>
  | {
      readonly up?: MigrationStep<Types, Rows, Rows["before"], Rows["returned"]>;
      // biome-ignore lint/suspicious/noConfusingVoidType: `undefined` would not accept a function without `return`.
      readonly down?: MigrationStep<Types, Rows, Rows["after"], Rows["before"] | void, Rows["tablesAfter"]>;
      /**
       * Whether the handler `changed` of a table is called for the migrations of this release. Choose `"skip"` if the rows
       * that it keeps are right already. With `"run"` it reads fallbacks in the rows of the previous release.
       */
      readonly changed?: { readonly [Table in keyof Types["tables"]]?: "skip" | "run" };
    };

/**
 * Called with each row of its table. It returns the new row, or `null` to delete it. An `up` may return nothing only if its table is
 * removed, or if it has no field to give and its release removes no stored field or table.
 */
export type MigrationStep<
  Types extends ShortTypes,
  Rows extends MigrationTypes,
  From,
  To,
  Before extends ServiceTypes["tables"] = Rows["tablesBefore"],
> = (
  row: From,
  context: ServiceContext<Types> & {
    readonly tables: Tables<Omit<ShortTypes, "tables"> & { tables: Rows["removedTables"] }>;
  } & WithBefore<Before>,
) => To | null;

export interface ShortServiceOptions {
  /**
   * `"at-start"` (default): a server activates its release when it starts. `"manual"`: the server can also run the
   * previous release, and `hawser upgrade` switches between the two. Use that for an upgrade without downtime.
   */
  readonly upgrade?: "at-start" | "manual" | undefined;
}

export interface ShortService<Types extends ShortTypes> extends Service<Types> {
  /** The codec that `testService` gives its sessions. */
  readonly clientCodec: Types["codec"];
}

/** What the generator knows of a service's history, besides its definition. */
export interface ShortForm {
  readonly codec: object;
  /** The name of the answer, for each command and query that has only one. */
  readonly soleAnswers: Readonly<Record<string, string>>;
  /** The release that has removed each call. */
  readonly removedCalls: Readonly<Record<string, number>>;
  readonly migrations: readonly {
    readonly name: string;
    readonly table: string;
    readonly since: number;
    /** Its release removes a table or a field that it may read. */
    readonly replacesData?: boolean;
    readonly isDropped?: boolean;
    /** The tables and the `table.field` that it fills. If absent, it may fill all that its release adds. */
    readonly fills?: readonly string[];
  }[];
  /** The first release that hawser 0.5.0 or later has made. Before format 6, earlier ones had fewer refusals and digests. */
  readonly guardedSince?: number;
  /** This code cannot run beside that of the previous release. */
  readonly isExclusive?: boolean;
  /** Like `isExclusive`, for a log before format 6 that was written without an edition. */
  readonly wasExclusiveWithoutEdition?: boolean;
  /** The tables whose rows can have a value that a release replaces. */
  readonly replacedRows: readonly { readonly table: string; readonly since: number }[];
  readonly removals?: Removals;
  readonly conversions?: ConversionPlan;
}
