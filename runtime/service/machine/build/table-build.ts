import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { MigrationStep } from "../../../protocol/replicated/system-port.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { WireError } from "../../../wire/wire-error.ts";
import { existsIn } from "../definition.ts";
import type { BuildContext, Context, ServiceCode } from "../service-code.ts";
import type { Database, RowGuard } from "../tables/database.ts";
import { rowIn, type StoredTable } from "../tables/stored-table.ts";
import { Transactions } from "../transactions/transactions.ts";
import { lineOfFault } from "../upgrades/findings.ts";
import { reasonOfMisfit, rewrittenRow, storedRowName } from "../upgrades/row-fit.ts";
import { Draft } from "./draft.ts";
import { type BuildStep, converts, mustRewrite, type Stage, stagesOf } from "./plan.ts";
import { BATCH_ITEMS, type SlicedTask } from "./sliced-task.ts";
import { StepRun } from "./step-run.ts";
import { EarlierTables, notMigrated, tableInProgress, tablesBy } from "./step-tables.ts";

type AnyTable = Database["tables"][string];

/**
 * The function from the tables of one version to those of another. Upgrades, rollbacks, trials and tests all run it.
 *
 * `versionChanged` comes first, then the steps of each version, and then the conversions. It works on a draft, and throws at
 * the first problem, so its source never changes. It reads no clock and checks no size, so all members get the same result.
 */
export class TableBuild {
  readonly draft: Draft;
  readonly steps: MigrationStep[] = [];
  doneRows = 0;
  /** How many jobs without a key of their own the steps have added. */
  keylessJobCount = 0;
  readonly #code: ServiceCode;
  readonly #calls: Transactions;
  readonly #from: number;
  readonly #to: number;
  readonly #context: ApplyContext;
  readonly #stages: readonly Stage[];
  /** The tables that wait for their step, with its name. */
  readonly #awaited = new Map<string, string>();
  readonly #usedByVersionChanged = new Set<string>();
  #inProgress: { readonly name: string; readonly table: AnyTable } | undefined;
  #before: EarlierTables | undefined;

  constructor(code: ServiceCode, source: Database, from: number, to: number, context: ApplyContext) {
    this.draft = new Draft(source);
    this.#code = code;
    this.#calls = new Transactions(code, this.draft.database);
    this.#from = from;
    this.#to = to;
    this.#context = { ...context, version: to };
    this.#stages = stagesOf(code, from, to);
  }

  /** The tables that the build will fill anew. */
  get rebuilt(): readonly StoredTable[] {
    const steps = this.#stages.flatMap(({ steps }) => steps.filter(({ rebuilds }) => rebuilds));
    const hasStep = ({ definition }: StoredTable) => steps.some(({ table }) => table === definition);
    return this.draft.database.stored.filter((table) => hasStep(table) || this.#mustRewrite(table));
  }

  /** About how many rows the build will visit. */
  get totalRows(): number {
    const { database } = this.draft;
    const visited = this.#stages.flatMap(({ steps }) => steps.map(({ table }) => database.table(table.name)));
    const others = this.rebuilt.filter((table) => !visited.includes(table));
    return [...visited, ...others].reduce((sum, { rows }) => sum + rows.tree.size, 0);
  }

  /** `observer` sees what `versionChanged` reads and writes. */
  *run(observer?: RowGuard): SlicedTask {
    const { database } = this.draft;
    const { schemaVersionOf } = this.#code;
    const wasEmpty = database.sums.bytes === 0;
    if (this.#stages.some(({ steps }) => steps.length > 0)) this.#prepareNewTables();
    try {
      this.#freezeBefore(schemaVersionOf(this.#from));
      this.#observe(observer);
      this.#callVersionChanged();
      this.#observe(undefined);
      // Without rows, no step writes anything that `versionChanged` could have missed.
      if (wasEmpty) this.#usedByVersionChanged.clear();
      for (const [position, stage] of this.#stages.entries()) {
        if (position > 0) this.#freezeBefore(stage.from);
        yield* this.#runStage(stage);
      }
    } finally {
      this.#before?.release();
    }
    for (const table of database.stored) table.isFollowed = false;
    for (const table of database.stored) if (this.#mustRewrite(table)) yield* this.#rewrite(table);
  }

  /** Makes the draft ready to replace its source. This follows the leader's checks, which need the jobs as they were. */
  *complete(): SlicedTask {
    const { definition, schemaVersionOf } = this.#code;
    if (converts(definition, schemaVersionOf(this.#from), schemaVersionOf(this.#to))) yield* this.#convertJobs();
    yield* this.draft.settle();
  }

  /** On disk, the rows of a table with trees of its own are written once. All others are copied at the end. */
  #prepareNewTables(): void {
    const from = this.#code.schemaVersionOf(this.#from);
    for (const table of this.draft.database.stored)
      if (!existsIn(from, table.definition) && table.rows.tree.size === 0) this.draft.empty(table);
  }

  #freezeBefore(version: number): void {
    this.#before?.release();
    this.#before = new EarlierTables(this.draft.database, version);
  }

  #observe(observer: RowGuard | undefined): void {
    this.draft.database.guard = observer;
    this.#before?.observe(observer);
  }

  #callVersionChanged(): void {
    const { database } = this.draft;
    const { functions } = this.#code;
    this.#prepareFor(this.#stages);
    const tables = tablesBy(database, (name) => {
      this.#usedByVersionChanged.add(name);
      return this.#tableNamed(name);
    });
    try {
      this.draft.isInOneCall = true;
      this.#transact(this.#context, tables, (own) => this.#calls.call(functions.versionChanged, this.#from, own));
      this.draft.isInOneCall = false;
    } catch (cause) {
      throw new Error(`versionChanged throws: ${textOfThrown(cause)}${lineOfFault(cause)}`, { cause });
    }
  }

  *#runStage(stage: Stage): SlicedTask {
    const { database } = this.draft;
    const context = { ...this.#context, version: stage.active, id: this.#nextId() };
    this.#prepareFor([stage]);
    for (const step of stage.steps) {
      const tables = tablesBy(database, (name) => {
        this.#checkOrder(stage, step, name);
        return this.#tableNamed(name);
      });
      this.#checkOrder(stage, step, step.table.name);
      const run = new StepRun(this.draft, this.#calls, stage, step, this.#to > this.#from);
      const { name } = step.table;
      this.#awaited.delete(name);
      this.#inProgress = step.rebuilds ? { name, table: tableInProgress(database, run) } : undefined;
      if (!step.isImplicit) this.steps.push(run.counts);
      try {
        yield* this.#inBatches(run.rows(), context, tables, ([key, text], own) => run.call(key, text, own));
      } catch (error) {
        // A call that was interrupted has not named its row.
        throw this.#explained(stage, run.own === undefined ? error : run.failure(run.own.text, error));
      }
      this.#inProgress = undefined;
      this.keylessJobCount += run.keylessJobCount;
    }
  }

  /** The step of a skipped version runs with the newest handlers `changed` and types, but writes rows of its own version. */
  #explained({ active }: Stage, error: unknown): unknown {
    if (active >= this.#to || !(error instanceof Error)) return error;
    const { cause } = error;
    if (!(cause instanceof WireError) || cause.code !== "ERR_WIRE_NOT_IN_VERSION") return error;
    return new Error(`${error.message}: deploy version ${active} first`, { cause });
  }

  /** Each context has a stream of random values, which its id chooses. */
  #nextId(): number {
    let id = 0;
    this.#calls.run(this.#context, ({ newId }) => {
      id = newId();
    });
    return id;
  }

