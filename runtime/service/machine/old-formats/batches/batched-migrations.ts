import type { Step } from "../../../../../generated/tables/messages.ts";
import { limitsOf } from "../../../../protocol/replicated/logged-limits.ts";
import type { ApplyContext } from "../../../../protocol/replicated/state-machine.ts";
import { systemCallsOf, type WithSystemCalls } from "../../../../protocol/replicated/system-calls.ts";
import { existsIn, type TableDefinition } from "../../definition.ts";
import type { Context } from "../../service-code.ts";
import { migrationStepsOf, type StepDefinition } from "../../system/migration-steps.ts";
import {
  type Budget,
  lastKey,
  type Migration,
  type RewriteParts,
  RowRewrite,
  stepsFrom,
  type TableStep,
} from "../../system/row-rewrite.ts";
import type { RowVersions } from "../../tables/database.ts";
import type { TreeKey } from "../../tables/keys.ts";
import { bytesOf } from "../../tables/row-text.ts";
import type { StoredTable } from "../../tables/stored-table.ts";
import { predates } from "../former-rules.ts";
import { losesFields, rowVersionsAt, type StepPosition, stepAhead } from "./migrated-rows.ts";
import { runStep } from "./run-step.ts";
import { UndoLog } from "./undo-log.ts";
import type { Waiting } from "./waiting-events.ts";

/** Calls the handler of an event that has waited. */
type Resume = (waiting: Waiting, context: ApplyContext) => void;

interface AnyStep extends TableStep {
  readonly migrationStep?: StepDefinition;
}

/**
 * Before format 6 of the log, `versionChanged` and the migration steps ran in batches too, ahead of the rewrite. This class
 * replays such a migration, and finishes or cancels one that 0.5.0 has begun.
 *
 * If all members supported it, the leader made a migration with steps an ordered one. Events that need a locked table then
 * wait and run after the steps, and an undo log lets an operator cancel the steps. Otherwise the rules of 0.2.0 apply.
 */
export class BatchedMigrations extends RowRewrite {
  readonly undoLog: UndoLog;
  readonly #resume: Resume;
  /** Whether the last batch has ended before a step, only so that the handlers `changed` run first. */
  #continues = false;

  constructor(parts: RewriteParts, resume: Resume) {
    super(parts);
    this.undoLog = new UndoLog(parts.calls, parts.tables, parts.failures.waiting);
    this.#resume = resume;
  }

  /** Whether the current migration still has handlers to run. */
  get isPassing(): boolean {
    return HANDLER_PHASES.has(this.present?.step.type);
  }

  /** The version to which the current migration can be cancelled; `undefined` if it cannot be cancelled. */
  get undoesTo(): number | undefined {
    return this.isPassing && this.present?.isOrdered ? this.present.from : undefined;
  }

  /** The current migration, if this code lacks the step that it has reached. */
  get unknown(): Migration | undefined {
    const migration = this.present;
    if (migration === undefined) return undefined;
    const isTooNew = this.isPassing && migration.from > this.parts.calls.code.version;
    return isTooNew || this.#stepsLeft(migration) === undefined ? migration : undefined;
  }

  /** Whether a migration step will still be called with the row that has this key. */
  isAhead(table: StoredTable, key: TreeKey): boolean {
    return this.stepAhead(table, key) !== undefined;
  }

  /** The next migration step that will be called with the row that has this key. */
  stepAhead(table: StoredTable, key: TreeKey): StepDefinition | undefined {
    const place = this.#placeOf(this.present);
    return place && stepAhead(place, table.definition, key);
  }

  /** Chooses row versions for writes that do not come from a migration step; `undefined` if no step is left. */
  rowVersions(migration: Migration | undefined = this.present): RowVersions | undefined {
    const place = this.#placeOf(migration);
    return place && rowVersionsAt(this.parts.calls.code.definition, place);
  }

