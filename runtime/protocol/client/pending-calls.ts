import type { RequestId } from "../../../generated/protocol/messages.ts";
import { IdRing } from "../collections/id-ring.ts";
import type { KnownClientMessage } from "../shared/known-messages.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import type { Call } from "./call.ts";
import type { ClientSessionLimits } from "./limits.ts";

/**
 * Commands and queries without an answer, oldest first.
 *
 * A call stays here across connections and leaders. Sending it again cannot apply it twice, because the cluster answers
 * a known request id from its cache.
 *
 * Shape: request ids grow by one and are never reused. Every operation takes constant time, except the scan for calls
 * that are due. A scan runs only when the earliest call may be due, which is rare because most calls are answered long
 * before, and at most once in `limits.callScanMs`.
 *
 * Units: instants are monotonic milliseconds.
 *
 * Source: Ongaro 2014, §6.3 "Implementing linearizable semantics".
 */
export class PendingCalls {
  readonly #commands = new IdRing<Call>();
  readonly #queries = new IdRing<Call>();
  /** No call is due before this instant. The call that was due then may have been answered since. */
  #dueFrom = Infinity;
  /** The earliest instant of the next scan. */
  #nextScanAt = -Infinity;
  #nextRequestId: RequestId;
  #nextQueryId: RequestId = 1;
  #lowestRequestId: RequestId;
  #payloadBytes = 0;
  readonly #limits: ClientSessionLimits;

  /** The first command gets the id `firstRequestId`. */
  constructor(firstRequestId: RequestId, limits: ClientSessionLimits) {
    this.#limits = limits;
    this.#nextRequestId = firstRequestId;
    this.#lowestRequestId = firstRequestId;
  }

  /** The id of the next command. */
  get nextRequestId(): RequestId {
    return this.#nextRequestId;
  }

  /** Number of waiting calls. */
  get size(): number {
    return this.#commands.size + this.#queries.size;
  }

  /** Total length of the payloads of all waiting calls. */
  get payloadBytes(): number {
    return this.#payloadBytes;
  }

