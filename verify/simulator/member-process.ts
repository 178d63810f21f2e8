import { decodeSnapshotMessage } from "../../generated/log/codec.ts";
import type { LogEntry, SnapshotRecord } from "../../generated/log/messages.ts";
import { decodeClientMessage, encodeServerMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ClientMessage, Member, ServerMessage } from "../../generated/protocol/messages.ts";
import { limits } from "../../runtime/limits.ts";
import type { MemberCore } from "../../runtime/protocol/member/member-core.ts";
import type {
  MemberCall,
  MemberEffect,
  MemberEvent,
  MemberRequest,
} from "../../runtime/protocol/member/member-events.ts";
import type { Outcome } from "../../runtime/protocol/member/procedures.ts";
import type { EntryChanges } from "../../runtime/protocol/replicated/entry-changes.ts";
import { encodeChunk } from "../../runtime/protocol/replicated/entry-format.ts";
import { versionsOf } from "../../runtime/protocol/replicated/machine-versions.ts";
import { type Migrator, migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../runtime/protocol/replicated/state-machine.ts";
import type { AuthorizationRequest, Decision } from "../../runtime/protocol/server/authorization.ts";
import type { Role, ServerEffect, ServerReport } from "../../runtime/protocol/server/server-events.ts";
import type { ClientIdentity, DerivedIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import { testSeed } from "../../runtime/service/testing/test-seed.ts";
import { NotLeaderError, UnavailableError } from "../../runtime/storage/engine/consensus.ts";
import { tableStorageOf } from "../../runtime/storage/state/stored-state.ts";
import { DeployedServerManner } from "../../test/support/deployed-server.ts";
import { RateWatch } from "./access.ts";
import type { SkewedClock } from "./clock.ts";
import type { Consensus } from "./consensus.ts";
import { decide } from "./decide.ts";
import { describe } from "./describe.ts";
import { SimulatedDisk } from "./disk.ts";
import { Leases } from "./leases.ts";
import { MemberClock } from "./member-clock.ts";
import { MemberShell, type Settle } from "./member-shell.ts";
import type { Link } from "./network.ts";
import { SimulatedProcess } from "./process.ts";
import type { SessionOracle, Simulation } from "./simulation.ts";
import { check, Violation } from "./violation.ts";

/** The data that a member stores beside the log. */
export interface StoredSnapshot {
  readonly index: number;
  readonly sessions: Uint8Array;
  readonly application: readonly Uint8Array[];
}

/** Identifies the users of one member's connections, and passes them to the gate. */
export interface MemberEndpoint {
  /** Returns `undefined` if the transport refuses the connection. */
  connected(
    link: Link,
  ): { readonly client: ClientIdentity; readonly derived?: DerivedIdentity | undefined } | undefined;
  heard(link: Link, message: ClientMessage): void;
  decide(link: Link, request: AuthorizationRequest): Decision;
  lost(connectionId: number): void;
  /** `changes`: `undefined` after a snapshot. */
  applied(changes: EntryChanges | undefined): void;
}

/** The checks of what members do. */
export interface MemberChecks {
  /** Checks a member's message to a client. */
  said(member: MemberProcess, link: Link, message: ServerMessage): void;
  /** Checks the state of a member after an entry. */
  applied(member: MemberProcess, index: number): void;
  /** Checks a snapshot that a member has loaded. */
  loaded(member: MemberProcess, index: number): void;
  /** Checks an entry that a member proposes. */
  appends?(member: MemberProcess, entry: LogEntry): void;
  /** Sees an effect of a member's core. */
  did?(member: MemberProcess, effect: MemberEffect): void;
}

/** The application of one member. */
export interface SimulatedApplication {
  readonly machine: StateMachine;
  /** Equal on members that applied the same entries in the same order. */
  readonly digest: number | string;
  /** The chunks of the present state. They are read while later entries are applied. */
  view(): Iterable<Uint8Array>;
  load(chunks: readonly Uint8Array[]): Promise<void> | undefined;
}

/** What a member needs from its world. */
export interface MemberWorld extends Simulation {
  readonly addresses: readonly Member[];
  readonly members: readonly MemberProcess[];
  readonly consensus: Consensus<MemberProcess>;
  readonly checks: MemberChecks;
  readonly oracle: SessionOracle;
  readonly hasDisks: boolean;
  newApplication(): SimulatedApplication;
  newEndpoint?(member: MemberProcess): MemberEndpoint;
  revive(member: MemberProcess): void;
}

/** A member of the simulated cluster, with connections, and with an engine that applies entries at its own pace. */
export class MemberProcess extends SimulatedProcess {
  declare readonly world: MemberWorld;
  readonly memberId: string;
  readonly versionMax: ProtocolVersion;
  readonly leases: Leases;
  readonly wallClock: MemberClock;
  /** Open connections, by id. */
  readonly links: Map<number, Link> = new Map();
  stored: StoredSnapshot | undefined;
  application!: SimulatedApplication;
  replicated!: ReplicatedState;
  readonly #disk: SimulatedDisk | undefined;
  #shell!: MemberShell;
  #endpoint: MemberEndpoint | undefined;
  #rates: RateWatch | undefined;
  /** Set if the member behaves like a deployed server. */
  #manner: DeployedServerManner | undefined;
  /** The clients that were refused because of their rates in the current step. */
  #limited: (ServerReport & { type: "rateLimited" })[] = [];
  /** Whether the current step has turned a handshake away, as a leader does until it serves. */
  #hasRedirected = false;
  #role: Role = { role: "follower" };
  /** The newest term that the member knows. */
  #term = 0;
  /** Number of appends and calls that have not ended. */
  #openCount = 0;
  /** Whether records wait for the next entry. */
  #hasRecords = false;
  /** The last entry that was committed at the start; `undefined` once the member has applied it. */
  #startIndex: number | undefined;
  #isListening = true;
  #knownIndex = 0;
  /**
   * The last entry that the member may learn of. A former leader gets no entry of the next term before it knows that it
   * was replaced.
   */
  #fenceIndex = Number.POSITIVE_INFINITY;
  #isApplying = false;
  #elected: { readonly term: number; readonly index: number } | undefined;
  #barriers: { readonly index: number; readonly settle: Settle }[] = [];
  /** The deadline for which the endpoint has asked for an entry. */
  #wakeUnixMs = 0;
  #hasWatchTurn = false;
  #isInviting = false;

  constructor(world: MemberWorld, memberId: string, versionMax: ProtocolVersion, clock: SkewedClock) {
    super(world, clock);
    this.memberId = memberId;
    this.versionMax = versionMax;
    this.leases = new Leases(this);
    this.wallClock = new MemberClock(this);
    this.#disk = world.hasDisks && memberId !== "m2" ? new SimulatedDisk(world) : undefined;
    this.#boot();
  }

  get core(): MemberCore {
    return this.#shell.core;
  }

  /** The term in which the member believes it leads. */
  get leadsInTerm(): number | undefined {
    return this.#role.role === "leader" ? this.#role.term : undefined;
  }

  /** Whether the member believes it leads, and no other member has been elected since. */
  get isRealLeader(): boolean {
    const term = this.leadsInTerm;
    return term !== undefined && this.world.consensus.isLed(this, term);
  }

  /** Whether the member has applied all committed entries, and has no pending work. */
  get isSettled(): boolean {
    const isIdle = !this.#hasRecords && this.#openCount === 0 && this.core.phase === "serving";
    return this.isUp && isIdle && this.replicated.appliedIndex === this.world.consensus.committedIndex;
  }

  get watchCount(): number {
    return this.core.endpoint?.watchLoad.watches ?? 0;
  }

  // ---------------------------------------------------------------- the life of the process

  crash(): void {
    this.isUp = false;
    this.world.note(() => `${this.memberId} crashes`);
    const { random } = this.world;
    for (const link of this.links.values()) {
      link.isOpenAtServer = false;
      if (random.happens(0.5)) link.silence();
      else link.cut();
    }
    this.links.clear();
    this.world.consensus.crashed(this);
  }

  /** Shuts down cleanly, and starts again soon. */
  stop(): void {
    this.arrives(() => this.step({ type: "stop" }));
  }

  call(call: MemberCall, answered?: Settle): void {
    this.#openCount += 1;
    this.arrives(() => this.#call(call, answered));
  }

  #call(call: MemberCall, answered?: Settle): void {
    this.#shell.call(call, (outcome) => {
      answered?.(outcome);
      this.#openCount -= 1;
    });
  }

  restart(): void {
    this.startIncarnation();
    this.world.note(() => `${this.memberId} restarts from ${this.stored?.index ?? 0}`);
    this.#boot();
    this.world.after(this.world.random.around(100), () => this.learn(this.world.consensus.committedIndex));
    if (this.world.consensus.leader === undefined) this.world.consensus.electSoon();
  }

  /** Gives a follower that is behind the snapshot of another member. Returns false if this would change nothing. */
  install(snapshot: StoredSnapshot): boolean {
    const isBehind = snapshot.index > this.replicated.appliedIndex && snapshot.index <= this.#fenceIndex;
    if (!isBehind || this.#role.role === "leader" || this.#isApplying || this.core.phase !== "serving") return false;
    this.#load(snapshot, () => this.learn(snapshot.index));
    return true;
  }

  #boot(): void {
    const { profile, members, consensus, random } = this.world;
    this.application = this.world.newApplication();
    this.replicated = new ReplicatedState(this.application.machine);
    this.#rates = profile.access === undefined ? undefined : new RateWatch(profile.access);
    this.#manner = profile.hasDeployedMembers ? new DeployedServerManner() : undefined;
    this.#endpoint = this.world.newEndpoint?.(this);
    this.#startIndex = consensus.committedIndex;
    this.wallClock.booted(consensus.newestUnixMs > 0);
    const host = {
      disk: this.#disk,
      now: () => this.nowMs,
      request: (request: MemberRequest, settle: Settle) => this.#request(request, settle),
      perform: (effect: MemberEffect) => this.#perform(effect),
      stepped: () => this.#stepped(),
    };
    this.#shell = new MemberShell(host, {
      ...profile,
      replicated: this.replicated,
      stateMachine: this.application.machine,
      versions: versionsOf(this.application.machine),
      memberIds: () => this.world.addresses.map(({ memberId }) => memberId),
      engine: {
        hasNotes: profile.hasNotes,
        savesOnEveryMember: true,
        handsOver: true,
        expectsPauses: true,
        invites: true,
        keepsStates: true,
        hasFollowerBarrier: true,
      },
      clocks: () => [this.wallClock.unixMs, this.nowMs],
      newEpoch: () => this.world.newId(),
      newSeed: () => testSeed(this.world.newId()),
      limits,
      endpoint: {
        memberId: this.memberId,
        members: this.world.addresses,
        protocolVersionMax: this.versionMax,
        sessionTimeoutMs: profile.serverSessionTimeoutMs,
        sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
        sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
        resendAfterMs: profile.resendAfterMs,
        admission: profile.access?.admission,
        authorizes: profile.access?.authorizes ?? this.#endpoint !== undefined,
        unixMs: () => this.wallClock.unixMs,
        idempotencyKeptMs: profile.idempotencyKeptMs,
        isSending: () => !this.world.isCalm && random.happens(profile.sendingShare ?? 0),
        isGateway: (_, capabilities) => "gateway" in capabilities,
        newSessionId: () => `s${this.world.newId()}`,
      },
    });
    this.#role = { role: "follower" };
    this.#openCount = this.#knownIndex = this.#wakeUnixMs = 0;
    this.#hasRecords = this.#isApplying = this.#hasWatchTurn = this.#isInviting = false;
    this.#isListening = true;
    this.#fenceIndex = Number.POSITIVE_INFINITY;
    this.#elected = undefined;
    this.#barriers = [];
    this.leases.clear();
    this.#term = members.length === 0 ? 0 : consensus.term;
    if (this.stored !== undefined) this.#load(this.stored);
    else this.#applyNext();
  }

  // ---------------------------------------------------------------- connections

  protected get readsBeforeTimers(): boolean {
    return this.world.random.happens(0.5);
  }

  /** Catching up sometimes takes longer than the sessions' leases, as when a thousand clients must reconnect first. */
  protected get catchUpMs(): number {
    const { random, profile } = this.world;
    if (!random.happens(0.3)) return 0;
    this.world.count("member behind");
    return random.around(2 * profile.serverSessionTimeoutMs);
  }

  received(link: Link, frame: Uint8Array): void {
    if (link.incarnation !== this.incarnation || !this.isUp) return;
    this.arrives(() => {
      if (!this.#isListening) link.cut();
      if (!link.isOpenAtServer || !this.#isListening) return;
      if (!this.links.has(link.id)) this.#connected(link);
      if (!link.isOpenAtServer) return;
      const { version, message } = decodeClientMessage(frame);
      this.world.note(() => `${link.client.name} → ${this.memberId} v${version} ${describe(message)}`);
      if (message.type === "ContinueSession") link.asked = message;
      const reaction = this.#manner?.received(link.id, message, this.leadsInTerm !== undefined) ?? "handles";
      if (reaction !== "handles") {
        if (reaction !== "silent") link.sendDown(encodeServerMessage(reaction, 1));
        return;
      }
      this.leases.heard(link, message);
      this.#endpoint?.heard(link, message);
      this.#limited = [];
      this.#hasRedirected = false;
      this.step({ type: "received", connectionId: link.id, version, message, byteLength: frame.length });
      if (this.leadsInTerm !== undefined && this.core.phase === "serving" && !this.#hasRedirected)
        this.#rates?.received(link.client.identity, message, frame.length, this.#limited, this.nowMs);
      else if (version === 1 && (this.#role.role === "leader" || this.#role.leader === undefined))
        this.#rates?.mayHold(link.id, message);
    });
  }

  #connected(link: Link): void {
    const found = this.#endpoint === undefined ? { client: link.client.identity } : this.#endpoint.connected(link);
    if (found === undefined) {
      link.closeFromServer();
      return;
    }
    this.links.set(link.id, link);
    this.step({ type: "connected", connectionId: link.id, ...found });
    if (link.isOpenAtServer) this.#rates?.connected(link.client.identity, this.nowMs);
  }

  lost(link: Link): void {
    if (link.incarnation !== this.incarnation || !this.isUp) return;
    this.arrives(() => {
      if (!this.links.delete(link.id)) return;
      this.leases.left(link);
      this.#manner?.lost(link.id);
      this.#endpoint?.lost(link.id);
      this.step({ type: "connectionLost", connectionId: link.id });
    });
  }

  /** Ends a connection whose user has lost its access. */
  revokeAccess(connectionId: number): void {
    const link = this.links.get(connectionId);
    if (link === undefined) return;
    this.world.note(() => `${this.memberId} shuts ${link.client.name} out`);
    this.world.count("callers: connection ended");
    this.leases.dismissed(link);
    this.links.delete(connectionId);
    link.closeFromServer();
  }

  // ---------------------------------------------------------------- the log

  /** The member was elected. It leads as soon as it has applied all entries that were committed before. */
  elected(term: number, index: number): void {
    // The member knows of a later term, so its own leadership has ended.
    if (this.#role.role === "leader") this.#lead({ role: "follower" });
    this.#term = term;
    this.#elected = { term, index };
    this.#fenceIndex = Number.POSITIVE_INFINITY;
    this.learn(index);
  }

  /** Tells the member that another one leads. */
  follow(term: number, leader: string | undefined): void {
    if (!this.isUp || term < this.#term || this.#elected?.term === term || this.leadsInTerm === term) return;
    this.#term = term;
    this.#elected = undefined;
    this.#fenceIndex = Number.POSITIVE_INFINITY;
    this.#lead({ role: "follower", leader });
    this.learn(this.#knownIndex);
  }

  /** Records that another member was elected. This member gets no new entries until it is told about that. */
  fence(): void {
    if (this.#role.role === "leader")
      this.#fenceIndex = Math.min(this.#fenceIndex, this.world.consensus.committedIndex);
    else this.#elected = undefined;
  }

  /** Tells the member that all entries up to this index are committed. */
  learn(index: number): void {
    this.#knownIndex = Math.max(this.#knownIndex, index);
    if (this.isUp) this.arrives(() => this.#applyNext());
  }

  #applyNext(): void {
    const { consensus, random, profile, isCalm } = this.world;
    while (
      this.isUp &&
      !this.#isApplying &&
      !this.#disk?.hasFailed &&
      this.replicated.appliedIndex < Math.min(this.#knownIndex, this.#fenceIndex)
    ) {
      if (!isCalm && random.happens(profile.applySlow)) {
        this.world.count("slow apply");
        this.#isApplying = true;
        this.after(random.around(random.oneOf(10, 500)), () => {
          this.#isApplying = false;
          this.#apply();
          this.#applyNext();
        });
        return;
      }
      this.#apply();
    }
    if (this.#startIndex !== undefined && this.replicated.appliedIndex >= this.#startIndex) {
      this.#startIndex = undefined;
      this.wallClock.loaded();
      this.#openCount += 1;
      this.#call({ type: "start" });
    }
    const elected = this.#elected;
    if (elected === undefined || this.replicated.appliedIndex < elected.index) return;
    this.#elected = undefined;
    if (consensus.term === elected.term) this.#lead({ role: "leader", term: elected.term });
  }

  #apply(): void {
    const entry = this.world.consensus.entryAfter(this.replicated.appliedIndex);
    if (entry === undefined || this.#disk?.hasFailed) return;
    const { index } = entry;
    this.#shell.apply(index, entry.bytes, () => {
      const isApplied = this.replicated.appliedIndex === index && this.core.divergedIndex === undefined;
      check(isApplied, "equal outcomes pass", () => {
        return `${this.memberId} refuses entry ${index}, or finds a difference in entry ${this.core.divergedIndex}`;
      });
      this.world.checks.applied(this, index);
      this.wallClock.applied();
    });
    this.#endpoint?.applied(this.replicated.changes);
    const ready = this.#barriers.filter((barrier) => barrier.index <= index);
    if (ready.length > 0) this.#barriers = this.#barriers.filter((barrier) => barrier.index > index);
    for (const { settle } of ready) settle(DONE);
  }

  #lead(role: Role): void {
    this.#role = role;
    this.world.note(() => `${this.memberId} is told: ${JSON.stringify(role)}`);
    if (role.role === "leader" && this.wallClock.correct()) this.step({ type: "look" });
    this.step({ type: "role", role });
    for (const { settle } of this.#barriers.splice(0)) settle({ error: new NotLeaderError() });
  }

  /** Writes a snapshot chunk by chunk, as the real server does, while later entries are applied. */
  #save(settle: Settle): void {
    const { appliedIndex: index } = this.replicated;
    const { format } = this.replicated.service;
    const application = this.application.view();
    const view = this.replicated.snapshot();
    const records: SnapshotRecord[] = [];
    const completeCheckpoint = this.#disk?.beginCheckpoint();
    const write = () => {
      if (this.#disk?.hasFailed) return;
      for (let next = view.next(); next.done !== true; next = view.next()) {
        if (records.push(next.value) % RECORDS_AT_ONCE > 0) continue;
        this.after(this.world.profile.commitMs, write);
        return;
      }
      completeCheckpoint?.();
      const sessions = encodeChunk(records, format);
      this.stored = { index, sessions, application: [...application] };
      this.step({ type: "stateRead", byteLength: sessions.length });
      settle(DONE);
    };
    this.after(0, write);
  }

  #load(snapshot: StoredSnapshot, then?: () => void): void {
    const { index } = snapshot;
    this.step({ type: "restoring" });
    this.#knownIndex = Math.max(this.#knownIndex, index);
    this.world.afterPromise(this.#restore(snapshot), () => {
      this.world.checks.loaded(this, index);
      this.step({ type: "restored", engineIndex: index });
      this.#endpoint?.applied(undefined);
      then?.();
    });
  }

  #restore(snapshot: StoredSnapshot): Promise<void> | undefined {
    if (this.#disk !== undefined && snapshot === this.stored) return this.#disk.restoreCheckpoint();
    const stored = this.#disk?.open();
    const restoring = this.replicated.restoring(snapshot.index, stored?.keys);
    for (const record of decodeSnapshotMessage(snapshot.sessions).message.records) restoring.add(record);
    restoring.end();
    if (stored !== undefined) tableStorageOf(this.application.machine)?.restoreInto(stored);
    return this.application.load(snapshot.application);
  }

  // ---------------------------------------------------------------- what the core wants

  protected get nextDeadline(): number | undefined {
    return this.core.nextDeadline;
  }

  protected wake(): void {
    this.step({ type: "deadline", isBehind: this.isBehind });
  }

  step(event: MemberEvent): void {
    this.#shell.step(event);
  }

  #stepped(): void {
    this.world.steps += 1;
    this.arm();
    if (this.#hasWatchTurn || !this.core.endpoint?.hasWatchesToServe) return;
    this.#hasWatchTurn = true;
    this.after(this.world.random.around(this.world.profile.commitMs), () => {
      this.#hasWatchTurn = false;
      this.step({ type: "watchTurn" });
    });
  }

  #perform(effect: MemberEffect): void {
    this.world.checks.did?.(this, effect);
    switch (effect.type) {
      case "send":
        this.#send(effect);
        return;
      case "propose":
        this.leases.proposed(effect.record);
        this.#hasRecords = true;
        check(effect.record.type !== "Commands" || this.core.phase !== "draining", "clean shutdown", () => {
          return `${this.memberId} accepts a command while it stops`;
        });
        return;
      case "wake":
        // The leader also asks for entries for its decisions about jobs.
        if (this.replicated.jobs.counts.size === 0)
          this.#wakeUnixMs = this.replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY;
        return;
      case "awaitTurn":
        this.after(0, () => this.step({ type: "turn" }));
        return;
      case "read":
        this.#read((outcome) =>
          this.step({ type: "error" in outcome ? "readFailed" : "readReady", readId: effect.readId }),
        );
        return;
      case "told":
        if (effect.event.type !== "leadership" && effect.event.type !== "shutdown") return;
        this.leases.begin();
        this.#hasRecords = false;
        this.#wakeUnixMs = 0;
        return;
      case "stopped":
        this.#exit();
        return;
      case "drop": {
        const link = this.links.get(effect.connectionId);
        if (link === undefined) return;
        this.leases.left(link);
        this.#endpoint?.lost(link.id);
        if (this.#manner !== undefined) {
          this.#manner.dropped(link.id);
          return;
        }
        this.links.delete(link.id);
        link.closeFromServer();
        return;
      }
      case "authorize":
        this.#decide(effect);
        return;
      case "report":
        this.#reported(effect.report);
        return;
    }
  }

  #exit(): void {
    this.crash();
    this.world.after(this.world.random.around(100), () => this.world.revive(this));
  }

  #reported(report: ServerReport): void {
    if (report.type === "rateLimited") this.#limited.push(report);
    if ("error" in report && report.error instanceof Violation) throw report.error;
    if (report.type === "failed" && this.#disk?.hasFailed) this.after(0, () => this.#exit());
    else if (report.type === "failed") throw report.error;
    if (report.type === "versionChanged") this.world.count("upgrade of a service");
    if (report.type === "overloaded") this.world.count("overload");
    if (report.type === "rateLimited") this.world.count(`over ${report.rate}`);
    if (report.type === "notOwner" || report.type === "authorizationFailed") this.world.count(report.type);
    const problem = report.type === "protocolViolation" ? report.problem : undefined;
    check(problem === undefined, "no internal error", () => {
      return `${this.memberId} complains of what a client of ours sent: ${problem}`;
    });
  }

  #send({ connectionId, version, message: own }: ServerEffect & { type: "send" }): void {
    const link = this.links.get(connectionId);
    const isWelcome = own.type === "SessionCreated" || own.type === "SessionContinued";
    // A member that stops is not told of the connections that end with its listener, and starts no attempts.
    check(!isWelcome || link !== undefined || !this.#isListening, "no internal error", () => {
      return `${this.memberId} gives a session to connection ${connectionId}, which has ended`;
    });
    const message = this.#manner === undefined ? own : this.#manner.said(connectionId, own);
    if (link === undefined || message === undefined) return;
    check(version <= link.client.versionMax, "versions", () => {
      return `${this.memberId} sends version ${version} to ${link.client.name}, which speaks ${link.client.versionMax}`;
    });
    this.world.checks.said(this, link, message);
    if (message.type === "SessionRejected" && message.reason === "NotLeader") this.#hasRedirected = true;
    link.answeredIn.add(version);
    this.leases.said(link, message);
    link.sendDown(encodeServerMessage(message, version));
  }

  #decide({ authorizationId, connectionId, request }: ServerEffect & { type: "authorize" }): void {
    const link = this.links.get(connectionId);
    if (link === undefined) return;
    const endpoint = this.#endpoint;
    if (endpoint === undefined) decide(this, link, request, (answer) => this.step({ ...answer, authorizationId }));
    else
      this.after(0, () => this.step({ type: "authorized", authorizationId, decision: endpoint.decide(link, request) }));
  }

  #request(request: MemberRequest, settle: Settle): void {
    const { consensus, random, profile, isCalm } = this.world;
    const migrator = migratorOf(this.application.machine) as Migrator;
    const later = (act: () => unknown, ms = profile.commitMs) =>
      this.after(random.around(ms), () => settle({ value: act() }));
    const awaited = (promise: Promise<unknown>) => this.world.afterPromise(promise, (value) => later(() => value));
    if (request.type === "append") this.#append(request, settle);
    else if (request.type === "readBarrier") this.#read(settle);
    else if (request.type === "followerBarrier") this.#readAsFollower(settle);
    else if (request.type === "invite") this.#invite(request, settle);
    else if (request.type === "saveSnapshot") this.#save(settle);
    else if (request.type === "keepState") later(() => request.name, isCalm ? 1 : random.oneOf(1, 2_000));
    else if (request.type === "readNotes") later(() => new Map(consensus.notes));
    else if (request.type === "postNote")
      later(() => consensus.notes.set(this.memberId, request.note), isCalm ? 1 : random.oneOf(1, 1, 2_000));
    else if (request.type === "completeIndexes" || request.type === "build") later(() => undefined);
    else if (request.type === "remainingProblems") awaited(migrator.remainingProblems(request.version));
    else if (request.type === "handOver") later(() => consensus.handOver(this));
    else if (request.type === "closeListener") later(() => this.#closeListener());
  }

  /** The invited member takes over if it has applied the whole log. */
  #invite({ memberId, timeoutMs }: MemberRequest & { type: "invite" }, settle: Settle): void {
    const { consensus, members, random } = this.world;
    const isChecked = this.replicated.service.checks.unchecked.length === 0;
    check(isChecked, "quiet move", () => `${this.memberId} invites before its last outcomes are in the log`);
    this.#isInviting = true;
    this.after(random.between(0, timeoutMs), () => {
      const invited = members.find((member) => member.memberId === memberId && member.isUp);
      const isReady = consensus.leader === this && invited?.replicated.appliedIndex === consensus.committedIndex;
      if (isReady && consensus.elect({ isFormerToldLate: false }, invited)) this.follow(consensus.term, memberId);
      this.#isInviting = false;
      settle({ value: this.#role.role === "follower" ? this.#role.leader : undefined });
    });
  }

  #readAsFollower(settle: Settle): void {
    const { consensus, random, profile } = this.world;
    const { committedIndex } = consensus;
    const poll = () => (this.replicated.appliedIndex >= committedIndex ? settle(DONE) : this.after(20, poll));
    const fail = () => settle({ error: new UnavailableError() });
    this.after(random.around(profile.commitMs), random.happens(profile.readFails) ? fail : poll);
  }

  #closeListener(): void {
    this.#isListening = false;
    for (const link of this.links.values()) link.closeFromServer();
    this.links.clear();
  }

  #append({ entry, format }: MemberRequest & { type: "append" }, settle: Settle): void {
    const { memberId, incarnation } = this;
    this.wallClock.check(entry.proposedAt);
    this.world.checks.appends?.(this, entry);
    const earlyMs = this.#wakeUnixMs - entry.proposedAt;
    check(earlyMs <= 0, "no ticks", () => `${memberId} wants an entry ${earlyMs} ms before the next deadline`);
    check(!this.#isInviting || entry.records.length === 0, "quiet move", () => `${memberId} appends while it invites`);
    if (entry.records.length > 0) this.#hasRecords = false;
    this.#openCount += 1;
    const ended: Settle = (outcome) => {
      if (incarnation !== this.incarnation || !this.isUp) return;
      this.arrives(() => {
        this.#openCount -= 1;
        settle(outcome);
      });
    };
    const role = this.#role;
    const proposal = { member: this, incarnation, entry, format, proposedAfter: this.replicated.appliedIndex, ended };
    if (role.role === "leader") this.world.consensus.propose({ ...proposal, term: role.term, state: "open" });
    else this.after(0, () => ended({ error: new NotLeaderError(role.leader) }));
  }

  /**
   * A read barrier asks a quorum whether this member still leads, and waits for the entries that were committed at that
   * time.
   */
  #read(settle: Settle): void {
    const { consensus, random, profile, isCalm } = this.world;
    const isGranted = this.#role.role === "leader" && consensus.isLed(this, this.#role.term);
    const index = consensus.committedIndex;
    const isFailed = !isCalm && random.happens(profile.readFails);
    const isSlow = !isCalm && random.happens(profile.readSlow);
    if (isFailed) this.world.count("read barrier failed");
    if (isSlow) this.world.count("read barrier slow");
    this.after(random.around(isSlow ? 1_500 : profile.commitMs), () => {
      if (!isGranted || isFailed) settle({ error: new UnavailableError() });
      else if (this.replicated.appliedIndex >= index) settle(DONE);
      else this.#barriers.push({ index, settle });
    });
  }
}

/** Number of records that a member writes before it applies other entries. */
const RECORDS_AT_ONCE = 2;
const DONE: Outcome = { value: undefined };
