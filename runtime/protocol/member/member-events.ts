import type { JobDecisions, LogEntry, LogRecord, OwnedArchive } from "../../../generated/log/messages.ts";
import type { MemberId, QueryFailure, SessionId } from "../../../generated/protocol/messages.ts";
import type { ZoneRules } from "../../../generated/tables/messages.ts";
import type { LogFormat } from "../replicated/log-formats.ts";
import type { MachineVersions } from "../replicated/machine-versions.ts";
import type { VersionChange } from "../replicated/migrator.ts";
import type { AppliedEntry, ReplicatedState } from "../replicated/replicated-state.ts";
import type { StateMachine } from "../replicated/state-machine.ts";
import type { AdminCommand, AdminCommandDone, JobTypesCommand, MigrationStep } from "../replicated/system-port.ts";
import type { VersionBuild } from "../replicated/version-builds.ts";
import type { DiskBudget } from "../server/disk-budget.ts";
import type { HeapBudget } from "../server/heap-budget.ts";
import type { Role, ServerEffect, ServerEndpointOptions, ServerEvent } from "../server/server-events.ts";
import type { MemberLimits } from "./limits.ts";
import type { Outcome } from "./procedures.ts";

/** The replicated state with its state machine. */
export interface MemberState {
  readonly replicated: ReplicatedState;
  readonly stateMachine: StateMachine;
  /** The versions that the state machine had when the member was created. */
  readonly versions: MachineVersions;
  /** See `assertOwnService`. */
  readonly serviceNames?: readonly string[];
}

/** Options of `MemberCore`. Those without a comment are options of a server. */
export interface MemberOptions extends MemberState {
  /** The options for serving clients. Without these options, records arrive through the event `records`. */
  readonly endpoint?: Omit<ServerEndpointOptions, "table" | "entryUnixMs">;
  /** Reads the names of all members of the cluster; empty if they are unknown. */
  readonly memberIds: () => readonly MemberId[];
  /** What the engine can do. `ConsensusEngine` explains each ability. */
  readonly engine: {
    readonly hasNotes?: boolean;
    readonly isSingleMember?: boolean;
    readonly savesOnEveryMember?: boolean;
    readonly hasFollowerBarrier?: boolean;
    readonly hasReserve?: boolean;
    readonly handsOver?: boolean;
    readonly invites?: boolean;
    readonly expectsPauses?: boolean;
    readonly keepsStates?: boolean;
    /** Whether a change of version would otherwise destroy the only lasting copy of the state. */
    readonly needsKeptStates?: boolean;
  };
  /** Whether the leader uploads a continuous backup. */
  readonly hasArchive?: boolean;
  /** Reads the wall clock, and a monotonic clock that also counts the time for which the machine was suspended. */
  readonly clocks: () => [wallUnixMs: number, now: number];
  /** Creates a random number from 1 to 2 ** 48. */
  readonly newEpoch: () => number;
  /** Returns `SEED_BYTES` secret bytes for an entry. */
  readonly newSeed: () => Uint8Array;
  /** Present if the state is on disk. */
  readonly disk?:
    | {
        readonly budget: DiskBudget;
        /** How often its trees have changed since the last checkpoint began; `undefined` if it stores full snapshots. */
        readonly changeCount: number | undefined;
        /** Why the tables cannot grow, if deleting rows is not the cure. */
        readonly fullCause?: string | undefined;
      }
    | undefined;
  /** Lowers the limits to the size of the heap. `changed` is called after each change of the state. */
  readonly heap?: { readonly budget: HeapBudget; changed(): void };
  /** The time zone database. Without it, the member knows no time zone. */
  readonly zones?: ZoneData;
  readonly limits: MemberLimits;
  readonly logFormatMax: LogFormat;
  /** Whether this member keeps its rows and keys on disk. */
  readonly isStateOnDisk?: boolean | undefined;
  /** For a member without an endpoint: the decisions about jobs for the entry with these records. */
  readonly decide?: (records: readonly LogRecord[]) => JobDecisions | undefined;
  readonly snapshotEntries: number;
  readonly snapshotBytes: number;
  /** Has the error, once the state on disk could not be read or written. The shell must then deliver no further entry. */
  readonly stateFault?: { readonly error: Error | undefined } | undefined;
  /** The greatest factor by which a large state raises `snapshotEntries`. */
  readonly snapshotStretchMax: number;
  /** The same for `snapshotBytes`. Default: 1. */
  readonly snapshotBytesStretchMax?: number;
  readonly snapshotAtStop: boolean;
  readonly acceptDivergence?: number | undefined;
  readonly acceptLoss?: boolean | undefined;
  /** The oldest version that the code has, if `versions` leaves it out because a server must not answer calls in it. */
  readonly oldestKnownVersion?: number | undefined;
}

