import { InvalidArgumentError, RequestError } from "../protocol/shared/errors.ts";
import { Alarm } from "../shell/alarm.ts";
import { callSafely } from "../shell/call-safely.ts";
import { checkKeys, count, duration, flag, numberAmong, optionalDuration } from "../shell/check-options.ts";
import { atEndOfTurn, inMicrotask } from "../shell/next-turn.ts";
import { AbortGroups } from "./abort-groups.ts";
import { Answers } from "./answers.ts";
import { type Call, ClientCore, type Receiver } from "./core/client-core.ts";
import type { Calls, CallTypes, Flow, TypedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { Dialer } from "./dialer.ts";
import type { OpenLink } from "./link.ts";
import { checkCallback, report } from "./report.ts";

/** A client with a method for each flow. It never sends a request twice. */
export type CallClient<Types extends CallTypes> = Types["methods"] & CallConnection<Types>;

/** The members that every client has. */
export interface CallConnection<Types extends CallTypes> extends AsyncDisposable {
  /** Sends a message that has no answer. Resolves when the connection has taken it, which does not prove its arrival. */
  send(message: Types["oneWay"], options?: FlowCallOptions): Promise<void>;
  /** Closes the connection. Calls without an answer fail with `ERR_CLOSED`. It rejects only with `closeTimeoutMs`. */
  close(): Promise<void>;
  /** Resolves when the client has closed, for any reason. */
  readonly closed: Promise<void>;
}

/** Options of one call. The server is not told about a timeout or an abort. */
export interface FlowCallOptions {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface CallClientOptions<Types extends CallTypes> {
  /** The version of all requests. Default: the newest. */
  readonly version?: Types["version"] | undefined;
  /** Time limit of each call, including its wait to be sent, and then of each further answer. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /** Calls that are sent and not answered, until `timeoutMs` after their timeout. Further calls wait. Default: 256. */
  readonly inFlightMax?: number | undefined;
  /** Calls that wait to be sent. Further calls fail with `ERR_OVERLOADED`. Default: 10,000. */
  readonly waitingMax?: number | undefined;
  /**
   * For links that lose frames: how long after a timeout or an abort the call's id may be used again. An even later
   * answer can reach the wrong call. Default: only after the answer has come.
   */
  readonly lateAnswerMs?: number | undefined;
  /** Whether to connect again when the connection ends. Sent calls fail, and the others wait. Default: false. */
  readonly reconnect?: boolean | undefined;
  /**
   * How long `close` waits for evidence that the messages of `send` have arrived. Without evidence it rejects with
   * `ERR_PEER_LOST`. Default: it waits a second, and tells only `onError`. On a plain stream the evidence is the server's
   * end, which it may also send for its own reasons.
   */
  readonly closeTimeoutMs?: number | undefined;
  /** Gets the messages that answer no call. Default: they are reported to `onError`. */
  onMessage?(message: Types["fromServer"]): unknown;
  /** Gets the problems of the connection, such as a possible loss of sent messages. Default: a warning on standard error. */
  onError?(error: PeerError): unknown;
}

export function openClient<Types extends CallTypes>(
  calls: Calls<Types>,
  options: CallClientOptions<Types>,
  openLink: OpenLink,
  { hidesConnections = false }: { readonly hidesConnections?: boolean } = {},
): CallClient<Types> {
  const shell = new ClientShell(calls, options, openLink, hidesConnections);
  const connection: CallConnection<Types> = {
    send: (message, callOptions) => shell.send(message, callOptions),
    close: () => shell.close(),
    closed: shell.closed,
    [Symbol.asyncDispose]: () => shell.close(),
  };
  const methods = calls.flows.map(({ method, partial }) => [
    method,
    partial === undefined ? shell.call.bind(shell, method) : shell.iterate.bind(shell, method),
  ]);
  return { ...Object.fromEntries(methods), ...connection };
}

/** Connects a `ClientCore` with its links, a timer and promises. */
class ClientShell {
  readonly #options: CallClientOptions<CallTypes>;
  readonly #version: number;
  readonly #flows: readonly Flow[];
  readonly #timeoutMs: number;
  readonly #core: ClientCore;
  readonly #dialer: Dialer;
  readonly #alarm = new Alarm((asOf) => this.#step(() => this.#core.deadline(asOf)));
  readonly #aborts = new AbortGroups<Call>((calls, reason) =>
    this.#step((now) => this.#core.abort(calls, reason, now)),
  );

  constructor(calls: Calls, options: CallClientOptions<CallTypes>, openLink: OpenLink, hidesConnections: boolean) {
    checkKeys(options, optionNames, "the options of a client");
    checkCallback("onMessage", options.onMessage);
    checkCallback("onError", options.onError);
    this.#options = options;
    this.#version = numberAmong("version", options.version ?? calls.versions.at(-1), calls.versions);
    this.#flows = calls.flows.filter(({ versions }) => versions.includes(this.#version));
    this.#timeoutMs = duration("timeoutMs", options.timeoutMs, limits.flowTimeoutMs);
    const reconnects = flag("reconnect", options.reconnect);
    const closeTimeoutMs = optionalDuration("closeTimeoutMs", options.closeTimeoutMs);
    const settings = {
      version: this.#version,
      inFlightMax: count("inFlightMax", options.inFlightMax, limits.flowInFlightMax),
      waitingMax: count("waitingMax", options.waitingMax, limits.flowWaitingMax),
      lateAnswerMs: duration("lateAnswerMs", options.lateAnswerMs, Number.POSITIVE_INFINITY),
      lostAfterMs: this.#timeoutMs,
      reconnects,
      hidesConnections,
    };
    this.#core = new ClientCore(calls, settings, {
      canWrite: () => this.#dialer.canWrite(),
      write: (frame) => this.#dialer.write(frame),
      wasEstablished: () => this.#dialer.wasEstablished(),
      setReading: (isReading) => this.#dialer.setReading(isReading),
      unclaimed: (message) => this.#passOn(message),
      // Called from a microtask, `atEndOfTurn` waits for all other microtasks too.
      wake: () => inMicrotask(() => atEndOfTurn(() => this.#step((now) => this.#core.resume(now)))),
      report: (error) => report(error, options.onError),
      release: (failure, unconfirmed) => {
        if (!this.#core.isOpen) this.#alarm.clear();
        this.#dialer.release(failure, unconfirmed, !this.#core.isOpen);
      },
    });
    this.#dialer = new Dialer(
      openLink,
      { reconnects, closeTimeoutMs },
      {
        received: ({ message }, frameBytes) => this.#step((now) => this.#core.receive(message, frameBytes, now)),
        writable: () => this.#core.sendWaiting(),
        lost: (failure) => this.#step((now) => this.#core.lose(failure, now)),
        report: (error) => report(error, options.onError),
      },
    );
  }

  get closed(): Promise<void> {
    return this.#dialer.closed;
  }

  call(method: string, fields?: object, options?: FlowCallOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const flow = this.#flowOf(method);
      this.#start(flow, { ...fields, type: flow.ask }, options, { resolve, reject });
    });
  }

  iterate(method: string, fields?: object, options?: FlowCallOptions): Answers {
    let call: Call;
    const answers = new Answers({
      taken: (bytes) => this.#step((now) => this.#core.taken(call, bytes, now)),
      left: () => this.#step((now) => this.#core.abort([call], undefined, now)),
      abortError() {
        if (!options?.signal?.aborted) return undefined;
        const problem = `${call.message.type} has unread answers: it was aborted`;
        return new RequestError("ERR_ABORTED", "unknown", problem, { cause: options.signal.reason });
      },
    });
    try {
      const flow = this.#flowOf(method);
      call = this.#start(flow, { ...fields, type: flow.ask }, options, answers.receiver);
    } catch (error) {
      answers.receiver.reject(error);
    }
    return answers;
  }

  async send(message: TypedMessage, options?: FlowCallOptions): Promise<void> {
    const flow = this.#flows.find(({ ask }) => ask === message?.type);
    // No call would wait for the answer, so a later call could take it for its own.
    if (flow !== undefined) throw new InvalidArgumentError(`${flow.ask} has an answer: call ${flow.method}() instead`);
    await new Promise((resolve, reject) => this.#start(undefined, { ...message }, options, { resolve, reject }));
  }

  close(): Promise<void> {
    this.#core.close({ code: "ERR_CLOSED", reason: "the client was closed" }, performance.now());
    return this.#dialer.outcome;
  }

  #flowOf(method: string): Flow {
    const flow = this.#flows.find((candidate) => candidate.method === method);
    if (flow !== undefined) return flow;
    throw new RequestError("ERR_UNSUPPORTED", "not-applied", `version ${this.#version} has no flow ${method}`);
  }

  #start(flow: Flow | undefined, message: TypedMessage, given: FlowCallOptions | undefined, receiver: Receiver): Call {
    if (given !== undefined) checkKeys(given, ["timeoutMs", "signal"], "the options of a call");
    const signal = given?.signal;
    const timeoutMs = duration("timeoutMs", given?.timeoutMs, this.#timeoutMs);
    if (signal?.aborted) {
      const problem = `${message.type} was not sent: it was aborted`;
      throw new RequestError("ERR_ABORTED", "not-applied", problem, { cause: signal.reason });
    }
    const { offer, resolve, reject } = receiver;
    const call: Call = { flow, message, timeoutMs, offer, resolve, reject, progress: undefined };
    if (signal) this.#watch(signal, call);
    try {
      this.#step((now) => this.#core.start(call, now));
    } catch (error) {
      call.reject(error);
    }
    return call;
  }

  /** A `finally` would delay the promise, so that a later answer could reach the program first. */
  #watch(signal: AbortSignal, call: Call): void {
    const { resolve, reject } = call;
    const unwatch = this.#aborts.watch(signal, call);
    call.resolve = (answer) => {
      unwatch();
      resolve(answer);
    };
    call.reject = (error) => {
      unwatch();
      reject(error);
    };
  }

  #passOn(message: TypedMessage): boolean {
    const { onMessage, onError } = this.#options;
    if (onMessage === undefined) return false;
    callSafely(onMessage, message, (cause) => {
      report(new PeerError("ERR_PEER_HANDLER", `onMessage failed for ${message.type}`, { cause }), onError);
    });
    return true;
  }

  #step(act: (now: number) => void): void {
    act(performance.now());
    this.#alarm.set(this.#core.nextDeadline);
  }
}

const optionNames = [
  "version",
  "timeoutMs",
  "inFlightMax",
  "waitingMax",
  "lateAnswerMs",
  "reconnect",
  "closeTimeoutMs",
  "onMessage",
  "onError",
];
