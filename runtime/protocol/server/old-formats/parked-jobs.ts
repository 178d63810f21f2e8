import type { SessionId, WorkId } from "../../../../generated/protocol/messages.ts";
import { Deadlines } from "../../collections/deadlines.ts";
import type { RunningAttempt } from "../../replicated/state-effect.ts";

/** Parked jobs that the same workers can read, oldest first. */
export interface ParkedGroup {
  readonly capability: string;
  /** The versions of the schema that can represent these jobs. */
  readonly versions: readonly number[];
  readonly unanswered: Unanswered | undefined;
  readonly workIds: Set<WorkId>;
}

/** The workers that have done a job, and whose results the service could not read while `version` was active. */
export interface Unanswered {
  readonly version: number;
  readonly by: readonly SessionId[];
}

/**
 * The jobs that the leader's own session holds, because the workers could not read them. In the queue such a job would
 * be the oldest, so it would go to the same workers again and again, and none behind it would get its turn.
 */
export class ParkedJobs {
  readonly #groups = new Map<string, ParkedGroup>();
  readonly #groupOf = new Map<WorkId, string>();
  readonly #releases = new Deadlines<WorkId>();

  get size(): number {
    return this.#groupOf.size;
  }

  get groups(): Iterable<ParkedGroup> {
    return this.#groups.values();
  }

  get nextDeadline(): number | undefined {
    return this.#releases.next;
  }

  /**
   * `isApart`: what a worker has reported about this job says nothing about similar ones. `releaseAt`: when the job returns to the
   * queue at the latest, in monotonic milliseconds.
   */
  add(
    attempt: RunningAttempt,
    { versions, unanswered, isApart }: Pick<ParkedGroup, "versions" | "unanswered"> & { readonly isApart: boolean },
    releaseAt: number,
  ): void {
    const { workId, capability } = attempt;
    const name = `${isApart && workId} ${versions} ${unanswered?.version} ${unanswered?.by} ${capability}`;
    const group = this.#groups.get(name) ?? { capability, versions, unanswered, workIds: new Set() };
    group.workIds.add(workId);
    this.#groups.set(name, group);
    this.#groupOf.set(workId, name);
    this.#releases.set(workId, releaseAt);
  }

  delete(workId: WorkId): void {
    const name = this.#groupOf.get(workId);
    if (name === undefined) return;
    this.#groupOf.delete(workId);
    this.#releases.delete(workId);
    const { workIds } = this.#groups.get(name) as ParkedGroup;
    workIds.delete(workId);
    if (workIds.size === 0) this.#groups.delete(name);
  }

  /** A job that is due. The caller must delete it. */
  takeDue(now: number): WorkId | undefined {
    return this.#releases.takeDue(now);
  }

  clear(): void {
    this.#groups.clear();
    this.#groupOf.clear();
    this.#releases.clear();
  }
}
