import type { AheadMode, MigrationMode, WorkPolicy } from "../../../generated/log/messages.ts";
import { ownError } from "../shared/own-errors.ts";
import type { Job } from "./jobs/job.ts";
import type { LogFormat } from "./log-formats.ts";
import type { SkippedCalls } from "./skipped-calls.ts";
import type { ApplyContext, WorkId } from "./state-machine.ts";
import type { StateMachineReport } from "./state-machine-event.ts";

/**
 * What the system tables of a service ask of the replicated state. Like all changes of a call, these take effect when
 * it has returned. No limit applies to them, because recording a failure must not fail.
 */
export interface SystemCalls {
  readonly skipped: Pick<SkippedCalls, "planned" | "isEntryRefused" | "faultOf" | "wasSkipped">;
  /** When a timer fires; `undefined` if there is no such timer. */
  timerAt(name: string): number | undefined;
  keepTimer(name: string, atUnixMs: number): void;
  /** Whether `Work.add` would take a payload of this length and job type. */
  hasCapacityForJob(byteLength: number, capability: string): boolean;
  /** The bytes of the payloads of a type's unfinished jobs. */
  jobBytesOf(capability: string): number;
  /** The logged limit of this name. */
  tablesCapacityBytes(): number | undefined;
  /** An id for a job that `resume` begins later. */
  reserveWorkId(): WorkId;
  /** Queues a job that already has an id. */
  resume(job: ResumedJob): void;
  /** Replaces the rest of a job's delay, or of its pause after an attempt. Returns false if it has none. */
  reschedule(workId: WorkId, delayMs: number): boolean;
  logFormat(): LogFormat;
  /** A job of the replicated state, with the changes of this call. */
  job(workId: WorkId): Pick<Job, "stage" | "begun"> | undefined;
  /** Whether a worker may have begun a job although no attempt was counted. The job may also be a row of a system table. */
  mayHaveRun(workId: WorkId): boolean;
  /** The entry's secret for `context.random`. */
  seed(): Uint8Array | undefined;
  /** The mode in the entry's field `ahead`. */
  aheadMode(): AheadMode | undefined;
  /** The entry's field `unbuiltIndexes`. */
  unbuiltIndexes(): readonly string[] | undefined;
  /** Another id like `context.id`. */
  nextId(): number;
  /** Lets later calls have the last `count` ids again. */
  returnIds(count: number): void;
  /** The sends, jobs and timers that await the end of the call, as values that can be compared. */
  stagedChanges(): readonly unknown[];
  /** Lets the changes so far take effect, so that `discard` no longer drops them. */
  commitChanges(): void;
  /** Reports an error after which the call goes on. */
  report(where: ErrorPlace, error: unknown): void;
}

export interface ResumedJob {
  readonly workId: WorkId;
  readonly capability: string;
  readonly payload: Uint8Array;
  readonly policy: WorkPolicy;
  /** Number of earlier attempts. */
  readonly begun: number;
  readonly delayMs: number;
}

/** The event in which a state machine has thrown an error. */
export type ErrorPlace = Pick<
  StateMachineReport & { type: "stateMachineError" },
  "call" | "event" | "timer" | "workId" | "capability" | "isKept" | "runsAlone"
>;

/** The part of a context that only a service reads. */
export interface WithSystemCalls {
  readonly system: SystemCalls;
  /** Only in `timerFired`. */
  readonly dueAtUnixMs?: number;
  /** Only in `versionChanged`. */
  readonly migrationMode?: MigrationMode | undefined;
  /** Set at a change of version whose tables a build has just replaced. */
  readonly isBuilt?: boolean | undefined;
  /** Only in `versionChanged`: the field of the record `Version`. */
  readonly isInBatches?: boolean;
  /** Only in `workDone` and `workFailed`. */
  readonly policy?: WorkPolicy | undefined;
  /** Only in `workFailed`: whether the job has had its effect, and only its result was invalid. */
  readonly isFinal?: boolean;
}

export function systemCallsOf(context: ApplyContext & Partial<WithSystemCalls>): SystemCalls {
  if (context.system !== undefined) return context.system;
  throw ownError(new TypeError("a service needs the context of a server, or that of hawser/testing"));
}

/** See `SkippedCalls.isEntryRefused`. A test's own context belongs to no entry. */
export function isInRefusedEntry({ system }: ApplyContext & Partial<WithSystemCalls>): boolean {
  return system?.skipped.isEntryRefused === true;
}
