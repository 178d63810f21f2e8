import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type {
  ClientMessage,
  ClientResponse,
  History,
  Identity,
  Member,
  MemberId,
  Position,
  ServerMessage,
  ServiceSchema,
  SessionClosed,
  SessionContinued,
  SessionCreated,
  SessionId,
  SessionRejected,
  WorkRequest,
} from "../../../generated/protocol/messages.ts";
import { RequestError, SessionError } from "../shared/errors.ts";
import { hasReached, positionOf } from "../shared/history.ts";
import { isOtherCaller } from "../shared/identity.ts";
import { storeIn } from "../shared/job-notices.ts";
import { confirmsEnd, hasHistory, hasServices } from "../shared/versions.ts";
import { visibleText } from "../shared/visible-text.ts";
import type { Call } from "./call.ts";
import { tooOldText } from "./call-errors.ts";
import { ClientCalls } from "./client-calls.ts";
import type { ClientEffect, ClientEvent, ClientSessionOptions, ClientStatus } from "./client-events.ts";
import { answersHandshake, ClientHandshakes } from "./client-handshakes.ts";
import { ClientJobs } from "./client-jobs.ts";
import { ClientOutput } from "./client-output.ts";
import { ClientRoute } from "./client-route.ts";
import {
  type ClientState,
  type Connected,
  type Connecting,
  connected,
  earliest,
  rejection,
  retryReasons,
  signOfLifeMs,
  stateDeadline,
} from "./client-state.ts";
import type { ClientFigures } from "./client-tally.ts";
import { ClientWatches } from "./client-watches.ts";
import { FlowCalls } from "./flow-calls.ts";
import type { GatewayJob, GatewayJobs } from "./gateway-jobs.ts";
import { LeaderSearch } from "./leader-search.ts";
import { type ClientSessionLimits, limits } from "./limits.ts";
import type { SavedSession } from "./request-id-reserve.ts";
import { SchemaFit } from "./schema-fit.ts";
import { ServerRequestInbox } from "./server-request-inbox.ts";

/**
 * The protocol of one client: one session, over as many connections and leaders as necessary.
 *
 * Theory of operation. The client asks one member after the other for a session until the leader grants it, and follows
 * hints about the leader. `ClientCalls` holds the application's calls until they are answered. Calls are sent at once
 * while there is a connection, all of them again on every new connection, and again after `resendAfterMs` without an
 * answer. The cluster applies a repeated command only once. The session ends when the application closes it or the
 * cluster ends it; until then the client replaces every lost connection. `LeaderSearch` looks for another leader while
 * the present one is silent. With `renewSession` a new session follows one that the cluster has ended.
 * `ClientWatches` has the application's watches, and `ClientJobs` the jobs of a worker.
 *
 * Invariants, which the simulator checks (`verify/simulator/client-invariants.ts`, and the world of copied stores for the last):
 * (1) the client has at most one connection, and sends no call over it before the session is granted there; (2) a connection
 * begins in version 1, and the server's answer to the handshake sets the version of all later frames; (3) a client that
 * wants a connection and lacks one has a deadline; (4) a client that has ended stays so, and has no waiting call; (5) from
 * version 3 on, a session continues only in a store that has the newest entry that the client has seen (`history.ts`).
 */
export class ClientSession {
  readonly #options: ClientSessionOptions;
  readonly #limits: ClientSessionLimits;
  readonly #output: ClientOutput;
  readonly #fit: SchemaFit;
  readonly #calls: ClientCalls;
  readonly #flowCalls: FlowCalls;
  readonly #route: ClientRoute;
  readonly #search: LeaderSearch;
  readonly #watches: ClientWatches;
  readonly #jobs: ClientJobs | undefined;
  #handshakes: ClientHandshakes;
  #inbox: ServerRequestInbox;
  #state: ClientState = { name: "idle" };
  #sessionId: SessionId | undefined;
  #sessionTimeoutMs: number;
  /** The token that the present session was continued with. */
  #resumed: SavedSession | undefined;
  /** The newest entry of the log that a server has reported to this session. */
  #seen: Position | undefined;
  /** The store of the session, if a server has named it. */
  #storeId: string | undefined;
  /**
   * The user and tenant that a server has named for this client. The client checks each later session against them, so that no
   * waiting call runs as another caller.
   */
  #identity: Identity | undefined;
  /** The last log entry before the current connection began. */
  #welcomeIndex = 0;
  readonly #gatewayJobs: GatewayJobs | undefined;
  /** Whether the current frame delivered a job to a gateway, which must confirm it with a keep-alive. */
  #owesConfirmation = false;
  /** Whether the cluster has granted the present session to this client. */
  #isGranted = false;
  /** Whether the server has said that the end of this session releases what the service keeps for it. */
  #hasEndHandler = false;
  /** The end of a token's session before any server has told whether the service has an end handler. */
  #endBeforeGrant: SessionError | undefined;
  /** Number of attempts in a row that have brought no session. */
  #failedAttempts = 0;
  /** When the application made its newest call. */
  #calledAt = 0;
  #now = 0;