/** A time zone database. */
export interface ZoneData {
  /** The database's release, such as 2025b. Later releases sort higher as text. */
  readonly release: string;
  /** The rules from about this time on; `undefined` if there is no such zone. */
  rulesOf(zone: string, nowUnixMs: number): ZoneRules | undefined;
}

/** `draining`: the member accepts no new commands, and answers the proposed ones before it stops. */
export type Phase = "starting" | "serving" | "draining" | "stopped";

/** An event that `MemberCore.step` handles. The connection events and `deadline` are events of `ServerEndpoint`. */
export type MemberEvent =
  | Exclude<ServerEvent, { readonly type: OwnEvent["type"] }>
  /**
   * The engine delivers an entry of this length. If the member does not apply the entry, it ends with the effect `refuse`.
   */
  | { readonly type: "entry"; readonly entry: AppliedEntry; readonly byteLength: number }
  /** The engine has a new role. */
  | { readonly type: "role"; readonly role: Role }
  /** A snapshot is about to replace the state. */
  | { readonly type: "restoring" }
  /** The state is that of a snapshot, which has this index in the engine. */
  | { readonly type: "restored"; readonly engineIndex: number }
  /** The engine asks for a snapshot although none is due. */
  | { readonly type: "snapshotWanted" }
  /** The archive has recorded this leader's store as its owner. */
  | { readonly type: "archived"; readonly archive: OwnedArchive }
  /** The build of an index has made progress that a checkpoint should keep. */
  | { readonly type: "indexAdvanced" }
  /** The state machine has returned all of its state, for a snapshot or a copy. */
  | { readonly type: "stateRead"; readonly byteLength: number }
  /** Records for the log that come from no connection. They form one batch, if they fit. */
  | { readonly type: "records"; readonly records: readonly LogRecord[] }
  /** The turn of the event loop that the effect `awaitTurn` waited for has come. */
  | { readonly type: "turn" }
  /** Tells the member to compare its clocks. Repeat this every `limits.deadlineLookMs`. */
  | { readonly type: "look" }
  /** A request has ended, with the result that `Results` names or with an error. */
  | { readonly type: "settled"; readonly requestId: number; readonly outcome: Outcome }
  /** The shell or an operator calls the member. The effect `answer` follows, once. */
  | { readonly type: "call"; readonly callId: number; readonly call: MemberCall }
  /** The member must stop, cleanly if it serves. */
  | { readonly type: "stop" }
  /** The engine or a listener has failed for good. */
  | { readonly type: "failed"; readonly error: Error };

/** The events that the member itself gives its endpoint. */
export type OwnEvent = ServerEvent & {
  readonly type: "applied" | "proposalFailed" | "wakeFailed" | "leadership" | "leaving" | "shutdown";
};

/** A call to a member. The methods of `Server` explain the calls that operators make. */
export type MemberCall =
  /** The engine has loaded its store. The answer comes when the member serves. */
  | { readonly type: "start" }
  /** A query from this member's gateway, with the gateway's session. It fails after a fault of the disk. */
  | { readonly type: "query"; readonly payload: Uint8Array; readonly sessionId: SessionId; readonly caller: string }
  /** A query from this member's gateway, which has no session because the store takes no writes. */
  | { readonly type: "sessionlessQuery"; readonly payload: Uint8Array; readonly caller: string }
  | { readonly type: "snapshot" }
  /** Replaces the snapshot of a single server, even if the state has not changed. */
  | { readonly type: "replaceSnapshot" }
  | {
      readonly type: "upgrade";
      readonly version: number | undefined;
      readonly timeoutMs: number;
      readonly acceptsLoss: boolean;
      /**
       * Whether this member has no clients, and runs only for this change. Members that do not answer then count as stopped,
       * and prevent nothing.
       */
      readonly isOffline?: boolean;
    }
  /** Switches the log to the newest format now, or fails with the reason. */
  | { readonly type: "adoptFormat"; readonly keepsBackup: boolean }
  /**
   * Builds a version and activates it, without a roll call, and without waiting for rows to be rewritten.
   */
  | { readonly type: "changeVersion"; readonly change: VersionChange }
  /** Builds a version, and changes nothing. */
  | { readonly type: "tryVersion"; readonly version: number | undefined; readonly acceptsLoss: boolean }
  /** An admin command. `operator` is stored with it. */
  | { readonly type: "order"; readonly order: AdminCommand | JobTypesCommand; readonly operator: string }
  /** `copyId` comes back in the request `copyState`. */
  | { readonly type: "backup"; readonly copyId: number }
  /** Succeeds if the member still leads. A log with entries has an identity afterwards. */
  | { readonly type: "confirm" }
  | { readonly type: "clearSkipped"; readonly upToIndex: number }
  | { readonly type: "retire" }
  /** `from` is this member. */
  | {
      readonly type: "moveLeadership";
      readonly from: MemberId;
      readonly to: MemberId | undefined;
      /** Members that must not be invited, because their storage is short of space or damaged. */
      readonly avoided?: readonly MemberId[];
      readonly timeoutMs: number;
    }
  | { readonly type: "setTime"; readonly force: boolean };

