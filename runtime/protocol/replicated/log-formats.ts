import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { newestVersion, versions } from "../../../generated/log/versions.ts";

/** The version of `schema/log.yaml` whose rules apply, and in which snapshots and ordinary entries are stored. */
export type LogFormat = (typeof versions)[number];

export const newestLogFormat: typeof newestVersion = newestVersion;

/** The format that members of the previous release of hawser read. A leader writes no earlier one. */
export const oldestWrittenFormat = 5;

export const writtenLogFormats: readonly LogFormat[] = versions.filter((format) => format >= oldestWrittenFormat);

/** The format of the log from which a snapshot was taken, given the snapshot's record `Service` if it has one. */
export function formatOfSnapshot(service: (SnapshotRecord & { readonly type: "Service" }) | undefined): LogFormat {
  return service === undefined ? 1 : ((service.format ?? 2) as LogFormat);
}

export function laterFormat(first: LogFormat, second: LogFormat): LogFormat {
  return first > second ? first : second;
}
