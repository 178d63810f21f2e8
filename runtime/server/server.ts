import { randomUUID } from "node:crypto";
import { decodeClientMessage, encodeServerMessage } from "../../generated/protocol/codec.ts";
import type { ClientMessage } from "../../generated/protocol/messages.ts";
import { SessionTable, type TableEffect } from "../protocol/replicated/session-table.ts";
import { EntryClock } from "../protocol/server/entry-clock.ts";
import { ServerEndpoint } from "../protocol/server/server-endpoint.ts";
import type { ProposalFailure, ServerEffect, ServerEvent, ServerReport } from "../protocol/server/server-events.ts";
import { requestHeadOf } from "../protocol/shared/message-head.ts";
import { Alarm } from "../shell/alarm.ts";
import { Backlog } from "../shell/backlog.ts";
import { Traffic } from "../shell/traffic.ts";
import { limits as telemetryLimits } from "../telemetry/limits.ts";
import type { Listener, LongFrame, RoutingId } from "../transport/transport.ts";
import { WireError } from "../wire/index.ts";
import { askHook, checkExposure } from "./access.ts";
import { Batcher } from "./batcher.ts";
import {
  type Application,
  type Entry,
  type Leadership,
  NotLeaderError,
  type SnapshotRef,
  UnavailableError,
} from "./consensus.ts";
import { lent } from "./lent-memory.ts";
import { limits } from "./limits.ts";
import { listenAt } from "./listening.ts";
import { readLogEntry } from "./log-reading.ts";
import { type CheckedServerOptions, checkMembers, checkServerOptions, type ServerOptions } from "./options.ts";
import { isLedByStranger, type ServedSession, type ServerStatus } from "./server-status.ts";
import { type MeasuredServer, ServerTelemetry } from "./server-telemetry.ts";
import { type ReplicatedState, restoreSnapshot } from "./snapshot.ts";
import { SnapshotTaker } from "./snapshot-taker.ts";

/**
 * Starts one member: it listens, loads the stored state of its engine, and then serves clients.
 *
 * Rejects with `InvalidArgumentError` for a wrong option, `ListenError` if the server cannot listen at its address, and
 * `EngineError` if the store cannot be used. Nothing is left running in these cases.
 */
export async function startServer(options: ServerOptions): Promise<Server> {
  const server = new Server(checkServerOptions(options));
  await server.start();
  return server;
}

/** One running member of a cluster. It connects `ServerEndpoint` and `SessionTable` with a transport and an engine. */
export class Server implements AsyncDisposable {
  readonly #options: CheckedServerOptions;
  readonly #state: ReplicatedState;
  readonly #endpoint: ServerEndpoint;
  readonly #batcher: Batcher;
  readonly #snapshots: SnapshotTaker;
  readonly #alarm: Alarm;
  /** Whether clients wait to be admitted, and have done so at every moment since the last deadline. */
  readonly #backlog = new Backlog(() => this.#listener?.arrivals ?? 0);
  readonly #stopped: Deferred = deferred();
  readonly #traffic = new Traffic();
  readonly #telemetry: ServerTelemetry | undefined;
  #listener: Listener | undefined;
  #addresses: readonly string[] = [];
  #phase: ServerStatus["phase"] = "starting";
  #commitFailureDueAt = Number.NEGATIVE_INFINITY;
  #members: CheckedServerOptions["members"];
  #stopping: Promise<void> | undefined;
  #isNameTaken = false;

