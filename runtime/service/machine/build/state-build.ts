import { RAISE_DISK } from "../../../protocol/replicated/limits.ts";
import { limitsOf } from "../../../protocol/replicated/logged-limits.ts";
import type { BuildChecks, BuildInput, BuildProgress, StateBuild } from "../../../protocol/replicated/migrator.ts";
import type { MigrationStep } from "../../../protocol/replicated/system-port.ts";
import { existsIn, type ServiceDefinition } from "../definition.ts";
import { undoProblems } from "../old-formats/batches/undo-checks.ts";
import { rowsLeftIn } from "../old-formats/former-events.ts";
import { changeProblems } from "../system/change-checks.ts";
import type { Database } from "../tables/database.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { Findings } from "../upgrades/findings.ts";
import { KeyChecks } from "../upgrades/key-checks.ts";
import { fieldsLost } from "../upgrades/lost-fields.ts";
import { checkFit, checkRounding } from "../upgrades/row-checks.ts";
import type { RowTarget } from "../upgrades/row-fit.ts";
import { checkQueuedJobs, storedMessageProblems } from "../upgrades/stored-message-checks.ts";
import { CarriedRows } from "./carried-rows.ts";
import { converts } from "./plan.ts";
import { lossesOf, repeatProblems } from "./second-build.ts";
import type { SlicedTask } from "./sliced-task.ts";
import { BuildSpace } from "./space.ts";
import { TableBuild } from "./table-build.ts";

type Problems = readonly string[];

/** The build of a version on one member. On the leader it also checks that the result fits, and that nothing is lost. */
export class ServiceBuild implements StateBuild {
  readonly task: SlicedTask<Problems> = this.#run();
  readonly #present: Transactions;
  readonly #input: BuildInput;
  readonly #refusesUnreleasedRemovals: boolean;
  #tables: TableBuild | undefined;
  #totalRows = 0;

  constructor(present: Transactions, input: BuildInput, refusesUnreleasedRemovals: boolean) {
    this.#present = present;
    this.#input = input;
    this.#refusesUnreleasedRemovals = refusesUnreleasedRemovals;
  }

  get steps(): readonly MigrationStep[] {
    return this.#tables?.steps ?? [];
  }

