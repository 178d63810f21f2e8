import type { Member, MemberId } from "../../protocol/index.ts";
import type { EngineReport } from "../../protocol/server/engine-event.ts";
import type { CheckpointRef } from "../state/files/checkpoint-files.ts";
import type { QueryNoteStore } from "./query-notes.ts";

export * from "../../protocol/member/engine-errors.ts";

/**
 * An ordered, durable, fenced log, as a server needs it. hawser has no consensus of its own across machines; an engine
 * behind this interface provides it. Every engine must keep these rules:
 *
 * 1. Once `propose` has resolved, its payload is entry `index` on every member, for ever, and `onEntry` receives the
 *    entries in the same order everywhere.
 * 2. A proposal rejected with `NotLeaderError` or `UnavailableError` is never in the log. If the payload might have
 *    been written, the error is `AmbiguousCommitError`: it can be committed at its `index` and nowhere else.
 * 3. The engine settles slot `index` before it proposes anything else, and never proposes a payload in a second slot.
 * 4. Terms fence: no entry of term t is appended after an entry, or a claim of leadership, of a later term.
 * 5. `onLeadership({ role: "leader" })` is called only after every entry of earlier terms was applied.
 * 6. One entry has at most `limits.entryBytesMax` bytes.
 * 7. `readBarrier` never resolves on a member that was deposed before the call.
 * 8. A deposed leader is told that it is a follower before it receives an entry of a later term.
 *
 * `engineConformance` of `hawser/testing` checks them. An engine of several members also needs `notes` for upgrades.
 */
