import type { LogRecord } from "../../../../generated/log/messages.ts";
import type { FinishWork, SessionId, TakeWork, WorkId } from "../../../../generated/protocol/messages.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import { extensionIn } from "../../replicated/jobs/job-extensions.ts";
import { isolationOf } from "../../replicated/jobs/job-isolation.ts";
import { leaderOwner } from "../../replicated/jobs/workers.ts";
import type { RunningAttempt, StateEffect } from "../../replicated/state-effect.ts";
import { cancelNotice, recallNotice } from "../../shared/job-notices.ts";
import { askedWorkVersions, takesNotices } from "../../shared/negotiation.ts";
import { saysUnknownRecall } from "../../shared/old-protocols/error-texts.ts";
import { readsIn } from "../../shared/poll-notices.ts";
import { isDismissed, type JobContent, JobDelivery, overNotice } from "../jobs/job-delivery.ts";
import type { JobLeader, JobParts } from "../jobs/job-leader.ts";
import { JobTranscoder, type TranscodedJob } from "../jobs/job-transcoding.ts";
import { otherPollsMax, overtakenMax, refusedJobsMin, retryPauseMs } from "../jobs/refused-jobs.ts";
import type { LiveSession } from "../live-session.ts";
import { GracePeriods } from "./grace-periods.ts";
import { LeaderSession } from "./leader-session.ts";
import { type ParkedGroup, ParkedJobs, type Unanswered } from "./parked-jobs.ts";

/**
 * The leader's job dispatcher for formats 1 and 2 of the log. It delivers attempts to their workers, and ensures that an
 * attempt counts only if a worker could run it. This folder gets no new features: they go into `Dispatcher`.
 *
 * Theory of operation. The replicated state assigns jobs without knowing connections, outages or versions of the
 * schema, and counts every attempt that is not returned. The leader knows these things, and acts with the records that
 * any member applies:
 *
 * - A worker is asked to return an attempt if it cannot read the job, if the attempt has lost much of its time on the way,
 *   or if the handler of a cancelled job still occupies the slot (`recallNotice`).
 * - The leader itself returns the attempts that a gateway was assigned but never received (`LeaderSession`).
 * - A job that came back unread is taken out of the queue until a worker can read it (`ParkedJobs`). So is one whose
 *   result has a version that the service cannot read. The jobs behind it are taken in growing numbers (`Backlog`),
 *   because each one that passes the worker costs two entries.
 * - No timeout fires while one of these records is on its way, or while a worker may be returning from an outage
 *   (`GracePeriods`), unless a command meets a due timer.
 *
 * None of this is replicated. A new leader assumes that every running attempt may have reached its worker.
 */
export class OldDispatcher implements JobLeader {
  readonly #parts: JobParts;
  readonly #delivery: JobDelivery;
  readonly #grace: GracePeriods;
  readonly #transcoder: JobTranscoder;
  readonly #own: LeaderSession;
  readonly #parked = new ParkedJobs();
  readonly #attempts = new Map<WorkId, TrackedAttempt>();
  readonly #problems = new Map<WorkId, JobProblems>();
  /** The attempts that each gateway was assigned, and may not have received. */
  readonly #unconfirmed = new Map<SessionId, Set<TrackedAttempt>>();
  /** The cancelled attempts of workers without a connection. */
  readonly #untold = new Map<SessionId, JobContent[]>();
  /** The cancelled attempts whose handlers may still run, with their time limits, for each worker. */
  readonly #cancelledRunning = new Map<SessionId, Map<WorkId, number>>();
  /** How many jobs of each type have come back unread, and are not asked for yet. */
  readonly #unread = new Map<string, number>();
  readonly #backlogs = new Map<string, Backlog>();
  /** How many jobs were completed by polls that name no versions, by version and job type. */
  readonly #doneByUnnamed = new Map<string, number>();
  /** When the leader's session ends if it has nothing to do, or is replaced after a failure. */
  #ownDueAt: number | undefined;
  #hasOwnFailed = false;
  #isApplying = false;

  constructor(parts: JobParts) {
    const { replicated, output, limits, options } = parts;
    this.#parts = parts;
    this.#delivery = new JobDelivery(parts);
    this.#grace = new GracePeriods(replicated, limits);
    this.#transcoder = new JobTranscoder(replicated, options.stateMachine);
    this.#own = new LeaderSession(replicated, output, options.newSessionId);
  }

  get nextDeadline(): number | undefined {
    const never = Number.POSITIVE_INFINITY;
    const at = Math.min(
      this.#delivery.nextDeadline ?? never,
      this.#parked.nextDeadline ?? never,
      this.#ownDueAt ?? never,
    );
    return at === never ? undefined : at;
  }

  /** Whether this is the leader's present session, which needs no keep-alives. */
  owns(sessionId: SessionId): boolean {
    return sessionId === this.#own.sessionId;
  }

  /** Begins a leadership. The jobs that earlier leaders have parked return to the queue. */
  start(now: number): void {
    const { replicated, entryUnixMs } = this.#parts;
    this.#grace.began(now, entryUnixMs());
    for (const { sessionId, owner } of replicated.sessions.values()) {
      if (owner !== leaderOwner) continue;
      for (const attempt of replicated.attemptsOf(sessionId))
        this.#handBack(this.#follow(attempt, sessionId, "unsent"), now);
    }
  }

