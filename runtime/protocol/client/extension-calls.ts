import type { WorkOutcome, WorkRequest } from "../../../generated/protocol/messages.ts";
import { decodeExtensionMessage, encodeExtensionMessage } from "../../../generated/work-extension/web-codec.ts";
import { InvalidArgumentError, RequestError } from "../shared/errors.ts";
import { extensionWorkId } from "../shared/job-notices.ts";
import { limits } from "../shared/limits.ts";

/**
 * A request to extend an attempt's timeout. It carries its own encoding, so that browser bundles that never extend
 * leave that code out.
 */
export interface Extension {
  readonly report: { readonly type: "FinishWork"; readonly outcome: WorkOutcome } & Pick<
    WorkRequest,
    "workId" | "attempt"
  >;
  /**
   * Reads the report's result or error; `undefined` if the attempt was over before. Returns the milliseconds left, or the
   * worker's error.
   */
  timeLeftIn(answer: Uint8Array | Error | undefined): number | Error;
}

/** The key is a global symbol, so that it also works for a handler from another copy of hawser. */
export const EXTEND: unique symbol = Symbol.for("hawser.extend");

/** The hidden method of an attempt that `extendAttempt` calls. */
export interface Extensible {
  readonly [EXTEND]: (extension: Extension) => Promise<number | Error>;
}

/** Checks the time that a worker asks for. Returns the time rounded up, because workers often compute the value. */
export function checkedExtensionMs(timeoutMs: unknown): number {
  const { workExtensionMaxMs } = limits;
  if (typeof timeoutMs === "number" && timeoutMs >= 1 && timeoutMs <= workExtensionMaxMs) return Math.ceil(timeoutMs);
  const given = typeof timeoutMs === "number" ? timeoutMs : typeof timeoutMs;
  throw new InvalidArgumentError(`timeoutMs must be a number from 1 to ${workExtensionMaxMs}, not ${given}`);
}

export function extensionOf(
  { workId, attempt }: Pick<WorkRequest, "workId" | "attempt">,
  timeoutMs: number,
): Extension {
  const result = encodeExtensionMessage({ type: "Extend", workId, attempt, timeout: timeoutMs }, 1);
  const report = { type: "FinishWork", workId: extensionWorkId, attempt, outcome: { type: "Done", result } } as const;
  return { report, timeLeftIn };
}

function timeLeftIn(answer: Uint8Array | Error | undefined): number | Error {
  if (answer === undefined) return attemptOver();
  if (answer instanceof Error) {
    // A member that cannot extend timeouts treats the request as a report on a job that does not exist.
    return answer.cause === "AttemptOver" ? new RequestError("ERR_UNSUPPORTED", "not-applied", UNSUPPORTED) : answer;
  }
  try {
    const { message } = decodeExtensionMessage(answer);
    return message.type === "Extended" ? message.timeout : attemptOver();
  } catch (cause) {
    return new RequestError("ERR_INVALID_RESULT", "applied", "the answer to the extension is unreadable", { cause });
  }
}

export function attemptOver(): RequestError {
  const text = "this attempt is over: it was reported before, its time limit has passed, or the job was cancelled";
  return new RequestError("ERR_ATTEMPT_OVER", "not-applied", text);
}

const UNSUPPORTED =
  "this service cannot extend time limits, and the attempt keeps its own: it must be made by service(), and its log needs format 6";
