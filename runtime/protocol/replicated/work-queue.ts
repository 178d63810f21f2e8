import type { SnapshotRecord, WorkStage } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { copyOfPayload } from "./application-bytes.ts";
import type { PresentEntry } from "./present-entry.ts";
import { Schedule } from "./schedule.ts";
import type { RunningAttempt } from "./state-effect.ts";
import type { SessionInfo, WorkId } from "./state-machine.ts";
import type { ResumedJob } from "./system-calls.ts";
import { checkCapability, type Piece, type WorkPlan } from "./work-piece.ts";
import { type RouteParts, type RouteRecord, WorkRoutes } from "./work-routes.ts";
import type { Worker } from "./workers.ts";

/** Stores a server request for a session. Returns false if the session does not exist or has no room for it. */
export type SendWork = (sessionId: SessionId, payload: Uint8Array) => boolean;

/** What `WorkQueue` needs from the replicated state. */
export interface QueueParts extends RouteParts {
  readonly entry: PresentEntry;
  readonly send: SendWork;
}

/** The numbers of unfinished pieces of one capability. */
export interface WorkCounts {
  /** Pieces whose delay, or pause after an attempt, has not ended. */
  readonly delayed: number;
  /** Pieces that no worker can take at present. */
  readonly waiting: number;
  readonly running: number;
}

/** The snapshot records that belong to the queue. */
type WorkRecord = RouteRecord | (SnapshotRecord & { readonly type: "Work" | "WorkEnd" });

/** Takes the records of a snapshot in their order. The state is whole after `end`. */
export interface Restoring<Record> {
  readonly add: (record: Record) => void;
  readonly end: () => void;
}

/**
 * The unfinished pieces of work, with their stages and deadlines. `WorkRoutes` chooses the session for each piece, and
 * `WorkAttempts` decides what follows an attempt. `Worker` names the ways in which a piece reaches its session.
 *
 * Everything here is replicated and deterministic.
 */
export class WorkQueue {
  readonly routes: WorkRoutes;
  /** Number of pieces whose last attempt has failed. */
  failedCount = 0;
  readonly #parts: QueueParts;
  readonly #pending = new Map<WorkId, Piece>();
  #pendingBytes = 0;
  /** The ends of delays and of attempts. */
  readonly #deadlines = new Schedule<WorkId>();
  readonly #counts = new Map<string, Record<keyof WorkCounts, number>>();
  #lastWorkId: WorkId = 0;

