import type { Job } from "../../replicated/jobs/job.ts";
import { Schedule, type Scheduled } from "../../replicated/schedule.ts";
import type { WorkId } from "../../replicated/state-machine.ts";

/** A waiting job. The heap orders by `atUnixMs` and then by the id, so that field is the negated priority. */
export interface WaitingJob extends Scheduled<WorkId> {
  readonly job: Job;
  group: string;
}

/**
 * The waiting jobs of one type, highest priority first and then oldest first.
 *
 * A job that a worker cannot take moves to a group of jobs that the same workers can take. Only the first job of each
 * group is checked again. So such jobs block no others, and a choice takes logarithmic time however many of them wait.
 */
export class WaitingJobs {
  readonly #groups = new Map<string, Schedule<WorkId, WaitingJob>>();

  get size(): number {
    let size = 0;
    for (const group of this.#groups.values()) size += group.size;
    return size;
  }

  add(job: Job, priority: number): void {
    this.#put({ name: job.workId, atUnixMs: -priority, position: 0, job, group: UNSORTED });
  }

  delete(workId: WorkId): void {
    for (const [name, group] of this.#groups) {
      if (group.delete(workId) !== undefined && group.size === 0 && name !== UNSORTED) this.#groups.delete(name);
    }
  }

  /** The first job that a worker accepts. `groupOf` gives the same key to jobs that the same workers accept. */
  first(accepts: (job: Job) => boolean, groupOf: (job: Job) => string): WaitingJob | undefined {
    let best: WaitingJob | undefined;
    for (const [name, group] of this.#groups) {
      let item = group.first;
      while (item !== undefined && !accepts(item.job)) {
        const own = groupOf(item.job);
        if (own !== name) {
          this.delete(item.name);
          this.#put(Object.assign(item, { group: own }));
        }
        item = own === name ? undefined : group.first;
      }
      if (item !== undefined && (best === undefined || (item.atUnixMs - best.atUnixMs || item.name - best.name) < 0))
        best = item;
    }
    return best;
  }

  #put(item: WaitingJob): void {
    const group = this.#groups.get(item.group) ?? new Schedule<WorkId, WaitingJob>();
    this.#groups.set(item.group, group);
    group.set(item);
  }
}

const UNSORTED = "";
