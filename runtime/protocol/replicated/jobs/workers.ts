import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { askedJobsMax, reservedPrefix } from "../../shared/negotiation.ts";
import type { SessionInfo } from "../state-machine.ts";
import type { Job } from "./job.ts";
import { type IsolationLevel, isolationOf } from "./job-isolation.ts";

/**
 * A worker for one job type. Its `way` says how a job reaches it:
 *
 * - `request`: as a server request in the session's outbox. A command ends the job. A job without counted attempts
 *   reaches every session this way, and never goes to a gateway.
 * - `pushed`: the leader sends it from the queue for as long as the attempt runs. `FinishWork` ends the attempt.
 * - `pulled`: like `pushed`, but a gateway has asked for it by `TakeWork`, and the attempt outlives the gateway's
 *   session.
 */
export type Worker = SessionWorker | GatewayWorker;

/** The jobs of one session, of all types. */
export class Workload {
  readonly sessionId: SessionId;
  /** How many jobs the session takes at once, if it has said so. Jobs with counted attempts are pushed to such a session. */
  readonly heldMax: number | undefined;
  readonly way: "request" | "pushed";
  /** The session's entry in the route of each job type that it runs. */
  readonly workers: Set<SessionWorker> = new Set();
  /** The jobs that end with the session. */
  readonly held: Set<Job> = new Set();
  /** Held jobs that may have crashed a worker. */
  readonly suspects: Set<Job> = new Set();
  /** The job types that the session asks for as a gateway, and the jobs that it has taken that way. */
  readonly demands: Set<GatewayWorker> = new Set();
  readonly taken: Set<Job> = new Set();

  constructor({ sessionId, capabilities }: SessionInfo) {
    this.sessionId = sessionId;
    this.heldMax = askedJobsMax(capabilities);
    this.way = this.heldMax === undefined ? "request" : "pushed";
  }
}

/** A place in the round-robin order of one job type. */
class Turn {
  readonly load: Workload;
  readonly capability: string;
  /** Whether the worker is in the round-robin order, and its neighbours there. Only `RoundRobin` uses these fields. */
  inTurn = false;
  before: Worker | undefined = undefined;
  after: Worker | undefined = undefined;

  constructor(load: Workload, capability: string) {
    this.load = load;
    this.capability = capability;
  }
}

/** A session that has the capability. */
export class SessionWorker extends Turn {
  readonly way: Workload["way"] = this.load.way;
  /** Number of jobs of this type that the session holds. */
  heldCount = 0;

  accepts(isolation: IsolationLevel): boolean {
    if (isolation === "uncounted" || isolation === "counted") return true;
    const [suspect] = this.load.suspects;
    return suspect === undefined || (isolation === "suspect" && isolationOf(suspect) === "suspect");
  }
}

/** A gateway that wants jobs of this type. */
export class GatewayWorker extends Turn {
  readonly way = "pulled";
  /** How many more jobs the gateway wants. */
  wanted = 0;

  /** Only a timeout could get a job back from a gateway, so a gateway takes only jobs that have a timeout. */
  accepts(isolation: IsolationLevel): boolean {
    return isolation !== "uncounted";
  }
}

/** The owner of the sessions that a leader opens for itself in format 2 of the log. It is neither a key nor a user, so no client can continue one. */
export const leaderOwner: string = `${reservedPrefix}leader`;
