import {
  answerHeadOf,
  callListener,
  connectHelpOf,
  decodeServerMessage,
  encodeClientMessage,
  logOf,
  openingVersion,
  telemetryOf,
} from "#needs-node";
import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ClientMessage, Member, ServerMessage, SessionId } from "../../generated/protocol/messages.ts";
import type { CallExtras } from "../protocol/client/call.ts";
import {
  type ClientEffect,
  type ClientEvent,
  type ClientStatus,
  isLastStatus,
} from "../protocol/client/client-events.ts";
import { type ClientObservation, type ClientStateName, observations } from "../protocol/client/client-observation.ts";
import { ClientSession } from "../protocol/client/client-session.ts";
import type { AnswerTo, FlowMethods, RequestOf, ServedFlow } from "../protocol/client/plain-flows.ts";
import type { SavedSession } from "../protocol/client/request-id-reserve.ts";
import type { VersionedParts } from "../protocol/client/schema-fit.ts";
import { InvalidArgumentError, messageOf, RequestError, SessionError } from "../protocol/shared/errors.ts";
import { isLongBatch } from "../protocol/shared/frame-draft.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { copyOut } from "../protocol/shared/own-bytes.ts";
import { unhandled } from "../protocol/shared/unhandled.ts";
import { hasWatchGroups } from "../protocol/shared/versions.ts";
import { Alarm, afterAwake } from "../shared/shell/alarm.ts";
import { inMicrotask, inNextTurn } from "../shared/shell/next-turn.ts";
import type { ClientConnection, LongFrame, Transport } from "../transport/transport.ts";
import { Calls } from "./calls.ts";
import { Capacity } from "./capacity.ts";
import type { ClientTelemetry } from "./client-telemetry.ts";
import type {
  AnswerOf,
  Asking,
  BytesCodec,
  ClientCodec,
  CommandOf,
  QueryOf,
  QueryResultOf,
  ResultOf,
  ServerRequestOf,
} from "./codec.ts";
import { Observers } from "./observers.ts";
import {
  type CallOptions,
  type CheckedConnectOptions,
  type ConnectOptions,
  checkConnectOptions,
  type SubmitOptions,
  type WatchOptions,
} from "./options.ts";
import { type ReceivedServerRequest, ServerRequests } from "./server-request.ts";
import { SessionClaim } from "./session-claim.ts";
import { sessionKeepers } from "./session-keeper.ts";
import { encodeSessionToken } from "./session-token.ts";
import { onAbort } from "./signals.ts";
import { type Subscription, Watches, type WatchState } from "./watches.ts";
import { Worker, type WorkerOptions } from "./worker.ts";

/**
 * Connects to a cluster and starts a session, or continues the session of an earlier process.
 *
 * Rejects with `InvalidArgumentError` for a wrong option. Rejects with `SessionError` otherwise: `ERR_SESSION_REJECTED`
 * when the cluster refused the session, `ERR_SESSION_EXPIRED` when the session to continue has ended,
 * `ERR_CONNECT_TIMEOUT` when no leader answered within `connectTimeoutMs`, `ERR_UNSUPPORTED` when the server is too old
 * for the option `work`. With `attemptsMax` in `retry`, it rejects with the `RequestError` `ERR_DISCONNECTED` after the last attempt.
 *
 * @example
 * ```ts
 * const client = await connect({ members: { "node-1": "tcp://127.0.0.1:7000" }, codec: clientCodec() });
 * await client.submit({ type: "Add", item: "apples", count: 5 });
 * await client.close();
 * ```
 */
export async function connect<Codec extends ClientCodec = BytesCodec>(
  options: ConnectOptions<Codec> & WorkerOptions<Codec>,
): Promise<Client<Codec>> {
  const checked = checkConnectOptions(options);
  const keeper = checked.saveSession && sessionKeepers.get(checked.saveSession);
  return await (keeper === undefined ? Client.open<Codec>(checked) : keeper(checked, Client.open<Codec>));
}

