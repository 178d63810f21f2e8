import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import type {
  ApplyContext,
  SessionEndReason,
  SessionInfo,
  WorkContext,
  WorkDoneContext,
} from "../../../protocol/replicated/state-machine.ts";
import { BatchedMigrations } from "../old-formats/batches/batched-migrations.ts";
import { type Waiting, WaitingEvents } from "../old-formats/batches/waiting-events.ts";
import { frameOfClaims } from "../service-guard.ts";
import type { JobResult, ServiceEvents } from "../transactions/service-events.ts";
import type { Transactor } from "../transactions/transactor.ts";
import { Failures, sessionInfoOf, storedSession } from "./failures.ts";
import { SystemJobs } from "./system-jobs.ts";
import type { SystemTables } from "./system-tables.ts";
import { SystemTimers } from "./system-timers.ts";

/**
 * The rules by which a service loses no timer, job or other event.
 *
 * Theory of operation. The replicated state forgets a timer when it fires, and a job when its last attempt ends. So these
 * rules catch what the handler throws, undo its transaction, and store the event in a second transaction, with a timer for
 * the retry. Ordered queues, timer schedules and migrations are rows as well, and only their next step is a job or a timer
 * of the replicated state.
 *
 * Invariants: (1) an entry without system tables writes no system row, unless a rollback has left some; (2)
 * recording a failure hits no limit, and no digest has the text of an error; (3) a timer ends only by a handler that
 * returns, a cancel or a drop, and a job only as done, handled, cancelled or dropped; (4) each failed timer and each
 * schedule has a timer or a waiting event with its name; (5) an ordered queue with jobs has one head, which is a job of
 * the replicated state or a failed one; (6) a removed table loses no row before all steps of its migration have ended;
 * (7) no locked table is unlocked while an event waits.
 */
export class SystemRules implements ServiceEvents {
  readonly tables: SystemTables;
  readonly timers: SystemTimers;
  readonly jobs: SystemJobs;
  readonly migrations: BatchedMigrations;
  readonly waiting: WaitingEvents;

  constructor(calls: Transactor, tables: SystemTables) {
    this.waiting = new WaitingEvents(calls, tables);
    const failures = new Failures(calls, tables, this.waiting);
    this.tables = tables;
    this.timers = new SystemTimers(calls, tables, failures);
    this.jobs = new SystemJobs(calls, tables, failures);
    this.migrations = new BatchedMigrations({ calls, tables, jobs: this.jobs, failures }, (waiting, context) =>
      this.#resume(waiting, context),
    );
  }

  /** Whether the last batch of a migration has thrown. */
  get isStalled(): boolean {
    return this.tables.failedTimers.get(REWRITE_TIMER) !== undefined;
  }

  timerFired(name: string, context: ApplyContext): boolean {
    if (name === REWRITE_TIMER) return this.migrations.goOn(context);
    if (!this.jobs.timerFired(name, context)) this.timers.fired(name, context);
    return true;
  }

  jobDone({ jobBytes, resultBytes }: JobResult, context: WorkDoneContext): void {
    const { session } = context;
    const claims = session.claims === undefined ? undefined : frameOfClaims(session.claims);
    this.jobs.ended(jobBytes, { type: "Done", result: resultBytes, worker: storedSession(session), claims }, context);
  }

  jobFailed(payload: Uint8Array, problem: string, context: WorkContext): void {
    this.jobs.failed(payload, problem, context);
  }

  sessionChanged(session: SessionInfo, endReason: SessionEndReason | undefined, context: ApplyContext): void {
    this.timers.sessionChanged(session, endReason, context);
  }

  versionChanged(from: number, context: ApplyContext, unconverted: Uint8Array | undefined): void {
    this.migrations.begin(from, context);
    if (unconverted !== undefined) context.addToDigest(unconverted);
  }

  #resume({ name, event }: Waiting, context: ApplyContext): void {
    if (event.type === "Job") this.jobs.resumed(event, context);
    else if (event.type === "Timer") this.timerFired(name, Object.assign(context, { dueAtUnixMs: event.dueAt }));
    else this.timers.sessionChanged(sessionInfoOf(event.session), event.endReason as SessionEndReason, context);
  }
}
