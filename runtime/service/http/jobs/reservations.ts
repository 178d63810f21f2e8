import type { WorkId } from "../../../../generated/protocol/messages.ts";
import type { TakenJob } from "../../../client/gateway.ts";
import { Deadlines } from "../../../protocol/collections/deadlines.ts";
import { RecentMap } from "../../../protocol/collections/recent-map.ts";
import { limits } from "../limits.ts";
import type { Attempt } from "../requests/routes.ts";

/** Callbacks for reserved jobs. */
export interface ReservationHandlers {
  /** Returns jobs to the cluster. This does not count as an attempt. */
  handBack(jobs: readonly TakenJob[]): void;
  /** Called when this many jobs of an account are no longer reserved. */
  released(account: string, count: number): void;
}

/**
 * The jobs of one type that workers have reserved at this member.
 *
 * Theory of operation. The server cannot know whether an answer has reached its worker, or how far a dead worker got.
 * So a worker may start a reserved job only after this member has agreed. A job that the worker has not asked to start
 * in time has certainly not started, and is handed back. The cluster then hands it out with the same attempt number, so
 * only the reservation's name distinguishes a late worker from the current one.
 *
 * Units: instants are monotonic milliseconds.
 */
export class Reservations {
  readonly #handlers: ReservationHandlers;
  readonly #open = new Map<string, Reservation>();
  /** When the next job of each open reservation is handed back. */
  readonly #deadlines = new Deadlines<string>();
  /** The started jobs, remembered for a worker that retries its request. */
  readonly #begun = new RecentMap<WorkId, Begun>(limits.httpBegunJobsMax);

  constructor(handlers: ReservationHandlers) {
    this.#handlers = handlers;
  }

  /** When `expire` must be called next. */
  get nextDeadline(): number | undefined {
    return this.#deadlines.next;
  }

  /** `name` must be new, and no job may be there twice. */
  add(name: string, account: string, jobs: readonly TakenJob[], now: number): void {
    const waiting = new Map(jobs.map((job) => [job.workId, job]));
    this.#open.set(name, { account, waiting, madeAt: now, longestMs: limits.httpReservationMs });
    this.#lapse(name, now);
  }

  /**
   * Returns the milliseconds that the attempt has left; `undefined` if the worker must not start the job. The call is
   * idempotent.
   */
  begin(name: string, workId: WorkId, now: number): number | undefined {
    const reservation = this.#open.get(name);
    const job = reservation?.waiting.get(workId);
    if (reservation !== undefined && job !== undefined) {
      const endsAt = reservation.madeAt + (job.timeout ?? 0);
      // `expire` is called late if this process has stalled.
      if (endsAt - now < 1) return undefined;
      this.#begun.set(workId, { name, attempt: job.attempt, endsAt });
      reservation.waiting.delete(workId);
      this.#handlers.released(reservation.account, 1);
      if (reservation.waiting.size === 0) this.#lapse(name, Number.POSITIVE_INFINITY);
    }
    const begun = this.#begun.get(workId);
    return begun?.name === name && begun.endsAt - now >= 1 ? Math.floor(begun.endsAt - now) : undefined;
  }

  /** Forgets an attempt that has ended. The job's next attempt may have started already. */
  reported({ workId, attempt }: Attempt): void {
    if (this.#begun.get(workId)?.attempt === attempt) this.#begun.delete(workId);
  }

  /** Hands back the jobs that were not started in time. */
  expire(now: number): void {
    for (let name = this.#deadlines.takeDue(now); name !== undefined; name = this.#deadlines.takeDue(now))
      this.#lapse(name, now);
  }

  /** Hands back all jobs that have not started. */
  stop(): void {
    for (const name of this.#open.keys()) this.#lapse(name, Number.POSITIVE_INFINITY);
  }

  /** Hands back the jobs that are due at `now`. Each job has its own deadline, so a short one does not affect the others. */
  #lapse(name: string, now: number): void {
    const { account, waiting, madeAt, longestMs } = this.#open.get(name) as Reservation;
    const lapsed: TakenJob[] = [];
    let nextAt = Number.POSITIVE_INFINITY;
    for (const job of waiting.values()) {
      const dueAt = madeAt + Math.min(longestMs, (job.timeout ?? 0) / 2);
      if (dueAt > now) nextAt = Math.min(nextAt, dueAt);
      else if (waiting.delete(job.workId)) lapsed.push(job);
    }
    if (waiting.size > 0) this.#deadlines.set(name, nextAt);
    else {
      this.#deadlines.delete(name);
      this.#open.delete(name);
    }
    if (lapsed.length === 0) return;
    this.#handlers.released(account, lapsed.length);
    this.#handlers.handBack(lapsed);
  }
}

interface Reservation {
  readonly account: string;
  /** The jobs that have not started. */
  readonly waiting: Map<WorkId, TakenJob>;
  readonly madeAt: number;
  readonly longestMs: number;
}

interface Begun {
  /** The name of its reservation. */
  readonly name: string;
  readonly attempt: number;
  readonly endsAt: number;
}
