import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { Deadlines } from "../collections/deadlines.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { copyOfPayload } from "./application-bytes.ts";
import type { SessionTableLimits } from "./limits.ts";
import type { SessionInfo, WorkId } from "./state-machine.ts";
import { Worker, WorkTurns } from "./work-turns.ts";

/** Stores a server request for a session. Returns false if the session does not exist or has no room for it. */
export type SendWork = (sessionId: SessionId, payload: Uint8Array) => boolean;

/**
 * Distributes work among the sessions with the necessary capability, and tracks which session holds each piece.
 *
 * A piece is sent as a server request to the next session in turn that has the capability, room in its outbox, and
 * fewer than `limits.workHeldMax` pieces of that capability. Turns begin in the order in which the sessions were
 * created; a session that receives a piece moves to the end. If no session is available, the piece waits; the oldest
 * piece is given out first. When a session ends, its unfinished pieces go to others.
 *
 * Everything here is replicated and deterministic.
 *
 * Invariant: while a piece waits, every session with its capability holds the greatest number of pieces, or has no room
 * in its outbox.
 */
export class WorkQueue {
  readonly #sessions: ReadonlyMap<SessionId, SessionInfo>;
  /** The unfinished pieces, by id. */
  readonly #pending = new Map<WorkId, PendingWork>();
  #pendingBytes = 0;
  readonly #limits: SessionTableLimits;
  readonly #routes = new Map<string, Route>();
  /** The sessions with each capability, oldest first. So a new route does not look at every session. */
  readonly #capable = new Map<string, Set<SessionId>>();
  #lastWorkId: WorkId = 0;

  /**
   * `sessions`: every session, oldest first. A session must be present before `sessionCreated` is called, and absent
   * when `sessionEnded` is called.
   */
  constructor(sessions: ReadonlyMap<SessionId, SessionInfo>, limits: SessionTableLimits) {
    this.#limits = limits;
    this.#sessions = sessions;
  }

  /** Number of unfinished pieces. */
  get size(): number {
    return this.#pending.size;
  }

  /** Bytes of the payloads of the unfinished pieces. */
  get bytes(): number {
    return this.#pendingBytes;
  }

  get lastWorkId(): WorkId {
    return this.#lastWorkId;
  }

  get(workId: WorkId): Readonly<PendingWork> | undefined {
    return this.#pending.get(workId);
  }

  skipIds(count: number): void {
    this.#lastWorkId += count;
  }

