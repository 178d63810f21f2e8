import type { SnapshotRecord, WorkStage } from "../../../../generated/log/messages.ts";
import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { PassingMap, PassingSet } from "../../collections/passing-map.ts";
import { askedJobsMax } from "../../shared/negotiation.ts";
import { copyOfPayload } from "../application-bytes.ts";
import type { CurrentEntry } from "../current-entry.ts";
import { hasLeaderScheduling } from "../format-features.ts";
import { Schedule } from "../schedule.ts";
import type { RunningAttempt } from "../state-effect.ts";
import type { SessionInfo, WorkId } from "../state-machine.ts";
import type { ResumedJob } from "../system-calls.ts";
import { checkCapability, isRunning, type Job, type JobPlan } from "./job.ts";
import { JobRates } from "./job-rates.ts";
import type { JobUsage } from "./job-reserve.ts";
import { JobRoutes, type RouteParts, type RouteRecord } from "./job-routes.ts";
import { KeyPrefixes } from "./key-prefixes.ts";
import { leaderOwner, type Worker } from "./workers.ts";

/** Stores a server request for a session. Returns false if the session does not exist or its outbox is full. */
export type SendJob = (sessionId: SessionId, payload: Uint8Array) => boolean;

/** What `JobQueue` needs from the replicated state. */
export interface QueueParts extends RouteParts {
  readonly entry: CurrentEntry;
  readonly send: SendJob;
}

/** The numbers of unfinished jobs of one type. */
export interface WorkCounts {
  /** Jobs whose delay, or pause after an attempt, has not ended. */
  readonly delayed: number;
  /** Jobs that no worker can take at present. */
  readonly waiting: number;
  readonly running: number;
}

/** The snapshot records that belong to the queue. */
type JobRecord =
  RouteRecord | (SnapshotRecord & { readonly type: "Work" | "WorkEnd" | "JobRate" | "PausedJobs" | "KeyPrefix" });

/** Takes the records of a snapshot in their order. The state is complete after `end`. */
export interface Restoring<Record> {
  readonly add: (record: Record) => void;
  readonly end: () => void;
}

/**
 * The unfinished jobs, with their stages and deadlines. `JobAttempts` decides what follows an attempt, and `Worker`
 * names the ways in which a job reaches its session.
 *
 * In format 3 of the log a job waits until the leader begins an attempt (`beginAttempts`). Its timeout is not scheduled
 * here, because the leader also ends such attempts. `JobRoutes` chooses the sessions in earlier formats, and for jobs
 * whose attempts are not counted.
 *
 * Everything here is replicated and deterministic.
 */
export class JobQueue {
  readonly routes: JobRoutes;
  readonly rates: JobRates = new JobRates();
  readonly keyPrefixes: KeyPrefixes = new KeyPrefixes();
  /**
   * The leader-scheduled jobs that changed stage or ended in the current entry, with their types. This is not
   * replicated state.
   */
  moved: Map<WorkId, string> = new Map();
  /** Number of jobs whose last attempt has failed. */
  failedCount = 0;
  /** The job types whose attempts do not begin. The set is replaced and never changed, so the leader notices a change. */
  paused: ReadonlySet<string> = new Set();
  readonly #parts: QueueParts;
  readonly #pending = new PassingMap<WorkId, Job>();
  #pendingBytes = 0;
  /** The ends of delays, and of the attempts that the leader does not end. */
  readonly #deadlines = new Schedule<WorkId>();
  readonly #counts = new Map<string, Record<keyof WorkCounts, number>>();
  readonly #bytesByType = new Map<string, number>();
  #lastWorkId: WorkId = 0;
  /** Jobs up to this id may have run without a trace in this log. */
  #uncertainUpTo: WorkId = 0;
  /** The last id from before the service's last start. */
  #startedAfter: WorkId = 0;
  /** The running jobs that the leader has given to each session. */
  readonly #given = new Map<SessionId, PassingSet<Job>>();
  /** The leader-scheduled jobs that the current entry has added without a delay, or whose delay it has ended. */
  #released: Job[] = [];

