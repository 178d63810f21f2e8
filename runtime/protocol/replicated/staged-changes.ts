import type { SessionId } from "../../../generated/protocol/messages.ts";
import { ownError } from "../shared/own-errors.ts";
import { copyOfPayload } from "./application-bytes.ts";
import type { CurrentEntry } from "./current-entry.ts";
import { hasJobReserves, hasOverflowEnds } from "./format-features.ts";
import { checkStorableCapability, type Job, type JobPlan } from "./jobs/job.ts";
import type { JobQueue, SendJob } from "./jobs/job-queue.ts";
import { fitsReserve, type JobUsage } from "./jobs/job-reserve.ts";
import { howToRaise, limitError, type ReplicatedLimits } from "./limits.ts";
import type { OutcomeDigest } from "./outcome-digest.ts";
import type { ServiceState } from "./service-state.ts";
import type { Session } from "./session.ts";
import type { WorkId } from "./state-machine.ts";
import type { ResumedJob } from "./system-calls.ts";
import { checkTimerName, firingTime, type TimerTable, timerBytes } from "./timer-table.ts";

/** The parts of the replicated state that a call of the state machine changes. */
export interface ChangedParts {
  readonly sessions: ReadonlyMap<SessionId, Session>;
  readonly entry: CurrentEntry;
  readonly jobs: JobQueue;
  readonly timers: TimerTable;
  readonly send: SendJob;
  /** The sessions that have missed a server request, and that end after the present record. */
  readonly overflowed: Set<Session>;
  readonly digest: OutcomeDigest;
  readonly limits: ReplicatedLimits;
  readonly service: Pick<ServiceState, "format" | "limits">;
}

type Change =
  | { readonly type: "send"; readonly session: Session; readonly payload: Uint8Array }
  | { readonly type: "overflow"; readonly session: Session }
  | {
      readonly type: "add";
      readonly capability: string;
      readonly payload: Uint8Array;
      readonly plan: JobPlan | undefined;
    }
  | { readonly type: "reserve"; count: number }
  | { readonly type: "resume"; readonly job: ResumedJob }
  | { readonly type: "end"; readonly workId: WorkId }
  | { readonly type: "reschedule"; readonly workId: WorkId; readonly delayMs: number }
  | { readonly type: "setTimer"; readonly name: string; readonly atUnixMs: number }
  | { readonly type: "cancelTimer"; readonly name: string };

/**
 * Buffers the sends, job changes and timer changes of one call of the state machine. Each operation returns its result at
 * once, but takes effect, in order, only when the call has returned. So a refused command leaves nothing behind.
 */
export class StagedChanges {
  readonly #parts: ChangedParts;
  #changes: Change[] = [];
  /** The outbox slots that are reserved for staged sends, and that jobs must not take. */
  #promised = new Map<Session, number>();
  #ended = new Set<WorkId>();
  /** The length of each added job. */
  #addedBytes = new Map<WorkId, number>();
  /** The jobs that the call has added or rescheduled, as they will be. */
  #jobs = new Map<WorkId, Pick<Job, "stage" | "begun">>();
  #addedByType = new Map<string, JobUsage>();
  #idsTaken = 0;
  #bytesChange = 0;
  /** The time of each timer that the call has named; `undefined` if it is cancelled. */
  #timers = new Map<string, number | undefined>();
  #timerBytesChange = 0;

  constructor(parts: ChangedParts) {
    this.#parts = parts;
  }

  /** The changes so far. `commit` and `drop` leave the returned list as it is. */
  get changes(): readonly unknown[] {
    return this.#changes;
  }

