import type { RequestId, SessionId, WorkId } from "../../../../generated/protocol/messages.ts";
import { Deadlines } from "../../collections/deadlines.ts";
import { PassingMap } from "../../collections/passing-map.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import type { ServerEndpointLimits } from "../limits.ts";
import type { LiveSession } from "../live-session.ts";
import type { TranscodedJob } from "./job-transcoding.ts";
import type { WorkerSlots } from "./worker-slots.ts";

type LeaseState = "unsent" | "unconfirmed" | "sent" | "returning" | "cancelled";
type LeaseEvent = "sent" | "sentToGateway" | "confirmed" | "takenBack" | "cancelled";

/** The next state of a lease, by its state and an event. Other events leave the state as it is. A lease can end in any state. */
const TRANSITIONS: Readonly<Record<LeaseState, Partial<Record<LeaseEvent, LeaseState>>>> = {
  // The attempt is in the log, and its job waits for space on the worker's connection.
  unsent: { sent: "sent", sentToGateway: "unconfirmed", takenBack: "returning" },
  // A gateway passes a job on only after the answer to its next keep-alive. Until then no handler can have started.
  unconfirmed: { confirmed: "sent", takenBack: "returning" },
  // A handler may have started, so the attempt counts.
  sent: { cancelled: "cancelled" },
  // No worker has received the job, and none will. The next entry ends the attempt without counting it.
  returning: {},
  // The job is gone, but its handler may still have the worker's slot.
  cancelled: {},
};

/** The leader's state for a running attempt. Instants are monotonic milliseconds. */
export class Lease {
  readonly job: Job;
  readonly attempt: number;
  /** `undefined` if an earlier leader has given the job to a gateway that is gone. */
  readonly worker: WorkerSlots | undefined;
  readonly beganAt: number;
  /** Only `Leases.change` sets the state. */
  state: LeaseState = "unsent";
  /** When the leader ends the attempt. */
  endsAt: number = Number.NEGATIVE_INFINITY;
  /**
   * When the worker stops its handler and forgets the job. This instant is long past if an earlier leader has begun the
   * attempt.
   */
  workerEndsAt: number = Number.NEGATIVE_INFINITY;
  /** The longest outage that has postponed `endsAt`. */
  graceMs = 0;
  /**
   * Whether the attempt was sent over another connection before. A worker that returns it may then not be the process
   * that received it.
   */
  isRepeated = false;
  /** Whether the worker was asked to return the attempt unless it is running it. */
  isRecalled = false;
  /** Whether the worker has reported the outcome. The report may not be in the log yet. */
  isReported = false;
  /** The job as it was sent to a worker that has named no versions. */
  guess: TranscodedJob | undefined;
  /** Oldest first. The last one is not enough, because a full queue can refuse it while an earlier one still waits. */
  readonly #requests: LeaseRequest[] = [];

  constructor(job: Job, worker: WorkerSlots | undefined, now: number) {
    this.job = job;
    this.attempt = job.begun;
    this.worker = worker;
    this.beganAt = now;
  }

  get timeoutMs(): number {
    return this.job.policy?.timeoutMs ?? 0;
  }

  /** Whether a report or a request to extend the timeout is on its way into the log. */
  get awaitsCommit(): boolean {
    return this.#requests.some(isProposed);
  }

  get lastRequest(): LeaseRequest | undefined {
    return this.#requests.at(-1);
  }

  requested(request: LeaseRequest): void {
    const requests = this.#requests;
    while (requests[0] !== undefined && !isProposed(requests[0])) requests.shift();
    requests.push(request);
  }
}

/** A report, or a request to extend the timeout. */
interface LeaseRequest {
  readonly session: LiveSession;
  readonly requestId: RequestId;
}

function isProposed({ session, requestId }: LeaseRequest): boolean {
  return session.proposals.has(requestId);
}

/**
 * The lease and the timer of each running attempt. An outage postpones these timers, and no others.
 *
 * A worker with exponential backoff reconnects at most one outage's length after the outage ends. So an attempt waits for
 * 1.5 times the outage, up to `limits.workGraceMaxMs`. Only a longer outage postpones the attempt's end again. Otherwise a
 * leader that is always late would never end the attempt.
 */
