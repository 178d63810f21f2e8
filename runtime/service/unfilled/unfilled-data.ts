import type { HandlerName } from "../../protocol/replicated/call-watcher.ts";
import type { ApplyContext, RuleReader } from "../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../protocol/replicated/system-calls.ts";
import { awaitsUpgradeError } from "../../protocol/shared/locked-tables.ts";
import { withRefusal } from "../../protocol/shared/refusal.ts";
import type { RowOrder } from "../tables/row-order.ts";
import type { RowText } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import { type FieldTrap, trapFields } from "./new-fields.ts";
import type { MigrationPlans, ReleasePlan, TablePlan } from "./plans.ts";

/** A call of a handler. `context` is `undefined` unless it belongs to an entry of the log, or to the dry run of one. */
export interface HandlerCall {
  readonly handler: HandlerName;
  readonly context: ApplyContext | undefined;
}

/** A write, or a read by a table's key or by one of its indexes. */
export type TableAccess = "write" | RowOrder;

/** The part of `Database` that this class needs. */
interface Host {
  readonly meter: HandlerCall | undefined;
  readonly activeVersion: number;
  readonly opensAll: boolean;
  readonly dryRunMemory: object | undefined;
  table(name: string): StoredTable;
  failCall(error: Error): Error;
}

/**
 * Keeps handlers from the tables and fields that a migration has yet to fill, where they would take an empty table or a
 * fallback for data.
 *
 * Handlers meet such data in two periods. While the previous release is active, a call that needs the data is refused. The
 * outcomes of a log must not change, so in a log that holds only for entries with the field `ahead`. During the migration,
 * the handlers `changed` get rows of both releases. Only the author knows what is right then, so the dry run demands a choice.
 */
export class UnfilledData {
  /** Set on the copy on which a dry run tries the migrations of these releases. */
  tried: readonly ReleasePlan[] = [];
  /** Set if an unfilled field was read after its handler had returned. It explains why an answer cannot be encoded. */
  answerError: Error | undefined;
  readonly #plans: MigrationPlans;
  readonly #host: Host;

  constructor(plans: MigrationPlans, host: Host) {
    this.#plans = plans;
    this.#host = host;
  }

