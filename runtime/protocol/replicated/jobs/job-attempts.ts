import type { EndAttempt, EndReason, LogRecord, WorkPolicy } from "../../../../generated/log/messages.ts";
import type { Extend, ExtensionMessage } from "../../../../generated/work-extension/messages.ts";
import { askedJobsMax } from "../../shared/negotiation.ts";
import type { CurrentEntry } from "../current-entry.ts";
import { hasFinalFailures } from "../format-features.ts";
import type { MachineEvents } from "../machine-events.ts";
import type { OutcomeDigest } from "../outcome-digest.ts";
import type { ServiceState } from "../service-state.ts";
import type { AttemptEnded } from "../state-effect.ts";
import type { SessionInfo } from "../state-machine.ts";
import { isRunning, type Job, pauseAfter } from "./job.ts";
import type { JobQueue } from "./job-queue.ts";

type Report = LogRecord & { readonly type: "FinishWork" };

/** What `JobAttempts` needs from the replicated state. */
export interface AttemptParts {
  readonly entry: CurrentEntry;
  readonly jobs: JobQueue;
  readonly events: MachineEvents;
  readonly digest: OutcomeDigest;
  readonly service: Pick<ServiceState, "format">;
}

/**
 * Ends job attempts: by the worker's report, by the time limit, or with the worker's session. A job that is not
 * cancelled ends in one call of `workDone` that returns, or in one call of `workFailed`.
 */
export class JobAttempts {
  readonly #parts: AttemptParts;

  constructor(parts: AttemptParts) {
    this.#parts = parts;
  }

  /** Whether a report is about the running attempt, and comes from a session that may end the attempt. */
  counts({ sessionId, workId, attempt, isGateway }: Report): boolean {
    const job = this.#parts.jobs.get(workId);
    if (job?.policy === undefined || job.begun !== attempt) return false;
    return job.stage === "Taken" ? isGateway : job.stage === "Held" && job.holder === sessionId;
  }

  /** Applies a report that `counts` has accepted. */
  finish({ workId, outcome }: Report, worker: SessionInfo): void {
    const { jobs, events } = this.#parts;
    const job = jobs.get(workId) as Job;
    if (outcome.type === "Returned") {
      // Otherwise the job would come straight back to the worker that does not want it.
      if (job.stage === "Held" && !jobs.isLeaderScheduled(job)) jobs.routes.silence(worker.sessionId);
      jobs.handBack(job, outcome.mayHaveRun);
      return;
    }
    job.lost = 0;
    jobs.routes.clearOfSuspicion(job);
    const problem = outcome.type === "Failed" ? outcome.problem : events.workDone(job, outcome.result, worker);
    if (problem !== undefined) {
      // A report from before a rollback of the format is stored without `isFinal`.
      const isFinal = outcome.type === "Failed" && outcome.isFinal && hasFinalFailures(this.#parts.service.format);
      this.#fail(job, problem, isFinal);
      return;
    }
    this.#ended(job, "done", undefined);
    jobs.cancel(workId);
  }

  /** Gives an attempt more time if the sender of `report` may end the attempt. Returns the answer. */
  extend(report: Report, { workId, attempt, timeout }: Extend): ExtensionMessage {
    if (!this.counts({ ...report, workId, attempt })) return { type: "Over" };
    const { jobs, entry } = this.#parts;
    const extended = jobs.extend(jobs.get(workId) as Job, timeout);
    entry.effects.push({ type: "extended", sessionId: report.sessionId, attempt: extended });
    // The cap matters only if an operator has set the time back.
    return { type: "Extended", timeout: Math.min(extended.endsAtUnixMs - entry.atUnixMs, 2 ** 32 - 1) };
  }

  /**
   * Notes a report that came too late. The report does not affect the job's outcome, but it shows that the job has not
   * crashed its worker.
   */
  lateReport({ workId, attempt }: Report): void {
    const { jobs } = this.#parts;
    const job = jobs.get(workId);
    if (job === undefined || job.lost === 0) return;
    // Only the attempt that has ended last counts. A report of an older one says nothing about the losses since.
    if (attempt !== job.begun - (isRunning(job) ? 1 : 0)) return;
    job.lost = 0;
    if (job.stage === "Waiting") jobs.requeue(job, 0);
    else jobs.routes.clearOfSuspicion(job);
  }

  /** Applies the leader's decision to end an attempt. */
  end({ workId, attempt, until, counts }: EndAttempt): void {
    const { jobs } = this.#parts;
    const job = jobs.get(workId);
    // The leader has decided before this entry was applied. The attempt may have ended or been extended since.
    if (job === undefined || !isRunning(job) || job.begun !== attempt || job.until !== until) return;
    if (counts) this.#timedOut(job);
    else jobs.handBack(job);
  }

  /** Ends the delays that have expired, and before format 3 also the attempts that have timed out. */
  fireDeadlines(countMax: number): void {
    const { jobs } = this.#parts;
    for (let count = 0; count < countMax; count++) {
      const job = jobs.takeDue();
      if (job === undefined) return;
      if (job.stage === "Delayed") {
        jobs.requeue(job, 0);
        continue;
      }
      // A worker that has let its time run out may hang, so it gets no further job until the log hears from it.
      if (job.stage === "Held" && job.holder !== undefined) jobs.routes.silence(job.holder);
      this.#timedOut(job);
    }
  }

  /**
   * Ends the attempts of a session that has ended. A worker that can report, and closes cleanly, has reported every job
   * that it started.
   */
  sessionEnded(session: SessionInfo, reason: EndReason): void {
    const { jobs } = this.#parts;
    const hasReported = reason === "ClientShutdown" && askedJobsMax(session.capabilities) !== undefined;
    for (const job of jobs.sessionEnded(session)) {
      // `workFailed` of an earlier job may have cancelled this one.
      if (jobs.get(job.workId) === undefined) continue;
      // The worker may have continued the session of a process that died at this job.
      if (hasReported) jobs.handBack(job, true);
      else this.#lose(job, `the worker's session has ended (${reason})`);
    }
  }

  #timedOut(job: Job): void {
    this.#lose(job, `the worker has not reported within ${job.policy?.timeoutMs} ms`);
  }

  #lose(job: Job, problem: string): void {
    job.lost += 1;
    this.#fail(job, problem);
  }

  #fail(job: Job, problem: string, isFinal = false): void {
    const { jobs, events } = this.#parts;
    const policy = job.policy as WorkPolicy;
    if (job.begun < policy.attemptsMax && !isFinal) {
      this.#ended(job, "retried", problem);
      jobs.requeue(job, pauseAfter(job.begun, policy));
      return;
    }
    this.#ended(job, "failed", problem);
    jobs.failedCount += 1;
    jobs.cancel(job.workId);
    events.workFailed(job, problem, isFinal);
  }

  #ended({ workId, begun, capability }: Job, outcome: AttemptEnded["outcome"], problem: string | undefined): void {
    const { digest, entry } = this.#parts;
    digest.attemptEnded(workId, begun, outcome);
    entry.effects.push({ type: "attemptEnded", workId, attempt: begun, capability, outcome, problem });
  }
}
