import { Alarm } from "../shared/shell/alarm.ts";
import { type Deferred, deferred } from "../shared/shell/deferred.ts";
import { inMicrotask, nextTurn } from "../shared/shell/next-turn.ts";
import type { ClientIdentity } from "../transport/transport.ts";
import type { Calls, CallTypes, TypedMessage, VersionedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import type { Request } from "./core/request.ts";
import { ServerCore, type ServerSettings } from "./core/server-core.ts";
import type { Link, LinkEvents, OpenLink } from "./link.ts";
import type { CallPeer, FlowContext, RefusalOptions } from "./server-types.ts";

/** What the connections of one server share. */
export interface ConnectionOwner {
  readonly calls: Calls;
  readonly handlers: object;
  readonly settings: ServerSettings;
  readonly hooks: RefusalOptions<CallTypes>;
  readonly isClosing: boolean;
  addCleanup(cleanup: Promise<void>): void;
  report(error: PeerError, identity: ClientIdentity): void;
}

/** Connects a `ServerCore` with a link, a timer and the handlers. */
export class ServedConnection implements LinkEvents {
  readonly closed: Deferred = deferred();
  readonly #server: ConnectionOwner;
  readonly #link: Link;
  readonly #core: ServerCore;
  readonly #peer: CallPeer<CallTypes>;
  readonly #abort = new AbortController();
  readonly #alarm = new Alarm((asOf) => this.#step(() => this.#core.deadline(asOf)));
  /** A handler gets a controller only when it asks for its signal or is aborted, because signals are costly. */
  readonly #ownAborts = new WeakMap<Request, AbortController>();
  #linkClosed: Promise<void> = Promise.resolve();
  #hasPeerLeft = false;

  constructor(server: ConnectionOwner, identity: ClientIdentity, openLink: OpenLink) {
    const link: Link = openLink(this);
    this.#link = link;
    this.#server = server;
    this.#peer = {
      identity,
      send: (message) => this.#push(message),
      end: () => this.#step((now) => this.#core.turnAway(now)),
    };
    this.#core = new ServerCore(server.calls, server.settings, {
      canWrite: () => link.canWrite(),
      isFlushed: () => link.isFlushed(),
      requestReceipt: () => link.requestReceipt?.(),
      write: (frame) => link.write(frame),
      setReading: link.setReading,
      takes: ({ type }) => Reflect.get(server.handlers, type) !== undefined,
      handle: (request) => void this.#handle(request),
      // The listeners of a signal are the program's code, which must not run within a step of the core.
      abort: (request, reason) => inMicrotask(() => this.#ownAbortOf(request).abort(reason)),
      refuse({ message }, error) {
        const refusal: unknown = server.hooks.refuse?.call(undefined, message, error);
        // The core reports a promise as an invalid answer. Its rejection must not end the process too.
        if (refusal instanceof Promise) refusal.catch(() => {});
        return refusal;
      },
      wake: () => inMicrotask(() => this.writable()),
      report: (error) => server.report(error, identity),
      release: (awaitsEnd) => {
        this.#linkClosed = this.#closeLink(awaitsEnd);
      },
      reset: () => link.abort?.(),
      closed: () => void this.#finish(),
    });
  }

  get isOpen(): boolean {
    return this.#core.isOpen;
  }

  /** Whether the server is stopping, and this connection still takes messages. */
  get isDraining(): boolean {
    return this.#server.isClosing && !this.#core.isClosed;
  }

  /** Starts the program's hook without waiting for a message. */
  begin(): void {
    inMicrotask(() => this.#step((now) => this.#core.begin(now)));
  }

  /** Takes over a peer that was not told about the end of its previous connection. */
  follow(previous: ServedConnection): void {
    this.#core.follow(previous.#core, !previous.#hasPeerLeft);
  }

  /** Closes before anything is read. */
  refuse(): void {
    this.#step((now) => this.#core.close(now));
  }

  stop(callsMs: number, allMs: number): void {
    this.#step((now) => this.#core.stop(now, callsMs, allMs));
  }

  received(decoded: VersionedMessage, frameBytes: number): void {
    this.#step((now) => this.#core.receive(decoded, frameBytes, now));
  }

  askedForReceipt(confirm: () => void): void {
    this.#step((now) => this.#core.askedForReceipt(confirm, now));
  }

  badFrame(cause: unknown): void {
    this.#step((now) => this.#core.receiveBadFrame(cause, now));
  }

  writable(): void {
    this.#step((now) => this.#core.advance(now));
  }

  ended(): void {
    this.#step((now) => this.#core.peerEnded(now));
  }

  lost(cause?: unknown): void {
    const problem =
      cause === undefined ? undefined : new PeerError("ERR_PEER_LOST", "the connection failed", { cause });
    this.#hasPeerLeft = cause === undefined;
    this.#step((now) => this.#core.lose(now, problem));
  }

  async #closeLink(awaitsEnd: boolean): Promise<void> {
    // The core resets the link when its time is over.
    if (awaitsEnd) await this.#link.confirm?.(Number.POSITIVE_INFINITY);
    await this.#link.close();
    this.#step((now) => this.#core.released(now));
  }

  async #finish(): Promise<void> {
    this.#alarm.clear();
    await this.#linkClosed;
    this.#abort.abort();
    const { calls, oneWay } = this.#core.dropped;
    // Callers learn of a dropped call by themselves. So it is news only to a program that wants to `refuse` such calls.
    if (oneWay > 0 || (calls > 0 && this.#server.hooks.refuse !== undefined)) {
      const problem = `the connection has closed, and at least ${oneWay} of its messages without an answer and ${calls} calls got no handler`;
      this.#server.report(new PeerError("ERR_PEER_DROPPED", problem), this.#peer.identity);
    }
    this.closed.resolve();
  }

  async #handle(request: Request): Promise<void> {
    const context = new HandlerContext(this.#peer, request.version, () =>
      AbortSignal.any([this.#abort.signal, this.#ownAbortOf(request).signal]),
    );
    try {
      const result = this.#callHandler(request, context);
      if (request.flow?.partial !== undefined) return await this.#sendAll(request, result as AsyncIterable<unknown>);
      // An `await` would let the next handler change the buffers of this answer before it is encoded.
      const answer = typeof (result as PromiseLike<unknown> | undefined)?.then === "function" ? await result : result;
      this.#step((now) => this.#core.answer(request, answer, now));
    } catch (error) {
      const reasons = [context.signal.reason, request.upload?.error].filter((reason) => reason !== undefined);
      const hasObeyed = reasons.includes(error) || reasons.includes((error as Error | undefined)?.cause);
      // A handler that stops at its signal has not failed, so nothing is reported. The core only frees its slot.
      if (hasObeyed) this.#step((now) => this.#core.answer(request, undefined, now));
      else this.#step((now) => this.#core.fail(request, error, now));
    }
  }

  #callHandler(request: Request, context: FlowContext<CallTypes>): unknown {
    const { kind, message, flow, upload } = request;
    const { handlers, hooks } = this.#server;
    if (kind === "setUp") return hooks.onConnect?.call(undefined, context);
    const handler = Reflect.get(handlers, flow?.method ?? message.type);
    if (upload === undefined) return handler.call(handlers, message, context);
    return handler.call(handlers, message, this.#moreOf(request), context);
  }

  async *#moreOf(request: Request): AsyncGenerator<TypedMessage> {
    for (;;) {
      const message = await new Promise<TypedMessage | undefined>((resolve, reject) =>
        this.#step((now) => this.#core.readMore(request, { resolve, reject }, now)),
      );
      if (message === undefined) return;
      yield message;
    }
  }

  /** Asks the handler for each answer only when the connection has taken the one before. */
  async #sendAll(request: Request, answers: AsyncIterable<unknown>): Promise<void> {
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
    if (!request.isOver) throw new TypeError("it has ended without a last answer");
    this.#step((now) => this.#core.answer(request, undefined, now));
  }

  #ownAbortOf(request: Request): AbortController {
    const controller = this.#ownAborts.get(request) ?? new AbortController();
    this.#ownAborts.set(request, controller);
    return controller;
  }

  #push(message: TypedMessage): Promise<boolean> {
    const frame = this.#server.calls.answers.encode(message, this.#core.peerVersion);
    return new Promise((resolve) => this.#step((now) => this.#core.push(frame, resolve, now)));
  }

  #step(act: (now: number) => void): void {
    act(performance.now());
    this.#alarm.set(this.#core.nextDeadline);
  }
}

/** A signal costs more than the rest of a call, so it is made only for a handler that asks for it. */
class HandlerContext implements FlowContext<CallTypes> {
  /** The getter is on each object, so that a copy such as `{ ...context, user }` has the signal too. */
  static readonly #signalProperty: PropertyDescriptor = {
    enumerable: true,
    get(this: HandlerContext): AbortSignal {
      this.#signal ??= this.#makeSignal();
      return this.#signal;
    },
  };
  readonly peer: CallPeer<CallTypes>;
  readonly version: number;
  declare readonly signal: AbortSignal;
  readonly #makeSignal: () => AbortSignal;
  #signal: AbortSignal | undefined;

  constructor(peer: CallPeer<CallTypes>, version: number, makeSignal: () => AbortSignal) {
    this.peer = peer;
    this.version = version;
    this.#makeSignal = makeSignal;
    Object.defineProperty(this, "signal", HandlerContext.#signalProperty);
  }
}
