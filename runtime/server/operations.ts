import type { newestLogFormat } from "../protocol/replicated/log-formats.ts";
import type { MigrationStep } from "../protocol/replicated/system-port.ts";

/** Options of `Server.upgrade`. */
export interface UpgradeOptions {
  /**
   * The version to activate, which may be a lower one. Naming the previous version cancels a stalled migration.
   * Default: the state machine's `version`.
   */
  readonly version?: number | undefined;
  /** How long to wait for the members' answers. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Lets the upgrade or rollback proceed although it loses data that the target version cannot hold: values of
   * ignorable fields in a rollback, answers stored with idempotency keys, and rows of a removed table that
   * `versionChanged` has not carried over. It also proceeds if the state from before cannot be kept.
   */
  readonly acceptLoss?: boolean | undefined;
  /**
   * Switches the log to the newest format now, or rejects with the reason why the leader has not done so by itself. With
   * `acceptLoss` it keeps no backup for the previous hawser. Without `version` the active version stays.
   */
  readonly logFormat?: typeof newestLogFormat | undefined;
  /**
   * Only does a dry run on a copy of the service's state, and rejects as the real change would. No other member is
   * asked.
   */
  readonly onlyTry?: boolean | undefined;
}

/**
 * The active version, and the entry at which `Server.upgrade` activated it, or confirmed that it was already active.
 */
export interface Upgrade {
  readonly index: number;
  readonly version: number;
  /** What each function of `migrations` has done in the build. Left out if the change has none. */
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
  /**
   * Whether to move the time by more than `limits.clockCatchUpMaxMs` although timers, jobs or idempotency keys depend
   * on it.
   */
  readonly force?: boolean | undefined;
}

/**
 * The entry from which the service's time equals the leader's wall clock. `movedMs` is negative if the time went back.
 */
export interface TimeSet {
  readonly index: number;
  readonly movedMs: number;
}
