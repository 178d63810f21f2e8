import type { Member } from "../../generated/protocol/messages.ts";
import type { Random } from "../shared/random.ts";
import { Consensus, type Proposal } from "./consensus.ts";
import {
  type MemberChecks,
  type MemberEndpoint,
  MemberProcess,
  type MemberWorld,
  type SimulatedApplication,
} from "./member-process.ts";
import { type ClientWorld, type ConnectionEnd, Link } from "./network.ts";
import type { Profile } from "./profile.ts";
import type { SessionProcess } from "./session-process.ts";
import { type SessionOracle, Simulation } from "./simulation.ts";
import { check } from "./violation.ts";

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
export abstract class World extends Simulation implements MemberWorld, ClientWorld {
  readonly addresses: readonly Member[];
  readonly members: MemberProcess[] = [];
  abstract readonly clients: readonly SessionProcess[];
  readonly consensus: Consensus<MemberProcess>;
  abstract readonly checks: MemberChecks;
  abstract readonly oracle: SessionOracle;
  /** Whether all members but the second keep their rows and keys on a simulated disk. */
  hasDisks = false;
  readonly #partitions = new Map<string, number>();
  readonly #links = new Set<Link>();

  constructor(random: Random, profile: Profile, trace: ((line: string) => void) | undefined) {
    super(random, profile, trace);
    this.consensus = new Consensus<MemberProcess>(this);
    this.addresses = this.profile.memberVersions.map((_, at) => ({
      memberId: `m${at + 1}`,
      address: `tcp://m${at + 1}`,
    }));
  }

  async run(scheduleFaults: (world: World) => void): Promise<void> {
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

  /** Only a world with users has endpoints. */
  newEndpoint?(member: MemberProcess): MemberEndpoint;

  protected abstract startClients(): void;

  protected abstract get settling(): readonly Settling[];

  /** Runs the end of the world, after the last calls, and checks what is left. */
  protected abstract comeToRest(): Promise<void>;

  // ---------------------------------------------------------------- time

  /** `unrest` says what is wrong if the time runs out. */
  protected runUntil(
    isOver: () => boolean,
    untilMs: number = this.nowMs + QUIESCENCE_MS,
    unrest: () => string = () => this.#unrest(),
  ): Promise<void> {
    return this.runEvents(isOver, untilMs, unrest);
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
      if (!process.isUp) this.after(this.random.around(10), () => this.revive(process));
    }
    this.consensus.settleAll();
    for (const client of this.settling) client.finish();
    for (const process of processes) process.release();
  }

  // ---------------------------------------------------------------- what happens in it

  revive(process: { readonly isUp: boolean; restart(): void }): void {
    if (!process.isUp) process.restart();
  }

  dial(client: ConnectionEnd, address: string): Link | undefined {
    const member = this.members.find(({ memberId }) => address === `tcp://${memberId}`);
    check(member !== undefined, "no internal error", () => `${client.name} dials ${address}, where nobody is`);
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
  committed(index: number, { member, term, entry, format }: Proposal<MemberProcess>): void {
    const { proposedAt, records, decisions } = entry;
    this.note(
      () => `entry ${index} of ${member.memberId}, term ${term}: ${records.map(({ type }) => type).join(", ")}`,
    );
    if (decisions !== undefined) this.note(() => `  ${JSON.stringify(decisions)}`);
    const expired = this.oracle.committed(index, proposedAt, records, format);
    for (const record of records) {
      if (record.type !== "ExpireSession" || !expired.includes(record.sessionId)) continue;
      member.leases.ended(record, term);
      this.count("session expired");
    }
  }
}

/** The time after the last fault: longer than every backoff, lease and silence. */
const QUIESCENCE_MS = 400_000;
