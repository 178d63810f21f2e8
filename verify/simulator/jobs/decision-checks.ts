import type { LogEntry, LogRecord } from "../../../generated/log/messages.ts";
import type { ServerMessage } from "../../../generated/protocol/messages.ts";
import { limits } from "../../../runtime/limits.ts";
import type { MemberEffect } from "../../../runtime/protocol/member/member-events.ts";
import type { AppliedEntry, StateEffect } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { MemberProcess } from "../member-process.ts";
import type { ServiceWorld } from "../service/world.ts";
import { check } from "../violation.ts";

/** What the checks know about one term of a leader. Times are those of the world's clock. */
interface Leadership {
  readonly beganAtMs: number;
  /** The attempts that the leader has started, each with the time at which it was first sent. */
  readonly begun: Map<number, number | undefined>;
  /** The job reports that the leader has proposed, and that have neither been applied nor failed. */
  readonly reports: Set<LogRecord & { readonly type: "FinishWork" }>;
  /** How many more jobs each gateway wants, by its session and the job type. */
  readonly demands: Map<string, number>;
}

/**
 * Checks that the leader starts an attempt only for a connected worker, and counts an attempt only if it had its full
 * time.
 */
export class DecisionChecks {
  readonly #world: ServiceWorld;
  readonly #leaderships = new Map<MemberProcess, Leadership>();
  #speaker: Leadership | undefined;
  readonly #started = new Map<number, string | undefined>();
  /** The jobs that the state reports as not started by any worker. For an ended job, this is the last report. */
  readonly #unstarted = new Set<number>();

  constructor(world: ServiceWorld) {
    this.#world = world;
  }

  did(member: MemberProcess, effect: MemberEffect): void {
    const event = effect.type === "told" ? effect.event : undefined;
    if (event?.type === "leadership")
      this.#leaderships.set(member, {
        beganAtMs: this.#world.nowMs,
        begun: new Map(),
        reports: new Set(),
        demands: new Map(),
      });
    const leadership = this.#leaderships.get(member);
    this.#speaker = leadership;
    if (leadership === undefined) return;
    const { begun, reports, demands } = leadership;
    if (effect.type === "propose" && effect.record.type === "TakeWork")
      demands.set(`${effect.record.sessionId} ${effect.record.capability}`, effect.record.count);
    if (effect.type === "propose" && effect.record.type === "FinishWork") reports.add(effect.record);
    if (event?.type === "proposalFailed" && event.record.type === "FinishWork") reports.delete(event.record);
    for (const one of event?.type === "applied" ? event.effects : []) {
      if (one.type !== "assigned") continue;
      begun.set(one.attempt.workId, undefined);
      const demand = `${one.sessionId} ${one.attempt.capability}`;
      if (demands.has(demand)) demands.set(demand, (demands.get(demand) ?? 0) - 1);
    }
  }

  /** Sees a sent message. The sender is the member of the last call of `did`. */
  said(message: ServerMessage): void {
    const begun = this.#speaker?.begun;
    for (const item of message.type === "Batch" ? message.items : [message]) {
      if (item.type === "WorkRequest" && item.payload.length > 0 && begun?.has(item.workId))
        begun.set(item.workId, begun.get(item.workId) ?? this.#world.nowMs);
    }
  }

  appends(member: MemberProcess, { decisions, records, service = [] }: LogEntry): void {
    const { memberId, replicated, core } = member;
    const leadership = this.#leaderships.get(member);
    if (leadership === undefined) return;
    const isHeld = service.some((record) => record.type === "Limits" && record.values["deadlinesPerEntryMax"] === 0);
    check(!isHeld, "timers", () => `${memberId} lets timers wait`);
    for (const { sessionId, isGateway, workIds, offers, room } of decisions?.begins ?? []) {
      const capability = offers[0] ?? replicated.jobs.get(workIds[0] ?? 0)?.capability;
      const wanted = leadership.demands.get(`${sessionId} ${capability}`) ?? 0;
      check(!isGateway || room <= wanted, "worker's limit", () => `${sessionId} wants ${wanted} jobs, not ${room}`);
      const status = [...(core.endpoint?.sessions(member.nowMs) ?? [])].find((each) => each.sessionId === sessionId);
      check(
        status?.connected === true,
        "fair attempt",
        () => `${memberId} gives jobs to ${sessionId}, which has no connection`,
      );
    }
    for (const { workId, attempt, counts } of decisions?.ends ?? []) {
      this.#world.count(counts ? "jobs: the leader ends an attempt" : "jobs: the leader takes a job back");
      if (counts) this.#checkEnd(member, leadership, workId, attempt);
    }
    for (const record of records) if (record.type === "FinishWork") leadership.reports.delete(record);
  }

  committed({ service = [] }: AppliedEntry, effects: readonly StateEffect[]): void {
    const { replicated } = this.#world.oracle;
    const { paused } = replicated.jobs;
    if (service.some(({ type }) => type === "PauseJobs")) this.#world.count("jobs: a type is paused");
    for (const effect of effects) {
      if (effect.type !== "assigned") continue;
      const { workId, capability } = effect.attempt;
      check(!paused.has(capability), "pause", () => `job ${workId} begins while ${capability} is paused`);
    }
    if (service.some(({ type }) => type === "Format")) this.#world.count(`jobs: format ${replicated.service.format}`);
    for (const { workId, begun } of replicated.jobs.jobs()) {
      if (begun === 0 && !replicated.jobs.mayHaveRun(workId)) this.#unstarted.add(workId);
      else this.#unstarted.delete(workId);
      this.#checkUnstarted(workId);
    }
  }

  started(workId: number, workKey: string | undefined): void {
    const first = this.#started.get(workId) ?? workKey;
    check(first === workKey, "stable keys", () => `job ${workId} had the key ${first}, and now has ${workKey}`);
    this.#started.set(workId, workKey);
    this.#checkUnstarted(workId);
  }

  #checkUnstarted(workId: number): void {
    const isWrong = this.#started.has(workId) && this.#unstarted.has(workId);
    check(!isWrong, "not started", () => `a worker has started job ${workId}, and the state says that none has`);
  }

  #checkEnd(member: MemberProcess, { begun, beganAtMs, reports }: Leadership, workId: number, attempt: number): void {
    const { memberId, replicated } = member;
    const { nowMs, profile } = this.#world;
    const job = replicated.jobs.get(workId);
    const timeoutMs = job?.policy?.timeoutMs ?? 0;
    const isReported = [...reports].some(
      (report) =>
        report.workId === workId &&
        report.attempt === attempt &&
        (job?.stage === "Taken" ? report.isGateway : report.sessionId === job?.holder),
    );
    check(!isReported, "fair attempt", () => `${memberId} ends an attempt at job ${workId}, whose report it has`);
    const sinceMs = begun.has(workId) ? begun.get(workId) : beganAtMs;
    check(
      sinceMs !== undefined,
      "fair attempt",
      () => `${memberId} counts an attempt at job ${workId}, which it has never sent`,
    );
    const hadMs = (nowMs - sinceMs) * (1 + profile.clockSkew) + 1;
    check(hadMs >= Math.min(timeoutMs, limits.workGraceMaxMs), "fair attempt", () => {
      return `${memberId} ends an attempt at job ${workId} after ${nowMs - sinceMs} of ${timeoutMs} ms`;
    });
  }
}