export interface ConsensusEngine {
  /**
   * Loads the stored state, applies it, and then takes part in the cluster. Resolves when the stored state is applied.
   * `onLeadership` reports the leader before or after that; an engine of one member leads when this resolves. Rejects
   * with `EngineError` if the store cannot be used. Call it once.
   */
  start(application: Application): Promise<void>;
  /** The role that this member last reported through `onLeadership`. */
  readonly leadership: Leadership;
  /**
   * Index of the newest entry that this member knows to be committed. Entries above the applied one wait to be applied.
   * Entries that the engine leaves out do not count, because they would seem to wait for ever.
   * An engine that does not know this index leaves the property out; the lag of a member is then unknown.
   */
  readonly committedIndex?: number | undefined;
  /** Greatest length of a snapshot in bytes. An engine without a limit leaves the property out. */
  readonly snapshotBytesMax?: number | undefined;
  /**
   * Appends `payload` to the log. The bytes must not change afterwards. The promise settles as rules 1 and 2 describe.
   *
   * An engine need not group proposals, because the server puts all waiting commands into one payload and proposes the
   * next one after this promise has settled. Calls overlap only when the server adds an entry without commands. The
   * engine then appends the payloads one after the other, in the order of the calls.
   */
  propose(payload: Uint8Array): Promise<LogPosition>;
  /**
   * @internal Like `propose`, but the entry may use space that the store keeps in reserve. After a proposal has found the
   * store full, the server uses this to begin and end sessions, so that new clients can still read.
   */
  proposeFromReserve?(payload: Uint8Array): Promise<LogPosition>;
  /**
   * Resolves when this member has applied everything that was committed before the call. Reads are then linearizable.
   */
  readBarrier(): Promise<{ readonly index: number }>;
  /**
   * @internal Like `readBarrier`, but it also resolves on a member that does not lead. With this method followers answer
   * queries over HTTP themselves. After a rejection they ask the leader.
   */
  followerBarrier?(): Promise<{ readonly index: number }>;
  /** Whether each member stores its own snapshots. Otherwise the leader stores them for all. */
  readonly savesOnEveryMember?: boolean | undefined;
  /**
   * Stores a snapshot of the state after entry `index` for all members, then deletes the entries up to `index`. Only
   * the leader may do this; other members get `NotLeaderError`, unless `savesOnEveryMember` is true. After a failed call
   * the previous snapshot and the log are unchanged.
   */
  saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * @internal The value of `performance.now()` when the leader was last heard from. Without it, the leader counts as
   * alive.
   */
  readonly leaderHeardAt?: number | undefined;
  /** The current metrics of the store. The call must not wait for anything, and may come before `start`. */
  figures?(): EngineFigures;
  /**
   * Lets another member lead. The engine settles and delivers the outstanding proposals, resigns, and never claims the
   * leadership again. The promise resolves with the new leader as soon as it is known, and with `undefined` after
   * `timeoutMs`, or at once if the engine knows that no other member can lead. It never rejects.
   *
   * The server calls this once before `stop`, so that it can direct its clients to the successor. The engine may call
   * `onLeadership` meanwhile, and must do so before it delivers an entry of a later term.
   */
  handOver?(timeoutMs: number): Promise<MemberId | undefined>;
  /**
   * Asks another member to claim the leadership. This member leads until that happens, and may lead again
   * later. The promise resolves with the new leader, or with `undefined` if none is known soon after `timeoutMs`. It
   * never rejects.
   *
   * The server makes one such call at a time, and holds its commands back meanwhile. It also needs `notes` for
   * `moveLeadership`.
   */
  invite?(memberId: MemberId, timeoutMs: number): Promise<MemberId | undefined>;
  /**
   * @internal Says that this member's state is wrong from entry `index` on. Until it stops, it claims no leadership and stores no
   * snapshot, and it deletes its own snapshots that contain the entry. The server calls this within `onEntry` of a later
   * entry, and only if there are other members. The promise never rejects.
   */
  quarantine?(index: number): Promise<void>;
  /**
   * @internal Says that the leader's event loop may be blocked for this long from now on, so that its silence is no
   * reason for an election. The server calls this within `onEntry` on every member, and with 0 when the pause is over.
   */
  expectPause?(forMs: number): void;
  /**
   * @internal A text that is equal for the members that share a log at present, and differs for all others, including those
   * of a restored copy. `undefined` until it is known.
   */
  readonly logId?: string | undefined;
  /**
   * A text that only the members of this cluster know, and that a copy of the cluster does not share. `undefined` until it is
   * known. Members prove it to each other, because they act for any user. Without this method they prove only their keys.
   */
  secret?(): string | undefined;
  /** @internal For how long the members wait for a silent leader. */
  readonly electionTimeoutMs?: number | undefined;
  /** @internal Whether no other member can share this log, even if the option `members` names other servers. */
  readonly isSingleMember?: boolean | undefined;
  /** @internal The directory of a store on this machine. */
  readonly directory?: string | undefined;
  /**
   * @internal Whether a leader has shown activity since this member's start. Only an engine that honours `Application.mayLead` has
   * this property, because the server concludes that the cluster serves.
   */
  readonly hasHeardLeader?: boolean | undefined;
  /** @internal Where a service can keep its rows and keys on disk. */
  readonly stateHome?: StateHome | undefined;
  /**
   * The leader stores a backup here before it changes the version or the format of the log. Without it, either needs an
   * operator who accepts the loss. For a change of version a continuous backup does too.
   */
  readonly keptStates?: KeptStates | undefined;
  /**
   * One short note of each member, outside the log. The leader learns from them what the other members can run, so a
   * cluster without notes refuses upgrades. An engine of one member leaves the property out.
   */
  readonly notes?: MemberNotes | undefined;
  /** @internal Lets the members of a cluster warn each other of a query that has stopped one of them. */
  readonly queryNotes?: QueryNoteStore | undefined;
  /** Settles outstanding proposals, resigns, and releases every resource. You may call it twice. */
  stop(): Promise<void>;
}

/** A place for the backups that a leader takes by itself, before a change that cannot be undone. */
export interface KeptStates {
  /**
   * Stores the frames of a backup and its short label durably, in place of an earlier backup of that name. Resolves with where
   * an operator finds it.
   */
  keep(name: string, frames: AsyncIterable<Uint8Array>, label?: Uint8Array): Promise<string>;
  /** The complete backups that have a label, and that this member can delete. Every member calls this about once a minute. */
  list(): Promise<readonly KeptState[]>;
  /** Deletes a backup with its label, if it exists. Followers call this too. */
  delete(name: string): Promise<void>;
}

