import type { Member } from "../../generated/protocol/messages.ts";
import { type Limits, limits } from "../../runtime/limits.ts";
import { Chance } from "../shared/chance.ts";
import { EventQueue } from "../shared/event-queue.ts";
import { Checks } from "./checks.ts";
import { ClientProcess } from "./client-process.ts";
import { SkewedClock } from "./clock.ts";
import { Consensus, type Proposal } from "./consensus.ts";
import { DeployedProcess } from "./deployed-process.ts";
import { scheduleFaults } from "./faults.ts";
import { MemberProcess } from "./member-process.ts";
import { type ConnectionEnd, Link } from "./network.ts";
import { drawProfile, type Profile } from "./profile.ts";
import { CopiedStoreWorld } from "./releases/copied-store.ts";
import { ReleaseWorld } from "./releases/world.ts";
import { Truth } from "./truth.ts";
import { check, Violation } from "./violation.ts";

/** The result of one world. */
export interface WorldResult {
  readonly seed: number;
  /** The number of calls. */
  readonly operations: number;
  /** The number of steps of the real cores. */
  readonly steps: number;
  /** The number of delivered server requests. */
  readonly serverRequests: number;
  readonly simulatedMs: number;
  /** The number of each kind of fault and of other events. */
  readonly counts: ReadonlyMap<string, number>;
  readonly violation: Error | undefined;
}

/** Runs the world of a seed, and then its two short worlds of releases and of a copied store. `trace` gets every event as a line, and does not change the world. */
export function runWorld(seed: number, trace?: (line: string) => void): WorldResult {
  const world = new World(seed, trace);
  const restoreLimits = lowerLimits(world.profile.limits);
  const { stackTraceLimit } = Error;
  // Rejections are errors, whose stack traces would take most of the time. They are only needed for a trace.
  if (trace === undefined) Error.stackTraceLimit = 0;
  let violation: Error | undefined;
  try {
    world.run();
    restoreLimits();
    const observer = { count: (what: string) => world.count(what), note: (text: () => string) => world.note(text) };
    new ReleaseWorld(new Chance(seed ^ RELEASES), observer).run();
    new CopiedStoreWorld(new Chance(seed ^ RELEASES), observer).run();
  } catch (error) {
    // An error from a core is a violation too, because a core must never throw for an outside event.
    violation = error instanceof Error ? error : new Violation("no fault of ours", String(error));
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    restoreLimits();
  }
  const { operations, steps, serverRequests, counts } = world;
  return { seed, operations, steps, serverRequests, counts, violation, simulatedMs: world.nowMs };
}

/**
 * A cluster with its clients in simulated time. All random decisions come from the seed, so a world can be repeated.
 * For a while there are calls and faults. Then the faults end, and the world must recover.
 */
export class World {
  readonly chance: Chance;
  readonly profile: Profile;
  readonly addresses: readonly Member[];
  readonly members: MemberProcess[] = [];
  readonly clients: ClientProcess[] = [];
  readonly deployed: DeployedProcess[] = [];
  readonly consensus: Consensus;
  readonly checks: Checks = new Checks(this);
  readonly truth: Truth = new Truth((sessionId) => this.acknowledged(sessionId));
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
  readonly #acknowledged = new Map<string, number>();
  readonly #partitions = new Map<string, number>();
  readonly #links = new Set<Link>();
  #lastId = 0;
  #lastOrder = 0;

  constructor(seed: number, trace?: (line: string) => void) {
    this.chance = new Chance(seed);
    this.profile = drawProfile(this.chance, new Chance(seed ^ ACCESS), new Chance(seed ^ DEPLOYED), new Chance(~seed));
    this.#trace = trace;
    this.consensus = new Consensus(this);
    this.addresses = this.profile.memberVersions.map((_, at) => ({
      memberId: `m${at + 1}`,
      address: `tcp://m${at + 1}`,
    }));
  }

