import type { WorkId, WorkOutcome, WorkRequest } from "../../../generated/protocol/messages.ts";
import { PassingMap, PassingSet } from "../collections/passing-map.ts";
import { isRequestError, RequestError, type SessionError } from "../shared/errors.ts";
import { cancelNotice, recallNotice } from "../shared/job-notices.ts";
import { Call, ownCallId } from "./call.ts";
import { tooLargeError } from "./call-errors.ts";
import type { ClientCalls } from "./client-calls.ts";
import type { ClientEvent } from "./client-events.ts";
import type { ClientOutput } from "./client-output.ts";
import type { ClientSessionLimits } from "./limits.ts";

/** An attempt at a job that the session holds. */
interface Job {
  readonly request: WorkRequest;
  /** When the attempt times out. The cluster's own timeout ends a little earlier. */
  endsAt: number;
  /**
   * Unanswered timeout extensions that were requested in time. The handler is not stopped while one is pending, because
   * after an outage the cluster still grants the extension, and counts the time from then. Each request gives up after
   * `limits.workReportTimeoutMs`.
   */
  awaited?: Set<Call>;
  readonly storeId: string | undefined;
  /**
   * The newest duplicate of this job. If the report returns the attempt, the duplicate may be the next attempt, which
   * has the same number.
   */
  again?: Job;
}

/**
 * The jobs of a worker, from their arrival until the cluster has confirmed their outcome.
 *
 * The worker runs a job and then reports its outcome. A handler releases its slot when it times out, because one that
 * hangs must not block the worker. The handler of a cancelled job may hold its slot until then, although the cluster
 * has already freed it. A job that arrives while `jobsMax` handlers run is returned, so that its timeout does not run
 * down here. Servers resend jobs on every connection, so a job is remembered until its report is answered.
 *
 * Units: instants are monotonic milliseconds.
 */
export class ClientJobs {
  readonly #jobsMax: number;
  readonly #calls: ClientCalls;
  readonly #output: ClientOutput;
  readonly #limits: ClientSessionLimits;
  readonly #jobs = new PassingMap<WorkId, Job>();
  #waiting = new Set<Job>();
  readonly #running = new PassingSet<Job>();
  /** Outcomes that wait for a connection, or for capacity to make another call. */
  readonly #unreported = new PassingMap<Job, WorkOutcome>();
  /** The answers to extensions that the present event has brought: the milliseconds that are left, or an error. */
  readonly #answers: (readonly [Job, number | Error])[] = [];
  /** No attempt times out before this instant. */
  #dueFrom = Infinity;
  #isDraining = false;
  /** Index of the log entry that applied the request whose answer is being handled. */
  #answerIndex = 0;

  constructor(jobsMax: number, calls: ClientCalls, output: ClientOutput, limits: ClientSessionLimits) {
    this.#jobsMax = jobsMax;
    this.#calls = calls;
    this.#output = output;
    this.#limits = limits;
  }

