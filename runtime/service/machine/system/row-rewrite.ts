import { isDeepStrictEqual } from "node:util";
import type { Step } from "../../../../generated/tables/messages.ts";
import { hasBuilds } from "../../../protocol/replicated/format-features.ts";
import { limitsOf } from "../../../protocol/replicated/logged-limits.ts";
import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { existsIn } from "../definition.ts";
import { predatesSystemTables } from "../old-formats/without-system-tables.ts";
import type { Context } from "../service-code.ts";
import type { TreeKey } from "../tables/keys.ts";
import { bytesOf, type RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { Transactor } from "../transactions/transactor.ts";
import { rewriteRow } from "../upgrades/row-rewriting.ts";
import type { Failures } from "./failures.ts";
import type { SystemJobs } from "./system-jobs.ts";
import type { SystemRow, SystemTables } from "./system-tables.ts";

/** The system row that says how far a change of version has come. */
export type Migration = SystemRow<"Migration">;

/** A step that visits each row of a table. */
export interface TableStep {
  readonly step: Step;
  readonly table: StoredTable;
}

/** The work that is left for the current log entry. */
export interface Budget {
  rowsLeft: number;
}

export interface RewriteParts {
  readonly calls: Transactor;
  readonly tables: SystemTables;
  readonly jobs: SystemJobs;
  readonly failures: Failures;
}

/**
 * After a change of version, encodes the remaining rows and stored jobs in the new one, and deletes the rows of removed tables.
 * That changes no value, so it runs in batches between commands. A batch that throws is stored like a failed timer, and retried.
 */
export class RowRewrite {
  protected readonly parts: RewriteParts;

  constructor(parts: RewriteParts) {
    this.parts = parts;
    this.closeTables();
  }

  get present(): Migration | undefined {
    return this.parts.tables.migration.first();
  }

  /** Announces the built tables, and begins to rewrite the rows that the build has left in other versions. */
  afterBuild(from: number, context: ApplyContext): void {
    const { code, database } = this.parts.calls;
    const to = context.version;
    for (const { orders, sizeTopic } of database.stored)
      for (const topic of [...orders.map(({ name }) => name), sizeTopic]) context.changed(topic);
    context.addToDigest(database.sums.digest());
    const lacking = database.stored.filter(({ definition }) => !existsIn(code.schemaVersionOf(to), definition));
    const closed = lacking.map(({ definition }) => definition.tag);
    const [{ step }] = this.rewriteSteps(undefined) as [TableStep];
    this.attempt({ from, to, step, after: undefined, closed }, context);
  }

  /** Runs the next batch. Returns false if no change is in progress. */
  goOn(context: ApplyContext): boolean {
    const migration = this.present;
    if (migration !== undefined) this.attempt(migration, context);
    return migration !== undefined;
  }

  protected attempt(migration: Migration, context: ApplyContext): void {
    this.attemptBatch(migration, context, { rowsLeft: limitsOf(context).rowsRewrittenPerEntryMax });
  }

  /** Returns false if the batch has thrown. */
  protected attemptBatch(migration: Migration, context: ApplyContext, budget: Budget): boolean {
    const { failures } = this.parts;
    const where = migration.step.type === "Begin" ? ({ event: "versionChanged" } as const) : TIMER_FIRED;
    let hasPassed = true;
    const handle = (own: Context) => {
      failures.forgetTimer(REWRITE_TIMER);
      this.#store(this.advance(migration, own, budget));
    };
    failures.attempt(context, where, handle, (error) => {
      hasPassed = false;
      this.#store(migration);
      failures.keepTimer(REWRITE_TIMER, context.atUnixMs, error);
    });
    this.closeTables();
    return hasPassed;
  }

  /** Returns where the next batch begins; `undefined` at the end. */
  protected advance(migration: Migration, _own: Context, budget: Budget): Migration | undefined {
    // This code has stored the step itself, or has checked it when it restored the snapshot.
    const steps = stepsFrom(migration.step, this.rewriteSteps(migration.step)) as readonly TableStep[];
    return this.rewrite(migration, steps, budget);
  }

  /** Runs these steps, of which the first begins after the migration's last row. */
  protected rewrite(migration: Migration, steps: readonly TableStep[], budget: Budget): Migration | undefined {
    const { calls, tables } = this.parts;
    const { database, schemaVersion } = calls;
    database.opensAll = true;
    // Rows that are merely rewritten do not count as changed.
    database.followsChanges = false;
    // A removed table stays locked until it is empty.
    const closed = new Set(migration.closed);
    for (const { definition } of database.stored)
      if (existsIn(schemaVersion, definition)) closed.delete(definition.tag);
    for (const [at, { step, table }] of steps.entries()) {
      const { rows } = table;
      const last = at === 0 ? lastKey(migration, table) : undefined;
      const first = step.type === "Rewrite" && this.#isRewritten(table) ? undefined : rows.after(last);
      for (let pair = first; pair !== undefined; pair = rows.after(pair[0])) {
        if (step.type === "Forget") database.deleteAt(table, pair[0]);
        else this.#rewriteRow(table, pair[0], pair[1]);
        budget.rowsLeft -= table === tables.undoLog.stored ? ROWS_PER_UNDO_PART : 1;
        if (budget.rowsLeft <= 0) return { ...migration, step, after: bytesOf(pair[1]), closed: [...closed] };
      }
      if (step.type === "Rewrite") closed.delete(step.table);
    }
    return undefined;
  }

  /** All steps of a rewrite. `current` is the one that it has reached. */
  protected rewriteSteps(current: Step | undefined): readonly TableStep[] {
    const { calls, tables } = this.parts;
    const { queued, failedJobs, handledJobs, jobParts, undoLog, undoTimers } = tables;
    const stepOf = (type: "Rewrite" | "Reword" | "Forget") => (table: StoredTable) => ({
      step: { type, table: table.definition.tag },
      table,
    });
    // Format 2 stores no parts of combined jobs, so its logs must not get a step for them.
    const hasParts =
      jobParts.size > 0 || (current?.type === "Reword" && current.table === jobParts.stored.definition.tag);
    const jobs = [...(hasParts ? [jobParts] : []), queued, failedJobs, handledJobs].map(({ stored }) => stored);
    return [
      ...calls.database.stored.map(stepOf("Rewrite")),
      ...jobs.map(stepOf("Reword")),
      ...[undoLog.stored, undoTimers.stored].map(stepOf("Forget")),
    ];
  }

  protected closeTables(): void {
    const { closed } = this.present ?? {};
    for (const table of this.parts.calls.database.stored)
      table.isClosed = closed?.includes(table.definition.tag) === true;
  }

  /** Before format 6, the batches visited such a table too. */
  #isRewritten({ definition, versions }: StoredTable): boolean {
    const { schemaVersion, context } = this.parts.calls;
    const isCurrent = versions.only === schemaVersion && existsIn(schemaVersion, definition);
    return isCurrent && hasBuilds(systemCallsOf(context).logFormat());
  }

  #rewriteRow(table: StoredTable, key: TreeKey, text: RowText): void {
    const { database, schemaVersion, context } = this.parts.calls;
    if (table.isSystem) {
      database.put(table, this.parts.jobs.reword(table.decode(text) as { readonly piece: Uint8Array }));
      return;
    }
    const isRemoved = !existsIn(schemaVersion, table.definition);
    const problem = rewriteRow(database, { table, key, text }, schemaVersion, isRemoved);
    if (problem !== undefined) systemCallsOf(context).report(TIMER_FIRED, problem);
  }

  #store(migration: Migration | undefined): void {
    const { calls, tables, jobs } = this.parts;
    const { context, database } = calls;
    for (const { to } of tables.migration.all()) tables.migration.delete(to);
    if (migration !== undefined) {
      tables.migration.put(migration);
      systemCallsOf(context).keepTimer(REWRITE_TIMER, context.atUnixMs);
      return;
    }
    context.timers.cancel(REWRITE_TIMER);
    if (!predatesSystemTables(database, context)) return;
    // Code without system tables must find no system rows.
    jobs.forgetHandled();
    for (const table of [tables.zones, tables.wantedZones]) for (const { zone } of table.all()) table.delete(zone);
  }
}

/** These steps from `current` on; `undefined` if they lack it. */
export function stepsFrom<Kind extends TableStep>(current: Step, steps: readonly Kind[]): readonly Kind[] | undefined {
  const at = steps.findIndex(({ step }) => isDeepStrictEqual(step, { ...current }));
  return at < 0 ? undefined : steps.slice(at);
}

export function lastKey({ after }: Migration, table: StoredTable): TreeKey | undefined {
  return after && table.keyOf(table.decodeBytes(after));
}

/** Deleting a part of the undo log takes about as long as writing this many rows. */
const ROWS_PER_UNDO_PART = 25;
const TIMER_FIRED = { event: "timerFired", timer: REWRITE_TIMER } as const;