export class Leases {
  readonly #all = new PassingMap<WorkId, Lease>();
  readonly #limits: ServerEndpointLimits;
  readonly #ends = new Deadlines<WorkId>();
  /** The attempts that each gateway has not confirmed yet. */
  readonly #unconfirmed = new Map<SessionId, Set<Lease>>();
  #checkAt: number | undefined;
  #outage = { at: Number.NEGATIVE_INFINITY, lengthMs: 0, waitsUntil: Number.NEGATIVE_INFINITY };

  constructor(limits: ServerEndpointLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#all.size;
  }

  get nextDeadline(): number | undefined {
    return this.#checkAt;
  }

  get(workId: WorkId): Lease | undefined {
    return this.#all.get(workId);
  }

  /** Returns whether the event has changed the lease's state. */
  change(lease: Lease, event: LeaseEvent): boolean {
    const next = TRANSITIONS[lease.state][event];
    if (next === undefined) return false;
    this.#unlist(lease);
    lease.state = next;
    if (next === "unconfirmed" && lease.worker !== undefined) {
      const { sessionId } = lease.worker;
      const listed = this.#unconfirmed.get(sessionId) ?? new Set();
      this.#unconfirmed.set(sessionId, listed.add(lease));
    }
    return true;
  }

  /** Confirms all attempts that a gateway was sent. */
  confirmAll(sessionId: SessionId): void {
    for (const lease of this.#unconfirmed.get(sessionId) ?? []) this.change(lease, "confirmed");
  }

  /** Lets a lease last at least until this instant. */
  hold(lease: Lease, endsAt: number): void {
    lease.endsAt = Math.max(lease.endsAt, endsAt);
    this.#all.set(lease.job.workId, lease);
    this.#ends.set(lease.job.workId, lease.endsAt);
  }

  /**
   * Extends a lease for a worker that an outage has cut off. A new leader uses the attempt's age as the length of the
   * outage. The age is unreliable after a jump of the clock, so the attempt also gets its full timeout again.
   */
  holdAfter(lease: Lease, outageMs: number, now: number): void {
    const waitMs = Math.max(RETURN_FACTOR * outageMs, lease.timeoutMs);
    this.hold(lease, now + Math.min(waitMs, this.#limits.workGraceMaxMs));
  }

  delete(lease: Lease): void {
    this.#all.delete(lease.job.workId);
    this.#ends.delete(lease.job.workId);
    this.#unlist(lease);
  }

  /** Notes that the leader could take no report for at least this time. */
  stalled(lengthMs: number, now: number): void {
    const waitsUntil = now + Math.min(RETURN_FACTOR * lengthMs, this.#limits.workGraceMaxMs);
    if (waitsUntil > this.#outage.waitsUntil) this.#outage = { at: now, lengthMs, waitsUntil };
  }

  /** A check that comes late shows that the process has stalled. */
  stepBegins(now: number): void {
    if (this.#checkAt === undefined || now - this.#checkAt <= LATE_MS) return;
    this.stalled(now - this.#checkAt, now);
    this.#checkAt = now;
  }

  stepEnded(now: number): void {
    const next = this.#ends.next;
    const isSet = this.#checkAt !== undefined && this.#checkAt > now;
    const regularAt = isSet ? (this.#checkAt as number) : now + this.#limits.deadlineLookMs;
    this.#checkAt = next === undefined ? undefined : Math.max(now, Math.min(next, regularAt));
  }

  /** Takes a lease that has expired and has no grace period from an outage. The lease has no timer until the next `hold`. */
  takeDue(now: number): Lease | undefined {
    const { at, lengthMs, waitsUntil } = this.#outage;
    for (let workId = this.#ends.takeDue(now); workId !== undefined; workId = this.#ends.takeDue(now)) {
      const lease = this.#all.get(workId) as Lease;
      const getsGrace = now < waitsUntil && lease.beganAt < at && lengthMs > lease.graceMs;
      if (!getsGrace) return lease;
      lease.graceMs = lengthMs;
      this.hold(lease, waitsUntil);
    }
    return undefined;
  }

  #unlist(lease: Lease): void {
    if (lease.state !== "unconfirmed" || lease.worker === undefined) return;
    const listed = this.#unconfirmed.get(lease.worker.sessionId);
    listed?.delete(lease);
    if (listed?.size === 0) this.#unconfirmed.delete(lease.worker.sessionId);
  }
}

/** An entry ends at most this many attempts, so that it stays within its size. */
export const ENDS_MAX = 4_096;
const RETURN_FACTOR = 1.5;
/** A timer that is later than this shows that the process has stalled. */
const LATE_MS = 20;