  constructor(options: ClientSessionOptions) {
    const { resumed, savesSession = false, jobsMax } = options;
    this.#options = options;
    this.#limits = options.limits ?? limits;
    this.#output = new ClientOutput(options.openingVersion);
    this.#resumed = resumed;
    this.#seen = resumed?.seen;
    this.#sessionId = resumed?.sessionId;
    this.#sessionTimeoutMs = resumed?.sessionTimeoutMs ?? options.sessionTimeoutMs ?? 0;
    this.#handshakes = new ClientHandshakes(options);
    const firstRequestId = resumed?.nextRequestId ?? 1;
    this.#fit = new SchemaFit(options.codec);
    this.#calls = new ClientCalls(
      { ...options, firstRequestId, savesSession, isResumed: resumed !== undefined, limits: this.#limits },
      this.#output,
      this.#fit,
    );
    this.#flowCalls = new FlowCalls(this.#output);
    this.#route = new ClientRoute({ ...options, limits: this.#limits }, this.#output);
    this.#search = new LeaderSearch(options, this.#limits, this.#route, this.#output);
    this.#watches = new ClientWatches(this.#output, this.#limits, this.#fit, options.consistentWatches);
    this.#jobs = jobsMax === undefined ? undefined : new ClientJobs(jobsMax, this.#calls, this.#output, this.#limits);
    const start = (job: GatewayJob) => this.#output.add({ type: "startWork", ...job, seen: this.#seen });
    this.#gatewayJobs = options.gatewayJobs?.(start);
    this.#inbox = new ServerRequestInbox(resumed !== undefined, this.#output, this.#limits);
  }

  /** The session's id; `undefined` while there is none. */
  get sessionId(): SessionId | undefined {
    return this.#sessionId;
  }

  /** Index of the newest log entry that is known to hold a command of this session; 0 if no server has reported one. */
  get commitIndex(): number {
    return this.#calls.commitIndex;
  }

  /** The state's name, for tests and diagnostics. */
  get state(): ClientState["name"] {
    return this.#state.name;
  }

