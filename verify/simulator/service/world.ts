import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import { decodeTablesMessage } from "../../../generated/tables/codec.ts";
import { Random } from "../../shared/random.ts";
import type { MemberChecks, MemberProcess } from "../member-process.ts";
import { check } from "../violation.ts";
import { World } from "../world.ts";
import { CallChecks } from "./calls.ts";
import { type Role, ServiceClient } from "./client.ts";
import { Depot, stateOf } from "./depot.ts";
import { decodeRowMessage } from "./generated/codec.ts";
import { handlers, SLOTS } from "./handlers.ts";
import { ServiceOracle } from "./oracle.ts";
import { drawServiceProfile } from "./profile.ts";
import { Requests } from "./requests.ts";

/** A world about a service with tables, timers, jobs, idempotency keys, gateways and watches. */
export class ServiceWorld extends World {
  readonly clients: ServiceClient[] = [];
  readonly oracle: ServiceOracle = new ServiceOracle(this);
  readonly calls: CallChecks = new CallChecks(this.oracle);
  requests: Requests = new Requests(this.random, () => this.oracle.present.lastWorkId);
  checks: MemberChecks = {
    said() {},
    applied: (member, index) => this.#agrees(member, index),
    loaded: (member, index) => this.#agrees(member, index),
  };

  constructor(
    seed: number,
    trace?: (line: string) => void,
    drawProfile: typeof drawServiceProfile = drawServiceProfile,
  ) {
    const random = new Random(seed ^ SERVICE);
    super(random, drawProfile(random), trace);
  }

  override run(scheduleFaults: (world: World) => void): Promise<void> {
    this.consensus.begin();
    return super.run(scheduleFaults);
  }

  /** Whether the next process of a worker continues its session. */
  declare readonly workersSaveSessions?: boolean;

  /** Whether the clients have `consistentWatches`. */
  declare readonly groupsWatches?: boolean;

  /** Notes that a worker has started a job. */
  started?(workId: number, workKey: string | undefined): void;

  /** The newest version that the next client speaks. */
  protocolVersion(): ProtocolVersion {
    return 3;
  }

  newApplication(): Depot {
    return new Depot(handlers);
  }

  /** A job ends the process of its worker. */
  kill(worker: ServiceClient): void {
    this.count("worker killed by its job");
    worker.crash();
    this.after(this.random.around(100), () => this.revive(worker));
  }

  protected startClients(): void {
    const others = this.profile.clientVersions.map(() => this.random.oneOf<Role>("caller", "worker", "gateway"));
    for (const [at, role] of (["worker", ...others] as const).entries()) {
      const publicKey = this.random.oneOf(undefined, "a", "b");
      this.clients.push(new ServiceClient(this, `${role}${at + 1}`, role, publicKey, this.newClock()));
    }
    this.#upgrade();
  }

  /** Requests an upgrade to version 2 until that is the active version. */
  #upgrade(): void {
    const { consensus, profile } = this;
    if (this.isCalm || this.oracle.replicated.service.version === 2) return;
    this.after(this.random.around(200), () => this.#upgrade());
    if (consensus.proposedCount < (profile.version2From ?? Number.POSITIVE_INFINITY) || !consensus.leader?.isUp) return;
    consensus.leader.call({ type: "upgrade", version: 2, timeoutMs: 1_000, acceptsLoss: false });
  }

  protected get settling(): readonly ServiceClient[] {
    return this.clients;
  }

  /**
   * Waits until the service is idle, and then sets one last timer. Only the alarm of a new leader can fire it, and only
   * watches can show its change.
   */
  protected async comeToRest(): Promise<void> {
    const { oracle, clients, members } = this;
    const isIdle = () =>
      oracle.replicated.sessions.size === clients.length &&
      clients.every((client) => client.isSettled && oracle.isLiving(client.sessionId ?? "")) &&
      members.every(({ isSettled }) => isSettled);
    const left = () =>
      `${oracle.present.jobs.size} jobs, ${oracle.present.timers.size} timers and ${oracle.replicated.sessions.size} sessions are left`;
    const { replicated } = oracle;
    // A handled failure is listed for days.
    const hasDeadline = () =>
      (replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY) < replicated.newestUnixMs + HOUR_MS;
    const isDone = () => !hasDeadline() && oracle.present.jobs.size === 0 && isIdle();
    await this.runUntil(isDone, undefined, left);
    await this.#watchesCatchUp();
    const steps = [{ type: "SetTimer", slot: this.random.below(SLOTS), afterMs: LAST_TIMER_MS }] as const;
    clients[0]?.submit((owner) => ({ type: "Change", owner, key: "", steps, ending: "Keep" }), LAST_CALL_TIMEOUT_MS);
    await this.runUntil(isIdle);
    this.consensus.elect({ isFormerToldLate: false });
    await this.runUntil(isDone, undefined, left);
    await this.#watchesCatchUp();
    const wanted = () => clients.reduce((sum, { watchers }) => sum + watchers.size, 0);
    const served = () => members.reduce((sum, { watchCount }) => sum + watchCount, 0);
    await this.runUntil(
      () => served() === wanted(),
      undefined,
      () => `members have ${served()} watches, clients ${wanted()}`,
    );
    this.calls.atRest();
    this.#checkRowVersions();
  }

  #watchesCatchUp(): Promise<void> {
    const behind = () =>
      this.clients.flatMap(({ watchers }) => [...watchers.values()]).find((each) => !each.isUpToDate);
    return this.runUntil(
      () => behind() === undefined,
      undefined,
      () => `${behind()?.name} lacks the present answer`,
    );
  }

  #agrees({ memberId, application, replicated }: MemberProcess, index: number): void {
    const [own, right] = [stateOf(application, replicated), this.oracle.memberStates[index]];
    check(
      own === right,
      "members agree",
      () => `after entry ${index} ${memberId} has ${own}, and the log says ${right}`,
    );
  }

  #checkRowVersions(): void {
    const { version } = this.oracle.replicated.service;
    for (const chunk of this.oracle.depot.view()) {
      const { message } = decodeTablesMessage(chunk);
      if (message.type !== "Rows") continue;
      const isRewritten = message.rows.every((row) => decodeRowMessage(row).version === version);
      check(isRewritten, "rows rewritten", () => `version ${version} is active, and some rows have another version`);
    }
  }
}

/** Separates the random numbers of this world from those of the seed's other worlds. */
const SERVICE = 0x5e71;
/** Longer than the election that follows. */
const LAST_TIMER_MS = 3_000;
const HOUR_MS = 3_600_000;
const LAST_CALL_TIMEOUT_MS = 200_000;
