import { randomInt, randomUUID } from "node:crypto";
import { crc32 } from "node:zlib";
import type { ServiceRecord } from "../../generated/log/messages.ts";
import { decodeClientMessage } from "../../generated/protocol/codec.ts";
import type { ClientMessage } from "../../generated/protocol/messages.ts";
import {
  type Application,
  type EngineFigures,
  type Leadership,
  NotLeaderError,
  UnavailableError,
} from "../engine/consensus.ts";
import { lent } from "../engine/lent-memory.ts";
import type { MemberId } from "../protocol/index.ts";
import { versionsOf } from "../protocol/replicated/machine-versions.ts";
import { migratorOf } from "../protocol/replicated/migrator.ts";
import { ReplicatedState } from "../protocol/replicated/replicated-state.ts";
import { serviceNameOf } from "../protocol/replicated/store-identity.ts";
import { LeaderLimits, type LimitRule } from "../protocol/server/limit-rules.ts";
import { ReportRoom, reportsApart } from "../protocol/server/report-room.ts";
import { ServerEndpoint } from "../protocol/server/server-endpoint.ts";
import type { ProposalFailure, ServerEffect, ServerEvent } from "../protocol/server/server-events.ts";
import { STORAGE_FULL } from "../protocol/server/server-handshakes.ts";
import { roomForMigration } from "../protocol/server/version-trial.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { requestHeadOf } from "../protocol/shared/message-head.ts";
import { Alarm } from "../shell/alarm.ts";
import { Backlog } from "../shell/backlog.ts";
import { inMicrotask } from "../shell/next-turn.ts";
import { Traffic } from "../shell/traffic.ts";
import { limits as telemetryLimits } from "../telemetry/limits.ts";
import type { Listener, ListenerHandlers, LongFrame, RoutingId } from "../transport/transport.ts";
import { WireError } from "../wire/index.ts";
import { askHook, checkExposure } from "./access.ts";
import { backupFrames } from "./backup/backup-file.ts";
import { spooled } from "./backup/spool.ts";
import { Batcher } from "./batcher.ts";
import { EntryApplier } from "./entry-applier.ts";
import { FrameEncoder } from "./frame-encoder.ts";
import { GatewayDoor, type GatewayRoute } from "./gateway-door.ts";
import { HeapWatch } from "./heap-watch.ts";
import { limits } from "./limits.ts";
import { listenAt } from "./listening.ts";
import { LoadWatch } from "./load-watch.ts";
import { type CheckedServerOptions, checkMembers, checkServerOptions, type ServerOptions } from "./options.ts";
import { stopInOrder } from "./orderly-stop.ts";
import { EntryGuard } from "./releases/entry-guard.ts";
import { NoteBoard } from "./releases/note-board.ts";
import { ReleaseLeader, type Upgrade, type UpgradeOptions } from "./releases/release-leader.ts";
import { VersionChanges } from "./releases/version-changes.ts";
import { isLedByStranger, type ServedSession, type ServerStatus } from "./server-status.ts";
import { type MeasuredServer, ServerTelemetry } from "./server-telemetry.ts";
import { ServiceClock, type SetTimeOptions, type TimeSet } from "./service-clock.ts";
import { ServiceMonitor, type ServiceStatus } from "./service-status.ts";
import type { MemberState } from "./snapshot.ts";
import { WatchTurns } from "./watch-turns.ts";

/**
 * Starts one member: it listens, loads the stored state of its engine, and then serves clients.
 *
 * Rejects with `InvalidArgumentError` for a wrong option, `ListenError` if the server cannot listen at its address, and
 * `EngineError` if the store cannot be used. Nothing is left running in these cases.
 */
export async function startServer(options: ServerOptions): Promise<Server> {
  const server = createServer(options);
  await server.start();
  return server;
}

/**
 * Creates a member without starting it; call `server.start()` next. Use this instead of `startServer` if something needs
 * the server while it loads, such as the admin endpoint or a handler of signals. Throws `InvalidArgumentError`.
 */
export function createServer(options: ServerOptions): Server {
  return new Server(checkServerOptions(options));
}

