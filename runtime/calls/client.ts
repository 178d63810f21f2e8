import { InvalidArgumentError, RequestError } from "../protocol/shared/errors.ts";
import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { Alarm } from "../shared/shell/alarm.ts";
import { callSafely } from "../shared/shell/call-safely.ts";
import { checkKeys, count, duration, flag, numberAmong } from "../shared/shell/check-options.ts";
import { atEndOfTurn, inMicrotask } from "../shared/shell/next-turn.ts";
import { AbortGroups } from "./abort-groups.ts";
import { Answers } from "./answers.ts";
import type { Call, Failure, Receiver } from "./core/call.ts";
import { ClientCore } from "./core/client-core.ts";
import { type Calls, type CallTypes, type Flow, type TypedMessage, withField } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { Dialer } from "./dialer.ts";
import type { OpenLink } from "./link.ts";
import { checkSource, MoreSender } from "./more-sender.ts";
import { checkCallback, report } from "./report.ts";

/** A client with a method for each flow. No request gets a handler twice. */
export type CallClient<Types extends CallTypes> = Types["methods"] & CallConnection<Types>;

/** The members that every client has. */
export interface CallConnection<Types extends CallTypes> extends AsyncDisposable {
  /** Sends a message that has no answer. Resolves when the connection has taken it, which does not prove its arrival. */
  send(message: Types["oneWay"], options?: FlowCallOptions): Promise<void>;
  /** Closes the connection. Calls without an answer fail with `ERR_CLOSED`. It rejects if a message of `send` may not have been handled. */
  close(): Promise<void>;
  /** Resolves when the client has closed, for any reason. */
  readonly closed: Promise<void>;
}

/** The methods of a client on one connection. Their calls do not wait for `onConnect`, and fail once that connection has ended. */
export type NewConnection<Types extends CallTypes> = Types["methods"] & Pick<CallConnection<Types>, "send">;

/** Options of one call. After a timeout or an abort the server gets the flow's `cancel`, if it has one. */
export interface FlowCallOptions {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface CallClientOptions<Types extends CallTypes> {
  /** The version of all requests. Default: the newest that the server has if the schema has `calls.versions`, or else the newest. */
  readonly version?: Types["version"] | undefined;
  /** Time limit of each call, including its wait to be sent, and then of each further message. Default: 30 s. */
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
  /** How long `close` waits for evidence that the messages of `send` have arrived. Default: 30 s. */
  readonly closeTimeoutMs?: number | undefined;
  /** Runs for each new connection, for example to log in. Other calls wait until it is over. If it throws, the connection ends. */
  onConnect?(connection: NewConnection<Types>): unknown;
  /** Gets the messages that answer no call. Default: they are reported to `onError`. */
  onMessage?(message: Types["fromServer"]): unknown;
  /** Gets the problems of the connection, such as a possible loss of sent messages. Default: a warning on standard error. */
  onError?(error: PeerError): unknown;
}

/** What a kind of link cannot do. */
export interface LinkTraits {
  /** Whether the link may change its connection unnoticed. */
  readonly hidesConnections?: boolean;
  /** Why the link cannot carry a call. `isQuiet`: the call has no time limit. */
  readonly obstacleTo?: (flow: Flow, isQuiet: boolean) => string | undefined;
}

export function openClient<Types extends CallTypes>(
  calls: Calls<Types>,
  options: CallClientOptions<Types>,
  openLink: OpenLink,
  traits: LinkTraits = {},
): CallClient<Types> {
  const shell = new ClientShell(calls, options, openLink, traits);
  const close = () => shell.close();
  return { ...shell.methodsFor(undefined), close, closed: shell.closed, [Symbol.asyncDispose]: close };
}

/** The arguments of a method. */
interface Invocation {
  readonly method: string;
  /** Set for the methods of a `NewConnection`. */
  readonly connection: number | undefined;
  readonly fields: object | undefined;
  /** The further requests, if the flow has several. */
  readonly source: unknown;
  readonly options: FlowCallOptions | undefined;
}

/** Connects a `ClientCore` with its links, a timer and promises. */
class ClientShell {
  readonly #calls: Calls;
  readonly #options: CallClientOptions<CallTypes>;
  readonly #traits: LinkTraits;
  readonly #versions: readonly number[];
  readonly #flows: readonly Flow[];
  readonly #timeoutMs: number;
  readonly #core: ClientCore;
  readonly #dialer: Dialer;
  readonly #alarm = new Alarm((asOf) => this.#step(() => this.#core.deadline(asOf)));
  readonly #aborts = new AbortGroups<Call>((calls, reason) =>
    this.#step((now) => this.#core.abort(calls, reason, now)),
  );

