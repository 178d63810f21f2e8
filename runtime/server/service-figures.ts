import type { ServerTally } from "../protocol/server/server-tally.ts";
import type { Observe } from "../telemetry/telemetry.ts";
import type { OwnLimits } from "./limit-option.ts";
import type { ServiceStatus } from "./service-status.ts";

/** Reads the metrics of timers, work, idempotency keys and watches. `nowUnixMs`: the service's time. */
export function collectService(
  observe: Observe,
  status: ServiceStatus,
  tally: Readonly<ServerTally>,
  nowUnixMs: number,
  { replicated, endpoint }: OwnLimits,
): void {
  for (const state of ["delayed", "waiting", "running"] as const) {
    const count = status.work.reduce((sum, work) => sum + work[state], 0);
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
  for (const [part, size, limit] of [
    ["timers", status.timerBytes, replicated.timersBytesMax],
    ["idempotency_keys", status.keyBytes, replicated.idempotencyKeysBytesMax],
    ["watches", status.watchBytes, endpoint.watchBytesMax],
    ...(status.tables === undefined ? [] : [["tables", status.tables.bytes, status.tables.bytesMax] as const]),
    ...(status.heap === undefined ? [] : [["heap", status.heap.bytes, status.heap.bytesMax] as const]),
  ] as const) {
    observe("hawser.server.memory.size", size, { part });
    observe("hawser.server.memory.limit", limit, { part });
  }
}