  stop(): void {
    for (const all of [this.#attempts, this.#problems, this.#unconfirmed, this.#untold, this.#unread]) all.clear();
    this.#backlogs.clear();
    this.#parked.clear();
    this.#own.forget();
    this.#ownDueAt = undefined;
    this.#hasOwnFailed = false;
  }

  // ---------------------------------------------------------------- time limits

  /**
   * Whether an entry that is proposed now must fire no deadlines. `hasStalled`: a stall has just ended that no step has
   * noted yet.
   */
  holdsDeadlines(now: number, hasStalled: boolean): boolean {
    const { replicated, entryUnixMs } = this.#parts;
    const { nextDeadlineUnixMs } = replicated;
    if (nextDeadlineUnixMs === undefined) return false;
    const unixMs = entryUnixMs();
    if (unixMs < nextDeadlineUnixMs || this.#grace.isUsedUp(now)) return false;
    for (const attempt of replicated.work.overdue(unixMs)) {
      const followed = this.#attempts.get(attempt.workId);
      // An attempt of an earlier leader may have been extended, and then looks younger than it is.
      const { state = "inherited", attempt: asBegun = attempt } = followed ?? {};
      if (hasStalled || this.#grace.covers(asBegun, state === "unsent" || state === "inherited", now)) return true;
      if (followed !== undefined && this.#isInGrace(followed, now, unixMs)) return true;
    }
    return false;
  }

  get hasOverdueAttempt(): boolean {
    const { replicated, entryUnixMs } = this.#parts;
    return replicated.work.overdue(entryUnixMs()).next().done !== true;
  }

  get hasDueTimer(): boolean {
    const { replicated, entryUnixMs } = this.#parts;
    return (replicated.nextTimerUnixMs ?? Number.POSITIVE_INFINITY) <= entryUnixMs();
  }

  /** Like `holdsDeadlines`, when a deadline has come. Overdue attempts that no worker has received are handed back. */
  delaysDeadlines(now: number): boolean {
    if (!this.holdsDeadlines(now, false)) return false;
    this.#grace.waits(now);
    const { replicated, entryUnixMs } = this.#parts;
    for (const attempt of replicated.work.overdue(entryUnixMs())) {
      const followed = this.#attempts.get(attempt.workId);
      if (followed === undefined) continue;
      const isLost = this.#isUnconfirmed(followed) && !this.#grace.covers(attempt, false, now);
      if (followed.state === "parked" || isLost) this.#handBack(followed, now);
    }
    return true;
  }

  /** Notes that the leader could take no report for at least this time. */
  stalled(stalledMs: number, now: number): void {
    this.#grace.stalled(stalledMs, now, this.#parts.entryUnixMs());
  }

  commitFailed(record: LogRecord | undefined, now: number): void {
    const sessionId = record?.sessionId;
    const { limits } = this.#parts;
    this.stalled(limits.workGraceMinMs, now);
    if (sessionId === undefined || !this.owns(sessionId)) return;
    this.#hasOwnFailed = true;
    this.#ownDueAt = now + limits.retryAfterMs;
  }

  deadline(now: number): void {
    this.#delivery.deadline(now);
    this.#releaseDue(now);
    if (this.#ownDueAt === undefined || now < this.#ownDueAt) return;
    this.#ownDueAt = undefined;
    if (this.#hasOwnFailed) this.#replaceOwn(now);
    else if (!this.#own.isSettled) this.#usedOwn(now);
    else if (this.#parked.size === 0) this.#own.close();
  }

  // ---------------------------------------------------------------- entries

  /**
   * Notes the attempts that an entry has ended. Call this before `assigned`, because a cancel frees the slot for the
   * next job.
   */
  applying(effects: readonly StateEffect[], now: number): void {
    const { replicated, sessionOf, heard } = this.#parts;
    this.#grace.applied();
    this.#isApplying = true;
    let mentioned: ReadonlySet<WorkId> | undefined;
    for (const { workId, attempt, heldBy } of replicated.work.routes.withdrawnIn(replicated.appliedIndex)) {
      const followed = this.#attempts.get(workId);
      if (followed !== undefined) this.#unfollow(followed, now);
      const isGone = replicated.work.get(workId) === undefined;
      if (isGone) this.#problems.delete(workId);
      const session = heldBy === undefined ? undefined : sessionOf(heldBy);
      if (session === undefined || !replicated.sessions.has(session.sessionId)) continue;
      if (followed?.isRecalled === true && !this.#isFull(session)) heard(session);
      if (!isGone || followed?.state === "unsent" || followed?.isReported === true) continue;
      mentioned ??= mentionedIn(effects);
      if (mentioned.has(workId)) continue;
      if (followed !== undefined && session.connection !== undefined) this.#lingers(followed);
      this.#tellCancelled(session, { workId, attempt, capability: cancelNotice, payload: NOTHING, timeout: 0 }, now);
    }
  }

  /** Sends an attempt that has just begun. */
  assigned(session: LiveSession, attempt: RunningAttempt, now: number): void {
    const { replicated } = this.#parts;
    const { workId, endsAtUnixMs } = attempt;
    const job = replicated.work.get(workId);
    const running = replicated.attempt(workId);
    const isRunning = running?.attempt === attempt.attempt && running.endsAtUnixMs === endsAtUnixMs;
    const isOwn = job?.holder === session.sessionId || job?.holder === undefined;
    if (!isRunning || !isOwn || this.#attempts.has(workId)) {
      if (session.isGateway) this.#delivery.add(session, () => overNotice(attempt), now);
      return;
    }
    const followed = this.#follow(attempt, session.sessionId, "unsent");
    if (this.owns(session.sessionId) && this.#isUnread(attempt)) {
      this.#park(followed, this.#problemsOf(workId), now);
      return;
    }
    if (job?.stage === "Taken") this.#awaitConfirmation(followed);
    const isQueued = this.#delivery.add(session, (at) => this.#contentOf(session, followed, true, at), now);
    if (!isQueued && job?.stage === "Taken") this.#handBack(followed, now);
  }

  /** Notes the new time limit of an attempt. */
  extended({ workId, endsAtUnixMs }: RunningAttempt): void {
    const followed = this.#attempts.get(workId);
    if (followed === undefined) return;
    followed.endsAtUnixMs = endsAtUnixMs;
    if (followed.isReported !== true && followed.state !== "returning") followed.graceUntil = undefined;
  }

  /**
   * Returns parked jobs to the queue as far as workers that can read them have free slots. Call this after each entry.
   */
  applied(_: readonly StateEffect[], now: number): void {
    this.#isApplying = false;
    this.#unpark(now);
  }

  #unpark(now: number): void {
    if (this.#parked.size === 0 || !this.#own.isSettled) return;
    for (const group of this.#parked.groups) {
      let room = this.#capacityFor(group);
      for (const workId of group.workIds) {
        if (room-- <= 0) break;
        this.#handBack(this.#attempts.get(workId) as TrackedAttempt, now);
      }
    }
  }

  // ---------------------------------------------------------------- sessions

  /** Sends every running attempt of a session that has a new connection. */
  connected(session: LiveSession, now: number): void {
    // A session that the present entry has created gets its jobs by `assigned`.
    if (this.#isApplying && this.#isNew(session)) return;
    const { sessionId } = session;
    const untold = this.#untold.get(sessionId) ?? [];
    this.#untold.delete(sessionId);
    for (const notice of untold) this.#tellCancelled(session, notice, now);
    for (const attempt of this.#parts.replicated.attemptsOf(sessionId)) {
      const followed = this.#attempts.get(attempt.workId) ?? this.#follow(attempt, sessionId, "inherited");
      if (followed.state === "returning") continue;
      this.#delivery.add(session, (at) => this.#contentOf(session, followed, false, at), now);
    }
    if (!this.#isApplying) this.#unpark(now);
  }

  /** Stops sending to a session whose connection has ended. */
  disconnected(sessionId: SessionId): void {
    this.#delivery.end(sessionId);
    this.#cancelledRunning.delete(sessionId);
    this.#transcoder.forget(sessionId);
  }

  /** Hands back the attempts that a gateway has not received when its session ends. */
  sessionEnded(sessionId: SessionId, now: number): void {
    this.#untold.delete(sessionId);
    for (const followed of this.#unconfirmed.get(sessionId) ?? []) this.#handBack(followed, now);
    if (this.owns(sessionId)) this.#replaceOwn(now);
  }

  /** Whether a worker holds attempts, and has received none of them. */
  hasGotNothing({ sessionId }: LiveSession): boolean {
    const attempts = this.#parts.replicated.attemptsOf(sessionId);
    const isUnsent = ({ workId }: RunningAttempt) => this.#attempts.get(workId)?.state === "unsent";
    return attempts.length > 0 && attempts.every(isUnsent);
  }

  /** Notes a keep-alive, by which a gateway confirms the jobs that it has received. */
  keptAlive({ sessionId }: LiveSession): void {
    for (const followed of this.#unconfirmed.get(sessionId) ?? []) {
      if (followed.state !== "unconfirmed") continue;
      followed.state = "sent";
      this.#stopAwaiting(followed);
    }
  }

  hasNewerResult(report: FinishWork): boolean {
    return this.#transcoder.hasNewerResult(report);
  }

  /** Returns the request to write to the log for a client's request about jobs. */
  requested(session: LiveSession, request: FinishWork | TakeWork, now: number): FinishWork | TakeWork {
    const logged = request.type === "FinishWork" ? this.#reported(session, request, now) : request;
    const reads = request.type === "TakeWork" ? readsIn(request.capability) : undefined;
    if (reads !== undefined) this.#transcoder.declare(session.sessionId, reads.capability, reads);
    // After any other record the worker gets jobs again, and the unread jobs would be first.
    if (logged.type === "TakeWork" || logged.outcome.type !== "Returned") this.#takeUnread(now);
    return logged;
  }

  /** Notes that the effects of a step go to the transport. */
  stepEnded(now: number): void {
    this.#takeUnread(now);
    this.#delivery.stepEnded();
  }

  // ---------------------------------------------------------------- details

  /** Whether a record that ends an overdue attempt is on its way, or is about to be. */
  #isInGrace(followed: TrackedAttempt, now: number, unixMs: number): boolean {
    const { attempt, sessionId, state, graceUntil } = followed;
    if (state === "parked" || this.#isUnconfirmed(followed)) return true;
    // The leader knows whether its own record still waits, and other records may overtake it in a long queue.
    if (state === "returning" && !this.#own.isSettled) return true;
    if (graceUntil !== undefined) return now < graceUntil;
    // The job waits behind long frames, and will be recalled when they have left.
    const isQueued = state === "unsent" && this.#parts.sessionOf(sessionId)?.connection !== undefined;
    return isQueued && unixMs < attempt.endsAtUnixMs + this.#parts.limits.workGraceMinMs;
  }

  #isUnconfirmed(followed: TrackedAttempt): boolean {
    return this.#unconfirmed.get(followed.sessionId)?.has(followed) === true;
  }

  #reported(session: LiveSession, report: FinishWork, now: number): FinishWork {
    const { workId, outcome } = report;
    const extension = extensionIn(report);
    if (extension !== undefined) {
      if (this.#parts.replicated.hasSystemTables) this.#heardOf(session, extension, now);
      return report;
    }
    this.#cancelledRunning.get(session.sessionId)?.delete(workId);
    const followed = this.#heardOf(session, report, now);
    if (followed === undefined) return report;
    const { attempt } = followed;
    followed.isReported = true;
    if (outcome.type === "Done") {
      this.#noteDone(session, followed);
      const result = this.#transcoder.result(outcome.result);
      if (result === outcome.result) return report;
      if (result !== undefined) return { ...report, outcome: { type: "Done", result } };
      this.#couldNotAnswer(session, followed);
    }
    if (outcome.type === "Failed") {
      // An earlier leader may have sent the notice. If no notice was sent, or the worker knows the notice, the failure text
      // may come from a caller.
      const mayBeRecalled = followed.isRecalled === true || followed.state === "inherited";
      const knowsNotice = session.isGateway || this.#transcoder.hasNamed(session, attempt.capability);
      const isRecall = mayBeRecalled && !knowsNotice && saysUnknownRecall(outcome.problem);
      if (!isRecall && !this.#couldNotDecode(session, followed, outcome.problem)) return report;
      followed.isRecalled = true;
    }
    if (this.#problems.get(workId)?.isUnread === true) this.#noteUnread(session, attempt);
    return { ...report, outcome: { type: "Returned" } };
  }

  /**
   * Holds an attempt's timeout while its worker's record is committed. Returns `undefined` if the session has no such
   * attempt.
   */
  #heardOf(
    session: LiveSession,
    named: Pick<FinishWork, "workId" | "attempt">,
    now: number,
  ): TrackedAttempt | undefined {
    const { replicated, limits } = this.#parts;
    const attempt = replicated.attempt(named.workId);
    const job = replicated.work.get(named.workId);
    const mayEnd = job?.stage === "Taken" ? session.isGateway : job?.holder === session.sessionId;
    if (attempt?.attempt !== named.attempt || !mayEnd) return undefined;
    const followed = this.#attempts.get(named.workId) ?? this.#follow(attempt, session.sessionId, "inherited");
    followed.graceUntil = now + limits.workGraceMinMs;
    this.#stopAwaiting(followed);
    return followed;
  }

  /** Notes a result in a version that the service cannot read. The worker must not run the job over and over. */
  #couldNotAnswer({ sessionId }: LiveSession, followed: TrackedAttempt): void {
    const { sessions, service } = this.#parts.replicated;
    const problems = this.#problemsOf(followed.attempt.workId);
    followed.isRecalled = true;
    // Such a worker answers in the version of its job, and may have got the job before a rollback.
    const mayAdapt = askedWorkVersions(sessions.get(sessionId)?.capabilities ?? {}) !== undefined;
    if (mayAdapt && problems.isAskedAgain !== true) {
      problems.isAskedAgain = true;
      return;
    }
    const { version } = service;
    const before = problems.unanswered?.version === version ? problems.unanswered.by : [];
    problems.unanswered = { version, by: [...before.filter((other) => sessions.has(other)), sessionId] };
    problems.isUnread = true;
  }

  #cannotAnswer(sessionId: SessionId, unanswered: Unanswered | undefined): boolean {
    return unanswered?.version === this.#parts.replicated.service.version && unanswered.by.includes(sessionId);
  }

  /** Learns from a failure which versions the worker reads. Returns false if the worker has decoded the job. */
  #couldNotDecode(session: LiveSession, followed: TrackedAttempt, problem: string): boolean {
    const { attempt } = followed;
    const transcoded = followed.transcoded ?? this.#transcodeFor(session, attempt);
    const { isGateway, sessionId } = session;
    // A worker that names its versions has got one of them, so its handler has failed to decode something else.
    if (transcoded === undefined || (followed.isNamed ?? this.#transcoder.hasNamed(session, attempt.capability)))
      return false;
    const before = isGateway
      ? this.#problems.get(attempt.workId)?.unnamedRead
      : this.#transcoder.knownVersions(session, attempt);
    const refusesJson = isGateway && this.#transcoder.refusesJson(problem, attempt.capability);
    const read = refusesJson ? [] : this.#transcoder.readAfter(problem, transcoded, before);
    if (read === undefined) return false;
    const problems = this.#problemsOf(attempt.workId);
    const isBelieved = isGateway
      ? !this.#isOftenOvertaken(problems, attempt.capability, transcoded)
      : this.#transcoder.refused(sessionId, attempt.workId, transcoded.version, read);
    if (!isBelieved) return false;
    if (isGateway) problems.unnamedRead = read;
    else problems.isRefused = true;
    problems.isUnread = !this.#transcoder.versionsOf(attempt).some((version) => read.includes(version));
    if (problems.isUnread && session.isGateway && problems.otherPolls < this.#idlePolls(attempt.capability)) {
      // The next poll may be that of a newer worker.
      problems.otherPolls += 1;
      problems.isUnread = false;
      problems.unnamedRead = undefined;
    }
    return true;
  }

  /**
   * Whether polls that name no versions keep refusing a job while they complete others of its type and version. For a while,
   * an old worker running beside a new one can explain the refusals. If they go on, the job itself is the cause, and its
   * attempts must count.
   */
  #isOftenOvertaken(problems: JobProblems, capability: string, { version }: TranscodedJob): boolean {
    const doneCount = this.#doneByUnnamed.get(`${version} ${capability}`) ?? 0;
    const { count = 0, doneCount: before = doneCount } = problems.overtaken ?? {};
    problems.overtaken = { count: doneCount === before ? count : count + 1, doneCount };
    return problems.overtaken.count >= overtakenMax;
  }

  #idlePolls(capability: string): number {
    let count = 0;
    for (const worker of this.#parts.replicated.work.routes.takersOf(capability)) {
      if (worker.way === "pulled" && !this.owns(worker.load.sessionId)) count += worker.wanted;
    }
    return Math.min(count, otherPollsMax);
  }

  /** What a session gets for an attempt. `isNew`: the attempt has not waited for a connection. */
  #contentOf(session: LiveSession, followed: TrackedAttempt, isNew: boolean, now: number): JobContent | undefined {
    const { replicated, entryUnixMs, limits } = this.#parts;
    const { attempt, state } = followed;
    const { workId, capability } = attempt;
    if (this.#attempts.get(workId) !== followed || state === "returning") {
      // A gateway counts the jobs that it has asked for, and would wait for this one for ever.
      return session.isGateway ? overNotice(attempt) : undefined;
    }
    if (isDismissed(replicated, session, capability)) return undefined;
    const isTaken = replicated.work.get(workId)?.stage === "Taken";
    const hasNotices = isTaken && takesNotices(replicated.sessions.get(session.sessionId)?.capabilities ?? {});
    const timeout = Math.min(Math.max(0, Math.floor(followed.endsAtUnixMs - entryUnixMs())), TIMEOUT_MAX_MS);
    const transcoded = this.#transcodeFor(session, attempt);
    if (transcoded === undefined) this.#problemsOf(workId).isUnread = true;
    const isFull = state === "unsent" && this.#isFull(session);
    // A worker that has forgotten the job would run it again, while its report is on the way.
    if (
      transcoded !== undefined &&
      !isFull &&
      followed.isReported !== true &&
      !this.#isLate(followed, timeout, isNew, now)
    ) {
      const problems = this.#problems.get(workId);
      if (problems !== undefined) problems.isUnread = false;
      followed.transcoded = transcoded;
      // A resent attempt goes to no other poll.
      followed.isNamed ??= state === "unsent" ? this.#transcoder.hasNamed(session, capability) : undefined;
      if (state === "unsent") followed.state = hasNotices ? "unconfirmed" : "sent";
      if (followed.state === "sent") this.#stopAwaiting(followed);
      return { workId, attempt: attempt.attempt, capability, payload: transcoded.payload, timeout };
    }
    if (isTaken && state === "unsent") {
      this.#handBack(followed, now);
      if (transcoded === undefined) this.#noteUnread(session, attempt);
      return overNotice(attempt);
    }
    if (isTaken && !hasNotices) return { ...attempt, payload: transcoded?.payload ?? attempt.payload, timeout };
    followed.isRecalled = true;
    followed.graceUntil = now + limits.workGraceMinMs;
    // A worker that does not know the notice lets the attempt wait for a slot, and returns the attempt at its time limit.
    return {
      workId,
      attempt: attempt.attempt,
      capability: recallNotice,
      payload: NOTHING,
      ...(isFull && { timeout: 1 }),
    };
  }

  #lingers({ sessionId, attempt, endsAtUnixMs }: TrackedAttempt): void {
    const all = this.#cancelledRunning.get(sessionId) ?? new Map<WorkId, number>();
    this.#cancelledRunning.set(sessionId, all.set(attempt.workId, endsAtUnixMs));
  }

  /** Whether the handlers of cancelled jobs leave a worker no slot for another job. */
  #isFull({ sessionId }: LiveSession): boolean {
    const lingering = this.#cancelledRunning.get(sessionId);
    if (lingering === undefined || lingering.size === 0) return false;
    const { replicated, entryUnixMs } = this.#parts;
    const unixMs = entryUnixMs();
    for (const [workId, endsAtUnixMs] of lingering) if (endsAtUnixMs <= unixMs) lingering.delete(workId);
    const { held = [], heldMax = 0 } = replicated.work.routes.loadOf(sessionId) ?? {};
    let busy = lingering.size;
    for (const { workId } of held) if ((this.#attempts.get(workId)?.state ?? "unsent") !== "unsent") busy += 1;
    return lingering.size > 0 && busy >= heldMax;
  }

  /** Whether an attempt has lost so much of its time that a worker who has not begun it should return it. */
  #isLate({ attempt, state }: TrackedAttempt, restMs: number, isNew: boolean, now: number): boolean {
    const timeoutMs = this.#parts.replicated.work.get(attempt.workId)?.policy?.timeoutMs ?? 0;
    if (restMs > 0 && timeoutMs - restMs <= Math.max(timeoutMs * LATE_PART, LATE_MIN_MS)) return false;
    // A job that crashes its worker must time out, although the worker continues its session each time.
    if (state === "sent") return this.#grace.covers(attempt, false, now);
    if (!isNew) return true;
    // If every commit or the worker's link takes this long, no later try would be better.
    const problems = this.#problemsOf(attempt.workId);
    const count = problems.late?.attempt === attempt.attempt ? problems.late.count + 1 : 1;
    problems.late = { attempt: attempt.attempt, count };
    return count <= LATE_TRIES_MAX;
  }

  #isNew({ sessionId }: LiveSession): boolean {
    const { replicated } = this.#parts;
    return replicated.sessions.get(sessionId)?.sessionIndex === replicated.appliedIndex;
  }

  #transcodeFor(session: LiveSession, attempt: RunningAttempt): TranscodedJob | undefined {
    const problems = this.#problems.get(attempt.workId);
    if (this.#cannotAnswer(session.sessionId, problems?.unanswered)) return undefined;
    return this.#transcoder.for(session, attempt, problems?.unnamedRead);
  }

  #tellCancelled(session: LiveSession, notice: JobContent, now: number): void {
    if (this.#delivery.add(session, () => notice, now)) return;
    const untold = this.#untold.get(session.sessionId) ?? [];
    untold.push(notice);
    this.#untold.set(session.sessionId, untold);
  }

  #noteUnread({ sessionId }: LiveSession, { workId, capability }: RunningAttempt): void {
    this.#unread.set(capability, (this.#unread.get(capability) ?? 0) + 1);
    const read = this.#problems.get(workId)?.unnamedRead;
    const { parkedCount = 0, isMixed = false, refused: earlier = [] } = this.#backlogs.get(capability) ?? {};
    const others = earlier.filter((other) => other !== workId && this.#problems.has(other));
    // A refused JSON field says nothing about other jobs.
    const refused = read?.length ? [workId, ...others].slice(0, refusedJobsMin) : earlier;
    const unnamedRead = read?.length && refused.length === refusedJobsMin ? read : undefined;
    this.#backlogs.set(capability, { sessionId, unnamedRead, refused, parkedCount, isMixed });
  }

  /** Notes a result, which shows what its worker reads. From a gateway it may show that only some workers are old. */
  #noteDone({ sessionId, isGateway }: LiveSession, { attempt, transcoded, isNamed }: TrackedAttempt): void {
    const backlog = isGateway ? this.#backlogs.get(attempt.capability) : undefined;
    if (backlog?.unnamedRead !== undefined) backlog.isMixed ||= this.#wouldComeBack(attempt, backlog.unnamedRead);
    if (isNamed !== false || transcoded?.version === undefined) return;
    const key = `${transcoded.version} ${attempt.capability}`;
    if (isGateway) this.#doneByUnnamed.set(key, (this.#doneByUnnamed.get(key) ?? 0) + 1);
    else this.#transcoder.did(sessionId, transcoded.version);
  }

  /** Whether a job that the leader has taken has come back unread, or would come back unread. */
  #isUnread(attempt: RunningAttempt): boolean {
    if (this.#problems.get(attempt.workId)?.isUnread === true) return true;
    const backlog = this.#backlogs.get(attempt.capability);
    const unnamedRead = backlog?.isMixed === true ? undefined : backlog?.unnamedRead;
    if (!this.#wouldComeBack(attempt, unnamedRead)) return false;
    this.#problemsOf(attempt.workId).unnamedRead = unnamedRead;
    return true;
  }

  /** Whether this job would be returned by the worker that last returned a job of this type unread. */
  #wouldComeBack(attempt: RunningAttempt, unnamedRead: readonly number[] | undefined): boolean {
    const backlog = this.#backlogs.get(attempt.capability);
    const session = backlog && this.#parts.sessionOf(backlog.sessionId);
    if (session?.connection === undefined) return false;
    if (this.#cannotAnswer(session.sessionId, this.#problems.get(attempt.workId)?.unanswered)) return true;
    return this.#transcoder.for(session, attempt, unnamedRead) === undefined;
  }

  /** Requeues the parked jobs that are due, and takes back those that the same worker would only return again. */
  #releaseDue(now: number): void {
    let again: Map<string, number> | undefined;
    for (let workId = this.#parked.takeDue(now); workId !== undefined; workId = this.#parked.takeDue(now)) {
      const followed = this.#attempts.get(workId) as TrackedAttempt;
      const { capability } = followed.attempt;
      // Workers that name no versions may have been replaced by newer ones.
      this.#problemsOf(workId).unnamedRead = undefined;
      Object.assign(this.#backlogs.get(capability) ?? {}, { unnamedRead: undefined, isMixed: false });
      this.#handBack(followed, now);
      if (!this.#wouldComeBack(followed.attempt, undefined)) continue;
      again ??= new Map();
      again.set(capability, (again.get(capability) ?? 0) + 1);
    }
    for (const [capability, count] of again ?? []) this.#own.sweep(capability, count);
  }

  #takeUnread(now: number): void {
    if (this.#unread.size === 0) return;
    const { work } = this.#parts.replicated.figures;
    for (const [capability, count] of this.#unread) {
      const backlog = this.#backlogs.get(capability) as Backlog;
      const more = Math.min(SWEEP_GROWTH * backlog.parkedCount, SWEEP_MAX);
      backlog.parkedCount = 0;
      // Without a queue, the job may have to pass idle workers first, so the demand must last.
      if ((work.get(capability)?.waiting ?? 0) === 0) this.#own.take(capability, count);
      else this.#own.sweep(capability, count + more);
    }
    this.#unread.clear();
    this.#usedOwn(now);
  }

  #park(followed: TrackedAttempt, problems: JobProblems, now: number): void {
    const { output, entryUnixMs, limits } = this.#parts;
    const { attempt } = followed;
    const { workId, capability, endsAtUnixMs } = attempt;
    const versions = this.#transcoder.versionsOf(attempt);
    const { unanswered } = problems;
    if (problems.parkings === 0) {
      output.report({ type: "workUnreadable", workId, capability, versions: unanswered ? [] : versions });
    }
    const backlog = this.#backlogs.get(capability);
    if (backlog !== undefined) backlog.parkedCount += 1;
    // Only another try shows whether a worker that names no versions has been replaced.
    const retryMs = problems.unnamedRead === undefined ? Number.POSITIVE_INFINITY : retryPauseMs(problems.parkings);
    const restMs = Math.max((endsAtUnixMs - entryUnixMs()) * PARKED_PART, limits.retryAfterMs);
    problems.parkings += 1;
    problems.otherPolls = 0;
    problems.isUnread = false;
    followed.state = "parked";
    // Jobs that return at the same moment share their entries.
    const stepMs = 2 ** Math.floor(Math.log2(Math.max(restMs / 8, 1)));
    const renewAt = Math.floor((now + restMs) / stepMs) * stepMs;
    this.#parked.add(
      attempt,
      { versions, unanswered, isApart: problems.isRefused === true },
      Math.min(now + retryMs, renewAt),
    );
  }

  /** How many of these jobs would reach a worker that reads them. */
  #capacityFor({ capability, versions, unanswered, workIds }: ParkedGroup): number {
    const { replicated, sessionOf } = this.#parts;
    const [workId = 0] = workIds;
    const line = isolationOf(replicated.work.get(workId) as Job);
    let room = 0;
    for (const worker of replicated.work.routes.takersOf(capability)) {
      const { sessionId, heldMax, held } = worker.load;
      const session = sessionOf(sessionId);
      if (session?.connection === undefined || !worker.accepts(line)) continue;
      const known = this.#transcoder.knownVersions(session, { workId, capability });
      if (this.#cannotAnswer(sessionId, unanswered)) continue;
      const reads =
        versions.length === 0 || (known?.some((version) => versions.includes(version)) ?? !session.isGateway);
      // Only one poll of a gateway is known to read the job.
      if (reads) room += session.isGateway ? 1 : (heldMax ?? held.size) - held.size;
    }
    return room;
  }

  #handBack(followed: TrackedAttempt, now: number): void {
    const gateway = followed.state === "unconfirmed" ? this.#parts.sessionOf(followed.sessionId) : undefined;
    // The gateway may only be slow. It reads this notice before the answer to its keep-alive, and drops the job.
    if (gateway !== undefined) this.#delivery.addAtOnce(gateway, overNotice(followed.attempt));
    this.#parked.delete(followed.attempt.workId);
    this.#stopAwaiting(followed);
    followed.state = "returning";
    followed.graceUntil = now + this.#parts.limits.workGraceMinMs;
    this.#own.handBack(followed.attempt);
    this.#usedOwn(now);
  }

  #usedOwn(now: number): void {
    if (!this.#hasOwnFailed) this.#ownDueAt = now + OWN_IDLE_MS;
  }

  /** Starts a new session for the leader, because the log may lack any request of the old one. */
  #replaceOwn(now: number): void {
    this.#hasOwnFailed = false;
    this.#own.forget();
    for (const followed of this.#attempts.values()) {
      if (followed.state === "returning" || followed.state === "parked") this.#handBack(followed, now);
    }
  }

  #follow(attempt: RunningAttempt, sessionId: SessionId, state: TrackedAttempt["state"]): TrackedAttempt {
    const { endsAtUnixMs } = attempt;
    const followed = { attempt, endsAtUnixMs, sessionId, state, graceUntil: undefined, transcoded: undefined };
    this.#attempts.set(attempt.workId, followed);
    return followed;
  }

  #unfollow(followed: TrackedAttempt, now: number): void {
    const { workId } = followed.attempt;
    this.#attempts.delete(workId);
    this.#stopAwaiting(followed);
    this.#parked.delete(workId);
    if (followed.state === "parked") this.#usedOwn(now);
  }

  #awaitConfirmation(followed: TrackedAttempt): void {
    const { sessionId } = followed;
    this.#unconfirmed.set(sessionId, (this.#unconfirmed.get(sessionId) ?? new Set()).add(followed));
  }

  #stopAwaiting(followed: TrackedAttempt): void {
    const all = this.#unconfirmed.get(followed.sessionId);
    if (all?.delete(followed) === true && all.size === 0) this.#unconfirmed.delete(followed.sessionId);
  }

  #problemsOf(workId: WorkId): JobProblems {
    const problems = this.#problems.get(workId) ?? { isUnread: false, parkings: 0, otherPolls: 0 };
    this.#problems.set(workId, problems);
    return problems;
  }
}

