/**
 * Failed jobs and the jobs in ordered queues are rows. From format 4 of the log on, these rules keep the rows of one job type
 * from stopping the rest of the service. They depend only on the state and the logged limits, so all members decide alike.
 * A handler may store an error, so the errors name a job type by its capability, which no rename changes.
 */

import { hasJobReserves } from "../../../protocol/replicated/format-features.ts";
import { reserveOf } from "../../../protocol/replicated/jobs/job-reserve.ts";
import { howToRaise, limitError } from "../../../protocol/replicated/limits.ts";
import { limitsOf } from "../../../protocol/replicated/logged-limits.ts";
import { systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { predates } from "../old-formats/former-rules.ts";
import type { Transactor } from "../transactions/transactor.ts";
import type { SystemTables } from "./system-tables.ts";

/** Refuses a new job while failed and waiting ones take too much memory, because a failure itself can never be refused. */
export function checkFailures(calls: Transactor, tables: SystemTables, jobType: string, byteLength: number): void {
  const waitingBytes = tables.waiting.stored.bytes;
  const bytes = tables.failedJobs.stored.bytes + waitingBytes;
  if (bytes === 0) return;
  const limits = limitsOf(calls.context);
  const bytesMax = limits.workPendingBytesMax;
  const failedBytes = tables.failedJobs.bytesOfJobType(jobType);
  const capability = calls.code.jobNames.capability(jobType);
  if (bytes <= bytesMax) {
    // A small heap is full long before that limit. The leader lowers the capacity of the tables as the heap fills up.
    if (failedBytes > reserveOf(bytesMax) && exceedsQuota(calls, failedBytes))
      throw quotaError(
        calls,
        `too many jobs of the type ${capability} have failed: retry or drop them with hawser jobs`,
      );
    return;
  }
  const system = systemCallsOf(calls.context);
  const hasReserves = hasJobReserves(system.logFormat()) && waitingBytes <= bytesMax;
  // Unfinished jobs count too, because all of them may fail and move into the heap.
  if (hasReserves && failedBytes + system.jobBytesOf(capability) + byteLength <= reserveOf(bytesMax)) return;
  const problem =
    tables.waiting.size > 0
      ? "too many events wait for the migration: let it end or call it off"
      : "too many jobs have failed: retry or drop them with hawser jobs";
  // A handler may have stored the released wording, which older logs must give again.
  const ofType = hasReserves ? `. The job type ${capability} has no reserve left` : "";
  throw limitError("workPendingBytesMax", `${problem}, or ${howToRaise(limits, "workPendingBytesMax")}${ofType}`);
}

/** Refuses a job that would wait in an ordered queue, if its type would leave too little of the tables to others. */
export function checkQueued(calls: Transactor, tables: SystemTables, jobType: string, byteLength: number): void {
  if (!exceedsQuota(calls, tables.queued.bytesOfJobType(jobType), byteLength)) return;
  const problem = `too many jobs of the type ${calls.code.jobNames.capability(jobType)} wait in ordered queues`;
  throw quotaError(calls, `${problem}: start workers, cancel the jobs with hawser jobs`);
}

/** A migration has no quota, because the leader checks that all its jobs fit. */
function exceedsQuota({ context, database }: Transactor, usedBytes: number, addedBytes = 0): boolean {
  if (database.isDraft || database.opensAll || predates("jobQuotas", database, context)) return false;
  if (!hasJobReserves(systemCallsOf(context).logFormat())) return false;
  const capacityBytes = systemCallsOf(context).tablesCapacityBytes() ?? limitsOf(context).tablesBytesMax;
  const freeBytes = capacityBytes - database.sums.bytes - addedBytes;
  return usedBytes + addedBytes > QUOTA_PER_FREE_BYTE * freeBytes;
}

function quotaError({ context }: Transactor, text: string): RangeError {
  return limitError("tablesBytesMax", `${text}, or ${howToRaise(limitsOf(context), "tablesBytesMax")}`);
}

/** A job type gets four fifths of what the others leave free. Outcomes in logs depend on this number. */
const QUOTA_PER_FREE_BYTE = 4;
