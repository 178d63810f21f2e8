import type { EndAttempt, JobDecisions, LogRecord } from "../../../../generated/log/messages.ts";
import type { FinishWork, SessionId, TakeWork, WorkId } from "../../../../generated/protocol/messages.ts";
import { newestVersion } from "../../../../generated/protocol/versions.ts";
import { isRunning, type Job } from "../../replicated/jobs/job.ts";
import { extensionIn } from "../../replicated/jobs/job-extensions.ts";
import type { RunningAttempt, StateEffect } from "../../replicated/state-effect.ts";
import { cancelNotice, recallNotice } from "../../shared/job-notices.ts";
import { answerVersion } from "../../shared/negotiation.ts";
import { readsIn } from "../../shared/poll-notices.ts";
import { readableError } from "../../shared/refusal.ts";
import { hasJobKeys } from "../../shared/versions.ts";
import type { LoggedCommand } from "../commands.ts";
import type { LiveSession } from "../live-session.ts";
import { isDismissed, type JobContent, JobDelivery, overNotice } from "./job-delivery.ts";
import type { JobParts } from "./job-parts.ts";
import { JobReaders } from "./job-readers.ts";
import type { TranscodedJob } from "./job-transcoding.ts";
import { ENDS_MAX, Lease, Leases } from "./leases.ts";
import { type Choice, Scheduler } from "./scheduler.ts";
import { WorkerPool } from "./worker-pool.ts";
import type { WorkerSlots } from "./worker-slots.ts";

/**
 * The leader's job dispatcher. It decides when attempts begin, and when attempts without a report
 * end.
 *
 * Theory of operation. `decide` makes the decisions at the moment at which an entry is written, so none waits in a queue.
 * `Scheduler` chooses among the workers of `WorkerPool`, and `JobReaders` knows what they read. When the entry is applied,
 * the leader updates its view of every job that changed stage, whatever the cause. It sends each new attempt, and keeps a
 * timer for it in `Leases`. It makes no further decisions until the entry is applied, so it need not track decisions in
 * flight.
 *
 * An attempt counts once its job was sent to a worker. A new leader cannot know whether the attempts that it finds were
 * sent. So it asks each reconnecting worker to return the attempts that the worker does not have.
 *
 * Invariants, which `verify/simulator/jobs/` checks: (1) a job is sent only after its attempt is in the log; (2) every running
 * attempt has a lease; (3) every waiting job is in the scheduler, or in the choice that is in flight; (4) no timer or delay
 * waits for any of this.
 */
export class Dispatcher {
  readonly #parts: JobParts;
  readonly #delivery: JobDelivery;
  readonly #leases: Leases;
  readonly #readers: JobReaders;
  readonly #scheduler: Scheduler;
  readonly #workers: WorkerPool;
  /** The attempts that the next entry is to end. */
  readonly #ending = new Set<Lease>();
  /** The scheduler's choice for the entry in flight, which is neither applied nor failed. */
  #underWay: Choice | undefined;
  /** The service's active version when the waiting jobs were queued. */
  #version: number;
  #isDeciding = false;
  #hasAskedForEntry = false;
  /** After a failure the dispatcher asks for no entry until then. */
  #restsUntil: number | undefined;
  #failingSince: number | undefined;

