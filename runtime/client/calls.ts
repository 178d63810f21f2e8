import { callListener } from "#needs-node";
import { Call, type CallExtras, type CallId } from "../protocol/client/call.ts";
import { RequestError, type SessionError } from "../protocol/shared/errors.ts";
import { limits as sharedLimits } from "../protocol/shared/limits.ts";
import { copyOut } from "../protocol/shared/own-bytes.ts";
import { duration } from "../shared/shell/check-options.ts";
import { atEndOfTurn, inMicrotask, inNextTurn } from "../shared/shell/next-turn.ts";
import type { CallOutcome, WatchedCall } from "./client-telemetry.ts";
import { decodedAnswer, encoded, nameOf } from "./codec.ts";
import { type CheckedConnectOptions, callback, checkSubmitOptions, type SubmitOptions, shortText } from "./options.ts";
import { onAbort } from "./signals.ts";

/** Callbacks through which `Calls` reports to its client. */
export interface CallHandlers {
  /** A call was made. */
  made(): void;
  /** The session must now be told of the calls that were made. */
  due(): void;
  /** Starts to time a call that is about to be made. Left out when telemetry is off. */
  readonly watch?: ((kind: "command" | "query") => WatchedCall) | undefined;
  /** The caller's signal has aborted a call. */
  aborted(call: Call, cause: unknown): void;
}

/**
 * The calls of a client's application: their promises, and the calls that the session has not been told of yet.
 *
 * Calls made in the same turn of the event loop go to the session together, so that they can share frames. That includes
 * calls between which the application awaits a promise, such as `capacity()`. A lone call is not delayed, and each of
 * many calls costs a fraction.
 */
export class Calls {
  readonly #options: Pick<CheckedConnectOptions, "codec" | "requestTimeoutMs" | "takeWork">;
  readonly #handlers: CallHandlers;
  #made: Call[] = [];
  #madeBytes = 0;
  #pendingCount = 0;
  #lastCallId: CallId = 0;
  readonly #due = (): void => this.#handlers.due();

  constructor(options: Pick<CheckedConnectOptions, "codec" | "requestTimeoutMs" | "takeWork">, handlers: CallHandlers) {
    this.#options = options;
    this.#handlers = handlers;
  }

  /** Number of calls whose promises have not settled. */
  get pendingCount(): number {
    return this.#pendingCount;
  }

  /** Number of calls that the session has not been told of. */
  get madeCount(): number {
    return this.#made.length;
  }

  /** Total length of their payloads. */
  get madeBytes(): number {
    return this.#madeBytes;
  }

