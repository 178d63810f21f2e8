/**
 * The one list of a member's problems. `hawser status`, `/readyz`, the admin page and the metric `status.problems` all show
 * it. To add a problem, add a rule here and a row to docs/operating/problems.md.
 */
import { queuedJobsAdvice, RAISE_DISK, RAISE_HEAP } from "../../protocol/replicated/limits.ts";
import { roughDuration } from "../../protocol/shared/rough-duration.ts";
import { STORAGE_FULL } from "../../protocol/shared/storage-full.ts";
import type { BackupWarning } from "../archive/warnings.ts";
import type { ReachedLimit } from "./capacity-monitor.ts";
import type { ServerStatus } from "./server-status.ts";
import {
  lagProblem,
  leaderProblem,
  linkProblem,
  loadProblem,
  moveProblem,
  nameProblem,
  phaseProblem,
} from "./unready-reasons.ts";
import type { StrandedJobs } from "./worker-monitor.ts";

/** What the rules decide from. */
export interface ProblemFacts extends ServerStatus, AccessFacts {
  readonly nowUnixMs: number;
  readonly reachedLimits?: readonly ReachedLimit[];
  readonly strandedJobs?: readonly StrandedJobs[];
  readonly pausedJobTypes?: readonly string[];
  readonly queuedJobs?: number | undefined;
  readonly failedJobs?: number | undefined;
  readonly failedTimers?: number | undefined;
  /** The handler of each skipped call. */
  readonly skippedHandlers?: readonly string[];
  readonly hasSnapshotFailed?: boolean;
  readonly awaitsUpgrade?: boolean;
  /** Whether a new or restored store waits for its first snapshot in the archive. */
  readonly awaitsSnapshot?: boolean;
  /** Why the start cannot compare the store with its archive, or restore it. */
  readonly startProblem?: string | undefined;
  /** The free space that `storage` leaves out. */
  readonly reserveBytes?: number | undefined;
  readonly lacksSnapshotSpace?: boolean | undefined;
  readonly isStateGone?: boolean | undefined;
  /** See `StateStorage`. */
  readonly fullCause?: string | undefined;
  readonly stateDamage?: string | undefined;
  readonly formerStateDamage?: string | undefined;
  readonly checkpointAdvice?: string | undefined;
  readonly formatObstacle?: string | undefined;
  readonly lacksCopies?: boolean | undefined;
}

export interface AccessFacts {
  readonly certificateWarnings?: readonly string[] | undefined;
  /** What the last reload of users, claims, keys and certificates could not use. */
  readonly reloadProblems?: readonly string[];
  readonly lockout?: Lockout | undefined;
}

/** Why the server admits no caller. That may be intended if the program has routes or jobs of its own. */
export interface Lockout {
  readonly text: string;
  readonly hasOwnCallers: boolean;
}

export interface ProblemKind {
  readonly name: string;
  /**
   * - `unready`: load balancers should avoid the member.
   * - `impaired`: the member stays ready, because it answers queries.
   * - `problem`: an operator must act.
   * - `warning`: it may be intended, so `hawser status` still exits with 0.
   *
   * `/readyz` shows the texts of the first two without a token, so those contain no names or paths.
   */
  readonly severity: "unready" | "impaired" | "problem" | "warning";
  /** The code in `hawser status --json`. Several kinds may share one. */
  readonly code: string;
  /** `service`: it concerns all members alike, so `hawser status` shows only the leader's. */
  readonly scope: "member" | "service";
}

export interface Problem extends ProblemKind {
  readonly text: string;
}

/** The problems that these facts show, most severe first. */
export function problemsOf(facts: ProblemFacts): readonly Problem[] {
  return RULES.flatMap(({ find, ...kind }) => [find(facts) || []].flat().map((text) => ({ ...kind, text })));
}

export function problemKinds(): readonly ProblemKind[] {
  return RULES;
}

interface Rule extends ProblemKind {
  /** Returns a text for each occurrence, which says what to do. */
  readonly find: (facts: ProblemFacts) => string | readonly string[] | false | undefined;
}