  constructor(parts: JobParts) {
    const { replicated, entryUnixMs, output } = parts;
    this.#parts = parts;
    this.#version = replicated.service.version;
    this.#delivery = new JobDelivery(parts);
    this.#leases = new Leases(parts.limits);
    this.#readers = new JobReaders(parts, (capability) => this.#connectedFor(capability));
    this.#scheduler = new Scheduler({
      replicated,
      entryUnixMs,
      groupOf: (job) => {
        this.#readers.warnUnlessRead(job);
        return this.#readers.groupOf(job);
      },
      typeAdded: (capability) => this.#workers.typeAdded(capability),
      priorityFailed: ({ workId, capability }, error) =>
        output.report({ type: "jobPriorityFailed", workId, capability, error: readableError(error) }),
    });
    this.#workers = new WorkerPool(parts, this.#scheduler, this.#readers);
  }

  get nextDeadline(): number | undefined {
    if (!this.#isDeciding) return this.#delivery.paused.next;
    const at = Math.min(
      this.#delivery.paused.next ?? NEVER,
      this.#leases.nextDeadline ?? NEVER,
      this.#readers.retries.next ?? NEVER,
      this.#scheduler.slowed.next ?? NEVER,
      this.#restsUntil ?? NEVER,
    );
    return at === NEVER ? undefined : at;
  }

  /** Whether an entry with decisions is not applied yet. */
  get awaitsEntry(): boolean {
    return this.#underWay !== undefined;
  }

  /** Whether a job breaks invariant 2 or 3, and so would never end. */
  hasLost(job: Job): boolean {
    if (job.policy === undefined) return false;
    if (isRunning(job)) return this.#leases.get(job.workId)?.attempt !== job.begun;
    return job.stage === "Waiting" && !this.#scheduler.isQueued(job) && !this.#underWay?.jobs.includes(job);
  }

  /** Begins a leadership. Every running attempt may have reached its worker. */
  start(now: number): void {
    const { replicated, sessionOf } = this.#parts;
    this.#isDeciding = true;
    for (const job of replicated.jobs.jobs()) {
      // A job without a policy has no counted attempts, and the replicated state assigns it.
      if (job.policy === undefined) continue;
      if (isRunning(job)) this.#inherit(job, now);
      else this.#scheduler.follow(job.workId, job.capability);
    }
    for (const sessionId of replicated.sessions.keys()) {
      const session = sessionOf(sessionId);
      if (session?.connection !== undefined) this.#workers.connected(session, now);
    }
  }

  /** A leader that stops reads no reports, so it starts and ends no attempts. */
  stop(): void {
    this.#isDeciding = false;
  }

  // ---------------------------------------------------------------- entries

  /** The decisions for the entry with these records. */
  decide(records: readonly LogRecord[], now: number): JobDecisions | undefined {
    this.#hasAskedForEntry = false;
    if (!this.#isDeciding || this.#underWay !== undefined) return undefined;
    const ends = this.#ends();
    if (this.#leases.size > 0) this.#noteReports(records);
    const choice = this.#scheduler.choose(now);
    if (ends.length + choice.begins.length === 0) return undefined;
    this.#underWay = choice;
    return { ends, begins: choice.begins, limits: choice.limits };
  }

  applied(effects: readonly StateEffect[], now: number): void {
    const { jobs, decisions, service } = this.#parts.replicated;
    this.#failingSince = undefined;
    this.#scheduler.followPauses();
    for (const [workId, capability] of jobs.moved) this.#follow(workId, capability, now);
    for (const effect of effects) {
      if (effect.type === "extended") this.#extended(effect.attempt, now);
      // A full outbox has space again, or a session that gets no jobs has survived its expiry.
      else if (effect.type === "acknowledged" || effect.type === "survived") this.#workers.heard(effect.sessionId);
      else if (effect.type === "respond") this.#workers.answered(effect.sessionId);
    }
    if (decisions !== undefined) this.#settle(now);
    if (service.version === this.#version) return;
    this.#version = service.version;
    // A worker whose result the former version could not read may take its job again, so the jobs are grouped anew.
    for (const job of jobs.jobs()) if (job.policy !== undefined) this.#scheduler.follow(job.workId, job.capability);
  }

  /** `record` is `undefined` for the entry as a whole, whose decisions have failed with it. */
  commitFailed(record: LogRecord | undefined, now: number): void {
    const { retryAfterMs } = this.#parts.limits;
    if (record === undefined) {
      this.#hasAskedForEntry = false;
      this.#restsUntil = now + retryAfterMs;
      this.#settle(now);
    } else if (record.type === "ExpireSession" || record.type === "CloseSession") {
      // The session lives on, so it can get jobs again.
      this.#workers.heard(record.sessionId);
    }
    this.#failingSince ??= now;
    const outageMs = now - this.#failingSince + retryAfterMs;
    this.#leases.stalled(outageMs, now);
    if (record?.type !== "FinishWork") return;
    const { workId } = extensionIn(record) ?? record;
    const lease = this.#leases.get(workId);
    if (lease?.lastRequest === undefined || lease.state !== "sent") return;
    // Extends the lease, so that the worker has time to send its report again.
    this.#ending.delete(lease);
    this.#leases.holdAfter(lease, outageMs + retryAfterMs, now);
  }

  stepBegins(now: number): void {
    this.#leases.stepBegins(now);
  }

  /** Asks for an entry if there is something to decide. */
  stepEnded(now: number): void {
    this.#delivery.stepEnded();
    this.#leases.stepEnded(now);
    const expectsEntry = this.#hasAskedForEntry || this.#underWay !== undefined;
    if (!this.#isDeciding || expectsEntry || this.#restsUntil !== undefined) return;
    this.#hasAskedForEntry = this.#ending.size > 0 || this.#scheduler.hasChoice(now);
    if (this.#hasAskedForEntry) this.#parts.output.wake();
  }

  deadline(now: number): void {
    this.#delivery.deadline(now);
    if (!this.#isDeciding) return;
    this.#scheduler.deadline(now);
    if (now >= (this.#restsUntil ?? NEVER)) this.#restsUntil = undefined;
    for (let job = this.#readers.takeRetry(now); job !== undefined; job = this.#readers.takeRetry(now))
      this.#scheduler.follow(job.workId, job.capability);
    for (let lease = this.#leases.takeDue(now); lease !== undefined; lease = this.#leases.takeDue(now))
      this.#overdue(lease, now);
  }

  // ---------------------------------------------------------------- sessions

  connected(session: LiveSession, now: number): void {
    this.#workers.connected(session, now);
    for (const worker of this.#workers.of(session.sessionId)) {
      for (const lease of this.#leasesOf(worker)) {
        // A gateway forgets a job that its worker has extended.
        if (lease.state !== "cancelled" && lease.job.holder !== session.sessionId) continue;
        this.#send(lease, now);
        // The connection may belong to a new process, which would never report on a cancelled job.
        if (lease.state === "cancelled") this.#release(lease);
      }
    }
  }

  disconnected(sessionId: SessionId): void {
    this.#delivery.end(sessionId);
    this.#readers.transcoded.forget(sessionId);
    for (const worker of this.#workers.of(sessionId)) {
      // A gateway says again what it wants, and drops the jobs that it has not passed on.
      if (worker.way === "pulled") worker.limit = 0;
      for (const lease of this.#leasesOf(worker)) this.#takeBack(lease);
    }
  }

  sessionEnded(sessionId: SessionId): void {
    this.#workers.sessionEnded(sessionId);
  }

  /** Notes a keep-alive, by which a gateway confirms the jobs that it has received. */
  keptAlive({ sessionId }: LiveSession): void {
    this.#workers.heard(sessionId);
    this.#leases.confirmAll(sessionId);
  }

  /** Whether a report on a running attempt has a result that only a version after the active one can hold. */
  hasNewerResult(report: FinishWork): boolean {
    return this.#readers.transcoded.hasNewerResult(report);
  }

  /** Sees a worker's request on its way into the log, and returns the command to log. */
  requested(session: LiveSession, request: FinishWork | TakeWork, now: number): LoggedCommand {
    if (request.type === "TakeWork") {
      this.#demanded(session, request, now);
      return request;
    }
    const extension = extensionIn(request);
    const { workId, attempt } = extension ?? request;
    const lease = this.#leases.get(workId);
    const worker = lease?.worker;
    // A worker over HTTP may report to any member, and so through any gateway.
    const mayEnd = lease?.job.stage === "Taken" ? session.isGateway : worker?.session === session;
    const isCurrent = lease !== undefined && lease.attempt === attempt && lease.state !== "cancelled";
    if (!isCurrent || !mayEnd) {
      // The handler of a cancelled job has ended, which frees its slot.
      if (lease?.state === "cancelled" && mayEnd && extension === undefined) this.#release(lease);
      // Even a late report shows that the worker is alive. The replicated state decides how it is answered.
      if (!session.isGateway) this.#workers.heard(session.sessionId);
      return request;
    }
    lease.requested({ session, requestId: request.requestId });
    this.#leases.change(lease, "confirmed");
    // The request has come after the time limit but before the attempt's end is logged, so it gets its chance.
    if (lease.state === "sent" && this.#ending.delete(lease)) this.#leases.hold(lease, now + REPORT_CHECK_MS);
    if (extension !== undefined) return request;
    lease.isReported = true;
    if (worker?.way === "pushed") {
      // Otherwise the job would come straight back to the worker that does not want it.
      worker.isSilent = request.outcome.type === "Returned" && !lease.isRecalled;
      if (worker.isSilent) this.#scheduler.returned(worker, lease.job.capability);
    }
    const outcome = this.#readers.outcomeOf(session, lease, request.outcome, now);
    return outcome === request.outcome ? request : { ...request, outcome };
  }

  // ---------------------------------------------------------------- decisions

  #ends(): readonly EndAttempt[] {
    const ends: EndAttempt[] = [];
    for (const { job, attempt, state } of this.#ending) {
      ends.push({ workId: job.workId, attempt, until: job.until ?? 0, counts: state !== "returning" });
      if (ends.length === ENDS_MAX) break;
    }
    return ends;
  }

  /** A report frees its slot for a job that begins in the same entry. */
  #noteReports(records: readonly LogRecord[]): void {
    for (const record of records) {
      if (record.type !== "FinishWork") continue;
      const lease = this.#leases.get(record.workId);
      if (!lease?.isReported || lease.lastRequest?.requestId !== record.requestId) continue;
      // A report gives no room to a gateway, which asks for each job, or to a full outbox.
      const freed = lease.worker?.way === "pushed" ? lease.worker : undefined;
      this.#scheduler.ending(lease.job.capability, freed);
    }
  }

  /** Requeues the jobs of the last choice that did not start. */
  #settle(now: number): void {
    const { replicated, limits } = this.#parts;
    const { jobs = [], slotGroups = [] } = this.#underWay ?? {};
    this.#underWay = undefined;
    const left = jobs.filter((job) => job.stage === "Waiting" && replicated.jobs.get(job.workId) === job);
    for (const { workId, capability } of left) this.#scheduler.follow(workId, capability);
    if (left.length === 0) return;
    for (const slotGroup of slotGroups) this.#scheduler.wake(slotGroup);
    // Backs off if nothing has changed, because the same choice would fail again at once.
    const wouldRepeat = left.length === jobs.length && slotGroups.every(({ room }) => room > 0);
    if (wouldRepeat) this.#restsUntil ??= now + limits.retryAfterMs;
  }

  /** A gateway says how many jobs of a type it wants, or which versions of them its workers read. */
  #demanded(session: LiveSession, { capability, count }: TakeWork, now: number): void {
    const reads = readsIn(capability);
    const worker = this.#workers.demand(session, reads?.capability ?? capability);
    if (reads === undefined) worker.limit = count;
    else this.#readers.transcoded.declare(session.sessionId, reads.capability, reads);
    if (count > 0) this.#scheduler.expectJobs(capability, now);
    worker.isSilent = false;
    this.#scheduler.wake(worker);
  }

  hasWorker(capability: string): boolean {
    return this.#connectedFor(capability).some(({ limit }) => limit > 0);
  }

  #connectedFor(capability: string): readonly WorkerSlots[] {
    const workers = this.#scheduler.slotGroupsOf(capability) as readonly WorkerSlots[];
    return workers.filter(({ session }) => session.connection !== undefined);
  }

  // ---------------------------------------------------------------- leases

  /** Updates the leases and the scheduler for a job that has changed stage. Its previous attempt, if any, is over. */
  #follow(workId: WorkId, capability: string, now: number): void {
    const job = this.#parts.replicated.jobs.get(workId);
    const lease = this.#leases.get(workId);
    if (lease !== undefined) this.#attemptOver(lease, job === undefined, now);
    this.#scheduler.follow(workId, capability);
    if (job === undefined) this.#readers.forget(workId, capability);
    else if (isRunning(job)) this.#begun(job, now);
  }

  #begun(job: Job, now: number): void {
    const lease = this.#leaseFor(job, now);
    const { worker } = lease;
    this.#leases.hold(lease, now + lease.timeoutMs);
    this.#scheduler.expectJobs(job.capability, now, worker);
    if (worker?.way === "pulled") worker.limit = Math.max(0, worker.limit - 1);
    // The entry has put the job into the session's outbox, which delivers it.
    if (worker?.way === "request") this.#leases.change(lease, "sent");
    else if (!this.#send(lease, now)) this.#takeBack(lease);
  }

  /** Takes over an attempt of an earlier leader, which may have sent it. */
  #inherit(job: Job, now: number): void {
    const lease = this.#leaseFor(job, now);
    const restMs = (job.until ?? 0) - this.#parts.entryUnixMs();
    this.#leases.change(lease, "sent");
    lease.isRepeated = true;
    this.#leases.hold(lease, now + restMs);
    this.#leases.holdAfter(lease, lease.timeoutMs - restMs, now);
    // Workers of earlier releases rely on this grace period.
    if (this.#isOldWorker(lease.worker)) this.#leases.hold(lease, now + this.#parts.limits.workGraceMinMs);
  }

  #isOldWorker(worker: WorkerSlots | undefined): boolean {
    const session = worker && this.#parts.replicated.sessions.get(worker.sessionId);
    return session !== undefined && !hasJobKeys(answerVersion(1, session.capabilities, newestVersion));
  }

  #leaseFor(job: Job, now: number): Lease {
    const { holder, stage, capability } = job;
    const session = holder === undefined ? undefined : this.#parts.sessionOf(holder);
    if (session === undefined) return new Lease(job, undefined, now);
    const worker =
      stage === "Taken" ? this.#workers.demand(session, capability) : this.#workers.ownSlots(session, capability);
    worker.jobs.add(job);
    return new Lease(job, worker, now);
  }

  #leasesOf({ jobs }: WorkerSlots): readonly Lease[] {
    return Array.from(jobs, ({ workId }) => this.#leases.get(workId) as Lease).sort(
      (a, b) => a.job.workId - b.job.workId,
    );
  }

  #extended({ workId, endsAtUnixMs }: RunningAttempt, now: number): void {
    const lease = this.#leases.get(workId);
    if (lease?.state !== "sent") return;
    const endsAt = now + endsAtUnixMs - this.#parts.replicated.newestUnixMs;
    lease.workerEndsAt = Math.max(lease.workerEndsAt, endsAt);
    this.#ending.delete(lease);
    this.#leases.hold(lease, endsAt);
  }

  #overdue(lease: Lease, now: number): void {
    const { state, worker } = lease;
    if (state === "cancelled") this.#release(lease);
    else if (lease.awaitsCommit) this.#leases.hold(lease, now + REPORT_CHECK_MS);
    else if (state === "sent") this.#ending.add(lease);
    else this.#takeBack(lease);
    const hasTimedOut = this.#ending.has(lease) && state !== "returning";
    if (!hasTimedOut || worker === undefined) return;
    // A gateway that has confirmed the job is alive, and has other workers than the one that failed.
    if (worker.way === "pulled" && state === "sent") return;
    // A dead worker keeps its session for a while, and would use up the attempts of one job after the other.
    this.#workers.silence(worker);
  }

  /** Ends an attempt without counting it, unless a worker may have received it. */
  #takeBack(lease: Lease): void {
    const { worker, job, attempt, state } = lease;
    if (!this.#leases.change(lease, "takenBack")) return;
    // The gateway may only be slow. It reads this notice before the answer to its keep-alive, and drops the job.
    if (state === "unconfirmed" && worker !== undefined)
      this.#delivery.addAtOnce(worker.session, overNotice({ ...job, attempt }));
    this.#ending.add(lease);
  }

  /** The handler of a cancelled job keeps its slot until it reports, or until its time limit. */
  #attemptOver(lease: Lease, isGone: boolean, now: number): void {
    const { worker, state, isReported } = lease;
    const isCancelled = isGone && state === "sent" && !isReported && !this.#ending.has(lease);
    // Only a worker with its own session has slots to protect. Its limit is 0 once that session has ended.
    const holdsSlot = worker?.way === "pushed" && worker.limit !== 0;
    if (!isCancelled || !holdsSlot) {
      this.#release(lease);
      return;
    }
    this.#leases.change(lease, "cancelled");
    this.#send(lease, now);
  }

  #release(lease: Lease): void {
    const { worker, job } = lease;
    this.#leases.delete(lease);
    this.#ending.delete(lease);
    if (worker?.jobs.delete(job) === true) this.#scheduler.wake(worker);
  }

  // ---------------------------------------------------------------- sending

  /** Returns false if the worker has no connection. */
  #send(lease: Lease, now: number): boolean {
    const { worker } = lease;
    if (worker === undefined || worker.way === "request") return false;
    return this.#delivery.add(worker.session, (at) => this.#handOver(worker, lease, at), now);
  }

  /**
   * Runs when the connection has space for a lease's job, which can be long after `#send`. Decides what the worker gets
   * now, and updates the lease to match.
   */
  #handOver(worker: WorkerSlots, lease: Lease, now: number): JobContent | undefined {
    const { job, attempt } = lease;
    const { workId, capability } = job;
    const { session } = worker;
    if (lease.state === "cancelled") return { workId, attempt, capability: cancelNotice, payload: NOTHING, timeout: 0 };
    const isBarred = session.ending || isDismissed(this.#parts.replicated, session, capability);
    // Otherwise the scheduler would choose this worker again before its session has ended.
    worker.isSilent ||= isBarred;
    const isOver = this.#leases.get(workId) !== lease || this.#ending.has(lease);
    if (isOver) return insteadOfJob(lease);
    if (isBarred) return this.#withhold(lease);
    const transcoded = this.#readableFor(worker, job);
    if (lease.state === "sent") return this.#repeat(lease, transcoded, now);
    if (transcoded === undefined) return this.#withhold(lease);
    // The time limit starts now, so that a slow connection takes no time from the handler.
    lease.workerEndsAt = now + lease.timeoutMs;
    this.#leases.hold(lease, lease.workerEndsAt);
    this.#leases.change(lease, worker.way === "pulled" ? "sentToGateway" : "sent");
    lease.guess = this.#readers.transcoded.hasNamed(session, capability) ? undefined : transcoded;
    return this.#contentOf(lease, transcoded, now);
  }

  /** A job in a version that the worker reads, if there is one. */
  #readableFor(worker: WorkerSlots, job: Job): TranscodedJob | undefined {
    const transcoded = this.#readers.transcodeFor(worker.session, job);
    return transcoded === undefined || this.#readers.lacksKeys(worker, job) ? undefined : transcoded;
  }

  /** Handles a job that its worker may no longer get, or can no longer read. */
  #withhold(lease: Lease): JobContent | undefined {
    if (lease.state === "unsent") this.#takeBack(lease);
    return insteadOfJob(lease);
  }

  /** Sends an attempt again over a new connection, because the former connection may have lost it. */
  #repeat(lease: Lease, transcoded: TranscodedJob | undefined, now: number): JobContent {
    lease.isRepeated = true;
    // A worker that has forgotten the job would run it again, while its report is on the way.
    const mayHaveForgotten = lease.isReported || lease.workerEndsAt - now < 1;
    if (transcoded === undefined || mayHaveForgotten) return this.#recall(lease, now);
    return this.#contentOf(lease, transcoded, now);
  }

  #contentOf(lease: Lease, { payload }: TranscodedJob, now: number): JobContent {
    const { workId, capability } = lease.job;
    const timeout = Math.min(Math.round(lease.workerEndsAt - now), TIMEOUT_MAX_MS);
    const content = { workId, attempt: lease.attempt, capability, payload, timeout };
    const keys = this.#parts.replicated.jobPort?.keysOf(workId);
    return keys === undefined ? content : { ...content, ...keys };
  }

  /** Builds a recall notice. A worker that has the attempt ignores the notice, and any other worker returns the attempt. */
  #recall(lease: Lease, now: number): JobContent {
    if (!lease.isRecalled) this.#leases.holdAfter(lease, 0, now);
    lease.isRecalled = true;
    return { workId: lease.job.workId, attempt: lease.attempt, capability: recallNotice, payload: NOTHING };
  }
}

/** The request that replaces a job which is not sent. Only a gateway needs one, because it counts the jobs that it gets. */
function insteadOfJob({ worker, job, attempt }: Lease): JobContent | undefined {
  return worker?.way === "pulled" ? overNotice({ ...job, attempt }) : undefined;
}

const NEVER = Number.POSITIVE_INFINITY;
const NOTHING = new Uint8Array(0);
/** The greatest timeout that fits into a `WorkRequest`. */
const TIMEOUT_MAX_MS = 2 ** 32 - 1;
/** How often an overdue attempt checks whether its report is still on the way into the log. */
const REPORT_CHECK_MS = 100;
