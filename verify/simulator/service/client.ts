import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import { encodeClientMessage } from "../../../generated/protocol/codec.ts";
import type { ClientMessage, ServerMessage, WorkOutcome, WorkRequest } from "../../../generated/protocol/messages.ts";
import { Call, type CallExtras } from "../../../runtime/protocol/client/call.ts";
import type {
  ClientEffect,
  ClientEvent,
  ClientSessionOptions,
  JobEnded,
} from "../../../runtime/protocol/client/client-events.ts";
import { ClientSession } from "../../../runtime/protocol/client/client-session.ts";
import { GatewayJobs } from "../../../runtime/protocol/client/gateway-jobs.ts";
import { keysOf, recallNotice } from "../../../runtime/protocol/shared/job-notices.ts";
import type { SkewedClock } from "../clock.ts";
import { SessionProcess } from "../session-process.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";
import type { CallChecks, OpenCall } from "./calls.ts";
import {
  decodeWorkMessage,
  encodeCommandMessage,
  encodeQueryMessage,
  encodeWorkResultMessage,
} from "./generated/codec.ts";
import type { Change } from "./generated/messages.ts";
import type { ServiceOracle } from "./oracle.ts";
import type { Requests } from "./requests.ts";
import { GroupChecks } from "./watch-group.ts";
import { Watcher } from "./watcher.ts";

/** Every client makes calls and watches. A worker also has handlers, and a gateway acts for callers and takes jobs. */
export type Role = "caller" | "worker" | "gateway";

/** What a client needs from `ServiceWorld`, which explains each member. */
interface ClientWorld extends World {
  readonly clients: readonly ServiceClient[];
  readonly oracle: ServiceOracle;
  readonly calls: CallChecks;
  readonly requests: Requests;
  readonly workersSaveSessions?: boolean;
  readonly groupsWatches?: boolean;
  started?(workId: number, workKey: string | undefined): void;
  protocolVersion(): ProtocolVersion;
  kill(worker: ServiceClient): void;
}

/** A client of the depot: the real core of a session, with a random application. */
export class ServiceClient extends SessionProcess {
  declare readonly world: ClientWorld;
  readonly role: Role;
  readonly watchers: Map<number, Watcher> = new Map();
  readonly #open = new Map<Call, OpenCall>();
  readonly #running = new Set<WorkRequest>();
  readonly #ends = new WeakMap<WorkRequest, { readonly atMs: number; readonly event: JobEnded }>();
  /** The attempts that a gateway has passed on. */
  readonly #taken = new Set<string>();
  readonly #renews: boolean;
  #group: GroupChecks | undefined;
  #jobsMax: number | undefined;
  /** The session that the next process continues. */
  #saved: ClientSessionOptions["resumed"];

  constructor(world: ClientWorld, name: string, role: Role, publicKey: string | undefined, clock: SkewedClock) {
    super(world, name, world.protocolVersion(), { address: "10.0.0.1", publicKey }, clock);
    this.role = role;
    this.#renews = world.random.happens(0.7);
    this.#boot();
  }

  get isSettled(): boolean {
    return this.isUp && this.core.state === "connected" && this.#open.size === 0;
  }

  /** The application makes no more calls by itself once the world is calm. */
  finish(): void {}

  restart(): void {
    this.startIncarnation();
    this.#boot();
  }

  close(): void {
    this.step({ type: this.world.random.oneOf("close", "drain") });
  }

  pauseConnection(): void {
    this.step({ type: "disconnect" });
    this.after(this.world.random.around(1_000), () => this.step({ type: "connect" }));
  }

