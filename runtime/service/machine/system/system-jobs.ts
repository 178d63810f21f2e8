import type { Action, Event, JobEnd, Policy } from "../../../../generated/tables/messages.ts";
import { copyOfPayload } from "../../../protocol/replicated/application-bytes.ts";
import { hasFinalCombinedJobs, hasJobReserves } from "../../../protocol/replicated/format-features.ts";
import { pauseAfter, planOf } from "../../../protocol/replicated/jobs/job.ts";
import type { JobKeys } from "../../../protocol/replicated/jobs/job-port.ts";
import { howToRaise, limitError } from "../../../protocol/replicated/limits.ts";
import { limitsOf } from "../../../protocol/replicated/logged-limits.ts";
import type { ApplyContext, Asking, WorkContext, WorkId } from "../../../protocol/replicated/state-machine.ts";
import { systemCallsOf, type WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import { refusalOf } from "../../../protocol/shared/refusal.ts";
import { checkKeys } from "../../../shared/shell/check-options.ts";
import { withRepeatedKeys } from "../../../wire/stored-rules.ts";
import type { Message } from "../definition.ts";
import { predatesSystemTables } from "../old-formats/without-system-tables.ts";
import type { Context } from "../service-code.ts";
import { Forbidden, textOfClaims } from "../service-guard.ts";
import type { JobState } from "../transactions/job-state.ts";
import type { Transactor } from "../transactions/transactor.ts";
import { type Failures, Rejection, sessionInfoOf } from "./failures.ts";
import { checkFailures, checkQueued } from "./job-quotas.ts";
import { OrderedQueues } from "./ordered-queues.ts";
import { JOB_TIMER, type SystemRow, type SystemTables } from "./system-tables.ts";

type EndedJob = SystemRow<"FailedJob">;

/** Ends the jobs of a service, and stores each one until a handler or an operator has dealt with it. */
export class SystemJobs {
  readonly #calls: Transactor;
  readonly #tables: SystemTables;
  readonly #failures: Failures;
  readonly #queues: OrderedQueues;
  /** The capability of the job whose handler `done` or `failed` is running. */
  #endingType: string | undefined;

  constructor(calls: Transactor, tables: SystemTables, failures: Failures) {
    this.#calls = calls;
    this.#tables = tables;
    this.#failures = failures;
    this.#queues = new OrderedQueues(calls, tables, (byteLength, capability) =>
      this.#checkCapacity(byteLength, capability),
    );
  }

  checkFailures(jobType: string, byteLength: number): void {
    checkFailures(this.#calls, this.#tables, jobType, byteLength);
  }

  inOrder(orderingKey: string, job: Message): WorkId {
    const { code, schemaVersion } = this.#calls;
    const payload = copyOfPayload(code.messages.codec("work").encode(job, schemaVersion), "the payload of the work");
    this.checkFailures(job.type, payload.length);
    const capability = code.jobNames.capability(job.type);
    return this.#queues.add(orderingKey, capability, payload, () => {
      // A queue whose jobs add their own successors could never drain at its quota.
      if (capability !== this.#endingType) checkQueued(this.#calls, this.#tables, job.type, payload.length);
    });
  }

  setKey(workId: WorkId, key: string): void {
    this.#tables.jobDetails.put({ workId, key, isSplit: false });
  }

  keysOf(workId: WorkId): JobKeys | undefined {
    const { jobDetails, jobParts } = this.#tables;
    if (jobDetails.size + jobParts.size === 0) return undefined;
    const key = jobDetails.get(workId)?.key;
    const parts = this.#queues.partsOf(workId).map(({ workId }) => ({ workId, key: jobDetails.get(workId)?.key }));
    return key === undefined && parts.length === 0 ? undefined : { key, parts: parts.length > 0 ? parts : undefined };
  }

  /**
   * The state of a job that has rows in the system tables. `replicated`: what the replicated state says about any job.
   */
  stateOf(workId: WorkId, replicated: (workId: WorkId) => JobState | undefined): JobState | undefined {
    const { heads, queued, failedJobs, jobParts, jobDetails } = this.#tables;
    const system = systemCallsOf(this.#calls.context);
    const orderingKey = jobParts.firstInIndex(workId)?.line;
    const partOf = orderingKey === undefined ? undefined : heads.get(orderingKey)?.workId;
    const id = partOf ?? workId;
    const event = this.#failures.waiting.get(jobTimer(id))?.event;
    const ended = failedJobs.get(id) ?? (event?.type === "Job" ? event : undefined);
    if (ended !== undefined) {
      const state = ended.end.type === "Done" ? "done" : "failed";
      return { state, attempts: ended.attempts, mayHaveRun: true, ...(partOf && { partOf }) };
    }
    const isQueued = queued.firstInIndex(id) !== undefined;
    const job = isQueued ? ({ state: "queued", attempts: 0, mayHaveRun: false } as const) : replicated(id);
    if (job === undefined) return undefined;
    // The first part of a combined job is its oldest.
    const oldest = this.#queues.partsOf(workId)[0]?.workId ?? workId;
    const mayHaveRun = job.mayHaveRun || system.mayHaveRun(oldest) || jobDetails.get(workId)?.isSplit === true;
    return { ...job, mayHaveRun, ...(partOf && { partOf }) };
  }

  /** Forgets the parts of combined jobs, and which jobs were such parts. No job has a custom key by now. */
  leaveFormat3(): void {
    const { jobParts, jobDetails } = this.#tables;
    for (const { line: orderingKey, workId } of jobParts.all()) jobParts.delete(orderingKey, workId);
    for (const { workId } of jobDetails.all()) jobDetails.delete(workId);
  }

  cancel(workId: WorkId): boolean {
    if (this.#calls.context.work.cancel(workId)) {
      this.#queues.release(workId, true);
      return true;
    }
    return Number.isSafeInteger(workId) && (this.#drop(workId) || this.#queues.remove(workId));
  }

  retry(workId: WorkId, options: { readonly delayMs?: number | undefined } = {}): boolean {
    const { context } = this.#calls;
    const system = systemCallsOf(context);
    checkKeys(options, ["delayMs"], "the options of retry");
    const { delayMs } = planOf(options);
    const job = Number.isSafeInteger(workId) ? this.#tables.failedJobs.get(workId) : undefined;
    if (job === undefined) return system.reschedule(workId, delayMs);
    // Its handler is called when the migration has ended.
    if (this.#failures.waiting.get(jobTimer(workId)) !== undefined) return true;
    if (job.throws > 0) system.keepTimer(jobTimer(workId), context.atUnixMs + delayMs);
    else this.#resume(job, delayMs);
    return true;
  }

  /** Returns false if the action does not apply to the job. */
  applyAdminCommand(action: Action, workId: WorkId): boolean {
    if (action === "Retry") return this.retry(workId);
    if (action === "Split") {
      const hasFailed = this.#tables.failedJobs.get(workId)?.end.type === "Failed";
      return hasFailed && this.#queues.split(workId, false) && this.#forget(workId);
    }
    if (action === "Drop") return this.#drop(workId) || this.#tables.handledJobs.delete(workId);
    if (this.cancel(workId)) return true;
    if (!this.#failures.waiting.remove(jobTimer(workId))) return false;
    this.#queues.release(workId, false);
    return true;
  }

  /** The end of a combined job says whether it is final, because a handler that throws gets that end again. */
  failed(payload: Uint8Array, problem: string, context: WorkContext & Partial<WithSystemCalls>): void {
    const isFinal =
      context.isFinal === true &&
      hasFinalCombinedJobs(systemCallsOf(context).logFormat()) &&
      this.#queues.partsOf(context.workId).length > 0;
    this.ended(payload, { type: "Failed", problem, ...(isFinal && { isFinal }) }, context);
  }

  /** Calls `done` or `failed` for a job that leaves the replicated state. Throws only a `Rejection`. */
  ended(payload: Uint8Array, end: JobEnd, context: WorkContext & Partial<WithSystemCalls>): void {
    const { workId, attempt: attempts, atUnixMs: failedAt, policy = planOf({}).policy } = context;
    this.#tell({ workId, piece: payload, policy, attempts, end, failedAt, throws: 0 }, context.capability, context);
  }

  /** Calls `done` or `failed` for a job whose end has waited for a migration. */
  resumed(event: Event & { readonly type: "Job" }, context: ApplyContext): void {
    const { workId, piece, policy, attempts, end, endedAt } = event;
    // If the migration was cancelled, the job still has the messages and claims of the abandoned version.
    this.#tellLate(this.reword({ workId, piece, policy, attempts, end, failedAt: endedAt, throws: 0 }), context);
  }

  /** Returns false if the timer is not one of those that jobs need. */
  timerFired(name: string, context: ApplyContext): boolean {
    if (name === HANDLED_TIMER) this.#calls.run(context, () => this.#trimHandled());
    else if (name.startsWith(JOB_TIMER)) this.#tellAgain(Number(name.slice(JOB_TIMER.length)), context);
    else return false;
    return true;
  }

  /** Transcodes the messages in a row of a system table to the active version. */
  reword<Row extends { readonly piece: Uint8Array; readonly end?: JobEnd }>(row: Row): Row {
    const { code, schemaVersion } = this.#calls;
    const job = code.messages.nearest("work", row.piece, schemaVersion);
    if (row.end?.type !== "Done") return { ...row, piece: job };
    const stored = row.end.result;
    const result = withRepeatedKeys(() => code.messages.nearest("workResult", stored, schemaVersion));
    const claims = row.end.claims && code.messages.nearest("callerClaims", row.end.claims, schemaVersion);
    return { ...row, piece: job, end: { ...row.end, result, claims } };
  }

  forgetHandled(): void {
    for (const { workId } of this.#tables.handledJobs.all()) this.#tables.handledJobs.delete(workId);
    this.#calls.context.timers.cancel(HANDLED_TIMER);
  }

  #tellAgain(workId: WorkId, context: ApplyContext): void {
    const job = this.#tables.failedJobs.get(workId);
    if (job !== undefined) this.#tellLate(job, context);
  }

  /**
   * Calls the handler of a job that the replicated state no longer has. After a `Rejection` this method must therefore
   * start the next attempt itself.
   */
  #tellLate(job: EndedJob, context: ApplyContext): void {
    const { jobNames, messages } = this.#calls.code;
    const capability = jobNames.capability(messages.tryDecode("work", job.piece)?.message.type ?? "");
    try {
      this.#tell(job, capability, context);
    } catch (error) {
      if (!(error instanceof Rejection)) throw error;
      const rejected = { ...job, end: { type: "Failed", problem: refusalOf(error) } } as const;
      if (job.attempts >= job.policy.attemptsMax) this.#tell(rejected, capability, context);
      else this.#tell(job, capability, context, () => this.#resume(job, pauseAfter(job.attempts, job.policy)));
    }
  }

  #tell(job: EndedJob, capability: string, context: ApplyContext, instead?: () => void): void {
    const { workId, end } = job;
    const handle = (own: Context) => {
      this.#endingType = capability;
      try {
        if (end.type === "Done") this.#done(job, end, own);
        else this.#failed(job, end, own);
      } finally {
        this.#endingType = undefined;
      }
    };
    const where = { event: end.type === "Done" ? "workDone" : "workFailed", workId, capability } as const;
    const keep = (error: unknown) => {
      this.#tables.failedJobs.put(this.reword({ ...job, throws: job.throws + 1 }));
      this.#failures.tryLater(jobTimer(workId), job.throws + 1, this.#tables.failedJobs.size, error);
    };
    this.#failures.attempt(context, where, instead ?? handle, keep, () => {
      const { piece, policy, attempts, failedAt: endedAt } = job;
      const event: Event =
        job.throws > 0
          ? { type: "Timer", dueAt: context.atUnixMs }
          : { type: "Job", workId, piece, policy, attempts, end, endedAt };
      return [jobTimer(workId), event];
    });
  }

  /** Whether the job leaves the replicated state in the running call, which frees its capacity there. */
  #isLeaving(job: EndedJob): boolean {
    return job.throws === 0 && !this.#failures.waiting.isResuming;
  }

  #done(job: EndedJob, { result, worker, claims }: JobEnd & { readonly type: "Done" }, own: Context): void {
    const { messages, functions } = this.#calls.code;
    const { workId, attempts: attempt } = job;
    // Decoders return views, which a handler may change before it throws.
    const message = messages.codec("work").decode(job.piece.slice()).message;
    const { version: callVersion, message: answer } = withRepeatedKeys(() =>
      messages.codec("workResult").decode(result.slice()),
    );
    const session = sessionInfoOf(worker);
    const caller = this.#callerOf(
      message,
      claims === undefined ? session : { ...session, claims: textOfClaims(claims) },
    );
    const context = Object.assign(own, { workId, attempt, session, reject, caller, callVersion });
    this.#forget(workId);
    this.#calls.call(functions.done.get(message.type), message, answer, context);
    this.#queues.release(workId, this.#isLeaving(job));
  }

  /**
   * Checks the access rule again for each call of `done`, so a stored result does not count once its worker has lost
   * access.
   */
  #callerOf(job: Message, worker: Asking): unknown {
    const { code, schemaVersion, context } = this.#calls;
    try {
      return code.guard?.check(job, worker, { schemaVersion, context });
    } catch (error) {
      throw error instanceof Forbidden ? new Rejection(error.reason) : error;
    }
  }

  #failed(job: EndedJob, { problem, isFinal }: JobEnd & { readonly type: "Failed" }, own: Context): void {
    const { code } = this.#calls;
    const { workId, attempts, failedAt } = job;
    const message = code.messages.codec("work").decode(job.piece.slice()).message;
    const handler = code.handlers.work?.[message.type];
    // After a final failure the parts have had their effects, and would repeat them.
    if (handler?.splitOnFailure === true && !isFinal && this.#queues.split(workId, this.#isLeaving(job))) {
      this.#forget(workId);
      return;
    }
    const kept = this.reword({ ...job, throws: 0 });
    // The row comes first, so that the handler can retry or cancel the job.
    this.#tables.problems.delete(jobTimer(workId));
    this.#tables.failedJobs.put(kept);
    if (handler?.failed === undefined) return;
    const context = Object.assign(own, { workId, attempt: attempts });
    this.#calls.call(code.functions.failed.get(message.type), message, problem, context);
    if (!this.#forget(workId)) return;
    this.#queues.release(workId, this.#isLeaving(job));
    if (predatesSystemTables(this.#calls.database, this.#calls.context)) return;
    this.#tables.handledJobs.put({ workId, piece: kept.piece, attempts, problem, failedAt });
    this.#trimHandled();
  }

  #resume({ workId, piece, policy, attempts }: EndedJob, delayMs: number): void {
    const { code, schemaVersion, context } = this.#calls;
    const payload = code.messages.nearest("work", piece, schemaVersion);
    const capability = code.jobNames.capability(code.messages.codec("work").decode(payload).message.type);
    this.#checkCapacity(payload.length, capability);
    this.#forget(workId);
    systemCallsOf(context).resume({
      workId,
      capability,
      payload,
      policy: withAttempt(policy, attempts),
      begun: attempts,
      delayMs,
    });
  }

  #drop(workId: WorkId): boolean {
    if (this.#tables.failedJobs.get(workId) === undefined) return false;
    this.#queues.release(workId, false);
    return this.#forget(workId);
  }

  #forget(workId: WorkId): boolean {
    if (!this.#tables.failedJobs.delete(workId)) return false;
    this.#tables.problems.delete(jobTimer(workId));
    this.#calls.context.timers.cancel(jobTimer(workId));
    this.#failures.waiting.remove(jobTimer(workId));
    return true;
  }

  #checkCapacity(byteLength: number, capability: string): void {
    const { context } = this.#calls;
    const system = systemCallsOf(context);
    if (system.hasCapacityForJob(byteLength, capability)) return;
    const limit = system.hasCapacityForJob(0, capability) ? "workPendingBytesMax" : "workPendingMax";
    throw tooManyJobs(context, limit, capability);
  }

  #trimHandled(): void {
    const { context } = this.#calls;
    const { handledJobs } = this.#tables;
    for (let oldest = handledJobs.firstInIndex(); oldest !== undefined; oldest = handledJobs.firstInIndex()) {
      const endsAt = oldest.failedAt + HANDLED_KEPT_MS;
      if (
        endsAt > context.atUnixMs &&
        handledJobs.size <= HANDLED_MAX &&
        handledJobs.stored.bytes <= HANDLED_BYTES_MAX
      ) {
        systemCallsOf(context).keepTimer(HANDLED_TIMER, endsAt);
        return;
      }
      handledJobs.delete(oldest.workId);
    }
  }
}