  constructor(parts: QueueParts) {
    this.#parts = parts;
    this.routes = new JobRoutes(parts, (job, { load, way }) => this.give(job, load.sessionId, way));
  }

  /** Number of unfinished jobs. */
  get size(): number {
    return this.#pending.size;
  }

  /** Bytes of the payloads of the unfinished jobs. */
  get bytes(): number {
    return this.#pendingBytes;
  }

  get lastWorkId(): WorkId {
    return this.#lastWorkId;
  }

  /** The counts of each job type that has unfinished jobs. */
  get counts(): ReadonlyMap<string, WorkCounts> {
    return this.#counts;
  }

  usageOf(capability: string): JobUsage {
    const { delayed = 0, waiting = 0, running = 0 } = this.#counts.get(capability) ?? {};
    return { count: delayed + waiting + running, bytes: this.#bytesByType.get(capability) ?? 0 };
  }

  pause(capabilities: readonly string[]): void {
    this.paused = new Set([...this.paused, ...capabilities]);
  }

  unpause(capabilities: readonly string[]): void {
    this.paused = new Set([...this.paused].filter((capability) => !capabilities.includes(capability)));
  }

  get nextUnixMs(): number | undefined {
    return this.#deadlines.first?.atUnixMs;
  }

  get(workId: WorkId): Job | undefined {
    return this.#pending.get(workId);
  }

  jobs(): Iterable<Job> {
    return this.#pending.values();
  }

  /** Replaces the payload of each job. */
  reword(payloadOf: (payload: Uint8Array) => Uint8Array): void {
    for (const job of this.#pending.values()) {
      const payload = payloadOf(job.payload);
      if (payload === job.payload) continue;
      this.#addBytes(job, payload.length - job.payload.length);
      Object.assign(job, { payload: new Uint8Array(payload) });
    }
  }

  /** The running attempt of a job whose attempts are counted. */
  attempt(workId: WorkId): RunningAttempt | undefined {
    const job = this.#pending.get(workId);
    if (job?.until === undefined || job.stage === "Delayed") return undefined;
    const { begun, capability, payload, until } = job;
    return { workId, attempt: begun, capability, payload, endsAtUnixMs: until };
  }

  /** The attempts that a session gets as `WorkRequest`, oldest job first. */
  attemptsOf(sessionId: SessionId): readonly RunningAttempt[] {
    const load = this.routes.loadOf(sessionId);
    const given = this.#given.get(sessionId);
    if (load === undefined && given === undefined) return [];
    const isPushed = askedJobsMax(this.#parts.sessions.get(sessionId)?.capabilities ?? {}) !== undefined;
    const all = [...(load?.taken ?? []), ...(load?.held ?? []), ...(given ?? [])];
    const jobs = all.filter(({ stage }) => isPushed || stage === "Taken");
    return jobs.sort(byId).flatMap(({ workId }) => this.attempt(workId) ?? []);
  }

  /** The running jobs that the leader has given to a session. */
  givenTo(sessionId: SessionId): (Iterable<Job> & { readonly size: number }) | undefined {
    return this.#given.get(sessionId);
  }

  /** The jobs of a type that began to wait in the current entry, and have not lost an attempt. Oldest first. */
  newlyWaiting(capability: string): readonly Job[] {
    const isWaiting = (job: Job) => job.stage === "Waiting" && job.lost === 0 && this.#pending.get(job.workId) === job;
    return this.#released.filter((job) => job.capability === capability && isWaiting(job)).sort(byId);
  }

  /** Whether a worker may have begun the job with this id, whatever its counted attempts say. */
  mayHaveRun(workId: WorkId): boolean {
    if (workId <= this.#startedAfter) return true;
    return this.mayHaveUnloggedAttempts(workId) || this.#pending.get(workId)?.mayHaveRun === true;
  }

  /** Whether the job existed at the last `markMayHaveRun`. */
  mayHaveUnloggedAttempts(workId: WorkId): boolean {
    return workId <= this.#uncertainUpTo;
  }

  /** Whether the leader schedules this job's attempts. */
  isLeaderScheduled({ policy }: Job): boolean {
    return policy !== undefined && hasLeaderScheduling(this.#parts.service.format);
  }

  entryBegan(): void {
    if (this.moved.size === 0) return;
    this.moved = new Map();
    this.#released = [];
  }

  /** Notes that workers may have begun any of the present jobs, in attempts that this log does not record. */
  markMayHaveRun(): void {
    if (hasLeaderScheduling(this.#parts.service.format)) this.#uncertainUpTo = this.#lastWorkId;
  }

  /** Applies a record `Started`. */
  serviceStarted(lastWorkId: WorkId): void {
    this.#startedAfter = lastWorkId;
  }

  /**
   * Moves the jobs between `JobRoutes` and the leader's scheduler, after a change to format 3 or back. Running
   * attempts continue.
   */
  formatChanged(): void {
    const { sessions } = this.#parts;
    const jobs = [...this.#pending.values()];
    this.#given.clear();
    this.rates.clear();
    this.#uncertainUpTo = 0;
    // Format 2 does not record why an attempt was not counted.
    this.markMayHaveRun();
    for (const job of jobs) {
      job.mayHaveRun = false;
      this.#settle(job, job.until);
    }
    const turns = [...this.routes.snapshot()].filter((turn) => turn.type !== "Worker" || turn.wanted === undefined);
    this.routes.restore(turns, this.#routed());
    // All clients reconnect. Until then `JobRoutes` gives no session a job, and afterwards it rebuilds the round-robin
    // order.
    if (jobs.some(({ policy }) => policy !== undefined))
      for (const sessionId of sessions.keys()) this.routes.silence(sessionId);
    // A leader in format 2 parks jobs in a session of its own, so no worker has them.
    for (const job of jobs) if (sessions.get(job.holder ?? "")?.owner === leaderOwner) this.handBack(job);
  }

  /** The running attempts that have reached their time limit, and that no entry has ended yet. */
  *overdue(nowUnixMs: number): Generator<RunningAttempt, void, undefined> {
    for (const { name } of this.#deadlines.due(nowUnixMs)) {
      const attempt = this.attempt(name);
      if (attempt !== undefined) yield attempt;
    }
  }

  /** Skips ids that no job of this store will have. */
  skipIds(count: number): void {
    this.keyPrefixes.skipped(this.#lastWorkId, count);
    this.reserveIds(count);
  }

  /** Takes ids for jobs that may come later, by `resume`. */
  reserveIds(count: number): void {
    this.#lastWorkId += count;
  }

  /** Adds a job whose attempts are not counted. Returns its id, or `undefined` if too many jobs are pending. */
  add(capability: string, payloadOf: (workId: WorkId) => Uint8Array): WorkId | undefined {
    const { limits } = this.#parts;
    checkCapability(capability);
    if (this.#pending.size >= limits.workPendingMax) return undefined;
    this.#lastWorkId += 1;
    const workId = this.#lastWorkId;
    const payload = copyOfPayload(payloadOf(workId), "the payload of the work");
    if (this.#pendingBytes + payload.length > limits.workPendingBytesMax) return undefined;
    this.#begin(workId, capability, payload, undefined);
    return workId;
  }

  /** Adds a job that `StagedChanges` has checked and copied. */
  addStaged(capability: string, payload: Uint8Array, plan: JobPlan | undefined): void {
    this.#lastWorkId += 1;
    this.#begin(this.#lastWorkId, capability, payload, plan);
  }

  /** Adds a job whose id was reserved, or that has ended before. */
  resume(job: ResumedJob): void {
    this.#begin(job.workId, job.capability, job.payload, job, job.begun);
  }

  reschedule(workId: WorkId, delayMs: number): void {
    const job = this.#pending.get(workId);
    if (job?.stage === "Delayed") this.requeue(job, delayMs);
  }

  #begin(workId: WorkId, capability: string, payload: Uint8Array, plan: JobPlan | undefined, begun = 0): void {
    const policy = plan?.policy;
    const job: Job = {
      workId,
      capability,
      payload,
      policy,
      stage: "Delayed",
      holder: undefined,
      begun,
      lost: 0,
      until: undefined,
      mayHaveRun: false,
    };
    this.#insert(job);
    this.requeue(job, plan?.delayMs ?? 0);
  }

  /** Ends a job that the session holds. Returns false if the session does not hold it. */
  complete(workId: WorkId, sessionId: SessionId): boolean {
    return this.isHeldBy(workId, sessionId) && this.cancel(workId);
  }

  isHeldBy(workId: WorkId, sessionId: SessionId): boolean {
    const job = this.#pending.get(workId);
    return job?.stage === "Held" && job.holder === sessionId;
  }

  /** Ends a job, whichever session holds it. Returns false if there is no such job. */
  cancel(workId: WorkId): boolean {
    const job = this.#pending.get(workId);
    if (job === undefined) return false;
    this.#pending.delete(workId);
    this.#addBytes(job, -job.payload.length);
    this.#deadlines.delete(workId);
    this.#count(job, -1);
    if (this.isLeaderScheduled(job)) this.#noteMove(job);
    else this.routes.refill(job, this.routes.withdraw(job));
    return true;
  }

  /** Takes a job out of its current stage, and queues it for a worker after a pause. */
  requeue(job: Job, pauseMs: number): void {
    if (this.isLeaderScheduled(job)) {
      if (job.stage === "Delayed" && pauseMs === 0) this.#released.push(job);
      this.#wait(job, pauseMs);
      return;
    }
    const load = this.routes.withdraw(job);
    this.#wait(job, pauseMs);
    this.routes.refill(job, load);
  }

  /** Ends the running attempt at a job without counting it. */
  handBack(job: Job, mayHaveRun = false): void {
    job.begun -= 1;
    job.mayHaveRun ||= mayHaveRun && this.isLeaderScheduled(job);
    this.requeue(job, 0);
  }

  /**
   * Begins an attempt, or gives a session a job whose attempts are not counted. Returns false if the session has no
   * capacity.
   */
  give(job: Job, sessionId: SessionId, workerWay: Worker["way"]): boolean {
    const { sessions, send, entry } = this.#parts;
    const { policy, workId } = job;
    // During the state machine's `sessionEnded` hook, the ended session is still in the round-robin order.
    if (!sessions.has(sessionId)) return false;
    const way = policy === undefined ? "request" : workerWay;
    if (way === "request" && !send(sessionId, job.payload)) return false;
    if (policy !== undefined) job.begun += 1;
    this.#move(job, way === "pulled" ? "Taken" : "Held", sessionId, policy?.timeoutMs);
    if (way === "request") return true;
    entry.effects.push({ type: "assigned", sessionId, attempt: this.attempt(workId) as RunningAttempt });
    return true;
  }

  /** Extends a job's running attempt, so that it lasts at least this much longer. */
  extend(job: Job, timeoutMs: number): RunningAttempt {
    const { workId, stage, holder } = job;
    const atUnixMs = this.#parts.entry.atUnixMs + timeoutMs;
    if (atUnixMs > (job.until ?? 0)) this.#settle(job, atUnixMs);
    // A gateway forgets a job at its first time limit, and would mistake it for a new one if it were sent again.
    if (stage === "Taken" && holder !== undefined) {
      this.routes.loadOf(holder)?.taken.delete(job);
      this.#given.get(holder)?.delete(job);
      job.holder = undefined;
    }
    return this.attempt(workId) as RunningAttempt;
  }

  /** Returns the first job whose delay or attempt is over. The caller must requeue or cancel it. */
  takeDue(): Job | undefined {
    const due = this.#deadlines.takeDue(this.#parts.entry.atUnixMs);
    return due && this.#pending.get(due.name);
  }

  /**
   * Gives the jobs of a session that has ended to others. Returns the jobs whose counted attempts end with it, oldest
   * first. The caller must requeue or cancel them.
   */
  sessionEnded(session: SessionInfo): readonly Job[] {
    const load = this.routes.sessionEnded(session);
    const given = [...(this.#given.get(session.sessionId) ?? [])];
    this.#given.delete(session.sessionId);
    for (const job of given) if (job.stage === "Taken") job.holder = undefined;
    const held = given.filter(({ stage }) => stage === "Held");
    if (load === undefined) return held.sort(byId);
    for (const job of load.taken) job.holder = undefined;
    for (const job of load.held) if (job.policy === undefined) this.#wait(job, 0);
    for (const capability of Object.keys(session.capabilities)) this.routes.assign(capability);
    return [...held, ...load.held].filter(({ policy }) => policy !== undefined).sort(byId);
  }

  /**
   * Requeues every running job, because all sessions have ended at once. The attempts do not count, because the jobs
   * are not to blame.
   */
  allSessionsEnded(): void {
    this.routes.clear();
    for (const job of this.#pending.values()) {
      if (job.stage === "Delayed") continue;
      if (job.stage !== "Waiting" && job.policy !== undefined) job.begun -= 1;
      this.#wait(job, 0);
    }
    this.#given.clear();
  }

  /** The queue's records for a snapshot. */
  *snapshot(): Generator<SnapshotRecord> {
    yield* this.routes.snapshot();
    for (const { workId, capability, payload, holder, policy, begun, lost, stage, until, mayHaveRun } of this.jobs()) {
      const attempts = policy && { policy, begun, lost, stage, until, ...(mayHaveRun && { mayHaveRun }) };
      yield { type: "Work", workId, capability, payload, holder, attempts };
    }
    yield* this.rates.snapshot();
    yield* this.keyPrefixes.records;
    for (const capability of this.paused) yield { type: "PausedJobs", capability };
    const failedCount = this.failedCount > 0 ? this.failedCount : undefined;
    const uncertain = this.#uncertainUpTo > 0 && { uncertainUpTo: this.#uncertainUpTo };
    const started = this.#startedAfter > 0 && { startedAfter: this.#startedAfter };
    if (this.#lastWorkId > 0)
      yield { type: "WorkEnd", lastWorkId: this.#lastWorkId, failedCount, ...uncertain, ...started };
  }

  /** Replaces the queue by the records of a snapshot. The sessions must be restored before the end. */
  restoring(): Restoring<JobRecord> {
    for (const all of [this.routes, this.rates, this.#pending, this.#given, this.#deadlines, this.#counts]) all.clear();
    this.#bytesByType.clear();
    this.keyPrefixes.clear();
    this.paused = new Set();
    this.#pendingBytes = this.#lastWorkId = this.#uncertainUpTo = this.#startedAfter = this.failedCount = 0;
    const routes: RouteRecord[] = [];
    const add = (record: JobRecord) => {
      if (record.type === "Work") this.#restoreJob(record);
      else if (record.type === "JobRate") this.rates.restore(record);
      else if (record.type === "KeyPrefix") this.keyPrefixes.add(record);
      else if (record.type === "PausedJobs") this.pause([record.capability]);
      else if (record.type !== "WorkEnd") routes.push(record);
      else {
        this.#lastWorkId = record.lastWorkId;
        this.#uncertainUpTo = record.uncertainUpTo ?? 0;
        this.#startedAfter = record.startedAfter ?? 0;
        this.failedCount = record.failedCount ?? 0;
      }
    };
    return { add, end: () => this.routes.restore(routes, this.#routed()) };
  }

  #routed(): readonly Job[] {
    return [...this.#pending.values()].filter((job) => !this.isLeaderScheduled(job));
  }

  #restoreJob({ workId, capability, payload: untransferable, holder, attempts }: JobRecord & { type: "Work" }): void {
    const { policy, stage = holder === undefined ? "Waiting" : "Held", begun = 0, lost = 0, until } = attempts ?? {};
    // The record may be a view of memory that is used again, so the payload is copied.
    const [payload, mayHaveRun] = [new Uint8Array(untransferable), attempts?.mayHaveRun === true];
    const job = { workId, capability, payload, policy, stage, holder, begun, lost, until, mayHaveRun };
    this.#insert(job);
    this.#settle(job, until);
  }

  #insert(job: Job): void {
    this.#pending.set(job.workId, job);
    this.#addBytes(job, job.payload.length);
    this.#count(job, 1);
  }

  #wait(job: Job, pauseMs: number): void {
    this.#move(job, pauseMs > 0 ? "Delayed" : "Waiting", undefined, pauseMs > 0 ? pauseMs : undefined);
    if (pauseMs === 0 && !this.isLeaderScheduled(job)) this.routes.enqueue(job);
  }

  /** `lastsMs`: when the stage ends by itself. */
  #move(job: Job, stage: WorkStage, holder: SessionId | undefined, lastsMs: number | undefined): void {
    const counts = this.#counts.get(job.capability) as Record<keyof WorkCounts, number>;
    counts[COUNTED_AS[job.stage]] -= 1;
    counts[COUNTED_AS[stage]] += 1;
    if (this.isLeaderScheduled(job)) this.#noteMove(job);
    job.stage = stage;
    job.holder = holder;
    this.#settle(job, lastsMs === undefined ? undefined : this.#parts.entry.atUnixMs + lastsMs);
  }

  /** Call this before a leader-scheduled job leaves its stage. */
  #noteMove(job: Job): void {
    this.moved.set(job.workId, job.capability);
    if (job.holder !== undefined) this.#given.get(job.holder)?.delete(job);
  }

  /**
   * Sets when a job's stage ends, and indexes the job under its deadline or, if the leader ends the stage, under its
   * holder.
   */
  #settle(job: Job, atUnixMs: number | undefined): void {
    const { workId, holder } = job;
    const isGiven = isRunning(job) && this.isLeaderScheduled(job);
    job.until = atUnixMs;
    if (atUnixMs === undefined || isGiven) this.#deadlines.delete(workId);
    else this.#deadlines.set({ name: workId, atUnixMs, position: 0 });
    if (isGiven && holder !== undefined)
      this.#given.set(holder, (this.#given.get(holder) ?? new PassingSet<Job>()).add(job));
  }

  #addBytes({ capability }: Job, change: number): void {
    const bytes = (this.#bytesByType.get(capability) ?? 0) + change;
    this.#pendingBytes += change;
    if (bytes === 0) this.#bytesByType.delete(capability);
    else this.#bytesByType.set(capability, bytes);
  }

  #count({ capability, stage }: Job, change: 1 | -1): void {
    const counts = this.#counts.get(capability) ?? { delayed: 0, waiting: 0, running: 0 };
    counts[COUNTED_AS[stage]] += change;
    if (counts.delayed + counts.waiting + counts.running === 0) this.#counts.delete(capability);
    else this.#counts.set(capability, counts);
  }
}

function byId(one: Job, other: Job): number {
  return one.workId - other.workId;
}

const COUNTED_AS: Readonly<Record<WorkStage, keyof WorkCounts>> = {
  Delayed: "delayed",
  Waiting: "waiting",
  Held: "running",
  Taken: "running",
};