  /** Adds a piece of work. Returns its id, or `undefined` if too much work is pending. */
  add(capability: string, payloadOf: (workId: WorkId) => Uint8Array, send: SendWork): WorkId | undefined {
    checkCapability(capability);
    if (this.#pending.size >= this.#limits.workPendingMax) return undefined;
    this.#lastWorkId += 1;
    const workId = this.#lastWorkId;
    const payload = copyOfPayload(payloadOf(workId), "the payload of the work");
    if (this.#pendingBytes + payload.length > this.#limits.workPendingBytesMax) return undefined;
    this.#pendingBytes += payload.length;
    this.#pending.set(workId, { workId, capability, payload, holder: undefined });
    const route = this.#route(capability);
    route.waiting.set(workId, workId);
    this.#assign(route, send);
    return workId;
  }

  /** Ends a piece of work that the session holds. Returns false if the session does not hold it. */
  complete(workId: WorkId, sessionId: SessionId, send: SendWork): boolean {
    return this.#pending.get(workId)?.holder === sessionId && this.cancel(workId, send);
  }

  /** Ends a piece of work, whichever session holds it. Returns false if there is no such piece. */
  cancel(workId: WorkId, send: SendWork): boolean {
    const work = this.#pending.get(workId);
    if (work === undefined) return false;
    this.#pending.delete(workId);
    this.#pendingBytes -= work.payload.length;
    const route = this.#route(work.capability);
    route.waiting.delete(workId);
    const worker = work.holder === undefined ? undefined : route.workers.get(work.holder);
    if (worker !== undefined) {
      worker.held.delete(workId);
      route.turns.add(worker);
      this.#assign(route, send);
    }
    this.#dropIfIdle(work.capability, route);
    return true;
  }

  /** Number of pieces of work that a session holds. */
  heldBy(session: SessionInfo): number {
    const held = this.#routesOf(session).map(({ workers }) => workers.get(session.sessionId)?.held.size ?? 0);
    return held.reduce((sum, count) => sum + count, 0);
  }

  /** Gives waiting work to a session that has begun. */
  sessionCreated(session: SessionInfo, send: SendWork): void {
    this.#addCapable(session);
    for (const route of this.#routesOf(session)) {
      if (!route.workers.has(session.sessionId)) route.turns.add(admit(route, session.sessionId));
      this.#assign(route, send);
    }
  }

  /** Gives the work of a session that has ended to others. */
  sessionEnded(session: SessionInfo, send: SendWork): void {
    const { sessionId } = session;
    for (const capability of Object.keys(session.capabilities)) {
      const capable = this.#capable.get(capability);
      capable?.delete(sessionId);
      if (capable?.size === 0) this.#capable.delete(capability);
      const route = this.#routes.get(capability);
      const worker = route?.workers.get(sessionId);
      if (route === undefined || worker === undefined) continue;
      route.workers.delete(sessionId);
      route.turns.remove(worker);
      for (const workId of worker.held) {
        const work = this.#pending.get(workId);
        if (work !== undefined) work.holder = undefined;
        route.waiting.set(workId, workId);
      }
      this.#assign(route, send);
      this.#dropIfIdle(capability, route);
    }
  }

  /** Lets every piece wait, because all sessions have ended at once. */
  allSessionsEnded(): void {
    this.#routes.clear();
    this.#capable.clear();
    for (const work of this.#pending.values()) {
      work.holder = undefined;
      this.#route(work.capability).waiting.set(work.workId, work.workId);
    }
  }

  /** Gives waiting work to a session whose outbox has room again. */
  roomIn(session: SessionInfo, send: SendWork): void {
    if (this.#pending.size === 0) return;
    for (const route of this.#routesOf(session)) this.#assign(route, send);
  }

  /** The queue's records for a snapshot. */
  *snapshot(): Generator<SnapshotRecord> {
    // Sorted, so that every member writes the same snapshot of the same state.
    for (const [capability, { turns }] of [...this.#routes].sort(([a], [b]) => (a < b ? -1 : 1))) {
      for (const { sessionId } of turns) yield { type: "Worker", capability, sessionId };
    }
    for (const work of this.#pending.values()) yield { type: "Work", ...work };
    if (this.#lastWorkId > 0) yield { type: "WorkEnd", lastWorkId: this.#lastWorkId };
  }

  /** Replaces the queue by the records of a snapshot. The sessions must already be restored. */
  restore(records: readonly WorkRecord[]): void {
    this.#pending.clear();
    this.#routes.clear();
    this.#capable.clear();
    this.#pendingBytes = 0;
    this.#lastWorkId = 0;
    for (const record of records) {
      if (record.type === "WorkEnd") {
        this.#lastWorkId = record.lastWorkId;
        continue;
      }
      const { capability } = record;
      if (!this.#routes.has(capability)) this.#routes.set(capability, newRoute());
      if (record.type === "Work") this.#restoreWork(record);
    }
    for (const session of this.#sessions.values()) {
      this.#addCapable(session);
      for (const route of this.#routesOf(session)) admit(route, session.sessionId);
    }
    for (const record of records) if (record.type === "Worker") this.#restoreTurn(record);
    for (const { workId, capability, holder } of this.#pending.values()) {
      const route = this.#route(capability);
      if (holder === undefined) route.waiting.set(workId, workId);
      else route.workers.get(holder)?.held.add(workId);
    }
  }

  #restoreTurn({ capability, sessionId }: WorkRecord & { type: "Worker" }): void {
    const route = this.#route(capability);
    const worker = route.workers.get(sessionId);
    if (worker !== undefined) route.turns.add(worker);
  }

  #restoreWork({ workId, capability, payload, holder }: WorkRecord & { type: "Work" }): void {
    this.#pending.set(workId, { workId, capability, payload: new Uint8Array(payload), holder });
    this.#pendingBytes += payload.length;
  }

  /** Gives out waiting pieces for as long as a session can take them. */
  #assign(route: Route, send: SendWork): void {
    for (let workId = route.waiting.first; workId !== undefined; workId = route.waiting.first) {
      const work = this.#pending.get(workId);
      const worker = work && firstThatTakes(route, (sessionId) => send(sessionId, work.payload));
      if (work === undefined || worker === undefined) return;
      route.waiting.delete(workId);
      work.holder = worker.sessionId;
      worker.held.add(workId);
      route.turns.remove(worker);
      if (worker.held.size < this.#limits.workHeldMax) route.turns.add(worker);
    }
  }

  #route(capability: string): Route {
    const known = this.#routes.get(capability);
    if (known !== undefined) return known;
    const route = newRoute();
    for (const sessionId of this.#capable.get(capability) ?? []) route.turns.add(admit(route, sessionId));
    this.#routes.set(capability, route);
    return route;
  }

  #addCapable({ sessionId, capabilities }: SessionInfo): void {
    for (const capability of Object.keys(capabilities)) {
      const capable = this.#capable.get(capability);
      if (capable === undefined) this.#capable.set(capability, new Set([sessionId]));
      else capable.add(sessionId);
    }
  }

  /**
   * Deletes a route without sessions and without waiting work, because applications choose the names and could add ever
   * more.
   */
  #dropIfIdle(capability: string, route: Route): void {
    if (route.workers.size === 0 && route.waiting.size === 0) this.#routes.delete(capability);
  }

  #routesOf({ capabilities }: SessionInfo): readonly Route[] {
    if (this.#routes.size === 0) return [];
    return Object.keys(capabilities).flatMap((capability) => this.#routes.get(capability) ?? []);
  }
}

/** The snapshot records that belong to the queue. */
export type WorkRecord = SnapshotRecord & { readonly type: "Worker" | "Work" | "WorkEnd" };

export interface PendingWork {
  readonly workId: WorkId;
  readonly capability: string;
  readonly payload: Uint8Array;
  /** The session that holds the piece; `undefined` while the piece waits. */
  holder: SessionId | undefined;
}

/** The work of one capability. */
interface Route {
  /** Every session with the capability. */
  readonly workers: Map<SessionId, Worker>;
  /** The sessions that can take another piece. */
  readonly turns: WorkTurns;
  /** Pieces that no session holds, oldest first. */
  readonly waiting: Deadlines<WorkId>;
}

/** Refuses a capability whose name is longer than any session's can be. A snapshot could not store such a name. */
export function checkCapability(capability: string): void {
  const byteLength = Buffer.byteLength(capability);
  if (byteLength <= sharedLimits.capabilityBytesMax) return;
  throw new RangeError(
    `the name of the capability is ${byteLength} bytes, the limit is ${sharedLimits.capabilityBytesMax}`,
  );
}

function newRoute(): Route {
  return { workers: new Map(), turns: new WorkTurns(), waiting: new Deadlines() };
}

function admit(route: Route, sessionId: SessionId): Worker {
  const worker = new Worker(sessionId);
  route.workers.set(sessionId, worker);
  return worker;
}

/**
 * The first session in turn that accepts the piece. A session without room in its outbox is skipped and keeps its
 * place.
 */
function firstThatTakes({ turns }: Route, takes: (sessionId: SessionId) => boolean): Worker | undefined {
  for (const worker of turns) if (takes(worker.sessionId)) return worker;
  return undefined;
}