const UNREADY = { severity: "unready", code: "unready", scope: "member" } as const;
const IMPAIRED = { severity: "impaired", code: "impaired", scope: "member" } as const;
const FULL = { severity: "impaired", code: "full", scope: "service" } as const;
const OF_MEMBER = { severity: "problem", scope: "member" } as const;
const OF_SERVICE = { severity: "problem", scope: "service" } as const;
const ACCESS = { ...OF_MEMBER, code: "access" } as const;
const BACKUP = { ...OF_SERVICE, code: "backup" } as const;

const RULES: readonly Rule[] = [
  { name: "awaits_archive", ...UNREADY, find: archiveWait },
  { name: "not_serving", ...UNREADY, find: phaseProblem },
  { name: "retired", ...UNREADY, find: moveProblem },
  { name: "loading", ...UNREADY, find: loadProblem },
  { name: "name_taken", ...UNREADY, find: nameProblem },
  { name: "no_leader", ...UNREADY, find: leaderProblem },
  {
    name: "upgrading",
    ...UNREADY,
    find: ({ awaitsUpgrade }) =>
      awaitsUpgrade && "this release serves once the leader has built its state, and has activated its version",
  },
  { name: "cut_off", ...UNREADY, find: linkProblem },
  { name: "lagging", ...UNREADY, find: lagProblem },
  { name: "storage_full", ...IMPAIRED, find: commits("storageFull", `commands are refused: ${STORAGE_FULL}`) },
  { name: "storage_stalls", ...IMPAIRED, find: commits("storageStalls", "commands wait: a write to the store hangs") },
  {
    name: "commits_fail",
    ...IMPAIRED,
    find: commits("failed", "commands are refused: the last commit failed, and the server's log says why"),
  },
  {
    name: "tables_locked",
    ...IMPAIRED,
    find: ({ isMigrationStalled }) =>
      isMigrationStalled &&
      "a migration has stalled, so its tables are locked: hawser timers --failed shows why, and hawser upgrade says how to repair or cancel it",
  },
  { name: "clock_differs", ...IMPAIRED, find: clockProblem },
  { name: "tables_full", ...FULL, find: tablesProblem },
  { name: "jobs_full", ...FULL, find: full("jobs", "the job queue is full: start workers, cancel jobs") },
  {
    name: "failed_jobs_full",
    ...FULL,
    find: full("failedJobs", "failed jobs leave no capacity for new ones: retry or drop them with hawser jobs"),
  },
  { name: "timers_full", ...FULL, find: full("timers", "the timers are full: cancel timers") },
  {
    name: "snapshots_fail",
    ...IMPAIRED,
    code: "snapshots",
    find: ({ hasSnapshotFailed }) =>
      hasSnapshotFailed &&
      "snapshots fail, so the log grows and a new release may not start: the event snapshotFailed in the server's log says why, and POST /api/snapshot tries again",
  },
  { name: "state_damaged", ...OF_MEMBER, code: "snapshots", find: ({ stateDamage }) => stateDamage },
  { name: "certificate_expires", ...OF_MEMBER, code: "warning", find: (facts) => facts.certificateWarnings },
  { name: "storage_fills_up", ...OF_MEMBER, code: "warning", find: storageProblem },
  {
    name: "reload_failed",
    ...ACCESS,
    find: ({ reloadProblems }) => reloadProblems?.map((problem) => `${problem}. Correct that, and send SIGHUP again`),
  },
  { name: "nobody_admitted", ...ACCESS, find: ({ lockout }) => lockout?.hasOwnCallers === false && lockout.text },
  { name: "keys_full", ...OF_MEMBER, code: "keysFull", find: keysProblem },
  { name: "jobs_cannot_run", ...OF_SERVICE, code: "jobs", find: stranded((cause) => cause !== "noWorker") },
  { name: "jobs_failed", ...OF_SERVICE, code: "failures", find: ({ failedJobs }) => failures("job", failedJobs) },
  {
    name: "timers_failed",
    ...OF_SERVICE,
    code: "failures",
    find: ({ failedTimers }) => failures("timer", failedTimers),
  },
  { name: "calls_skipped", ...OF_SERVICE, code: "failures", find: skipProblem },
  {
    name: "migration_stalls",
    ...OF_SERVICE,
    code: "migration",
    find: ({ isMigrationStalled }) => isMigrationStalled && "a migration throws, and the log says why",
  },
  { name: "backup_fails", ...BACKUP, find: backupProblem },
  { name: "backup_damaged", ...BACKUP, find: backupRisk("damaged") },
  { name: "backup_unreadable", ...BACKUP, find: backupRisk("unreadable") },
  {
    name: "only_app_admitted",
    ...ACCESS,
    severity: "warning",
    find: ({ lockout }) => lockout?.hasOwnCallers && lockout.text,
  },
  // A worker may run only at night, or start after the script that checks a deployment.
  {
    name: "jobs_lack_worker",
    ...OF_SERVICE,
    severity: "warning",
    code: "jobs",
    find: stranded((cause) => cause === "noWorker"),
  },
  {
    name: "jobs_paused",
    ...OF_SERVICE,
    severity: "warning",
    code: "jobs",
    find: ({ pausedJobTypes }) =>
      pausedJobTypes?.map(
        (type) => `the job type ${type} is paused: hawser jobs URL --resume --type ${type} ends that`,
      ),
  },
  {
    name: "index_unbuilt",
    ...OF_MEMBER,
    severity: "warning",
    code: "migration",
    find: ({ unbuiltIndexes }) =>
      unbuiltIndexes?.map(
        ({ name, doneRows, totalRows }) =>
          `the index ${name} is being built, and has ${doneRows} of ${totalRows} rows: calls that read it wait`,
      ),
  },
  { name: "backup_was_empty", ...BACKUP, severity: "warning", find: backupRisk("was_empty") },
  { name: "backup_same_disk", ...BACKUP, severity: "warning", find: backupRisk("same_disk") },
  {
    name: "state_was_damaged",
    ...OF_MEMBER,
    severity: "warning",
    code: "snapshots",
    find: ({ formerStateDamage: damage }) =>
      damage && `it has restarted because of a damaged state, so check its disk: ${damage}`,
  },
  {
    name: "state_rewritten",
    ...OF_MEMBER,
    severity: "warning",
    code: "snapshots",
    find: ({ checkpointAdvice: advice }) =>
      advice && `its state is on disk, but each snapshot and each start rewrites all of it: ${advice}`,
  },
  {
    name: "log_format_held",
    ...OF_SERVICE,
    severity: "warning",
    code: "warning",
    find: ({ formatObstacle, logFormat }) =>
      formatObstacle && `the log stays in format ${logFormat}, whose rules are less safe: ${formatObstacle}`,
  },
  {
    name: "copies_missing",
    ...OF_SERVICE,
    severity: "warning",
    code: "snapshots",
    find: ({ lacksCopies }) =>
      lacksCopies &&
      "fewer than two members store snapshots, so the log grows: start the others, each with SNAPSHOTS. If they run already, this ends with their next snapshot",
  },
];