  begin(from: number, context: ApplyContext & Partial<WithSystemCalls>): void {
    const { code, database } = this.parts.calls;
    const to = context.version;
    if (context.migrationMode === "Undo" && this.undoesTo === to) {
      this.attempt({ ...(this.present as Migration), from, to, step: { type: "Undo" }, after: undefined }, context);
      return;
    }
    // The previous migration may have been interrupted while it deleted its undo log.
    this.undoLog.clear(context);
    const migrationSteps = migrationStepsOf(code, from, to);
    const [before, after] = [code.schemaVersionOf(from), code.schemaVersionOf(to)];
    const isClosed = (table: TableDefinition) =>
      existsIn(before, table) !== existsIn(after, table) ||
      // Any migration step may read a field that a command would drop.
      migrationSteps.some(
        (migrationStep) => migrationStep.table === table || losesFields(code.definition, table, before, after),
      );
    const closed = database.stored.flatMap(({ definition }) => (isClosed(definition) ? [definition.tag] : []));
    const isOrdered = context.migrationMode === undefined ? undefined : true;
    this.attempt({ from, to, step: { type: "Begin" }, after: undefined, closed, isOrdered }, context);
  }

  override goOn(context: ApplyContext): boolean {
    const migration = this.present;
    if (migration === undefined) return false;
    if (migration.step.type === "Resume") this.#resumeEvents(migration.step.waitingCount, context);
    this.attempt(migration, context);
    return true;
  }

  /**
   * Ends a transaction that may use locked tables: `follow` calls the `changed` handlers. A batch, or an operator's
   * repair of a locked table, goes into the undo log and locks every table that it has written. So no command sees a
   * sum that `changed` has updated for only half of the rows.
   */
  endTransaction(follow: () => void): void {
    const { database } = this.parts.calls;
    const { undoLog } = this;
    const written = () => [...database.replacedRows().keys()];
    const isRecorded =
      this.undoesTo !== undefined && (undoLog.isRecording || written().some(({ isClosed }) => isClosed));
    undoLog.isRecording = false;
    if (!isRecorded) {
      follow();
      return;
    }
    undoLog.recordRows(follow);
    const migration = this.present as Migration;
    const closed = new Set([...migration.closed, ...written().map(({ definition }) => definition.tag)]);
    const cancelledJobs = (migration.cancelledJobs ?? 0) + undoLog.cancelledJobs;
    this.parts.tables.migration.put({ ...migration, closed: [...closed], cancelledJobs });
    this.closeTables();
  }

