import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { hasGateways } from "../format-features.ts";
import type { ReplicatedLimits } from "../limits.ts";
import type { ServiceState } from "../service-state.ts";
import type { SessionInfo } from "../state-machine.ts";
import type { Job } from "./job.ts";
import { type IsolationLevel, isolationOf, WaitingQueues } from "./job-isolation.ts";
import { RoundRobin } from "./round-robin.ts";
import { GatewayWorker, SessionWorker, type Worker, Workload } from "./workers.ts";

/** What `JobRoutes` needs from the replicated state. */
export interface RouteParts {
  /**
   * Every session, oldest first. A session must be present before `sessionCreated` is called, and absent when
   * `sessionEnded` is called.
   */
  readonly sessions: ReadonlyMap<SessionId, SessionInfo>;
  readonly service: Pick<ServiceState, "format">;
  readonly limits: ReplicatedLimits;
}

/** The snapshot records that belong to the routes. */
export type RouteRecord = SnapshotRecord & { readonly type: "Worker" | "Route" | "SilentWorker" };

/**
 * Decides which session gets which job in formats 1 and 2 of the log. In format 3 it handles only jobs whose attempts
 * are not counted.
 *
 * Assignment is round-robin: the oldest waiting job goes to the next session that has the capability and a free slot.
 * The rotation starts in the order in which the sessions were created; a session that receives a job moves to the end.
 * A session whose outbox is full, or that must not get this job, is skipped and keeps its place.
 *
 * Invariant: while a job waits, no session can take it.
 */
export class JobRoutes {
  readonly #parts: RouteParts;
  readonly #give: (job: Job, worker: Worker) => boolean;
  readonly #routes = new Map<string, Route>();
  /** The sessions with each capability, oldest first. With this index, a new route need not scan every session. */
  readonly #capable = new Map<string, Set<SessionId>>();
  readonly #loads = new Map<SessionId, Workload>();
  /**
   * The sessions that get no jobs until their next record. A dead worker keeps its session until the lease ends, and
   * would use up the attempts of one job after the other meanwhile.
   */
  readonly #silent = new Map<SessionId, Workload>();

  /** `give`: hands a job to a worker, and sets its stage and holder. Returns false if the session has no capacity. */
  constructor(parts: RouteParts, give: (job: Job, worker: Worker) => boolean) {
    this.#parts = parts;
    this.#give = give;
  }

  loadOf(sessionId: SessionId): Workload | undefined {
    return this.#loads.get(sessionId);
  }

  isSilent(sessionId: SessionId): boolean {
    return this.#silent.size > 0 && this.#silent.has(sessionId);
  }

  /** The sessions with a capability, oldest first. */
  sessionsWith(capability: string): Iterable<SessionId> {
    return this.#capable.get(capability) ?? [];
  }

