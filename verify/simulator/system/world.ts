import { encodeLogMessage } from "../../../generated/log/codec.ts";
import type { LogEntry, LogRecord, WorkOutcome } from "../../../generated/log/messages.ts";
import { limits, type ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import type { LogFormat } from "../../../runtime/protocol/replicated/log-formats.ts";
import type { AdminCommand } from "../../../runtime/protocol/replicated/system-port.ts";
import { viewOf } from "../../../runtime/server/snapshots/snapshot.ts";
import { snapshotOf, type TestSnapshot } from "../../../runtime/service/testing/test-member.ts";
import { readLogEntry } from "../../../runtime/storage/engine/log-reading.ts";
import { Random } from "../../shared/random.ts";
import { SimulatedDisk } from "../disk.ts";
import type { Observer } from "../releases/world.ts";
import { check } from "../violation.ts";
import { encodeCommandMessage, encodeWorkResultMessage } from "./generated/codec.ts";
import type { Mail } from "./generated/messages.ts";
import { CALLER, type Cluster, Member } from "./member.ts";
import { drawItem, type Plan, TIMER_KEYS } from "./office.ts";
import { Witness } from "./witness.ts";
import { HOUR_MS, START, zoneData } from "./zones.ts";

/**
 * A service with system tables on two members, without clients. Each step is one action of a caller, a worker, the
 * operator or a fault. Then the handlers stop throwing, and everything that is pending must happen.
 */
export class SystemWorld implements Cluster {
  readonly plan: Plan;
  readonly limits: ReplicatedLimits;
  readonly log: Uint8Array[] = [];
  nowMs: number = START;
  readonly #random: Random;
  readonly #observer: Observer;
  readonly #diskWorld: { readonly random: Random; isCalm: boolean; count(what: string): void };
  readonly #witness: Witness;
  #leader: Member;
  #follower: Member;
  #snapshot: TestSnapshot | undefined;
  #lastNumber = 0;

  constructor(seed: number, observer: Observer, hasDisk = false) {
    const random = new Random(seed);
    this.#random = random;
    this.#observer = observer;
    this.plan = {
      seed,
      hasFailedHandler: random.happens(0.7),
      throws: random.oneOf(0.1, 0.3),
      format: seed % 3 === 0 ? 5 : 6,
      hasBatches: seed % 3 === 0 || seed % 2 === 0,
      calmAtUnixMs: Number.POSITIVE_INFINITY,
    };
    this.limits = {
      ...limits,
      workPendingMax: random.oneOf(1, 3, 100),
      timersBytesMax: random.oneOf(450, limits.timersBytesMax),
      deadlinesPerEntryMax: random.oneOf(2, 1_000),
      rowsRewrittenPerEntryMax: random.oneOf(1, 2, 5),
    };
    this.#witness = new Witness(this.plan, this.limits, observer);
    this.#diskWorld = { random, isCalm: true, count: observer.count };
    this.#leader = this.#newMember(hasDisk ? new SimulatedDisk(this.#diskWorld) : undefined);
    this.#follower = this.#newMember(undefined);
  }

  async run(): Promise<void> {
    for (const member of [this.#leader, this.#follower]) await member.start(undefined);
    this.#leader.lead(true);
    this.#changeVersion(this.plan.hasFailedHandler ? 1 : 2);
    await this.#leader.work();
    this.#propose({ type: "CreateSession", sessionId: CALLER, nonce: 0n, capabilities: {} });
    await this.#leader.work();
    const actions = this.#actions().flatMap(([weight, act]) => Array<() => unknown>(weight).fill(act));
    this.#diskWorld.isCalm = false;
    for (let step = 0; step < STEPS; step++) {
      await this.#random.pick(actions)();
      // A waiting request may be lost with its leader, and the next action may come between a build and its entry.
      await this.#pass(this.#random.around(150), this.#random.oneOf(0, 1, 4, 4, 4));
      await this.#tendDisk();
    }
    await this.#settle();
  }

  append(entry: LogEntry, format: LogFormat): void {
    const payload = encodeLogMessage(entry, format);
    const index = this.log.push(new Uint8Array(payload));
    const types = [...(entry.service ?? []), ...entry.records].map(({ type }) => type);
    this.#observer.note(() => `entry ${index} at ${entry.proposedAt}: ${types.join(", ")}`);
    this.#witness.apply(readLogEntry({ index, term: 1, payload }));
  }

  /** Each action with its frequency. */
  #actions(): readonly (readonly [number, () => unknown])[] {
    const random = this.#random;
    return [
      [28, () => this.#command()],
      [28, () => this.#work(0.35)],
      [6, () => this.#beginOrEndSession()],
      [12, () => this.#order(this.#drawOrder())],
      [7, () => this.#changeVersion(this.#witness.state.replicated.service.version === 2 ? 3 : 2)],
      [3, () => this.#pass(random.between(0, 30 * HOUR_MS))],
      [3, () => this.#elect()],
      [4, () => this.#restart()],
    ];
  }

  async #pass(ms: number, requestsMax?: number): Promise<void> {
    this.nowMs += Math.ceil(ms);
    if (this.#leader.wantsEntry) this.#propose();
    await this.#leader.work(requestsMax);
    await this.#follower.work();
  }

  #propose(...records: readonly LogRecord[]): void {
    this.#leader.step({ type: "records", records });
  }

  #command(): void {
    const { requestId, ...numbers } = this.#numbers();
    const payloads = [encodeCommandMessage({ type: "Act" }, 1)];
    this.#propose({ type: "Commands", ...numbers, firstRequestId: requestId, payloads });
  }

  /** Reports on some of the running attempts, and takes further jobs. */
  #work(failures: number): void {
    const random = this.#random;
    const reports = this.#witness.jobs.flatMap(
      ({ workId, state, attempts: attempt, waitsForMigration }): LogRecord[] => {
        if (state !== "running" || waitsForMigration || random.happens(failures / 2)) return [];
        const outcome: WorkOutcome = random.happens(failures)
          ? { type: "Failed", problem: "the worker fails" }
          : { type: "Done", result: encodeWorkResultMessage({ type: "Sent", workId, attempt }, 1) };
        return [{ type: "FinishWork", ...this.#numbers(), workId, attempt, outcome, isGateway: true }];
      },
    );
    this.#propose(...reports, { type: "TakeWork", ...this.#numbers(), capability: "Mail", count: 3 });
  }

  #numbers(): { readonly sessionId: string; readonly requestId: number; readonly lowestPendingRequestId: number } {
    const requestId = ++this.#lastNumber;
    return { sessionId: CALLER, requestId, lowestPendingRequestId: requestId };
  }

  #beginOrEndSession(): void {
    const open = [...this.#witness.state.replicated.sessions.keys()].find((sessionId) => sessionId !== CALLER);
    const number = ++this.#lastNumber;
    if (open !== undefined) this.#propose({ type: "CloseSession", sessionId: open, reason: "Expired" });
    else this.#propose({ type: "CreateSession", sessionId: `s${number}`, nonce: BigInt(number), capabilities: {} });
  }

  #drawOrder(): AdminCommand {
    const random = this.#random;
    const action = random.oneOf("Retry", "Cancel", "Drop");
    const { jobs } = this.#witness;
    const failed = jobs.filter(({ state }) => state === "failed");
    const workId = random.pickIfAny(failed.length > 0 && random.happens(0.7) ? failed : jobs)?.workId ?? 1;
    const changes = Array.from({ length: random.wholeBetween(1, 3) }, () =>
      random.happens(0.25) ? { delete: [drawItem(random).id] } : { put: drawItem(random) },
    );
    const combined = failed.find(({ piece }) => (piece as Mail).letters.length > 1);
    if (combined !== undefined && random.happens(0.7))
      return { type: "ChangeJobs", action: "Split", workIds: [combined.workId] };
    return random.oneOf<AdminCommand>(
      { type: "ChangeJobs", action, workIds: [workId] },
      { type: "ChangeTimers", action, names: [JSON.stringify(["tick", random.below(TIMER_KEYS)])] },
      { type: "ChangeRows", table: "items", changes, onlyNew: random.happens(0.3) },
    );
  }

  #order(order: AdminCommand): void {
    this.#leader.call({ type: "order", order, operator: "ann" });
  }

  #changeVersion(to: number): void {
    // The steps count their passes, so no round trip gives the same rows. It must then change nothing.
    const acceptsLoss = !this.plan.hasBatches && this.#random.happens(0.7);
    this.#leader.call({ type: "changeVersion", change: { to, acceptsLoss } });
  }

  #elect(): void {
    this.#leader.lead(false);
    [this.#leader, this.#follower] = [this.#follower, this.#leader];
    this.#leader.lead(true);
  }

  /** Kills a member, and restarts it with any release of the zone data, usually from a current snapshot. */
  async #restart(): Promise<void> {
    if (this.#random.happens(0.8)) this.#snapshot = await snapshotOf(viewOf(this.#leader.state));
    if (this.#random.happens(0.5)) this.#elect();
    this.#observer.note(() => `a member starts from entry ${this.#snapshot?.index ?? 0}`);
    this.#observer.count("system: restart");
    this.#follower = this.#newMember(this.#follower.disk);
    await this.#follower.start(this.#snapshot);
    if (this.#random.happens(0.5)) this.#elect();
  }

  /** Restarts the member whose disk has failed, or sometimes stores a checkpoint. */
  async #tendDisk(): Promise<void> {
    const disk = this.#leader.disk ?? this.#follower.disk;
    if (disk === undefined) return;
    if (!disk.hasFailed) {
      if (this.#random.happens(0.1)) disk.beginCheckpoint()();
      return;
    }
    if (this.#leader.disk === disk) this.#elect();
    this.#diskWorld.isCalm = true;
    this.#follower = this.#newMember(disk);
    await this.#follower.start(this.#snapshot);
    this.#elect();
    this.#diskWorld.isCalm = false;
  }

  #newMember(disk: SimulatedDisk | undefined): Member {
    return new Member(this, zoneData(this.#random.below(3)), disk);
  }

  async #settle(): Promise<void> {
    this.#diskWorld.isCalm = true;
    this.plan.calmAtUnixMs = this.nowMs + 1;
    for (let round = 0; round === 0 || !this.#witness.isSettled(this.nowMs); round++) {
      check(round < ROUNDS_MAX, "quiescence", () => "a timer, a job, a session's event or a migration is still owed");
      // Without a handler `failed`, a failed job stays until the operator retries it.
      for (const { workId, state, throws } of this.#witness.jobs)
        if (state === "failed" && throws === undefined)
          this.#order({ type: "ChangeJobs", action: "Retry", workIds: [workId] });
      this.#work(0);
      await this.#pass(round % 8 === 0 ? PAUSE_MAX_MS : 1);
    }
    this.#follower.catchUp();
    const scratchCount = (this.#leader.disk ?? this.#follower.disk)?.openScratchCount ?? 0;
    check(scratchCount === 0, "bounded memory", () => `builds have left ${scratchCount} scratch stores open`);
    const hasKeys = this.#witness.state.replicated.jobPort?.hasCustomKeys === true;
    check(!hasKeys, "job keys", () => "the key of a job outlives it");
    const [expected, ...states] = await Promise.all(
      [this.#witness, this.#leader, this.#follower].map(async ({ state }) =>
        (await snapshotOf(viewOf(state))).state.join(),
      ),
    );
    check(
      states.every((state) => state === expected),
      "members agree",
      () => "the members end with different rows",
    );
  }
}

const STEPS = 120;
const ROUNDS_MAX = 400;
const PAUSE_MAX_MS = 300_000;
