import type { JobPart } from "../../../../generated/protocol/messages.ts";
import type { JobNames } from "../../shared/job-names.ts";
import type { ApplyContext, StateMachine, WorkId } from "../state-machine.ts";

/** How the leader schedules the jobs of one type. No outcome depends on these options, so any release may change them. */
export interface JobScheduling<Job = Uint8Array> {
  /** Jobs with a higher number start first. A function gives each job its own priority. Default: 0. */
  readonly priority?: number | ((job: Job) => number) | undefined;
  /** The greatest number of attempts that run at once, over all workers. Default: no limit. */
  readonly concurrency?: number | undefined;
  /**
   * The greatest number of attempts that start in a second, over all workers. It may be a fraction. Default: no limit.
   */
  readonly attemptsPerSecond?: number | undefined;
}

/** What a worker needs for the idempotency keys of a job, beyond the job's id. */
export interface JobKeys {
  readonly key: string | undefined;
  readonly parts: readonly JobPart[] | undefined;
}

/** Whether a job or one of its parts has a custom key. Only a worker that gets keys may run such a job. */
export function hasCustomKey(keys: JobKeys | undefined): boolean {
  return keys !== undefined && (keys.key !== undefined || keys.parts?.some(({ key }) => key !== undefined) === true);
}

/** The removed job types for which the code has no handler, by capability. `lacksRule`: it has no access rule either. */
export type UnhandledJobs = ReadonlyMap<string, { readonly lacksRule: boolean }>;

/** What the leader and the replicated state need to know about a service's jobs. */
export interface JobPort {
  readonly names: JobNames;
  readonly unhandled: UnhandledJobs | undefined;
  /** Whether an unfinished job has a custom idempotency key. Only checks read it, because the getter scans the jobs. */
  readonly hasCustomKeys: boolean;
  schedulingOf(capability: string): JobScheduling;
  /** Returns `undefined` for a job without a custom key and without parts. */
  keysOf(workId: WorkId): JobKeys | undefined;
  /** Deletes what format 2 cannot store. Leaders up to 0.5.0 could go back to that format. */
  leaveFormat3(context: ApplyContext): void;
}

/**
 * The key of the job port. It is a symbol so that it cannot clash with a property of an existing state machine. It uses
 * `Symbol.for` because a service may come from another copy of hawser.
 */
export const JOB_PORT: unique symbol = Symbol.for("hawser.jobs");

export function jobPortOf(machine: StateMachine): JobPort | undefined {
  return (machine as { readonly [JOB_PORT]?: JobPort })[JOB_PORT];
}