  get progress(): BuildProgress {
    return { doneRows: Math.min(this.#tables?.doneRows ?? 0, this.#totalRows), totalRows: this.#totalRows };
  }

  activate(): void {
    this.#tables?.draft.activate();
  }

  release(): void {
    this.#tables?.draft.release();
  }

  *#run(): SlicedTask<Problems> {
    const { code, database } = this.#present;
    const { from, to, context, checks } = this.#input;
    if (checks?.mode === "Undo") return yield* undoProblems(this.#present, this.#input, checks);
    const obstacles = checks === undefined ? [] : this.#obstacles(checks);
    if (obstacles.length > 0) return obstacles;
    yield;
    const tables = new TableBuild(code, database, from, to, context);
    this.#tables = tables;
    this.#totalRows = tables.totalRows;
    if (checks !== undefined) return yield* this.#runChecked(tables, checks);
    yield* tables.run();
    yield* tables.complete();
    return [];
  }

  #obstacles({ acceptsLoss }: BuildChecks): Problems {
    const { code, database } = this.#present;
    const { from, to } = this.#input;
    const target = { from: code.schemaVersionOf(from), version: code.schemaVersionOf(to), acceptsLoss };
    const removals = this.#refusesUnreleasedRemovals ? unreleasedRemovals(code.definition, database, target) : [];
    return [...changeProblems(this.#present, from, to), ...removals];
  }

  *#runChecked(tables: TableBuild, checks: BuildChecks): SlicedTask<Problems> {
    const { code, database: present } = this.#present;
    const { from, to, trialContext } = this.#input;
    const { draft } = tables;
    const triesUpgrade = to < from && !checks.acceptsLoss;
    const repeats = to > from && checks.isTrial;
    const space = new BuildSpace(present, checks, () => this.progress);
    const lack = space.problemOf(tables.rebuilt, triesUpgrade || repeats ? 2 : 1);
    if (lack !== undefined) return [lack];
    space.watch(draft);
    const findings = new Findings();
    if (to > from && !checks.acceptsLoss) yield* checkRounding(present, code.schemaVersionOf(to), findings);
    const carried = to > from && !checks.acceptsLoss ? new CarriedRows(code, draft.database, from, to) : undefined;
    yield* tables.run(carried);
    const problems = [
      ...(carried?.problems() ?? []),
      ...findings.texts,
      ...(yield* this.#rowProblems(tables, checks)),
      ...(yield* this.#messageProblems(tables, checks)),
    ];
    const first = { code, present, draft, from, to };
    if (triesUpgrade) problems.push(...(yield* lossesOf(first, trialContext(), space.watch)));
    if (repeats && problems.length === 0) problems.push(...(yield* repeatProblems(first, trialContext(), space.watch)));
    if (problems.length === 0) yield* tables.complete();
    return problems;
  }

  /** The rows that the background will rewrite must fit the new version, and all rows the limit. */
  *#rowProblems(
    { draft: { database } }: TableBuild,
    { tablesBytesMax, acceptsLoss }: BuildChecks,
  ): SlicedTask<Problems> {
    const { code, database: present } = this.#present;
    const { from, to, context } = this.#input;
    const target = { from: code.schemaVersionOf(from), version: code.schemaVersionOf(to), acceptsLoss };
    const findings = new Findings();
    let bytes = database.sums.bytes;
    for (const table of database.stored) {
      if (existsIn(target.version, table.definition)) bytes += yield* checkFit(database, table, target, findings);
      else bytes -= table.bytes;
    }
    if (bytes <= Math.max(tablesBytesMax, present.sums.bytes)) return findings.texts;
    const followsDisk = Reflect.get(limitsOf(context), "tablesFollowDisk") !== undefined;
    const advice = followsDisk ? RAISE_DISK : `raise limits.tablesBytesMax (${tablesBytesMax})`;
    return [...findings.texts, `the tables would grow to ${bytes} bytes: ${advice}`];
  }

  /** The code that runs next must be able to read all jobs, timers and stored answers. */
  *#messageProblems({ draft }: TableBuild, { acceptsLoss, kept, logFormat }: BuildChecks): SlicedTask<Problems> {
    const { code, database: present } = this.#present;
    const { from, to, context } = this.#input;
    const [before, version] = [code.schemaVersionOf(from), code.schemaVersionOf(to)];
    const rollback = version < before ? { version, acceptsLoss } : undefined;
    const isConverted = converts(code.definition, before, version);
    const change = { rollback, acceptsLoss, isUpgrade: to > from, isConverted, context };
    const stored = { system: draft.database.system, storedCatalog: present.storedCatalog };
    const findings = new Findings();
    yield* checkQueuedJobs(code, stored, findings, change);
    const keys = new KeyChecks(code, kept, rollback);
    yield* keys.scan();
    return [
      ...rowsLeftIn(draft.database, logFormat, to),
      ...storedMessageProblems(code, kept, stored, findings, change),
      ...keys.problems(),
    ];
  }
}

/**
 * Lists what an upgrade to the newest version, a draft, would remove from tables that have rows. Only `hawser release` asks
 * whether a removal is meant, so nobody has agreed to these.
 */
function unreleasedRemovals(
  definition: ServiceDefinition,
  database: Database,
  { from, version, acceptsLoss }: RowTarget,
): readonly string[] {
  const released = definition.versions.at(-2);
  if (acceptsLoss || released === undefined || from > released || version <= released) return [];
  const removed = database.stored.flatMap(({ definition: table, bytes }) => {
    if (bytes === 0 || !existsIn(released, table)) return [];
    if (!existsIn(version, table)) return [`the table ${table.name}`];
    return fieldsLost(definition, table, version, [released]).map((field) => `values of ${table.name}.${field}`);
  });
  if (removed.length === 0) return [];
  return [
    `a change that is not released would remove ${removed.join(", ")}: take it back, or run hawser release and generate the code again`,
  ];
}