/** A backup in `KeptStates`. */
export interface KeptState {
  readonly name: string;
  readonly label: Uint8Array;
  /** Where an operator finds it. */
  readonly place: string;
}

/** @internal A place for the state on disk. */
export interface StateHome {
  /** It need not exist. The engine keeps other processes from it, from its first call of the application on. */
  readonly directory: string;
  /** Whether a snapshot may name a checkpoint in place of its rows and keys. */
  readonly takesCheckpoints: boolean;
  /** See `EngineFigures`. */
  unusedBytes?(): number | undefined;
  /** Given in a cluster, from the engine's first call of the application on. */
  readonly shared?: SharedCheckpoints | undefined;
  /** Given in a cluster. */
  readonly marks?: StorageMarks | undefined;
}

/** @internal Records which members should not take over the leadership, because their storage is short of space or damaged. */
export interface StorageMarks {
  post(isMarked: boolean): Promise<void>;
  read(): Promise<readonly MemberId[]>;
}

/** @internal The checkpoints of a cluster's member. Only the engine deletes them, because other members rely on them. */
export interface SharedCheckpoints {
  /** The checkpoint that this member has promised to the others. */
  readonly checkpoint: CheckpointRef | undefined;
  /** The damage that this process has found, and that for which it has fetched its state again. */
  readonly repair: { readonly damage: string | undefined; readonly formerDamage: string | undefined };
  /** Deletes a checkpoint that the application has made, unless a snapshot names it. Never rejects. */
  dropCheckpoint(name: string): Promise<void>;
  /**
   * Notes that the state is damaged. The member no longer gives it out, stops once another member can replace it, and
   * fetches it at its next start.
   */
  damaged(problem: string, foundBy: "check" | "read"): void;
}

/** Lets followers, which cannot write to the log, tell the leader something. Notes may be lost or old. */
export interface MemberNotes {
  /** Replaces this member's note. It works from the first call of the application until `stop`. */
  post(note: Uint8Array): Promise<void>;
  /** The last note of each member that has posted one. */
  read(): Promise<ReadonlyMap<MemberId, Uint8Array>>;
}

/**
 * The server's functions that an engine calls. Entries and snapshots arrive one at a time: the engine waits for each
 * promise before the next call.
 */
export interface Application {
  /** Called for every committed entry, in order, once per process. */
  onEntry(entry: Entry): void | Promise<void>;
  /** Called when the member's role has changed. */
  onLeadership(leadership: Leadership): void;
  /** Replaces the whole state by the state as of `snapshot.index`. The entries up to that index are not delivered. */
  onSnapshot(snapshot: SnapshotRef): Promise<void>;
  /**
   * Called when the engine has stopped for good, for example because of a corrupt log, a failed disk or a lost lock.
   */
  onFatal(error: Error): void;
  /**
   * Returns the index of an entry that an earlier process of this member could not apply, or 0. An engine that can choose
   * among snapshots asks once at its start, when `notes` can be read, and then begins with a snapshot that contains the
   * entry if there is one.
   */
  refusedIndex?(): Promise<number>;
  /**
   * Whether a snapshot of the present state lacks the time of its last entry, and so may be loaded only if an entry follows.
   * An engine asks at the beginning of `saveSnapshot`. Default: `true`.
   */
  snapshotNeedsEntry?(): boolean;
  /**
   * @internal The payload of entry 1, if this start creates the store. The engine writes both at once, so that no kill leaves
   * an empty store. An engine that cannot do this ignores the property.
   */
  readonly firstPayload?: Uint8Array | undefined;
  /**
   * @internal If given, the server does not act as a leader until this promise has resolved, so a member of a cluster should not claim the
   * leadership before. `start` must not wait for it. It never rejects.
   */
  readonly mayLead?: Promise<void> | undefined;
  /** @internal The server's option. With it, a snapshot may replace one of the same entry, as after a conversion. */
  readonly stateStorage?: "memory" | "disk" | undefined;
  /** @internal Whether this member's disk is full or damaged, so that it should lead only if no other member does. */
  hasBadDisk?(): boolean;
  /** Called when another process already runs under this member's name, and again when it no longer does. */
  onNameTaken?(isTaken: boolean): void;
  /**
   * The present addresses at which clients reach the service's members; empty if unknown. An engine that several
   * services share uses them to keep the services apart.
   */
  members?(): readonly Member[];
  /** Passes an event to the server's `onReport`, logger and metrics, or else to standard error. Never throws. */
  onReport?(event: EngineReport): void;
  /**
   * Called whenever loading has advanced in a way that `onSnapshot` and `onEntry` do not show. Probes tell a long start
   * from a hang by these calls, so do not call it for an attempt that merely restarts.
   */
  onProgress?(progress: LoadProgress): void;
  /**
   * Asks for a snapshot although none is due, for example because the log has filled the disk. The server soon calls
   * `saveSnapshot` with the index of the last applied entry, even if its last snapshot has the same index. It does so at
   * most once a second, and only while it serves and may save snapshots. A failure is reported as `snapshotFailed`.
   */
  requestSnapshot?(): void;
}

