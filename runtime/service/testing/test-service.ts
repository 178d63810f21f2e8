import type { Action } from "../../../generated/tables/messages.ts";
import type { BytesCodec, ClientCodec } from "../../client/codec.ts";
import { isVersion } from "../../protocol/replicated/machine-versions.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { AdminCommand, JobSummary, TimerSummary } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys, describe } from "../../shared/shell/check-options.ts";
import type { ServiceTypes } from "../machine/definition.ts";
import type { Service } from "../machine/service.ts";
import type { ShortService, ShortTypes } from "../machine/short-form/short-handlers.ts";
import type { ReadTables } from "../machine/tables/table-types.ts";
import { type Replay, type ReplayOptions, replayed } from "./replay.ts";
import type { TestLog } from "./test-log.ts";
import { beginTest, type TestMachine, type TestMachineOptions, type TestSessionOptions } from "./test-machine.ts";
import type { TestSession, WithTakeJob } from "./test-session.ts";
import { testTables } from "./test-tables.ts";

/** Options of `testService`. */
export interface TestServiceOptions<Types extends ServiceTypes, Codec extends ClientCodec = BytesCodec>
  extends Omit<TestMachineOptions<Codec>, "rows"> {
  /** Like the option of `testMachine`. A row of an older version lacks the newer fields. */
  readonly rows?:
    | { readonly [Name in keyof Types["tables"]]?: readonly Partial<Types["tables"][Name]["row"]>[] }
    | undefined;
}

/** The row types of a short-form service in its earlier releases, by release and table. */
export type OlderRows<Types> = Types extends { readonly olderRows?: infer Rows } ? NonNullable<Rows> : never;

/** A service under test: a state machine whose rows, jobs and timers the test can see and change. */
export interface TestService<Types extends ServiceTypes, Codec extends ClientCodec = BytesCodec>
  extends TestMachine<Codec> {
  session(
    options?: TestSessionOptions<Types["caller"]>,
  ): Promise<TestSession<Codec> & (Types extends { readonly codec: object } ? WithTakeJob<Codec> : unknown)>;
  /** The tables as a query sees them. They can be read during a migration too. */
  readonly tables: ReadTables<Types>;
  readonly operator: TestOperator<Types>;
  /** The current jobs, failed ones first. */
  jobs(selection?: { readonly onlyFailed?: boolean }): TestJob<Types>[];
  /** The current timers, failed ones first. */
  timers(selection?: { readonly onlyFailed?: boolean }): TimerSummary[];
}

/** A job with the types of its service. */
export interface TestJob<Types extends ServiceTypes> extends JobSummary {
  readonly piece: Types["work"][keyof Types["work"]]["ask"] | undefined;
  readonly result?: Types["work"][keyof Types["work"]]["answer"] | undefined;
}

/** One of `jobs()` or `timers()`, or an attempt of `takeWork`. */
export type JobOrTimer = { readonly workId: number } | { readonly name: string };

/**
 * Runs admin commands. Each resolves with whether it changed anything. A refused command rejects and changes nothing,
 * and the test can continue.
 */
export interface TestOperator<Types extends ServiceTypes> {
  /**
   * Adds or replaces a row. The handler `changed` sees it. `version` says which version of the service the values belong
   * to. It is needed while the table is half migrated, except for the row at which the migration has stopped.
   */
  put<Name extends keyof Types["tables"] & string>(
    table: Name,
    row: Types["tables"][Name]["row"],
    options?: { readonly version?: number | undefined },
  ): Promise<boolean>;
  delete<Name extends keyof Types["tables"] & string>(
    table: Name,
    ...key: Types["tables"][Name]["key"]
  ): Promise<boolean>;
  /**
   * Gives a failed job another attempt, or ends a pause. A handler that has thrown is called again in the next millisecond.
   * With `split`, a combined job that has failed is replaced by its parts instead.
   */
  retry(what: JobOrTimer | { readonly workId: number; readonly split: true }): Promise<boolean>;
  /** Cancels a job or a timer in any state, including a timer's repetition. */
  cancel(what: JobOrTimer): Promise<boolean>;
  /** Discards a failure. The job's ordered queue, or the timer's schedule, continues. */
  drop(what: JobOrTimer): Promise<boolean>;
}

/**
 * Like `testMachine`, for a function that returns a service. Resolves when the service has started: with its `rows`,
 * and after their migration if the code no longer has their version.
 *
 * @example
 * ```ts
 * const machine = await testService(warehouse);
 * const admin = await machine.session();
 * await admin.submit({ type: "Add", item: "apples", count: 5 });
 * await machine.advance(60_000);
 * console.log(machine.tables.shelves.get("apples"));
 * ```
 */
