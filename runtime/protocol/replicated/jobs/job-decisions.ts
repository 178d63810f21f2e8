import type { BeginAttempts, JobDecisions, JobLimits } from "../../../../generated/log/messages.ts";
import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { askedJobsMax } from "../../shared/negotiation.ts";
import type { CurrentEntry } from "../current-entry.ts";
import type { SessionInfo } from "../state-machine.ts";
import type { Job } from "./job.ts";
import type { JobQueue } from "./job-queue.ts";
import type { Worker } from "./workers.ts";

/** What the leader's decisions need from the replicated state. */
interface DecisionParts {
  readonly jobs: JobQueue;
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
  const { jobs, entry } = parts;
  const limitsOf = (capability: string) => limits.find((each) => each.capability === capability);
  const allowed = (opening: Opening, capability: string) =>
    jobs.paused.has(capability) ? 0 : Math.min(opening.room, allowance(jobs, limitsOf(capability), entry.atUnixMs));
  const begin = (opening: Opening, job: Job) => {
    if (!jobs.give(job, opening.record.sessionId, opening.way)) return;
    opening.room -= 1;
    const perSecond = limitsOf(job.capability)?.perSecond;
    if (perSecond !== undefined) jobs.rates.take(job.capability, perSecond, entry.atUnixMs);
  };
  const openings = begins.flatMap((record) => openingOf(parts, record) ?? []);
  for (const opening of openings) {
    for (const workId of opening.record.workIds) {
      const job = jobs.get(workId);
      if (job?.stage === "Waiting" && job.policy !== undefined && allowed(opening, job.capability) > 0)
        begin(opening, job);
    }
  }
  for (const opening of openings) {
    for (const capability of opening.record.offers) {
      const count = jobs.counts.get(capability)?.waiting ?? 0;
      if (count === 0 || count > allowed(opening, capability)) continue;
      const waiting = jobs.newlyWaiting(capability);
      if (waiting.length === count) for (const job of waiting) begin(opening, job);
    }
  }
}

/** How many more attempts of a job type may begin. */
function allowance(jobs: JobQueue, limits: JobLimits | undefined, unixMs: number): number {
  if (limits === undefined) return UNLIMITED;
  const { capability, concurrency = UNLIMITED, perSecond } = limits;
  const free = concurrency - (jobs.counts.get(capability)?.running ?? 0);
  return perSecond === undefined ? free : Math.min(free, jobs.rates.room(capability, perSecond, unixMs));
}

function openingOf({ jobs, sessions }: DecisionParts, record: BeginAttempts): Opening | undefined {
  const { sessionId, isGateway, room } = record;
  const session = sessions.get(sessionId);
  if (session === undefined) return undefined;
  const jobsMax = isGateway ? undefined : askedJobsMax(session.capabilities);
  if (jobsMax === undefined) return { record, way: isGateway ? "pulled" : "request", room };
  return { record, way: "pushed", room: Math.min(room, jobsMax - (jobs.givenTo(sessionId)?.size ?? 0)) };
}

const UNLIMITED = Number.POSITIVE_INFINITY;
