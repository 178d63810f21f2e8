import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { newestVersion, versions } from "../../../generated/log/versions.ts";

/** The version of `schema/log.yaml` whose rules apply, and in which snapshots and ordinary entries are stored. */
export type LogFormat = (typeof versions)[number];

export const newestLogFormat: typeof newestVersion = newestVersion;

/** A format to which a server can be limited, for the sake of an older hawser. */
export type OlderLogFormat = Exclude<LogFormat, typeof newestVersion>;

export const olderLogFormats: readonly OlderLogFormat[] = versions.filter((format) => format !== newestVersion);

/** A format to which an operator can switch a log. No log goes back to format 1. */
export type TargetLogFormat = Exclude<LogFormat, 1>;

export const targetLogFormats: readonly TargetLogFormat[] = versions.filter((format) => format !== 1);

/** The format of the log from which a snapshot was taken, given the snapshot's record `Service` if it has one. */
export function formatOfSnapshot(service: (SnapshotRecord & { readonly type: "Service" }) | undefined): LogFormat {
  return service === undefined ? 1 : ((service.format ?? 2) as LogFormat);
}

export function laterFormat(first: LogFormat, second: LogFormat): LogFormat {
  return first > second ? first : second;
}