  /** Counts of what the client has done, and the states of its circuit breakers. */
  get figures(): ClientFigures {
    return { tally: this.#output.tally, pendingCount: this.#calls.size, circuits: this.#route.circuits };
  }

  /** Number of further calls that fit, even if their payloads have the greatest length. */
  get room(): number {
    return this.roomBeside(0, 0);
  }

  /** Like `room`, after adding `calls` calls with `payloadBytes` of payload that the session does not know of yet. */
  roomBeside(calls: number, payloadBytes: number): number {
    return this.#calls.roomBeside(calls, payloadBytes);
  }

  /** When the next `deadline` event is due, in monotonic milliseconds; `undefined` if none is. */
  get nextDeadline(): number | undefined {
    if (this.#state.name === "over") return undefined;
    if (this.#state.name === "closing") return earliest(this.#state.at, this.#calls.nextDeadline);
    // A disconnected client keeps its process alive only for calls that wait, and for jobs.
    const ofJobs = this.#jobs?.nextDeadline;
    if (this.#state.name === "idle") return earliest(this.#calls.nextCallDeadline, ofJobs);
    const ofConnection = earliest(stateDeadline(this.#state), this.#search.nextDeadline, this.#watches.nextDeadline);
    // The client saves no token before its session is granted, so until then only the calls' own deadlines count.
    const ofCalls = this.#isGranted ? this.#calls.nextDeadline : this.#calls.nextCallDeadline;
    return earliest(earliest(ofCalls, ofConnection, ofJobs), this.#inbox.nextDeadline, this.#flowCalls.nextDeadline);
  }

  /** Handles one event and returns the resulting effects, in order. `now`: monotonic milliseconds. */
  step(event: ClientEvent, now: number): readonly ClientEffect[] {
    const before = this.#state;
    this.#now = now;
    this.#handle(event);
    if (this.#jobs !== undefined) this.#proceed(this.#jobs);
    if (this.#options.savesSession) this.#save();
    // The event may have unblocked waiting commands.
    this.#calls.sendCommands(now);
    const state = this.#state;
    if (state.name === "closing" && state.isReporting && this.#calls.size === 0) this.#closeSession(state.at);
    if (before.name === "connected" && state !== before) {
      before.keepAlives.end();
      this.#flowCalls.disconnected();
    }
    const hasConnection = state.name === "connected" || state.name === "connecting";
    // A call that gets no answer is the first sign that the leader may have changed.
    if (hasConnection && this.#calls.size > 0) this.#search.waiting(now);
    // Without keep-alives the client could not tell a dead server from a watch whose answer does not change.
    if (state.name === "connected" && this.#watches.size > 0 && this.#options.keepAliveIntervalMs === undefined) {
      state.keepAlives.sendBy(now + this.#limits.watchKeepAliveMs);
    }
    return this.#output.take();
  }

  #handle(event: ClientEvent): void {
    switch (event.type) {
      case "connect":
        if (this.#state.name === "idle") this.#dial();
        else this.#shortenBackoff();
        return;
      case "disconnect":
        this.#disconnect();
        return;
      case "submit":
      case "query":
      case "calls":
        this.#submit(event.type === "calls" ? event.calls : [event]);
        return;
      case "abort":
        this.#calls.abort(event.call, event.cause);
        // The command may have its result already, and only wait for the watches to show its change.
        this.#watches.results.release((call) => call === event.call);
        return;
      case "taken":
      case "acknowledge":
      case "giveBack":
        this.#inbox.handle(event, this.#now, this.#state.name === "connected");
        return;
      case "watch":
      case "nextAnswer":
      case "unwatch":
        this.#watches.handle(event, this.#now);
        if (event.type === "watch") this.#shortenBackoff();
        return;
      case "jobEnded":
        this.#jobs?.ended(event.request, event.outcome);
        return;
      case "outcomes":
        for (const each of event.outcomes) this.#handle(each);
        return;
      case "extendJob":
        this.#submit(this.#jobs?.extension(event, this.#now) ?? []);
        return;
      case "drain":
        if (this.#jobs === undefined) this.#close();
        else this.#jobs.drain();
        return;
      case "ping":
        this.#ping(event.settle);
        return;
      case "flowCall":
        this.#flowCalls.begin(event.call, this.#state.name === "connected", this.#now);
        return;
      case "saved":
      case "saveFailed":
        this.#saved(event);
        return;
      case "deadline":
        this.#deadline();
        return;
      case "leave":
        this.#leave(event.reason);
        return;
      case "close":
        this.#close();
        return;
      default:
        this.#handleNetwork(event);
    }
  }

  #handleNetwork(event: NetworkEvent): void {
    switch (event.type) {
      case "received":
        this.#received(event.version, event.message);
        return;
      case "tooLong":
        if (this.#noteContact(1)) this.#calls.tooLong(event.answer, event.frame);
        return;
      case "progressed":
        this.#progressed();
        return;
      case "asked":
        this.#asked(event.answer);
        return;
      case "unsent":
        this.#unsent(event.message, event.problem);
        return;
      case "connectionLost":
        this.#lost(event.reason);
        return;
      case "connectionRefused":
        this.#refused(event.reason);
        return;
    }
  }

  // ---------------------------------------------------------------- events from the application

  #submit(calls: readonly Call[]): void {
    this.#calls.addAll(calls, this.#now);
    this.#shortenBackoff();
  }

  #ping(settle: (roundTripMs?: number) => void): void {
    const state = this.#state;
    if (state.name !== "connected") settle();
    else this.#output.send({ type: "KeepAlive", timestamp: state.keepAlives.ping(this.#now, settle) });
  }

  /** Lets a worker start jobs and report outcomes. */
  #proceed(jobs: ClientJobs): void {
    const state = this.#state;
    jobs.proceed(this.#now, state.name === "connected" || (state.name === "closing" && state.isReporting));
    if (jobs.isDrained) this.#close();
  }

  /** Shortens a long pause between attempts, because a call now waits. */
  #shortenBackoff(): void {
    const state = this.#state;
    this.#calledAt = this.#now;
    if (state.name === "waiting" && state.soonestAt < state.at) this.#state = { ...state, at: state.soonestAt };
  }

  /**
   * Reserves more request ids if necessary, once the session is granted. Until then another client may hold the session, and
   * that client's newer token must not be replaced.
   */
  #save(): void {
    const sessionId = this.#sessionId;
    if (sessionId === undefined || !this.#isGranted) return;
    const { protocolVersionMax } = this.#resumed ?? this.#options;
    this.#calls.save(sessionId, protocolVersionMax, this.#sessionTimeoutMs, this.#seen, this.#now);
  }

  #saved(event: ClientEvent & { type: "saved" | "saveFailed" }): void {
    if (this.#state.name === "over") return;
    if (event.type === "saved") this.#calls.saved(this.#now);
    else this.#calls.notSaved(event.reason, this.#now);
  }

  /** `reason`: why the client gives up by itself. */
  #disconnect(reason?: string): void {
    const { name } = this.#state;
    if (name === "closing" || name === "over") return;
    this.#failedAttempts = 0;
    this.#calls.disconnect(reason);
    if (name === "idle") return;
    this.#hangUp(reason);
    // The watches cannot catch up without a connection, so results no longer wait for them.
    this.#watches.results.release();
    this.#state = { name: "idle" };
    this.#output.report({ type: "disconnected", reason: reason ?? "the application disconnected" });
  }

  #close(): void {
    const state = this.#state;
    if (state.name === "closing" || state.name === "over") return;
    this.#jobs?.close();
    this.#calls.sendCommands(this.#now);
    this.#calls.close(true);
    this.#watches.end();
    this.#search.stop();
    if (state.name !== "connected") this.#finishClosing();
    else this.#state = { name: "closing", at: this.#now + this.#limits.closeTimeoutMs, isReporting: true };
  }

  /**
   * The cluster returns the jobs of a closed session as if they had never started. So a worker asks for this only when its
   * reports are answered. If they never are, the session expires instead, and the attempts count.
   */
  #closeSession(at: number): void {
    this.#output.send({ type: "CloseSession", reason: "ClientShutdown" });
    // Deployed servers do not confirm the end in version 1, but answer the next message by saying that there is no session.
    if (!confirmsEnd(this.#output.version))
      this.#output.send({ type: "KeepAlive", timestamp: Math.round(this.#now + this.#options.epochOffsetMs) });
    this.#state = { name: "closing", at, isReporting: false };
  }

  #finishClosing(): void {
    this.#calls.close(false);
    this.#finish({ type: "closed" });
  }

  /** Ends the client without closing its session, which another client may continue. */
  #leave(reason: string): void {
    if (this.#state.name === "over") return;
    const error = new RequestError("ERR_CLOSED", "not-applied", reason);
    this.#jobs?.end(error);
    this.#calls.close(false, reason);
    this.#watches.end(error);
    this.#finish({ type: "closed", reason });
  }

  // ---------------------------------------------------------------- events from the server

  #received(version: ProtocolVersion, message: ServerMessage): void {
    const state = this.#state;
    const messages = message.type === "Batch" ? message.items : [message];
    if (state.name === "closing") {
      for (const each of messages) if (this.#state === state) this.#handleWhileClosing(each);
    } else if (state.name === "connecting") {
      this.#handshake(state, version, message);
    } else if (state.name === "connected" && this.#noteContact(version)) {
      // A message can end the connection, and the rest of its batch is then void.
      for (const each of messages) if (this.#state === state) this.#handleMessage(state, each);
      if (this.#owesConfirmation && this.#state === state) {
        this.#output.send({ type: "KeepAlive", timestamp: state.keepAlives.probe(this.#now) });
      }
      this.#owesConfirmation = false;
    }
  }

  #handleWhileClosing(message: ServerMessage): void {
    if (message.type === "SessionClosed") this.#finishClosing();
    else if (message.type === "ClientResponse") this.#calls.answered(message, this.#now);
    else if (message.type === "RequestError") this.#calls.failed(message, this.#now);
    else if (message.type === "WorkRequest") this.#jobs?.arrived(message, this.#storeId, this.#now);
  }

  /**
   * Notes a frame in this version as a sign of life. Returns false if there is no session on the connection, or if the
   * connection uses another version.
   */
  #noteContact(version: ProtocolVersion): boolean {
    const state = this.#state;
    if (state.name !== "connected") return false;
    if (version !== state.version) {
      this.#broken(`the server sent version ${version} over a connection of version ${state.version}`);
      return false;
    }
    state.keepAlives.heard(this.#now);
    this.#search.stop();
    this.#route.served();
    return true;
  }

  #progressed(): void {
    if (this.#state.name === "connected" && this.#noteContact(this.#state.version)) this.#calls.progressed(this.#now);
  }

  /** Switches from a silent member to one that has proven that it leads. */
  #asked(answer: ServerMessage | undefined): void {
    const leader = this.#search.answered(answer?.type === "SessionRejected" ? answer : undefined, this.#now);
    if (leader === undefined) return;
    const reason = `the server is silent, and ${leader.memberId} answers as the leader`;
    this.#route.failed(this.#now);
    this.#hangUp(reason);
    this.#output.report({ type: "disconnected", reason, retryInMs: 0 });
    this.#route.found(leader);
    this.#dial();
  }

  #handleMessage(state: Connected, message: ServerMessage): void {
    switch (message.type) {
      case "ClientResponse":
        this.#commandAnswered(state, message);
        return;
      case "QueryResponse":
        this.#saw(state, message.logIndex);
        this.#calls.answered(message, this.#now, undefined);
        this.#search.served();
        return;
      case "RequestError":
      case "QueryError":
      case "WatchError":
        if (message.type === "WatchError") this.#watches.failed(message, this.#now);
        else this.#calls.failed(message, this.#now);
        if (message.reason.type === "NotLeader") this.#redirect(message.reason.leaderId);
        else if (message.reason.type === "SessionExpired") this.#expired();
        return;
      case "ServerRequest":
        this.#saw(state, message.logIndex);
        this.#inbox.arrived(message);
        return;
      case "WatchAnswer":
        this.#saw(state, message.logIndex);
        this.#watches.answered(message, this.#now);
        return;
      case "WatchRefused":
        this.#watches.failed(message, this.#now);
        return;
      case "WatchesCurrent":
        this.#watches.current();
        return;
      case "WorkRequest":
        this.#saw(state, message.logIndex);
        this.#jobArrived(state, message);
        return;
      case "EpochBegan":
        this.#seen = message.first;
        return;
      case "ClusterChanged":
        this.#route.clusterChanged(message);
        if (message.schema !== undefined) this.#schemaChanged(message.schema);
        return;
      case "SessionClosed":
        this.#closed(message);
        return;
      case "KeepAliveResponse":
        state.keepAlives.answerPings(message.timestamp, this.#now);
        this.#output.tally.keptAlive(state.keepAlives.roundTripMs(message.timestamp, this.#now));
        this.#gatewayJobs?.confirmed(state.keepAlives.answered(), this.#now);
        return;
      case "SessionCreated": // These are late answers to an earlier handshake.
      case "SessionContinued":
      case "SessionRejected":
      case "Batch": // Decoders refuse a batch inside a batch.
        return;
      default:
        // A new message compiles here only if it answers a plain flow.
        this.#flowCalls.answered(message);
    }
  }

  #commandAnswered(state: Connected, answer: ClientResponse): void {
    const { commitIndex } = answer;
    this.#saw(state, commitIndex);
    this.#jobs?.answering(commitIndex);
    const report = this.#gatewayJobs && this.#calls.reportOf(answer);
    const needsKeepAlive = report && this.#gatewayJobs?.reported(report, commitIndex, state.keepAlives.nextNumber);
    if (needsKeepAlive) this.#owesConfirmation = true;
    // With consistent watches, the result waits until they show the command's change.
    this.#calls.answered(answer, this.#now, this.#watches.holds());
    this.#search.served();
  }

  #jobArrived({ keepAlives }: Connected, request: WorkRequest): void {
    const storeId = storeIn(request.capability);
    // A server that sends notices names its store before the first job of each connection.
    if (storeId !== undefined) {
      this.#storeId = storeId;
      return;
    }
    if (this.#jobs !== undefined) {
      this.#jobs.arrived(request, this.#storeId, this.#now);
      return;
    }
    if (this.#gatewayJobs === undefined) {
      this.#output.add({ type: "startWork", request, storeId: this.#storeId });
      return;
    }
    // A timeout of 0 says that the attempt is over, which needs no confirmation.
    if (request.timeout !== 0) this.#owesConfirmation = true;
    // An attempt that began after this connection cannot have arrived over an earlier one.
    const isNew = request.logIndex > this.#welcomeIndex;
    this.#gatewayJobs.arrived({ request, isNew, storeId: this.#storeId }, keepAlives.nextNumber, this.#now);
  }

  /**
   * Records a log index that the client has seen. The server announces each epoch first, so a higher index belongs to
   * the newest epoch.
   */
  #saw({ version }: Connected, index = 0): void {
    const seen = this.#seen;
    if (seen !== undefined && index > seen.index && hasHistory(version)) this.#seen = { epoch: seen.epoch, index };
  }

  /** Whether a store lacks an entry that this client has seen. */
  #isBehind(history: History | undefined): boolean {
    return history !== undefined && this.#seen !== undefined && !hasReached(history, this.#seen);
  }

  /**
   * Repeats the handshake over the same connection, naming the entry that the server lacks. The server may just be a former
   * leader that does not know yet that it was replaced. The server can find that out, but the client cannot.
   */
  #showSeen(state: Connecting, version: ProtocolVersion): void {
    const handshake = this.#handshakes.next(this.#sessionId, true);
    if (handshake.type !== "ContinueSession") return;
    this.#state = { ...state, nonce: handshake.nonce };
    this.#output.speak(version);
    this.#output.send({ ...handshake, seen: this.#seen });
  }

  #handshake(state: Connecting, version: ProtocolVersion, message: ServerMessage): void {
    const { protocolVersionMax } = this.#options;
    if (version > protocolVersionMax) {
      this.#broken(`the server answered in version ${version}, this client speaks up to ${protocolVersionMax}`);
    } else if (message.type === "SessionClosed") {
      this.#route.answered();
      this.#closed(message);
    } else if (answersHandshake(message) && message.nonce === state.nonce) {
      this.#route.answered();
      if (message.type === "SessionRejected") this.#rejected(message);
      else if (this.#isBehind(message.history)) this.#showSeen(state, version);
      else this.#connected(state.member, version, message);
    }
  }

  #connected({ memberId }: Member, version: ProtocolVersion, answer: SessionCreated | SessionContinued): void {
    const continued = this.#sessionId !== undefined;
    // An answer of the wrong kind grants nothing, and the handshake times out.
    if (continued !== (answer.type === "SessionContinued")) return;
    const sessionId = answer.type === "SessionCreated" ? answer.sessionId : this.#sessionId;
    if (sessionId === undefined) return;
    const problem = this.#checkGrant(version, answer);
    if (problem !== undefined) {
      this.#refuseSession(version, problem);
      return;
    }
    // A leader without tenants, as during a rolling deploy, must not make the client forget its tenant.
    if (this.#identity?.tenant === undefined) this.#identity = answer.identity ?? this.#identity;
    this.#sessionId = sessionId;
    // An earlier client with the same token may have used request ids that the token still shows as free.
    if (continued && !this.#isGranted) this.#calls.skipTo(this.#options.firstFreeId?.(sessionId) ?? 0);
    if (!continued) this.#gatewayJobs?.renewed();
    this.#isGranted = true;
    this.#hasEndHandler = answer.hasEndHandler === true;
    if (this.#endBeforeGrant !== undefined) this.#calls.reportLoss(this.#endBeforeGrant, this.#hasEndHandler);
    this.#endBeforeGrant = undefined;
    this.#failedAttempts = 0;
    this.#welcomeIndex = answer.history?.index ?? 0;
    if (hasHistory(version) && answer.history !== undefined) this.#seen = positionOf(answer.history);
    this.#search.stop();
    const { sessionTimeout } = answer;
    // An older server cannot report the timeout that a newer one granted, so the earlier value stays valid.
    if (sessionTimeout > 0) this.#sessionTimeoutMs = sessionTimeout;
    this.#state = connected(version, this.#options, this.#sessionTimeoutMs, this.#now);
    this.#output.speak(version);
    const timeout = sessionTimeout === 0 ? {} : { sessionTimeoutMs: sessionTimeout };
    this.#output.report({ type: "connected", sessionId, memberId, continued, protocolVersion: version, ...timeout });
    this.#route.connected(answer.members, answer.leaderId);
    this.#inbox.connected();
    this.#calls.sendAll(this.#now);
    this.#watches.connected(version);
  }

  /** Compares a granted session with what this client needs, and notes the server's schema. Returns why it cannot be used. */
  #checkGrant(
    version: ProtocolVersion,
    { type, identity, schema }: SessionCreated | SessionContinued,
  ): SessionError | undefined {
    // Only a continued session can have sent commands before.
    const outcome = type === "SessionContinued" ? "unknown" : "not-applied";
    const isWorker = this.#jobs !== undefined;
    if (isWorker && !hasServices(version))
      return new SessionError("ERR_UNSUPPORTED", outcome, tooOldText("the option jobs", version));
    if (identity && this.#identity && isOtherCaller(identity, this.#identity))
      return new SessionError("ERR_UNAUTHORIZED", "unknown", OTHER_CALLER);
    this.#schemaChanged(schema);
    const mismatch = this.#fit.mismatchOfIncoming(isWorker ? this.#options.capabilities : {});
    return mismatch === undefined ? undefined : new SessionError("ERR_UNSUPPORTED", outcome, mismatch);
  }

  #schemaChanged(schema: ServiceSchema | undefined): void {
    const wasOutdated = this.#fit.isOutdated;
    this.#fit.server = schema;
    if (this.#fit.isOutdated !== wasOutdated) this.#output.add({ type: "outdated", isOutdated: !wasOutdated });
  }

  /**
   * Ends a client that cannot use the session that it was granted. The session is closed too, because jobs would
   * otherwise be assigned to it. A session with unreported attempts is left to expire, so that they count.
   */
  #refuseSession(version: ProtocolVersion, error: SessionError): void {
    this.#output.speak(version);
    if (!this.#jobs?.hasJobs) this.#output.send({ type: "CloseSession", reason: "ClientShutdown" });
    this.#end("sessionRejected", error);
  }

  #rejected({ reason, leaderId, members, retryAfter, detail, history }: SessionRejected): void {
    this.#route.learn(members);
    if (reason === "NotLeader") {
      this.#redirect(leaderId);
    } else if (reason === "SessionExpired" && this.#sessionId !== undefined) {
      this.#expired(this.#isBehind(history));
    } else if (reason === "Overloaded" || reason === "ClusterUnavailable") {
      const why = detail === undefined ? reason : `${reason}, ${visibleText(detail)}`;
      this.#retry(`the session was refused for now: ${why}`, retryAfter);
    } else if (reason === "Unauthorized" || this.#sessionId === undefined) {
      this.#end("sessionRejected", rejection(reason, this.#sessionId, detail));
    } else {
      // The session may still exist, and giving it up would leave the outcomes of its commands unknown.
      this.#retry(`the session was not continued: ${reason}`);
    }
  }

  #closed({ reason, leaderId }: SessionClosed): void {
    if (reason === "NotLeaderAnymore") this.#redirect(leaderId);
    else if (reason === "SessionExpired") this.#expired();
    else this.#retry(retryReasons[reason]);
  }

  #expired(isRestored = false): void {
    const sessionId = this.#sessionId;
    const why = isRestored ? `: ${RESTORED}` : "";
    const text = `session ${sessionId} has expired or was ended by the cluster${why}`;
    const error = new SessionError("ERR_SESSION_EXPIRED", "unknown", text);
    if (this.#options.renewSession !== true) {
      this.#end("sessionExpired", error);
      return;
    }
    if (sessionId !== undefined) this.#renew(sessionId, error);
    // The pause keeps a client from creating sessions in a tight loop if the cluster ends each one at once.
    this.#retry(`the session has ended${why}`, 0, true);
  }

  /** Forgets the session that has ended, so that the next handshake asks for a new one. */
  #renew(sessionId: SessionId, error: SessionError): void {
    this.#jobs?.end(error);
    if (this.#isGranted) this.#calls.reportLoss(error, this.#hasEndHandler);
    else this.#endBeforeGrant = error;
    this.#calls.renew(error);
    this.#sessionId = undefined;
    this.#resumed = undefined;
    this.#seen = undefined;
    this.#storeId = undefined;
    this.#isGranted = false;
    this.#sessionTimeoutMs = this.#options.sessionTimeoutMs ?? 0;
    this.#handshakes = new ClientHandshakes(this.#options);
    this.#inbox = new ServerRequestInbox(false, this.#output, this.#limits);
    this.#output.report({ type: "sessionRenewing", sessionId });
  }

  // ---------------------------------------------------------------- connections

  #dial(): void {
    const member = this.#route.take(this.#now);
    const handshake = this.#handshakes.next(this.#sessionId, this.#seen !== undefined);
    const at = this.#now + this.#options.connectionTimeoutMs;
    this.#state = { name: "connecting", member, nonce: handshake.nonce, at };
    this.#output.report({ type: "connecting", ...member });
    this.#output.dial(member);
    this.#output.send(handshake);
  }

