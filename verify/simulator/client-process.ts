import { encodeClientMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { CreateSession, ServerMessage, ServerRequest } from "../../generated/protocol/messages.ts";
import { limits } from "../../runtime/limits.ts";
import { Call } from "../../runtime/protocol/client/call.ts";
import type {
  ClientEffect,
  ClientEvent,
  ClientSessionOptions,
  ClientStatus,
} from "../../runtime/protocol/client/client-events.ts";
import { ClientSession } from "../../runtime/protocol/client/client-session.ts";
import type { ClientIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import type { RequestError, SessionError } from "../../runtime/protocol/shared/errors.ts";
import { copyIn, copyOut } from "../../runtime/protocol/shared/own-bytes.ts";
import { type RegisterCommand, readNumber, writeCommand } from "./application.ts";
import type { Checks, OpenCall } from "./checks.ts";
import type { SkewedClock } from "./clock.ts";
import type { Oracle } from "./oracle.ts";
import { Promptness } from "./promptness.ts";
import { RetryAfterChecks } from "./retry-after-checks.ts";
import { SessionProcess } from "./session-process.ts";
import { check } from "./violation.ts";
import type { World } from "./world.ts";

/** The state with which a restarted process continues. */
type SavedSession = NonNullable<ClientSessionOptions["resumed"]>;

/** What the clients of registers need from their world. */
export interface RegisterClientWorld extends World {
  readonly checks: Checks;
  readonly oracle: Oracle;
  readonly hasTwins: boolean;
  /** For each call of a twin, by its number: which twin has made it. */
  readonly twinCalls: Map<number, number>;
  acknowledged(sessionId: string): number;
  acknowledge(sessionId: string, requestId: number): void;
}

/**
 * A client of the simulated cluster: the real session core with a small application that makes calls and takes server
 * requests. The process can crash and restart, with its stored session or with a new one.
 */
export class ClientProcess extends SessionProcess {
  declare readonly world: RegisterClientWorld;
  /** The handshake that requested the newest session. */
  creation: CreateSession | undefined;
  readonly open: Map<number, OpenCall> = new Map();
  /** The remaining calls before the world ends; undefined while calls are random. */
  #lastCalls: Pick<RegisterCommand, "verb" | "key">[] | undefined;
  readonly #savesSession: boolean;
  readonly #renewsSession: boolean;
  #saved: SavedSession | undefined;
  /** The token before the newest one. */
  #savedBefore: SavedSession | undefined;
  /**
   * Names this process if it is a twin: one that has an outdated token and knows nothing of the request ids of the process
   * before it. So it uses them again, while that one's commands may still be on their way.
   */
  #twin: number | undefined;
  #lastSentId = 0;
  /** Whether the application waits for its session before it makes calls. */
  #awaitsSession = false;
  /** For each command, by request id: the session in which it was sent. A server's refusal removes the entry. */
  readonly #sentIn = new Map<number, string | undefined>();
  #promptness!: Promptness;
  #isResumed = false;
  #isWatching = false;
  /** Ids of server requests that were delivered but not taken, and of those taken but not acknowledged. */
  #untaken: number[] = [];
  #unacknowledged: number[] = [];
  #deliveredId: number | undefined;
  readonly #retryAfter: RetryAfterChecks;
  readonly #buffer = new Uint8Array(6);

  constructor(
    world: RegisterClientWorld,
    name: string,
    versionMax: ProtocolVersion,
    identity: ClientIdentity,
    clock: SkewedClock,
  ) {
    super(world, name, versionMax, identity, clock);
    this.#retryAfter = new RetryAfterChecks(name);
    this.#savesSession = world.random.happens(0.4);
    this.#renewsSession = world.random.happens(0.4);
    this.#boot(undefined);
  }

  /** Whether the client has no pending calls or other work. */
  get isSettled(): boolean {
    return this.isUp && this.#lastCalls?.length === 0 && this.open.size === 0;
  }

  /** Whether the session is alive, and the log shows that the application has received all server requests. */
  get hasTakenAll(): boolean {
    const fate = this.world.oracle.sessions.get(this.sessionId ?? "");
    if (fate === undefined || fate.endReason !== undefined) return false;
    return fate.acknowledgedId === fate.serverRequests.length;
  }

  // ---------------------------------------------------------------- the life of the process

  override crash(): void {
    super.crash();
    for (const call of this.open.values()) this.world.checks.forgotten(call);
    this.open.clear();
  }

  restart(): void {
    this.startIncarnation();
    // Sometimes restarts with the previous token, like a program that makes a second client with a token which the
    // first client has replaced. Like every caller of the real `connect`, it makes no call before it has the session.
    const isOfSession = this.#saved !== undefined && this.#savedBefore?.sessionId === this.#saved.sessionId;
    this.#awaitsSession = isOfSession && this.world.random.happens(0.5);
    if (this.#awaitsSession) this.world.count("old token");
    this.#twin = undefined;
    this.#boot(this.#awaitsSession ? this.#savedBefore : this.#saved);
  }

  /** Replaces the process at once by a twin, whose token ends shortly before the newest request ids. */
  #becomeTwin(saved: SavedSession): void {
    const { random } = this.world;
    const nextRequestId = Math.max(1, this.#lastSentId - random.below(4));
    this.world.count("twin");
    this.crash();
    this.startIncarnation();
    this.#twin = this.world.newId();
    this.#awaitsSession = true;
    this.#boot({ ...saved, nextRequestId });
    // A twin may never get an answer, so the last calls need another process.
    this.#fromOutside(random.around(1_500), () => {
      this.crash();
      this.world.after(random.around(50), () => this.world.revive(this));
    });
  }

  /** Like `after`, for a crash. A pause must not queue it, because the timers behind it would still run. */
  #fromOutside(delayMs: number, run: () => void): void {
    const { incarnation } = this;
    this.world.after(delayMs, () => {
      if (this.incarnation === incarnation && this.isUp) run();
    });
  }

  /** The application ends the session, and later begins another one. */
  close(): void {
    this.#saved = undefined;
    this.step({ type: "close" });
  }

  /** The application disconnects for a while. */
  pauseConnection(): void {
    if (this.core.state === "over" || this.core.state === "closing") return;
    this.step({ type: "disconnect" });
    this.after(this.world.random.around(1_000), () => {
      this.#retryAfter.begin();
      this.step({ type: "connect" });
    });
  }

  abortOne(): boolean {
    if (this.open.size === 0) return false;
    this.step({ type: "abort", call: this.world.random.pick([...this.open.values()]).asked, cause: undefined });
    return true;
  }

  /** After the faults, makes one more call of each kind, which must succeed. */
  finish(): void {
    const { keys } = this.world.profile;
    this.#lastCalls = Array.from({ length: keys }, (_, key) => ({ verb: "read", key }) as const);
    this.#lastCalls.unshift({ verb: "swap", key: 0 });
    this.#nextLastCall();
  }

  #boot(resumed: SavedSession | undefined): void {
    const { profile, random } = this.world;
    const isOldAround = this.versionMax === 1 || profile.memberVersions.includes(1);
    this.world.note(() => `${this.name} starts${resumed === undefined ? "" : ` with ${resumed.sessionId}`}`);
    // One address is enough from version 2 on, because the client learns the other members. That fails if it asks for a
    // session that no member knows any more, so a client that saves its session gets all addresses.
    const knowsAll = isOldAround || this.#savesSession || random.happens(0.5);
    const members = knowsAll ? this.world.addresses : this.world.addresses.slice(0, 1);
    this.#sentIn.clear();
    this.#promptness = new Promptness(this.name, members.length > 1);
    this.core = new ClientSession({
      members,
      capabilities: { a: "1" },
      protocolVersionMax: this.versionMax,
      sessionTimeoutMs: profile.askedSessionTimeoutMs,
      // Version 1 does not report the length of the lease.
      keepAliveIntervalMs: isOldAround ? profile.serverSessionTimeoutMs / 3 : undefined,
      connectionTimeoutMs: profile.connectionTimeoutMs,
      resendAfterMs: profile.resendAfterMs,
      epochOffsetMs: 0,
      random: random.next,
      newNonce: () => BigInt(this.world.newId()),
      isAddress: () => true,
      resumed,
      savesSession: this.#savesSession,
      firstFreeId: () => (this.#twin === undefined ? (this.#saved?.nextRequestId ?? 1) : 1),
      renewSession: this.#renewsSession,
      asksForLeader: true,
    });
    this.#retryAfter.begin();
    this.#beginSession(resumed);
    this.after(random.around(20), () => {
      this.step({ type: "connect" });
      if (!this.#awaitsSession) this.#act();
    });
  }

  #beginSession(resumed: SavedSession | undefined): void {
    this.#isResumed = resumed !== undefined;
    this.#isWatching = resumed !== undefined;
    this.#untaken = [];
    this.#unacknowledged = [];
    this.#deliveredId = resumed === undefined ? 0 : undefined;
  }

  // ---------------------------------------------------------------- the application

  /** Makes some calls, and repeats this after a while. */
  #act(): void {
    const { random, profile } = this.world;
    if (this.#lastCalls !== undefined) {
      this.#nextLastCall();
      return;
    }
    const burst = 1 + random.below(profile.burstMax);
    for (let count = 0; count < burst; count++)
      this.#call(this.#drawCall(), random.between(50, profile.requestTimeoutMaxMs));
    this.after(random.around(profile.thinkMs), () => this.#act());
    const mayHaveTwin = this.world.hasTwins && this.#savesSession && this.world.oracle.hasFingerprints;
    if (!mayHaveTwin || !random.happens(0.05)) return;
    // The delay lets some of these commands reach the log, or get their answers.
    this.#fromOutside(random.around(profile.frameDelayMs + profile.commitMs), () => {
      const saved = this.#saved;
      const isConnected = this.core.state === "connected" && saved?.sessionId === this.sessionId;
      if (saved !== undefined && isConnected && !this.world.isCalm) this.#becomeTwin(saved);
    });
  }

  #drawCall(): Pick<RegisterCommand, "verb" | "key"> {
    const { random, profile } = this.world;
    const key = random.below(profile.keys);
    if (!this.#isWatching && random.happens(0.3)) {
      this.#isWatching = true;
      return { verb: "watch", key };
    }
    if (random.happens(profile.refusedShare)) return { verb: "refuse", key };
    return { verb: random.happens(profile.readShare) ? "read" : "swap", key };
  }

  #nextLastCall(): void {
    const isReady = this.isUp && !this.#awaitsSession && this.#twin === undefined;
    const next = isReady && this.open.size === 0 ? this.#lastCalls?.[0] : undefined;
    if (next !== undefined) this.#call(next, LAST_CALL_TIMEOUT_MS);
  }

  #call({ verb, key }: Pick<RegisterCommand, "verb" | "key">, timeoutMs: number): void {
    const { state } = this.core;
    if (state === "over" || state === "closing") return;
    const callId = this.world.newId();
    const command = { verb, key, number: callId };
    const calledAt = this.world.newOrder();
    this.world.operations += 1;
    this.world.note(() => `${this.name} calls ${verb} ${key}, number ${callId}`);
    const type = verb === "read" || (verb === "refuse" && this.world.random.happens(0.3)) ? "query" : "submit";
    // The application reuses one buffer for all of its calls. This shell copies it, as the real shell does.
    writeCommand(command, this.#buffer);
    const asked = new Call(type, callId, copyIn(this.#buffer), timeoutMs);
    if (this.#twin !== undefined) this.world.twinCalls.set(callId, this.#twin);
    this.open.set(callId, { ...command, calledAt, asked, isOfTwin: this.#twin !== undefined });
    this.step(asked);
    check(this.open.size <= limits.requestsInFlightMax, "bounded memory", () => {
      return `${this.name} has ${this.open.size} calls under way, the limit is ${limits.requestsInFlightMax}`;
    });
  }

  #resolved({ callId }: Call, kept: Uint8Array): void {
    const call = this.#take(callId);
    // The application transfers every result to another thread.
    const given = copyOut(kept);
    const result = structuredClone(given, { transfer: [given.buffer as ArrayBuffer] });
    this.world.note(() => `${this.name} has the result of ${callId}: ${readNumber(result)}`);
    this.world.checks.resolved(call, readNumber(result));
    if (this.#lastCalls === undefined) return;
    if (call.calledAt > this.world.calmSince) this.#lastCalls.shift();
    this.after(0, () => this.#nextLastCall());
  }

  #rejected({ callId }: Call, error: RequestError | SessionError): void {
    const call = this.#take(callId);
    this.world.note(() => `${this.name} has no result of ${callId}: ${error.code}, ${error.outcome}`);
    this.world.checks.rejected(call, error);
    if (this.#lastCalls === undefined) return;
    const isLast = call.calledAt > this.world.calmSince;
    check(!isLast || error.code !== "ERR_TIMEOUT", "quiescence", () => {
      return `${this.name} has no answer to ${call.verb} ${call.key}, number ${callId}, although nothing is wrong`;
    });
    if (isLast && error.code === "ERR_RESPONSE_EVICTED") this.#lastCalls.shift();
    this.after(1, () => this.#nextLastCall());
  }

  #take(callId: number): OpenCall {
    const call = this.open.get(callId);
    check(call !== undefined, "honest outcome", () => `call ${callId} of ${this.name} came to an end twice`);
    this.open.delete(callId);
    return call;
  }

  #delivered({ requestId, payload }: ServerRequest): void {
    const { sessionId } = this;
    const sent = this.world.oracle.sessions.get(sessionId ?? "")?.serverRequests[requestId - 1];
    check(sent === readNumber(payload), "server requests", () => {
      return `${this.name} is given ${readNumber(payload)} as server request ${requestId}, the log says ${sent}`;
    });
    // A process that continues a session gets the server requests that the previous one did not acknowledge, and no
    // others.
    const expected = this.#deliveredId ?? 0;
    const skipped = this.#isResumed ? Math.max(expected, this.world.acknowledged(sessionId ?? "")) : expected;
    const isNext = this.#deliveredId === undefined || requestId > expected ? requestId <= skipped + 1 : false;
    check(
      isNext,
      "server requests",
      () => `${this.name} is given server request ${requestId} after ${expected}, and has acknowledged ${skipped}`,
    );
    this.#deliveredId = requestId;
    this.#untaken.push(requestId);
    this.world.serverRequests += 1;
    check(this.#untaken.length <= limits.serverRequestsBufferedMax, "bounded memory", () => {
      return `${this.name} has ${this.#untaken.length} server requests waiting, the limit is ${limits.serverRequestsBufferedMax}`;
    });
    this.after(this.world.random.around(this.world.profile.acknowledgesLate ? 30 : 2), () => this.#takeOne());
  }

  #takeOne(): void {
    const requestId = this.#untaken.shift();
    if (requestId === undefined) return;
    this.step({ type: "taken" });
    this.#unacknowledged.push(requestId);
    const isLate = this.world.profile.acknowledgesLate && this.world.random.happens(0.7);
    if (!isLate || this.#untaken.length === 0) this.#acknowledge();
  }

  #acknowledge(): void {
    const requestId = this.#unacknowledged.at(-1);
    this.#unacknowledged = [];
    if (requestId === undefined || this.sessionId === undefined) return;
    this.world.acknowledge(this.sessionId, requestId);
    this.step({ type: "acknowledge", requestId });
  }

  // ---------------------------------------------------------------- what the core wants

  protected heard(message: ServerMessage): void {
    this.#retryAfter.heard(message, this.nowMs);
    this.world.checks.heard(this, message);
    for (const item of message.type === "Batch" ? message.items : [message]) {
      if (item.type === "RequestError" && item.reason.type !== "SessionExpired") this.#sentIn.delete(item.requestId);
    }
  }

  protected step(event: ClientEvent): void {
    this.world.steps += 1;
    const core = this.core;
    const { nowMs: now } = this;
    const before = core.state;
    const effects = this.stepCore(event, now);
    const step = {
      event,
      effects,
      before,
      after: core.state,
      hasCalls: this.open.size > effects.filter(({ type }) => type === "resolve" || type === "reject").length,
      now,
    };
    const stoodStill = (sinceMs: number) => this.awakeSinceMs(Number.MIN_VALUE, sinceMs) !== undefined;
    this.#promptness.stepped(step, this.#retryAfter.noHandshakeBeforeMs, stoodStill);
    for (const effect of effects) this.#perform(effect);
    if (core !== this.core) return;
    this.arm();
    if (core.state === "over" && this.isUp) this.#over();
  }

  #over(): void {
    check(
      this.open.size === 0,
      "quiescence",
      () => `${this.name} is over and leaves ${this.open.size} calls without an end`,
    );
    this.isUp = false;
    this.#saved = undefined;
    this.world.after(this.world.random.around(100), () => this.world.revive(this));
  }

  #perform(effect: ClientEffect): void {
    switch (effect.type) {
      case "dial":
        this.#retryAfter.dials(this.nowMs);
        this.handleConnections(effect);
        return;
      case "send":
        this.#send(effect);
        return;
      case "resolve":
        this.#resolved(effect.call, effect.result);
        return;
      case "reject":
        this.#rejected(effect.call, effect.error);
        return;
      case "deliver":
        this.#delivered(effect.request);
        return;
      case "save":
        this.#save(effect.session);
        return;
      case "report":
        this.#reported(effect.status);
        return;
      default:
        this.handleConnections(effect);
    }
  }

  #reported(status: ClientStatus): void {
    this.world.note(() => `${this.name}: ${JSON.stringify(status)}`);
    const isRestored = "error" in status && status.error.message.includes("restored");
    check(!isRestored, "session kept", () => `${this.name} is told of a restore, and there was none`);
    if (status.type === "sessionExpired") this.world.checks.expired(this, this.sessionId);
    if (status.type === "sessionRenewing") {
      this.world.checks.expired(this, status.sessionId);
      this.world.count("session renewed");
      this.#beginSession(undefined);
    }
    if (status.type === "connected" && this.#awaitsSession) {
      this.#awaitsSession = false;
      this.after(0, () => this.#act());
    }
  }

  #save(session: SavedSession): void {
    const { random, isCalm } = this.world;
    this.after(random.around(5), () => {
      if (!isCalm && random.happens(0.1)) {
        this.step({ type: "saveFailed", reason: "the disk is full" });
        return;
      }
      // A twin has a file of its own, but the next regular process must begin above its ids too.
      const isLower =
        session.sessionId === this.#saved?.sessionId && session.nextRequestId <= this.#saved.nextRequestId;
      if (this.#twin === undefined || !isLower) {
        this.#savedBefore = this.#saved;
        this.#saved = session;
      }
      this.step({ type: "saved" });
    });
  }

  #send({ version, message }: ClientEffect & { type: "send" }): void {
    const { link } = this;
    if (link === undefined) return;
    check(link.answeredIn.has(version), "versions", () => {
      return `${this.name} sends version ${version} to ${link.member.memberId}, which has not answered in it`;
    });
    this.#retryAfter.sends(message, this.nowMs);
    for (const item of message.type === "Batch" ? message.items : [message]) {
      if (item.type !== "ClientRequest") continue;
      const before = this.#sentIn.get(item.requestId) ?? this.sessionId;
      check(before === this.sessionId, "exactly once", () => {
        return `${this.name} sends command ${item.requestId} in ${this.sessionId}, and ${before} may have applied it`;
      });
      this.#sentIn.set(item.requestId, this.sessionId);
      this.#lastSentId = item.requestId;
    }
    if (message.type === "CreateSession") this.creation = message;
    link.sendUp(encodeClientMessage(message, version));
  }
}

/** Longer than every remaining delay after the faults: backoffs, leases, silent connections. */
const LAST_CALL_TIMEOUT_MS = 200_000;
