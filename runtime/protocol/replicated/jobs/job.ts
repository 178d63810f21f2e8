import type { WorkPolicy, WorkStage } from "../../../../generated/log/messages.ts";
import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { backoffMs } from "../../shared/doubling.ts";
import { limits as sharedLimits } from "../../shared/limits.ts";
import { ownError } from "../../shared/own-errors.ts";
import type { WorkId, WorkOptions } from "../state-machine.ts";

/** A job that has not ended. */
export interface Job {
  readonly workId: WorkId;
  readonly capability: string;
  readonly payload: Uint8Array;
  /** The job's retry policy; `undefined` for a job whose attempts are not counted. */
  readonly policy: WorkPolicy | undefined;
  stage: WorkStage;
  /** The session that has the job. A job that a gateway has taken may outlive that session. */
  holder: SessionId | undefined;
  /** Number of attempts that have begun. */
  begun: number;
  /** How many of the latest attempts in a row ended without a report from the worker. */
  lost: number;
  /** The end of its delay, or the time limit of its attempt. */
  until: number | undefined;
  /** Whether a worker may have begun an attempt that was not counted. Only format 3 of the log knows this. */
  mayHaveRun: boolean;
}

export function isRunning({ stage }: Job): boolean {
  return stage === "Held" || stage === "Taken";
}

/** The checked options of a new job. */
export interface JobPlan {
  readonly policy: WorkPolicy;
  readonly delayMs: number;
}

/** Checks the options of a job, and fills in the defaults. */
export function planOf(options: WorkOptions): JobPlan {
  if (typeof options !== "object" || options === null)
    throw ownError(new TypeError("the options of a job must be an object"));
  for (const name in options) {
    if (Object.hasOwn(RANGES, name)) continue;
    const problem = `has no option ${name}, only ${Object.keys(RANGES).join(", ")}`;
    throw ownError(new TypeError(`work ${problem}`), `a job ${problem}. ${MORE_OPTIONS}`);
  }
  const retryAfterMs = numberOf(options, "retryAfterMs") ?? 1_000;
  const policy = {
    attemptsMax: numberOf(options, "attemptsMax") ?? 10,
    timeoutMs: numberOf(options, "timeoutMs") ?? 5 * MINUTE_MS,
    retryAfterMs,
    retryAfterMaxMs: numberOf(options, "retryAfterMaxMs") ?? Math.max(retryAfterMs, 60 * MINUTE_MS),
  };
  return { policy, delayMs: numberOf(options, "delayMs") ?? 0 };
}

/** The pause after a failed attempt. */
export function pauseAfter(attempt: number, { retryAfterMs, retryAfterMaxMs }: WorkPolicy): number {
  return backoffMs(attempt - 1, retryAfterMs, retryAfterMaxMs);
}

/** Refuses a capability whose name is longer than any session's can be. A snapshot could not store such a name. */
export function checkCapability(capability: string): void {
  const byteLength = Buffer.byteLength(capability);
  if (byteLength <= sharedLimits.capabilityBytesMax) return;
  throw ownError(
    new RangeError(
      `the name of the capability is ${byteLength} bytes, the limit is ${sharedLimits.capabilityBytesMax}`,
    ),
  );
}

/** Like `checkCapability`, with the checks that format 2 adds. Entries of format 1 must keep their outcomes. */
export function checkStorableCapability(capability: unknown): void {
  if (typeof capability !== "string" || !capability.isWellFormed()) {
    throw ownError(new TypeError("the name of a capability must be a string, without half of a surrogate pair"));
  }
  checkCapability(capability);
}

/** Reads and checks a numeric option. A time is rounded up, because callers often compute the value. */
function numberOf(options: WorkOptions, name: keyof WorkOptions): number | undefined {
  const given: unknown = options[name];
  if (given === undefined) return undefined;
  const [least, most] = RANGES[name];
  const isTime = name !== "attemptsMax";
  if (!isTime && given === Number.POSITIVE_INFINITY) return most;
  if (typeof given === "number" && given >= least && given <= most && (isTime || Number.isInteger(given))) {
    return Math.ceil(given);
  }
  const wanted = `${isTime ? "a number" : "a whole number"} from ${least} to ${most}`;
  throw ownError(
    new RangeError(`${name} of work must be ${wanted}, not ${typeof given === "number" ? given : typeof given}`),
    `${name} of a job must be ${wanted}`,
  );
}

const MINUTE_MS = 60_000;
const U32_MAX = 2 ** 32 - 1;
const RANGES: Readonly<Record<keyof WorkOptions, readonly [number, number]>> = {
  delayMs: [0, 2 ** 48],
  timeoutMs: [1, U32_MAX],
  attemptsMax: [1, U32_MAX],
  retryAfterMs: [0, U32_MAX],
  retryAfterMaxMs: [0, U32_MAX],
};

const MORE_OPTIONS =
  "In a service you can also give key when you add a job, and priority, concurrency, attemptsPerSecond, combine, combineMax and splitOnFailure beside its handler";
