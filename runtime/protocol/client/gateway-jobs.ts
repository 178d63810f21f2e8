import type { FinishWork, WorkId, WorkRequest } from "../../../generated/protocol/messages.ts";
import { Deadlines } from "../collections/deadlines.ts";

/** A job for one of a gateway's workers. */
export interface GatewayJob {
  readonly request: WorkRequest;
  /** What the last notice before the job has named. */
  readonly storeId?: string | undefined;
}

/** A job as it has reached a gateway. */
interface Arrival extends GatewayJob {
  /** The job is certainly no duplicate. */
  readonly isNew: boolean;
}

/** Says whether an attempt has certainly ended. */
export type IsAttemptOver = (attempt: Pick<WorkRequest, "workId" | "attempt" | "logIndex">) => boolean;

/**
 * Gives each attempt that reaches a gateway to at most one of its workers.
 *
 * The leader resends running attempts on every new connection, and a job that is handed back comes again with the same
 * attempt number. So an attempt is remembered until it has ended, and log indexes distinguish a duplicate from the next
 * assignment.
 *
 * The leader also takes a job back if the gateway's keep-alive, which confirms it, does not arrive. So a job waits here
 * until the leader has answered that keep-alive.
 *
 * Units: instants are monotonic milliseconds.
 */
export class GatewayJobs {
  readonly #start: (job: GatewayJob) => void;
  readonly #isOver: IsAttemptOver;
  readonly #taken = new Map<WorkId, Taken>();
  /** When to check whether an attempt has ended elsewhere: by its time limit, or by a report at another member. */
  readonly #checks = new Deadlines<WorkId>();
  /** The jobs that wait for the answer to a keep-alive, oldest first. */
  readonly #unconfirmed = new Map<WorkId, Received>();
  /**
   * The duplicates that arrived on the current connection. If a report has returned the attempt, one may be the next
   * assignment.
   */
  readonly #repeated = new Map<WorkId, Received>();

  constructor(start: (job: GatewayJob) => void, isOver: IsAttemptOver = () => true) {
    this.#start = start;
    this.#isOver = isOver;
  }

  /** Whether a job of this type waits for the answer to a keep-alive. */
  awaits(capability: string): boolean {
    for (const { request } of this.#unconfirmed.values()) if (request.capability === capability) return true;
    return false;
  }

  /** `keepAlive`: the number of the next keep-alive on this connection. */
  arrived({ request, isNew, storeId }: Arrival, keepAlive: number, now: number): void {
    const { workId, attempt } = request;
    if (request.timeout === 0) {
      this.#withdrawn(request);
      return;
    }
    // After an outage the leader resends attempts even after their timeouts.
    if (isNew) this.#forgetEnded(now);
    const received = { request, storeId, keepAlive, at: now };
    const known = this.#taken.get(workId);
    if (isNew || known === undefined || known.attempt < attempt) this.#take(received);
    else if (known.attempt === attempt) this.#repeated.set(workId, received);
  }

  /**
   * Starts the jobs whose confirming keep-alive the leader has answered. `answeredCount`: the keep-alives that it has
   * answered on this connection.
   */
  confirmed(answeredCount: number, now: number): void {
    for (const [workId, { request, storeId, keepAlive, at }] of this.#unconfirmed) {
      if (keepAlive > answeredCount) return;
      this.#unconfirmed.delete(workId);
      const timeout = request.timeout && Math.max(0, Math.floor(request.timeout - (now - at)));
      this.#start({ request: { ...request, timeout }, storeId });
    }
  }

  /**
   * Notes that entry `index` has applied a report. A request for the same job that was set aside as a duplicate is a new
   * assignment if it is not older than that entry. The method then returns true, and the keep-alive `keepAlive` must confirm it.
   */
  reported({ workId, attempt }: Pick<FinishWork, "workId" | "attempt">, index: number, keepAlive: number): boolean {
    const known = this.#taken.get(workId);
    if (known === undefined || known.attempt > attempt || known.logIndex >= index) return false;
    const repeated = this.#repeated.get(workId);
    this.#forget(workId);
    if (repeated === undefined || repeated.request.logIndex < index) return false;
    this.#take({ ...repeated, keepAlive });
    return true;
  }

  /**
   * Drops the jobs that no worker has received. The leader resends them on the next connection, or gives them to
   * others.
   */
  disconnected(): void {
    for (const workId of this.#unconfirmed.keys()) this.#forget(workId);
    this.#repeated.clear();
  }

  /** Forgets all attempts, because the leader does not resend them to a new session. */
  renewed(): void {
    for (const workId of this.#taken.keys()) this.#forget(workId);
  }

  #take(received: Received): void {
    const { workId, attempt, logIndex, timeout = 0 } = received.request;
    this.#forget(workId);
    this.#taken.set(workId, { attempt, logIndex });
    this.#checks.set(workId, received.at + timeout);
    this.#unconfirmed.set(workId, received);
  }

  /**
   * Handles a job that the leader withdraws. If the job is still waiting, it is passed on instead of the notice, because the
   * notice lacks the job type. The gateway needs the type to count the jobs that it has asked for.
   */
  #withdrawn(notice: WorkRequest): void {
    const waiting = this.#unconfirmed.get(notice.workId)?.request;
    const isWaiting = waiting?.attempt === notice.attempt;
    if (isWaiting) this.#forget(notice.workId);
    this.#start({ request: isWaiting ? { ...waiting, timeout: 0 } : notice });
  }

  /**
   * Forgets the attempts that have ended. A timeout alone does not prove the end, because the leader waits longer after
   * an outage.
   */
  #forgetEnded(now: number): void {
    for (let workId = this.#checks.takeDue(now); workId !== undefined; workId = this.#checks.takeDue(now)) {
      const isOver = !this.#unconfirmed.has(workId) && this.#isOver({ workId, ...(this.#taken.get(workId) as Taken) });
      if (isOver) this.#forget(workId);
      else this.#checks.set(workId, now + CHECK_AGAIN_MS);
    }
  }

  #forget(workId: WorkId): void {
    for (const all of [this.#taken, this.#checks, this.#unconfirmed, this.#repeated]) all.delete(workId);
  }
}

type Taken = Pick<WorkRequest, "attempt" | "logIndex">;

interface Received extends GatewayJob {
  /** The number of the keep-alive that confirms it. */
  readonly keepAlive: number;
  readonly at: number;
}

const CHECK_AGAIN_MS = 10_000;