/**
 * Creates a client in the state `idle`, without any I/O. Its calls wait until `client.connect()` has brought a session, or
 * until they time out. So a program can start before its cluster, and can observe the first handshake.
 *
 * Throws `InvalidArgumentError` for a wrong option. Only `connect` can continue the session of an earlier client.
 *
 * @example
 * ```ts
 * const client = createClient({ members: { "node-1": "tcp://127.0.0.1:7000" }, codec: clientCodec() });
 * const added = client.submit({ type: "Add", item: "apples", count: 5 });
 * await client.connect();
 * await added;
 * ```
 */
export function createClient<Codec extends ClientCodec = BytesCodec>(
  options: Omit<ConnectOptions<Codec>, "session" | "signal"> & WorkerOptions<Codec>,
): Client<Codec> {
  const checked = checkConnectOptions(options);
  if (checked.signal !== undefined)
    throw wrongOption("signal", "is no option of createClient: give it to client.connect()");
  // A waiting command has its request id already. A continued session tells only at the handshake which ids are free.
  const hasKeeper = checked.saveSession !== undefined && sessionKeepers.has(checked.saveSession);
  if (checked.resumed !== undefined || hasKeeper)
    throw wrongOption("session", "is no option of createClient, and neither is tabSession(): use connect");
  return new Client<Codec>(checked);
}

/**
 * One session with a cluster. It stays usable across lost connections and new leaders until you close it or the cluster
 * ends the session. `Codec` gives the types of the payloads: `Client<typeof codec>`.
 */
export class Client<Codec extends ClientCodec = BytesCodec> implements AsyncDisposable {
  readonly #options: CheckedConnectOptions;
  readonly #session: ClientSession;
  readonly #alarm: Alarm;
  readonly #capacity: Capacity;
  readonly #calls: Calls;
  readonly #serverRequests: ServerRequests;
  readonly #watches: Watches;
  readonly #worker: Worker;
  readonly #observers = new Observers();
  readonly #receivedFrames = (): number => this.#receivedCount;
  readonly #telemetry: ClientTelemetry | undefined;
  readonly #log: (status: ClientStatus) => void;
  readonly #hangUps = new Set<Promise<void>>();
  #connection: ClientConnection | undefined;
  /** The second connection, over which the client asks who leads. */
  #question: ClientConnection | undefined;
  #claim: SessionClaim | undefined;
  #sessionId: SessionId = "";
  #receivedCount = 0;
  #isSaved = false;
  #isOutdated = false;
  #hasGroups = false;
  #closed: Promise<void> | undefined;
  /** Settles when the newest save has ended. It never rejects. */
  #saving: Promise<void> | undefined;

