import type { LogEntry } from "../../../generated/log/messages.ts";
import type { Job } from "../../../runtime/protocol/replicated/jobs/job.ts";
import type {
  AppliedEntry,
  ReplicatedState,
  StateEffect,
} from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { MemberProcess } from "../member-process.ts";
import { decodeWorkMessage } from "../service/generated/codec.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";

/** The limits of the type `Job`. The type `Chore` has none. */
export interface Scheduling {
  readonly concurrency: number | undefined;
  readonly attemptsPerSecond: number | undefined;
}

export const CHORE_PRIORITY = 5;

export function priorityOfJob({ slot }: { readonly slot: number }): number {
  return slot % 2;
}

/** Checks priorities and limits, as docs/services/jobs.md#priorities-and-limits describes them. */
export class SchedulingChecks {
  readonly #oracle: ReplicatedState;
  readonly #scheduling: Scheduling;
  readonly #world: World;
  /** When each attempt of the type `Job` began, by the time of entries. */
  readonly #begins: number[] = [];
  /** For each epoch and worker: the job types that the worker got while the other type waited, newest last. */
  readonly #choices = new Map<string, ("Job" | "Chore" | "neither")[]>();

  constructor(oracle: ReplicatedState, scheduling: Scheduling, world: World) {
    this.#oracle = oracle;
    this.#scheduling = scheduling;
    this.#world = world;
  }

  /** Checks the limits in the log. They must hold across changes of leader. */
  committed({ proposedAt }: AppliedEntry, effects: readonly StateEffect[]): void {
    const { concurrency = Number.POSITIVE_INFINITY, attemptsPerSecond } = this.#scheduling;
    const { running = 0 } = this.#oracle.figures.work.get("Job") ?? {};
    check(running <= concurrency, "job limits", () => `${running} attempts run at once`);
    for (const effect of effects) {
      if (effect.type !== "assigned" || effect.attempt.capability !== "Job" || attemptsPerSecond === undefined)
        continue;
      const count = this.#begins.push(proposedAt);
      for (const [at, since] of this.#begins.entries()) {
        const allowed = Math.max(1, attemptsPerSecond / 20) + ((proposedAt - since) * attemptsPerSecond) / 1_000;
        check(
          count - at <= allowed + 1e-6,
          "job limits",
          () => `${count - at} attempts begin in ${proposedAt - since} ms`,
        );
      }
    }
  }

  /**
   * Checks the order of started jobs against the leader's own state. Jobs that have lost an attempt are left out,
   * because they wait for a suitable worker.
   */
  appends({ replicated: { jobs }, memberId }: MemberProcess, { decisions, epoch }: LogEntry): void {
    const chosen = new Set(decisions?.begins.flatMap(({ workIds }) => workIds));
    if (chosen.size === 0) return;
    const left = [...jobs.jobs()].filter(
      ({ workId, capability, stage, lost }) =>
        stage === "Waiting" && lost === 0 && !chosen.has(workId) && !jobs.paused.has(capability),
    );
    for (const { sessionId, isGateway, workIds } of decisions?.begins ?? []) {
      for (const job of workIds.map((workId) => jobs.get(workId) as Job)) {
        const passed = left.find((other) => other.capability === job.capability && isBefore(other, job));
        check(passed === undefined, "job order", () => `${memberId} begins job ${job.workId} before ${passed?.workId}`);
        if (!isGateway) this.#chose(`${epoch} ${sessionId}`, job, left);
      }
    }
  }

  #chose(worker: string, { capability }: Job, left: readonly Job[]): void {
    const { concurrency, attemptsPerSecond } = this.#scheduling;
    const isFree = capability === "Job" || (concurrency ?? attemptsPerSecond) === undefined;
    const hadRival = isFree && left.some((other) => other.capability !== capability);
    const last = [
      ...(this.#choices.get(worker) ?? []).slice(-10),
      hadRival ? (capability as "Job" | "Chore") : ("neither" as const),
    ];
    this.#choices.set(worker, last);
    if (hadRival) this.#world.count("jobs: two types compete");
    const countOf = (type: string, among: number) => last.slice(-among).filter((each) => each === type).length;
    check(countOf("Job", 10) <= 1, "job order", () => `${worker} gets the lower priority twice in ten jobs`);
    // Starvation is checked only with a single worker, because jobs that other workers got also count as turns.
    const isAlone = this.#world.clients.filter(({ name }) => !name.startsWith("caller")).length === 1;
    // Ten in a row are possible: a tenth job goes to the higher priority if the lower one had the job just before.
    check(countOf("Chore", 11) < 11 || !isAlone, "job order", () => `${worker} lets the lower priority starve`);
  }
}

function isBefore(one: Job, other: Job): boolean {
  const priorityOf = ({ capability, payload }: Job) =>
    capability === "Job" ? priorityOfJob(decodeWorkMessage(payload).message) : 0;
  return (priorityOf(other) - priorityOf(one) || one.workId - other.workId) < 0;
}