/** The name of the timer that retries a job's handler. The stored error has the same name. */
export function jobTimer(workId: WorkId): string {
  return `${JOB_TIMER}${workId}`;
}

export function tooManyJobs(
  context: ApplyContext & Partial<WithSystemCalls>,
  limit: "workPendingMax" | "workPendingBytesMax",
  capability: string,
): RangeError {
  const advice = howToRaise(limitsOf(context), "workPendingMax");
  // A handler may have stored the released wording, which older logs must give again.
  const hasReserves = context.system !== undefined && hasJobReserves(context.system.logFormat());
  const ofType = hasReserves ? `. The job type ${capability} has no reserve left` : "";
  return limitError(
    limit,
    `too much work is waiting: start workers, or ${advice}; long jobs need workPendingBytesMax too${ofType}`,
  );
}

export function reject(problem: string): never {
  throw new Rejection(String(problem));
}

/** The policy, changed to allow at least one more attempt. */
function withAttempt(policy: Policy, attempts: number): Policy {
  return { ...policy, attemptsMax: Math.max(policy.attemptsMax, attempts + 1) };
}

const HANDLED_TIMER = "handled jobs";
const HANDLED_MAX = 1_000;
const HANDLED_BYTES_MAX = 16 * 2 ** 20;
const HANDLED_KEPT_MS = 7 * 86_400_000;