/** What the leader knows about a running attempt. */
interface TrackedAttempt {
  /** The attempt as the leader first saw it. */
  readonly attempt: RunningAttempt;
  /** The time limit, with all extensions. */
  endsAtUnixMs: number;
  readonly sessionId: SessionId;
  /**
   * `inherited`: an earlier leader may have sent it. `unconfirmed`: it was sent to a gateway that has not been heard
   * from since. `returning`: the leader has proposed to hand it back.
   */
  state: "unsent" | "inherited" | "unconfirmed" | "sent" | "parked" | "returning";
  /** Until this instant, in monotonic milliseconds, a record that ends or extends the attempt may be on its way. */
  graceUntil: number | undefined;
  /** The job as it was sent. */
  transcoded: TranscodedJob | undefined;
  /** Whether its worker, or each poll of its gateway, had named its versions when this leader first sent the job. */
  isNamed?: boolean | undefined;
  isRecalled?: boolean;
  /** Whether its worker has reported on it. */
  isReported?: boolean;
}

/** What the leader remembers about a job that has come back without an attempt. */
interface JobProblems {
  /** Whether the job's last worker reads none of the versions that can represent the job. */
  isUnread: boolean;
  parkings: number;
  /** To how many more polls it was offered since it was last parked. */
  otherPolls: number;
  /** The versions read by the workers that got it from a gateway and named no versions. */
  unnamedRead?: readonly number[] | undefined;
  /** Whether a client has reported that it cannot decode this very job. */
  isRefused?: boolean;
  /**
   * How often polls completed other jobs between two refusals of this one, and how many they had completed at the last
   * refusal.
   */
  overtaken?: { readonly count: number; readonly doneCount: number };
  /** Whether a worker has had the chance to give its result in another version. */
  isAskedAgain?: boolean;
  unanswered?: Unanswered;
  /** How often an attempt was late although its worker had a connection. */
  late?: { readonly attempt: number; readonly count: number };
}

