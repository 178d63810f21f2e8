import { decodeSnapshotMessage, encodeSnapshotMessage } from "../../generated/log/codec.ts";
import type { LogRecord, ServiceRecord, SnapshotRecord } from "../../generated/log/messages.ts";
import { decodeClientMessage, encodeServerMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import { readLogEntry } from "../../runtime/engine/log-reading.ts";
import { limits } from "../../runtime/limits.ts";
import { versionsOf } from "../../runtime/protocol/replicated/machine-versions.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import { holdsCommands } from "../../runtime/protocol/server/commands.ts";
import { LeaderLimits, type LimitRule } from "../../runtime/protocol/server/limit-rules.ts";
import { divergence, entryHead } from "../../runtime/protocol/server/release-rules.ts";
import { ServerEndpoint } from "../../runtime/protocol/server/server-endpoint.ts";
import type {
  ProposalFailure,
  Role,
  ServerEffect,
  ServerEvent,
  ServerReport,
} from "../../runtime/protocol/server/server-events.ts";
import { DeployedServerManner } from "../../test/support/deployed-server.ts";
import { RateWatch } from "./access.ts";
import type { SkewedClock } from "./clock.ts";
import type { Proposal } from "./consensus.ts";
import { decide } from "./decide.ts";
import { describe } from "./describe.ts";
import { Leases } from "./leases.ts";
import { MemberClock } from "./member-clock.ts";
import type { Link } from "./network.ts";
import { SimulatedProcess } from "./process.ts";
import { check, Violation } from "./violation.ts";
import type { SimulatedApplication, World } from "./world.ts";

/** The data that a member stores beside the log. */
export interface StoredSnapshot {
  readonly index: number;
  readonly sessions: Uint8Array;
  readonly application: readonly Uint8Array[];
}

/**
 * A member of the simulated cluster: the real replicated state and endpoint, in a shell like that of `runtime/server`. It
 * batches proposals, applies entries at its own pace, takes snapshots, and can crash and restart.
 */
export class MemberProcess extends SimulatedProcess {
  readonly memberId: string;
  readonly versionMax: ProtocolVersion;
  readonly leases: Leases;
  readonly wallClock: MemberClock;
  /** Open connections, by id. */
  readonly links: Map<number, Link> = new Map();
  stored: StoredSnapshot | undefined;
  application!: SimulatedApplication;
  replicated!: ReplicatedState;
  #limits!: LeaderLimits;
  #endpoint!: ServerEndpoint;
  #rates: RateWatch | undefined;
  /** Set if the member behaves like a deployed server. */
  #manner: DeployedServerManner | undefined;
  /** The clients that were refused because of their rates in the current step. */
  #limited: (ServerReport & { type: "rateLimited" })[] = [];
  #role: Role = { role: "follower" };
  /** The newest term that the member knows. */
  #term = 0;
  #waiting: LogRecord[] = [];
  #inFlight: Proposal | undefined;
  #knownIndex = 0;
  /** A former leader learns nothing about entries of the next term before it knows about its successor. */
  #fenceIndex = Number.POSITIVE_INFINITY;
  #isApplying = false;
  #isSaving = false;
  #elected: { readonly term: number; readonly index: number } | undefined;
  #barriers: { readonly readId: number; readonly index: number }[] = [];
  /** Whether the endpoint has asked for an entry in which deadlines pass. */
  #wantsWake = false;
  /** Whether the proposal in progress is that entry. */
  #isWaking = false;
  #hasWatchTurn = false;

  constructor(world: World, memberId: string, versionMax: ProtocolVersion, clock: SkewedClock) {
    super(world, clock);
    this.memberId = memberId;
    this.versionMax = versionMax;
    this.leases = new Leases(this);
    this.wallClock = new MemberClock(this);
    this.#boot();
  }

  /** The term in which the member believes to lead. */
  get leadsInTerm(): number | undefined {
    return this.#role.role === "leader" ? this.#role.term : undefined;
  }

  /** Whether the member has applied all committed entries, and has no pending work. */
  get isSettled(): boolean {
    const isIdle = this.#waiting.length === 0 && this.#inFlight === undefined;
    return this.isUp && isIdle && this.replicated.appliedIndex === this.world.consensus.committedIndex;
  }

  get watchCount(): number {
    return this.#endpoint.watchLoad.watches;
  }

  // ---------------------------------------------------------------- the life of the process

  crash(): void {
    this.isUp = false;
    this.world.note(() => `${this.memberId} crashes`);
    const { chance } = this.world;
    for (const link of this.links.values()) {
      link.isOpenAtServer = false;
      if (chance.happens(0.5)) link.silence();
      else link.cut();
    }
    this.links.clear();
    this.world.consensus.crashed(this);
  }

  restart(): void {
    this.reborn();
    this.world.note(() => `${this.memberId} restarts from ${this.stored?.index ?? 0}`);
    this.#boot();
    this.world.after(this.world.chance.around(100), () => this.learn(this.world.consensus.committedIndex));
    if (this.world.consensus.leader === undefined) this.world.consensus.electSoon();
  }

  /** Gives a follower that is behind the snapshot of another member. Returns false if this would change nothing. */
  install(snapshot: StoredSnapshot): boolean {
    const isBehind = snapshot.index > this.replicated.appliedIndex && snapshot.index <= this.#fenceIndex;
    if (!isBehind || this.#role.role === "leader" || this.#isApplying) return false;
    this.#load(snapshot, () => this.learn(snapshot.index));
    return true;
  }

  #boot(): void {
    this.application = this.world.newApplication();
    this.replicated = new ReplicatedState(this.application.machine);
    const { profile, members } = this.world;
    this.#rates = profile.access === undefined ? undefined : new RateWatch(profile.access);
    this.#manner = profile.hasDeployedMembers ? new DeployedServerManner() : undefined;
    this.#endpoint = new ServerEndpoint({
      table: this.replicated,
      memberId: this.memberId,
      members: this.world.addresses,
      protocolVersionMax: this.versionMax,
      sessionTimeoutMs: profile.serverSessionTimeoutMs,
      sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
      sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
      resendAfterMs: profile.resendAfterMs,
      admission: profile.access?.admission,
      authorizes: profile.access?.authorizes ?? false,
      unixMs: () => this.wallClock.unixMs,
      entryUnixMs: () => this.wallClock.read(),
      idempotencyKeptMs: profile.idempotencyKeptMs,
      isSending: () => !this.world.isCalm && this.world.chance.happens(profile.sendingShare ?? 0),
      isGateway: (_, capabilities) => "gateway" in capabilities,
      newSessionId: () => `s${this.world.newId()}`,
    });
    const grace: LimitRule = (own, { records }) =>
      this.#endpoint.holdsDeadlines(this.nowMs, records) ? { ...own, deadlinesPerEntryMax: 0 } : own;
    this.#limits = new LeaderLimits(this.replicated, [grace], { service: undefined, epoch: () => 1 });
    this.#role = { role: "follower" };
    this.#waiting = [];
    this.#inFlight = undefined;
    this.#knownIndex = 0;
    this.#fenceIndex = Number.POSITIVE_INFINITY;
    this.#isApplying = false;
    this.wallClock.booted(members.length === 0 ? 0 : this.world.consensus.committedIndex);
    this.#wantsWake = false;
    this.#hasWatchTurn = false;
    this.#isSaving = false;
    this.#elected = undefined;
    this.#barriers = [];
    this.leases.clear();
    if (this.stored !== undefined) this.#load(this.stored);
    this.#term = members.length === 0 ? 0 : this.world.consensus.term;
  }

  // ---------------------------------------------------------------- connections

  protected get readsBeforeTimers(): boolean {
    return this.world.chance.happens(0.5);
  }

  /** Sometimes longer than the leases of its sessions, as when a thousand clients must reconnect first. */
  protected get catchUpMs(): number {
    const { chance, profile } = this.world;
    if (!chance.happens(0.3)) return 0;
    this.world.count("member behind");
    return chance.around(2 * profile.serverSessionTimeoutMs);
  }

  received(link: Link, frame: Uint8Array): void {
    if (link.incarnation !== this.incarnation || !this.isUp) return;
    this.arrives(() => {
      if (!link.isOpenAtServer) return;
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
      this.#limited = [];
      this.#step({ type: "received", connectionId: link.id, version, message, byteLength: frame.length });
      if (this.leadsInTerm === undefined) return;
      this.#rates?.received(link.client.identity, message, frame.length, this.#limited, this.nowMs);
    });
  }

  #connected(link: Link): void {
    this.links.set(link.id, link);
    this.#step({ type: "connected", connectionId: link.id, client: link.client.identity });
    if (link.isOpenAtServer) this.#rates?.connected(link.client.identity, this.nowMs);
  }

  lost(link: Link): void {
    if (link.incarnation !== this.incarnation || !this.isUp) return;
    this.arrives(() => {
      if (!this.links.delete(link.id)) return;
      this.leases.left(link);
      this.#manner?.lost(link.id);
      this.#step({ type: "connectionLost", connectionId: link.id });
    });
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

  /** Another member was elected. This member gets new entries only together with this news. */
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

  /** Reports the result of a proposal. `failure` is undefined if it is in the log. */
  proposalSettled(proposal: Proposal, failure: ProposalFailure | undefined): void {
    if (proposal.incarnation !== this.incarnation || !this.isUp) return;
    this.arrives(() => {
      if (this.#inFlight !== proposal) return;
      this.#inFlight = undefined;
      if (failure !== undefined && proposal.term === this.leadsInTerm) {
        this.world.note(() => `${this.memberId}: ${proposal.records.length} records failed: ${failure.type}`);
        const behind = this.#takeBehind(proposal.records);
        for (const record of proposal.records) this.#step({ type: "proposalFailed", record, failure });
        for (const record of behind) this.#step({ type: "proposalFailed", record, failure: { type: "unavailable" } });
        if (this.#isWaking) this.#step({ type: "wakeFailed" });
      }
      this.#proposeNext();
    });
  }

  /** After a failed command, waiting commands of the same session fail too, as in the real batcher. */
  #takeBehind(failed: readonly LogRecord[]): readonly LogRecord[] {
    const sessionIds = new Set(failed.filter(holdsCommands).map(({ sessionId }) => sessionId));
    const isBehind = (record: LogRecord) => holdsCommands(record) && sessionIds.has(record.sessionId);
    const behind = this.#waiting.filter(isBehind);
    this.#waiting = this.#waiting.filter((record) => !isBehind(record));
    return behind;
  }

  #applyNext(): void {
    const { consensus, chance, profile, isCalm } = this.world;
    while (!this.#isApplying && this.replicated.appliedIndex < Math.min(this.#knownIndex, this.#fenceIndex)) {
      if (!isCalm && chance.happens(profile.applySlow)) {
        this.world.count("slow apply");
        this.#isApplying = true;
        this.after(chance.around(chance.oneOf(10, 500)), () => {
          this.#isApplying = false;
          this.#apply();
          this.#applyNext();
        });
        return;
      }
      this.#apply();
    }
    const elected = this.#elected;
    if (elected === undefined || this.replicated.appliedIndex < elected.index) return;
    this.#elected = undefined;
    if (consensus.term === elected.term) this.#lead({ role: "leader", term: elected.term });
  }

  #apply(): void {
    const entry = this.world.consensus.log[this.replicated.appliedIndex];
    if (entry === undefined) return;
    const { index } = entry;
    const decoded = readLogEntry({ index, term: this.#term, payload: entry.bytes });
    const differing = divergence(this.replicated, decoded);
    check(
      differing === undefined,
      "equal outcomes pass",
      () => `${this.memberId} finds a difference in entry ${differing}`,
    );
    const effects = this.replicated.applyEntry(decoded);
    this.world.checks.applied(this, index);
    this.wallClock.applied();
    this.#step({ type: "applied", effects });
    if (index % this.world.profile.snapshotEntries === 0) this.#save();
    const ready = this.#barriers.filter((barrier) => barrier.index <= index);
    if (ready.length === 0) return;
    this.#barriers = this.#barriers.filter((barrier) => barrier.index > index);
    for (const { readId } of ready) this.#step({ type: "readReady", readId });
  }

  #lead(role: Role): void {
    this.#role = role;
    this.wallClock.roleChanged(role.role === "leader");
    this.world.note(() => `${this.memberId} is told: ${JSON.stringify(role)}`);
    this.#barriers = [];
    // Waiting records belong to the previous term. As in the real batcher, their failure is not reported.
    this.#waiting = [];
    this.#wantsWake = false;
    this.leases.begin();
    this.#step({ type: "leadership", leadership: role });
  }

  /** Writes a snapshot piece by piece, as the real server does, while later entries are applied. */
  #save(): void {
    if (this.#isSaving) return;
    this.#isSaving = true;
    const { appliedIndex: index } = this.replicated;
    const { format } = this.replicated.service;
    const application = this.application.view();
    const view = this.replicated.snapshot();
    const records: SnapshotRecord[] = [];
    const write = () => {
      for (let next = view.next(); next.done !== true; next = view.next()) {
        if (records.push(next.value) % RECORDS_AT_ONCE > 0) continue;
        this.after(this.world.profile.commitMs, write);
        return;
      }
      this.#isSaving = false;
      const sessions = encodeSnapshotMessage({ type: "SnapshotChunk", records }, format);
      this.stored = { index, sessions, application: [...application] };
    };
    write();
  }

  #load({ index, sessions, application }: StoredSnapshot, then?: () => void): void {
    this.replicated.restore(index, decodeSnapshotMessage(sessions).message.records);
    this.#knownIndex = Math.max(this.#knownIndex, index);
    this.world.afterPromise(this.application.load(application), () => {
      this.world.checks.loaded(this, index);
      then?.();
    });
  }

  // ---------------------------------------------------------------- what the core wants

  protected get nextDeadline(): number | undefined {
    return this.#endpoint.nextDeadline;
  }

  protected wake(): void {
    this.#step({ type: "deadline", isBehind: this.isBehind });
  }

  #step(event: ServerEvent): void {
    this.world.steps += 1;
    for (const effect of this.#endpoint.step(event, this.nowMs)) this.#perform(effect);
    this.arm();
    if (this.#hasWatchTurn || !this.#endpoint.hasWatchesToServe) return;
    this.#hasWatchTurn = true;
    this.after(this.world.chance.around(this.world.profile.commitMs), () => {
      this.#hasWatchTurn = false;
      this.#step({ type: "watchTurn" });
    });
  }

  #perform(effect: ServerEffect): void {
    switch (effect.type) {
      case "send":
        this.#send(effect);
        return;
      case "propose":
        this.leases.proposed(effect.record);
        this.#waiting.push(effect.record);
        this.after(0, () => this.#proposeNext());
        return;
      case "wake":
        this.#wakeSoon();
        return;
      case "read":
        this.#read(effect.readId);
        return;
      case "drop": {
        const link = this.links.get(effect.connectionId);
        if (link === undefined) return;
        this.leases.left(link);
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

  #reported(report: ServerReport): void {
    if (report.type === "rateLimited") this.#limited.push(report);
    if ("error" in report && report.error instanceof Violation) throw report.error;
    if (report.type === "overloaded") this.world.count("overload");
    if (report.type === "rateLimited") this.world.count(`over ${report.rate}`);
    if (report.type === "notOwner" || report.type === "authorizationFailed") this.world.count(report.type);
    const problem = report.type === "protocolViolation" ? report.problem : undefined;
    check(problem === undefined, "no fault of ours", () => {
      return `${this.memberId} complains of what a client of ours sent: ${problem}`;
    });
  }

  #wakeSoon(): void {
    const earlyMs = (this.replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY) - this.wallClock.read();
    check(earlyMs <= 0, "no ticks", () => `${this.memberId} wants an entry ${earlyMs} ms before the next deadline`);
    this.#wantsWake = true;
    this.after(0, () => this.#proposeNext());
  }

  #send({ connectionId, version, message: own }: ServerEffect & { type: "send" }): void {
    const link = this.links.get(connectionId);
    const message = this.#manner === undefined ? own : this.#manner.said(connectionId, own);
    if (link === undefined || message === undefined) return;
    check(version <= link.client.versionMax, "versions", () => {
      return `${this.memberId} sends version ${version} to ${link.client.name}, which speaks ${link.client.versionMax}`;
    });
    this.world.checks.said(this, link, message);
    link.answeredIn.add(version);
    this.leases.said(link, message);
    link.sendDown(encodeServerMessage(message, version));
  }

  #decide({ authorizationId, connectionId, request }: ServerEffect & { type: "authorize" }): void {
    const link = this.links.get(connectionId);
    if (link === undefined) return;
    decide(this, link, request, (answer) => this.#step({ ...answer, authorizationId }));
  }

  /** Only one batch is in progress at a time. Records that arrive meanwhile go together into the next one. */
  #proposeNext(): void {
    if (this.#inFlight !== undefined || (this.#waiting.length === 0 && !this.#wantsWake)) return;
    const records = this.#waiting;
    this.#waiting = [];
    this.#isWaking = this.#wantsWake;
    this.#wantsWake = false;
    if (this.#role.role === "follower") {
      const failure = { type: "notLeader", leader: this.#role.leader } as const;
      for (const record of records) this.#step({ type: "proposalFailed", record, failure });
      return;
    }
    const { term } = this.#role;
    const { incarnation } = this;
    const proposedAt = this.wallClock.next();
    const firstFormat = this.world.profile.format2From === 1 ? 2 : 1;
    const service = records.length === 0 ? ([{ type: "Wake" }] as const) : this.#upgrade();
    const head = entryHead(this.replicated, versionsOf({}), firstFormat, service, () =>
      this.#limits.next({ records, service }),
    );
    const proposedAfter = this.replicated.appliedIndex;
    this.#inFlight = { member: this, incarnation, term, proposedAt, proposedAfter, records, head, state: "open" };
    this.world.consensus.propose(this.#inFlight);
  }

  /** The record that changes the format of the log or the version of the application, if it is time for one. */
  #upgrade(): readonly ServiceRecord[] | undefined {
    const { format2From, version2From = Number.POSITIVE_INFINITY } = this.world.profile;
    const { service, appliedIndex } = this.replicated;
    if (service.format === 1 && format2From > 1 && appliedIndex + 1 >= format2From) {
      return [{ type: "Version", version: 1 }];
    }
    return service.version === 1 && appliedIndex + 1 >= version2From ? [{ type: "Version", version: 2 }] : undefined;
  }

  /**
   * A read barrier asks a quorum whether this member still leads, and waits for the entries that were committed at that
   * time.
   */
  #read(readId: number): void {
    const { consensus, chance, profile, isCalm } = this.world;
    const isGranted = this.#role.role === "leader" && consensus.isLed(this, this.#role.term);
    const index = consensus.committedIndex;
    const isFailed = !isCalm && chance.happens(profile.readFails);
    const isSlow = !isCalm && chance.happens(profile.readSlow);
    if (isFailed) this.world.count("read barrier failed");
    if (isSlow) this.world.count("read barrier slow");
    this.after(chance.around(isSlow ? 1_500 : profile.commitMs), () => {
      if (!isGranted || isFailed) this.#step({ type: "readFailed", readId });
      else if (this.replicated.appliedIndex >= index) this.#step({ type: "readReady", readId });
      else this.#barriers.push({ readId, index });
    });
  }
}

/** Number of records that a member writes before it applies other entries. */
const RECORDS_AT_ONCE = 2;