  abortOne(): boolean {
    const call = this.world.random.pickIfAny([...this.#open.keys()]);
    if (call !== undefined) this.step({ type: "abort", call, cause: undefined });
    return call !== undefined;
  }

  /** Submits the command that `draw` makes for the owner. */
  submit(draw: (owner: string) => Change, timeoutMs: number): void {
    const { caller, owner } = this.#drawAsker();
    const command = draw(owner);
    const call = this.#newCall("submit", encodeCommandMessage(command, 1), timeoutMs);
    const idempotencyKey = command.key || undefined;
    if ((idempotencyKey ?? caller) !== undefined) call.extras = { idempotencyKey, caller };
    this.world.note(() => `${this.name} submits ${call.callId}: ${JSON.stringify(command)}`);
    this.#open.set(call, { call, sessionIds: new Set() });
    this.step(call);
  }

  // ---------------------------------------------------------------- the application

  #boot(): void {
    const { profile, random } = this.world;
    if (this.#saved === undefined) this.#jobsMax = this.role === "worker" ? random.oneOf(1, 2, 8) : undefined;
    for (const all of [this.watchers, this.#open, this.#running, this.#taken]) all.clear();
    const consistentWatches = this.world.groupsWatches === true && this.role !== "gateway";
    this.#group = consistentWatches ? new GroupChecks(this.world, this.name, this.watchers) : undefined;
    this.core = new ClientSession({
      consistentWatches,
      members: this.world.addresses,
      capabilities: this.role === "worker" ? { Job: "1", Chore: "1" } : { [this.role]: "1" },
      protocolVersionMax: this.versionMax,
      sessionTimeoutMs: profile.askedSessionTimeoutMs,
      keepAliveIntervalMs: undefined,
      connectionTimeoutMs: profile.connectionTimeoutMs,
      resendAfterMs: profile.resendAfterMs,
      epochOffsetMs: 0,
      random: random.next,
      newNonce: () => BigInt(this.world.newId()),
      isAddress: () => true,
      renewSession: this.#renews,
      resumed: this.#saved,
      savesSession: this.role === "worker" && this.world.workersSaveSessions === true,
      asksForLeader: true,
      jobsMax: this.#jobsMax,
      takesNotices: this.role === "gateway",
      gatewayJobs: this.role === "gateway" ? (start) => new GatewayJobs(start) : undefined,
    });
    this.after(random.around(20), () => {
      this.step({ type: "connect" });
      this.#act();
    });
  }

  #act(): void {
    const { random, profile, requests, isCalm } = this.world;
    if (isCalm) return;
    for (let count = 1 + random.below(profile.burstMax); count > 0; count--) {
      const timeoutMs = random.between(50, profile.requestTimeoutMaxMs);
      if (random.happens(0.15)) this.#query(timeoutMs);
      else this.submit((owner) => requests.command(owner), timeoutMs);
    }
    if (this.watchers.size < (this.#group ? 2 : 1) * WATCHES_MAX) this.#watch();
    else if (random.happens(0.2)) this.#unwatch(random.pick([...this.watchers.keys()]));
    if (this.role === "gateway") this.#request({ type: "TakeWork", capability: "Job", count: random.below(3) });
    this.after(random.around(profile.thinkMs), () => this.#act());
  }

  /**
   * A gateway's callers are named like the keys of other clients, so they share those clients' idempotency keys and
   * rows.
   */
  #drawAsker(): { readonly caller: string | undefined; readonly owner: string } {
    const caller = this.role === "gateway" ? this.world.random.oneOf(undefined, "", "a", "b") : undefined;
    return { caller, owner: caller ?? this.identity.publicKey ?? "" };
  }

  #newCall(type: Call["type"], payload: Uint8Array, timeoutMs: number): Call {
    this.world.operations += 1;
    return new Call(type, this.world.newId(), payload, timeoutMs);
  }

  #query(timeoutMs: number): void {
    const { caller, owner } = this.#drawAsker();
    const message = this.world.requests.query();
    const call = this.#newCall("query", encodeQueryMessage(message, 1), timeoutMs);
    if (caller !== undefined) call.extras = { caller };
    const query = { message, owner, indexMin: this.world.consensus.committedIndex };
    this.#open.set(call, { call, query, sessionIds: new Set() });
    this.step(call);
  }

  #watch(): void {
    const { caller, owner } = this.#drawAsker();
    const query = this.world.requests.query();
    const watchId = this.world.newId();
    this.watchers.set(watchId, new Watcher(this.world.oracle, `watch ${watchId} of ${this.name}`, query, owner));
    const isSubscription = this.#group !== undefined;
    this.step({ type: "watch", watchId, payload: encodeQueryMessage(query, 1), caller, isSubscription });
    if (!isSubscription) this.#read(watchId);
  }

  #read(watchId: number): void {
    const watcher = this.watchers.get(watchId);
    if (watcher === undefined) return;
    watcher.isWaiting = true;
    this.step({ type: "nextAnswer", watchId });
  }

  #unwatch(watchId: number): void {
    this.watchers.delete(watchId);
    this.step({ type: "unwatch", watchId });
  }

