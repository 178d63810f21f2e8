import type { Member, MemberId } from "../../protocol/index.ts";
import type { IndexProgress } from "../../protocol/replicated/index-port.ts";
import type { StoreIdentity } from "../../protocol/replicated/store-identity.ts";
import type { SessionStatus } from "../../protocol/server/session-status.ts";
import type { Leadership, LoadProgress } from "../../storage/engine/consensus.ts";
import type { ContinuousBackupStatus } from "../archive/shipper-core.ts";

/** One session of a server, for operators. */
export interface ServedSession extends SessionStatus {
  /** The session's age in milliseconds, from this machine's clock and the clock of the leader that created it. */
  readonly ageMs: number;
}

/** The current state of a member, for operators. */
export interface ServerStatus {
  readonly memberId: MemberId;
  /** The address at which the member listens. */
  readonly address: string;
  /** `draining`: the member accepts no new commands, and answers the proposed ones before it stops. */
  readonly phase: "starting" | "serving" | "draining" | "stopped";
  readonly leadership: Leadership;
  /**
   * Whether the leader is missing in the server's `members`, so that clients cannot be directed to it. The leader then
   * usually belongs to another service that uses the same prefix of the same store. Left out if the server does not
   * know.
   */
  readonly isLedByStranger?: boolean;
  /** Whether another process already runs under this member's name. Left out if the server does not know. */
  readonly isNameTaken?: boolean;
  /** How far the member has come with loading its state. Left out unless it loads. */
  readonly loading?: Loading;
  /** Whether the member needs the snapshot of another member and cannot get it. Left out otherwise. */
  readonly lacksSnapshot?: boolean;
  /**
   * Why commands are not committed at present, although queries may work: the store lacks space, a write hangs, or the
   * last commit failed for another reason, which the event `commitFailed` gives. Left out if there is no such problem.
   */
  readonly commitProblem?: "storageFull" | "storageStalls" | "failed";
  /** The active version of the state machine. Left out if the server does not know. */
  readonly version?: number;
  /** Whether the rows of a service are still being rewritten in the active version. Left out otherwise. */
  readonly isRewriting?: boolean;
  /** @internal Whether the last batch of a migration has failed. Left out otherwise. */
  readonly isMigrationStalled?: boolean;
  /** @internal Where the rows and keys are, and the size of their files at the last checkpoint. Left out if they are in memory. */
  readonly stateOnDisk?: { readonly directory: string; readonly bytes: number };
  /** @internal The states from before changes of version that this member can reach. Left out if there are none. */
  readonly keptStates?: readonly KeptStateStatus[];
  /** @internal The indexes that this member is building. Left out if there are none. */
  readonly unbuiltIndexes?: readonly IndexProgress[];
  /** @internal The newest version that this member's code has. Left out if the server does not know. */
  readonly newestVersion?: number;
  /**
   * @internal Identifies the store's data. A restored copy has the same identity. Left out until the log records it.
   */
  readonly identity?: StoreIdentity;
  /** @internal Equal on the members that share a log at present, and different on all others. Left out if the engine has none. */
  readonly logId?: string;
  /** @internal Whether this member's HTTP API cannot reach the leader, although there is one. Left out otherwise. */
  readonly isCutOff?: boolean;
  /** The format of the log. Left out if the server does not know. */
  readonly logFormat?: number;
  /** The first entry at which this member's outcome differed from the leader's. Left out if there is none. */
  readonly divergedIndex?: number;
  /** Whether the service has moved to another store, so that it serves no client. Left out otherwise. */
  readonly isRetired?: boolean;
  /**
   * @internal By how much the service's time is ahead of this member's wall clock; negative if it is behind. Left out while
   * the time follows that clock.
   */
  readonly timeAheadMs?: number;
  /** @internal The bytes of the store, and the size at which it refuses commands. Left out if the engine does not know them. */
  readonly storage?: { readonly bytes: number; readonly quotaBytes: number };
  /** @internal Whether the member has the option `continuousBackup`. Left out otherwise. */
  readonly hasContinuousBackup?: boolean;
  /** @internal When this member last refused an idempotency key for lack of capacity. */
  readonly keyRefusedAtUnixMs?: number;
  /** @internal Left out unless the member leads, has the option `continuousBackup`, and has something to back up. */
  readonly continuousBackup?: ContinuousBackupStatus;
  /** Index of the last log entry that the member has applied. */
  readonly appliedIndex: number;
  /** Index of the newest entry that the member knows to be committed; `undefined` if the engine cannot tell. */
  readonly committedIndex: number | undefined;
  /** Number of the cluster's sessions, as far as this member has applied the log. */
  readonly sessionCount: number;
}

/** @internal The state from before an upgrade or a rollback. */
export interface KeptStateStatus {
  readonly name: string;
  /** A path on the member's machine, or a text of the engine. */
  readonly place: string;
  readonly fromVersion: number;
  readonly toVersion: number;
  /** The last entry that it contains. */
  readonly index: number;
  readonly keptAtUnixMs: number;
  readonly expiresAtUnixMs: number;
}

/** The progress of a member that loads its state. */
export interface Loading extends LoadProgress {
  /** Time since the last progress. */
  readonly idleMs: number;
  /** Whether that time has reached `limits.loadSilenceMaxMs`. */
  readonly isStalled: boolean;
}

/**
 * Whether the leader is missing in `members`. An empty list does not count, because clients are then told of no members
 * at all.
 */
export function isLedByStranger(
  leadership: Leadership,
  members: readonly Member[],
): leadership is { readonly role: "follower"; readonly leader: MemberId } {
  if (leadership.role === "leader" || leadership.leader === undefined || members.length === 0) return false;
  return !members.some(({ memberId }) => memberId === leadership.leader);
}