  /** When an attempt may time out; `undefined` if none can. */
  get nextDeadline(): number | undefined {
    return this.hasJobs && Number.isFinite(this.#dueFrom) ? this.#dueFrom : undefined;
  }

  /** Whether the worker was told to drain, and has nothing left to do. */
  get isDrained(): boolean {
    return this.#isDraining && !this.hasJobs;
  }

  get hasJobs(): boolean {
    return this.#jobs.size > 0;
  }

  /** Takes a job, unless it is a duplicate. */
  arrived(request: WorkRequest, storeId: string | undefined, now: number): void {
    const { workId, attempt, capability, timeout = Infinity } = request;
    const known = this.#jobs.get(workId);
    if (capability === cancelNotice && known !== undefined) this.#cancelled(known);
    if (timeout === 0) return;
    const job = { request, storeId, endsAt: now + timeout };
    if (known === undefined || known.request.attempt < attempt) {
      if (known !== undefined) this.#timedOut(known);
      this.#take(job);
    } else if (known.request.attempt === attempt) {
      known.again = job;
    }
  }

  /** Records the log index of an answer that is about to be handled. */
  answering(commitIndex: number): void {
    this.#answerIndex = commitIndex;
  }

  /** Takes the outcome of a handler, unless the handler was stopped before. */
  ended(request: WorkRequest, outcome: WorkOutcome): void {
    const job = this.#jobs.get(request.workId);
    if (job?.request !== request || !this.#running.delete(job)) return;
    const error = outcome.type === "Done" ? tooLargeError(outcome.result) : undefined;
    this.#unreported.set(job, error === undefined ? outcome : failure(error, true));
  }

  /** Returns the calls to make when a handler asks for more time: one, or none if the attempt is over. */
  extension({ request, extension, settle }: ClientEvent & { type: "extendJob" }, now: number): readonly Call[] {
    const job = this.#jobs.get(request.workId);
    if (job?.request !== request || !this.#running.has(job)) {
      settle(extension.timeLeftIn(undefined));
      return [];
    }
    const call: Call = new Call("submit", ownCallId, new Uint8Array(0), this.#limits.workReportTimeoutMs, (answer) => {
      const left = extension.timeLeftIn(answer as Uint8Array | Error);
      job.awaited?.delete(call);
      this.#answers.push([job, left]);
      settle(left);
    });
    call.extras = { request: extension.report };
    // Only an extension that was requested in time postpones the timeout. Otherwise a handler that keeps asking would
    // never be stopped while no server is reachable.
    if (now < job.endsAt) job.awaited = (job.awaited ?? new Set()).add(call);
    return [call];
  }

  /** Starts no further handlers. */
  drain(): void {
    this.#isDraining = true;
  }

  /** Starts the jobs and sends the reports for which there is capacity. Call this after each event. */
  proceed(now: number, isConnected: boolean): void {
    if (this.#answers.length > 0) for (const [job, left] of this.#answers.splice(0)) this.#extended(job, left, now);
    if (this.#waiting.size > 0) this.#startWaiting();
    if (this.#unreported.size === 0 || !isConnected) return;
    for (const job of this.#unreported.keys()) {
      if (this.#calls.roomBeside(0, 0) === 0) break;
      this.#report(job, this.#unreported.get(job) as WorkOutcome, now);
    }
  }

  deadline(now: number): void {
    if (now < this.#dueFrom) return;
    let dueFrom = Infinity;
    for (const job of this.#jobs.values()) {
      if (job.awaited?.size) continue;
      if (job.endsAt <= now) this.#timedOut(job);
      else dueFrom = Math.min(dueFrom, job.endsAt);
    }
    this.#dueFrom = Math.max(dueFrom, now + this.#limits.callScanMs);
  }

  /** Stops the handlers, and starts no others. `proceed` reports their attempts as failed. */
  close(): void {
    this.#isDraining = true;
    for (const job of this.#running)
      this.#stop(job, new RequestError("ERR_CLOSED", "unknown", "the worker was closed"));
  }

  /** Stops the handlers and forgets all jobs, because the cluster gives them to others. */
  end(error: RequestError | SessionError): void {
    for (const job of this.#running) this.#stop(job, error);
    for (const all of [this.#jobs, this.#waiting, this.#unreported]) all.clear();
  }

  #startWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = new Set();
    for (const job of waiting) {
      if (this.#isDraining || this.#running.size >= this.#jobsMax || job.request.capability === recallNotice) {
        this.#unreported.set(job, { type: "Returned" });
      } else {
        this.#running.add(job);
        this.#output.add({ type: "startWork", request: job.request, storeId: job.storeId });
      }
    }
  }

  #take(job: Job): void {
    this.#jobs.set(job.request.workId, job);
    this.#waiting.add(job);
    this.#dueFrom = Math.min(this.#dueFrom, job.endsAt);
  }

  #extended(job: Job, left: number | Error, now: number): void {
    if (typeof left === "number") job.endsAt = Math.max(job.endsAt, now + left);
    this.#dueFrom = Math.min(this.#dueFrom, Math.max(job.endsAt, now));
    if (!isRequestError(left) || left.code !== "ERR_ATTEMPT_OVER" || !this.#running.has(job)) return;
    this.#output.add({ type: "cancelWork", request: job.request, error: left });
  }

  /**
   * Handles a cancelled job. The worker still reports it, because the report tells the cluster that the slot is free.
   */
  #cancelled(job: Job): void {
    if (this.#waiting.delete(job)) this.#unreported.set(job, { type: "Returned" });
    if (!this.#running.has(job)) return;
    const error = new RequestError("ERR_ABORTED", "unknown", "the job was cancelled");
    this.#output.add({ type: "cancelWork", request: job.request, error });
  }

  /**
   * Handles a timeout. The report comes too late to count, but tells the cluster that this worker is alive and can take
   * more jobs.
   */
  #timedOut(job: Job): void {
    this.#jobs.delete(job.request.workId);
    if (this.#waiting.delete(job)) this.#unreported.set(job, { type: "Returned" });
    if (!this.#running.has(job)) return;
    this.#stop(job, new RequestError("ERR_TIMEOUT", "unknown", "the attempt has reached its time limit"));
  }

  #stop(job: Job, error: RequestError | SessionError): void {
    this.#running.delete(job);
    this.#unreported.set(job, failure(error));
    this.#output.add({ type: "stopWork", request: job.request, error });
  }

  #report(job: Job, outcome: WorkOutcome, now: number): void {
    const { workId, attempt } = job.request;
    const payload = outcome.type === "Done" ? outcome.result : new Uint8Array(0);
    const call = new Call("submit", ownCallId, payload, this.#limits.workReportTimeoutMs, (answer) => {
      const isHeld = this.#jobs.get(workId) === job;
      const isLost = isRequestError(answer) && (answer.code === "ERR_TIMEOUT" || answer.code === "ERR_DISCONNECTED");
      // Resending is safe, because the cluster counts one report for each attempt. After an outage a late result counts
      // too.
      if (isLost && (isHeld || outcome.type === "Done")) this.#unreported.set(job, outcome);
      if (isLost || !isHeld) return;
      this.#jobs.delete(workId);
      const { again } = job;
      const isApplied = !(answer instanceof Error) && this.#answerIndex > 0;
      if (isApplied && again !== undefined && again.request.logIndex >= this.#answerIndex) this.#take(again);
    });
    call.extras = { request: { type: "FinishWork", workId, attempt, outcome } };
    this.#unreported.delete(job);
    this.#calls.add(call, now);
  }
}

function failure({ message }: Error, isResultInvalid?: true): WorkOutcome {
  return { type: "Failed", problem: message, isResultInvalid };
}
