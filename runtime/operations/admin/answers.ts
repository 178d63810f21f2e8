import type { SeriesId } from "./series.ts";

/**
 * The endpoint's answers in JSON. This file contains only types, which the endpoint and the page share. Each server
 * delivers its own page, so these types can change with any release, except for the fields that `hawser status`
 * reads. Other programs should read `/metrics`.
 */

/** The answer of `/api/status`. */
export interface AdminStatus {
  /** Changes with each start of the endpoint, because the numbers of samples then begin again. */
  readonly instanceId: string;
  /** The version of hawser. */
  readonly hawserVersion: string;
  /** When the endpoint was started, by its machine's clock. */
  readonly startedAtUnixMs: number;
  readonly nowUnixMs: number;
  readonly member: MemberStatus;
  readonly readiness: Readiness;
  /** @internal Most severe first. */
  readonly problems?: readonly { readonly name: string; readonly severity: string; readonly text: string }[];
  readonly service: ServiceAnswer;
  /** The data of the charts; `null` if the endpoint has no telemetry. */
  readonly samples: SamplesAnswer | null;
}

/** The status of one member, as it sees itself. */
export interface MemberStatus {
  readonly memberId: string;
  /** The address at which clients reach the member. */
  readonly address: string;
  readonly phase: "starting" | "serving" | "draining" | "stopped";
  readonly role: "leader" | "follower";
  /** The leader; `null` if none is known. */
  readonly leader: string | null;
  /** The current term; `null` on a follower, which does not know it. */
  readonly term: number | null;
  readonly appliedIndex: number;
  /** `null` if the engine cannot tell. */
  readonly committedIndex: number | null;
  /** Number of the cluster's sessions, as far as this member has applied the log. */
  readonly sessionCount: number;
  /** @internal Present while the member loads its state. */
  readonly loading?: object;
  /** @internal Left out if the rows and keys are in memory. */
  readonly stateOnDisk?: { readonly directory: string; readonly bytes: number };
}

/** The timers, jobs, idempotency keys and watches of the service. */
export interface ServiceAnswer {
  readonly timers: number;
  readonly nextDeadlineUnixMs: number | null;
  readonly keys: number;
  readonly watches: number;
  /** The job types with the most unfinished jobs, by name. */
  readonly work: readonly JobTypeRow[];
  /** Number of all job types with unfinished jobs. */
  readonly workKinds: number;
  readonly workUnfinished: number;
  readonly workFailed: number;
  /** Newest first. */
  readonly failedAttempts: readonly FailureRow[];
  /** @internal Only a state machine that `service()` has made has this. */
  readonly tableSizes?: readonly { readonly name: string; readonly rows: number; readonly bytes: number }[] | undefined;
  /** @internal */
  readonly handlers?: readonly (HandlerRow & { readonly message: string })[] | undefined;
  /** @internal */
  readonly otherHandlers?: readonly HandlerRow[] | undefined;
  /** @internal */
  readonly systemTables?:
    | Readonly<
        Record<"failedTimers" | "failedJobs" | "handledJobs" | "lines" | "queuedJobs" | "repeatingTimers", number>
      >
    | undefined;
  /** @internal */
  readonly isMigrationStalled?: boolean | undefined;
}

/** The calls of one handler. */
export interface HandlerRow {
  readonly handler: string;
  readonly rowsRead: number;
  readonly rowsReadMax: number;
  readonly answered: number;
  readonly refused: number;
  readonly threw: number;
  readonly totalMs: number;
  readonly longestMs: number;
}

/** What the page reads of a table of `/api/tables`. */
export interface TableRow {
  readonly name: string;
  readonly key: readonly string[];
  readonly indexes: Readonly<Record<string, readonly string[]>>;
}

/** The answer of `/api/rows`. */
export interface RowsAnswer {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  readonly keys: readonly unknown[];
  readonly hasMore: boolean;
}

/** The answer of `/api/overview`. */
export interface OverviewAnswer {
  readonly failedJobs: ListStart<JobRow>;
  readonly handledJobs: ListStart<JobRow>;
  readonly unfinishedJobs: ListStart<JobRow>;
  readonly failedTimers: ListStart<TimerRow>;
  readonly pendingTimers: ListStart<TimerRow>;
}

/** The first items of a list, and the number of all. */
export interface ListStart<Item> {
  readonly items: readonly Item[];
  readonly count: number;
}

/** What the page reads of a job. */
export interface JobRow {
  readonly workId: number;
  readonly state: "queued" | "delayed" | "waiting" | "running" | "failed" | "handled";
  readonly piece: { readonly type: string } | null;
  readonly line?: string;
  readonly attempts: number;
  readonly failedAtUnixMs?: number;
  readonly untilUnixMs?: number;
  readonly problem?: string;
  readonly result?: object;
  readonly throws?: number;
  readonly error?: string;
  readonly waitsForMigration?: boolean;
}