/** How far a member has come with loading its state. */
export interface LoadProgress {
  /**
   * `opening`: the store; `fetching`: a snapshot, from the store or from another member; `checking`: a snapshot's
   * checksums; `restoring`: the state machine reads a snapshot; `replaying`: it applies the entries after the snapshot;
   * `upgrading`: a service builds the state of a new version.
   */
  readonly step: "opening" | "fetching" | "checking" | "restoring" | "replaying" | "upgrading";
  /** Bytes that this step has handled so far, if known. */
  readonly doneBytes?: number | undefined;
  /** Bytes that this step must handle in all, if known. */
  readonly totalBytes?: number | undefined;
}

/** The metrics of an engine. It leaves out those that it does not have, or does not know yet. */
export interface EngineFigures {
  /** Bytes that count against `storageQuotaBytes`. */
  readonly storageBytes?: number | undefined;
  /** The size at which the store refuses commands: its quota, or its size and the free space of its disk together. */
  readonly storageQuotaBytes?: number | undefined;
  /** @internal The free space that the server keeps for itself, and that `storageQuotaBytes` leaves out. */
  readonly reserveBytes?: number | undefined;
  /** @internal The space within the store's file that only `hawser compact` returns to the disk. */
  readonly unusedBytes?: number | undefined;
  /** Whether the store refuses writes for lack of space, as far as this member knows, whether or not it leads. */
  readonly isStorageFull?: boolean | undefined;
  /** How long the current write has lasted; 0 if there is none. */
  readonly writeWaitMs?: number | undefined;
  /** Whether the log grows because too few members store snapshots on their own disks. */
  readonly lacksCopies?: boolean | undefined;
  /** Whether this member needs the snapshot of another member and cannot get it. */
  readonly lacksSnapshot?: boolean | undefined;
}

/** One committed entry of the log. */
export interface Entry {
  /**
   * The entry's position in the log, from 1 on, and above that of the last entry or snapshot. An index that the engine
   * leaves out means the same as an empty entry.
   */
  readonly index: number;
  /** The leadership in which the entry was proposed. */
  readonly term: number;
  /**
   * The proposed bytes. From `onEntry` on they belong to the application, because state machines may keep and change
   * parts of them. An engine that still needs the bytes keeps a copy.
   *
   * An empty payload changes nothing. Use it for the engine's own entries, such as Raft's no-op after an election.
   */
  readonly payload: Uint8Array;
}

/** The position at which a proposal was committed. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** A member's role, as far as the member knows it. */
export type Leadership =
  | { readonly role: "leader"; readonly term: number }
  | { readonly role: "follower"; readonly leader?: MemberId | undefined };

/** A stored snapshot, which can be read once. */
export interface SnapshotRef {
  /** Index of the last entry that the snapshot contains: exactly the one that `saveSnapshot` received. */
  readonly index: number;
  /** The chunks that `saveSnapshot` received, in order and with the same boundaries. */
  readonly chunks: AsyncIterable<Uint8Array>;
}