  /** Sends a gateway's request about jobs, and ignores the answer. */
  #request(request: CallExtras["request"]): void {
    const call = new Call("submit", this.world.newId(), new Uint8Array(0), this.world.profile.requestTimeoutMaxMs);
    call.extras = { request, caller: request?.type === "FinishWork" ? "a" : undefined };
    this.step(call);
  }

  #startWork(request: WorkRequest, workKey: string | undefined): void {
    const { random, clients } = this.world;
    const { workId, attempt, payload } = request;
    // A gateway is also told about attempts that ended before they were sent.
    if (request.timeout === 0) return;
    if (request.capability === recallNotice) {
      const isBegun = this.#taken.has(`${workId} ${attempt}`);
      if (!isBegun)
        this.after(0, () => this.#request({ type: "FinishWork", workId, attempt, outcome: { type: "Returned" } }));
      return;
    }
    if (this.role === "gateway") this.#taken.add(`${workId} ${attempt}`);
    const { behaviour } = decodeWorkMessage(payload).message;
    this.world.note(() => `${this.name} starts attempt ${attempt} at job ${workId}: ${behaviour}`);
    const result = encodeWorkResultMessage({ type: "JobDone", attempt }, 1);
    const fails = behaviour === "Flaky" && random.happens(0.6);
    const outcome: WorkOutcome = fails ? { type: "Failed", problem: "flaky" } : { type: "Done", result };
    const ends = behaviour !== "Hangs" && behaviour !== "Kills";
    const durationMs = random.around(random.oneOf(5, 300));
    if (this.role === "gateway") {
      const other = random.pick(clients.filter(({ role }) => role === "gateway"));
      const given = random.happens(0.2) ? ({ type: "Returned" } as const) : outcome;
      if (!ends || given.type !== "Returned") this.world.started?.(workId, workKey);
      if (ends) other.after(durationMs, () => other.#request({ type: "FinishWork", workId, attempt, outcome: given }));
      return;
    }
    const isRepeated = [...this.#running].some((other) => other.workId === workId);
    check(!isRepeated && this.#running.size < (this.#jobsMax ?? 0), "worker's limit", () => {
      return `${this.name} starts job ${workId} beside ${[...this.#running].map((other) => other.workId)}`;
    });
    this.#running.add(request);
    if (ends)
      this.#ends.set(request, { atMs: this.world.nowMs + durationMs, event: { type: "jobEnded", request, outcome } });
    this.world.started?.(workId, workKey);
    this.after(durationMs, () => {
      if (behaviour === "Kills" && this.#running.has(request)) this.world.kill(this);
      else if (ends && this.#running.has(request)) this.#endDueHandlers();
    });
  }

  /** Handlers that end at about the same time reach the session together, as those of one turn of a real worker do. */
  #endDueHandlers(): void {
    const outcomes = [...this.#running].flatMap((request) => {
      const end = this.#ends.get(request);
      return end !== undefined && end.atMs <= this.world.nowMs + 2 ? [end.event] : [];
    });
    for (const { request } of outcomes) this.#running.delete(request);
    this.step({ type: "outcomes", outcomes });
  }

  // ---------------------------------------------------------------- what the core wants

  protected heard(message: ServerMessage): void {
    for (const item of message.type === "Batch" ? message.items : [message]) {
      if (item.type === "WatchAnswer") this.watchers.get(item.watchId)?.arrived(item);
      this.#group?.heard(item);
    }
  }

  protected step(event: ClientEvent): void {
    this.world.steps += 1;
    const effects = this.stepCore(event, this.nowMs);
    for (const effect of effects) this.#perform(effect);
    this.#group?.stepped(event, effects);
    this.arm();
    if (this.core.state !== "over" || !this.isUp) return;
    check(this.#open.size + this.#running.size + this.watchers.size === 0, "quiescence", () => {
      return `${this.name} is over, and leaves calls, watches or handlers without an end`;
    });
    this.isUp = false;
    this.#saved = undefined;
    this.world.after(this.world.random.around(100), () => this.world.revive(this));
  }

  #perform(effect: ClientEffect): void {
    switch (effect.type) {
      case "send":
        for (const item of effect.message.type === "Batch" ? effect.message.items : [effect.message]) this.#sent(item);
        this.link?.sendUp(encodeClientMessage(effect.message, effect.version));
        return;
      case "resolve":
      case "reject":
        this.#settled(effect);
        return;
      case "deliver":
        this.world.serverRequests += 1;
        this.#acknowledge(effect.request.requestId);
        return;
      case "answerWatch":
        this.#answered(effect);
        return;
      case "endWatch":
        check(this.core.state === "over" || this.core.state === "closing", "watch answers", () => {
          return `watch ${effect.watchId} of ${this.name} ends: ${effect.error?.message}`;
        });
        this.watchers.delete(effect.watchId);
        return;
      case "startWork":
        this.#startWork(effect.request, keysOf(effect.request, effect.storeId).workKey);
        return;
      case "cancelWork":
        this.world.count("worker told of a cancel");
        return;
      case "stopWork":
        this.#running.delete(effect.request);
        return;
      case "save":
        this.#saved = effect.session;
        this.after(0, () => this.step({ type: "saved" }));
        return;
      case "report":
        this.world.note(() => `${this.name}: ${JSON.stringify(effect.status)}`);
        return;
      default:
        this.handleConnections(effect);
    }
  }

  #answered({ watchId, result }: ClientEffect & { type: "answerWatch" }): void {
    const { random, isCalm } = this.world;
    this.world.count("watch answered");
    if (this.#group !== undefined) {
      this.watchers.get(watchId)?.shown(result);
      return;
    }
    this.watchers.get(watchId)?.yielded(result);
    this.after(random.around(isCalm ? 1 : random.oneOf(1, 1, 1_000)), () => this.#read(watchId));
  }

  #acknowledge(requestId: number): void {
    const { sessionId } = this;
    this.after(0, () => {
      if (this.sessionId !== sessionId) return;
      this.step({ type: "taken" });
      this.step({ type: "acknowledge", requestId });
    });
  }

  #sent(message: ClientMessage): void {
    if (message.type === "Watch" || message.type === "WatchCredit") this.watchers.get(message.watchId)?.sent(message);
    if (message.type !== "ClientRequest") return;
    for (const { call, sessionIds } of this.#open.values()) {
      if (call.type === "submit" && call.requestId === message.requestId) sessionIds.add(this.sessionId ?? "");
    }
  }

  #settled(effect: ClientEffect & { type: "resolve" | "reject" }): void {
    const open = this.#open.get(effect.call);
    if (open === undefined) return;
    this.#open.delete(effect.call);
    this.world.count(effect.type === "resolve" ? "call answered" : `call ended with ${effect.error.code}`);
    if (effect.type === "resolve") this.world.calls.resolved(open, effect.result, effect.firstIndex);
    else this.world.calls.rejected(open, effect.error, this.#renews);
  }
}

const WATCHES_MAX = 3;
