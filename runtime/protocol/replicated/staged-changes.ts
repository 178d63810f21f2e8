import type { SessionId } from "../../../generated/protocol/messages.ts";
import { copyOfPayload } from "./application-bytes.ts";
import { limitError, moreRoom, type ReplicatedLimits } from "./limits.ts";
import type { OutcomeDigest } from "./outcome-digest.ts";
import type { PresentEntry } from "./present-entry.ts";
import type { Session } from "./session.ts";
import type { WorkId } from "./state-machine.ts";
import { checkTimerName, firingTime, type TimerTable, timerBytes } from "./timer-table.ts";
import { checkStorableCapability, type WorkPlan } from "./work-piece.ts";
import type { SendWork, WorkQueue } from "./work-queue.ts";

/** The parts of the replicated state that a call of the state machine changes. */
export interface ChangedParts {
  readonly sessions: ReadonlyMap<SessionId, Session>;
  readonly entry: PresentEntry;
  readonly work: WorkQueue;
  readonly timers: TimerTable;
  readonly send: SendWork;
  readonly digest: OutcomeDigest;
  readonly limits: ReplicatedLimits;
}

type Change =
  | { readonly type: "send"; readonly session: Session; readonly payload: Uint8Array }
  | {
      readonly type: "add";
      readonly capability: string;
      readonly payload: Uint8Array;
      readonly plan: WorkPlan | undefined;
    }
  | { readonly type: "end"; readonly workId: WorkId }
  | { readonly type: "setTimer"; readonly name: string; readonly atUnixMs: number }
  | { readonly type: "cancelTimer"; readonly name: string };

/**
 * The sends and changes of work and timers of one call of the state machine. Each gets its answer at once, and takes effect
 * when the call has returned, in the same order. So a refused command leaves nothing behind.
 */
export class StagedChanges {
  readonly #parts: ChangedParts;
  readonly #changes: Change[] = [];
  /** The places in outboxes that are promised to staged sends, and that work must not take. */
  readonly #promised = new Map<Session, number>();
  readonly #ended = new Set<WorkId>();
  /** The length of each added piece. */
  #addedBytes: number[] = [];
  #bytesChange = 0;
  /** Whether each timer that the call has named is set. */
  readonly #timers = new Map<string, boolean>();
  #timerBytesChange = 0;

  constructor(parts: ChangedParts) {
    this.#parts = parts;
  }

  hasRoom(session: Session): boolean {
    return session.outbox.length + (this.#promised.get(session) ?? 0) < this.#parts.limits.serverRequestsPendingMax;
  }

  send(sessionId: SessionId, payload: Uint8Array): boolean {
    const session = this.#parts.sessions.get(sessionId);
    if (session === undefined || !this.hasRoom(session)) return false;
    this.#promised.set(session, (this.#promised.get(session) ?? 0) + 1);
    this.#changes.push({ type: "send", session, payload });
    return true;
  }

  add(capability: string, payloadOf: (workId: WorkId) => Uint8Array, plan?: WorkPlan): WorkId | undefined {
    const { work, limits } = this.#parts;
    checkStorableCapability(capability);
    const added = this.#addedBytes.length;
    if (work.size + added - this.#ended.size >= limits.workPendingMax) return undefined;
    const workId = work.lastWorkId + added + 1;
    const payload = copyOfPayload(payloadOf(workId), "the payload of the work");
    if (this.#addedBytes.length !== added) throw new TypeError("the function that creates a payload must not add work");
    if (work.bytes + this.#bytesChange + payload.length > limits.workPendingBytesMax) return undefined;
    this.#addedBytes.push(payload.length);
    this.#bytesChange += payload.length;
    this.#changes.push({ type: "add", capability, payload, plan });
    return workId;
  }

  /** Ends a piece. With `holder`, only if that session held it when the call began. */
  end(workId: WorkId, holder?: SessionId): boolean {
    const { work } = this.#parts;
    const piece = work.get(workId);
    const isAdded = Number.isInteger(workId) && workId > work.lastWorkId;
    const bytes = isAdded ? this.#addedBytes[workId - work.lastWorkId - 1] : piece?.payload.length;
    if (bytes === undefined || this.#ended.has(workId)) return false;
    if (holder !== undefined && !work.isHeldBy(workId, holder)) return false;
    this.#ended.add(workId);
    this.#bytesChange -= bytes;
    this.#changes.push({ type: "end", workId });
    return true;
  }

  setTimer(name: string, wantedUnixMs: number): void {
    const { timers, entry, limits } = this.#parts;
    checkTimerName(name, limits.timerNameBytesMax);
    const atUnixMs = firingTime(wantedUnixMs, entry.atUnixMs);
    const bytes = this.#hasTimer(name) ? 0 : timerBytes(name);
    if (bytes > 0 && timers.bytes + this.#timerBytesChange + bytes > limits.timersBytesMax) {
      throw limitError("timersBytesMax", `there is no room for another timer: ${moreRoom(limits, "timersBytesMax")}`);
    }
    this.#timers.set(name, true);
    this.#timerBytesChange += bytes;
    this.#changes.push({ type: "setTimer", name, atUnixMs });
  }

  cancelTimer(name: string): boolean {
    if (!this.#hasTimer(name)) return false;
    this.#timers.set(name, false);
    this.#timerBytesChange -= timerBytes(name);
    this.#changes.push({ type: "cancelTimer", name });
    return true;
  }

  commit(): void {
    if (this.#changes.length === 0) return;
    const { work, timers, send, digest } = this.#parts;
    for (const change of this.#changes) {
      if (change.type === "send") {
        this.#promised.set(change.session, (this.#promised.get(change.session) ?? 1) - 1);
        send(change.session.sessionId, change.payload);
      } else if (change.type === "add") {
        digest.workAdded(change.capability, change.payload, change.plan);
        work.addStaged(change.capability, change.payload, change.plan);
      } else if (change.type === "end") {
        digest.workEnded(change.workId);
        work.cancel(change.workId);
      } else if (change.type === "setTimer") {
        digest.timerSet(change.name, change.atUnixMs);
        timers.set(change.name, change.atUnixMs);
      } else {
        digest.timerCancelled(change.name);
        timers.cancel(change.name);
      }
    }
    this.drop();
  }

  drop(): void {
    if (this.#changes.length === 0) return;
    this.#changes.length = 0;
    if (this.#promised.size > 0) this.#promised.clear();
    if (this.#ended.size > 0) this.#ended.clear();
    if (this.#addedBytes.length > 0) this.#addedBytes = [];
    if (this.#timers.size > 0) this.#timers.clear();
    this.#bytesChange = 0;
    this.#timerBytesChange = 0;
  }

  #hasTimer(name: string): boolean {
    return this.#timers.get(name) ?? this.#parts.timers.has(name);
  }
}
