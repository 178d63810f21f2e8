import type { JobQueue } from "./jobs/job-queue.ts";
import type { IdempotencyKeys } from "./keys/idempotency-keys.ts";
import type { StoredMessages } from "./migrator.ts";
import type { ServiceState } from "./service-state.ts";
import type { TimerTable } from "./timer-table.ts";

/** The parts of the replicated state that store messages of the service's schema. */
export interface KeepingParts {
  readonly jobs: JobQueue;
  readonly timers: TimerTable;
  readonly keys: IdempotencyKeys;
  readonly service: ServiceState;
}

export function storedMessages({ jobs, timers, keys }: KeepingParts, nowUnixMs: number): StoredMessages {
  return {
    jobs: () => jobs.jobs(),
    *timerNames() {
      for (const record of timers.view()) if (record.type === "Timer") yield record.name;
    },
    keys: () => keys.live(nowUnixMs),
    nowUnixMs,
    lastExpiries: keys.lastExpiries,
  };
}
