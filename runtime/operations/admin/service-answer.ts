import type { ServiceStatus } from "../monitoring/service-status.ts";
import type { JobTypeRow, ServiceAnswer } from "./answers.ts";
import { limits } from "./limits.ts";

/**
 * The part of the status that shows timers, jobs, keys and watches. Its length is bounded, whatever the service does.
 */
export function serviceAnswer({ work, failedAttempts, nextDeadlineUnixMs, ...counts }: ServiceStatus): ServiceAnswer {
  const largest = work.toSorted((one, other) => sizeOf(other) - sizeOf(one)).slice(0, limits.adminWorkRowsMax);
  const { queuedJobs = 0, waitingJobs = 0 } = counts.systemTables ?? {};
  return {
    ...counts,
    nextDeadlineUnixMs: nextDeadlineUnixMs ?? null,
    work: largest.sort((one, other) => (one.capability < other.capability ? -1 : 1)).map(shortened),
    workKinds: work.length,
    workUnfinished: work.reduce((sum, row) => sum + sizeOf(row), queuedJobs + waitingJobs),
    failedAttempts: failedAttempts.map((row) => shortened(counts.systemTables ? { ...row, problem: "" } : row)),
  };
}

function sizeOf({ delayed, waiting, running }: JobTypeRow): number {
  return delayed + waiting + running;
}

function shortened<Row extends { readonly capability: string }>(row: Row): Row {
  const { capability } = row;
  return capability.length <= NAME_LENGTH_MAX
    ? row
    : { ...row, capability: `${capability.slice(0, NAME_LENGTH_MAX)}…` };
}

const NAME_LENGTH_MAX = 100;
