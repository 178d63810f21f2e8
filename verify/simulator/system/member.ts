import type { LogEntry } from "../../../generated/log/messages.ts";
import { NotLeaderError } from "../../../runtime/engine/consensus.ts";
import { readLogEntry } from "../../../runtime/engine/log-reading.ts";
import { limits } from "../../../runtime/protocol/member/limits.ts";
import { MemberCore } from "../../../runtime/protocol/member/member-core.ts";
import type {
  MemberCall,
  MemberEvent,
  MemberRequest,
  ZoneData,
} from "../../../runtime/protocol/member/member-events.ts";
import type { Outcome } from "../../../runtime/protocol/member/procedures.ts";
import type { ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import type { LogFormat } from "../../../runtime/protocol/replicated/service-state.ts";
import { TestMember, type TestSnapshot } from "../../../runtime/testing/test-member.ts";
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

/** One process of a member: a shell of the real core, whose engine works only when the world says so. */
export class Member {
  readonly state: TestMember;
  readonly #cluster: Cluster;
  readonly #office: Office;
  readonly #core: MemberCore;
  readonly #requests: { readonly requestId: number; readonly request: MemberRequest; readonly term: number }[] = [];
  /** Grows with each change of the role. */
  #term = 0;
  #isLeader = false;
  #lastCallId = 0;

  constructor(cluster: Cluster, zones: ZoneData) {
    const never = Number.POSITIVE_INFINITY;
    this.#cluster = cluster;
    this.#office = new Office(cluster.plan);
    this.state = new TestMember(this.#office.machine, cluster.limits);
    this.#core = new MemberCore({
      ...this.state,
      memberIds: () => [],
      engine: {},
      clocks: () => [cluster.nowMs, cluster.nowMs],
      zones,
      newEpoch: () => 1,
      limits,
      logFormatMax: cluster.plan.isOrdered ? 3 : 2,
      snapshotEntries: never,
      snapshotBytes: never,
      snapshotStretchMax: 1,
      snapshotAtStop: false,
    });
  }

  async start(from: TestSnapshot | undefined): Promise<void> {
    if (from !== undefined) {
      await this.state.restore(from);
      this.step({ type: "restored", engineIndex: from.index });
    }
    this.catchUp();
    this.call({ type: "start" });
  }

  lead(isLeader: boolean): void {
    if (isLeader) this.catchUp();
    this.#term += 1;
    this.#isLeader = isLeader;
    this.step({ type: "role", role: isLeader ? { role: "leader", term: this.#term } : { role: "follower" } });
  }

  call(call: MemberCall): void {
    this.step({ type: "call", callId: ++this.#lastCallId, call });
  }

  /** A member stops if the digests in the log differ from its own. */
  step(event: MemberEvent): void {
    for (const effect of this.#core.step(event, this.#cluster.nowMs)) {
      if (effect.type === "request") this.#requests.push({ ...effect, term: this.#term });
      const end = effect.type === "report" ? effect.report : effect;
      if (end.type === "refuse" || end.type === "failed") check(false, "members agree", () => String(end.error));
    }
  }

  catchUp(): void {
    const { replicated } = this.state;
    for (const payload of this.#cluster.log.slice(replicated.appliedIndex)) {
      const entry = readLogEntry({ index: replicated.appliedIndex + 1, term: 1, payload: new Uint8Array(payload) });
      this.#office.notes.length = 0;
      this.step({ type: "entry", entry, byteLength: payload.length });
    }
  }

  /** Performs up to so many requests, and those that follow from them. */
  async work(countMax: number = Number.POSITIVE_INFINITY): Promise<void> {
    if ((this.#core.nextDeadline ?? Number.POSITIVE_INFINITY) <= this.#cluster.nowMs) this.step({ type: "deadline" });
    for (let count = 0; count < countMax; count++) {
      this.step({ type: "turn" });
      const next = this.#requests.shift();
      if (next === undefined) return;
      this.step({ type: "settled", requestId: next.requestId, outcome: await this.#perform(next.request, next.term) });
    }
  }

  async #perform(request: MemberRequest, term: number): Promise<Outcome> {
    const migrator = migratorOf(this.state.stateMachine);
    if (request.type === "beginTrial") return { value: await migrator?.beginTrial(request.change) };
    if (request.type === "leftBehind") return { value: await migrator?.leftBehind(request.version) };
    if (request.type !== "append" && request.type !== "readBarrier") return { value: undefined };
    if (!this.#isLeader || term !== this.#term) return { error: new NotLeaderError() };
    if (request.type === "append") this.#cluster.append(request.entry, request.format);
    this.catchUp();
    return { value: { index: this.#cluster.log.length } };
  }
}
