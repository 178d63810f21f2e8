import type { LogEntry, LogRecord } from "../../generated/log/messages.ts";
import type { Member, ServerMessage } from "../../generated/protocol/messages.ts";
import type { MemberEffect } from "../../runtime/protocol/member/member-events.ts";
import type { StateMachine } from "../../runtime/protocol/replicated/state-machine.ts";
import type { Chance } from "../shared/chance.ts";
import { EventQueue } from "../shared/event-queue.ts";
import { SkewedClock } from "./clock.ts";
import { Consensus, type Proposal } from "./consensus.ts";
import { scheduleFaults } from "./faults.ts";
import { type MemberDoor, MemberProcess } from "./member-process.ts";
import { type ConnectionEnd, Link } from "./network.ts";
import type { Profile } from "./profile.ts";
import type { SessionProcess } from "./session-process.ts";
import { check } from "./violation.ts";

/** What the log says about sessions. */
export interface SessionTruth {
  readonly sessions: ReadonlyMap<string, { readonly timeoutMs: number | undefined }>;
  isLiving(sessionId: string): boolean;
  /** Applies a committed entry. Returns the sessions that it ended for lack of contact. */
  committed(index: number, proposedAt: number, records: readonly LogRecord[]): readonly string[];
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

/** A client that must finish its calls when the faults have ended. */
interface Settling {
  readonly name: string;
  readonly isSettled: boolean;
  finish(): void;
}

/**
 * A cluster with its clients in simulated time. All random decisions come from the seed, so a world can be repeated.
 * For a while there are calls and faults. Then the faults end, and the world must recover.
 */
export abstract class World {
  readonly chance: Chance;
  readonly profile: Profile;
  readonly addresses: readonly Member[];
  readonly members: MemberProcess[] = [];
  abstract readonly clients: readonly SessionProcess[];
  readonly consensus: Consensus;
  abstract readonly checks: MemberChecks;
  abstract readonly truth: SessionTruth;
  readonly counts: Map<string, number> = new Map();
  nowMs = 0;
  operations = 0;
  steps = 0;
  serverRequests = 0;
  /** Whether the faults have ended. */
  isCalm = false;
  /** The position in the order of events at which the faults ended. */
  calmSince: number = Number.POSITIVE_INFINITY;
  readonly #queue = new EventQueue();
  readonly #trace: ((line: string) => void) | undefined;
  readonly #partitions = new Map<string, number>();
  readonly #links = new Set<Link>();
  /** The restores and trials that the world waits for. */
  readonly #pending: (() => Promise<void>)[] = [];
  #lastId = 0;
  #lastOrder = 0;

  constructor(chance: Chance, profile: Profile, trace: ((line: string) => void) | undefined) {
    this.chance = chance;
    this.profile = profile;
    this.#trace = trace;
    this.consensus = new Consensus(this);
    this.addresses = this.profile.memberVersions.map((_, at) => ({
      memberId: `m${at + 1}`,
      address: `tcp://m${at + 1}`,
    }));
  }

  async run(): Promise<void> {
    const { profile } = this;
    this.note(() => JSON.stringify({ ...profile, faultEveryMs: [...profile.faultEveryMs] }));
    for (const [at, version] of profile.memberVersions.entries()) {
      this.members.push(new MemberProcess(this, `m${at + 1}`, version, this.newClock()));
    }
    this.startClients();
    this.consensus.electSoon();
    scheduleFaults(this);
    await this.runUntil(
      () => this.nowMs >= profile.durationMs || this.operations >= profile.operationsMax,
      Number.POSITIVE_INFINITY,
    );
    this.#calm();
    await this.runUntil(() => this.settling.every(({ isSettled }) => isSettled));
    await this.comeToRest();
  }

  abstract newApplication(): SimulatedApplication;

  /** Only a world with users has doors. */
  newDoor?(member: MemberProcess): MemberDoor;

  protected abstract startClients(): void;

  protected abstract get settling(): readonly Settling[];

  /** Runs the end of the world, after the last calls, and checks what is left. */
  protected abstract comeToRest(): Promise<void>;

  // ---------------------------------------------------------------- time

  at(atMs: number, run: () => void): void {
    this.#queue.push(Math.max(atMs, this.nowMs), run);
  }

  after(delayMs: number, run: () => void): void {
    this.#queue.push(this.nowMs + delayMs, run);
  }