  /**
   * Runs a batch of the waiting events, each as a separate call. `waitingCount`: how many the previous batch has left.
   */
  #resumeEvents(waitingCount: number, context: ApplyContext): void {
    const { database, code } = this.parts.calls;
    const { waiting } = this.parts.failures;
    const system = systemCallsOf(context);
    const schemaVersion = code.schemaVersionOf(context.version);
    for (const table of database.stored) table.isClosed &&= !existsIn(schemaVersion, table.definition);
    // A batch also covers the events that have arrived meanwhile, so the queue shrinks under any load.
    let count = limitsOf(context).rowsRewrittenPerEntryMax + Math.max(0, this.parts.tables.waiting.size - waitingCount);
    waiting.isResuming = true;
    try {
      for (
        let next = this.parts.tables.waiting.first();
        next && count > 0;
        next = this.parts.tables.waiting.first(), count--
      ) {
        const { at, position } = next;
        this.parts.calls.run(context, () => this.parts.tables.waiting.delete(at, position));
        this.#resume(next, { ...context, id: system.nextId() });
        // A later handler that throws would otherwise discard the timers and jobs of this one.
        system.commitChanges();
      }
    } finally {
      waiting.isResuming = false;
      this.closeTables();
    }
  }

  protected override attempt(migration: Migration, context: ApplyContext): void {
    const { undoLog } = this;
    const budget = { rowsLeft: limitsOf(context).rowsRewrittenPerEntryMax };
    for (let next = migration; ; next = this.present as Migration) {
      this.#continues = false;
      undoLog.isRecording = next.isOrdered === true && HANDLER_PHASES.has(next.step.type);
      const hasPassed = this.attemptBatch(next, context, budget);
      undoLog.isRecording = false;
      undoLog.cancelledJobs = 0;
      if (!hasPassed || !this.#continues) return;
      // A later batch that throws would otherwise discard the timers and jobs of this one.
      systemCallsOf(context).commitChanges();
    }
  }

  protected override advance(migration: Migration, own: Context, budget: Budget): Migration | undefined {
    const { calls, tables } = this.parts;
    const { database, code } = calls;
    if (REWRITE_PHASES.has(migration.step.type) && tables.waiting.size === 0)
      return super.advance(migration, own, budget);
    // This code has stored the step itself, or has checked it with `unknown` when it restored the snapshot.
    const steps = this.#stepsLeft(migration) as readonly AnyStep[];
    const closed = new Set(migration.closed);
    const close = (table: StoredTable) => void closed.add(table.definition.tag);
    const next = (step: Step, after?: Uint8Array): Migration => ({ ...migration, step, after, closed: [...closed] });
    database.opensAll = true;
    database.rowVersions = this.rowVersions(migration);
    database.skipChangedBetween(migration.from, migration.to);
    if (migration.step.type === "Begin") calls.call(code.functions.versionChanged, migration.from, own);
    if (migration.step.type === "Undo" && this.undoLog.undoBatch()) {
      this.#followAndClose(own, close);
      return next(migration.step);
    }
    for (const [at, { step, table, migrationStep }] of steps.entries()) {
      if (migrationStep === undefined) break;
      // A step must see what `changed` derives from earlier ones, however few their rows are.
      this.#continues =
        database.hasFollowedChanges && !predates("changedBeforeSteps", database, calls.context, migrationStep.version);
      if (this.#continues) return next(step);
      const { tree } = table.rows;
      const first = tree.after(at === 0 ? lastKey(migration, table) : undefined);
      for (let pair = first; pair !== undefined; pair = tree.after(pair[0])) {
        runStep(calls, migrationStep, pair[0], own, close);
        if (--budget.rowsLeft <= 0) return next(step, bytesOf(pair[1]));
      }
    }
    database.rowVersions = undefined;
    if (tables.waiting.size > 0) {
      this.#followAndClose(own, close);
      return next({ type: "Resume", waitingCount: tables.waiting.size });
    }
    calls.followChanges(own);
    const rewriteSteps = steps.filter(({ migrationStep }) => migrationStep === undefined);
    return this.rewrite(next(migration.step), rewriteSteps, budget);
  }

  protected override closeTables(): void {
    const { isOrdered, step } = this.present ?? {};
    this.parts.calls.database.keepsOrder = isOrdered === true && !REWRITE_PHASES.has(step?.type);
    super.closeTables();
  }

  #followAndClose(own: Context, close: (table: StoredTable) => void): void {
    const { calls } = this.parts;
    calls.followChanges(own);
    for (const written of calls.database.replacedRows().keys()) close(written);
  }

  #placeOf(migration: Migration | undefined): StepPosition | undefined {
    const next = migration && this.#stepsLeft(migration)?.[0];
    return (
      migration &&
      next?.migrationStep && {
        migrationStep: next.migrationStep,
        after: lastKey(migration, next.table),
        isWriter: false,
      }
    );
  }

  /** The remaining steps, starting with the migration's current one; `undefined` if this code lacks that step. */
  #stepsLeft({ from, to, step }: Migration): readonly AnyStep[] | undefined {
    const { code, database } = this.parts.calls;
    if (step.type === "Undo" || step.type === "Resume") return this.rewriteSteps(step);
    const passes = migrationStepsOf(code, from, to).map((migrationStep): AnyStep => {
      const { tag } = migrationStep.table;
      const table = database.tableTagged(tag) as StoredTable;
      return { step: { type: "Pass", version: migrationStep.version, table: tag }, table, migrationStep };
    });
    const steps: readonly AnyStep[] = [...passes, ...this.rewriteSteps(step)];
    return step.type === "Begin" ? steps : stepsFrom(step, steps);
  }
}

const HANDLER_PHASES: ReadonlySet<Step["type"] | undefined> = new Set(["Begin", "Pass"] as const);
/** During these steps, only the tables that the version lacks are locked. */
const REWRITE_PHASES: ReadonlySet<Step["type"] | undefined> = new Set(["Rewrite", "Reword", "Forget"] as const);
