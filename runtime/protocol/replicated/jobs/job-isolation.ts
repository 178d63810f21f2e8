import { Deadlines } from "../../collections/deadlines.ts";
import type { WorkId } from "../state-machine.ts";
import type { Job } from "./job.ts";

/**
 * The queues in which jobs wait, which isolate poison jobs. A worker that crashes loses all its jobs, and nobody knows
 * which one crashed it. If they were retried together, they would all use up their attempts. So they are kept apart:
 *
 * - `suspect`: its last attempt was lost. It may still share a worker with other suspects, because most workers die of
 *   something else, and one job at a time would be slow.
 * - `isolated`: two attempts in a row were lost, or one was and the next is the last. It shares a worker with no
 *   suspect.
 */
export type IsolationLevel = "uncounted" | "counted" | "suspect" | "isolated";

/** The queue in which a job waits, or from which its running attempt came. */
export function isolationOf({ policy, stage, begun, lost }: Job): IsolationLevel {
  if (policy === undefined) return "uncounted";
  if (lost === 0) return "counted";
  const attempt = stage === "Held" || stage === "Taken" ? begun : begun + 1;
  return lost > 1 || attempt >= policy.attemptsMax ? "isolated" : "suspect";
}

/** The jobs of one type that wait for a worker. */
export class WaitingQueues {
  readonly #queues = new Map<IsolationLevel, Deadlines<WorkId>>();
  readonly #jobs = new Map<WorkId, Job>();

  get size(): number {
    return this.#jobs.size;
  }

  add(job: Job): void {
    const name = isolationOf(job);
    const queue = this.#queues.get(name) ?? new Deadlines();
    this.#queues.set(name, queue);
    queue.set(job.workId, job.workId);
    this.#jobs.set(job.workId, job);
  }

  delete({ workId }: Job): void {
    if (this.#jobs.delete(workId)) for (const queue of this.#queues.values()) queue.delete(workId);
  }

  /** The oldest job that is not in one of the queues `except`. */
  oldest(except?: readonly IsolationLevel[]): Job | undefined {
    let oldest = Number.POSITIVE_INFINITY;
    for (const [name, queue] of this.#queues)
      if (!except?.includes(name)) oldest = Math.min(oldest, queue.first ?? oldest);
    return this.#jobs.get(oldest);
  }
}
