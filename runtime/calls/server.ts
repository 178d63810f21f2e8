import { Alarm } from "../shell/alarm.ts";
import { checkKeys, count, duration, withMethods } from "../shell/check-options.ts";
import { type Deferred, deferred } from "../shell/deferred.ts";
import { inMicrotask, nextTurn } from "../shell/next-turn.ts";
import { withTimeout } from "../shell/with-timeout.ts";
import type { ClientIdentity } from "../transport/transport.ts";
import type { Calls, CallTypes, TypedMessage, VersionedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { type Request, ServerCore, type ServerSettings } from "./core/server-core.ts";
import type { Link, LinkEvents, OpenLink } from "./link.ts";
import { checkCallback, report } from "./report.ts";

/** The second argument of a handler. */
export interface FlowContext<Types extends CallTypes> {
  /** The same object for all requests of a connection. */
  readonly peer: CallPeer<Types>;
  /** The version of the request, and so of its answer. */
  readonly version: Types["version"];
  /** Aborts when the connection has closed, or when this handler has exceeded `handlerTimeoutMs`. */
  readonly signal: AbortSignal;
}

/** A client, as its server sees it. */
export interface CallPeer<Types extends CallTypes> {
  /** What the connection knows about the client, such as its address and its proven key. */
  readonly identity: ClientIdentity;
  /**
   * Sends a message that answers no request, in the version of the peer's latest message. Resolves to true when the
   * connection has taken it, and to false if the connection closes first. Throws `WireError` for an invalid message.
   */
  send(message: Types["fromServer"]): Promise<boolean>;
  /** Takes no more requests, and closes the connection after the answers to those that have arrived. */
  end(): void;
}

export interface CallServer extends AsyncDisposable {
  /** Takes no more requests, gives those that have arrived `closeTimeoutMs` for their answers, and closes. */
  close(): Promise<void>;
  /** Resolves when the server has closed, for any reason. */
  readonly closed: Promise<void>;
}

/** Each limit holds for one peer. */
export interface CallServerOptions {
  /** Handlers that run at once. Further requests wait. Default: 256. */
  readonly inFlightMax?: number | undefined;
  /** Bytes of requests, and bytes of `peer.send`, that may wait before the peer is paused or dropped. Default: 16 MiB. */
  readonly queueBytesMax?: number | undefined;
  /** How long a peer may leave its answers unread, and an ending connection may be without progress. Default: 60 s. */
  readonly stallTimeoutMs?: number | undefined;
  /** How long a handler may take for each answer. Then its signal aborts, its place is free, and its call fails. Default: no limit. */
  readonly handlerTimeoutMs?: number | undefined;
  /** How long `close` waits for the requests that have arrived, also those of clients that have gone. Default: 1 s. */
  readonly closeTimeoutMs?: number | undefined;
  /** Gets every problem with a peer. Default: a warning on standard error. */
  readonly onError?: ((error: PeerError, peer: ClientIdentity) => unknown) | undefined;
}

export interface RefusalOptions<Types extends CallTypes> {
  /**
   * Gives the last answer to a call whose handler has failed (`ERR_PEER_HANDLER`), or that came while its connection was
   * closing (`ERR_PEER_DROPPED`). If it gives none, the connection closes after its other calls. Without this option, a
   * failed handler ends the connection.
   */
  refuse?(request: Types["request"], error: PeerError): Types["lastAnswer"] | undefined;
}

/** The handlers and settings of a server, and its connections. */
export class ServerShell {
  readonly calls: Calls;
  readonly handlers: object;
  readonly settings: ServerSettings;
  readonly refuse: RefusalOptions<CallTypes>["refuse"];
  readonly #closeTimeoutMs: number;
  readonly #onError: CallServerOptions["onError"];
  readonly #connections = new Set<ServedConnection>();
  /** The generators that have given their last answer, and still run their `finally`. */
  readonly #cleanups = new Set<Promise<void>>();
  readonly #closed = deferred();
  #isClosing = false;

  constructor(
    calls: Calls,
    handlers: object,
    options: CallServerOptions & RefusalOptions<CallTypes>,
    kind: "stream" | "transport" | "router",
  ) {
    checkKeys(options, optionNames, "the options of a server");
    checkCallback("refuse", options.refuse);
    checkCallback("onError", options.onError);
    const methods = calls.flows.map(({ method }) => method);
    withMethods("handlers", handlers, methods);
    this.calls = calls;
    this.handlers = handlers;
    this.#onError = options.onError;
    this.refuse = options.refuse;
    this.#closeTimeoutMs = duration("closeTimeoutMs", options.closeTimeoutMs, limits.flowCloseLingerMs);
    const queueBytesMax = count("queueBytesMax", options.queueBytesMax, limits.flowQueueBytesMax);
    this.settings = {
      inFlightMax: count("inFlightMax", options.inFlightMax, limits.flowInFlightMax),
      queueBytesMax,
      stallTimeoutMs: duration("stallTimeoutMs", options.stallTimeoutMs, limits.flowStallTimeoutMs),
      handlerTimeoutMs: duration("handlerTimeoutMs", options.handlerTimeoutMs, Number.POSITIVE_INFINITY),
      // A transport's peer may send heartbeats, which get no answer during a pause. So a transport pauses late.
      readAheadBytes: kind === "stream" ? 0 : queueBytesMax,
      drains: options.closeTimeoutMs !== undefined,
      canDisconnect: kind !== "router",
      endsAtFailure: kind !== "router" && options.refuse === undefined,
    };
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  accept(identity: ClientIdentity, openLink: OpenLink): ServedConnection {
    const connection = new ServedConnection(this, identity, openLink);
    this.#connections.add(connection);
    void connection.closed.promise.then(() => this.#connections.delete(connection));
    if (this.#isClosing) connection.turnAway();
    return connection;
  }

  /** Lets `close` wait for `cleanup`. */
  addCleanup(cleanup: Promise<void>): void {
    this.#cleanups.add(cleanup);
    void cleanup.then(() => this.#cleanups.delete(cleanup));
  }

  report(error: PeerError, identity: ClientIdentity = unknownPeer): void {
    const onError = this.#onError;
    report(error, onError && (() => onError(error, identity)));
  }

  /** Returns the program's view of this server. `release` closes the listener after the last connection. */
  asServer(release: () => unknown): CallServer {
    const close = () => {
      if (!this.#isClosing) this.#close(release).then(this.#closed.resolve, this.#closed.reject);
      return this.#closed.promise;
    };
    return { close, closed: this.#closed.promise, [Symbol.asyncDispose]: close };
  }

  async #close(release: () => unknown): Promise<void> {
    this.#isClosing = true;
    const stopsAt = performance.now() + this.#closeTimeoutMs;
    for (const connection of this.#connections) connection.ended(this.#closeTimeoutMs);
    await Promise.all([...this.#connections].map(({ closed }) => closed.promise));
    if (this.#cleanups.size > 0) await this.#awaitCleanups(Math.max(0, stopsAt - performance.now()));
    await release();
  }

  async #awaitCleanups(withinMs: number): Promise<void> {
    if ((await withTimeout(Promise.all(this.#cleanups), withinMs)) !== undefined) return;
    const problem = `${this.#cleanups.size} handlers had not finished their finally in time (closeTimeoutMs)`;
    this.report(new PeerError("ERR_PEER_STALLED", problem));
  }
}

const optionNames = [
  "inFlightMax",
  "queueBytesMax",
  "stallTimeoutMs",
  "handlerTimeoutMs",
  "closeTimeoutMs",
  "refuse",
  "onError",
];

export const unknownPeer: ClientIdentity = { address: undefined, publicKey: undefined };

/** Connects a `ServerCore` with a link, a timer and the handlers. */
export class ServedConnection implements LinkEvents {
  readonly closed: Deferred = deferred();
  readonly #server: ServerShell;
  readonly #link: Link;
  readonly #core: ServerCore;
  readonly #peer: CallPeer<CallTypes>;
  readonly #abort = new AbortController();
  readonly #alarm = new Alarm((asOf) => this.#step(() => this.#core.deadline(asOf)));
  /** A handler with a deadline gets a controller only when it asks for its signal or its time is over, because signals are costly. */
  readonly #ownAborts = new WeakMap<Request, AbortController>();
  #version = 0;
  #hasPeerLeft = false;

  constructor(server: ServerShell, identity: ClientIdentity, openLink: OpenLink) {
    const link: Link = openLink(this);
    this.#link = link;
    this.#server = server;
    this.#peer = { identity, send: (message) => this.#push(message), end: () => this.ended() };
    // Every running handler may listen to the signal, and Node would warn of more than ten listeners.
    globalThis.process?.getBuiltinModule?.("node:events").setMaxListeners(0, this.#abort.signal);
    this.#core = new ServerCore(server.calls, server.settings, {
      canWrite: () => link.canWrite(),
      isFlushed: () => link.isFlushed(),
      requestReceipt: () => link.requestReceipt?.(),
      write: (frame) => link.write(frame),
      setReading: link.setReading,
      handle: (request) => void this.#handle(request),
      expire: (request, reason) => this.#ownAbortOf(request).abort(reason),
      refuse({ message }, error) {
        const refusal: unknown = server.refuse?.call(undefined, message, error);
        // The core reports a promise as an invalid answer. Its rejection must not end the process too.
        if (refusal instanceof Promise) refusal.catch(() => {});
        return refusal;
      },
      wake: () => inMicrotask(() => this.writable()),
      report: (error) => server.report(error, identity),
      close: (isAbrupt) => {
        this.#alarm.clear();
        this.#abort.abort();
        if (isAbrupt) link.abort?.();
        void link.close().then(() => this.#finish());
      },
    });
  }

  get isOpen(): boolean {
    return this.#core.isOpen;
  }

  /** Whether the server is stopping, and this connection still answers. */
  get isDraining(): boolean {
    return this.#server.isClosing && !this.#abort.signal.aborted;
  }

  /** Takes over a peer that was not told about the end of its previous connection. */
  follow(previous: ServedConnection): void {
    this.#step((now) => this.#core.follow(previous.#core, !previous.#hasPeerLeft, now));
  }

  /** Closes before anything is read. The peer would take an orderly end for evidence that its messages have arrived. */
  turnAway(): void {
    this.#link.abort?.();
    this.lost();
  }

  received(decoded: VersionedMessage, frameBytes: number): void {
    this.#version = decoded.version;
    this.#step((now) => this.#core.receive(decoded, frameBytes, now));
  }

  badFrame(cause: unknown): void {
    this.#step((now) => this.#core.receiveBadFrame(cause, now));
  }

  writable(): void {
    this.#step((now) => this.#core.advance(now));
  }

  ended(withinMs?: number): void {
    this.#step((now) => this.#core.end(now, withinMs));
  }

  lost(cause?: unknown): void {
    const problem =
      cause === undefined ? undefined : new PeerError("ERR_PEER_LOST", "the connection failed", { cause });
    this.#hasPeerLeft = cause === undefined;
    this.#step((now) => this.#core.lose(now, problem));
    this.#abort.abort();
  }

  #finish(): void {
    const { calls, oneWay } = this.#core.dropped;
    // Callers learn of a dropped call by themselves. So it is news only to a program that wants to `refuse` such calls.
    if (oneWay > 0 || (calls > 0 && this.#server.refuse !== undefined)) {
      const problem = `the connection has closed, and at least ${oneWay} of its messages without an answer and ${calls} calls got no handler`;
      this.#server.report(new PeerError("ERR_PEER_DROPPED", problem), this.#peer.identity);
    }
    this.closed.resolve();
  }

  async #handle(request: Request): Promise<void> {
    const { message, flow } = request;
    const { handlers } = this.#server;
    const context = this.#contextOf(request);
    try {
      const handler = Reflect.get(handlers, flow?.method ?? message.type);
      if (handler === undefined) {
        this.#server.report(new PeerError("ERR_PEER_MESSAGE", `${message.type} has no handler`), this.#peer.identity);
      }
      const result = handler?.call(handlers, message, context);
      if (flow?.partial !== undefined) return await this.#sendAll(request, result, context);
      // An `await` would let the next handler change the buffers of this answer before it is encoded.
      const answer = typeof result?.then === "function" ? await result : result;
      this.#step((now) => this.#core.answer(request, answer, now));
    } catch (error) {
      const { signal } = context;
      const hasObeyedSignal = signal.aborted && [error, (error as Error | undefined)?.cause].includes(signal.reason);
      // A handler that stops at its signal has not failed, so nothing is reported. The core only frees its slot.
      if (hasObeyedSignal) this.#step((now) => this.#core.answer(request, undefined, now));
      else this.#step((now) => this.#core.fail(request, error, now));
    }
  }

  /** Asks the handler for each answer only when the connection has taken the one before. */
  async #sendAll(request: Request, answers: AsyncIterable<unknown>, context: FlowContext<CallTypes>): Promise<void> {
    const stopped = deferred();
    const offer = (answer: unknown, resolve: (wantsMore: boolean) => void) => {
      const next = (wantsMore: boolean) => {
        if (!wantsMore) this.#server.addCleanup(stopped.promise);
        resolve(wantsMore);
      };
      this.#step((now) => this.#core.answer(request, answer, now, next));
    };
    let count = 0;
    try {
      for await (const answer of answers) {
        const wantsMore = await new Promise((resolve) => offer(answer, resolve));
        if (!wantsMore) return;
        if (++count % limits.flowAnswersPerTurn === 0) await nextTurn();
      }
    } finally {
      stopped.resolve();
    }
    if (!context.signal.aborted) throw new TypeError("it has ended without a last answer");
    this.#step((now) => this.#core.answer(request, undefined, now));
  }

  #contextOf(request: Request): FlowContext<CallTypes> {
    const shared = { peer: this.#peer, version: request.version, signal: this.#abort.signal };
    if (!Number.isFinite(this.#server.settings.handlerTimeoutMs)) return shared;
    // A signal costs more than the rest of a call, so it is made only for a handler that asks for it.
    const makeSignal = () => AbortSignal.any([shared.signal, this.#ownAbortOf(request).signal]);
    let signal: AbortSignal | undefined;
    return {
      ...shared,
      get signal() {
        signal ??= makeSignal();
        return signal;
      },
    };
  }

  #ownAbortOf(request: Request): AbortController {
    const controller = this.#ownAborts.get(request) ?? new AbortController();
    this.#ownAborts.set(request, controller);
    return controller;
  }

  #push(message: TypedMessage): Promise<boolean> {
    const frame = this.#server.calls.answers.encode(message, this.#version);
    return new Promise((resolve) => this.#step((now) => this.#core.push(frame, resolve, now)));
  }

  #step(act: (now: number) => void): void {
    act(performance.now());
    this.#alarm.set(this.#core.nextDeadline);
  }
}