  /** Continues after a promise, before any other event. Without a promise it continues at once. */
  afterPromise(promise: Promise<unknown> | undefined, run: (value?: unknown) => void): void {
    if (promise === undefined) run();
    else this.#pending.push(() => promise.then(run));
  }

  /** `unrest`: what is wrong if the time runs out. */
  protected async runUntil(
    isOver: () => boolean,
    untilMs: number = this.nowMs + QUIESCENCE_MS,
    unrest: () => string = () => this.#unrest(),
  ): Promise<void> {
    while (!isOver()) {
      const next = this.#queue.pop();
      check(next !== undefined && next.atMs <= untilMs, "quiescence", unrest);
      this.nowMs = next.atMs;
      next.run();
      while (this.#pending.length > 0) await this.#pending.shift()?.();
      check(this.steps < STEPS_MAX, "quiescence", () => `there is no end to it: ${unrest()}`);
    }
  }

  #unrest(): string {
    const clients = this.settling.filter(({ isSettled }) => !isSettled).map(({ name }) => name);
    const members = this.members.filter(({ isSettled }) => !isSettled).map(({ memberId }) => memberId);
    return `the faults are over, and these do not come to rest: ${[...clients, ...members].join(", ")}`;
  }

  /** Ends all faults. Everything that was begun must then finish. */
  #calm(): void {
    this.note(() => "the faults are over");
    this.isCalm = true;
    this.calmSince = this.newOrder();
    this.#partitions.clear();
    for (const link of this.#links) link.heal();
    const processes = [...this.members, ...this.clients];
    for (const process of processes) {
      if (!process.isUp) this.after(this.chance.around(10), () => this.revive(process));
    }
    this.consensus.settleAll();
    for (const client of this.settling) client.finish();
    for (const process of processes) process.release();
  }

  // ---------------------------------------------------------------- what happens in it

  revive(process: MemberProcess | SessionProcess): void {
    if (!process.isUp) process.restart();
  }

  dial(client: ConnectionEnd, address: string): Link | undefined {
    const member = this.members.find(({ memberId }) => address === `tcp://${memberId}`);
    check(member !== undefined, "no fault of ours", () => `${client.name} dials ${address}, where nobody is`);
    const link = new Link(this, this.newId(), client, member);
    for (const old of this.#links) if (!old.isOpenAtClient && !old.isOpenAtServer) this.#links.delete(old);
    this.#links.add(link);
    if (!member.isUp) link.cut();
    const untilMs = this.#partitions.get(`${client.name} ${member.memberId}`) ?? 0;
    if (untilMs > this.nowMs) link.stall(untilMs);
    return link;
  }

  /** Disconnects a client and a member for a while. Data in transit is lost or arrives late. */
  partition(client: SessionProcess, member: MemberProcess, durationMs: number): boolean {
    const untilMs = this.nowMs + durationMs;
    this.#partitions.set(`${client.name} ${member.memberId}`, untilMs);
    for (const link of this.#links) {
      if (link.client === client && link.member === member && !link.isSilent) link.stall(untilMs);
    }
    return true;
  }

  /** An entry was committed. */
  committed(index: number, { member, term, entry: { proposedAt, records, decisions } }: Proposal): void {
    this.note(
      () => `entry ${index} of ${member.memberId}, term ${term}: ${records.map(({ type }) => type).join(", ")}`,
    );
    if (decisions !== undefined) this.note(() => `  ${JSON.stringify(decisions)}`);
    const expired = this.truth.committed(index, proposedAt, records);
    for (const record of records) {
      if (record.type !== "ExpireSession" || !expired.includes(record.sessionId)) continue;
      member.leases.ended(record, term);
      this.count("session expired");
    }
  }

  /** A number that is unique in this world. */
  newId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** The next position in the order of events that callers see. */
  newOrder(): number {
    this.#lastOrder += 1;
    return this.#lastOrder;
  }

  count(what: string, times = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + times);
  }

  note(text: () => string): void {
    this.#trace?.(`${this.nowMs.toFixed(3).padStart(11)}  ${text()}`);
  }

  protected newClock(): SkewedClock {
    const { chance, profile } = this;
    return new SkewedClock(chance.between(0, 1_000_000), 1 + chance.between(-profile.clockSkew, profile.clockSkew));
  }
}

/** The time after the last fault: longer than every backoff, lease and silence. */
const QUIESCENCE_MS = 400_000;
const STEPS_MAX = 400_000;
