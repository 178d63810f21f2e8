import type { StateMachine } from "./state-machine.ts";

/** The versions that the code of a state machine can run. */
export interface MachineVersions {
  /** Whether the state machine states a version. One that does not has version 1. */
  readonly isDeclared: boolean;
  readonly oldestVersion: number;
  readonly version: number;
}

/**
 * Reads a state machine's versions. A state machine written before hawser had versions may use `version` for its own data,
 * so an invalid value counts as no version.
 */
export function versionsOf({
  version,
  oldestVersion,
}: Pick<StateMachine, "version" | "oldestVersion">): MachineVersions {
  if (!isVersion(version)) return { isDeclared: false, oldestVersion: 1, version: 1 };
  return { isDeclared: true, oldestVersion: oldestVersion ?? version, version };
}

export function isVersion(value: unknown): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 1 && value <= 0xffff_ffff;
}

/**
 * Whether a state machine has something that needs format 2 of the log, so that it cannot be running on a hawser that lacks
 * format 2. `versions` are the versions read at its start, because the state machine's own property `version` may be a
 * counter that commands raise.
 */
export function needsFormat2(machine: StateMachine, versions: MachineVersions = versionsOf(machine)): boolean {
  return versions.isDeclared || [machine.timerFired, machine.workDone, machine.workFailed].some(isHook);
}

/**
 * Whether a hook is a function. A state machine written before hawser had timers and counted jobs may keep its own data
 * under a hook's name.
 */
export function isHook<Hook>(member: Hook | undefined): member is Hook {
  return typeof member === "function";
}

/** The active version. An empty store gets the code's newest version with its first entry. */
export function activeVersionOf(
  { appliedIndex, service }: { readonly appliedIndex: number; readonly service: { readonly version: number } },
  versions: MachineVersions,
): number {
  return appliedIndex > 0 ? service.version : versions.version;
}
