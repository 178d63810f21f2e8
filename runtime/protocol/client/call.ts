import type { FinishWork, RequestId, TakeWork } from "../../../generated/protocol/messages.ts";
import type { Outcome } from "../shared/errors.ts";
import type { TraceContext } from "../shared/trace-context.ts";

/** Identifies one submit or query of a client. Each call has a higher id than the call before it. */
export type CallId = number;

/** The id of the calls that the session makes itself. The session settles these calls without an effect. */
export const ownCallId: CallId = 0;

/** The parts of a call that need version 3 of the protocol. */
export interface CallExtras {
  readonly idempotencyKey?: string | undefined;
  /** The client that a gateway acts for. */
  readonly caller?: string | undefined;
  /** A job request that is sent instead of a command. */
  readonly request?:
    | Omit<FinishWork, "requestId" | "lowestPendingRequestId">
    | Omit<TakeWork, "requestId" | "lowestPendingRequestId">
    | undefined;
  /** @internal The trace of the request that a gateway passes on. */
  readonly trace?: TraceContext | undefined;
  /** Tells the caller that the result is the one stored for the call's idempotency key. Only the shell uses this. */
  readonly repeated?: (() => void) | undefined;
}

/**
 * One command or query of the application, from the call until it is settled.
 *
 * The shell creates the object and gets the same object back in `resolve` or `reject`, so neither the shell nor the
 * core has to look up a call by its id. Only the core may change the fields that are not readonly, except `attachment`.
 *
 * The shell does not extend this class, because the constructor of a derived class takes twice as long.
 */
export class Call {
  readonly type: "submit" | "query";
  readonly callId: CallId;
  readonly payload: Uint8Array;
  /** How long the caller waits, in milliseconds. */
  readonly timeoutMs: number;
  /** Settles the caller's promise. The core calls it only for its own calls, with the result or the error. */
  readonly settle: (answer: unknown) => void;
  /** What else the shell needs when the call is settled. */
  attachment: unknown = undefined;
  /** The command's request id, or the query's correlation id. 0 until the session assigns it. */
  requestId: RequestId = 0;
  /** When the session took the call, in milliseconds since the Unix epoch. */
  createdAt = 0;
  /** When the call times out, in monotonic milliseconds. */
  timeoutAt = 0;
  /** When the session checks the call next, to send it again or to let it time out. */
  dueAt = 0;
  /** The trace of this call, if it is sampled. The shell sets it before the step. */
  trace: TraceContext | undefined = undefined;
  /** The shell sets this before the step. Few calls have it. */
  extras: CallExtras | undefined = undefined;
  /** The name of the message, if a codec has encoded it. The shell sets it before the step. */
  name: string | undefined = undefined;
  /** Number of times the call was sent without being refused. While it is 0, no server can have applied the call. */
  inDoubt = 0;
  /** Number of times the call was sent over this connection since the server last refused it. */
  sent = 0;
  /** Number of times a server answered that it is overloaded. */
  refusals = 0;
  /** Whether the call was carried over from an ended session into a renewed one. */
  isCarriedOver = false;
  /** @internal The log entry that applied the command; 0 until a server has named it. */
  commitIndex = 0;

  constructor(
    type: Call["type"],
    callId: CallId,
    payload: Uint8Array,
    timeoutMs: number,
    settle: (answer: unknown) => void = ignore,
  ) {
    this.type = type;
    this.callId = callId;
    this.payload = payload;
    this.timeoutMs = timeoutMs;
    this.settle = settle;
  }

  /** The kind of call, as error messages name it. */
  get kind(): "command" | "query" {
    return this.type === "submit" ? "command" : "query";
  }
}

/** The outcome of a call that fails. Only a call that no server can have taken is certain not to be applied. */
export function outcomeOf(call: Call): Outcome {
  return call.inDoubt > 0 && call.type === "submit" ? "unknown" : "not-applied";
}

function ignore(): void {}
