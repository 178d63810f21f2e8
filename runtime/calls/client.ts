import { InvalidArgumentError, RequestError } from "../protocol/shared/errors.ts";
import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { Alarm } from "../shell/alarm.ts";
import { callSafely } from "../shell/call-safely.ts";
import { checkKeys, count, duration, numberAmong } from "../shell/check-options.ts";
import { deferred } from "../shell/deferred.ts";
import { inMicrotask } from "../shell/next-turn.ts";
import { AbortGroups } from "./abort-groups.ts";
import { type Call, ClientCore } from "./core/client-core.ts";
import type { Calls, CallTypes, Flow, TypedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import type { Link, LinkEvents, OpenLink } from "./link.ts";
import { checkCallback, report } from "./report.ts";

/** A client on one connection, with a method for each flow. It never reconnects, and never sends a request twice. */
export type CallClient<Types extends CallTypes> = Types["methods"] & CallConnection<Types>;

/** The members that every client has. */
export interface CallConnection<Types extends CallTypes> extends AsyncDisposable {
  /** Sends a message that has no answer. Resolves when the connection has taken it, which does not prove its arrival. */
  send(message: Types["oneWay"], options?: FlowCallOptions): Promise<void>;
  /** Closes the connection. Calls without an answer fail with `ERR_CLOSED`. */
  close(): Promise<void>;
  /** Resolves when the connection has ended, for any reason. */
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
  /** Time limit of each call, including its wait to be sent. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /** Calls that are sent and not answered, even after their timeout. Further calls wait. Default: 256. */
  readonly inFlightMax?: number | undefined;
  /** Calls that wait to be sent. Further calls fail with `ERR_OVERLOADED`. Default: 10,000. */
  readonly waitingMax?: number | undefined;
  /**
   * For links that lose frames: how long after a timeout or an abort the call's id may be used again. An even later
   * answer can reach the wrong call. Default: only after the answer has come.
   */
  readonly lateAnswerMs?: number | undefined;
  /** Gets the messages that answer no call. Default: they are reported to `onError`. */
  onMessage?(message: Types["fromServer"]): unknown;
  /** Gets the problems of the connection, such as a possible loss of sent messages. Default: a warning on standard error. */
  onError?(error: PeerError): unknown;
}

export function openClient<Types extends CallTypes>(
  calls: Calls<Types>,
  options: CallClientOptions<Types>,
  openLink: OpenLink,
): CallClient<Types> {
  const shell = new ClientShell(calls, options, openLink);
  const connection: CallConnection<Types> = {
    send: (message, callOptions) => shell.send(message, callOptions),
    close: () => shell.close(),
    closed: shell.closed.promise,
    [Symbol.asyncDispose]: () => shell.close(),
  };
  const methods = calls.flows.map(({ method }) => [method, shell.call.bind(shell, method)]);
  return { ...Object.fromEntries(methods), ...connection };
}

/** Connects a `ClientCore` with a link, a timer and promises. */
class ClientShell {
  readonly closed = deferred();
  readonly #options: CallClientOptions<CallTypes>;
  readonly #version: number;
  readonly #flows: readonly Flow[];
  readonly #timeoutMs: number;
  readonly #core: ClientCore;
  readonly #link: Link;
  readonly #alarm = new Alarm((asOf) => {
    this.#core.deadline(asOf);
    this.#alarm.set(this.#core.nextDeadline);
  });
  readonly #aborts = new AbortGroups<Call>((calls, reason) => {
    this.#core.abort(calls, reason, performance.now());
    this.#alarm.set(this.#core.nextDeadline);
  });

  constructor(calls: Calls, options: CallClientOptions<CallTypes>, openLink: OpenLink) {
    checkKeys(options, optionNames, "the options of a client");
    checkCallback("onMessage", options.onMessage);
    checkCallback("onError", options.onError);
    this.#options = options;
    this.#version = numberAmong("version", options.version ?? calls.versions.at(-1), calls.versions);
    this.#flows = calls.flows.filter(({ versions }) => versions.includes(this.#version));
    this.#timeoutMs = duration("timeoutMs", options.timeoutMs, limits.flowTimeoutMs);
    const settings = {
      version: this.#version,
      inFlightMax: count("inFlightMax", options.inFlightMax, limits.flowInFlightMax),
      waitingMax: count("waitingMax", options.waitingMax, limits.flowWaitingMax),
      lateAnswerMs: duration("lateAnswerMs", options.lateAnswerMs, Number.POSITIVE_INFINITY),
      lostAfterMs: this.#timeoutMs,
    };
    this.#core = new ClientCore(calls, settings, {
      canWrite: () => this.#link.canWrite(),
      write: (frame) => this.#link.write(frame),
      unclaimed: (message) => this.#passOn(message),
      wake: () => inMicrotask(() => this.#core.sendWaiting()),
      report: (error) => report(error, options.onError),
      close: () => {
        this.#alarm.clear();
        void this.#link.close().then(this.closed.resolve);
      },
    });
    this.#link = openLink(this.#events());
  }

  async call(method: string, fields?: object, options?: FlowCallOptions): Promise<unknown> {
    const flow = this.#flows.find((candidate) => candidate.method === method);
    if (flow === undefined) {
      throw new RequestError("ERR_UNSUPPORTED", "not-applied", `version ${this.#version} has no flow ${method}`);
    }
    return this.#start(flow, { ...fields, type: flow.ask }, options);
  }

  async send(message: TypedMessage, options?: FlowCallOptions): Promise<void> {
    const flow = this.#flows.find(({ ask }) => ask === message?.type);
    if (flow !== undefined) throw new InvalidArgumentError(`${flow.ask} has an answer: call ${flow.method}() instead`);
    await this.#start(undefined, { ...message }, options);
  }

  close(): Promise<void> {
    this.#core.close({ code: "ERR_CLOSED", reason: "the client was closed" });
    return this.closed.promise;
  }

  #start(flow: Flow | undefined, message: TypedMessage, options: FlowCallOptions = {}): Promise<unknown> {
    checkKeys(options, ["timeoutMs", "signal"], "the options of a call");
    const { signal } = options;
    const timeoutMs = duration("timeoutMs", options.timeoutMs, this.#timeoutMs);
    if (signal?.aborted) {
      const problem = `${message.type} was not sent: it was aborted`;
      throw new RequestError("ERR_ABORTED", "not-applied", problem, { cause: signal.reason });
    }
    let unwatch: (() => void) | undefined;
    const answer = new Promise((resolve, reject) => {
      const call = { flow, message, timeoutMs, resolve, reject };
      unwatch = signal && this.#aborts.watch(signal, call);
      this.#core.start(call, performance.now());
    });
    this.#alarm.set(this.#core.nextDeadline);
    return unwatch === undefined ? answer : answer.finally(unwatch);
  }

  #events(): LinkEvents {
    let hasFailed = false;
    const lost = (cause?: unknown) => {
      const reason = cause === undefined ? "the connection has ended" : textOfThrown(cause);
      this.#core.close({ code: "ERR_DISCONNECTED", reason, cause });
      // The promises of these messages have resolved, so only `onError` can tell the program.
      const { unconfirmed } = this.#core;
      if (cause === undefined || unconfirmed === 0 || hasFailed) return;
      hasFailed = true;
      const problem = `the last ${unconfirmed} of the messages of send() may not have arrived`;
      report(new PeerError("ERR_PEER_LOST", problem, { cause }), this.#options.onError);
    };
    return {
      received: ({ message }) => this.#core.receive(message),
      badFrame: (cause) => {
        if (!this.#core.isOpen) return;
        const error = new PeerError("ERR_PEER_FRAME", "the server sent a bad frame", { cause });
        this.#core.close({ code: "ERR_DISCONNECTED", reason: error.message, cause });
        report(error, this.#options.onError);
      },
      writable: () => this.#core.sendWaiting(),
      ended: lost,
      lost,
    };
  }

  #passOn(message: TypedMessage): void {
    const { onMessage, onError } = this.#options;
    if (onMessage === undefined) {
      report(new PeerError("ERR_PEER_MESSAGE", `${message.type} answers no call, and there is no onMessage`), onError);
      return;
    }
    callSafely(onMessage, message, (cause) => {
      report(new PeerError("ERR_PEER_HANDLER", `onMessage failed for ${message.type}`, { cause }), onError);
    });
  }
}

const optionNames = ["version", "timeoutMs", "inFlightMax", "waitingMax", "lateAnswerMs", "onMessage", "onError"];
