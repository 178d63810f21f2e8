import type { LogRecord } from "../../../generated/log/messages.ts";
import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";

/** A job type with waiting jobs that nothing can run. */
export interface StrandedJobs {
  readonly jobType: string;
  readonly cause: "noWorker" | "unreadable" | "unknownType" | "noHandler";
}

/** Finds the jobs that nothing can run. Only the leader knows all workers. `now` is monotonic milliseconds. */
export class WorkerMonitor {
  readonly #replicated: ReplicatedState;
  readonly #declaredTypes: readonly string[] | undefined;
  /** When a worker last asked for a job of each type over HTTP, or reported on one. */
  readonly #polledAt = new Map<string, number>();
  /** For each type, the oldest waiting job that no worker could read. */
  readonly #unreadable = new Map<string, number>();

  /** `declaredTypes`: `undefined` for a custom state machine, which may use any name. */
  constructor(replicated: ReplicatedState, declaredTypes: readonly string[] | undefined) {
    this.#replicated = replicated;
    this.#declaredTypes = declaredTypes;
  }

  proposed(record: LogRecord & { readonly type: "TakeWork" | "FinishWork" }, now: number): void {
    if (record.type === "FinishWork" && !record.isGateway) return;
    const jobType = record.type === "TakeWork" ? record.capability : this.#replicated.capabilityOf(record.workId);
    if (jobType !== undefined && this.#declaredTypes?.includes(jobType)) this.#polledAt.set(jobType, now);
  }

  foundUnreadable(jobType: string, workId: number): void {
    if (!this.#hasUnreadable(jobType)) this.#unreadable.set(jobType, workId);
  }

  /** `hasWorker`: whether a session takes jobs of this type, or an HTTP poll for it is open. */
  strandedJobs(hasWorker: (jobType: string) => boolean, now: number): readonly StrandedJobs[] {
    const stranded: StrandedJobs[] = [];
    for (const [jobType, { waiting, running }] of this.#replicated.jobs.counts) {
      if (stranded.length === TYPES_SHOWN_MAX) break;
      if (this.#replicated.jobPort?.unhandled?.has(jobType)) {
        stranded.push({ jobType, cause: "noHandler" });
        continue;
      }
      if (waiting === 0 || running > 0 || this.#replicated.jobs.paused.has(jobType)) continue;
      const polledAt = this.#polledAt.get(jobType) ?? Number.NEGATIVE_INFINITY;
      if (!hasWorker(jobType) && now - polledAt >= POLL_PAUSE_MAX_MS) {
        const isUnknown = this.#declaredTypes?.includes(jobType) === false;
        stranded.push({ jobType, cause: isUnknown ? "unknownType" : "noWorker" });
      } else if (this.#hasUnreadable(jobType)) stranded.push({ jobType, cause: "unreadable" });
    }
    return stranded.map(({ jobType, cause }) => ({ jobType: this.#replicated.jobTypeOf(jobType), cause }));
  }

  #hasUnreadable(jobType: string): boolean {
    const workId = this.#unreadable.get(jobType);
    return workId !== undefined && this.#replicated.jobs.get(workId)?.stage === "Waiting";
  }
}

/** An HTTP worker has no session, so between two requests it counts as present for this long. */
const POLL_PAUSE_MAX_MS = 60_000;
const TYPES_SHOWN_MAX = 20;