/** One running member of a cluster. It connects `ServerEndpoint` and `ReplicatedState` with a transport and an engine. */
export class Server implements AsyncDisposable {
  readonly #options: CheckedServerOptions;
  readonly #state: MemberState;
  readonly #endpoint: ServerEndpoint;
  readonly #monitor: ServiceMonitor;
  readonly #clock: ServiceClock;
  readonly #heap: HeapWatch;
  readonly #batcher: Batcher;
  readonly #watchTurns: WatchTurns;
  readonly #applier: EntryApplier;
  readonly #notes: NoteBoard;
  readonly #guard: EntryGuard;
  readonly #releases: ReleaseLeader;
  readonly #changes: VersionChanges;
  readonly #loading: LoadWatch;
  readonly #alarm: Alarm;
  /** Whether clients wait to be admitted, and have done so at every moment since the last deadline. */
  readonly #backlog = new Backlog(() => this.#listener?.arrivals ?? 0);
  readonly #stopped: Deferred = deferred();
  readonly #traffic = new Traffic();
  readonly #encoder = new FrameEncoder();
  readonly #door: GatewayDoor;
  readonly #telemetry: ServerTelemetry | undefined;
  #listener: Listener | undefined;
  #listenerClosed: Promise<void> | undefined;
  #addresses: readonly string[] = [];
  #phase: ServerStatus["phase"] = "starting";
  #commitFailureDueAt = Number.NEGATIVE_INFINITY;
  /** The last commit, if it failed. */
  #commitFailure: { readonly isStorageFull: boolean; readonly at: number } | undefined;
  #members: CheckedServerOptions["members"];
  /** Resolves when the start no longer waits for its listeners. */
  #listening: Promise<unknown> | undefined;
  /** The error that has stopped the server. */
  #failure: Error | undefined;
  #stopping: Promise<void> | undefined;
  #isNameTaken = false;
  /** What a new leader does before it serves. */
  #preparing: Promise<void> | undefined;

