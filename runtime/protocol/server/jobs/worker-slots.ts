import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { PassingSet } from "../../collections/passing-map.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import { isolationOf } from "../../replicated/jobs/job-isolation.ts";
import type { Worker } from "../../replicated/jobs/workers.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import { hasServices } from "../../shared/versions.ts";
import type { LiveSession } from "../live-session.ts";
import type { SlotGroup } from "./job-type.ts";

/** What the slots ask about the jobs that a session can read. */
export interface Reading {
  reads(worker: WorkerSlots, job: Job): boolean;
  readsNew(worker: WorkerSlots, capability: string): boolean;
}

/** A worker's slots for all its job types. A gateway, and a client that gets jobs as server requests, have such slots for each type. */
export class WorkerSlots implements SlotGroup {
  readonly session: LiveSession;
  /** How jobs are delivered: `pushed` to a worker, `pulled` by a gateway, or as a server `request` to any other client. */
  readonly way: Worker["way"];
  /** How many jobs the worker takes at once, or how many more the gateway wants. */
  limit: number;
  /** The jobs that the worker has, including cancelled ones whose handlers may still run. */
  readonly jobs: PassingSet<Job> = new PassingSet();
  /** A worker that has let an attempt time out, or has returned a job, gets no jobs until it is heard from again. */
  isSilent = false;
  readonly #replicated: ReplicatedState;
  readonly #reading: Reading;

  constructor(session: LiveSession, way: Worker["way"], limit: number, replicated: ReplicatedState, reading: Reading) {
    this.session = session;
    this.way = way;
    this.limit = limit;
    this.#replicated = replicated;
    this.#reading = reading;
  }

  get sessionId(): SessionId {
    return this.session.sessionId;
  }

  get isGateway(): boolean {
    return this.way === "pulled";
  }

  get room(): number {
    const { connection, ending } = this.session;
    if (connection === undefined || ending || this.isSilent || this.limit === 0) return NO_CAPACITY;
    if (this.way === "request") return roomForRequests(this.#replicated, this.sessionId, this.limit - this.jobs.size);
    if (!hasServices(connection.version)) return NO_CAPACITY;
    return this.way === "pulled" ? this.limit : this.limit - this.jobs.size;
  }

  accepts(job: Job, chosen: readonly Job[]): boolean {
    return (job.lost === 0 || this.#mayShare(job, chosen)) && this.#reading.reads(this, job);
  }

  acceptsNew(capability: string): boolean {
    return this.#reading.readsNew(this, capability);
  }

  /** A job that may have crashed a worker runs apart from others (`IsolationLevel`). A gateway is exempt, because it has many workers. */
  #mayShare(job: Job, chosen: readonly Job[]): boolean {
    if (this.way === "pulled") return true;
    let suspect = chosen.find(({ lost }) => lost > 0);
    for (const held of suspect === undefined ? this.jobs : []) {
      if (held.lost === 0) continue;
      suspect = held;
      break;
    }
    return suspect === undefined || (isolationOf(job) === "suspect" && isolationOf(suspect) === "suspect");
  }
}

/** How many jobs a session can get as server requests. Each needs a free slot, and space in the session's outbox. */
export function roomForRequests(
  { sessions, limits }: ReplicatedState,
  sessionId: SessionId,
  freeSlots: number,
): number {
  const unacknowledged = sessions.get(sessionId)?.outbox.length ?? 0;
  return Math.min(freeSlots, limits.active.serverRequestsPendingMax - unacknowledged);
}

const NO_CAPACITY = Number.NEGATIVE_INFINITY;
