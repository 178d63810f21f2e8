import type { WorkId } from "../../../protocol/replicated/state-machine.ts";

/** An unfinished job, as a handler sees it. */
export interface JobState {
  /**
   * `queued`: behind the first job of its ordered queue. `delayed`: before its first or next attempt. `waiting`: for a
   * worker. `failed`: its last attempt has failed. `done`: a worker's result is stored, because the handler `done` has
   * thrown or waits for a migration.
   */
  readonly state: "queued" | "delayed" | "waiting" | "running" | "failed" | "done";
  /** The number of started attempts, without those that do not count against `attemptsMax`. */
  readonly attempts: number;
  /** False only if no worker can have started the job, so that it has had no side effects. */
  readonly mayHaveRun: boolean;
  /** The id of the combined job that this job is a part of. `state` and `attempts` then describe the combined job. */
  readonly partOf?: WorkId | undefined;
}

/**
 * The state of a job; `undefined` if it has ended or never existed.
 *
 * @example
 * ```ts
 * import { jobState, type ServiceWork } from "hawser/service";
 *
 * export function isUnderWay(work: ServiceWork<unknown>, workId: number): boolean {
 *   return jobState(work, workId)?.state === "running";
 * }
 * ```
 */
export function jobState(work: { cancel(workId: WorkId): boolean }, workId: WorkId): JobState | undefined {
  const own = (work as { readonly [JOB_STATE]?: (workId: WorkId) => JobState | undefined } | undefined)?.[JOB_STATE];
  if (own === undefined) throw new TypeError("jobState needs the `work` of a handler's context");
  return own(workId);
}

/** A symbol, because a handler may use another copy of hawser. */
export const JOB_STATE: unique symbol = Symbol.for("hawser.jobState");

export const JOB_STATES = { Delayed: "delayed", Waiting: "waiting", Held: "running", Taken: "running" } as const;