  /** Throws if the running handler must not use the table in this way. */
  check(table: StoredTable, access: TableAccess, reader: RuleReader | undefined): void {
    const call = this.#host.meter;
    if (call === undefined) return;
    if (this.tried.length > 0) this.#checkTried(table, access, call);
    const plan = this.#awaitedBy(call, table);
    if (plan === undefined) return;
    const lacksRows = plan.isNew && (access === "write" || this.#hasSourceRows(reader));
    const lacksFields = access === "write" ? plan.isReadOnly : isUnfilledIndex(table, access, plan);
    if (lacksRows || lacksFields)
      throw this.#host.failCall(awaitsUpgradeError(this.#problem(table, lacksRows ? "rows" : "fields")));
  }

  /** Makes the unfilled fields of a row that was just decoded fail the call that reads them. */
  protect(table: StoredTable, text: RowText, row: Row, call: HandlerCall): void {
    const { name } = table.definition;
    const awaited = this.#awaitedBy(call, table);
    if (awaited !== undefined)
      this.#trap(table, row, awaited.unfilledFields, (field) => this.#readAwaited(table, field));
    if (this.tried.length === 0) return;
    const undecided = this.#undecided(call).filter(({ release }) => table.versionOf(text) < release);
    const fieldsOf = (plan: ReleasePlan) => [...(plan.tables.get(name)?.unfilledFields ?? [])];
    this.#trap(table, row, new Set(undecided.flatMap(fieldsOf)), (field) => {
      const plan = undecided.find((plan) => fieldsOf(plan).some(({ name }) => name === field)) as ReleasePlan;
      throw this.#demandChoice(plan, call, `reads ${field} in a row of ${name} that has only the fallback there`);
    });
  }

  /** Makes watches run again, because a table's state changes with the version even where its rows do not. */
  versionChanged(context: ApplyContext): void {
    for (const name of this.#plans.awaited?.tables.keys() ?? []) {
      const { rows, indexes, sizeTopic } = this.#host.table(name);
      for (const order of [rows, ...indexes.values()]) context.changed(order.name);
      context.changed(sizeTopic);
    }
  }

  /** The getter for a table that 0.3.0 refused as soon as a handler named it; `undefined` for other tables. */
  getterForOldLogs<Facade>(table: StoredTable, facade: Facade): (() => Facade) | undefined {
    const { awaited } = this.#plans;
    const plan = awaited?.tables.get(table.definition.name);
    if (awaited === undefined || plan?.isHiddenInOldLogs !== true) return undefined;
    return () => {
      const { handler, context } = this.#host.meter ?? {};
      const wasGuarded = handler?.kind === "command" || handler?.kind === "timer" || handler?.kind === "jobResult";
      if (!wasGuarded || context === undefined || context.version >= awaited.release || isAhead(context)) return facade;
      // The error of a locked table would give a timer other pauses, and could not be caught.
      throw withRefusal(new Error(this.#problem(table, plan.isNew ? "rows" : "fields")), { kind: "Migrating" });
    };
  }

  /** The table's plan, if the table awaits the upgrade for this call. */
  #awaitedBy({ handler, context }: HandlerCall, table: StoredTable): TablePlan | undefined {
    const { awaited } = this.#plans;
    const { activeVersion, opensAll, dryRunMemory } = this.#host;
    if (awaited === undefined || (context?.version ?? activeVersion) >= awaited.release) return undefined;
    // The steps of a rollback run in the previous release, and need all tables.
    if (opensAll || dryRunMemory !== undefined) return undefined;
    if (context !== undefined && !isAhead(context)) return undefined;
    // If a release only adds data, commands and events decide by `context.version` whether they use it. They copy whole
    // rows, and must keep working in a rolling upgrade.
    const isAlwaysBound = handler.kind === "rule" || handler.kind === "query" || handler.kind === "changed";
    return isAlwaysBound || awaited.movesData ? awaited.tables.get(table.definition.name) : undefined;
  }

  /** Without rows to migrate, a new table is rightly empty. */
  #hasSourceRows(reader: RuleReader | undefined): boolean {
    const sources = this.#plans.awaited?.sources.map((name) => this.#host.table(name)) ?? [];
    for (const { sizeTopic } of sources) reader?.dependOn(sizeTopic);
    return sources.some(({ bytes }) => bytes > 0);
  }

  #readAwaited(table: StoredTable, field: string): unknown {
    const problem = this.#problem(table, `field ${field}`);
    if (this.#host.meter !== undefined) throw this.#host.failCall(awaitsUpgradeError(problem));
    // The row is part of an answer. The encoder skips the field if the caller's release lacks it, and otherwise rejects a symbol.
    this.answerError ??= awaitsUpgradeError(problem);
    return UNFILLED;
  }

  /** A handler may have stored these words under 0.3.0, so they never change. */
  #problem({ definition }: StoredTable, what: string): string {
    const release = this.#plans.awaited?.release;
    return `the table ${definition.name} gets its ${what} at the upgrade to release ${release}: run hawser upgrade`;
  }

  #checkTried(table: StoredTable, access: TableAccess, call: HandlerCall): void {
    const { name, since } = table.definition;
    for (const plan of this.#undecided(call)) {
      const isToldOfMove = plan.movesData && plan.tables.get(call.handler.name)?.isNew === true;
      if (access === "write" && isToldOfMove && since < plan.release)
        throw this.#demandChoice(plan, call, `changes ${name} for rows that only move between tables`);
      if (access !== "write" && isUnfilledIndex(table, access, plan.tables.get(name)))
        throw this.#demandChoice(plan, call, `reads the index ${access.name} while it has fallbacks`);
    }
  }

  #undecided({ handler }: HandlerCall): readonly ReleasePlan[] {
    return handler.kind === "changed" ? this.tried.filter(({ changed }) => !changed.has(handler.name)) : [];
  }

  #demandChoice({ migrationNames }: ReleasePlan, { handler }: HandlerCall, problem: string): Error {
    const advice =
      `write migrations.${migrationNames[0]} as { up, changed: { ${handler.name}: "skip" } } if the rows that the handler ` +
      'keeps are right already, or with "run" if it is meant to see the migration';
    return this.#host.failCall(new Error(`${handler.path} ${problem}, so it could count a row twice: ${advice}`));
  }

  #trap(table: StoredTable, row: Row, fields: FieldTrap["fields"], read: FieldTrap["read"]): void {
    const { shapes } = this.#plans;
    if (fields.size > 0) trapFields({ row }, shapes[table.definition.message], { shapes, fields, read });
  }
}

function isAhead(context: ApplyContext): boolean {
  return systemCallsOf(context).aheadMode() !== undefined;
}

function isUnfilledIndex({ indexes }: StoredTable, order: RowOrder, plan: TablePlan | undefined): boolean {
  return plan?.unfilledIndexes.some((name) => indexes.get(name) === order) === true;
}

const UNFILLED = Symbol("unfilled");