/** What the page reads of a timer. */
export interface TimerRow {
  readonly name: string;
  readonly kind: string;
  readonly key?: unknown;
  readonly dueAtUnixMs?: number;
  readonly repeats?: { readonly everyMs: number } | { readonly cron: string; readonly zone?: string };
  readonly failedAtUnixMs?: number;
  readonly retryAtUnixMs?: number;
  readonly throws?: number;
  readonly error?: string;
  readonly waitsForMigration?: boolean;
}

/** The unfinished jobs of one job type. */
export interface JobTypeRow {
  readonly capability: string;
  readonly delayed: number;
  readonly waiting: number;
  readonly running: number;
}

/** One failed attempt at a job. */
export interface FailureRow {
  readonly atUnixMs: number;
  readonly capability: string;
  readonly workId: number;
  readonly attempt: number;
  readonly isLast: boolean;
  /** Empty for a service with system tables, whose errors only the operator may read. */
  readonly problem: string;
}

/** The answer of `/readyz`. It contains no names, because it needs no token. */
export interface Readiness {
  readonly ready: boolean;
  /** Why the member is not ready; `null` if it is. */
  readonly reason: string | null;
  /** The most severe problem that impairs the member, such as a full disk. The member stays ready, because it answers queries. */
  readonly problem?: string;
  /** The names of all problems that leave the member ready, if there are any. */
  readonly problems?: readonly string[];
}

/** The answer of `/healthz`. Like that of `/readyz`, it contains no names. */
export interface Health {
  readonly phase: MemberStatus["phase"];
  /** How far the member has come, while it loads its state. */
  readonly loading?: {
    readonly step: string;
    readonly doneBytes?: number | undefined;
    readonly totalBytes?: number | undefined;
    readonly appliedIndex: number;
    /** Time since the last progress. */
    readonly idleMs: number;
    readonly isStalled: boolean;
  };
}

/** The data of the charts. */
export interface SamplesAnswer {
  readonly intervalMs: number;
  /** The series to which the values of each sample belong, in this order. */
  readonly series: readonly SeriesId[];
  /** The samples after the one that the request named, oldest first. */
  readonly samples: readonly Sample[];
}

/** The values of all series at one moment. */
export interface Sample {
  /** The sample's number. Numbers begin at 1. */
  readonly number: number;
  readonly unixMs: number;
  /** `null` if there is no value, because there is no earlier sample to compare with or no event was timed. */
  readonly values: readonly (number | null)[];
}

/** The answer of `/api/sessions`. */
export interface SessionsAnswer {
  /** Number of all sessions of the cluster. */
  readonly total: number;
  /** Number of sessions that match the filter. */
  readonly matching: number;
  /** Number of sessions, among all, that are full. */
  readonly full: number;
  /** The position of the first row among the matching sessions. */
  readonly offset: number;
  readonly rows: readonly SessionRow[];
}

/** The current state of a session. `unknown`: this member does not lead. */
export type SessionState = "connected" | "detached" | "ending" | "unknown";

/** One session. */
export interface SessionRow {
  readonly sessionId: string;
  readonly state: SessionState;
  readonly ageMs: number;
  readonly leaseLeftMs: number | null;
  readonly sessionTimeoutMs: number | null;
  readonly requestsPending: number;
  readonly serverRequestsPending: number;
  /**
   * Whether the session has as many unacknowledged server requests as it may have. Further ones from the service are
   * lost.
   */
  readonly isFull: boolean;
  readonly workHeld: number;
  readonly protocolVersion: number | null;
  /** @internal The service's release in which the client calls. It is absent until the leader has seen a call. */
  readonly callVersion?: number;
  /** The session's owner: a public key, or `user NAME`. */
  readonly owner: string | null;
  readonly address: string | null;
  /** The capabilities as `name=value`, cut off if they are long. Capabilities that match the filter come first. */
  readonly capabilities: string;
}

/** The columns by which sessions can be sorted. */
export type SortKey =
  | "sessionId"
  | "state"
  | "age"
  | "leaseLeft"
  | "requestsPending"
  | "serverRequestsPending"
  | "workHeld"
  | "protocolVersion"
  | "callVersion"
  | "owner"
  | "address";

/** The answer of `/api/leader`. The commands of later releases read this answer, so its fields must not change. */
export interface LeaderAnswer extends Pick<MemberStatus, "memberId" | "phase" | "leader"> {
  readonly isLeader: boolean;
  readonly isRetired: boolean;
  /**
   * The name of the service's schema, and the id of the service's data (a restored copy has the same id); `null` if the log
   * has none.
   */
  readonly service?: string | null;
  readonly storeId?: string | null;
  /** Equal on the members that share a log at present, and different on all others; `null` if it is not known. */
  readonly logId?: string | null;
  /** The newest version of the state machine that the member's code has. */
  readonly newestVersion?: number | null;
  /** The active version of the state machine. */
  readonly version?: number | null;
}

/** The answer to every request that failed. */
export interface ErrorAnswer {
  readonly error: string;
}
