import type { Member } from "../../../../protocol/index.ts";
import type {
  AmbiguousCommitError,
  EngineError,
  Entry,
  Leadership,
  LogPosition,
  NotLeaderError,
  UnavailableError,
} from "../../consensus.ts";
import type { ClusterSnapshot } from "../../stored-records.ts";
import type { RequestFailure, Transaction, TransactionResult, WatchEvent } from "../client/etcd-api.ts";
import type { CopyPlace, SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import type { FetchSource } from "./snapshot-search.ts";

/** An event that the shell reports to a member. Events with an id that the member no longer waits for are ignored. */
export type EtcdEvent =
  /** Starts the member: it opens or creates the store and loads its contents. Comes once, before every other event. */
  | { readonly type: "start" }
  /**
   * Append this payload to the log. One `settle` answers it, in this step or later. The shell has checked the length.
   */
  | { readonly type: "propose"; readonly proposalId: number; readonly payload: Uint8Array }
  /** Never claim the leadership again, because the application's state is wrong. */
  | { readonly type: "quarantine" }
  /** Ends the option `isHeldBack`. */
  | { readonly type: "mayLead" }
  /** The leader may be silent for this long without losing the leadership. 0 cancels that. */
  | { readonly type: "pauseExpected"; readonly forMs: number }
  /** Pass a read barrier. One `settleBarrier` answers it. `mayFollow`: the member need not lead. */
  | { readonly type: "readBarrier"; readonly barrierId: number; readonly mayFollow?: boolean }
  /** The outcome of a `call`. Each call gets exactly one of these two events. */
  | { readonly type: "answered"; readonly callId: number; readonly result: TransactionResult }
  | { readonly type: "failed"; readonly callId: number; readonly failure: RequestFailure }
  /** Events in the order in which etcd sent them. Events of one revision may arrive in two parts. */
  | { readonly type: "watched"; readonly watchId: number; readonly events: readonly WatchEvent[] }
  /** The stream is alive: etcd has established the watch, or has answered `askProgress`. */
  | { readonly type: "progress"; readonly watchId: number }
  /**
   * The stream has ended by itself, or could not be opened. `failure.reason` is `compacted` if etcd has deleted the
   * revision at which the watch was to begin. No event of a watch follows this one, or follows `unwatch`.
   */
  | { readonly type: "watchEnded"; readonly watchId: number; readonly failure: RequestFailure }
  /** The application has applied entry `index`, and all entries before it. */
  | { readonly type: "applied"; readonly index: number }
  /** The application has restored the snapshot of the last `restore`. */
  | { readonly type: "restored" }
  /**
   * Some chunks of the last `restore` could not be read. Either a newer snapshot has replaced them, or, with `failure`,
   * etcd has not answered for `limits.etcdPatienceMs`. The member loads again.
   */
  | { readonly type: "restoreFailed"; readonly failure: RequestFailure | undefined }
  | DiskEvent
  /**
   * An error that no further attempt can correct: `onEntry` or `onSnapshot` threw, or a chunk is damaged. The member
   * ends with `fatal`, which carries the same error.
   */
  | { readonly type: "broken"; readonly error: Error }
  /**
   * The application's code cannot use the snapshot or the entry that it has received last, so it needs a snapshot that contains
   * the entry `index`. The shell has dropped the entries that waited. Once in a start, the member then loads the newest snapshot
   * of the cluster. Otherwise, or if none is recent enough, this has the effect of `broken`.
   */
  | ({ readonly type: "refused" } & Refusal)
  /** The instant `nextDeadline` has come. Early or unnecessary events of this type do no harm. */
  | { readonly type: "deadline" }
  /**
   * Refuse new requests, settle the pending ones, resign, and never lead again. One `handedOver` answers it within
   * `timeoutMs`. Comes at most once, before `stop`.
   */
  | { readonly type: "handOver"; readonly timeoutMs: number }
  /**
   * Ask this member to take over, for `timeoutMs`. One `invitationEnded` answers it, and no other `invite` comes before that
   * answer.
   */
  | { readonly type: "invite"; readonly memberId: string; readonly timeoutMs: number }
  /** Refuse new requests, settle the pending ones, resign, and report `stopped`. Repetitions change nothing. */
  | { readonly type: "stop" };

/** An event about the snapshots on the members' own disks. */
export type DiskEvent =
  /**
   * A snapshot of the application's state is on this member's disk, flushed and complete. `needsEntry`: it counts only
   * when an entry follows it. `keptIndex`: the log should keep the entries after this one, even if the previous snapshot has them.
   * `replaces`: it takes the place of a snapshot of the same entry, as after a conversion.
   */
  | {
      readonly type: "snapshotWritten";
      readonly file: SnapshotFile;
      readonly needsEntry: boolean;
      readonly keptIndex?: number | undefined;
      readonly replaces?: boolean;
    }
  /** The last `fetch` has made more progress than any earlier one since the application last restored a snapshot. */
  | { readonly type: "fetching" }
  /**
   * The last `fetch` has ended. `file`: the snapshot, flushed and complete. `failure`: the reason why there is none.
   * `isOwnDisk`: whether that reason is this member's disk, so that another holder would not help.
   */
  | { readonly type: "fetched"; readonly file: SnapshotFile }
  | { readonly type: "fetchFailed"; readonly failure: string; readonly isOwnDisk: boolean }
  /** A file is not on this member's disk, or it was damaged and is deleted. This can come at any time. */
  | { readonly type: "fileLost"; readonly digest: string }
  /**
   * The file of the last `restore` cannot be read. `isOwnDisk`: the file may be intact, but the system refuses to read it,
   * for example for lack of file descriptors. Otherwise `fileLost` has come before. The member loads again.
   */
  | { readonly type: "readFailed"; readonly failure: string; readonly isOwnDisk: boolean }
  /** The disk has failed while it read this file. The file stays, but the copy of another member is better. */
  | { readonly type: "fileUnreadable"; readonly file: SnapshotFile }
  /** The outcome of a `probe`. `failure`: why the snapshot does not count. Each probe gets exactly one. */
  | { readonly type: "probed"; readonly probeId: number; readonly failure: string | undefined };

/** See the event `refused`. */
export interface Refusal {
  readonly index: number;
  readonly error: EngineError;
}

/**
 * An action that the shell performs for a member. The shell performs all effects of a step, in this order, before the
 * next step.
 */
export type EtcdEffect =
  /**
   * Send this transaction once, to the current endpoint for calls, and report the outcome within `timeoutMs`. The shell
   * must not retry it.
   */
  | {
      readonly type: "call";
      readonly callId: number;
      readonly transaction: Transaction;
      readonly timeoutMs: number;
    }
  /** Watch `StoreKeys.watchedFrom` up to `watchedEnd` from this revision on, without deletions. */
  | { readonly type: "watch"; readonly watchId: number; readonly fromRevision: number }
  /** End this watch, and report nothing more about it. */
  | { readonly type: "unwatch"; readonly watchId: number }
  /** Ask etcd for a progress notification on the stream of this watch. */
  | { readonly type: "askProgress"; readonly watchId: number }
  /**
   * Send later calls, or open later watches, at the next endpoint in the list, because the current one does not work.
   */
  | { readonly type: "rotate"; readonly of: "calls" | "watches" }
  /** Deliver these entries to the application, after all earlier ones, and report `applied`. */
  | { readonly type: "deliver"; readonly entries: readonly Entry[] }
  /**
   * Read the chunks of this snapshot, in etcd or on this member's disk, and give it to the application, then report
   * `restored`, `restoreFailed`, `readFailed` or `broken`. No delivered entry is waiting at this point, and none is
   * delivered before the answer.
   */
  | { readonly type: "restore"; readonly snapshot: ClusterSnapshot | SnapshotFile }
  /**
   * Copy this snapshot from another member's disk to this one's, and report `fetched` or `fetchFailed`. `promised`: the
   * digest in this member's own record. Older snapshots may be deleted to make room.
   */
  | {
      readonly type: "fetch";
      readonly holder: string;
      readonly copy: SnapshotCopy;
      readonly promised: string | undefined;
    }
  /**
   * Ask the holder at its address whether it has this snapshot, and report `probed`. `isThorough`: the holder reads the
   * whole file and compares its digests.
   */
  | { readonly type: "probe"; readonly probeId: number; readonly copy: SnapshotCopy; readonly isThorough: boolean }
  /** Ask the application for a snapshot, because this member has lost its newest one. */
  | { readonly type: "snapshotWanted" }
  /** Delete every complete snapshot of this store on this member's disk except these. The first one is promised. */
  | { readonly type: "keepFiles"; readonly digests: readonly string[] }
  /** Report that this member is behind, and cannot get the snapshot that it needs. */
  | { readonly type: "snapshotMissing"; readonly problem: string }
  /** Report another problem that an operator should know of. */
  | { readonly type: "engineProblem"; readonly problem: string }
  /** Report that etcd had no store, and that this member has created an empty one. */
  | { readonly type: "storeCreated" }
  /** Let etcd delete its history before this revision. */
  | { readonly type: "compact"; readonly revision: number }
  /**
   * Report this role to the application. Comes only when the role has changed; at first a member is a follower without
   * a leader.
   */
  | { readonly type: "leadership"; readonly leadership: Leadership }
  /** Report that another process already runs under this member's name, or that it no longer does. */
  | { readonly type: "nameTaken"; readonly isTaken: boolean }
  /**
   * Let `start` resolve: everything that was stored at the start is applied, and the watch is established. Comes once.
   */
  | { readonly type: "started" }
  /** Answers `handOver`. `successor`: the member that leads now; `undefined` if none has taken over. */
  | { readonly type: "handedOver"; readonly successor: string | undefined }
  /** Answers `invite`. `successor`: the member that leads now; `undefined` if no other one is known to. */
  | { readonly type: "invitationEnded"; readonly successor: string | undefined }
  | { readonly type: "settle"; readonly proposalId: number; readonly outcome: ProposalOutcome }
  | { readonly type: "settleBarrier"; readonly barrierId: number; readonly outcome: BarrierOutcome }
  /**
   * The member has failed permanently. Earlier effects have settled everything and reported the role "follower". Before
   * `started`, `start` rejects with this error.
   */
  | { readonly type: "fatal"; readonly error: Error }
  /** The member has stopped as requested. No effect follows. */
  | { readonly type: "stopped" };

/** The outcome of a proposal. */
export type ProposalOutcome =
  | { readonly type: "committed"; readonly position: LogPosition }
  | { readonly type: "rejected"; readonly error: NotLeaderError | UnavailableError | AmbiguousCommitError };

/** The outcome of a read barrier. `index`: the last entry that was applied when the barrier was settled. */
export type BarrierOutcome =
  | { readonly type: "reached"; readonly index: number }
  | { readonly type: "rejected"; readonly error: NotLeaderError | UnavailableError };

/** Options of `EtcdCore`. Times are in milliseconds. */
export interface EtcdCoreOptions {
  /** The member's name, unique in its cluster. Clients see it as the leader's name. */
  readonly memberId: string;
  /** Returns the addresses at which clients reach the service's members; empty if unknown. */
  readonly hosts: () => readonly Member[];
  /** Whether this member's disk is full or damaged, so that it should lead only if no other member does. */
  readonly hasBadDisk?: (() => boolean) | undefined;
  /** The prefix of every key, which lets several clusters share an etcd. */
  readonly prefix: string;
  /** A member claims the leadership if it hears from no leader for between 1 and 1.5 times this long. */
  readonly electionTimeoutMs: number;
  /**
   * How a read barrier asks etcd for the leader. `write` is correct with every version. `read` saves a write, but needs
   * a version whose linearizable reads are never stale: at least 3.5.28, 3.6.9 or 3.7.
   */
  readonly barrier: "write" | "read";
  /**
   * Creates a random UUID, which identifies the store if this member creates it. Each attempt needs its own. Otherwise
   * a store that was emptied between two attempts would get the same identity again.
   */
  readonly newStoreId: () => string;
  /** Whether the start fails if etcd has no store. Default: the member creates one. */
  readonly mustExist?: boolean | undefined;
  /** An entry that an earlier process could not apply. The start prefers a snapshot that contains it. */
  readonly refusedIndex?: number | undefined;
  /** Whether the member claims no leadership before the event `mayLead`. */
  readonly isHeldBack?: boolean | undefined;
  /** Returns random numbers from 0 up to 1, for elections. */
  readonly random: () => number;
  /** Given if this member keeps snapshots on its own disk. */
  readonly snapshots?: MemberSnapshots | undefined;
}

/** The snapshots on a member's own disk. */
export interface MemberSnapshots {
  readonly place: CopyPlace;
  /** The complete snapshots on the disk when the member starts, whichever store they belong to. */
  readonly files: readonly SnapshotFile[];
  /** Further snapshots, which may be damaged. They are loaded only if neither etcd nor another member has the state. */
  readonly lastResorts?: readonly SnapshotFile[];
  /** Returns the member from which this one last fetched a checkpoint. Only that member's checkpoints share its files. */
  readonly source?: () => FetchSource | undefined;
  /**
   * Whether snapshots are also stored in etcd. `false`: the leader stops storing them there as soon as two members have
   * promised their own. `true`: the leader stores them there again. `undefined`: no change.
   */
  readonly inEtcd: boolean | undefined;
}