  #prepareFor(stages: readonly Stage[]): void {
    const { changed } = this.#code.handlers;
    this.#awaited.clear();
    for (const { rebuilds, table, name } of stages.flatMap(({ steps }) => steps))
      if (rebuilds) this.#awaited.set(table.name, name);
    for (const table of this.draft.database.stored) {
      const { name } = table.definition;
      table.isFollowed = changed?.[name] !== undefined && stages.every((stage) => stage.changed[name] !== "skip");
    }
  }

  #tableNamed(name: string): AnyTable {
    const { database } = this.draft;
    if (name === this.#inProgress?.name) return this.#inProgress.table;
    const step = this.#awaited.get(name);
    if (step !== undefined) throw notMigrated(database, name, step);
    return database.tables[name] as AnyTable;
  }

  /** `versionChanged` runs once, before all steps, and writes rows of the last version. The step of a skipped one would cut them down. */
  #checkOrder({ active }: Stage, step: BuildStep, table: string): void {
    if (active === this.#to || !this.#usedByVersionChanged.has(table)) return;
    const problem = `versionChanged uses ${table}, and would run before ${step.name}: deploy version ${active} first`;
    throw this.draft.database.failCall(new Error(problem));
  }

  #mustRewrite({ definition: table, versions }: StoredTable): boolean {
    const { definition, schemaVersionOf } = this.#code;
    const to = schemaVersionOf(this.#to);
    return existsIn(to, table) && [...versions.counts.keys()].some((one) => mustRewrite(definition, table, one, to));
  }

  *#rewrite(table: StoredTable): SlicedTask {
    const { database } = this.draft;
    const version = this.#code.schemaVersionOf(this.#to);
    yield* this.#inBatches(this.draft.empty(table), this.#context, database.tables, ([, text]) => {
      try {
        const stored = table.decodeStored(text);
        this.draft.uncount(table, text, rowIn(stored.message));
        database.put(table, rewrittenRow(table, stored, version));
      } catch (cause) {
        const problem = reasonOfMisfit(cause, this.#to < this.#from);
        const row = storedRowName(table, text);
        database.forgetClosed();
        throw new Error(`${row} does not fit version ${version} of the schema: ${problem}`, { cause });
      }
    });
  }

  /** The replicated state converts the other jobs, at the entry. */
  *#convertJobs(): SlicedTask {
    const { database } = this.draft;
    const { jobs, tables } = this.#calls.system;
    for (const { stored: table } of [tables.jobParts, tables.queued, tables.failedJobs, tables.handledJobs]) {
      yield* this.#inBatches(table.rows.tree.walk(), this.#context, database.tables, ([, text]) =>
        database.put(table, jobs.reword(table.decode(text) as { readonly piece: Uint8Array })),
      );
    }
  }

  /** A batch is one transaction, only because that is faster. Nothing that a handler sees depends on it. */
  *#inBatches<Item>(
    items: Iterable<Item>,
    context: ApplyContext,
    tables: Database["tables"],
    visit: (item: Item, own: BuildContext) => void,
  ): SlicedTask {
    const left = Iterator.from(items);
    try {
      for (let next = left.next(); next.done !== true; yield) {
        this.#transact(context, tables, (own) => {
          for (let count = 0; count < BATCH_ITEMS && next.done !== true; count++, next = left.next()) {
            visit(next.value, own);
            this.draft.database.keepChanges();
            this.doneRows += 1;
          }
        });
      }
    } finally {
      left.return?.();
    }
  }

  #transact(context: ApplyContext, tables: Database["tables"], body: (own: BuildContext) => void): void {
    const before = this.#before as EarlierTables;
    before.during(() =>
      this.#calls.run(context, (plain) => {
        const own = { ...plain, tables: tables as Context["tables"], before: before.tables as Context["tables"] };
        this.#calls.runner.batch(() => body(own));
        this.#calls.followChanges(own);
      }),
    );
  }
}