  /** Follows a leader hint at once, unless the hints form a loop. */
  #redirect(leaderId: MemberId | undefined): void {
    const problem = this.#route.redirect(leaderId, this.#now);
    if (problem !== undefined) {
      this.#retry(problem);
      return;
    }
    this.#hangUp();
    this.#dial();
  }

  /**
   * Fails the call or the watch of a message that could not be encoded. Any other message has no caller to tell, and
   * would fail again on the next connection, so the client ends with the reason.
   */
  #unsent(message: ClientMessage, problem: string): void {
    switch (message.type) {
      case "ClientRequest":
      case "FinishWork":
      case "TakeWork":
      case "Query":
        this.#calls.unsent(message, problem);
        return;
      case "Watch":
        this.#watches.unsent(message.watchId, problem);
        return;
      default:
        if (this.#flowCalls.unsent(message, problem)) return;
        if (this.#state.name !== "closing" && this.#state.name !== "over")
          this.#end("sessionRejected", new SessionError("ERR_UNSUPPORTED", "unknown", problem));
    }
  }

  #lost(reason: string): void {
    if (this.#state.name === "closing") this.#finishClosing();
    else if (this.#state.name === "connecting" || this.#state.name === "connected") this.#broken(reason);
  }

  #refused(reason: string): void {
    if (this.#state.name !== "connecting" && this.#state.name !== "connected") this.#lost(reason);
    else this.#end("sessionRejected", rejection("Unauthorized", this.#sessionId, reason));
  }

  /** Handles a member that cannot be reached, or that sends invalid messages. */
  #broken(reason: string): void {
    this.#route.failed(this.#now);
    this.#retry(reason);
  }

  /**
   * Closes the connection and tries again after a delay, which is at least as long as the server asks. `isLeader`: the member
   * has answered as the leader, so the client stays with it. Gives up if this was the last attempt that `retry` allows.
   */
  #retry(reason: string, retryAfterMs = 0, isLeader = false): void {
    // After a lost connection the client tries the same member first, because it is usually back at once.
    if (this.#state.name === "connecting" && !isLeader) {
      this.#route.advance();
      this.#failedAttempts += 1;
    }
    if (this.#failedAttempts === this.#options.retry?.options.attemptsMax) {
      this.#route.restart();
      this.#disconnect(`attemptsMax is reached; last: ${reason}`);
      return;
    }
    this.#hangUp(reason);
    const calledMs = this.#calls.size > 0 ? this.#now - this.#calledAt : Infinity;
    // A worker retries quickly, because after an outage the cluster waits only briefly for the worker, and assigns new jobs
    // to it meanwhile.
    const waitedMs = this.#jobs === undefined ? calledMs : 0;
    // Without a session nothing can expire, so a client's own `backoffMaxMs` may be as long as it likes.
    const isUnbounded = this.#options.retry !== undefined && this.#sessionId === undefined;
    const ownMaxMs = isUnbounded ? Infinity : signOfLifeMs(this.#sessionTimeoutMs);
    const { delayMs, shortenedMs } = this.#route.delays(retryAfterMs, ownMaxMs, waitedMs);
    this.#state = { name: "waiting", at: this.#now + delayMs, soonestAt: this.#now + shortenedMs };
    this.#output.report({ type: "disconnected", reason, retryInMs: delayMs });
  }

  #hangUp(reason?: string): void {
    this.#search.stop();
    this.#output.hangUp();
    this.#calls.hold(reason);
    this.#watches.hold(reason);
    this.#gatewayJobs?.disconnected();
  }

  // ---------------------------------------------------------------- time

  #deadline(): void {
    this.#calls.deadline(this.#now);
    const state = this.#state;
    if (state.name === "closing" && state.at <= this.#now) this.#finishClosing();
    if (state.name === "closing" || state.name === "over") return;
    this.#inbox.deadline(this.#now);
    this.#flowCalls.deadline(this.#now);
    this.#watches.deadline(this.#now);
    this.#jobs?.deadline(this.#now);
    // A keep-alive tells a slow leader, which answers it, from a dead one.
    const wantsProbe = this.#search.deadline(this.#now, this.#calls.payloadBytes);
    if (wantsProbe && state.name === "connected") {
      this.#output.send({ type: "KeepAlive", timestamp: state.keepAlives.probe(this.#now) });
    }
    if ((stateDeadline(state) ?? Infinity) > this.#now) return;
    switch (state.name) {
      case "waiting":
        this.#dial();
        return;
      case "connecting":
        this.#broken(`${state.member.memberId} did not answer within ${this.#options.connectionTimeoutMs} ms`);
        return;
      case "connected":
        this.#keepAlive(state);
        return;
      case "idle":
        return;
    }
  }

  #keepAlive({ keepAlives }: Connected): void {
    if (keepAlives.isSilent(this.#now)) {
      this.#broken(`the server did not answer a keep-alive within ${this.#options.connectionTimeoutMs} ms`);
      return;
    }
    const timestamp = keepAlives.take(this.#now);
    if (timestamp !== undefined) this.#output.send({ type: "KeepAlive", timestamp });
  }

  // ---------------------------------------------------------------- ends

  /** Fails every waiting call, because the cluster ended or refused the session. */
  #end(type: "sessionExpired" | "sessionRejected", error: SessionError): void {
    this.#jobs?.end(error);
    this.#calls.end(error);
    this.#watches.end(error);
    this.#finish({ type, error });
  }

  #finish(status: ClientStatus): void {
    this.#hangUp();
    this.#state = { name: "over" };
    this.#output.report(status);
  }
}

type NetworkEvent = Extract<
  ClientEvent,
  { readonly type: "received" | "unsent" | "tooLong" | "progressed" | "asked" | "connectionLost" | "connectionRefused" }
>;

const RESTORED = "its store was restored from an older copy or replaced, and may lack commands that were answered";
const OTHER_CALLER = "the client has become another user, or is in another tenant: connect again";