  /** Whether a session has this capability, or a gateway wants such jobs in a format before 3. */
  hasWorker(capability: string): boolean {
    const [sessionId] = this.sessionsWith(capability);
    return sessionId !== undefined || (this.#routes.get(capability)?.demands.size ?? 0) > 0;
  }

  /** Queues a job. `assign` gives it out. */
  enqueue(job: Job): void {
    this.#route(job.capability).waiting.add(job);
  }

  /** Takes a job out of its queue or away from its holder. Call this before the job changes, and `refill` after. */
  withdraw(job: Job): Workload | undefined {
    const route = this.#routes.get(job.capability);
    route?.waiting.delete(job);
    const load = job.holder === undefined ? undefined : this.#loads.get(job.holder);
    if (load === undefined || load.taken.delete(job) || !load.held.delete(job)) return undefined;
    load.suspects.delete(job);
    const worker = route?.workers.get(load.sessionId);
    if (worker !== undefined) worker.heldCount -= 1;
    return load;
  }

  /** Assigns waiting jobs after a job was withdrawn. `load`: the session that now has a free slot. */
  refill(job: Job, load: Workload | undefined): void {
    if (load !== undefined) {
      this.#updateTurns(load);
      if (job.policy !== undefined || this.#heldMaxOf(load) !== undefined) this.offerTo(load.sessionId);
    }
    this.assign(job.capability);
  }

  /** Notes that a job has not crashed its worker. */
  clearOfSuspicion(job: Job): void {
    const load = job.holder === undefined ? undefined : this.#loads.get(job.holder);
    if (load?.suspects.delete(job)) this.offerTo(load.sessionId);
  }

  /** Assigns waiting jobs for as long as a session can take them. */
  assign(capability: string): void {
    const route = this.#routes.get(capability);
    if (route === undefined) return;
    let stuck: IsolationLevel[] | undefined;
    for (let job = route.waiting.oldest(); job !== undefined; job = route.waiting.oldest(stuck)) {
      if (!this.#assignJob(route, job)) stuck = [...(stuck ?? []), isolationOf(job)];
    }
    // Drops an unused route, because applications choose the job types and could keep adding new ones.
    if (route.workers.size + route.demands.size + route.waiting.size === 0) this.#routes.delete(capability);
  }

  /** Assigns waiting jobs of all types that a session runs, because it may have a free slot again. */
  offerTo(sessionId: SessionId): void {
    const load = this.#loads.get(sessionId);
    const session = this.#parts.sessions.get(sessionId);
    if (load === undefined || session === undefined) return;
    const oldestOf = (capability: string) => this.#routes.get(capability)?.waiting.oldest()?.workId ?? 0;
    const capabilities = Object.keys(session.capabilities).filter((capability) => oldestOf(capability) > 0);
    // The job types compete for the session's slots, and the first must not starve the others.
    if (this.#heldMaxOf(load) !== undefined) capabilities.sort((one, other) => oldestOf(one) - oldestOf(other));
    for (const capability of capabilities) this.assign(capability);
  }

  /** Sets how many more jobs a gateway wants. */
  demand(session: SessionInfo, capability: string, count: number): void {
    const route = count > 0 ? this.#route(capability) : this.#routes.get(capability);
    if (route === undefined) return;
    const worker = route.demands.get(session.sessionId) ?? this.#addDemand(route, session, capability);
    worker.wanted = count;
    if (count === 0) dropDemand(route, worker);
    this.assign(capability);
  }

  /** Gives a session no more jobs until `heardFrom`. */
  silence(sessionId: SessionId): void {
    const load = this.#loads.get(sessionId);
    // A gateway gets only what it asks for, and hawser 0.2.0 cannot restore one that is silent.
    if (load === undefined || load.workers.size === 0) return;
    this.#silent.set(sessionId, load);
    this.#updateTurns(load);
  }

  heardFrom(sessionId: SessionId): void {
    const load = this.#silent.size === 0 ? undefined : this.#silent.get(sessionId);
    if (load === undefined) return;
    this.#silent.delete(sessionId);
    this.#updateTurns(load);
    this.offerTo(sessionId);
  }

  /** Applies the sessions' own limits, which format 1 of the log does not know. */
  formatChanged(): void {
    for (const sessionId of this.#parts.sessions.keys()) {
      const load = this.#loads.get(sessionId);
      if (load?.way === "pushed") this.#updateTurns(load);
    }
    for (const capability of [...this.#routes.keys()].sort()) this.assign(capability);
  }

  sessionCreated(session: SessionInfo): void {
    for (const worker of this.#join(session)) this.#updateTurn(worker);
    this.offerTo(session.sessionId);
  }

  /** Forgets a session, and returns its jobs. The caller must then call `assign` for each of its capabilities. */
  sessionEnded({ sessionId, capabilities }: SessionInfo): Workload | undefined {
    for (const capability of Object.keys(capabilities)) {
      const capable = this.#capable.get(capability);
      capable?.delete(sessionId);
      if (capable?.size === 0) this.#capable.delete(capability);
    }
    const load = this.#loads.get(sessionId);
    if (load === undefined) return undefined;
    this.#loads.delete(sessionId);
    this.#silent.delete(sessionId);
    for (const worker of load.workers) {
      const route = this.#route(worker.capability);
      route.workers.delete(sessionId);
      route.turns.remove(worker);
    }
    for (const worker of load.demands) {
      dropDemand(this.#route(worker.capability), worker);
      this.assign(worker.capability);
    }
    return load;
  }

  clear(): void {
    this.#routes.clear();
    this.#capable.clear();
    this.#loads.clear();
    this.#silent.clear();
  }

  /** The records for a snapshot. They are sorted, so that every member writes the same snapshot of the same state. */
  *snapshot(): Generator<RouteRecord> {
    for (const [capability, { turns }] of [...this.#routes].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const workers = [...turns];
      for (const worker of workers) {
        const wanted = worker.way === "pulled" ? worker.wanted : undefined;
        yield { type: "Worker", capability, sessionId: worker.load.sessionId, wanted };
      }
      if (workers.length === 0 && hasGateways(this.#parts.service.format)) yield { type: "Route", capability };
    }
    for (const sessionId of [...this.#silent.keys()].sort()) yield { type: "SilentWorker", sessionId };
  }

  /** Replaces the routes by those of a snapshot. The sessions must already be restored. */
  restore(records: readonly RouteRecord[], jobs: readonly Job[]): void {
    this.clear();
    const { sessions } = this.#parts;
    const routed = jobs.filter(({ stage }) => stage === "Waiting" || stage === "Held");
    const typeRecords = records.filter((record) => record.type !== "SilentWorker");
    for (const { capability } of [...typeRecords, ...routed]) {
      if (!this.#routes.has(capability)) this.#routes.set(capability, newRoute());
    }
    for (const session of sessions.values()) this.#join(session);
    for (const record of records) {
      const session = record.type === "Route" ? undefined : sessions.get(record.sessionId);
      if (session === undefined) continue;
      if (record.type === "Worker") this.#restoreTurn(record, session);
      else this.silence(session.sessionId);
    }
    for (const job of jobs) {
      const holder = job.holder === undefined ? undefined : sessions.get(job.holder);
      if (job.stage === "Waiting") this.enqueue(job);
      else if (holder !== undefined && job.stage === "Taken") this.#load(holder).taken.add(job);
      else if (holder !== undefined) hold(this.#workerOf(holder, job.capability), job);
    }
  }

  #restoreTurn({ capability, wanted }: RouteRecord & { type: "Worker" }, session: SessionInfo): void {
    const route = this.#route(capability);
    if (wanted === undefined) route.turns.add(this.#workerOf(session, capability));
    else this.#addDemand(route, session, capability).wanted = wanted;
  }

  #workerOf({ sessionId }: SessionInfo, capability: string): SessionWorker {
    return this.#route(capability).workers.get(sessionId) as SessionWorker;
  }

  #assignJob(route: Route, job: Job): boolean {
    const isolation = isolationOf(job);
    for (const worker of route.turns) {
      if (!worker.accepts(isolation) || !this.#give(job, worker)) continue;
      route.waiting.delete(job);
      route.turns.remove(worker);
      if (worker.way !== "pulled") {
        hold(worker, job);
        this.#updateTurns(worker.load);
      } else {
        worker.load.taken.add(job);
        worker.wanted -= 1;
        if (worker.wanted > 0) route.turns.add(worker);
        else dropDemand(route, worker);
      }
      return true;
    }
    return false;
  }

  #updateTurns(load: Workload): void {
    for (const worker of load.workers) this.#updateTurn(worker);
  }

  /** Keeps a worker in the round-robin order exactly while it has a free slot. */
  #updateTurn(worker: SessionWorker): void {
    const { load } = worker;
    const heldMax = this.#heldMaxOf(load);
    const hasRoom =
      heldMax === undefined ? worker.heldCount < this.#parts.limits.workHeldMax : load.held.size < heldMax;
    const { turns } = this.#route(worker.capability);
    if (hasRoom && !this.isSilent(load.sessionId)) turns.add(worker);
    else turns.remove(worker);
  }

  #heldMaxOf({ heldMax }: Workload): number | undefined {
    return hasGateways(this.#parts.service.format) ? heldMax : undefined;
  }

  #route(capability: string): Route {
    const known = this.#routes.get(capability);
    if (known !== undefined) return known;
    const route = newRoute();
    this.#routes.set(capability, route);
    for (const sessionId of this.#capable.get(capability) ?? []) {
      const session = this.#parts.sessions.get(sessionId);
      if (session !== undefined) this.#updateTurn(this.#admit(route, session, capability));
    }
    return route;
  }

  /** Notes the capabilities of a session, and returns its new places in the routes that exist. */
  #join(session: SessionInfo): readonly SessionWorker[] {
    const workers: SessionWorker[] = [];
    for (const capability of Object.keys(session.capabilities)) {
      const capable = this.#capable.get(capability);
      if (capable === undefined) this.#capable.set(capability, new Set([session.sessionId]));
      else capable.add(session.sessionId);
      const route = this.#routes.get(capability);
      if (route !== undefined) workers.push(this.#admit(route, session, capability));
    }
    return workers;
  }

  #admit(route: Route, session: SessionInfo, capability: string): SessionWorker {
    const worker = new SessionWorker(this.#load(session), capability);
    worker.load.workers.add(worker);
    route.workers.set(session.sessionId, worker);
    return worker;
  }

  #addDemand(route: Route, session: SessionInfo, capability: string): GatewayWorker {
    const worker = new GatewayWorker(this.#load(session), capability);
    worker.load.demands.add(worker);
    route.demands.set(session.sessionId, worker);
    route.turns.add(worker);
    return worker;
  }

  #load(session: SessionInfo): Workload {
    const load = this.#loads.get(session.sessionId) ?? new Workload(session);
    this.#loads.set(session.sessionId, load);
    return load;
  }
}

/** The waiting jobs and the workers of one job type. */
interface Route {
  /** Every session with the capability. */
  readonly workers: Map<SessionId, SessionWorker>;
  /** The gateways that want jobs. */
  readonly demands: Map<SessionId, GatewayWorker>;
  /** The workers and gateways that can take another job. */
  readonly turns: RoundRobin;
  readonly waiting: WaitingQueues;
}

function newRoute(): Route {
  return { workers: new Map(), demands: new Map(), turns: new RoundRobin(), waiting: new WaitingQueues() };
}

function hold(worker: SessionWorker, job: Job): void {
  worker.heldCount += 1;
  worker.load.held.add(job);
  if (job.lost > 0) worker.load.suspects.add(job);
}

function dropDemand(route: Route, worker: GatewayWorker): void {
  route.turns.remove(worker);
  route.demands.delete(worker.load.sessionId);
  worker.load.demands.delete(worker);
}
