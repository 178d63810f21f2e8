import type { JobQueue } from "./jobs/job-queue.ts";
import type { IdempotencyKeys } from "./keys/idempotency-keys.ts";
import type { KeyRecord } from "./keys/key-records.ts";
import type { StoredMessages, Transcoding } from "./migrator.ts";
import type { KeyMarks, ServiceState } from "./service-state.ts";
import type { TimerTable } from "./timer-table.ts";

/** The parts of the replicated state that store messages of the service's schema. */
export interface KeepingParts {
  readonly work: JobQueue;
  readonly timers: TimerTable;
  readonly keys: IdempotencyKeys;
  readonly service: ServiceState;
}

export function storedMessages({ work, timers, keys }: KeepingParts, nowUnixMs: number): StoredMessages {
  return {
    work: () => work.jobs(),
    *timerNames() {
      for (const record of timers.view()) if (record.type === "Timer") yield record.name;
    },
    keys: () => liveKeys(keys, nowUnixMs),
    nowUnixMs,
    watchKeys(listener) {
      keys.watchers.add(listener);
      return () => keys.watchers.delete(listener);
    },
  };
}

/**
 * Transcodes unfinished jobs and stored results to the version that was just activated, so that code without the other
 * version can read them. No digest covers these bytes, so a member of an earlier release, which leaves them unchanged,
 * still agrees.
 */
export function reword({ work, keys, service }: KeepingParts, { job, result }: Transcoding, nowUnixMs: number): void {
  work.reword(job);
  if (result === undefined) return;
  let marks: KeyMarks | undefined;
  for (const key of liveKeys(keys, nowUnixMs)) {
    const transcoded = key.result && result(key.result);
    if (transcoded !== undefined) keys.add({ ...key, result: transcoded.result });
    const needed = Math.max(transcoded?.neededVersion ?? 0, service.versionForKey(key.index));
    if (needed === 0) continue;
    const [from, to, version] = marks ?? [key.index, key.index, needed];
    marks = [Math.min(from, key.index), Math.max(to, key.index), Math.max(version, needed)];
  }
  service.keyMarks = marks;
}

function* liveKeys(keys: IdempotencyKeys, nowUnixMs: number): Generator<KeyRecord> {
  for (const record of keys.view()) if (record.type === "Key" && record.expiresAt > nowUnixMs) yield record;
}
