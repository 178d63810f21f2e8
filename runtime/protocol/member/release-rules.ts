import type { ServiceRecord } from "../../../generated/log/messages.ts";
import { hasBuilds } from "../replicated/format-features.ts";
import { type LogFormat, laterFormat, oldestWrittenFormat } from "../replicated/log-formats.ts";
import type { MachineVersions } from "../replicated/machine-versions.ts";
import type { AppliedEntry, ReplicatedState } from "../replicated/replicated-state.ts";
import type { MemberOptions } from "./member-events.ts";

/** What an entry has besides its time and the records of sessions. */
export type EntryHead = Pick<AppliedEntry, "check" | "service"> & { readonly format: LogFormat };

/** Why a member cannot apply an entry. */
export type Objection = { readonly type: "version"; readonly version: number } | { readonly type: "restoring" };

/**
 * The head of a leader's next entry. `firstFormat`: the format in which an empty log begins. The leader's limits come
 * first, so that they apply to the other records.
 */
export function entryHead(
  replicated: ReplicatedState,
  versions: MachineVersions,
  firstFormat: LogFormat,
  service: readonly ServiceRecord[] | undefined,
  limitsOf: () => Readonly<Record<string, number>> | undefined = () => replicated.wantedLimits,
): EntryHead {
  const head = headWithoutLimits(replicated, versions, firstFormat, service);
  const values = limitsOf();
  return values === undefined ? head : { ...head, service: [{ type: "Limits", values }, ...(head.service ?? [])] };
}

function headWithoutLimits(
  { service: state, appliedIndex }: ReplicatedState,
  versions: MachineVersions,
  firstFormat: LogFormat,
  service: readonly ServiceRecord[] | undefined,
): EntryHead {
  if (appliedIndex === 0) {
    const first: readonly ServiceRecord[] = [
      { type: "Format", format: firstFormat },
      { type: "Version", version: versions.version },
    ];
    return { format: firstFormat, service: [...first, ...(service ?? [])] };
  }
  const check = state.checks.next(appliedIndex);
  // The final backup of a retired store must not change.
  if (state.format < oldestWrittenFormat && !state.isRetired) {
    const format = oldestWrittenFormat;
    return { format, check, service: [{ type: "Format", format }, ...(service ?? [])] };
  }
  // An earlier format cannot name the format that the log switches to.
  const { format } = service?.findLast((record) => record.type === "Format") ?? state;
  return { format: laterFormat(format as LogFormat, oldestWrittenFormat), check, service };
}

/** The versions in which a member applies entries. Before format 6, code also served those that precede its migrations. */
export function appliedVersions({ replicated, versions, oldestKnownVersion }: MemberOptions): MachineVersions {
  if (hasBuilds(replicated.service.format) || oldestKnownVersion === undefined) return versions;
  return { ...versions, oldestVersion: oldestKnownVersion };
}

/** Returns why a member with these versions cannot run an entry, regardless of the entry's outcome check. */
export function incompatibilityOf(
  replicated: ReplicatedState,
  entry: AppliedEntry,
  own: MachineVersions,
): Objection | undefined {
  let activeVersion = replicated.service.version;
  let callsMachine = entry.records.length > 0;
  if (entry.service !== undefined) {
    for (const record of entry.service) {
      if (record.type === "Restoring") return { type: "restoring" };
      if (record.type === "EndSessions" || record.type === "Wake") callsMachine = true;
      if (record.type !== "Version") continue;
      // A change calls `versionChanged` in the new version, unless it begins the log.
      callsMachine ||= record.version !== activeVersion && replicated.appliedIndex > 0;
      activeVersion = record.version;
    }
  }
  // An entry that does not call the state machine is accepted even if its version is too old, like those after the last
  // snapshot.
  const canRun = activeVersion <= own.version && (activeVersion >= own.oldestVersion || !callsMachine);
  return canRun ? undefined : { type: "version", version: activeVersion };
}

/** The version in which an entry can call the state machine; `undefined` if it calls nothing. */
export function calledVersion(
  { service: state, appliedIndex }: ReplicatedState,
  { records, service = [], decisions }: Pick<AppliedEntry, "records" | "service" | "decisions">,
): number | undefined {
  const { version } = service.findLast((record) => record.type === "Version") ?? state;
  const isChange = version !== state.version && appliedIndex > 0;
  const hasEvents = service.some(({ type }) => type === "EndSessions" || type === "Wake");
  const endsAttempts = decisions !== undefined && decisions.ends.length > 0;
  return records.length > 0 || isChange || hasEvents || endsAttempts ? version : undefined;
}

/** Returns the earlier entry at which this member diverged from the leader, according to the check in `entry`. */
export function divergence(replicated: ReplicatedState, { check }: AppliedEntry): number | undefined {
  return check && replicated.service.checks.firstDifference(check);
}