function commits(cause: ServerStatus["commitProblem"], text: string): Rule["find"] {
  return ({ commitProblem }) => commitProblem === cause && text;
}

function clockProblem({ timeAheadMs }: ServerStatus): string | undefined {
  if (timeAheadMs === undefined) return undefined;
  const relation = `${roughDuration(timeAheadMs)} ${timeAheadMs > 0 ? "ahead of" : "behind"}`;
  return `the service's time is ${relation} this member's clock: correct the clock, or run hawser clock --set if it is right`;
}

function full(part: ReachedLimit["part"], text: string): Rule["find"] {
  return ({ reachedLimits = [], queuedJobs }) =>
    reachedLimits
      .filter((reached) => reached.part === part)
      .map((reached) => `${text}, or ${remedyOf(reached)}`)
      .map((advice) => (part === "tables" ? advice + queuedJobsAdvice(queuedJobs) : advice));
}

function tablesProblem(facts: ProblemFacts): ReturnType<Rule["find"]> {
  if (facts.reachedLimits?.some(({ isDisk }) => isDisk)) {
    // Only the leader's disk limits the tables, and `state_damaged` reports a folder that is gone.
    if (facts.leadership.role !== "leader" || facts.isStateGone) return undefined;
    if (facts.fullCause !== undefined) return facts.fullCause;
  }
  return full("tables", "the tables are full: delete rows")(facts);
}

function remedyOf({ limit, isHeap, isDisk }: ReachedLimit): string {
  if (isDisk) return RAISE_DISK;
  return isHeap ? RAISE_HEAP : `raise limits.${limit}`;
}

