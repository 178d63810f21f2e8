import type { BeginAttempts, JobDecisions, JobLimits } from "../../../../generated/log/messages.ts";
import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { askedWorkMax } from "../../shared/negotiation.ts";
import type { CurrentEntry } from "../current-entry.ts";
import type { SessionInfo } from "../state-machine.ts";
import type { Job } from "./job.ts";
import type { JobQueue } from "./job-queue.ts";
import type { Worker } from "./workers.ts";

/** What the leader's decisions need from the replicated state. */
interface DecisionParts {
  readonly work: JobQueue;
  readonly sessions: ReadonlyMap<SessionId, SessionInfo>;
  readonly entry: CurrentEntry;
}

/** A record whose session exists, and how many more attempts it may begin. */
interface Opening {
  readonly record: BeginAttempts;
  readonly way: Worker["way"];
  room: number;
}

/**
 * Begins the attempts that the leader has decided on. The leader may have had an outdated view, for example after a commit
 * whose outcome it did not learn. So the limits of workers and of job types are checked here again, which makes them hold
 * whichever member decided.
 */
export function beginAttempts(parts: DecisionParts, { begins, limits }: JobDecisions): void {
  const { work, entry } = parts;
  const limitsOf = (capability: string) => limits.find((each) => each.capability === capability);
  const allowed = (opening: Opening, capability: string) =>
    work.paused.has(capability) ? 0 : Math.min(opening.room, allowance(work, limitsOf(capability), entry.atUnixMs));
  const begin = (opening: Opening, job: Job) => {
    if (!work.give(job, opening.record.sessionId, opening.way)) return;
    opening.room -= 1;
    const perSecond = limitsOf(job.capability)?.perSecond;
    if (perSecond !== undefined) work.rates.take(job.capability, perSecond, entry.atUnixMs);
  };
  const openings = begins.flatMap((record) => openingOf(parts, record) ?? []);
  for (const opening of openings) {
    for (const workId of opening.record.workIds) {
      const job = work.get(workId);
      if (job?.stage === "Waiting" && job.policy !== undefined && allowed(opening, job.capability) > 0)
        begin(opening, job);
    }
  }
  for (const opening of openings) {
    for (const capability of opening.record.offers) {
      const count = work.counts.get(capability)?.waiting ?? 0;
      if (count === 0 || count > allowed(opening, capability)) continue;
      const jobs = work.newlyWaiting(capability);
      if (jobs.length === count) for (const job of jobs) begin(opening, job);
    }
  }
}

/** How many more attempts of a job type may begin. */
function allowance(work: JobQueue, limits: JobLimits | undefined, unixMs: number): number {
  if (limits === undefined) return UNLIMITED;
  const { capability, concurrency = UNLIMITED, perSecond } = limits;
  const free = concurrency - (work.counts.get(capability)?.running ?? 0);
  return perSecond === undefined ? free : Math.min(free, work.rates.room(capability, perSecond, unixMs));
}

function openingOf({ work, sessions }: DecisionParts, record: BeginAttempts): Opening | undefined {
  const { sessionId, isGateway, room } = record;
  const session = sessions.get(sessionId);
  if (session === undefined) return undefined;
  const workMax = isGateway ? undefined : askedWorkMax(session.capabilities);
  if (workMax === undefined) return { record, way: isGateway ? "pulled" : "request", room };
  return { record, way: "pushed", room: Math.min(room, workMax - (work.givenTo(sessionId)?.size ?? 0)) };
}

const UNLIMITED = Number.POSITIVE_INFINITY;