  run(): void {
    const { profile } = this;
    this.note(() => JSON.stringify({ ...profile, faultEveryMs: [...profile.faultEveryMs] }));
    for (const [at, version] of profile.memberVersions.entries()) {
      this.members.push(new MemberProcess(this, `m${at + 1}`, version, this.#newClock()));
    }
    for (const [at, version] of profile.clientVersions.entries()) {
      const address = `10.0.0.${1 + (at % 3)}`;
      const publicKey = profile.access?.hasKeys === true ? `key-${1 + (at % 4)}` : undefined;
      this.clients.push(new ClientProcess(this, `c${at + 1}`, version, { address, publicKey }, this.#newClock()));
    }
    for (const [at, kind] of profile.deployedClients.entries()) {
      this.deployed.push(new DeployedProcess(this, `old${at + 1}`, kind, this.#newClock()));
    }
    this.consensus.electSoon();
    scheduleFaults(this);
    this.#runUntil(
      () => this.nowMs >= profile.durationMs || this.operations >= OPERATIONS_MAX,
      Number.POSITIVE_INFINITY,
    );
    this.#calm();
    const everybody = [...this.clients, ...this.deployed];
    this.#runUntil(() => everybody.every(({ isSettled }) => isSettled), this.nowMs + QUIESCENCE_MS);
    for (const client of this.deployed) client.leave();
    // Sessions of clients that never return end with their leases.
    const leaseMs = Math.max(profile.serverSessionTimeoutMs, profile.askedSessionTimeoutMs ?? 0);
    const restAtMs = this.nowMs + leaseMs * 1.3 + 3_000;
    this.#runUntil(() => this.nowMs >= restAtMs, Number.POSITIVE_INFINITY);
    const isAtRest = () =>
      this.members.every(({ isSettled }) => isSettled) &&
      this.clients.every((client) => client.isSettled && client.hasTakenAll);
    this.#runUntil(isAtRest, this.nowMs + QUIESCENCE_MS);
    this.checks.atRest();
    this.count("command twice in the log", this.truth.repeats);
  }

  // ---------------------------------------------------------------- time

  at(atMs: number, run: () => void): void {
    this.#queue.push(Math.max(atMs, this.nowMs), run);
  }

  after(delayMs: number, run: () => void): void {
    this.#queue.push(this.nowMs + delayMs, run);
  }

  #runUntil(isOver: () => boolean, untilMs: number): void {
    while (!isOver()) {
      const next = this.#queue.pop();
      check(next !== undefined && next.atMs <= untilMs, "quiescence", () => this.#unrest());
      this.nowMs = next.atMs;
      next.run();
      check(this.steps < STEPS_MAX, "quiescence", () => `there is no end to it: ${this.#unrest()}`);
    }
  }

  #unrest(): string {
    const clients = [...this.clients, ...this.deployed].filter(({ isSettled }) => !isSettled).map(({ name }) => name);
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
    for (const client of [...this.clients, ...this.deployed]) client.finish();
    for (const process of processes) process.release();
  }

  // ---------------------------------------------------------------- what happens in it

  revive(process: MemberProcess | ClientProcess): void {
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
  partition(client: ClientProcess, member: MemberProcess, durationMs: number): boolean {
    const untilMs = this.nowMs + durationMs;
    this.#partitions.set(`${client.name} ${member.memberId}`, untilMs);
    for (const link of this.#links) {
      if (link.client === client && link.member === member && !link.isSilent) link.stall(untilMs);
    }
    return true;
  }

  /** An entry was committed. */
  committed(index: number, { member, term, proposedAt, records }: Proposal): void {
    this.note(
      () => `entry ${index} of ${member.memberId}, term ${term}: ${records.map(({ type }) => type).join(", ")}`,
    );
    const expired = this.truth.committed(index, proposedAt, records);
    for (const record of records) {
      if (record.type !== "ExpireSession" || !expired.includes(record.sessionId)) continue;
      member.leases.ended(record, term);
      this.count("session expired");
    }
  }

  /** The newest server request of a session that the application has acknowledged. */
  acknowledged(sessionId: string): number {
    return this.#acknowledged.get(sessionId) ?? 0;
  }

  acknowledge(sessionId: string, requestId: number): void {
    this.#acknowledged.set(sessionId, Math.max(this.acknowledged(sessionId), requestId));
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

  #newClock(): SkewedClock {
    const { chance, profile } = this;
    return new SkewedClock(chance.between(0, 1_000_000), 1 + chance.between(-profile.clockSkew, profile.clockSkew));
  }
}

/** Lowers limits for a short world, and returns a function that restores them. */
function lowerLimits(lowered: Partial<Limits>): () => void {
  const before = { ...limits };
  Object.assign(limits, lowered);
  return () => Object.assign(limits, before);
}

/** Separates the random numbers for permissions from all others. */
const ACCESS = 0x5afe;
/** Separates the random numbers for deployed clients from all others. */
const DEPLOYED = 0x01d;
/** Separates the random numbers for the worlds of releases and copies from all others. */
const RELEASES = 0x2e1;
/** Histories stay short, so that checking them is fast. Many short worlds find more than a long one. */
const OPERATIONS_MAX = 400;
/** The time after the last fault: longer than every backoff, lease and silence. */
const QUIESCENCE_MS = 400_000;
const STEPS_MAX = 400_000;
