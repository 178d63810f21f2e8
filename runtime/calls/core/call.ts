import { type Outcome, RequestError, type RequestErrorCode } from "../../protocol/shared/errors.ts";
import type { Place } from "./chain.ts";
import type { Flow, TypedMessage } from "./flows.ts";

/** A request, or a message without an answer, as a client's shell gives it to the core. */
export interface Call extends Receiver {
  readonly flow: Flow | undefined;
  /** The core drops the fields once they are sent, so that abandoned calls do not keep payloads in memory. */
  message: TypedMessage;
  readonly timeoutMs: number;
  /** Whether the time limit ends when the request is sent. */
  readonly isQuiet?: boolean | undefined;
  /** For a call of `onConnect`: the number of the only connection that it may use. */
  readonly connection?: number | undefined;
  /** Asks for the next of several requests. It goes to `ClientCore.sendMore`. */
  wantMore?: (() => void) | undefined;
  /** The core's own record, from `start` until it forgets the call. */
  progress?: Place<Progress> | undefined;
}

/** Gets the outcome of a call. The core calls either `resolve` or `reject`, once. */
export interface Receiver {
  /** Takes an answer that is not the last one. When the program has it, pass `bytes` to `ClientCore.taken`. */
  readonly offer?: ((answer: TypedMessage, bytes: number) => void) | undefined;
  resolve(answer: TypedMessage | undefined): void;
  reject(error: unknown): void;
}

/** `ClientCore` describes the states. */
export type CallState = "waiting" | "sent" | "refused" | "abandoned" | "lost";

export interface Progress {
  readonly call: Call;
  readonly number: number;
  state: CallState;
  /** Its place in the queue of its flow. */
  queued: Place<Progress> | undefined;
  id: unknown;
  /** The waiting request, unless the client has yet to choose its id. Also a sent one that may have to be sent again. */
  frame: Uint8Array | undefined;
  /** The version of `frame`, or in which the request was sent. */
  version: number;
  /** Whether a server has refused its version already. */
  isRepeated: boolean;
  /** How many messages without an answer were sent before the request. */
  oneWayBefore: number;
  /** How many further requests it has sent, and how many answers with a counter it has got. */
  requestCount: number;
  answerCount: number;
  /** Whether it has written its last request. */
  hasEndedRequests: boolean;
  /** The size of the offered answers that the program has not taken. */
  unreadBytes: number;
  /** The size of the request, once it is sent. */
  bytes: number;
  /** When the call times out, or when the id of an abandoned or lost call becomes free. */
  dueAt: number;
  /** When an abandoned call counts as lost. */
  lostAt: number;
  /** For an abandoned stream that cannot be cancelled: from when it counts as one that does not end. */
  endlessAt: number;
}

export interface Failure {
  readonly code: RequestErrorCode;
  readonly reason: string;
  readonly cause?: unknown;
}

export function newProgress(call: Call, number: number, now: number): Progress {
  return {
    call,
    number,
    state: "waiting",
    queued: undefined,
    id: undefined,
    frame: undefined,
    version: 0,
    isRepeated: false,
    oneWayBefore: 0,
    requestCount: 0,
    answerCount: 0,
    hasEndedRequests: call.flow?.more === undefined,
    unreadBytes: 0,
    bytes: 0,
    dueAt: now + call.timeoutMs,
    lostAt: Number.POSITIVE_INFINITY,
    endlessAt: Number.POSITIVE_INFINITY,
  };
}

/** Whether the program still waits for the call's outcome. */
export function isAwaited({ state }: Progress): boolean {
  return state === "waiting" || state === "sent" || state === "refused";
}

export function errorOf({ message }: Call, state: CallState, { code, reason, cause }: Failure): RequestError {
  const outcome: Outcome = state === "waiting" || state === "refused" ? "not-applied" : "unknown";
  const what = state === "waiting" ? "was not sent" : state === "refused" ? "was refused" : "has no answer";
  return new RequestError(
    code,
    outcome,
    `${message.type} ${what}: ${reason}`,
    cause === undefined ? undefined : { cause },
  );
}
