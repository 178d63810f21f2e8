/** Why a member is not ready. The texts name no member, because probes need no token. */
import { limits } from "../../server/limits.ts";
import type { Loading, ServerStatus } from "./server-status.ts";

export function phaseProblem(status: ServerStatus): string | undefined {
  const { phase } = status;
  if (phase === "serving") return undefined;
  const load = phase === "starting" ? loadProblem(status) : undefined;
  return `the server is ${PHASES[phase]}${load === undefined ? "" : `: ${load}`}`;
}

export function moveProblem({ isRetired = false }: ServerStatus): string | undefined {
  return isRetired
    ? "the service has moved: this store serves no client, and only provides its final backup"
    : undefined;
}

export function loadProblem({ loading, lacksSnapshot = false, appliedIndex }: ServerStatus): string | undefined {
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

export function linkProblem({ isCutOff = false }: ServerStatus): string | undefined {
  return isCutOff ? "the HTTP API of this member cannot reach the leader; its log says why" : undefined;
}

export function nameProblem({ isNameTaken = false }: ServerStatus): string | undefined {
  return isNameTaken
    ? "another process runs under the name of this member: stop one of them, or give it another name"
    : undefined;
}

export function leaderProblem({ leadership, isLedByStranger = false }: ServerStatus): string | undefined {
  if (isLedByStranger) {
    return "the member that leads is not among the members of this server: it belongs to another service that uses the same prefix, or the option members lacks it";
  }
  if (leadership.role === "leader" || leadership.leader !== undefined) return undefined;
  return "no leader is known, because the members are electing one, or this one cannot reach the store of the log";
}

export function lagProblem(status: ServerStatus): string | undefined {
  const { appliedIndex, committedIndex = appliedIndex, leadership, unbuiltIndexes } = status;
  // Even in an idle cluster, a rolling deploy must not go on: the next entry would stop all members that still build.
  if (leadership.role !== "leader" && unbuiltIndexes !== undefined)
    return "the member builds an index, and entries of the log may have to wait for it";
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
  upgrading: "builds the state of its version",
};

const PHASES: Readonly<Record<Exclude<ServerStatus["phase"], "serving">, string>> = {
  starting: "starting and loading its stored state",
  draining: "draining: it answers the proposed commands before it stops",
  stopped: "stopped",
};
