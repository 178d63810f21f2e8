import type { EndAttempt, LogRecord } from "../../../generated/log/messages.ts";
import type {
  AppliedEntry,
  ReplicatedState,
  StateEffect,
} from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { AttemptEnded } from "../../../runtime/protocol/replicated/state-effect.ts";
import { askedJobsMax } from "../../../runtime/protocol/shared/negotiation.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";
import type { OpenJob } from "./plain-state.ts";

interface Progress {
  readonly job: OpenJob;
  failures: number;
  notBeforeUnixMs: number;
  running: { readonly sessionId: string; readonly isTaken: boolean; readonly endsAtUnixMs: number } | undefined;
}

interface Entry {
  readonly atUnixMs: number;
  readonly records: readonly LogRecord[];
  readonly effects: readonly StateEffect[];
  /** The attempts that the leader ends. */
  readonly ends: readonly EndAttempt[];
}

/** Checks that attempts begin and end only for a reason, at the right times, and that they are counted. */
export class Attempts {
  readonly #replicated: ReplicatedState;
  readonly #world: World;
  readonly #progress = new Map<number, Progress>();
  /** How many jobs each worker takes at once. Gateways have no entry. */
  readonly #jobsMax = new Map<string, number>();

  constructor(replicated: ReplicatedState, world: World) {
    this.#replicated = replicated;
    this.#world = world;
  }

  /** Starts to track those of these jobs that are new. */
  added(jobs: ReadonlyMap<number, OpenJob>): void {
    for (const [workId, job] of jobs) {
      if (this.#progress.has(workId)) continue;
      const notBeforeUnixMs = job.addedAtUnixMs + job.delayMs;
      this.#progress.set(workId, { job, failures: 0, notBeforeUnixMs, running: undefined });
    }
  }

  /** `open`: the jobs that are left after the entry. */
  committed(logged: AppliedEntry, effects: readonly StateEffect[], open: ReadonlyMap<number, OpenJob>): void {
    const { proposedAt: atUnixMs, records, decisions } = logged;
    const entry = { atUnixMs, records, effects, ends: decisions?.ends ?? [] };
    for (const record of records) {
      const jobsMax = record.type === "CreateSession" ? askedJobsMax(record.capabilities) : undefined;
      if (jobsMax !== undefined) this.#jobsMax.set(record.sessionId, jobsMax);
    }
    for (const effect of effects) {
      if (effect.type === "assigned") this.#assigned(effect, entry);
      else if (effect.type === "attemptEnded") this.#ended(effect, entry);
    }
    for (const [workId, progress] of this.#progress) {
      if (open.has(workId)) this.#remains(workId, progress, entry);
      else this.#progress.delete(workId);
    }
    for (const sessionId of this.#replicated.sessions.keys()) {
      const { length } = this.#replicated.attemptsOf(sessionId);
      check(
        length <= (this.#jobsMax.get(sessionId) ?? length),
        "worker's limit",
        () => `${sessionId} has ${length} jobs`,
      );
    }
  }

  #assigned({ sessionId, attempt: { workId, attempt } }: StateEffect & { type: "assigned" }, entry: Entry): void {
    const progress = this.#progress.get(workId);
    // One command may add a job and cancel it.
    if (progress === undefined) return;
    const { job, failures, notBeforeUnixMs, running } = progress;
    if (running !== undefined) this.#returned(workId, progress, entry);
    check(attempt === failures + 1 && entry.atUnixMs >= notBeforeUnixMs, "attempts", () => {
      return `attempt ${attempt} at job ${workId} begins at ${entry.atUnixMs}, after ${failures} failures and a pause until ${notBeforeUnixMs}`;
    });
    const isTaken = !this.#jobsMax.has(sessionId);
    progress.running = { sessionId, isTaken, endsAtUnixMs: entry.atUnixMs + job.timeoutMs };
  }

  #ended({ workId, attempt, outcome }: AttemptEnded, entry: Entry): void {
    const progress = this.#progress.get(workId);
    const told = () => `attempt ${attempt} at job ${workId} is ${outcome}: ${JSON.stringify(progress)}`;
    check(progress?.running !== undefined && attempt === progress.failures + 1, "attempts", told);
    const { job, running } = progress;
    const reports = reportsOn(workId, progress, entry);
    const isLate = entry.ends.some((end) => end.workId === workId && end.counts);
    const isOver = isLate || (!running.isTaken && endOf(running, entry) !== undefined);
    const hasReason = reports.includes("Done") || (outcome !== "done" && (reports.includes("Failed") || isOver));
    check(
      hasReason && (outcome === "done" || (outcome === "failed") === (attempt === job.attemptsMax)),
      "attempts",
      told,
    );
    this.#world.count(`attempt ${outcome}`);
    progress.running = undefined;
    progress.failures += 1;
    progress.notBeforeUnixMs = entry.atUnixMs + job.retryAfterMs * 2 ** (attempt - 1);
  }

  #remains(workId: number, progress: Progress, entry: Entry): void {
    const { running } = progress;
    if (running === undefined) return;
    if (this.#replicated.attempt(workId) === undefined) {
      this.#returned(workId, progress, entry);
      return;
    }
    const isOver = !running.isTaken && endOf(running, entry) !== undefined;
    check(!isOver, "attempts", () => `job ${workId} runs beyond its session`);
  }

  /**
   * Checks an attempt that ended without being counted. Only its worker, or the leader, can declare that it
   * never started.
   */
  #returned(workId: number, progress: Progress, entry: Entry): void {
    const { running } = progress;
    const isClosed = running?.isTaken === false && endOf(running, entry) === "ClientShutdown";
    const isTakenBack = entry.ends.some((end) => end.workId === workId && !end.counts);
    check(isClosed || isTakenBack || reportsOn(workId, progress, entry).includes("Returned"), "attempts", () => {
      return `an attempt at job ${workId} has ended, and is not counted`;
    });
    this.#world.count("job returned");
    progress.running = undefined;
  }
}

/** The outcomes that an entry's records report for the running attempt, from sessions that may end it. */
function reportsOn(workId: number, { failures, running }: Progress, { records }: Entry): readonly string[] {
  return records.flatMap((record) => {
    if (record.type !== "FinishWork" || record.workId !== workId || record.attempt !== failures + 1) return [];
    return (running?.isTaken ? record.isGateway : record.sessionId === running?.sessionId) ? [record.outcome.type] : [];
  });
}

/** Why a session has ended in this entry, if it has. */
function endOf({ sessionId }: { readonly sessionId: string }, { effects }: Entry): string | undefined {
  for (const effect of effects) if (effect.type === "ended" && effect.sessionId === sessionId) return effect.reason;
  return undefined;
}