  /** Use `startServer` instead of this constructor. */
  constructor(options: CheckedServerOptions) {
    const { telemetry } = options;
    this.#telemetry = telemetry && new ServerTelemetry(telemetry, options.engine, this.#measured());
    this.#options = this.#telemetry?.watching(options) ?? options;
    this.#members = options.members;
    const table = new SessionTable(options.stateMachine);
    this.#state = { table, stateMachine: options.stateMachine };
    const authorizes = options.authorize !== undefined;
    this.#endpoint = new ServerEndpoint({ ...options, table, authorizes, unixMs: Date.now, newSessionId: randomUUID });
    const clock = new EntryClock();
    this.#batcher = new Batcher({
      engine: this.#options.engine,
      unixMs: () => clock.next(Date.now(), performance.now(), table.newestUnixMs),
      failed: (record, error) => {
        this.#reportCommitFailure(error);
        this.#step({ type: "proposalFailed", record, failure: failureOf(error) });
      },
      committed: this.#telemetry?.committed,
    });
    const addEntry = () => {
      if (this.#isLeader) this.#batcher.addEmptyEntry();
    };
    this.#snapshots = new SnapshotTaker({ ...this.#options, state: this.#state, addEntry });
    const received = () => this.#traffic.receivedFrames;
    this.#alarm = new Alarm((asOf) => this.#step({ type: "deadline", isBehind: this.#backlog.take() }, asOf), received);
  }

  /** The address at which the server listens, with the actual port. */
  get address(): string {
    return this.#listener?.address ?? this.#options.address;
  }

  /** Every address at which the server listens: `address`, then those of the option `alsoAt`. */
  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** This member's role. */
  get leadership(): Leadership {
    return { ...this.#options.engine.leadership };
  }

  /** Number of the cluster's sessions, as far as this member has applied the log. */
  get sessionCount(): number {
    return this.#state.table.sessions.size;
  }

  /**
   * Every session of the cluster, oldest first, as this member sees it now. The list does not change later. Creating it
   * takes time in proportion to the number of sessions. Only the leader knows connections and leases.
   */
  sessions(): readonly ServedSession[] {
    return [...this.eachSession()];
  }

  /**
   * Yields the same sessions one at a time, each in the state that it has when it is taken. Use this to spread the work
   * over several turns of the event loop, so that it does not delay the server.
   */
  *eachSession(): Generator<ServedSession, void, undefined> {
    const nowUnixMs = Date.now();
    for (const session of this.#endpoint.sessions(performance.now())) {
      yield { ...session, ageMs: Math.max(0, nowUnixMs - session.createdAtUnixMs) };
    }
  }

  /** The present state of this member. */
  status(): ServerStatus {
    const { memberId, engine } = this.#options;
    return {
      memberId,
      address: this.address,
      phase: this.#phase,
      leadership: this.leadership,
      isLedByStranger: isLedByStranger(engine.leadership, this.#members),
      isNameTaken: this.#isNameTaken,
      appliedIndex: this.appliedIndex,
      committedIndex: engine.committedIndex,
      sessionCount: this.sessionCount,
    };
  }

  /** Index of the last log entry that this member has applied. */
  get appliedIndex(): number {
    return this.#state.table.appliedIndex;
  }

  /** Resolves when the server has stopped. Rejects with the reason if it stopped because of an error. */
  get stopped(): Promise<void> {
    return this.#stopped.promise;
  }

  /**
   * Replaces the option `members`: the addresses at which clients reach the cluster's members. The server reports the
   * new list to connected clients and to later ones. Throws `InvalidArgumentError`.
   */
  setMembers(members: Readonly<Record<string, string>>): void {
    this.#members = checkMembers(members, this.#options.transport);
    // The event is handled later, because `onReport` may have called this method during a step that still sends
    // the old list.
    queueMicrotask(() => this.#step({ type: "members", members: this.#members }));
  }

  /** Only `startServer` may call this method. */
  async start(): Promise<void> {
    const { transport, address, alsoAt, engine } = this.#options;
    const { listener, addresses } = await listenAt([{ address, transport }, ...alsoAt], {
      connected: (routingId, client) => this.#step({ type: "connected", connectionId: routingId, client }),
      received: (routingId, frame) => this.#received(routingId, frame),
      tooLong: (routingId, frame) => this.#tooLong(routingId, frame),
      lost: (routingId) => this.#step({ type: "connectionLost", connectionId: routingId }),
      refused: (client, reason) => this.#options.onReport({ type: "connectionRefused", client, reason }),
      failed: (error) => this.#fail(error),
    });
    this.#listener = listener;
    this.#addresses = addresses;
    this.#telemetry?.attach();
    try {
      this.#checkExposure();
      await engine.start(this.#application());
    } catch (error) {
      this.#phase = "stopped";
      this.#telemetry?.detach();
      await listener.close();
      throw error;
    }
    if (this.#phase === "starting") this.#phase = "serving";
  }

  #checkExposure(): void {
    const { transport, alsoAt, insecure, onReport } = this.#options;
    for (const [index, address] of this.#addresses.entries()) {
      const own = alsoAt[index - 1]?.transport ?? transport;
      if (checkExposure(own, address, insecure)) onReport({ type: "insecure", address });
    }
  }

  /**
   * Stops the server in good order: it accepts no new commands, answers the proposed ones, directs clients to other
   * members, and releases every resource. Sessions survive in the log. You may call it twice.
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    if (this.#phase === "serving") {
      this.#phase = "draining";
      await withTimeout(this.#drain(), limits.drainTimeoutMs);
      this.#step({ type: "shutdown" });
    }
    await this.#release();
    this.#stopped.resolve();
  }

  async #drain(): Promise<void> {
    await this.#batcher.idle();
    // Committed commands may still have to be applied, and clients are answered only then.
    await this.#options.engine.readBarrier().catch(() => {});
  }

  async #release(): Promise<void> {
    this.#phase = "stopped";
    this.#alarm.clear();
    this.#backlog.stop();
    this.#snapshots.stop();
    await this.#listener?.close();
    await this.#options.engine.stop();
    this.#telemetry?.detach();
  }

  /** The figures that telemetry reads from this server. */
  #measured(): MeasuredServer {
    return {
      memberId: () => this.#options.memberId,
      sessionCount: () => this.sessionCount,
      appliedIndex: () => this.appliedIndex,
      tally: () => this.#endpoint.tally,
      traffic: () => this.#traffic,
      load: () => this.#endpoint.load(),
      listenerLoad: () => this.#listener?.load?.(),
    };
  }

  /**
   * Reports a failed proposal. A change of leaders is not a failure. A lasting failure, such as a full disk, is
   * reported only once in a while.
   */
  #reportCommitFailure(error: unknown): void {
    const now = performance.now();
    if (error instanceof NotLeaderError || now < this.#commitFailureDueAt) return;
    this.#commitFailureDueAt = now + telemetryLimits.logIntervalMs;
    this.#options.onReport({ type: "commitFailed", error });
  }

  get #isLeader(): boolean {
    return this.#options.engine.leadership.role === "leader";
  }

  /** Stops the server because of an error. */
  #fail(error: Error): void {
    if (this.#phase === "stopped") return;
    this.#options.onReport({ type: "failed", error });
    this.#stopped.reject(error);
    this.#stopping ??= this.#release();
  }

  // ---------------------------------------------------------------- events in

  #received(routingId: RoutingId, frame: Uint8Array): void {
    this.#traffic.received(frame);
    if (this.#phase === "draining") return;
    let event: ServerEvent;
    try {
      const { version, message } = decodeClientMessage(frame);
      // The state machine receives queries as parts of their frames. Commands reach it as parts of log entries.
      if (holdsQuery(message)) lent(frame);
      event = { type: "received", connectionId: routingId, version, message, byteLength: frame.length };
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      event = { type: "malformed", connectionId: routingId, error };
    }
    this.#step(event);
  }

  /**
   * Handles a frame that is too long to receive. Returns false if the frame is not a request that clients of version 1
   * send; the transport then closes the connection.
   */
  #tooLong(connectionId: RoutingId, frame: LongFrame): boolean {
    this.#traffic.received({ length: frame.byteLength });
    const request = requestHeadOf(frame.head);
    if (request === undefined) return false;
    if (this.#phase !== "draining") this.#step({ type: "tooLong", connectionId, request, frame });
    return true;
  }

  #application(): Application {
    return {
      onEntry: (entry) => this.#onEntry(entry),
      onLeadership: (leadership) => {
        this.#batcher.discard();
        this.#step({ type: "leadership", leadership });
        if (isLedByStranger(leadership, this.#members)) {
          this.#options.onReport({ type: "ledByStranger", leader: leadership.leader });
        }
      },
      onSnapshot: (snapshot) => this.#onSnapshot(snapshot),
      onFatal: (error) => this.#fail(error),
      onNameTaken: (isTaken) => {
        this.#isNameTaken = isTaken;
        if (isTaken) this.#options.onReport({ type: "nameTaken" });
      },
      members: () => this.#members,
    };
  }

  async #onSnapshot(snapshot: SnapshotRef): Promise<void> {
    await restoreSnapshot(this.#state, snapshot);
    this.#snapshots.restored();
  }

  #onEntry(entry: Entry): void | Promise<void> {
    const { proposedAt, records } = readLogEntry(entry);
    const tracing = this.#telemetry?.tracing;
    tracing?.applying(entry.index, records);
    const effects = this.#state.table.applyEntry({ index: entry.index, proposedAt, records });
    // Entries that a start applies again were already reported when they were first applied.
    const isPast = this.#phase === "starting";
    this.#step({ type: "applied", effects: isPast ? effects.filter(({ type }) => !PAST.has(type)) : effects });
    tracing?.applied(records);
    if (this.#options.refuseEntries.includes(entry.index)) this.#options.onReport(entryRefused(entry.index, effects));
    if (records.length > 0) this.#snapshots.applied(entry.payload.length);
    const takesSnapshots = this.#phase === "serving" && (this.#isLeader || this.#options.engine.savesOnEveryMember);
    if (takesSnapshots && this.#snapshots.isDue) return this.#snapshots.take(entry.index);
  }

  // ---------------------------------------------------------------- effects out

  #step(event: ServerEvent, now: number = performance.now()): void {
    if (this.#phase === "stopped") return;
    this.#telemetry?.tracing?.happened(event);
    for (const effect of this.#endpoint.step(event, now)) this.#perform(effect, now);
    this.#batcher.hurry(now);
    this.#alarm.set(this.#endpoint.nextDeadline);
  }

  #perform(effect: ServerEffect, now: number): void {
    this.#telemetry?.tracing?.performed(effect);
    switch (effect.type) {
      case "send": {
        const frame = encodeServerMessage(effect.message, effect.version);
        this.#traffic.sent(frame);
        this.#listener?.send(effect.connectionId, frame);
        return;
      }
      case "propose":
        if (this.#batcher.add(effect.record, now)) return;
        this.#options.onReport({ type: "overloaded", limit: "proposalQueueBytesMax" });
        queueMicrotask(() =>
          this.#step({ type: "proposalFailed", record: effect.record, failure: { type: "unavailable" } }),
        );
        return;
      case "read":
        this.#options.engine.readBarrier().then(
          () => this.#step({ type: "readReady", readId: effect.readId }),
          () => this.#step({ type: "readFailed", readId: effect.readId }),
        );
        return;
      case "trace":
        this.#telemetry?.tracing?.begin(effect);
        return;
      case "drop":
        this.#listener?.drop(effect.connectionId);
        return;
      case "authorize":
        if (this.#options.authorize === undefined) return;
        askHook(this.#options.authorize, effect.authorizationId, effect.request, (event) => this.#step(event));
        return;
      case "report":
        this.#options.onReport(effect.report);
        return;
    }
  }
}

function holdsQuery(message: ClientMessage): boolean {
  return message.type === "Batch" ? message.items.some(({ type }) => type === "Query") : message.type === "Query";
}

/** Reports of errors that the state machine threw for earlier commands. */
const PAST: ReadonlySet<string> = new Set(["requestRefused", "stateMachineError"]);

function entryRefused(index: number, effects: readonly TableEffect[]): ServerReport {
  const sessionIdsOf = (type: "created" | "ended") =>
    effects.flatMap((effect) => (effect.type === type ? [effect.sessionId] : []));
  return { type: "entryRefused", index, created: sessionIdsOf("created"), ended: sessionIdsOf("ended") };
}

/** Converts the error of a failed proposal to the form that the endpoint needs to answer clients. */
function failureOf(error: unknown): ProposalFailure {
  if (error instanceof NotLeaderError) return { type: "notLeader", leader: error.leader };
  if (!(error instanceof UnavailableError)) return { type: "ambiguous" };
  // The text of the error is not sent to clients, because it may name directories and endpoints.
  return isForWantOfSpace(error) ? { type: "unavailable", detail: "the disk is full" } : { type: "unavailable" };
}

function isForWantOfSpace(error: Error): boolean {
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    if ("code" in cause && cause.code === "ENOSPC") return true;
  }
  return false;
}

interface Deferred {
  readonly promise: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

function deferred(): Deferred {
  let resolve = () => {};
  let reject: (error: Error) => void = () => {};
  const promise = new Promise<void>((onResolve, onReject) => {
    resolve = onResolve;
    reject = onReject;
  });
  // Prevents an unhandled rejection when no code awaits the promise.
  promise.catch(() => {});
  return { promise, resolve, reject };
}

async function withTimeout(promise: Promise<void>, timeoutMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, timeoutMs);
  });
  await Promise.race([promise, timeout]);
  clearTimeout(timer);
}