export async function testService<Types extends ShortTypes & { readonly codec: ClientCodec }>(
  make: () => ShortService<Types>,
  options?: Omit<TestServiceOptions<NoInfer<Types>>, "codec"> & { readonly codec?: undefined },
): Promise<TestService<Types, Types["codec"]>>;
/** With rows of an earlier release, which have that release's types. */
export async function testService<
  Types extends ShortTypes & { readonly codec: ClientCodec },
  Version extends keyof OlderRows<Types> & number,
>(
  make: () => ShortService<Types>,
  options: Omit<TestMachineOptions, "codec" | "rows" | "version"> & {
    readonly version: Version;
    readonly rows: NoInfer<{
      readonly [Name in keyof OlderRows<Types>[Version]]?: readonly OlderRows<Types>[Version][Name][];
    }>;
  },
): Promise<TestService<Types, Types["codec"]>>;
/** For a service in the long form, or with another `codec` than its own. */
export async function testService<Types extends ServiceTypes, const Codec extends ClientCodec = BytesCodec>(
  make: () => Service<Types>,
  options?: TestServiceOptions<NoInfer<Types>, Codec>,
): Promise<TestService<Types, Codec>>;
export async function testService<Types extends ServiceTypes, const Codec extends ClientCodec = BytesCodec>(
  make: () => Service<Types>,
  options: TestServiceOptions<NoInfer<Types>, Codec> = {},
): Promise<TestService<Types, Codec>> {
  const { machine, log, begun } = beginTest(make, options as TestMachineOptions<Codec>);
  await begun;
  return Object.assign(machine, servicePartsOf<Types>(log)) as TestService<Types, Codec>;
}

/**
 * Like `replay`, with the tables, jobs, timers and operator of `testService`.
 *
 * @example
 * ```ts
 * const machine = await replayService(warehouse, { backup: "shop.backup" });
 * console.log(machine.tables.shelves.size);
 * ```
 */
export async function replayService<Types extends ShortTypes & { readonly codec: ClientCodec }>(
  make: () => ShortService<Types>,
  options: ReplayOptions & { readonly codec?: undefined },
): Promise<TestService<Types, Types["codec"]> & Replay<Types["codec"]>>;
/** For a service in the long form, or with another `codec` than its own. */
export async function replayService<Types extends ServiceTypes, const Codec extends ClientCodec = BytesCodec>(
  make: () => Service<Types>,
  options: ReplayOptions<Codec>,
): Promise<TestService<Types, Codec> & Replay<Codec>>;
export async function replayService<Types extends ServiceTypes, const Codec extends ClientCodec = BytesCodec>(
  make: () => Service<Types>,
  options: ReplayOptions<Codec>,
): Promise<TestService<Types, Codec> & Replay<Codec>> {
  const { machine, log } = await replayed(make, options);
  return Object.assign(machine, servicePartsOf<Types>(log)) as never;
}

function servicePartsOf<Types extends ServiceTypes>(log: TestLog): Omit<TestService<Types>, keyof TestMachine> {
  const { stateMachine, replicated } = log.member;
  const migrator = migratorOf(stateMachine);
  if (migrator === undefined)
    throw new InvalidArgumentError("the function must return a service: use testMachine for other state machines");
  const inspect = () => migrator.inspect(replicated.scheduled);
  const checked = (selection: object) => {
    checkKeys(selection, ["onlyFailed"], "the selection");
    return selection;
  };
  const { definition } = stateMachine as Service;
  // The generated types describe the definition and the messages that its codecs decode.
  return {
    tables: testTables(definition.tables, inspect) as never,
    operator: operatorOf(log),
    jobs: (selection = {}) => [...inspect().jobs(checked(selection))] as TestJob<Types>[],
    timers: (selection = {}) => [...inspect().timers(checked(selection))],
  };
}

function operatorOf<Types extends ServiceTypes>(log: TestLog): TestOperator<Types> {
  const give = async (order: AdminCommand) => (await log.order(order)).changed > 0;
  const acting = (action: Action) => async (what: JobOrTimer) => {
    const { workId, name } = Object(what);
    if (typeof workId === "number") return give({ type: "ChangeJobs", action, workIds: [workId] });
    if (typeof name === "string") return give({ type: "ChangeTimers", action, names: [name] });
    throw new InvalidArgumentError(`the operator needs one of jobs() or timers(), not ${describe(what)}`);
  };
  return {
    async put(table, row, options = {}) {
      checkKeys(options, ["version"], "the options of put");
      const { version } = options;
      if (version !== undefined && !isVersion(version))
        throw new InvalidArgumentError(`version is ${describe(version)}, it must be a whole number from 1`);
      return give({
        type: "ChangeRows",
        table,
        changes: [{ put: row, version: version ?? "unknown" }],
        onlyNew: false,
      });
    },
    delete: (table, ...key) => give({ type: "ChangeRows", table, changes: [{ delete: key }], onlyNew: false }),
    retry: (what) => acting(Object(what).split === true ? "Split" : "Retry")(what),
    cancel: acting("Cancel"),
    drop: acting("Drop"),
  };
}