  /** For hawser's own use. Use `connect` instead. */
  static async open<Codec extends ClientCodec>(options: CheckedConnectOptions): Promise<Client<Codec>> {
    options.signal?.throwIfAborted();
    const client = new Client<Codec>(options);
    const openWorker = client.#worker.hold();
    try {
      await client.connect({ signal: options.signal });
    } catch (error) {
      // If the session was resumed, do not end it: the caller still has its token.
      if (client.#session.sessionId === options.resumed?.sessionId)
        await client.#end({ type: "leave", reason: "connect failed" });
      else {
        // `close` would wait for a save, which may be what has kept the client from connecting.
        options.closing?.();
        await client.#end({ type: "close" });
      }
      throw error;
    }
    // Handlers may use the result of `connect`, so they wait for it.
    if (options.jobsMax !== undefined) inNextTurn(openWorker);
    return client;
  }

  /** Use `connect` or `createClient` instead of this constructor. */
  constructor(options: CheckedConnectOptions) {
    this.#options = options;
    this.#session = new ClientSession({
      ...options,
      codec: options.codec as VersionedParts,
      openingVersion,
      savesSession: options.saveSession !== undefined,
      firstFreeId: SessionClaim.firstFreeId,
      asksForLeader: true,
      takesNotices: options.takeWork !== undefined,
      epochOffsetMs: performance.timeOrigin,
      random: Math.random,
      newNonce,
      isAddress: (address) => isAddress(options.transport, address),
    });
    this.#telemetry = telemetryOf(
      options,
      this.#session,
      () => this.#calls.madeCount,
      () => this.#connection,
    );
    this.#log = logOf(options);
    this.#alarm = new Alarm((asOf) => this.#deadline(asOf), this.#receivedFrames);
    this.#calls = new Calls(options, {
      made: () => this.#capacity.called(),
      due: () => this.#takeMade(),
      watch: this.#telemetry?.called,
      aborted: (call, cause) => this.#step({ type: "abort", call, cause }),
    });
    this.#capacity = new Capacity(() => this.#session.roomBeside(this.#calls.madeCount, this.#calls.madeBytes));
    const step = (event: ClientEvent): void => this.#step(event);
    this.#serverRequests = new ServerRequests(options, step);
    this.#watches = new Watches(options.codec, step);
    this.#worker = new Worker(options.handlers, options.codec, options.jobsMax ?? 0, step, () => this.#takeMade());
  }

  /**
   * The session's name in the cluster; empty before the first connection. Later it changes only with `renewSession`, when
   * the client has its new session.
   */
  get sessionId(): SessionId {
    return this.#sessionId;
  }

  /** The state of the connection at this moment. `status()` reports the changes, with their reasons. */
  get connectionState(): ClientStateName {
    return this.#session.state;
  }

  /**
   * Number of calls of `submit` and `query` that have neither resolved nor rejected, including those that wait for a
   * connection. Watches and jobs do not count.
   */
  get pendingCallCount(): number {
    return this.#calls.pendingCount;
  }

  /**
   * Index of the newest entry in the replicated log that is known to hold a command of this session. The state as of
   * this entry includes every command answered so far. 0 before the first answer, and with servers that speak only
   * version 1. The option `onCommitted` of `submit` gives the index of one command.
   */
  get commitIndex(): number {
    return this.#session.commitIndex;
  }

  /**
   * Whether the service runs a newer version of its schema than this client's codec, so that a newer release of the
   * client should exist. Calls keep working as long as the codec can decode their answers. The option `onOutdated`
   * reports changes.
   */
  get isOutdated(): boolean {
    return this.#isOutdated;
  }

  /**
   * Whether the option `consistentWatches` is in effect. It has no effect while the server is too old for version 4 of
   * the protocol.
   */
  get hasConsistentWatches(): boolean {
    return this.#hasGroups && this.#options.consistentWatches === true;
  }

  /**
   * The messages and jobs that the state machine sends to this session, in order, each item once. The stream
   * ends with the client, and yields no item of a session that is over. With `acknowledge: "explicit"`, call `ack()` on
   * each item when you are done with it, in any order.
   */
  get serverRequests(): AsyncIterable<ReceivedServerRequest<ServerRequestOf<Codec>>> {
    return this.#serverRequests.stream as AsyncIterable<ReceivedServerRequest<ServerRequestOf<Codec>>>;
  }

  /**
   * Submits a command and resolves with its result. The cluster applies the command once, however often connections and
   * leaders fail meanwhile. If the codec has flows, the result has the types that answer this command.
   *
   * Rejects with `RequestError` or `SessionError`, whose `outcome` says whether the command was applied.
   *
   * @example
   * ```ts
   * const answer = await client.submit({ type: "Reserve", item: "apples", count: 2 }, { idempotencyKey: "cart 17" });
   * if (answer.type === "TooFew") console.log(`only ${answer.count} are left`);
   * ```
   */
  submit<Type extends string = string>(
    command: Asking<CommandOf<Codec>, Codec["result"], Type>,
    options?: SubmitOptions,
  ): Promise<AnswerOf<Codec["result"], Type, ResultOf<Codec>>> {
    return this.#calls.make("submit", command, options) as Promise<never>;
  }

  /**
   * Sends a query and resolves with the answer, which reflects every command that was answered before the query: reads
   * are linearizable. Rejects like `submit`, with the outcome `not-applied`.
   *
   * @example
   * ```ts
   * const { count } = await client.query({ type: "Read", item: "apples" });
   * ```
   */
  query<Type extends string = string>(
    query: Asking<QueryOf<Codec>, Codec["queryResult"], Type>,
    options?: CallOptions,
  ): Promise<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>> {
    return this.#calls.make("query", query, options) as Promise<never>;
  }

  /**
   * Yields the answer to a query: first as `query` gives it, then again after each change and each reconnection. A slow
   * reader skips answers. Each loop is a watch of its own, which ends when the loop is left or the client is closed.
   * The option `onStale` reports when the last answer may be out of date.
   *
   * A loop throws `RequestError` if the query is refused or the server is too old, and `SessionError` when the session
   * ends. Needs version 3 of the protocol.
   *
   * @example
   * ```ts
   * for await (const { count } of client.watch({ type: "Read", item: "apples" })) console.log(count);
   * ```
   */
  watch<Type extends string = string>(
    query: Asking<QueryOf<Codec>, Codec["queryResult"], Type>,
    options?: WatchOptions,
  ): AsyncIterable<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>> {
    return this.#watches.make(query, options) as AsyncIterable<never>;
  }

  /**
   * Calls `listener` with the state of a query at each change, until you call `stop` or close the client. Unlike a loop
   * over `watch` it continues after an error: the query runs again after a change to any data that it or its access rule has
   * read.
   *
   * Throws `InvalidArgumentError` for a wrong query, and without the option `consistentWatches`.
   *
   * @example
   * ```ts
   * const subscription = client.subscribe({ type: "Read", item: "apples" }, ({ data }) => console.log(data?.count));
   * subscription.stop();
   * ```
   */
  subscribe<Type extends string = string>(
    query: Asking<QueryOf<Codec>, Codec["queryResult"], Type>,
    listener: (state: WatchState<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>>) => void,
  ): Subscription<WatchState<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>>> {
    if (!this.#options.consistentWatches) throw new InvalidArgumentError("subscribe needs consistentWatches: true");
    return this.#watches.subscribe(query, listener) as Subscription<never>;
  }

  /**
   * Sends a keep-alive now, and resolves with the milliseconds until its answer. Unlike a call it does not wait for a
   * connection: it rejects with `ERR_DISCONNECTED` if there is none, or if the connection ends first. The client ends a
   * connection that stays silent for `connectionTimeoutMs` after a ping.
   */
  async ping(): Promise<number> {
    const roundTripMs = await new Promise<number | undefined>((settle) => this.#step({ type: "ping", settle }));
    if (roundTripMs !== undefined) return roundTripMs;
    throw new RequestError("ERR_DISCONNECTED", "not-applied", "there is no connection");
  }

  /**
   * @internal Sends the request of a flow in `generated/protocol/flows.ts`, and resolves with its answer. It does not wait for a
   * connection, and sends nothing again.
   */
  callFlow<Flow extends ServedFlow>(flow: Flow, fields: RequestOf<Flow>): Promise<AnswerTo<Flow>> {
    // A new flow in the schema needs a method of the same name, which usually only calls this one.
    this satisfies FlowMethods;
    return new Promise((resolve, reject) => {
      const settle = (outcome: ServerMessage | RequestError) =>
        outcome instanceof RequestError ? reject(outcome) : resolve(outcome as AnswerTo<Flow>);
      this.#step({ type: "flowCall", call: { flow, fields, timeoutMs: this.#options.requestTimeoutMs, settle } });
    });
  }

  /** For hawser's own use. Submits a command of a gateway, or its request about a job. */
  request(payload: Uint8Array, options: SubmitOptions, extras: CallExtras): Promise<Uint8Array> {
    return this.#calls.make("submit", payload, options, extras) as Promise<Uint8Array>;
  }

  /**
   * Resolves when the client has capacity for one more call, first come, first served. Rejects with the reason of
   * `signal` when that fires. A call made right after it, in the same turn of the event loop, does not fail with
   * `ERR_OVERLOADED`:
   *
   *     for (const command of commands) {
   *       await client.capacity();
   *       results.push(client.submit(command));
   *     }
   *
   * Also resolves when the client has ended; the next call then fails and gives the reason.
   */
  capacity({ signal }: Pick<CallOptions, "signal"> = {}): Promise<void> {
    return this.#session.state === "over" ? Promise.resolve() : this.#capacity.wait(signal);
  }

  /**
   * Reports the life of the connection and the session: first the current status, with the cluster's members if they
   * are known, then each change. Every call returns its own stream, which ends with the client or when its reader
   * leaves. A reader that does not keep up loses the oldest statuses.
   */
  status(): AsyncIterable<ClientStatus> {
    return this.#observers.status();
  }

  /**
   * Reports every event that drives this client, for diagnosis: calls of the application, frames from the network, and
   * timers, each with the client's state at that moment. Every call returns its own stream, which ends with the client
   * or when its reader leaves. A reader that does not keep up loses the oldest events; `dropped` counts them.
   */
  events(): AsyncIterable<ClientObservation> & { readonly dropped: number } {
    return this.#observers.events();
  }

  /**
   * Closes the connection. Every call that waits for an answer fails with `ERR_DISCONNECTED`. The session continues for
   * as long as the cluster keeps it without contact. Calls made meanwhile wait for `connect()`.
   */
  async disconnect(): Promise<void> {
    this.#step({ type: "disconnect" });
    await Promise.all(this.#hangUps);
  }

  /**
   * Connects after `createClient` or `disconnect()`. Resolves when the session has a connection, at once if it already has
   * one. Rejects with `ERR_CONNECT_TIMEOUT` after `connectTimeoutMs`, or with the reason of `signal`; the client still keeps
   * trying after that. Rejects with `ERR_DISCONNECTED` if you call `disconnect()` meanwhile, or after `attemptsMax`
   * attempts.
   */
  async connect({ signal }: Pick<CallOptions, "signal"> = {}): Promise<void> {
    signal?.throwIfAborted();
    const releases: (() => void)[] = [];
    let problem: (() => unknown) | undefined;
    try {
      problem = await new Promise((resolve) => {
        const look = (status: ClientStatus): void => {
          if (isLastStatus(status)) resolve(() => endOf(status));
          else if (this.#session.state === "idle" && status.type === "disconnected")
            resolve(() => new RequestError("ERR_DISCONNECTED", "not-applied", status.reason));
          else if (this.#session.state === "connected" && this.#isSaved) resolve(undefined);
        };
        const giveUp = (): void => resolve(() => this.#connectTimeout());
        releases.push(this.#observers.watch(look));
        releases.push(afterAwake(this.#options.connectTimeoutMs, giveUp, this.#receivedFrames));
        if (signal !== undefined) releases.push(onAbort(signal, () => resolve(() => signal.reason)));
        this.#step({ type: "connect" });
        look(this.#observers.lastStatus);
      });
    } finally {
      for (const release of releases) release();
    }
    // The error is created here, in the function that the caller awaits, so that its stack names the caller.
    if (problem !== undefined) throw problem();
  }

  /**
   * Ends the session and releases every resource. Calls that still wait fail with `ERR_CLOSED`. Resolves when the
   * cluster has confirmed the end or `limits.closeTimeoutMs` has passed, the connection is closed, and a running
   * `saveSession` has ended, so that the token can be deleted. You may call it twice.
   */
  close(): Promise<void> {
    this.#options.closing?.();
    this.#closed ??= this.#end({ type: "close" }).then(() => this.#saving);
    return this.#closed;
  }

  /**
   * Shuts a worker down gracefully: it starts no more jobs, lets the running handlers finish, reports their outcomes,
   * and then closes. This takes at most until the jobs time out. `close()` cuts it short.
   */
  drain(): Promise<void> {
    this.#options.closing?.();
    return this.#end({ type: "drain" }).then(() => this.#saving);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #end(event: ClientEvent): Promise<void> {
    if (event.type !== "drain") this.#serverRequests.drop();
    await new Promise<void>((resolve) => {
      const look = () => {
        if (this.#session.state === "over") resolve();
      };
      this.#observers.watch(look);
      this.#step(event);
      look();
    });
    await Promise.all(this.#hangUps);
  }

  #connectTimeout(): SessionError {
    const { connectTimeoutMs, members } = this.#options;
    const where = members.map(({ memberId, address }) => `${memberId} at ${address}`).join(", ");
    const { problem } = this.#observers;
    const last = problem === undefined ? "" : `; last: ${problem}`;
    const help = this.#session.sessionId === undefined ? connectHelpOf(members) : "";
    const text = `no session within ${connectTimeoutMs} ms from ${where}${last}${help}`;
    return new SessionError("ERR_CONNECT_TIMEOUT", "not-applied", text);
  }

  // ---------------------------------------------------------------- effects

  #step(event: ClientEvent): void {
    this.#takeMade();
    this.#stepAlone(event);
  }

  /** Tells the session of the calls that were made and the handlers that have ended, before it handles the next event. */
  #takeMade(): void {
    const calls = this.#calls.takeMade();
    if (calls.length > 0) this.#stepAlone({ type: "calls", calls });
    const outcomes = this.#worker.takeEnded();
    if (outcomes.length > 0) this.#stepAlone({ type: "outcomes", outcomes });
  }

  #deadline(asOf: number): void {
    this.#takeMade();
    this.#stepAlone({ type: "deadline" }, asOf);
  }

  #stepAlone(event: ClientEvent, now: number = performance.now()): void {
    if (this.#claim?.isLost === true) {
      this.#claim = undefined;
      this.#stepAlone({ type: "leave", reason: "another client of this program has continued the session" }, now);
    }
    const observedState = this.#observers.wantEvents ? this.#session.state : undefined;
    const effects = this.#session.step(event, now);
    if (observedState !== undefined) {
      for (const each of observations(event, observedState, now, effects)) this.#observers.observe(each);
    }
    for (const effect of effects) this.#perform(effect);
    const { nextDeadline } = this.#session;
    // A timer that nothing needs would keep the process alive.
    if (nextDeadline === undefined) this.#alarm.clear();
    else this.#alarm.set(nextDeadline);
    this.#capacity.admit();
  }

  #perform(effect: ClientEffect): void {
    switch (effect.type) {
      case "dial":
        this.#dial(effect.member);
        return;
      case "hangUp":
        this.#hangUp(this.#connection);
        this.#connection = undefined;
        return;
      case "ask":
        this.#ask(effect);
        return;
      case "stopAsking":
        this.#hangUp(this.#question);
        this.#question = undefined;
        return;
      case "send":
        this.#send(this.#connection, effect.message, effect.version);
        return;
      case "resolve":
        if (effect.firstIndex !== undefined) effect.call.extras?.repeated?.();
        if (effect.wasHeld) this.#watches.later(() => this.#calls.resolveShown(effect.call, effect.result));
        else this.#calls.resolve(effect.call, effect.result);
        return;
      case "reject":
        this.#calls.reject(effect.call, effect.error);
        return;
      case "save":
        this.#save(effect.session);
        return;
      case "deliver":
        this.#telemetry?.delivered();
        this.#serverRequests.deliver(effect.request, effect.attempt);
        return;
      case "answerWatch":
        this.#watches.tell(effect.watchId, effect.result);
        return;
      case "staleWatch":
        this.#watches.tell(effect.watchId, effect.staleness);
        return;
      case "endWatch":
        this.#watches.end(effect.watchId, effect.error, effect.isKept);
        return;
      case "startWork":
        if (this.#options.takeWork === undefined) void this.#worker.start(effect.request, effect.storeId);
        else this.#options.takeWork(effect);
        return;
      case "cancelWork":
        this.#worker.abort(effect.request, effect.error);
        return;
      case "stopWork":
        this.#worker.stop(effect.request, effect.error);
        return;
      case "outdated":
        this.#isOutdated = effect.isOutdated;
        // The application must not interrupt the effects of this step.
        inMicrotask(() => callListener(this.#options.onOutdated, effect.isOutdated));
        return;
      case "report":
        this.#report(effect.status);
        return;
      default:
        unhandled(effect);
    }
  }

  #dial({ address }: Member): void {
    const connection: ClientConnection = this.#options.transport.connect(address, {
      received: (frame) => this.#received(frame),
      tooLong: (frame) => this.#tooLong(frame),
      progressed: () => this.#step({ type: "progressed" }),
      lost: (reason) => {
        if (this.#connection === connection) this.#step({ type: "connectionLost", reason });
      },
      refused: (reason) => {
        if (this.#connection === connection) this.#step({ type: "connectionRefused", reason });
      },
    });
    this.#connection = connection;
  }

  #ask({ member, message, version }: ClientEffect & { type: "ask" }): void {
    const asked = (frame?: Uint8Array): void => {
      let answer: ServerMessage | undefined;
      try {
        answer = frame && decodeServerMessage(frame).message;
      } catch {
        // A frame that is not a message counts as no answer.
      }
      if (this.#question === question) this.#step({ type: "asked", answer });
    };
    const question = this.#options.transport.connect(member.address, { received: asked, lost: () => asked() });
    this.#question = question;
    this.#send(question, message, version);
  }

  #send(connection: ClientConnection | undefined, message: ClientMessage, version: ProtocolVersion): void {
    let frame: Uint8Array;
    try {
      frame = encodeClientMessage(message, version);
    } catch (error) {
      // The other messages of a batch must not fail with the one that is wrong.
      if (message.type === "Batch") for (const item of message.items) this.#send(connection, item, version);
      // A closing client has no status left that could tell the problem.
      else if (message.type === "CloseSession") console.warn(error);
      // The session must not be interrupted in the effects of this step.
      else inMicrotask(() => this.#step({ type: "unsent", message, problem: (error as Error).message }));
      return;
    }
    if (message.type === "Batch" && isLongBatch(frame)) {
      for (const item of message.items) this.#send(connection, item, version);
      return;
    }
    if (connection === this.#connection) this.#telemetry?.traffic.sent(frame);
    connection?.send(frame);
  }

  #hangUp(connection: ClientConnection | undefined): void {
    if (connection === undefined) return;
    const closed = connection.close().finally(() => this.#hangUps.delete(closed));
    this.#hangUps.add(closed);
  }

  #received(frame: Uint8Array): void {
    this.#receivedCount += 1;
    this.#telemetry?.traffic.received(frame);
    let event: ClientEvent;
    try {
      const { version, message } = decodeServerMessage(frame);
      event = { type: "received", version, message };
    } catch (error) {
      event = { type: "connectionLost", reason: `the server sent a frame that is not a message: ${messageOf(error)}` };
    }
    this.#step(event);
    this.#telemetry?.received();
  }

  /**
   * Handles a frame that is too long to receive. Returns false if the frame is not an answer that servers send; the
   * transport then closes the connection.
   */
  #tooLong(frame: LongFrame): boolean {
    this.#receivedCount += 1;
    this.#telemetry?.traffic.received({ length: frame.byteLength });
    const answer = answerHeadOf(frame.head);
    if (answer !== undefined) this.#step({ type: "tooLong", answer, frame });
    return answer !== undefined;
  }

  #save(session: SavedSession): void {
    const { saveSession } = this.#options;
    // The save runs in a later turn, so that errors thrown by `saveSession`, or calls that it makes, cannot
    // interrupt the effects of this step.
    this.#saving = this.#claim
      ?.save(session, () => saveSession?.(copyOut(encodeSessionToken(session))))
      .then(
        () => this.#step({ type: "saved" }),
        (error) => this.#step({ type: "saveFailed", reason: messageOf(error) }),
      );
  }

  #report(status: ClientStatus): void {
    if (status.type === "connected") this.#hasGroups = hasWatchGroups(status.protocolVersion);
    if (status.type === "sessionSaved") this.#isSaved = true;
    if (status.type === "sessionRenewing") this.#serverRequests.drop();
    if (status.type === "connected" && status.sessionId !== this.#sessionId) {
      this.#sessionId = status.sessionId;
      this.#worker.forget();
      this.#isSaved = this.#options.saveSession === undefined;
      if (!this.#isSaved) this.#claim = new SessionClaim(status.sessionId);
    }
    this.#telemetry?.report(status);
    this.#log(status);
    this.#observers.report(status);
    if (!isLastStatus(status)) return;
    this.#telemetry?.detach();
    this.#capacity.end();
    this.#serverRequests.end("error" in status ? status.error : undefined);
  }
}

/** The error for calls on a client that has ended. */
function endOf(status: ClientStatus): Error {
  if (!("error" in status))
    return new RequestError(
      "ERR_CLOSED",
      "not-applied",
      ("reason" in status && status.reason) || "the client is closed",
    );
  const { code, outcome, message } = status.error;
  return new SessionError(code, outcome, message);
}

function isAddress(transport: Transport, address: string): boolean {
  try {
    transport.checkAddress(address);
    return true;
  } catch {
    return false;
  }
}

/** A random nonce. It is never 0, because deployed decoders refuse 0. */
function newNonce(): bigint {
  return crypto.getRandomValues(new BigInt64Array(1))[0] || 1n;
}