  hasRoom(session: Session): boolean {
    return session.outbox.length + (this.#promised.get(session) ?? 0) < this.#parts.limits.serverRequestsPendingMax;
  }

  send(sessionId: SessionId, payload: Uint8Array): boolean {
    const session = this.#parts.sessions.get(sessionId);
    if (session === undefined) return false;
    if (!this.hasRoom(session)) {
      if (hasOverflowEnds(this.#parts.service.format)) this.#changes.push({ type: "overflow", session });
      return false;
    }
    this.#promised.set(session, (this.#promised.get(session) ?? 0) + 1);
    this.#changes.push({ type: "send", session, payload });
    return true;
  }

  add(capability: string, payloadOf: (workId: WorkId) => Uint8Array, plan?: JobPlan): WorkId | undefined {
    const { jobs } = this.#parts;
    checkStorableCapability(capability);
    const taken = this.#idsTaken;
    if (!this.#fitsCount(capability)) return undefined;
    const workId = jobs.lastWorkId + taken + 1;
    const payload = copyOfPayload(payloadOf(workId), "the payload of the work");
    if (this.#idsTaken !== taken)
      throw ownError(new TypeError("the function that creates a payload must not add work"));
    if (!this.#fitsBytes(capability, payload.length)) return undefined;
    this.#idsTaken += 1;
    this.#countAdded(workId, capability, payload.length);
    this.#changes.push({ type: "add", capability, payload, plan });
    this.#willWait(workId, 0, plan?.delayMs ?? 0);
    return workId;
  }

  jobBytesOf(capability: string): number {
    return this.#usageOf(capability).bytes;
  }

  hasCapacityForJob(byteLength: number, capability: string): boolean {
    return this.#fitsCount(capability) && this.#fitsBytes(capability, byteLength);
  }

  reserveWorkId(): WorkId {
    this.#idsTaken += 1;
    const last = this.#changes.at(-1);
    // The build of a version may queue a job for each row.
    if (last?.type === "reserve") last.count += 1;
    else this.#changes.push({ type: "reserve", count: 1 });
    return this.#parts.jobs.lastWorkId + this.#idsTaken;
  }

  resume(job: ResumedJob): void {
    const payload = copyOfPayload(job.payload, "the payload of the work");
    this.#countAdded(job.workId, job.capability, payload.length);
    this.#changes.push({ type: "resume", job: { ...job, payload } });
    this.#willWait(job.workId, job.begun, job.delayMs);
  }

  reschedule(workId: WorkId, delayMs: number): boolean {
    const job = this.#parts.jobs.get(workId);
    if (job?.stage !== "Delayed" || this.#ended.has(workId)) return false;
    this.#changes.push({ type: "reschedule", workId, delayMs });
    this.#willWait(workId, job.begun, delayMs);
    return true;
  }

  job(workId: WorkId): Pick<Job, "stage" | "begun"> | undefined {
    return this.#ended.has(workId) ? undefined : (this.#jobs.get(workId) ?? this.#parts.jobs.get(workId));
  }

  /** Ends a job. With `holder`, only if that session held it when the call began. */
  end(workId: WorkId, holder?: SessionId): boolean {
    const { jobs } = this.#parts;
    const bytes = this.#addedBytes.get(workId) ?? jobs.get(workId)?.payload.length;
    if (bytes === undefined || this.#ended.has(workId)) return false;
    if (holder !== undefined && !jobs.isHeldBy(workId, holder)) return false;
    this.#ended.add(workId);
    this.#bytesChange -= bytes;
    this.#changes.push({ type: "end", workId });
    return true;
  }

  setTimer(name: string, wantedUnixMs: number): void {
    const { timers, entry, limits } = this.#parts;
    checkTimerName(name, limits.timerNameBytesMax);
    const atUnixMs = firingTime(wantedUnixMs, entry.atUnixMs);
    const isNew = this.timerAt(name) === undefined;
    if (isNew && timers.bytes + this.#timerBytesChange + timerBytes(name) > limits.timersBytesMax) {
      throw limitError("timersBytesMax", `there is no room for another timer: ${howToRaise(limits, "timersBytesMax")}`);
    }
    this.#putTimer(name, atUnixMs, isNew);
  }

  /** Like `setTimer`, but ignores the limits. */
  keepTimer(name: string, wantedUnixMs: number): void {
    this.#putTimer(name, firingTime(wantedUnixMs, this.#parts.entry.atUnixMs), this.timerAt(name) === undefined);
  }

  timerAt(name: string): number | undefined {
    return this.#timers.has(name) ? this.#timers.get(name) : this.#parts.timers.timeOf(name);
  }

  cancelTimer(name: string): boolean {
    if (this.timerAt(name) === undefined) return false;
    this.#timers.set(name, undefined);
    this.#timerBytesChange -= timerBytes(name);
    this.#changes.push({ type: "cancelTimer", name });
    return true;
  }

  commit(): void {
    if (this.#changes.length === 0) return;
    const { jobs, timers, send, digest } = this.#parts;
    for (const change of this.#changes) {
      if (change.type === "send") {
        this.#promised.set(change.session, (this.#promised.get(change.session) ?? 1) - 1);
        send(change.session.sessionId, change.payload);
      } else if (change.type === "overflow") {
        this.#parts.overflowed.add(change.session);
      } else if (change.type === "add") {
        digest.jobAdded(change.capability, change.payload, change.plan);
        jobs.addStaged(change.capability, change.payload, change.plan);
      } else if (change.type === "end") {
        digest.jobEnded(change.workId);
        jobs.cancel(change.workId);
      } else if (change.type === "setTimer") {
        digest.timerSet(change.name, change.atUnixMs);
        timers.set(change.name, change.atUnixMs);
      } else if (change.type === "cancelTimer") {
        digest.timerCancelled(change.name);
        timers.cancel(change.name);
      } else if (change.type === "resume") {
        digest.jobAdded(change.job.capability, change.job.payload, change.job);
        jobs.resume(change.job);
      } else if (change.type === "reschedule") jobs.reschedule(change.workId, change.delayMs);
      else jobs.reserveIds(change.count);
    }
    this.drop();
  }

  drop(): void {
    if (this.#changes.length === 0) return;
    this.#changes = [];
    // New maps, for the reason that `PassingMap` gives.
    if (this.#promised.size > 0) this.#promised = new Map();
    if (this.#ended.size > 0) this.#ended = new Set();
    if (this.#addedBytes.size > 0) this.#addedBytes = new Map();
    if (this.#addedByType.size > 0) this.#addedByType = new Map();
    if (this.#jobs.size > 0) this.#jobs = new Map();
    if (this.#timers.size > 0) this.#timers = new Map();
    this.#idsTaken = 0;
    this.#bytesChange = 0;
    this.#timerBytesChange = 0;
  }

  #fitsCount(capability: string): boolean {
    const { jobs, limits, service } = this.#parts;
    const count = jobs.size + this.#addedBytes.size - this.#ended.size;
    if (count < limits.workPendingMax) return true;
    if (
      !hasJobReserves(service.format) ||
      count >= (service.limits?.["jobsWithReservesMax"] ?? Number.POSITIVE_INFINITY)
    )
      return false;
    return fitsReserve(count + 1, this.#usageOf(capability).count + 1, limits.workPendingMax);
  }

  #fitsBytes(capability: string, byteLength: number): boolean {
    const { jobs, limits, service } = this.#parts;
    const bytes = jobs.bytes + this.#bytesChange + byteLength;
    if (bytes <= limits.workPendingBytesMax) return true;
    if (!hasJobReserves(service.format)) return false;
    return fitsReserve(bytes, this.#usageOf(capability).bytes + byteLength, limits.workPendingBytesMax);
  }

  /** A job that this call ends counts against the reserve of its type until the call has returned. */
  #usageOf(capability: string): JobUsage {
    const stored = this.#parts.jobs.usageOf(capability);
    const { count = 0, bytes = 0 } = this.#addedByType.get(capability) ?? {};
    return { count: stored.count + count, bytes: stored.bytes + bytes };
  }

  #countAdded(workId: WorkId, capability: string, byteLength: number): void {
    const { count = 0, bytes = 0 } = this.#addedByType.get(capability) ?? {};
    this.#addedByType.set(capability, { count: count + 1, bytes: bytes + byteLength });
    this.#addedBytes.set(workId, byteLength);
    this.#bytesChange += byteLength;
  }

  #willWait(workId: WorkId, begun: number, delayMs: number): void {
    this.#jobs.set(workId, { stage: delayMs > 0 ? "Delayed" : "Waiting", begun });
  }

  #putTimer(name: string, atUnixMs: number, isNew: boolean): void {
    this.#timers.set(name, atUnixMs);
    if (isNew) this.#timerBytesChange += timerBytes(name);
    this.#changes.push({ type: "setTimer", name, atUnixMs });
  }
}
