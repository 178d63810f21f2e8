import { STORAGE_FULL } from "../protocol/shared/full-service.ts";
import { roughDuration } from "../protocol/shared/rough-duration.ts";
import type { Loading, ServerStatus } from "../server/monitoring/server-status.ts";
import type { Readiness } from "./answers.ts";
import { limits } from "./limits.ts";

/**
 * Decides whether a member is ready: it serves clients, the cluster has a leader, and the member has applied all or
 * nearly all committed entries. The reason is a text for people. It names no member, because the request needs no
 * token.
 */
export function readinessOf(status: ServerStatus): Readiness {
  const reason =
    phaseProblem(status) ??
    moveProblem(status) ??
    loadProblem(status) ??
    divergenceProblem(status) ??
    nameProblem(status) ??
    leaderProblem(status) ??
    linkProblem(status) ??
    lagProblem(status);
  const { commitProblem } = status;
  const problem =
    commitProblem === undefined ? (migrationProblem(status) ?? clockProblem(status)) : COMMIT_PROBLEMS[commitProblem];
  return { ready: reason === undefined, reason: reason ?? null, ...(problem !== undefined && { problem }) };
}

/** The member stays ready, because it serves the unlocked tables, and all members have the same stall. */
function migrationProblem({ isMigrationStalled = false }: ServerStatus): string | undefined {
  return isMigrationStalled
    ? "a migration has stalled, so its tables are locked: hawser timers --failed shows why, and hawser upgrade says how to repair or cancel it"
    : undefined;
}

function clockProblem({ timeAheadMs }: ServerStatus): string | undefined {
  if (timeAheadMs === undefined) return undefined;
  const relation = `${roughDuration(timeAheadMs)} ${timeAheadMs > 0 ? "ahead of" : "behind"}`;
  return `the service's time is ${relation} this member's clock: correct the clock, or run hawser clock --set if it is right`;
}

function phaseProblem(status: ServerStatus): string | undefined {
  const { phase } = status;
  if (phase === "serving") return undefined;
  const load = phase === "starting" ? loadProblem(status) : undefined;
  return `the server is ${PHASES[phase]}${load === undefined ? "" : `: ${load}`}`;
}

function moveProblem({ isRetired = false }: ServerStatus): string | undefined {
  return isRetired
    ? "the service has moved: this store serves no client, and only provides its final backup"
    : undefined;
}

function loadProblem({ loading, lacksSnapshot = false, appliedIndex }: ServerStatus): string | undefined {
  if (lacksSnapshot) return "the member needs the snapshot of another member and cannot get it; its log says why";
  if (loading === undefined) return undefined;
  const { step, doneBytes, totalBytes, idleMs } = loading;
  const parts = [`the member ${STEPS[step]}`];
  if (step === "replaying") parts.push(`at entry ${appliedIndex}`);
  if (doneBytes !== undefined)
    parts.push(`${doneBytes}${totalBytes === undefined ? "" : ` of ${totalBytes}`} bytes so far`);
  if (idleMs >= 1_000) parts.push(`without progress for ${Math.floor(idleMs / 1_000)} s`);
  return parts.join(", ");
}

/** A diverged member that leads stays ready, because it is the only member, so no other could serve better. */
function divergenceProblem({ divergedIndex, leadership }: ServerStatus): string | undefined {
  if (divergedIndex === undefined || leadership.role === "leader") return undefined;
  return `the member has diverged at entry ${divergedIndex}, so it does not lead. Start it again while another one leads, or with the code that answered; as the last resort with acceptDivergence: ${divergedIndex}`;
}

function linkProblem({ isCutOff = false }: ServerStatus): string | undefined {
  return isCutOff ? "the HTTP API of this member cannot reach the leader; its log says why" : undefined;
}

function nameProblem({ isNameTaken = false }: ServerStatus): string | undefined {
  return isNameTaken
    ? "another process runs under the name of this member: stop one of them, or give it another name"
    : undefined;
}

function leaderProblem({ leadership, isLedByStranger = false }: ServerStatus): string | undefined {
  if (isLedByStranger) {
    return "the member that leads is not among the members of this server: it belongs to another service that uses the same prefix, or the option members lacks it";
  }
  if (leadership.role === "leader" || leadership.leader !== undefined) return undefined;
  return "no leader is known, because the members are electing one, or this one cannot reach the store of the log";
}

function lagProblem({ appliedIndex, committedIndex = appliedIndex }: ServerStatus): string | undefined {
  const lagEntries = committedIndex - appliedIndex;
  const { adminReadyLagEntriesMax: most } = limits;
  if (lagEntries <= most) return undefined;
  return `${lagEntries} entries of the log are committed and not applied yet; ready with ${most} or fewer`;
}

const STEPS: Readonly<Record<Loading["step"], string>> = {
  opening: "opens its store",
  fetching: "fetches a snapshot",
  checking: "checks a snapshot",
  restoring: "restores a snapshot",
  replaying: "applies the log",
};

const COMMIT_PROBLEMS: Readonly<Record<NonNullable<ServerStatus["commitProblem"]>, string>> = {
  storageFull: `commands are refused: ${STORAGE_FULL}`,
  storageStalls: "commands wait: a write to the store hangs",
  failed: "commands are refused: the last commit failed, and the server's log says why",
};

const PHASES: Readonly<Record<Exclude<ServerStatus["phase"], "serving">, string>> = {
  starting: "starting and loading its stored state",
  draining: "draining: it answers the proposed commands before it stops",
  stopped: "stopped",
};