  /**
   * Returns how many more calls fit if each has a payload of this length. Ids must stay within a window above the oldest
   * unanswered command, because the cluster ends sessions that go beyond it. `otherCalls` and `otherBytes`: the number of
   * calls that will be added first, and the total length of their payloads.
   */
  room(payloadBytes: number, otherCalls = 0, otherBytes = 0): number {
    const { requestsInFlightMax, requestBytesInFlightMax } = this.#limits;
    const { requestWindow } = sharedLimits;
    const calls = requestsInFlightMax - this.size - otherCalls;
    const ids = requestWindow - (this.#nextRequestId - this.lowestPendingRequestId) - otherCalls;
    const bytes = requestBytesInFlightMax - this.#payloadBytes - otherBytes;
    const payloads = Math.floor(bytes / Math.max(1, payloadBytes));
    return Math.max(0, Math.min(calls, ids, payloads));
  }

  /** When the next scan is due; `undefined` if no call waits. The scan may be due before any call is. */
  get nextDeadline(): number | undefined {
    return this.size === 0 ? undefined : Math.max(this.#dueFrom, this.#nextScanAt);
  }

  /**
   * The lowest id of a waiting command, or the next id if none waits. The client no longer needs answers to commands
   * below it.
   */
  get lowestPendingRequestId(): RequestId {
    return this.#lowestRequestId;
  }

  /** Skips the ids below `requestId`, unless a command has its id already. */
  skipTo(requestId: RequestId): void {
    if (this.#commands.size > 0 || requestId <= this.#nextRequestId) return;
    this.#nextRequestId = requestId;
    this.#lowestRequestId = requestId;
  }

  /** Adds a call with the next id of its kind. `createdAt`: milliseconds since the Unix epoch. */
  add(call: Call, now: number, createdAt: number): void {
    const isCommand = call.type === "submit";
    call.requestId = isCommand ? this.#nextRequestId++ : this.#newQueryId();
    call.createdAt = createdAt;
    call.timeoutAt = now + call.timeoutMs;
    this.#payloadBytes += call.payload.length;
    this.#ringOf(call).add(call);
    this.#scheduleCheck(call, call.timeoutAt);
  }

  /**
   * Notes that the call is sent now, and returns its message. The call is checked again after `resendAfterMs`. That
   * time doubles with each repetition over the same connection, so that a slow server does not receive everything again
   * and again.
   */
  send(call: Call, now: number, resendAfterMs: number, payload: Uint8Array = call.payload): KnownClientMessage {
    call.inDoubt += 1;
    const isFirst = call.sent === 0; // Most calls are sent once, and a power takes long to compute.
    this.#scheduleCheck(call, now + (isFirst ? resendAfterMs : resendAfterMs * 2 ** call.sent));
    call.sent += 1;
    const { requestId, createdAt, extras } = call;
    const caller = extras?.caller;
    if (call.type === "query") return { type: "Query", correlationId: String(requestId), payload, createdAt, caller };
    const { lowestPendingRequestId } = this;
    // A spread with further fields would take ten times as long.
    if (extras?.request !== undefined)
      return Object.assign({ requestId, lowestPendingRequestId, caller }, extras.request);
    const idempotencyKey = extras?.idempotencyKey;
    return { type: "ClientRequest", requestId, lowestPendingRequestId, payload, createdAt, idempotencyKey, caller };
  }

  /**
   * Notes that the server did not take the call. The call is checked again at `at`, which by default is its timeout.
   */
  refused(call: Call, at: number = call.timeoutAt): void {
    call.inDoubt = Math.max(0, call.inDoubt - 1);
    call.sent = 0;
    this.#scheduleCheck(call, at);
  }

  /** Schedules the next check of the call, by default at its timeout. */
  wait(call: Call, at: number = call.timeoutAt): void {
    this.#scheduleCheck(call, at);
  }

  /** Schedules every call's next check at its timeout, because nothing is sent without a connection. */
  hold(): void {
    for (const call of this.#unordered()) {
      call.sent = 0;
      this.wait(call);
    }
  }

  /** Every waiting call, oldest first. */
  all(): readonly Call[] {
    return this.#unordered().sort(byAge);
  }

  /** Whether the call waits here. */
  has(call: Call): boolean {
    return this.#ringOf(call).get(call.requestId) === call;
  }

  /** The command that an answer belongs to; `undefined` for a late or repeated answer. */
  command(requestId: RequestId): Call | undefined {
    return this.#commands.get(requestId);
  }

  /** The query that an answer belongs to; `undefined` for a late or repeated answer. */
  query(correlationId: string): Call | undefined {
    const call = this.#queries.get(Number(correlationId));
    return call !== undefined && String(call.requestId) === correlationId ? call : undefined;
  }

  /** Removes a settled call. */
  remove(call: Call): void {
    if (!this.#ringOf(call).delete(call)) return;
    this.#payloadBytes -= call.payload.length;
    if (call.type === "query" || call.requestId !== this.#lowestRequestId) return;
    // Commands are settled in any order, so the lowest id is found by walking up. The walk passes each id once in
    // the life of the session.
    while (this.#lowestRequestId < this.#nextRequestId && this.#commands.get(this.#lowestRequestId) === undefined) {
      this.#lowestRequestId += 1;
    }
  }

  /** The calls that are due, oldest first. The caller must send each one again or remove it. */
  takeDue(now: number): readonly Call[] {
    if (now < this.#dueFrom || now < this.#nextScanAt) return [];
    const due: Call[] = [];
    this.#dueFrom = Infinity;
    this.#nextScanAt = now + this.#limits.callScanMs;
    for (const call of this.#unordered()) {
      if (call.dueAt <= now) due.push(call);
      else this.#dueFrom = Math.min(this.#dueFrom, call.dueAt);
    }
    return due.sort(byAge);
  }

  #ringOf({ type }: Call): IdRing<Call> {
    return type === "submit" ? this.#commands : this.#queries;
  }

  /**
   * Finds an id for a query. Commands stay within a window above the oldest waiting one, which limits the size of their
   * ring. Queries may run further ahead. Once the query ring has reached the same maximum size, an id is skipped if an older
   * query occupies its place.
   */
  #newQueryId(): RequestId {
    while (this.#queries.span >= sharedLimits.requestWindow && this.#queries.isTaken(this.#nextQueryId))
      this.#nextQueryId += 1;
    return this.#nextQueryId++;
  }

  #unordered(): Call[] {
    return [...this.#commands.values(), ...this.#queries.values()];
  }

  /** Schedules the next check of a call, at its timeout at the latest. */
  #scheduleCheck(call: Call, at: number): void {
    call.dueAt = Math.min(call.timeoutAt, at);
    if (call.dueAt < this.#dueFrom) this.#dueFrom = call.dueAt;
  }
}

function byAge(a: Call, b: Call): number {
  return a.callId - b.callId;
}
