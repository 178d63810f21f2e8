import type { ServerTally } from "../../protocol/server/server-tally.ts";
import type { OwnLimits } from "../../server/limit-option.ts";
import type { Observe } from "../../shared/telemetry/telemetry.ts";
import type { ServiceStatus } from "./service-status.ts";

/**
 * Reads the metrics of tables, handlers, timers, jobs, idempotency keys and watches. `nowUnixMs`: the service's time.
 */
export function collectService(
  observe: Observe,
  status: ServiceStatus,
  tally: Readonly<ServerTally>,
  nowUnixMs: number,
  { replicated, endpoint }: OwnLimits,
): void {
  for (const state of ["delayed", "waiting", "running"] as const) {
    const count = status.work.reduce((sum, jobs) => sum + jobs[state], 0);
    observe("hawser.server.work", count, { state });
  }
  for (const outcome of ["done", "retried", "failed"] as const) {
    observe("hawser.server.work.attempts", tally.attempts[outcome], { outcome });
  }
  observe("hawser.server.work.failed", status.workFailed);
  observe("hawser.server.timers", status.timers);
  const overdueMs = nowUnixMs - (status.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY);
  observe("hawser.server.deadlines.overdue", Math.max(0, overdueMs) / 1e3);
  observe("hawser.server.deadlines.wakes", tally.wakes);
  observe("hawser.server.idempotency_keys", status.keys);
  observe("hawser.server.watches", status.watches);
  observe("hawser.server.watches.runs", tally.watchRuns);
  observe("hawser.server.watches.answers", tally.watchAnswers, { outcome: "result" });
  observe("hawser.server.watches.answers", tally.watchErrors, { outcome: "error" });
  collectTables(observe, status);
  collectHandlers(observe, status);
  const { systemTables: system } = status;
  for (const [part, size, limit] of [
    ["timers", status.timerBytes, replicated.timersBytesMax],
    ["idempotency_keys", status.keyBytes, replicated.idempotencyKeysBytesMax],
    ["watches", status.watchBytes, endpoint.watchBytesMax],
    ...(status.tables === undefined ? [] : [["tables", status.tables.bytes, status.tables.bytesMax] as const]),
    ...(system === undefined ? [] : [["failed_jobs", system.failedJobBytes, replicated.workPendingBytesMax] as const]),
    ...(status.heap === undefined ? [] : [["heap", status.heap.bytes, status.heap.bytesMax] as const]),
  ] as const) {
    observe("hawser.server.memory.size", size, { part });
    observe("hawser.server.memory.limit", limit, { part });
  }
}

function collectTables(observe: Observe, { tableSizes = [], systemTables: system }: ServiceStatus): void {
  for (const { name: table, rows, bytes } of tableSizes) {
    observe("hawser.server.tables.rows", rows, { table });
    observe("hawser.server.tables.size", bytes, { table });
  }
  if (system === undefined) return;
  for (const [table, rows] of [
    ["failed_timers", system.failedTimers],
    ["failed_jobs", system.failedJobs],
    ["handled_jobs", system.handledJobs],
    ["lines", system.lines],
    ["queued_jobs", system.queuedJobs],
    ["repeating_timers", system.repeatingTimers],
    ["zones", system.zones],
    ["errors", system.errors],
  ] as const) {
    observe("hawser.server.system_tables.rows", rows, { table });
  }
}

function collectHandlers(observe: Observe, status: ServiceStatus): void {
  const { handlers = [], otherHandlers = [], refusalsByRule = {} } = status;
  for (const [rule, count] of Object.entries(refusalsByRule)) observe("hawser.server.rules.refusals", count, { rule });
  for (const { kind, message, totalMs, ...counts } of handlers) {
    for (const outcome of ["answered", "refused", "threw"] as const) {
      observe("hawser.server.handlers.calls", counts[outcome], { kind, message, outcome });
    }
    observe("hawser.server.handlers.time", totalMs / 1e3, { kind, message });
  }
  for (const { handler, answered, threw, totalMs } of otherHandlers) {
    observe("hawser.server.other_handlers.calls", answered, { handler, outcome: "returned" });
    observe("hawser.server.other_handlers.calls", threw, { handler, outcome: "threw" });
    observe("hawser.server.other_handlers.time", totalMs / 1e3, { handler });
  }
  for (const { handler, slow, rowsRead, rowsWritten } of [...handlers, ...otherHandlers]) {
    observe("hawser.server.handlers.slow_calls", slow, { handler });
    observe("hawser.server.handlers.rows", rowsRead, { handler, access: "read" });
    observe("hawser.server.handlers.rows", rowsWritten, { handler, access: "written" });
  }
}