/** What the leader expects of the queue of a job type, after a job has come back unread. */
interface Backlog {
  /** The worker or gateway that has returned that job. */
  readonly sessionId: SessionId;
  unnamedRead: readonly number[] | undefined;
  /** The last few jobs whose frames were refused by polls that name no versions. */
  readonly refused: readonly WorkId[];
  /** Whether another worker of the gateway has done a job that `unnamedRead` cannot represent. */
  isMixed: boolean;
  /** How many jobs were parked since the leader last asked for some. */
  parkedCount: number;
}

/** The jobs whose attempts an entry has begun, or has ended in any way but a cancel. */
function mentionedIn(effects: readonly StateEffect[]): ReadonlySet<WorkId> {
  const workIds = new Set<WorkId>();
  for (const effect of effects) {
    if (effect.type === "assigned") workIds.add(effect.attempt.workId);
    else if (effect.type === "attemptEnded") workIds.add(effect.workId);
  }
  return workIds;
}

const NOTHING = new Uint8Array(0);
/**
 * The greatest timeout that fits into a `WorkRequest`. An attempt has more time left only if an operator has set the
 * time back.
 */
const TIMEOUT_MAX_MS = 2 ** 32 - 1;
/** An attempt is late if it has lost this fraction of its timeout, and more than an ordinary commit takes. */
const LATE_PART = 0.1;
const LATE_MIN_MS = 250;
const LATE_TRIES_MAX = 3;
/**
 * A parked job is an attempt too. It returns to the queue after this fraction of its timeout, so that no deadline waits
 * for that.
 */
const PARKED_PART = 0.9;
/**
 * The leader takes this many jobs from the queue for each job that it has just parked, and returns those that can be read.
 */
const SWEEP_GROWTH = 4;
const SWEEP_MAX = 4_096;
/**
 * The leader's session outlasts its last request by this time, so that a job that it has asked for can pass the idle
 * workers.
 */
const OWN_IDLE_MS = 1_000;
