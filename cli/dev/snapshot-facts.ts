import { identityIn } from "../../runtime/protocol/replicated/store-identity.ts";
import { NEVER } from "../../runtime/service/machine/system/failures.ts";
import { jobTimer } from "../../runtime/service/machine/system/system-jobs.ts";
import type { SnapshotRecord } from "../../runtime/storage/engine/inspection/index.ts";

/** The version of the service that is active. */
export function versionIn(records: readonly SnapshotRecord[]): number {
  return records.find((record) => record.type === "Service")?.version ?? 1;
}

/** The name of the service that has written the store. */
export function serviceNameIn(records: readonly SnapshotRecord[]): string | undefined {
  return identityIn(records.find((record) => record.type === "Service")?.limits)?.service;
}

/** The timers and jobs whose handlers have crashed the process. Only an operator starts their next try. */
export interface Stalled {
  readonly timers: readonly string[];
  readonly jobs: readonly number[];
}

export function stalledIn(records: readonly SnapshotRecord[]): Stalled {
  const names = records.flatMap((record) => (record.type === "Timer" && record.at === NEVER ? record.name : []));
  return {
    timers: names.filter((name) => jobOfTimer(name) === undefined),
    jobs: names.flatMap((name) => jobOfTimer(name) ?? []),
  };
}

/** The job whose next try this timer starts; `undefined` for all other timers. */
export function jobOfTimer(name: string): number | undefined {
  const workId = Number(/\d+$/.exec(name)?.[0]);
  return jobTimer(workId) === name ? workId : undefined;
}
