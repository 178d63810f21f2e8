import type { SessionId } from "../../../../generated/protocol/messages.ts";
import type { Worker } from "../../replicated/jobs/workers.ts";
import { askedJobsMax, reservedPrefix } from "../../shared/negotiation.ts";
import type { LiveSession } from "../live-session.ts";
import type { JobParts } from "./job-parts.ts";
import type { Scheduler } from "./scheduler.ts";
import { type Reading, WorkerSlots } from "./worker-slots.ts";

/**
 * The slots of all sessions that take jobs. Every client has capabilities, and most are not workers. So a client that has
 * not said how many jobs it takes gets slots only for the job types that exist.
 */
export class WorkerPool {
  readonly #parts: JobParts;
  readonly #scheduler: Scheduler;
  readonly #reading: Reading;
  /**
   * The slots by job type. A gateway's demands are kept separately, because its session may also have the capability.
   */
  readonly #sessions = new Map<SessionId, Record<"own" | "demands", Map<string, WorkerSlots>>>();
  readonly #silentClients = new Set<SessionId>();

  constructor(parts: JobParts, scheduler: Scheduler, reading: Reading) {
    this.#parts = parts;
    this.#scheduler = scheduler;
    this.#reading = reading;
  }

  /** All slots of a session. */
  of(sessionId: SessionId): ReadonlySet<WorkerSlots> {
    const known = this.#sessions.get(sessionId);
    return known === undefined ? NONE : new Set([...known.own.values(), ...known.demands.values()]);
  }

  /** The slots for a job type that a session has as a capability. */
  ownSlots(session: LiveSession, capability: string): WorkerSlots {
    const known = this.#sessions.get(session.sessionId)?.own.get(capability);
    if (known !== undefined) return known;
    const { capabilities, jobsMax } = this.#offerOf(session);
    if (jobsMax !== undefined) return this.#add(session, "pushed", jobsMax, capabilities);
    return this.#add(session, "request", this.#parts.replicated.limits.active.workHeldMax, [capability]);
  }

  /** The slots for what a gateway wants of a job type. */
  demand(session: LiveSession, capability: string): WorkerSlots {
    return (
      this.#sessions.get(session.sessionId)?.demands.get(capability) ?? this.#add(session, "pulled", 0, [capability])
    );
  }

  /** Gives a session that has a connection the slots for its capabilities. */
  connected(session: LiveSession, now: number): void {
    const { capabilities, jobsMax } = this.#offerOf(session);
    for (const capability of capabilities) {
      if (jobsMax === undefined && !this.#scheduler.hasType(capability)) continue;
      this.ownSlots(session, capability);
      this.#scheduler.expectJobs(capability, now);
    }
    this.heard(session.sessionId);
  }

  /** Gives slots to the connected sessions that have this capability. */
  typeAdded(capability: string): void {
    const { replicated, sessionOf } = this.#parts;
    for (const sessionId of replicated.jobs.routes.sessionsWith(capability)) {
      const session = sessionOf(sessionId);
      if (session?.connection !== undefined) this.ownSlots(session, capability);
    }
  }

  silence(worker: WorkerSlots): void {
    worker.isSilent = true;
    if (worker.way === "request") this.#silentClients.add(worker.sessionId);
  }

  /** A client that gets jobs as server requests ends them by commands, so any command shows that it is alive. */
  answered(sessionId: SessionId): void {
    if (this.#silentClients.size > 0 && this.#silentClients.has(sessionId)) this.heard(sessionId);
  }

  /** Notes that a session is alive, so that it gets jobs again. */
  heard(sessionId: SessionId): void {
    this.#silentClients.delete(sessionId);
    for (const worker of this.of(sessionId)) {
      worker.isSilent = false;
      this.#scheduler.wake(worker);
    }
  }

  sessionEnded(sessionId: SessionId): void {
    for (const worker of this.of(sessionId)) {
      worker.limit = 0;
      this.#scheduler.leave(worker);
    }
    this.#sessions.delete(sessionId);
    this.#silentClients.delete(sessionId);
  }

  #offerOf({ sessionId }: LiveSession): {
    readonly capabilities: readonly string[];
    readonly jobsMax: number | undefined;
  } {
    const { capabilities = {} } = this.#parts.replicated.sessions.get(sessionId) ?? {};
    const own = Object.keys(capabilities).filter((name) => !name.startsWith(reservedPrefix));
    return { capabilities: own, jobsMax: askedJobsMax(capabilities) };
  }

  #add(session: LiveSession, way: Worker["way"], limit: number, capabilities: readonly string[]): WorkerSlots {
    const worker = new WorkerSlots(session, way, limit, this.#parts.replicated, this.#reading);
    const known = this.#sessions.get(session.sessionId) ?? { own: new Map(), demands: new Map() };
    this.#sessions.set(session.sessionId, known);
    for (const capability of capabilities) known[way === "pulled" ? "demands" : "own"].set(capability, worker);
    this.#scheduler.join(worker, capabilities);
    return worker;
  }
}

const NONE: ReadonlySet<WorkerSlots> = new Set();
