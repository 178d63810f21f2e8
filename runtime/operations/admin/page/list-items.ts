import type { JobRow, TimerRow } from "../answers.ts";
import { formatDate, formatDuration, formatNumber } from "./format.ts";

/** What the page says about a job or a timer. It leaves out the parts that are false or undefined. */
export interface Item {
  readonly title: string;
  /** Identifies the job or timer in an admin command; `undefined` unless it has failed. */
  readonly retry: { readonly kind: "jobs" | "timers"; readonly id: number | string } | undefined;
  readonly facts: readonly (string | false)[];
  readonly data: readonly unknown[];
  readonly errors: readonly (string | undefined)[];
}

export function jobItem(job: JobRow): Item {
  const { type = "Job", ...fields } = job.piece ?? {};
  return {
    title: `${type} ${job.workId}`,
    retry: job.state === "failed" ? { kind: "jobs", id: job.workId } : undefined,
    facts: job.failedAtUnixMs === undefined ? unfinishedFacts(job) : failureFacts(job, job.failedAtUnixMs),
    data: [Object.keys(fields).length > 0 && fields, job.result],
    errors: [job.problem, job.error],
  };
}

export function timerItem(timer: TimerRow): Item {
  const title = `${timer.kind} ${JSON.stringify(timer.key) ?? timer.name}`;
  if (timer.failedAtUnixMs === undefined)
    return { title, retry: undefined, facts: pendingFacts(timer), data: [], errors: [] };
  return {
    title,
    retry: { kind: "timers", id: timer.name },
    facts: [formatDate(timer.failedAtUnixMs), ...tries(timer.throws, timer.retryAtUnixMs)],
    data: [],
    errors: [timer.error ?? "The error was not stored, because there are too many failures."],
  };
}

function unfinishedFacts({ state, untilUnixMs, attempts, line, waitsForMigration }: JobRow): Item["facts"] {
  if (waitsForMigration) return [WAITS_FOR_MIGRATION];
  return [
    state === "delayed" && untilUnixMs !== undefined ? `delayed until ${formatDate(untilUnixMs)}` : state,
    attempts > 0 && `attempts: ${formatNumber(attempts)}`,
    line !== undefined && `in the ordered queue ${line}`,
  ];
}

function failureFacts(job: JobRow, failedAtUnixMs: number): Item["facts"] {
  return [
    formatDate(failedAtUnixMs),
    `attempt ${formatNumber(job.attempts)}`,
    job.line !== undefined && `blocks the ordered queue ${job.line}`,
    ...(job.state === "handled" ? [] : tries(job.throws, job.untilUnixMs)),
  ];
}

function pendingFacts({ dueAtUnixMs, repeats, waitsForMigration }: TimerRow): Item["facts"] {
  return [
    dueAtUnixMs !== undefined && `due ${formatDate(dueAtUnixMs)}`,
    repeats !== undefined && `repeats ${scheduleText(repeats)}`,
    waitsForMigration === true && WAITS_FOR_MIGRATION,
  ];
}

function scheduleText(repeats: NonNullable<TimerRow["repeats"]>): string {
  if ("cron" in repeats) return `at ${repeats.cron} in ${repeats.zone ?? "UTC"}`;
  const { everyMs } = repeats;
  return `every ${everyMs % 1_000 === 0 ? formatDuration(everyMs) : `${formatNumber(everyMs)} ms`}`;
}

function tries(throws: number | undefined, nextUnixMs: number | undefined): Item["facts"] {
  return [
    throws !== undefined && `its handler has thrown ${throws === 1 ? "once" : `${formatNumber(throws)} times`}`,
    nextUnixMs === undefined ? "waits for an operator" : `next try ${formatDate(nextUnixMs)}`,
  ];
}

const WAITS_FOR_MIGRATION = "its handler waits for a migration";
