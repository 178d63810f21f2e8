import { RAISE_DISK } from "../../protocol/replicated/limits.ts";
import { limitsOf } from "../../protocol/replicated/logged-limits.ts";
import type { DryRunInput, DryRunStage, VersionDryRun } from "../../protocol/replicated/migrator.ts";
import type { MigrationStep } from "../../protocol/replicated/system-port.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { existsIn } from "../definition.ts";
import { rowsLeftIn } from "../old-formats/former-events.ts";
import { changeProblems } from "../system/change-checks.ts";
import { migrationStepsOf } from "../system/migration-steps.ts";
import { StepDryRun } from "../system/step-dry-run.ts";
import type { Database } from "../tables/database.ts";
import { Transactions } from "../transactions/transactions.ts";
import { plansBetween } from "../unfilled/plans.ts";
import { CarriedRows } from "../upgrades/carried-rows.ts";
import { Findings, lineOfFault } from "../upgrades/findings.ts";
import { findStranded, type RowTarget } from "../upgrades/row-fit.ts";
import type { BackgroundChecks } from "./background-checks.ts";
import { changedGuard } from "./changed-guard.ts";
import { KeyChecks } from "./key-checks.ts";
import { fitJudge, RowChecks } from "./row-checks.ts";
import { queuedJobChecks, storedMessageProblems, type TriedChange } from "./stored-message-checks.ts";
import { tablesToCheck } from "./tables-to-check.ts";

/** Starts the dry run of an upgrade or a rollback. */
export async function tryChange(
  calls: Transactions,
  input: DryRunInput,
  target: RowTarget,
  checks: BackgroundChecks,
): Promise<VersionDryRun> {
  const { code, database } = calls;
  const { from, to, acceptsLoss } = input;
  const { version } = target;
  const obstacles = changeProblems(calls, from, to);
  if (obstacles.length > 0) return { steps: [], finish: () => obstacles };
  const migrationSteps = migrationStepsOf(code, from, to);
  const migrated = new Set(migrationSteps.map(({ table }) => table.name));
  const rewritten = database.stored.filter(
    ({ definition }) => existsIn(version, definition) && !migrated.has(definition.name),
  );
  const rollback = version < target.from ? { version, acceptsLoss } : undefined;
  const change = { rollback, acceptsLoss, isUpgrade: to > from };
  // The steps come first, because they may need more heap than there is.
  const steps =
    migrated.size > 0 ? await checks.scan(new StepDryRun(code, database, migrationSteps, input, target)) : undefined;
  const { heapProblem } = steps ?? {};
  if (heapProblem !== undefined) return { steps: [], finish: () => [heapProblem] };
  const { checked, uncheckedGrowth } = tablesToCheck(database, rewritten, target);
  const rows = await checks.scan(new RowChecks(database, checked, fitJudge(target)));
  const queued = await checks.scan(queuedJobChecks(code, database, change));
  const keys = await checks.scan(new KeyChecks(code, input.kept, rollback));
  return new ChangeDryRun({ calls, input, target, change, migrated, steps, rows, uncheckedGrowth, queued, keys });
}

interface Parts {
  readonly calls: Transactions;
  readonly input: DryRunInput;
  readonly target: RowTarget;
  readonly change: TriedChange;
  /** The names of the tables that have migration steps. */
  readonly migrated: ReadonlySet<string>;
  readonly steps: StepDryRun | undefined;
  readonly rows: RowChecks;
  readonly uncheckedGrowth: number;
  readonly queued: RowChecks;
  readonly keys: KeyChecks;
}

/** The verdict of a dry run. It calls `versionChanged` on a copy of the tables, because that handler may fix what the checks have found. */
class ChangeDryRun implements VersionDryRun {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get steps(): readonly MigrationStep[] {
    return this.#parts.steps?.steps ?? [];
  }

  finish(stage: DryRunStage): readonly string[] {
    const { calls, input, change, steps, rows, queued, keys } = this.#parts;
    const { from, context, kept } = stage;
    if (from !== input.from) return [`version ${from} was activated during the dry run`];
    const { problems: ofSteps = [], growth = 0 } = steps?.finish() ?? {};
    const copy = calls.database.copyForDryRun(input.heap);
    if (copy.unfilled !== undefined)
      copy.unfilled.listed = plansBetween(copy.definition.migrationPlans, from, input.to);
    try {
      rows.moveTo(copy);
      queued.moveTo(copy);
      const after = new Transactions(calls.code, copy);
      const findings = this.#callHandler(after, stage);
      const stored = { system: copy.system, storedCatalog: calls.database.storedCatalog };
      return [
        ...ofSteps,
        ...this.#rowProblems(copy, findings, growth, stage),
        ...rowsLeftIn(after, context, input.to),
        ...storedMessageProblems(calls.code, kept, stored, queued, { ...change, context }),
        ...keys.problems(kept.nowUnixMs),
      ];
    } finally {
      copy.release();
    }
  }

  #callHandler(calls: Transactions, { from, context, isRewriting }: DryRunStage): Findings {
    const { input, target, migrated } = this.#parts;
    const { database, code } = calls;
    const findings = new Findings();
    const change = { from: target.from, to: target.version, isRewriting };
    const carried = new CarriedRows(database, change, migrated, findings);
    try {
      calls.run(context, (own) => {
        database.skipChangedBetween(from, input.to);
        calls.call(code.functions.versionChanged, from, { ...own, tables: carried.tables });
        if (change.to < change.from) database.guard = changedGuard(database, target, migrated, findings);
      });
      database.dryRunMemory?.rethrow();
    } catch (cause) {
      const problem = database.dryRunMemory?.handlerProblem() ?? textOfThrown(cause) + lineOfFault(cause);
      throw new Error(`versionChanged throws${carried.place}: ${problem}`, { cause });
    }
    if (target.acceptsLoss) return new Findings();
    carried.check();
    return findings;
  }

  /** `stepGrowth`: the bytes that migration steps add to the tables of the new version. */
  #rowProblems(copy: Database, findings: Findings, stepGrowth: number, stage: DryRunStage): readonly string[] {
    const { calls, target, migrated, rows, uncheckedGrowth } = this.#parts;
    const { tablesBytesMax: bytesMax, context } = stage;
    rows.report(findings);
    let bytes = copy.sums.bytes + rows.growth + uncheckedGrowth + stepGrowth;
    for (const table of copy.stored) {
      if (existsIn(target.version, table.definition)) continue;
      bytes -= table.bytes;
      // The dry run of the steps knows which rows they leave.
      if (migrated.size === 0) findStranded(table, target.version, findings);
    }
    if (bytes <= Math.max(bytesMax, calls.database.sums.bytes)) return findings.texts;
    const followsDisk = Reflect.get(limitsOf(context), "tablesFollowDisk") !== undefined;
    const advice = followsDisk ? RAISE_DISK : `raise limits.tablesBytesMax (${bytesMax})`;
    return [...findings.texts, `the tables would grow to ${bytes} bytes: ${advice}`];
  }
}
