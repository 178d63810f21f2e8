import { type HeapItem, NamedHeap } from "../../collections/named-heap.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import type { WorkId } from "../../replicated/state-machine.ts";

export interface WaitingJob extends HeapItem<WorkId> {
  readonly job: Job;
  readonly priority: number;
  group: string;
}

/**
 * The waiting jobs of one type, highest priority first and then oldest first.
 *
 * A job that a worker cannot take moves to a group of jobs that the same workers can take. Only the first job of each
 * group is checked again. So such jobs block no others, and a choice takes logarithmic time however many of them wait.
 */
export class WaitingJobs {
  readonly #groups = new Map<string, NamedHeap<WorkId, WaitingJob>>();

  get size(): number {
    let size = 0;
    for (const group of this.#groups.values()) size += group.size;
    return size;
  }

  has(workId: WorkId): boolean {
    return [...this.#groups.values()].some((group) => group.get(workId) !== undefined);
  }

  add(job: Job, priority: number): void {
    this.#put({ name: job.workId, priority, position: 0, job, group: UNSORTED });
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
      for (let item = group.first; item !== undefined; item = group.first) {
        if (accepts(item.job)) {
          if (best === undefined || comesFirst(item, best)) best = item;
          break;
        }
        const properGroup = groupOf(item.job);
        // The worker would refuse the rest of this group too.
        if (properGroup === name) break;
        this.delete(item.name);
        item.group = properGroup;
        this.#put(item);
      }
    }
    return best;
  }

  #put(item: WaitingJob): void {
    const group = this.#groups.get(item.group) ?? new NamedHeap<WorkId, WaitingJob>(comesFirst);
    this.#groups.set(item.group, group);
    group.set(item);
  }
}

function comesFirst(item: WaitingJob, other: WaitingJob): boolean {
  return item.priority === other.priority ? item.name < other.name : item.priority > other.priority;
}

/** The group of the jobs that no worker has refused yet. */
const UNSORTED = "";