  /**
   * Makes a call. The returned promise settles when `resolve` or `reject` is called for it, and rejects at once if an
   * argument is wrong.
   */
  make(
    type: Call["type"],
    value: unknown,
    options: SubmitOptions | undefined,
    ofGateway?: CallExtras,
  ): Promise<unknown> {
    let call: Call;
    let promise: Promise<unknown>;
    try {
      if (options !== undefined && type === "submit" && ofGateway === undefined) checkSubmitOptions(options);
      const { codec, requestTimeoutMs } = this.#options;
      const payload =
        type === "submit" ? encoded(codec.command, value, "command") : encoded(codec.query, value, "query");
      const timeoutMs =
        options === undefined ? requestTimeoutMs : duration("timeoutMs", options.timeoutMs, requestTimeoutMs);
      const extras = options && extrasOf(type, options, ofGateway);
      promise = new Promise(keepSettler);
      call = new Call(type, this.#lastCallId + 1, payload, timeoutMs, settleNewest);
      call.extras = extras;
      call.name = nameOf(value);
      call.trace = extras?.trace;
      const needsAttachment = options?.signal ?? options?.onShown ?? options?.onCommitted ?? this.#handlers.watch;
      if (needsAttachment !== undefined) this.#attach(call, options);
    } catch (error) {
      return Promise.reject(error);
    }
    this.#lastCallId = call.callId;
    this.#pendingCount += 1;
    this.#madeBytes += call.payload.length;
    // Each call of a gateway comes from another socket, so only a whole turn of the event loop has several.
    if (this.#made.push(call) === 1) (this.#options.takeWork ? inNextTurn : atEndOfTurn)(this.#due);
    else if (this.#made.length === sharedLimits.frameMessagesMax) this.#due();
    this.#handlers.made();
    return promise;
  }

  /** Takes the calls that the session has not been told of, oldest first. */
  takeMade(): readonly Call[] {
    const made = this.#made;
    if (made.length > 0) this.#made = [];
    this.#madeBytes = 0;
    return made;
  }

  /** The cluster has answered a call. */
  resolve(call: Call, result: Uint8Array): void {
    const { codec } = this.#options;
    const decoder = call.type === "submit" ? codec.result : codec.queryResult;
    let answer: unknown;
    let outcome: CallOutcome = "ok";
    try {
      answer = decoder === undefined ? copyOut(result) : decodedAnswer(decoder, result, call.kind);
    } catch (error) {
      answer = Promise.reject(error);
      outcome = "ERR_INVALID_RESULT";
    }
    this.#pendingCount -= 1;
    detach(call, outcome);
    const onCommitted = (call.attachment as Attachment | undefined)?.onCommitted;
    // The application must not interrupt the effects of this step.
    if (onCommitted !== undefined && call.type === "submit")
      inMicrotask(() => callListener(onCommitted, call.commitIndex));
    call.settle(answer);
  }

  /**
   * Resolves a command whose effect the watches have received. Its promise settles after their loops have run, and
   * after React has rendered.
   */
  resolveShown(call: Call, result: Uint8Array): void {
    (call.attachment as Attachment | undefined)?.onShown?.();
    inNextTurn(() => this.resolve(call, result));
  }

  /** A call has failed. */
  reject(call: Call, error: RequestError | SessionError): void {
    this.#pendingCount -= 1;
    detach(call, error.code);
    call.settle(rejectedFor(error));
  }

  /**
   * Begins to time the call if telemetry is on, and aborts the call when its caller's signal fires. Throws if the signal
   * has already fired.
   */
  #attach(call: Call, { signal, onShown, onCommitted }: SubmitOptions = {}): void {
    callback("onCommitted", onCommitted);
    if (signal?.aborted) {
      const text = "the signal was aborted before the call";
      throw new RequestError("ERR_ABORTED", "not-applied", text, { cause: signal.reason });
    }
    const release = signal && onAbort(signal, () => this.#handlers.aborted(call, signal.reason));
    const watched = this.#handlers.watch?.(call.kind);
    call.trace ??= watched?.trace;
    call.attachment = { release, watched, onShown, onCommitted } satisfies Attachment;
  }
}

function extrasOf(type: Call["type"], options: SubmitOptions, ofGateway?: CallExtras): CallExtras | undefined {
  const idempotencyKey = type === "submit" ? shortText("idempotencyKey", options.idempotencyKey, 1) : undefined;
  const caller = shortText("caller", options.caller, 0);
  if ((idempotencyKey ?? caller ?? ofGateway) === undefined) return undefined;
  // A spread with further fields would give each object a shape of its own.
  return Object.assign({}, ofGateway, { idempotencyKey, caller });
}

/** The parts that only a few calls have: the caller's abort signal and callbacks, and a measurement. */
interface Attachment {
  /** Stops listening to the signal. */
  readonly release: (() => void) | undefined;
  readonly watched: WatchedCall | undefined;
  readonly onShown: SubmitOptions["onShown"];
  readonly onCommitted: SubmitOptions["onCommitted"];
}

function detach(call: Call, outcome: CallOutcome): void {
  const attachment = call.attachment as Attachment | undefined;
  attachment?.release?.();
  attachment?.watched?.settled(outcome);
}

let settleNewest: (answer: unknown) => void;

/**
 * Stores the function that settles the promise being constructed. One function shared by all calls costs less than a
 * closure for each call.
 */
function keepSettler(resolve: (answer: unknown) => void): void {
  settleNewest = resolve;
}

/**
 * Returns a promise that is rejected with `error` a moment later, once the error's stack names the waiting callers.
 *
 * A network error is created where none of the application's functions run, so its own stack would not lead to the
 * caller. V8 adds the async functions that wait for a promise to stacks taken in one of the promise's reactions, so the
 * stack is taken again there. This costs time only when there is an error.
 */
function rejectedFor(error: Error): Promise<never> {
  // By the second turn the caller waits for this promise: its own promise was resolved with this one.
  return Promise.resolve()
    .then(() => {})
    .then(() => {
      Error.captureStackTrace(error);
      throw error;
    });
}