/** The entry of a change of version, or the last one that its trial has seen. */
export interface Upgraded {
  readonly index: number;
  readonly version: number;
  /** Left out if the change has no migration steps. */
  readonly steps?: readonly MigrationStep[];
}

export interface Answers {
  readonly start: undefined;
  /** `undefined`: the gateway's session must ask the leader. */
  readonly query: Uint8Array | (QueryFailure & { readonly type: "InvalidRequest" }) | undefined;
  /** `undefined`: this member cannot answer now. */
  readonly sessionlessQuery: Answers["query"];
  readonly snapshot: { readonly index: number };
  readonly replaceSnapshot: { readonly index: number };
  readonly upgrade: Upgraded;
  readonly adoptFormat: Upgraded;
  readonly changeVersion: Upgraded;
  readonly tryVersion: Upgraded;
  readonly order: AdminCommandDone;
  readonly backup: { readonly index: number };
  readonly clearSkipped: { readonly cleared: number };
  readonly confirm: undefined;
  readonly moveLeadership: { readonly leader: MemberId };
  readonly retire: { readonly index: number };
  readonly setTime: { readonly index: number; readonly movedMs: number };
}

/**
 * An action of the shell. Actions are performed in order. The shell ignores the endpoint's effects `propose` and
 * `wake`.
 */
export type MemberEffect =
  | ServerEffect
  /** Do this, then report `settled`. */
  | { readonly type: "request"; readonly requestId: number; readonly request: MemberRequest }
  | { readonly type: "answer"; readonly callId: number; readonly outcome: Outcome }
  /** Report `turn` after reading all input that has arrived by now. */
  | { readonly type: "awaitTurn" }
  /** Fail the engine's delivery of the last entry. */
  | { readonly type: "refuse"; readonly error: unknown }
  | { readonly type: "expectPause"; readonly forMs: number }
  /** Abort the current reading of the state for a snapshot. */
  | { readonly type: "abandonSnapshot" }
  /** The member has stopped: release all resources. */
  | { readonly type: "stopped" }
  /** For observers: the endpoint has got this event. */
  | { readonly type: "told"; readonly event: OwnEvent }
  /** For observers: a batch is committed, and its oldest record waited this long. */
  | { readonly type: "committed"; readonly waitedMs: number };

/** Something that takes time. `ConsensusEngine` and `Migrator` explain most of these. Indexes are the engine's. */
export type MemberRequest =
  /** Replaces a request that must not be made. It fails with this error. */
  | { readonly type: "reject"; readonly error: Error }
  | { readonly type: "append"; readonly entry: LogEntry; readonly format: LogFormat; readonly usesReserve?: true }
  | { readonly type: "readBarrier"; readonly isForQueries?: true }
  | { readonly type: "followerBarrier" }
  /** Store the state as it is now. `isLast`: whether the member stops. */
  | { readonly type: "saveSnapshot"; readonly index: number; readonly isLast: boolean }
  /** Pass the state, as it is now, to the caller of `backup`. */
  | { readonly type: "copyState"; readonly copyId: number }
  /** Let the engine keep a backup of the state as it is now. The result says where it is. */
  | { readonly type: "keepState"; readonly name: string; readonly change?: KeptChange }
  | { readonly type: "postNote"; readonly note: Uint8Array }
  | { readonly type: "readNotes" }
  | { readonly type: "quarantine"; readonly index: number }
  | { readonly type: "handOver"; readonly timeoutMs: number }
  | { readonly type: "invite"; readonly memberId: MemberId; readonly timeoutMs: number }
  | { readonly type: "closeListener" }
  /** Ends when the continuous backup has a snapshot that this leader's entries continue. */
  | { readonly type: "archiveState" }
  /** Build the indexes that a change between these versions needs. The core does any rest at once. */
  | { readonly type: "completeIndexes"; readonly from: number; readonly to: number }
  /** Advance the build until it is over, while other events go on. The core does any rest at once. */
  | { readonly type: "build"; readonly build: VersionBuild }
  | { readonly type: "remainingProblems"; readonly version: number };

/** The change of version before which a state is kept. */
export interface KeptChange {
  readonly from: number;
  readonly to: number;
  /** No entry after this one has changed the version. */
  readonly unchangedSince: number;
}

/** The results of the requests that have one. */
export interface Results {
  readonly append: { readonly index: number };
  readonly readNotes: ReadonlyMap<MemberId, Uint8Array>;
  readonly keepState: string;
  readonly handOver: MemberId | undefined;
  readonly invite: MemberId | undefined;
  readonly remainingProblems: readonly string[];
}

export type ResultOf<Type> = Type extends keyof Results ? Results[Type] : unknown;