  constructor(calls: Calls, options: CallClientOptions<CallTypes>, openLink: OpenLink, traits: LinkTraits) {
    checkKeys(options, optionNames, "the options of a client");
    checkCallback("onConnect", options.onConnect);
    checkCallback("onMessage", options.onMessage);
    checkCallback("onError", options.onError);
    this.#calls = calls;
    this.#options = options;
    this.#traits = traits;
    const newest = numberAmong("version", options.version ?? calls.versions.at(-1), calls.versions);
    this.#versions = calls.negotiation !== undefined && options.version === undefined ? calls.versions : [newest];
    this.#flows = calls.flows.filter(({ versions }) => this.#versions.some((own) => versions.includes(own)));
    this.#timeoutMs = duration("timeoutMs", options.timeoutMs, limits.flowTimeoutMs);
    const reconnects = flag("reconnect", options.reconnect);
    const closeTimeoutMs = duration("closeTimeoutMs", options.closeTimeoutMs, limits.flowTimeoutMs);
    const settings = {
      versions: this.#versions,
      inFlightMax: count("inFlightMax", options.inFlightMax, limits.flowInFlightMax),
      waitingMax: count("waitingMax", options.waitingMax, limits.flowWaitingMax),
      lateAnswerMs: duration("lateAnswerMs", options.lateAnswerMs, Number.POSITIVE_INFINITY),
      lostAfterMs: this.#timeoutMs,
      reconnects,
      hidesConnections: traits.hidesConnections === true,
    };
    this.#core = new ClientCore(calls, settings, {
      canWrite: () => this.#dialer.canWrite(),
      write: (frame) => this.#dialer.write(frame),
      wasEstablished: () => this.#dialer.wasEstablished(),
      setReading: (isReading) => this.#dialer.setReading(isReading),
      unclaimed: (message) => this.#passOn(message),
      setUp: options.onConnect && ((connection) => inMicrotask(() => void this.#setUp(connection))),
      // Called from a microtask, `atEndOfTurn` waits for all other microtasks too.
      wake: () => inMicrotask(() => atEndOfTurn(() => this.#step((now) => this.#core.resume(now)))),
      report: (error) => report(error, options.onError),
      dropped: (error) => this.#dialer.doubt(error),
      release: (failure, unconfirmed, question) => {
        if (!this.#core.isOpen) this.#alarm.clear();
        this.#dialer.release(failure, { count: unconfirmed, question }, !this.#core.isOpen);
      },
    });
    const sendWaiting = () => this.#step((now) => this.#core.sendWaiting(now));
    this.#dialer = new Dialer(
      openLink,
      { reconnects, closeTimeoutMs },
      {
        received: (decoded, frameBytes) => this.#step((now) => this.#core.receive(decoded, frameBytes, now)),
        writable: sendWaiting,
        lost: (failure) => this.#step((now) => this.#core.lose(failure, now)),
        isSetUp: () => this.#core.isSetUp,
        report: (error) => report(error, options.onError),
      },
    );
    // A client that only listens must also ask for the versions, and run its hook.
    inMicrotask(sendWaiting);
  }

  get closed(): Promise<void> {
    return this.#dialer.closed;
  }

  methodsFor(connection: number | undefined): NewConnection<CallTypes> {
    const methods = this.#calls.flows.map(({ method, partial, more }) => {
      const invoke = (partial === undefined ? this.#call : this.#iterate).bind(this);
      const withOne = (fields?: object, options?: FlowCallOptions) =>
        invoke({ method, connection, fields, source: undefined, options });
      const withSeveral = (fields: object, source: unknown, options?: FlowCallOptions) =>
        invoke({ method, connection, fields, source, options });
      return [method, more === undefined ? withOne : withSeveral];
    });
    return { ...Object.fromEntries(methods), send: (message, options) => this.#send(message, options, connection) };
  }

  close(): Promise<void> {
    this.#core.close({ code: "ERR_CLOSED", reason: "the client was closed" }, performance.now());
    return this.#dialer.outcome;
  }

  #call(invocation: Invocation): Promise<unknown> {
    return new Promise((resolve, reject) => this.#invoke(invocation, { resolve, reject }));
  }

  #iterate(invocation: Invocation): Answers {
    const signal = invocation.options?.signal;
    let call: Call;
    const answers = new Answers({
      taken: (bytes) => this.#step((now) => this.#core.taken(call, bytes, now)),
      left: () => this.#step((now) => this.#core.abort([call], undefined, now)),
      abortError() {
        if (!signal?.aborted) return undefined;
        const problem = `${call.message.type} has unread answers: it was aborted`;
        return new RequestError("ERR_ABORTED", "unknown", problem, { cause: signal.reason });
      },
    });
    try {
      call = this.#invoke(invocation, answers.receiver);
    } catch (error) {
      answers.receiver.reject(error);
    }
    return answers;
  }

  #invoke({ method, connection, fields, source, options }: Invocation, receiver: Receiver): Call {
    const flow = this.#flows.find((candidate) => candidate.method === method);
    const obstacle = flow
      ? this.#traits.obstacleTo?.(flow, isQuietCall(flow, options))
      : `version ${this.#versions.at(-1)} has no flow ${method}`;
    if (flow === undefined || obstacle !== undefined) {
      throw new RequestError("ERR_UNSUPPORTED", "not-applied", obstacle as string);
    }
    const more = flow.more && checkSource(source, flow);
    const call = this.#newCall(
      flow,
      withField(fields as TypedMessage, "type", flow.ask),
      options,
      connection,
      receiver,
    );
    if (more !== undefined) this.#sendMoreFrom(more, call);
    return this.#start(call, options?.signal);
  }

  async #send(
    message: TypedMessage,
    options: FlowCallOptions | undefined,
    connection: number | undefined,
  ): Promise<void> {
    const type = message?.type;
    const flow = this.#flows.find(
      ({ ask, more, cancel }) => ask === type || cancel?.ask === type || more?.types.includes(type),
    );
    // No call would wait for the answer, so a later call could take it for its own.
    if (flow?.ask === type) throw new InvalidArgumentError(`${type} has an answer: call ${flow?.method}() instead`);
    if (flow !== undefined || type === this.#calls.negotiation?.ask) {
      throw new InvalidArgumentError(`${type} is not for send(), because the client sends it as a part of its calls`);
    }
    await new Promise((resolve, reject) => {
      this.#start(this.#newCall(undefined, { ...message }, options, connection, { resolve, reject }), options?.signal);
    });
  }

  #newCall(
    flow: Flow | undefined,
    message: TypedMessage,
    given: FlowCallOptions | undefined,
    connection: number | undefined,
    { offer, resolve, reject }: Receiver,
  ): Call {
    if (given !== undefined) checkKeys(given, ["timeoutMs", "signal"], "the options of a call");
    const timeoutMs = duration("timeoutMs", given?.timeoutMs, this.#timeoutMs);
    if (given?.signal?.aborted) {
      const problem = `${message.type} was not sent: it was aborted`;
      throw new RequestError("ERR_ABORTED", "not-applied", problem, { cause: given.signal.reason });
    }
    const isQuiet = isQuietCall(flow, given);
    return {
      flow,
      message,
      timeoutMs,
      isQuiet,
      connection,
      offer,
      resolve,
      reject,
      wantMore: undefined,
      progress: undefined,
    };
  }

  #start(call: Call, signal: AbortSignal | undefined): Call {
    if (signal) whenSettled(call, this.#aborts.watch(signal, call));
    try {
      this.#step((now) => this.#core.start(call, now));
    } catch (error) {
      call.reject(error);
    }
    return call;
  }

  #sendMoreFrom(source: AsyncIterable<unknown>, call: Call): void {
    const sender = new MoreSender(source, call.flow as Flow, {
      send: (message) => this.#step((now) => this.#core.sendMore(call, message, now)),
      fail: (error) => this.#step((now) => this.#core.failMore(call, error, now)),
    });
    call.wantMore = () => sender.next();
    whenSettled(call, () => sender.stop());
  }

  async #setUp(connection: number): Promise<void> {
    let failure: Failure | undefined;
    try {
      await this.#options.onConnect?.(this.methodsFor(connection));
    } catch (cause) {
      failure = { code: "ERR_DISCONNECTED", reason: `onConnect failed: ${textOfThrown(cause)}`, cause };
      if (this.#core.isOpen)
        report(new PeerError("ERR_PEER_HANDLER", "onConnect failed", { cause }), this.#options.onError);
    }
    this.#step((now) => this.#core.setUpEnded(connection, failure, now));
  }

  #passOn(message: TypedMessage): boolean {
    const { onMessage, onError } = this.#options;
    if (onMessage === undefined) return false;
    callSafely(onMessage, message, (cause) => {
      report(new PeerError("ERR_PEER_HANDLER", `onMessage failed for ${message.type}`, { cause }), onError);
    });
    return true;
  }

  #step<Result>(act: (now: number) => Result): Result {
    const result = act(performance.now());
    this.#alarm.set(this.#core.nextDeadline);
    return result;
  }
}

function isQuietCall(flow: Flow | undefined, options: FlowCallOptions | undefined): boolean {
  return flow?.isQuiet === true && options?.timeoutMs === undefined;
}

/** A `finally` would delay the promise, so that a later answer could reach the program first. */
function whenSettled(call: Call, cleanUp: () => void): void {
  const { resolve, reject } = call;
  call.resolve = (answer) => {
    cleanUp();
    resolve(answer);
  };
  call.reject = (error) => {
    cleanUp();
    reject(error);
  };
}

const optionNames = [
  "version",
  "timeoutMs",
  "inFlightMax",
  "waitingMax",
  "lateAnswerMs",
  "reconnect",
  "closeTimeoutMs",
  "onConnect",
  "onMessage",
  "onError",
];
