import { hasCommonRules } from "../../../protocol/replicated/format-features.ts";
import { limitsOf } from "../../../protocol/replicated/logged-limits.ts";
import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import type {
  ApplyContext,
  SessionEndReason,
  SessionInfo,
  WorkContext,
  WorkDoneContext,
} from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import type { Handler } from "../calls/handler-table.ts";
import { migrationStepsOf } from "../system/migration-steps.ts";
import { reject } from "../system/system-jobs.ts";
import type { Database } from "../tables/database.ts";
import type { JobResult, ServiceEvents } from "../transactions/service-events.ts";
import { timerNamed } from "../transactions/timer-names.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { rewriteRows } from "./row-batches.ts";
import { predatesSystemTables, systemTablesSince } from "./without-system-tables.ts";

/**
 * The rules for the events of an entry that was written without system tables; `undefined` for any other entry. System
 * rows that a rollback has left keep their rules. `from` is given for a change of version.
 */
export function formerEventsOf(calls: Transactions, context: ApplyContext, from?: number): ServiceEvents | undefined {
  const { code, database } = calls;
  const { version } = context;
  if (!predatesSystemTables(database, context, Math.max(from ?? version, version))) return undefined;
  // No old log has migration steps without system tables, and only the system tables can run them.
  const hasSteps = from !== undefined && migrationStepsOf(code, from, version).length > 0;
  return hasSteps || !database.system.isEmpty ? undefined : new FormerEvents(calls);
}

/** Runs the next batch of a rewriting that began without system tables. It continues in format 6, until it ends. */
export function continueRewriting(calls: Transactions, context: ApplyContext): void {
  // Nothing is left to do if a later version change has ended the rewriting, and its handler has thrown.
  if (calls.database.rewrittenUpTo === undefined) return;
  rewriteBatch(calls, context, limitsOf(context).rowsRewrittenPerEntryMax);
}

/** Lists the system rows that stop a rollback to a version without system tables. */
export function rowsLeftIn(database: Database, logFormat: number, to: number): readonly string[] {
  if (hasCommonRules(logFormat) || to >= systemTablesSince(database)) return [];
  const tables = database.system;
  const isStalled = tables.failedTimers.get(REWRITE_TIMER) !== undefined;
  const { failedJobs, failedTimers, lines, repeatingTimers } = tables.figures;
  const counts = {
    "failed jobs": failedJobs,
    // A stalled migration ends with the rollback that cancels it.
    "failed timers": failedTimers - (isStalled ? 1 : 0),
    "ordered queues of jobs": lines,
    "custom keys of jobs": lines === 0 ? tables.jobDetails.size : 0,
    "repeating timers": repeatingTimers,
  };
  const left = Object.entries(counts).flatMap(([what, count]) => (count > 0 ? [`${what} (${count})`] : []));
  if (left.length === 0) return [];
  const advice = "wait for their end, or cancel them with hawser jobs and hawser timers";
  return [`before format 6 of the log, version ${to} cannot hold ${left.join(", ")}: ${advice}`];
}

/** Without system tables, nothing stores an event whose handler throws. A throw in `done` fails the attempt. */
class FormerEvents implements ServiceEvents {
  readonly #calls: Transactions;

  constructor(calls: Transactions) {
    this.#calls = calls;
  }

  timerFired(name: string, context: ApplyContext & Partial<WithSystemCalls>): boolean {
    if (name === REWRITE_TIMER) return false;
    const { definition, functions } = this.#calls.code;
    const { kind, key } = timerNamed(name, definition.timers);
    const { dueAtUnixMs = context.atUnixMs } = context;
    this.#run(functions.timers.get(kind), context, [key], { dueAtUnixMs });
    return true;
  }

  jobDone({ job, result, callVersion }: JobResult, context: WorkDoneContext): void {
    const { guard, functions, schemaVersionOf } = this.#calls.code;
    const { workId, attempt, session } = context;
    const caller = guard?.check(job, session, { schemaVersion: schemaVersionOf(context.version), context });
    const extras = { workId, attempt, session, reject, caller, callVersion };
    this.#run(functions.done.get(job.type), context, [job, result], extras);
  }

  jobFailed(payload: Uint8Array, problem: string, context: WorkContext): void {
    const { messages, functions } = this.#calls.code;
    const { workId, attempt } = context;
    const job = messages.codec("work").decode(payload).message;
    this.#run(functions.failed.get(job.type), context, [job, problem], { workId, attempt });
  }

  sessionChanged(session: SessionInfo, endReason: SessionEndReason | undefined, context: ApplyContext): void {
    const { functions } = this.#calls.code;
    if (endReason === undefined) this.#run(functions.sessionCreated, context, [session]);
    else this.#run(functions.sessionEnded, context, [session, endReason]);
  }

  /** If the handler throws, all rows stay as they are, because it may have failed to copy a removed table. */
  versionChanged(from: number, context: ApplyContext & Partial<WithSystemCalls>): void {
    context.timers.cancel(REWRITE_TIMER);
    this.#run(this.#calls.code.functions.versionChanged, context, [from]);
    // Before format 4 older code could start right after a rollback, and had to find no row of a version that it lacks.
    const isAtOnce = context.version < from && !context.isInBatches;
    const countMax = isAtOnce ? Number.POSITIVE_INFINITY : limitsOf(context).rowsRewrittenPerEntryMax;
    rewriteBatch(this.#calls, context, countMax);
  }

  /** `extras` are added to the handler's context. */
  #run(handler: Handler | undefined, context: ApplyContext, args: readonly unknown[], extras?: object): void {
    const calls = this.#calls;
    calls.database.builds.canWait = false;
    try {
      calls.run(context, (own) => calls.call(handler, ...args, Object.assign(own, extras)));
    } finally {
      calls.database.builds.canWait = true;
    }
  }
}

/** Rewrites a batch of rows in the active version, and sets a timer for the next ones. */
function rewriteBatch(calls: Transactions, context: ApplyContext, countMax: number): void {
  const { code, database } = calls;
  const codec = code.definition.codecs.row;
  if (codec === undefined) return;
  let problem: Error | undefined;
  calls.run(context, () => {
    problem = rewriteRows(database, codec, code.schemaVersionOf(context.version), countMax);
    if (database.rewrittenUpTo !== undefined) context.timers.set(REWRITE_TIMER, context.atUnixMs);
  });
  if (problem !== undefined) throw problem;
}