function storageProblem({ storage, reserveBytes, stateOnDisk, lacksSnapshotSpace }: ProblemFacts): string | undefined {
  if (lacksSnapshotSpace) return "the disk of SNAPSHOTS has no space for its next snapshot. Free some before a restart";
  if (storage === undefined || storage.bytes < STORAGE_FRACTION_MAX * storage.quotaBytes) return undefined;
  const freeBytes = Math.max(0, storage.quotaBytes - storage.bytes);
  const free = freeBytes < MiB ? "less than 1 MiB" : `${Math.floor(freeBytes / MiB)} MiB`;
  const reserve =
    reserveBytes === undefined ? "" : ` beyond the server's reserve of ${Math.round(reserveBytes / MiB)} MiB`;
  const compact = stateOnDisk === undefined ? "" : ". After deletions or a move to disk, hawser compact frees some";
  return `the disk or the quota of its store is nearly full, with ${free} left${reserve}. Free some space before a restart${compact}`;
}

function keysProblem({ nowUnixMs, keyRefusedAtUnixMs }: ProblemFacts): string | undefined {
  if (keyRefusedAtUnixMs === undefined || nowUnixMs - keyRefusedAtUnixMs >= KEYS_FULL_SHOWN_MS) return undefined;
  return "it has recently refused idempotency keys because their limit is reached: raise IDEMPOTENCY_KEYS_BYTES_MAX";
}

function stranded(matches: (cause: StrandedJobs["cause"]) => boolean): Rule["find"] {
  return ({ strandedJobs }) => strandedJobs?.filter(({ cause }) => matches(cause)).map(strandedText);
}

function strandedText({ jobType, cause }: StrandedJobs): string {
  return `jobs of the type ${jobType} wait, and ${STRANDED[cause]}`;
}

function failures(noun: "job" | "timer", count = 0): string | undefined {
  if (count === 0) return undefined;
  return `${count === 1 ? `1 ${noun} has` : `${count} ${noun}s have`} failed. hawser ${noun}s --failed shows why`;
}

function skipProblem({ skippedHandlers: handlers = [] }: ProblemFacts): string | undefined {
  if (handlers.length === 0) return undefined;
  const calls = handlers.length === 1 ? "1 call was" : `${handlers.length} calls were`;
  return `${calls} skipped, because ${[...new Set(handlers)].join(", ")} did not end. hawser skipped shows and clears them`;
}

function archiveWait({ awaitsSnapshot, startProblem }: ProblemFacts): string | undefined {
  if (startProblem !== undefined)
    return "the store may lack the newest state, so the start waits for the archive or for another member: the event archiveAwaited in the server's log says why, and how to go on";
  if (awaitsSnapshot)
    return "a new or restored store serves once its archive has a snapshot of it: if the upload fails, the event backupFailed in the server's log says why. To serve without a backup, start with BACKUP_TO=off";
  return undefined;
}

function backupProblem({ continuousBackup: backup }: ProblemFacts): string | undefined {
  if (backup === undefined) return undefined;
  if (backup.problem !== undefined) return `the backup fails: ${backup.problem}`;
  return backup.ageMs > BACKUP_AGE_MAX_MS ? `the backup is ${roughDuration(backup.ageMs)} behind` : undefined;
}

function backupRisk(kind: BackupWarning["kind"]): Rule["find"] {
  return ({ continuousBackup }) => {
    const warning = continuousBackup?.warnings?.find((each) => each.kind === kind);
    return warning && `the backup is at risk: ${warning.text}`;
  };
}

const STRANDED: Readonly<Record<StrandedJobs["cause"], string>> = {
  noWorker: "no worker takes that type: start one",
  unreadable:
    "no worker can read them: start one of the release that the event workUnreadable in the server's log names",
  noHandler:
    "a release has removed that type: put its handler and any access rule back, or cancel them with hawser jobs",
  unknownType: "the service has no such type any more: cancel them with hawser jobs",
};

const MiB = 2 ** 20;
const STORAGE_FRACTION_MAX = 0.8;
const BACKUP_AGE_MAX_MS = 60_000;
const KEYS_FULL_SHOWN_MS = 600_000;