  /** Use `startServer` or `createServer` instead of this constructor. */
  constructor(options: CheckedServerOptions) {
    const { telemetry } = options;
    this.#telemetry = telemetry && new ServerTelemetry(telemetry, options.engine, this.#measured());
    this.#options = this.#telemetry?.watching(options) ?? options;
    this.#members = options.members;
    this.#door = new GatewayDoor(
      this.#options,
      () => this.#members,
      () => replicated.service.isRetired,
    );
    const replicated = new ReplicatedState(options.stateMachine, undefined, crc32, randomInt(2 ** 32));
    const versions = versionsOf(options.stateMachine);
    const service = serviceNameOf(options.stateMachine);
    const serviceNames = service === undefined ? [] : [service, ...options.otherServiceNames];
    this.#state = { replicated, stateMachine: options.stateMachine, versions, serviceNames };
    this.#heap = new HeapWatch(replicated, options.stateMachine, this.#options.onReport);
    this.#monitor = new ServiceMonitor(replicated, this.#options.stateMachine, this.#heap.budget);
    this.#notes = new NoteBoard(options.engine.notes, options.logFormatMax, versions);
    const hasPeers = () => this.#notes.isShared && this.#members.length !== 1;
    this.#guard = new EntryGuard({
      ...this.#options,
      replicated,
      versions,
      serviceNames,
      notes: this.#notes,
      hasPeers,
    });
    this.#clock = new ServiceClock(replicated, this.#options.onReport);
    const reportRoom = new ReportRoom(replicated, migratorOf(options.stateMachine));
    const leaderLimits = this.#newLeaderLimits(reportRoom, service);
    const leading = {
      options: this.#options,
      state: this.#state,
      limits: leaderLimits,
      commit: (service: readonly ServiceRecord[]) => this.#commit(service),
    };
    this.#changes = new VersionChanges({
      ...leading,
      unixMs: this.#clock.read,
      alone: (step) => this.#batcher.alone(step),
    });
    this.#releases = new ReleaseLeader({
      ...leading,
      notes: this.#notes,
      guard: this.#guard,
      changes: this.#changes,
      memberIds: () => this.#memberIds,
      snapshot: (index) => this.#snapshot(index),
    });
    this.#endpoint = new ServerEndpoint({
      ...options,
      table: replicated,
      limits: this.#heap.endpointLimits,
      authorizes: options.authorize !== undefined,
      isGateway: (client) => this.#door.admits(client),
      unixMs: Date.now,
      entryUnixMs: this.#clock.read,
      expectsFormat2: () => this.#releases.expectsFormat2,
      newSessionId: randomUUID,
      isSending: (connectionId) => this.#listener?.isSending?.(connectionId) ?? false,
      isStorageFull: () => this.#figures.isStorageFull === true,
    });
    this.#loading = new LoadWatch(this.#options.onReport);
    this.#batcher = this.#newBatcher(reportRoom, leaderLimits);
    this.#watchTurns = new WatchTurns({
      isDue: () => this.#endpoint.hasWatchesToServe,
      serve: () => this.#step({ type: "watchTurn" }),
      sentFrames: () => this.#traffic.sentFrames,
    });
    this.#applier = this.#newApplier();
    const received = () => this.#traffic.receivedFrames;
    this.#alarm = new Alarm((asOf) => this.#step({ type: "deadline", isBehind: this.#backlog.take() }, asOf), received);
  }

  #newBatcher(reportRoom: ReportRoom, leaderLimits: LeaderLimits): Batcher {
    return new Batcher({
      engine: this.#options.engine,
      unixMs: this.#clock.next,
      head: (service, records) => this.#releases.head(service, records),
      holdsDeadlines: () => this.#endpoint.holdsDeadlines(performance.now()),
      entriesOf: (records, isHeld) =>
        isHeld
          ? reportsApart(records)
          : reportRoom.entriesOf(records, () => leaderLimits.of({ records, service: undefined })),
      failed: (record, error) => {
        this.#reportCommitFailure(error);
        this.#step({ type: "proposalFailed", record, failure: failureOf(error) });
      },
      wakeFailed: (error) => {
        this.#reportCommitFailure(error);
        this.#step({ type: "wakeFailed" });
      },
      committed: this.#telemetry?.committed,
    });
  }

  #newLeaderLimits(reportRoom: ReportRoom, service: string | undefined): LeaderLimits {
    const naming = { service, epoch: () => this.#batcher.epoch };
    return new LeaderLimits(this.#state.replicated, this.#limitRules(reportRoom), naming, this.#clock.notes);
  }

  /** What may change the limits of an entry. The last rule has the last word. */
  #limitRules(reportRoom: ReportRoom): readonly LimitRule[] {
    const { replicated, stateMachine } = this.#state;
    const grace: LimitRule = (own, { records }) =>
      this.#endpoint.holdsDeadlines(performance.now(), records) ? { ...own, deadlinesPerEntryMax: 0 } : own;
    const { share, cap } = this.#heap.budget;
    return [grace, share, roomForMigration(replicated, migratorOf(stateMachine)), reportRoom.rule, cap];
  }

  #newApplier(): EntryApplier {
    return new EntryApplier({
      options: this.#options,
      state: this.#state,
      guard: this.#guard,
      notes: this.#notes,
      releases: this.#releases,
      changes: this.#changes,
      loading: this.#loading,
      heap: this.#heap,
      phase: () => this.#phase,
      tracing: () => this.#telemetry?.tracing,
      addEntry: () => {
        if (this.#isLeader) this.#batcher.proposeService([]).catch(() => {});
      },
      applied: (effects) => {
        this.#commitFailure = undefined;
        this.#clock.applied();
        const now = performance.now();
        if (this.#state.replicated.changes.hasCalls) this.#watchTurns.applied(now);
        this.#step({ type: "applied", effects }, now);
      },
      retired: () => {
        if (!this.#isLeader) return;
        // Clients learn that there is no leader, so they keep their sessions and commands for the new store.
        this.#batcher.discard();
        this.#step({ type: "leadership", leadership: { role: "follower" } });
      },
    });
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
    return this.#state.replicated.sessions.size;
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
    const figures = this.#figures;
    const loading = this.#loading.status;
    const commitProblem = this.#commitProblem(figures);
    const { version, format, isRetired, identity } = this.#state.replicated.service;
    const { divergedIndex } = this.#guard;
    const timeAheadMs = this.#clock.aheadMs;
    return {
      memberId,
      address: this.address,
      phase: this.#phase,
      leadership: this.leadership,
      isLedByStranger: isLedByStranger(engine.leadership, this.#members),
      isNameTaken: this.#isNameTaken,
      ...(loading && { loading }),
      ...(figures.lacksSnapshot === true && { lacksSnapshot: true }),
      ...(commitProblem && { commitProblem }),
      version,
      ...(this.#state.replicated.isRewriting && { isRewriting: true }),
      newestVersion: this.#state.versions.version,
      ...(identity && { identity: { ...identity } }),
      ...(engine.logId !== undefined && { logId: engine.logId }),
      ...(this.#door.isCutOff && { isCutOff: true }),
      logFormat: format,
      ...(divergedIndex !== undefined && { divergedIndex }),
      ...(isRetired && { isRetired }),
      ...(timeAheadMs !== undefined && { timeAheadMs }),
      appliedIndex: this.appliedIndex,
      committedIndex: engine.committedIndex === undefined ? undefined : this.#applier.indexBase + engine.committedIndex,
      sessionCount: this.sessionCount,
    };
  }

  /** The service's timers, work, idempotency keys and watches. Only the leader has watches. */
  serviceStatus(): ServiceStatus {
    return this.#monitor.status(this.#endpoint.watchLoad);
  }

  #commitProblem({ isStorageFull, writeWaitMs = 0 }: EngineFigures): ServerStatus["commitProblem"] {
    if (isStorageFull === true) return "storageFull";
    if (writeWaitMs >= STALL_MS) return "storageStalls";
    const failure = this.#commitFailure;
    if (failure === undefined || performance.now() - failure.at >= limits.commitFailureShownMs) return undefined;
    return failure.isStorageFull ? "storageFull" : "failed";
  }

  /** Index of the last log entry that this member has applied. */
  get appliedIndex(): number {
    return this.#state.replicated.appliedIndex;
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
    inMicrotask(() => this.#step({ type: "members", members: this.#members }));
  }

  /**
   * Stores a snapshot with everything that was answered, unless the last one has it. Resolves with the last entry that it
   * contains. Only the leader can, unless each member keeps its own snapshots; others reject with `NotLeaderError`.
   */
  async snapshot(): Promise<{ readonly index: number }> {
    this.#assertServing();
    return { index: await this.#snapshot(undefined) };
  }

  /**
   * Puts a version of the state machine in force at one entry, and with it the newest format of the log. Only the leader
   * can. Rejects with `ERR_MEMBERS_NOT_READY`, and changes nothing, unless all of `members` answer that they can run it.
   * A service's change is tried first; one that would fail or lose data rejects with `ERR_STATE_MACHINE_VERSION`, and changes
   * nothing. Resolves when all rows are written in the version.
   */
  async upgrade(options: UpgradeOptions = {}): Promise<Upgrade> {
    this.#assertServing();
    return this.#releases.upgrade(options);
  }

  /**
   * Yields the bytes of a backup with everything that was answered before the first of them was asked for. Only the leader
   * can. The backup is whole if no error is thrown. It passes through a file in `os.tmpdir()`, so commands wait no longer than
   * for a snapshot, however slowly you read.
   */
  async *backup(): AsyncGenerator<Uint8Array, void, undefined> {
    this.#assertServing();
    const { engine, onReport } = this.#options;
    const term = this.#termAsLeader();
    await engine.readBarrier();
    // Only the first entry puts the code's version in force.
    if (this.appliedIndex === 0 && this.#state.versions.oldestVersion > 1) await this.#commit([]);
    let backupIndex = 0;
    yield* spooled((write) =>
      this.#applier.snapshots.copy(async (chunks, index) => {
        backupIndex = index;
        for await (const frame of backupFrames(chunks, Date.now())) {
          this.#assertServing();
          // A follower's state can be replaced by a snapshot while it is read.
          if (this.#termAsLeader() !== term) throw new NotLeaderError();
          await write(frame);
        }
      }),
    );
    onReport({ type: "backupTaken", index: backupIndex });
  }

  /**
   * Begins a move: this store never serves a client again, on any member, so each later backup is final. Only the leader
   * can. Resolves with an entry from which on that holds. You may call it twice.
   */
  async retire(): Promise<{ readonly index: number }> {
    this.#assertServing();
    this.#termAsLeader();
    if (this.#options.logFormatMax === 1)
      throw new InvalidArgumentError("a move needs format 2, and logFormatMax is 1");
    return {
      index: this.#state.replicated.service.isRetired ? this.appliedIndex : await this.#commit([{ type: "Retire" }]),
    };
  }

  /**
   * Sets the service's time to this member's wall clock, if it does not follow that clock. Only the leader can. Timers, work
   * and keys keep their dates, so a large move rejects with `InvalidArgumentError` while there are some, unless it is forced.
   */
  async setTime(options: SetTimeOptions = {}): Promise<TimeSet> {
    this.#assertServing();
    this.#termAsLeader();
    return this.#clock.set(options, () => this.#commit([]));
  }

  /** For hawser's own use. Lets the HTTP API of this member, and those of the others, act for their callers. */
  openGateway(): GatewayRoute {
    return this.#door.open();
  }

  #termAsLeader(): number {
    const { leadership } = this.#options.engine;
    if (leadership.role !== "leader") throw new NotLeaderError(leadership.leader);
    return leadership.term;
  }

  #assertServing(): void {
    if (this.#phase !== "serving") throw new UnavailableError(`the server is ${this.#phase}`);
  }

  async #snapshot(index: number | undefined): Promise<number> {
    const { engine } = this.#options;
    if (this.#isLeader || engine.savesOnEveryMember !== true) await engine.readBarrier();
    return this.#applier.snapshots.save(index);
  }

  async #commit(service: readonly ServiceRecord[]): Promise<number> {
    const { index } = await this.#batcher.proposeService(service);
    if (this.appliedIndex < this.#applier.indexBase + index) await this.#options.engine.readBarrier();
    return this.#applier.indexBase + index;
  }

  /** Starts a server that `createServer` has made. Call it once. It rejects as `startServer` does, or after a `stop`. */
  async start(): Promise<void> {
    if (this.#listening !== undefined || this.#stopping !== undefined) {
      throw new InvalidArgumentError("this server was started or stopped before; create a new one to start again");
    }
    try {
      this.#loading.advanced({ step: "opening" });
      const listening = this.#listen();
      this.#listening = listening.catch(() => {});
      await listening;
      this.#assertStarting();
      this.#telemetry?.attach();
      this.#checkExposure();
      await this.#options.engine.start(this.#application());
      const unfit = this.#state.replicated.service.isRetired ? undefined : this.#changes.checkStart();
      if (unfit !== undefined) this.#fail(unfit);
      // The leader of a cluster may wait for members that are started after it.
      if (!this.#notes.isShared) await this.#preparing;
      this.#assertStarting();
    } catch (error) {
      if (this.#stopping === undefined) {
        this.#stopped.reject(error);
        this.#stopping = this.#close().finally(() => this.#telemetry?.detach());
      }
      await this.#stopping;
      throw error;
    }
    this.#loading.ended();
    this.#phase = "serving";
    this.#clock.started(async () => this.#isLeader && this.#phase === "serving" && this.#commit([]));
    this.#releases.started();
    void this.#notes.post(this.appliedIndex);
    this.#applier.started();
  }

  #assertStarting(): void {
    if (this.#stopping === undefined) return;
    throw this.#failure ?? new UnavailableError("the server was stopped before it had started");
  }

  async #listen(): Promise<void> {
    const { transport, address, alsoAt } = this.#options;
    const handlers: ListenerHandlers = {
      connected: (routingId, client) => this.#step({ type: "connected", connectionId: routingId, client }),
      received: (routingId, frame) => this.#received(routingId, frame),
      progressed: (routingId) => this.#step({ type: "progressed", connectionId: routingId }),
      tooLong: (routingId, frame) => this.#tooLong(routingId, frame),
      lost: (routingId) => this.#step({ type: "connectionLost", connectionId: routingId }),
      refused: (client, reason) => this.#options.onReport({ type: "connectionRefused", client, reason }),
      failed: (error) => this.#fail(error),
    };
    const { listener, addresses } = await listenAt([{ address, transport }, ...alsoAt], handlers);
    this.#listener = await this.#door.beside(listener, handlers);
    this.#addresses = addresses;
  }

  #checkExposure(): void {
    const { transport, alsoAt, insecure, onReport } = this.#options;
    for (const [index, address] of this.#addresses.entries()) {
      const own = alsoAt[index - 1]?.transport ?? transport;
      if (checkExposure(own, address, insecure)) onReport({ type: "insecure", address });
    }
  }

  /**
   * Stops the server in good order: it accepts no new commands, answers the proposed ones, hands the leadership over,
   * directs clients to its successor, stores a snapshot, and releases every resource. Sessions survive in the log. You may call it twice.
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
      await stopInOrder({
        options: this.#options,
        batcher: this.#batcher,
        releases: this.#releases,
        notes: this.#notes,
        snapshots: this.#applier.snapshots,
        appliedIndex: () => this.appliedIndex,
        memberIds: () => this.#memberIds,
        versionsInUse: () => this.#endpoint.versionsInUse(),
        step: (event) => this.#step(event),
        closeListener: () => this.#closeListener(),
      });
    }
    await this.#release();
    this.#stopped.resolve();
  }

  async #closeListener(): Promise<void> {
    if (this.#listener === undefined) await this.#listening;
    this.#listenerClosed ??= this.#listener?.close();
    await this.#listenerClosed;
  }

  async #release(): Promise<void> {
    await this.#close();
    await this.#options.engine.stop();
    this.#telemetry?.detach();
    this.#options.flushLog?.();
  }

  /** Ends the server's own work. An engine whose start has failed needs no stop, and may belong to another server. */
  async #close(): Promise<void> {
    this.#phase = "stopped";
    this.#alarm.clear();
    this.#clock.stop();
    this.#watchTurns.stop();
    this.#backlog.stop();
    this.#applier.snapshots.stop();
    this.#releases.rest();
    this.#loading.ended();
    await this.#closeListener();
  }

  /** The figures that telemetry reads from this server. */
  #measured(): MeasuredServer {
    return {
      memberId: () => this.#options.memberId,
      sessionCount: () => this.sessionCount,
      newestVersion: () => this.#state.versions.version,
      status: () => this.status(),
      serviceStatus: () => this.serviceStatus(),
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
    if (error instanceof NotLeaderError) return;
    this.#commitFailure = { isStorageFull: error instanceof UnavailableError && error.isStorageFull, at: now };
    if (now < this.#commitFailureDueAt) return;
    this.#commitFailureDueAt = now + telemetryLimits.logIntervalMs;
    this.#options.onReport({ type: "commitFailed", error });
  }

  get #isLeader(): boolean {
    return this.#options.engine.leadership.role === "leader";
  }

  get #memberIds(): readonly MemberId[] {
    return this.#members.map(({ memberId }) => memberId);
  }

  get #figures(): EngineFigures {
    return this.#options.engine.figures?.() ?? {};
  }

  /** Stops the server because of an error. */
  #fail(error: Error): void {
    if (this.#phase === "stopped") return;
    this.#options.onReport({ type: "failed", error });
    this.#failure = error;
    this.#stopped.reject(error);
    this.#stopping ??= this.#release();
  }

  // ---------------------------------------------------------------- events in

  #received(routingId: RoutingId, frame: Uint8Array): void {
    this.#traffic.received(frame);
    let event: ServerEvent;
    try {
      const { version, message } = decodeClientMessage(frame);
      // A client that the former leader has just sent here must get its session, so that it can be sent on.
      if (this.#phase === "draining" && !(message.type === "ContinueSession" && this.#isLeader)) return;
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
      onEntry: (entry) => this.#applier.apply(entry),
      onLeadership: (leadership) => {
        this.#batcher.discard();
        this.#clock.roleChanged(leadership.role === "leader");
        this.#commitFailure = undefined;
        this.#onLeadership(leadership);
        if (isLedByStranger(leadership, this.#members)) {
          this.#options.onReport({ type: "ledByStranger", leader: leadership.leader });
        }
      },
      onSnapshot: (snapshot) => this.#applier.restore(snapshot),
      onFatal: (error) => this.#fail(error),
      onNameTaken: (isTaken) => {
        this.#isNameTaken = isTaken;
        if (isTaken) this.#options.onReport({ type: "nameTaken" });
      },
      members: () => this.#members,
      snapshotNeedsEntry: () => this.#state.replicated.service.format === 1,
      refusedIndex: async () => {
        const note = (await this.#notes.read()).get(this.#options.memberId);
        // A new member prefers any snapshot to the first entry, which in a restored store only stands for a snapshot.
        return note === undefined ? 1 : (note.refusedIndex ?? 0);
      },
      onReport: this.#options.onReport,
      onProgress: (progress) => {
        // A member that serves loads only if it has fallen so far behind that it needs a snapshot.
        const isLoading = this.#phase === "starting" || (this.#phase === "serving" && progress.step === "fetching");
        if (isLoading) this.#loading.advanced(progress);
      },
      requestSnapshot: () => this.#applier.requestSnapshot(),
    };
  }

  /** A new leader may have to change the log before it serves. Until then clients learn that there is no leader. */
  #onLeadership(leadership: Leadership): void {
    this.#releases.rest();
    const work = leadership.role === "leader" && this.#stopping === undefined ? this.#prepare() : undefined;
    const announce = (isReady: boolean) => {
      const isHidden = leadership.role === "leader" && (!isReady || this.#state.replicated.service.isRetired);
      this.#step({ type: "leadership", leadership: isHidden ? { role: "follower" } : leadership });
    };
    announce(work === undefined);
    const preparing: Promise<void> | undefined = work?.then(
      () => {
        if (this.#preparing === preparing && this.#stopping === undefined) announce(true);
      },
      (error: Error) => {
        if (this.#preparing === preparing && this.#stopping === undefined) this.#fail(error);
      },
    );
    this.#preparing = preparing;
  }

  #prepare(): Promise<unknown> | undefined {
    // Only an engine without `standAside` elects such a member.
    if (this.#guard.asideError !== undefined) return Promise.reject(this.#guard.asideError);
    const released = this.#releases.lead();
    const { refusedIndex, snapshots } = this.#applier;
    if (refusedIndex === 0) return released;
    // Without a snapshot the refused commands would be applied at a start without the option. A failure is reported.
    return Promise.resolve(released).then(() => snapshots.save(refusedIndex).catch(() => {}));
  }

  // ---------------------------------------------------------------- effects out

  #step(event: ServerEvent, now: number = performance.now()): void {
    if (this.#phase === "stopped") return;
    this.#telemetry?.tracing?.happened(event);
    for (const effect of this.#endpoint.step(event, now)) this.#perform(effect, now);
    if (this.#endpoint.hasQueuedAcks) this.#batcher.hurryAcknowledgements(now);
    this.#batcher.hurry(now);
    if (this.#endpoint.hasWatchesToServe) this.#watchTurns.schedule(now);
    this.#alarm.set(this.#endpoint.nextDeadline);
  }

  #perform(effect: ServerEffect, now: number): void {
    this.#telemetry?.tracing?.performed(effect);
    switch (effect.type) {
      case "send": {
        const frame = this.#encoder.encode(effect.message, effect.version);
        this.#traffic.sent(frame);
        this.#listener?.send(effect.connectionId, frame);
        return;
      }
      case "propose":
        if (this.#batcher.add(effect.record, now)) return;
        this.#options.onReport({ type: "overloaded", limit: "proposalQueueBytesMax" });
        inMicrotask(() =>
          this.#step({ type: "proposalFailed", record: effect.record, failure: { type: "unavailable" } }),
        );
        return;
      case "wake":
        this.#batcher.wake();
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
        askHook(this.#door.authorize, effect.authorizationId, effect.request, (event) => this.#step(event));
        return;
      case "report":
        if (effect.report.type === "attemptFailed") this.#monitor.attemptFailed(effect.report, Date.now());
        this.#options.onReport(effect.report);
        return;
    }
  }
}

function holdsQuery(message: ClientMessage): boolean {
  return message.type === "Batch" ? message.items.some(({ type }) => type === "Query") : message.type === "Query";
}

/** Converts the error of a failed proposal to the form that the endpoint needs to answer clients. */
function failureOf(error: unknown): ProposalFailure {
  if (error instanceof NotLeaderError) return { type: "notLeader", leader: error.leader };
  if (!(error instanceof UnavailableError)) return { type: "ambiguous" };
  // The text of the error is not sent to clients, because it may name directories and endpoints.
  return error.isStorageFull ? { type: "unavailable", detail: STORAGE_FULL } : { type: "unavailable" };
}

/** A write that lasts this long is a hundred times slower than a slow disk. */
const STALL_MS = 5_000;

interface Deferred {
  readonly promise: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

function deferred(): Deferred {
  let resolve = () => {};
  let reject: (error: unknown) => void = () => {};
  const promise = new Promise<void>((onResolve, onReject) => {
    resolve = onResolve;
    reject = onReject;
  });
  // Prevents an unhandled rejection when no code awaits the promise.
  promise.catch(() => {});
  return { promise, resolve, reject };
}
