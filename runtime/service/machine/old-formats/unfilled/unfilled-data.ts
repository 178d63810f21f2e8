import type { ApplyContext, RuleReader } from "../../../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../../../protocol/replicated/system-calls.ts";
import { awaitsUpgradeError } from "../../../../protocol/shared/locked-tables.ts";
import { withRefusal } from "../../../../protocol/shared/refusal.ts";
import type { RowOrder } from "../../tables/row-order.ts";
import type { Row, StoredTable } from "../../tables/stored-table.ts";
import { formerPlanIn, mayBeHidden, refusingPlan, wasHidden } from "../former-guards.ts";
import type { FormerKeys } from "../former-rules.ts";
import type { HandlerCall } from "./handler-call.ts";
import { trapFields, UNFILLED } from "./new-fields.ts";
import type { FormerPlan, MigrationPlans, ReleasePlan, TablePlan } from "./plans.ts";

/** A write, or a read by a table's key or by one of its indexes. */
export type TableAccess = "write" | RowOrder;

/** How a table awaits the upgrade for one call. */
interface Awaited {
  readonly release: ReleasePlan;
  readonly plan: TablePlan;
}

/** The part of `Database` that this class needs. */
interface Host {
  readonly formerKeys: FormerKeys;
  readonly meter: HandlerCall | undefined;
  readonly activeVersion: number;
  readonly opensAll: boolean;
  readonly isDraft: boolean;
  table(name: string): StoredTable;
  failCall(error: Error): Error;
}

/**
 * Keeps handlers from the tables and fields that a migration has yet to fill, where they would take an empty table or a
 * fallback for data.
 *
 * Before format 6 of the log, code served the release before its migrations; today only a test does. Meanwhile a call that needs the data is refused. The outcomes of a log must not change, so in
 * a log that holds only for entries with the field `ahead`.
 */
export class UnfilledData {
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
    const awaited = this.#awaitedBy(call, table);
    if (awaited === undefined) return;
    const { plan, release } = awaited;
    const lacksRows = plan.isNew && (access === "write" || this.#mayGetRows(release, reader));
    const lacksFields = access === "write" ? plan.isReadOnly : isUnfilledIndex(table, access, plan);
    if (!lacksRows && !lacksFields) return;
    throw this.#host.failCall(awaitsUpgradeError(this.#problem(table, lacksRows ? "rows" : "fields")));
  }

  /** Makes the unfilled fields of a row that was just decoded fail the call that reads them. */
  protect(table: StoredTable, row: Row, call: HandlerCall): void {
    const fields = this.#awaitedBy(call, table)?.plan.unfilledFields;
    if (fields === undefined || fields.size === 0) return;
    const { shapes } = this.#plans;
    const read = (field: string) => this.#readAwaited(table, field);
    trapFields({ row }, shapes[table.definition.message], { shapes, fields, read });
  }

  /** Makes watches run again, because a table's state changes with the version even where its rows do not. */
  versionChanged(context: ApplyContext): void {
    for (const name of this.#plans.awaited?.tables.keys() ?? []) {
      const { rows, indexes, sizeTopic } = this.#host.table(name);
      for (const order of [rows, ...indexes.values()]) context.changed(order.name);
      context.changed(sizeTopic);
    }
  }

  /** The getter for a table that old logs refused as soon as a handler named it; `undefined` for other tables. */
  getterForOldLogs<Facade>(table: StoredTable, facade: Facade): (() => Facade) | undefined {
    const { name } = table.definition;
    if (!mayBeHidden(this.#plans, name)) return undefined;
    return () => {
      if (this.#host.isDraft) return facade;
      const call = this.#host.meter;
      const former = call && this.#formerPlanOf(call);
      if (call === undefined || former === undefined || !wasHidden(former, call)) return facade;
      const problem = this.#problem(table, former.awaited?.tables.get(name)?.isNew ? "rows" : "fields");
      // The error of a locked table would give a timer other pauses, and could not be caught.
      throw withRefusal(new Error(problem), { kind: "Migrating" });
    };
  }

  #awaitedBy(call: HandlerCall, { definition: { name } }: StoredTable): Awaited | undefined {
    const { handler, context } = call;
    const former = this.#formerPlanOf(call);
    const release = (former ?? this.#plans).awaited;
    const { activeVersion, opensAll, isDraft } = this.#host;
    if (release === undefined || (context?.version ?? activeVersion) >= release.release) return undefined;
    // The steps of a rollback run in the previous release, and need all tables.
    if (opensAll || isDraft) return undefined;
    // If a release only adds data, commands and events decide by `context.version` whether they use it. They copy whole
    // rows, and must keep working in a rolling upgrade.
    const isAlwaysBound = handler.kind === "rule" || handler.kind === "query" || handler.kind === "changed";
    const plan = isAlwaysBound || release.movesData ? release.tables.get(name) : undefined;
    if (plan === undefined) return undefined;
    if (former !== undefined) {
      const refusing = refusingPlan(former, call, name);
      return refusing && { release: refusing, plan };
    }
    // A member with other code may apply an entry without `ahead` too, and would not refuse the call. No such member
    // can run beside a release that moves data.
    const isShared = context !== undefined && !release.movesData && systemCallsOf(context).aheadMode() === undefined;
    return isShared ? undefined : { release, plan };
  }

  #formerPlanOf({ context }: HandlerCall): FormerPlan | undefined {
    if (context === undefined || this.#plans.former === undefined) return undefined;
    return formerPlanIn(systemCallsOf(context).logFormat(), this.#plans, this.#host.formerKeys);
  }

  /** Without rows to migrate, a new table is rightly empty. */
  #mayGetRows({ sources, hasVersionChanged }: ReleasePlan, reader: RuleReader | undefined): boolean {
    if (hasVersionChanged) return true;
    const tables = sources.map((name) => this.#host.table(name));
    // The answer depends on whether the sources are empty, so a watch must run again when that changes.
    for (const { sizeTopic } of tables) reader?.dependOn(sizeTopic);
    return tables.some(({ bytes }) => bytes > 0);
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
}

function isUnfilledIndex({ indexes }: StoredTable, order: RowOrder, plan: TablePlan | undefined): boolean {
  return plan?.unfilledIndexes.some((name) => indexes.get(name) === order) === true;
}