  constructor(parts: QueueParts) {
    this.#parts = parts;
    this.routes = new WorkRoutes(parts, (piece, worker) => this.#give(piece, worker));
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

  /** The capabilities with unfinished pieces. */
  get counts(): ReadonlyMap<string, WorkCounts> {
    return this.#counts;
  }

  get nextUnixMs(): number | undefined {
    return this.#deadlines.first?.atUnixMs;
  }

  get(workId: WorkId): Piece | undefined {
    return this.#pending.get(workId);
  }

  pieces(): Iterable<Piece> {
    return this.#pending.values();
  }

  /** Replaces the payload of each piece. */
  reword(payloadOf: (payload: Uint8Array) => Uint8Array): void {
    for (const piece of this.#pending.values()) {
      const payload = payloadOf(piece.payload);
      if (payload === piece.payload) continue;
      this.#pendingBytes += payload.length - piece.payload.length;
      Object.assign(piece, { payload: new Uint8Array(payload) });
    }
  }

  /** The counted attempt that runs at a piece. */
  attempt(workId: WorkId): RunningAttempt | undefined {
    const piece = this.#pending.get(workId);
    const deadline = this.#deadlines.get(workId);
    if (piece === undefined || deadline === undefined || piece.stage === "Delayed") return undefined;
    const { begun, capability, payload } = piece;
    return { workId, attempt: begun, capability, payload, endsAtUnixMs: deadline.atUnixMs };
  }

  /** The attempts that a session gets as `WorkRequest`, oldest piece first. */
  attemptsOf(sessionId: SessionId): readonly RunningAttempt[] {
    const load = this.routes.loadOf(sessionId);
    if (load === undefined) return [];
    const pieces = [...load.taken, ...(load.way === "pushed" ? load.held : [])];
    return pieces.sort(byId).flatMap(({ workId }) => this.attempt(workId) ?? []);
  }

  /** The running attempts that have reached their time limit, and that no entry has ended yet. */
  *overdue(nowUnixMs: number): Generator<RunningAttempt, void, undefined> {
    for (const { name } of this.#deadlines.due(nowUnixMs)) {
      const attempt = this.attempt(name);
      if (attempt !== undefined) yield attempt;
    }
  }

  skipIds(count: number): void {
    this.#lastWorkId += count;
  }

  /** Adds a piece whose attempts are not counted. Returns its id, or `undefined` if too much work is pending. */
  add(capability: string, payloadOf: (workId: WorkId) => Uint8Array): WorkId | undefined {
    const { limits } = this.#parts;
    checkCapability(capability);
    if (this.#pending.size >= limits.workPendingMax) return undefined;
    this.#lastWorkId += 1;
    const workId = this.#lastWorkId;
    const payload = copyOfPayload(payloadOf(workId), "the payload of the work");
    if (this.#pendingBytes + payload.length > limits.workPendingBytesMax) return undefined;
    this.#begin(workId, capability, payload, undefined);
    return workId;
  }

  /** Adds a piece that `StagedChanges` has checked and copied. */
  addStaged(capability: string, payload: Uint8Array, plan: WorkPlan | undefined): void {
    this.#lastWorkId += 1;
    this.#begin(this.#lastWorkId, capability, payload, plan);
  }

  /** Adds a job whose id was reserved, or that has ended before. */
  resume(job: ResumedJob): void {
    this.#begin(job.workId, job.capability, job.payload, job, job.begun);
  }

  hurry(workId: WorkId): void {
    const piece = this.#pending.get(workId);
    if (piece?.stage === "Delayed") this.requeue(piece, 0);
  }

  #begin(workId: WorkId, capability: string, payload: Uint8Array, plan: WorkPlan | undefined, begun = 0): void {
    const policy = plan?.policy;
    const piece: Piece = {
      workId,
      capability,
      payload,
      policy,
      stage: "Delayed",
      holder: undefined,
      begun,
      lost: 0,
    };
    this.#insert(piece);
    this.requeue(piece, plan?.delayMs ?? 0);
  }

  /** Ends a piece of work that the session holds. Returns false if the session does not hold it. */
  complete(workId: WorkId, sessionId: SessionId): boolean {
    return this.isHeldBy(workId, sessionId) && this.cancel(workId);
  }

  isHeldBy(workId: WorkId, sessionId: SessionId): boolean {
    const piece = this.#pending.get(workId);
    return piece?.stage === "Held" && piece.holder === sessionId;
  }

  /** Ends a piece of work, whichever session holds it. Returns false if there is no such piece. */
  cancel(workId: WorkId): boolean {
    const piece = this.#pending.get(workId);
    if (piece === undefined) return false;
    this.#pending.delete(workId);
    this.#pendingBytes -= piece.payload.length;
    this.#deadlines.delete(workId);
    this.#count(piece, -1);
    this.routes.refill(piece, this.routes.withdraw(piece));
    return true;
  }

  /** Takes a piece from where it is, and lets it wait for a worker after a pause. */
  requeue(piece: Piece, pauseMs: number): void {
    const load = this.routes.withdraw(piece);
    this.#wait(piece, pauseMs);
    this.routes.refill(piece, load);
  }

  /** Lets the running attempt at a piece last at least this much longer. */
  extend(piece: Piece, timeoutMs: number): RunningAttempt {
    const { workId, stage, holder } = piece;
    const atUnixMs = this.#parts.entry.atUnixMs + timeoutMs;
    if (atUnixMs > (this.#deadlines.get(workId)?.atUnixMs ?? 0))
      this.#deadlines.set({ name: workId, atUnixMs, position: 0 });
    // A gateway forgets a piece at its first time limit, and would take it for a new one if it were sent again.
    if (stage === "Taken" && holder !== undefined) {
      this.routes.loadOf(holder)?.taken.delete(piece);
      piece.holder = undefined;
    }
    return this.attempt(workId) as RunningAttempt;
  }

  /** Returns the first piece whose delay or attempt is over. The caller must requeue or cancel it. */
  takeDue(): Piece | undefined {
    const due = this.#deadlines.takeDue(this.#parts.entry.atUnixMs);
    return due && this.#pending.get(due.name);
  }

  /**
   * Gives the work of a session that has ended to others. Returns the pieces whose counted attempts end with it, oldest
   * first. The caller must requeue or cancel them.
   */
  sessionEnded(session: SessionInfo): readonly Piece[] {
    const load = this.routes.sessionEnded(session);
    if (load === undefined) return [];
    for (const piece of load.taken) piece.holder = undefined;
    for (const piece of load.held) if (piece.policy === undefined) this.#wait(piece, 0);
    for (const capability of Object.keys(session.capabilities)) this.routes.assign(capability);
    return [...load.held].filter(({ policy }) => policy !== undefined).sort(byId);
  }

  /** Lets every running piece wait, because all sessions have ended at once. That is no fault of the pieces. */
  allSessionsEnded(): void {
    this.routes.clear();
    for (const piece of this.#pending.values()) {
      if (piece.stage === "Delayed") continue;
      if (piece.stage !== "Waiting" && piece.policy !== undefined) piece.begun -= 1;
      this.#wait(piece, 0);
    }
  }

  /** The queue's records for a snapshot. */
  *snapshot(): Generator<SnapshotRecord> {
    yield* this.routes.snapshot();
    for (const { workId, capability, payload, holder, policy, begun, lost, stage } of this.#pending.values()) {
      const attempts = policy && { policy, begun, lost, stage, until: this.#deadlines.get(workId)?.atUnixMs };
      yield { type: "Work", workId, capability, payload, holder, attempts };
    }
    const failedCount = this.failedCount > 0 ? this.failedCount : undefined;
    if (this.#lastWorkId > 0) yield { type: "WorkEnd", lastWorkId: this.#lastWorkId, failedCount };
  }

  /** Replaces the queue by the records of a snapshot. The sessions must be restored before the end. */
  restoring(): Restoring<WorkRecord> {
    this.routes.clear();
    this.#pending.clear();
    this.#deadlines.clear();
    this.#counts.clear();
    this.#pendingBytes = 0;
    this.#lastWorkId = 0;
    this.failedCount = 0;
    const routes: RouteRecord[] = [];
    const add = (record: WorkRecord) => {
      if (record.type === "Work") this.#restorePiece(record);
      else if (record.type !== "WorkEnd") routes.push(record);
      else [this.#lastWorkId, this.failedCount] = [record.lastWorkId, record.failedCount ?? 0];
    };
    return { add, end: () => this.routes.restore(routes, [...this.#pending.values()]) };
  }

  #restorePiece({ workId, capability, payload, holder, attempts }: WorkRecord & { type: "Work" }): void {
    const { policy, stage = holder === undefined ? "Waiting" : "Held", begun = 0, lost = 0, until } = attempts ?? {};
    this.#insert({ workId, capability, payload: new Uint8Array(payload), policy, stage, holder, begun, lost });
    if (until !== undefined) this.#deadlines.set({ name: workId, atUnixMs: until, position: 0 });
  }

  #insert(piece: Piece): void {
    this.#pending.set(piece.workId, piece);
    this.#pendingBytes += piece.payload.length;
    this.#count(piece, 1);
  }

  #wait(piece: Piece, pauseMs: number): void {
    this.#move(piece, pauseMs > 0 ? "Delayed" : "Waiting", undefined, pauseMs > 0 ? pauseMs : undefined);
    if (pauseMs === 0) this.routes.enqueue(piece);
  }

  #give(piece: Piece, worker: Worker): boolean {
    const { sessions, send, entry } = this.#parts;
    const { sessionId } = worker.load;
    const { policy, workId } = piece;
    // While the state machine hears of a session's end, the session still has its turn.
    if (!sessions.has(sessionId)) return false;
    const way = policy === undefined ? "request" : worker.way;
    if (way === "request" && !send(sessionId, piece.payload)) return false;
    if (policy !== undefined) piece.begun += 1;
    this.#move(piece, way === "pulled" ? "Taken" : "Held", sessionId, policy?.timeoutMs);
    if (way === "request") return true;
    entry.effects.push({ type: "assigned", sessionId, attempt: this.attempt(workId) as RunningAttempt });
    return true;
  }

  /** `lastsMs`: when the stage ends by itself. */
  #move(piece: Piece, stage: WorkStage, holder: SessionId | undefined, lastsMs: number | undefined): void {
    const counts = this.#counts.get(piece.capability) as Record<keyof WorkCounts, number>;
    counts[COUNTED_AS[piece.stage]] -= 1;
    counts[COUNTED_AS[stage]] += 1;
    piece.stage = stage;
    piece.holder = holder;
    if (lastsMs === undefined) this.#deadlines.delete(piece.workId);
    else this.#deadlines.set({ name: piece.workId, atUnixMs: this.#parts.entry.atUnixMs + lastsMs, position: 0 });
  }

  #count({ capability, stage }: Piece, change: 1 | -1): void {
    const counts = this.#counts.get(capability) ?? { delayed: 0, waiting: 0, running: 0 };
    counts[COUNTED_AS[stage]] += change;
    if (counts.delayed + counts.waiting + counts.running === 0) this.#counts.delete(capability);
    else this.#counts.set(capability, counts);
  }
}

function byId(one: Piece, other: Piece): number {
  return one.workId - other.workId;
}

const COUNTED_AS: Readonly<Record<WorkStage, keyof WorkCounts>> = {
  Delayed: "delayed",
  Waiting: "waiting",
  Held: "running",
  Taken: "running",
};
