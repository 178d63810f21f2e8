import type { MigrationStep } from "../protocol/replicated/system-port.ts";

/** Options of `Server.upgrade`. */
export interface UpgradeOptions {
  /** The version to activate, which may be a lower one. The former version calls off a stalled migration. Default: the state machine's `version`. */
  readonly version?: number | undefined;
  /** How long to wait for the members' answers. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Lets a service's change go on although it loses data that the version has no place for: values of ignorable fields on a
   * way back, answers that idempotency keys keep, and rows of a removed table that `versionChanged` has not carried over.
   */
  readonly acceptLoss?: boolean | undefined;
  /**
   * The format of the log. With 2, hawser 0.2.0 can use the store again. Without `version` the active version stays. Default: 3 if all
   * members can use it, unless the version is a lower one.
   */
  readonly logFormat?: 2 | 3 | undefined;
  /** Only tries a service's change on a copy, and rejects as the change would. No other member is asked. */
  readonly onlyTry?: boolean | undefined;
}

/** The version that is in force, and the entry at which `Server.upgrade` has put it in force or, if it was already, confirmed it. */
export interface Upgrade {
  readonly index: number;
  readonly version: number;
  /** What each function of `migrations` has done in the dry run. Left out if the change has none. */
  readonly steps?: readonly MigrationStep[] | undefined;
}

/** Options of `Server.moveLeadership`. */
export interface MoveLeadershipOptions {
  /** The member that should lead. If it leads already, nothing happens. Default: any other member. */
  readonly to?: string | undefined;
  /** How long to look for a member that takes over. Default: 5 s. */
  readonly timeoutMs?: number | undefined;
}

/** Options of `Server.setTime`. */
export interface SetTimeOptions {
  /** Whether to move the time by more than `limits.clockCatchUpMaxMs` although timers, work or keys depend on it. */
  readonly force?: boolean | undefined;
}

/** The entry from which on the service's time is the leader's wall clock. `movedMs` is negative if the time went back. */
export interface TimeSet {
  readonly index: number;
  readonly movedMs: number;
}
