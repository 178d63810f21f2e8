import type { LogEntry } from "../../../generated/log/messages.ts";
import { limits } from "../../../runtime/protocol/member/limits.ts";
import type {
  MemberCall,
  MemberEffect,
  MemberEvent,
  MemberRequest,
  ZoneData,
} from "../../../runtime/protocol/member/member-events.ts";
import type { Outcome } from "../../../runtime/protocol/member/procedures.ts";
import type { ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import type { LogFormat } from "../../../runtime/protocol/replicated/log-formats.ts";
import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import { TestJobs } from "../../../runtime/service/testing/test-jobs.ts";
import { TestMember, type TestSnapshot } from "../../../runtime/service/testing/test-member.ts";
import { NotLeaderError } from "../../../runtime/storage/engine/consensus.ts";
import type { SimulatedDisk } from "../disk.ts";
import { MemberShell, type Settle } from "../member-shell.ts";
import { check } from "../violation.ts";
import { Office, type Plan } from "./office.ts";

/** What a member needs of its world. */
export interface Cluster {
  readonly plan: Plan;
  readonly limits: ReplicatedLimits;
  readonly nowMs: number;
  /** The entries, from index 1 on. */
  readonly log: readonly Uint8Array[];
  append(entry: LogEntry, format: LogFormat): void;
}

/**
 * One process of a member, whose engine works only when the world says so. It assigns jobs as
 * `hawser/testing` does.
 */
export class Member {
  readonly state: TestMember;
  readonly disk: SimulatedDisk | undefined;
  readonly #cluster: Cluster;
  readonly #office: Office;
  readonly #shell: MemberShell;
  readonly #requests: { readonly settle: Settle; readonly request: MemberRequest; readonly term: number }[] = [];
  /** Grows with each change of the role. */
  #term = 0;
  #isLeader = false;
  #jobs: TestJobs | undefined;

  constructor(cluster: Cluster, zones: ZoneData, disk: SimulatedDisk | undefined) {
    this.disk = disk;
    this.#cluster = cluster;
    this.#office = new Office(cluster.plan, cluster.plan.seed % 2 === 0);
    this.state = new TestMember(this.#office.machine, cluster.limits);
    const host = {
      disk,
      now: () => cluster.nowMs,
      request: (request: MemberRequest, settle: Settle) =>
        void this.#requests.push({ request, settle, term: this.#term }),
      perform: (effect: MemberEffect) => this.#did(effect),
    };
    this.#shell = new MemberShell(host, {
      ...this.state,
      limits,
      zones,
      logFormatMax: cluster.plan.format,
      decide: (records) => this.#jobs?.decide(records),
    });
  }

  /** Whether a deadline has come, or the leader has a job to begin. */
  get wantsEntry(): boolean {
    const { nextDeadlineUnixMs = Number.POSITIVE_INFINITY } = this.state.replicated;
    const dueUnixMs = Math.min(nextDeadlineUnixMs, this.#jobs?.nextUnixMs ?? nextDeadlineUnixMs);
    return dueUnixMs <= this.#cluster.nowMs || this.#jobs?.hasChoice === true;
  }

  async start(from: TestSnapshot | undefined): Promise<void> {
    if (this.disk?.hasCheckpoint) await this.disk.restoreCheckpoint();
    else if (from !== undefined) await (this.disk ?? this.state).restore(from);
    const engineIndex = this.state.replicated.appliedIndex;
    if (engineIndex > 0) this.step({ type: "restored", engineIndex });
    this.catchUp();
    this.call({ type: "start" });
  }

  lead(isLeader: boolean): void {
    if (isLeader) this.catchUp();
    this.#term += 1;
    this.#isLeader = isLeader;
    this.#jobs = undefined;
    this.step({ type: "role", role: isLeader ? { role: "leader", term: this.#term } : { role: "follower" } });
  }

  call(call: MemberCall): void {
    this.#shell.call(call);
  }

  step(event: MemberEvent): void {
    this.#shell.step(event);
  }

  catchUp(): void {
    const { replicated } = this.state;
    for (const payload of this.#cluster.log.slice(replicated.appliedIndex)) {
      if (this.disk?.hasFailed) return;
      this.#office.notes.length = 0;
      this.#shell.apply(replicated.appliedIndex + 1, payload);
    }
  }

  /** A member stops if the digests in the log differ from its own. */
  #did(effect: MemberEffect): void {
    const { replicated } = this.state;
    if (this.disk?.hasFailed) return;
    const end = effect.type === "report" ? effect.report : effect;
    if (end.type === "refuse" || end.type === "failed") check(false, "members agree", () => String(end.error));
    if (effect.type !== "told" || effect.event.type !== "applied" || !this.#isLeader) return;
    this.#jobs?.applied(effect.event.effects);
    if (this.#jobs !== undefined || !replicated.sessions.has(CALLER)) return;
    this.#jobs = new TestJobs(replicated, () => this.#cluster.nowMs);
    this.#jobs.ask(CALLER, "Mail");
  }

  /** Performs at most `countMax` requests, and the requests that they cause. */
  async work(countMax: number = Number.POSITIVE_INFINITY): Promise<void> {
    this.#shell.ring();
    for (let count = 0; count < countMax; count++) {
      this.step({ type: "turn" });
      const next = this.#requests.shift();
      if (next === undefined || this.disk?.hasFailed) return;
      next.settle(await this.#perform(next.request, next.term));
    }
  }

  async #perform(request: MemberRequest, term: number): Promise<Outcome> {
    const migrator = migratorOf(this.state.stateMachine);
    // A row has the positions of the notes, which must be those that other members get at the entry.
    if (request.type === "build") this.#office.notes.length = 0;
    if (request.type === "remainingProblems") return { value: await migrator?.remainingProblems(request.version) };
    if (request.type !== "append" && request.type !== "readBarrier") return { value: undefined };
    if (!this.#isLeader || term !== this.#term) return { error: new NotLeaderError() };
    if (request.type === "append") this.#cluster.append(request.entry, request.format);
    this.catchUp();
    return { value: { index: this.#cluster.log.length } };
  }
}

/** The session that sends all commands, and takes all jobs. */
export const CALLER = "caller";
