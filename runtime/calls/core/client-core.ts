import { RequestError, type RequestErrorCode } from "../../protocol/shared/errors.ts";
import { type Calls, type Flow, idOf, type TypedMessage, withId } from "./flows.ts";
import { firstId, IdTable } from "./id-table.ts";
import { limits } from "./limits.ts";
import { PeerError } from "./peer-error.ts";

export interface ClientSettings {
  readonly version: number;
  readonly inFlightMax: number;
  readonly waitingMax: number;
  /** May be infinite. */
  readonly lateAnswerMs: number;
  /** How long after a timeout or an abort a missing answer counts as lost. */
  readonly lostAfterMs: number;
}

export interface ClientEffects {
  canWrite(): boolean;
  write(frame: Uint8Array): void;
  /** A message has arrived that answers no call. */
  unclaimed(message: TypedMessage): void;
  /** Asks for a call of `sendWaiting`, after the other messages that have already arrived. */
  wake(): void;
  report(error: PeerError): void;
  close(): void;
}

/** A request, or a message without an answer. The core calls either `resolve` or `reject`, once. */
export interface Call {
  readonly flow: Flow | undefined;
  /** The core drops the fields once they are sent, so that abandoned calls do not keep payloads in memory. */
  message: TypedMessage;
  readonly timeoutMs: number;
  resolve(answer: TypedMessage | undefined): void;
  reject(error: unknown): void;
}

interface Progress {
  readonly call: Call;
  readonly number: number;
  state: "waiting" | "sent" | "abandoned";
  id: unknown;
  /** The waiting request, unless the client has yet to choose its id. */
  frame: Uint8Array | undefined;
  /** How many messages without an answer were sent before the request. */
  oneWayBefore: number;
  lostAt: number;
  /** The size of the request, once it is sent. */
  bytes: number;
  /** When the call times out, or when the id of an abandoned call becomes free. */
  dueAt: number;
}

/**
 * The client's side of one connection, without I/O or a clock.
 *
 * A call is *waiting* until it has an id and the connection has capacity. Then it is *sent*, exactly once. A sent call
 * that times out or is aborted is *abandoned*: its caller has an error, but it stays in flight and keeps its id, so
 * that its late answer cannot be taken for that of another call.
 */
export class ClientCore {
  /** When to call `deadline`. It may be earlier than necessary. */
  nextDeadline: number = Number.POSITIVE_INFINITY;
  readonly #calls: Calls;
  readonly #settings: ClientSettings;
  readonly #effects: ClientEffects;
  readonly #flowsByAnswer = new Map<string, Flow>();
  readonly #progress = new Map<Call, Progress>();
  readonly #counts = { waiting: 0, sent: 0, abandoned: 0 };
  /** Each flow has a queue, so that a flow without free ids does not hold up the others. */
  readonly #queues = new Map<Flow | undefined, Set<Progress>>();
  readonly #ids = new IdTable<Progress>();
  #started = 0;
  #sentBytes = 0;
  #oneWaySent = 0;
  #oneWayArrived = 0;
  #isSending = false;
  #isPassingOn = false;
  #end: Failure | undefined;

  constructor(calls: Calls, settings: ClientSettings, effects: ClientEffects) {
    this.#calls = calls;
    this.#settings = settings;
    this.#effects = effects;
    // Flows that share an answer have the same `match`, so any of them finds the id.
    for (const flow of calls.flows.filter(({ versions }) => versions.includes(settings.version))) {
      for (const answer of flow.answers) this.#flowsByAnswer.set(answer, flow);
    }
  }

  get isOpen(): boolean {
    return this.#end === undefined;
  }

  /** The number of sent messages without an answer whose arrival no answer to a later request has shown. */
  get unconfirmed(): number {
    return this.#oneWaySent - this.#oneWayArrived;
  }

  /** May throw instead of taking the call. Afterwards the caller is free to change the message and its buffers. */
  start(call: Call, now: number): void {
    const { waitingMax } = this.#settings;
    if (this.#end !== undefined) throw errorOf(call, "waiting", this.#end);
    if (this.#counts.waiting >= waitingMax) {
      throw errorOf(call, "waiting", {
        code: "ERR_OVERLOADED",
        reason: `${waitingMax} calls wait already (waitingMax)`,
      });
    }
    const dueAt = now + call.timeoutMs;
    const progress: Progress = {
      call,
      number: this.#started++,
      state: "waiting",
      ...this.#prepare(call),
      oneWayBefore: 0,
      lostAt: Number.POSITIVE_INFINITY,
      bytes: 0,
      dueAt,
    };
    this.#progress.set(call, progress);
    this.#counts.waiting++;
    this.#queues.set(call.flow, (this.#queues.get(call.flow) ?? new Set<Progress>()).add(progress));
    this.nextDeadline = Math.min(this.nextDeadline, dueAt);
    this.sendWaiting();
    if (this.#queues.get(call.flow)?.has(progress)) this.#copyMessage(progress);
  }

  receive(message: TypedMessage): void {
    if (this.#end !== undefined) return;
    const flow = this.#flowsByAnswer.get(message.type);
    const progress = flow && this.#ids.get(flow, idOf(message, flow));
    if (progress?.call.flow?.answers.includes(message.type)) {
      this.#forget(progress);
      this.#oneWayArrived = Math.max(this.#oneWayArrived, progress.oneWayBefore);
      if (progress.state === "sent") progress.call.resolve(message);
    } else {
      this.#passOn(message);
    }
    // A request that left now could take the next message of this chunk for its answer.
    if (this.#counts.waiting > 0) this.#effects.wake();
  }

  /** Takes all calls of one signal together, so that none of them is sent in the place of another. */
  abort(calls: Iterable<Call>, cause: unknown, now: number): void {
    for (const call of calls) {
      const progress = this.#progress.get(call);
      if (progress === undefined || progress.state === "abandoned") continue;
      this.#giveUp(progress, { code: "ERR_ABORTED", reason: "it was aborted", cause }, now);
    }
    this.sendWaiting();
  }

  deadline(now: number): void {
    this.nextDeadline = Number.POSITIVE_INFINITY;
    const starved = new Set<Flow>();
    for (const progress of this.#progress.values()) {
      const { call, state, dueAt } = progress;
      if (dueAt > now) this.nextDeadline = Math.min(this.nextDeadline, dueAt);
      else if (state === "abandoned") this.#forget(progress);
      else {
        if (state === "waiting" && call.flow !== undefined) starved.add(call.flow);
        this.#giveUp(progress, { code: "ERR_TIMEOUT", reason: this.#timeoutReason(progress) }, now);
      }
    }
    const blocked = [...starved].find((flow) => this.#isBlockedByLostCalls(flow, now));
    if (blocked !== undefined) {
      const reason = `calls whose answers never came block ${blocked.method}(); make a new client, or set lateAnswerMs`;
      this.close({ code: "ERR_DISCONNECTED", reason });
      this.#effects.report(new PeerError("ERR_PEER_STALLED", reason));
    }
    this.sendWaiting();
  }

  /** Ends the connection, and fails all present and future calls. */
  close(failure: Failure): void {
    if (this.#end !== undefined) return;
    this.#end = failure;
    for (const progress of this.#progress.values()) {
      this.#forget(progress);
      if (progress.state !== "abandoned") progress.call.reject(errorOf(progress.call, progress.state, failure));
    }
    this.nextDeadline = Number.POSITIVE_INFINITY;
    this.#effects.close();
  }

  /** Call this when the connection has capacity again. */
  sendWaiting(): void {
    // A stream within this process can deliver the answer during the write.
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#counts.waiting > 0 && this.#effects.canWrite()) {
      const next = this.#oldestReady();
      if (next === undefined) break;
      this.#send(next.progress, next.id);
    }
    this.#isSending = false;
  }

  /** The program may start calls meanwhile. They wait for the end of the chunk too. */
  #passOn(message: TypedMessage): void {
    const wasPassingOn = this.#isPassingOn;
    this.#isPassingOn = true;
    this.#effects.unclaimed(message);
    this.#isPassingOn = wasPassingOn;
  }

  #oldestReady(): { readonly progress: Progress; readonly id: unknown } | undefined {
    let oldest: { readonly progress: Progress; readonly id: unknown } | undefined;
    for (const [flow, [progress]] of this.#queues) {
      if (progress === undefined || (oldest !== undefined && oldest.progress.number < progress.number)) continue;
      const free = flow === undefined ? { id: undefined } : this.#ids.findFree(flow, progress.id);
      if (free !== undefined) oldest = { progress, id: free.id };
    }
    const needsSlot = oldest?.progress.call.flow !== undefined;
    return needsSlot && (this.#isFull() || this.#isPassingOn) ? undefined : oldest;
  }

  #isFull(): boolean {
    const { sent, abandoned } = this.#counts;
    return sent + abandoned >= this.#settings.inFlightMax || this.#sentBytes >= limits.flowInFlightBytesMax;
  }

  #isBlockedByLostCalls(flow: Flow, now: number): boolean {
    if (Number.isFinite(this.#settings.lateAnswerMs)) return false;
    const expected = [...this.#progress.values()].filter(({ state, lostAt }) => state !== "waiting" && lostAt > now);
    if (this.#isFull() && expected.length === 0) return true;
    const hasNoId = this.#ids.findFree(flow, undefined) === undefined;
    return hasNoId && !expected.some(({ call }) => call.flow?.match === flow.match);
  }

  #send(progress: Progress, id: unknown): void {
    const { call } = progress;
    const { flow, message } = call;
    const frame = progress.frame ?? this.#attempt(progress, () => this.#encode(call, id));
    if (frame === undefined) return;
    if (flow === undefined) {
      this.#forget(progress);
      this.#oneWaySent++;
      call.resolve(undefined);
    } else {
      this.#queues.get(flow)?.delete(progress);
      progress.bytes = frame.length + limits.flowMessageOverheadBytes;
      this.#sentBytes += progress.bytes;
      this.#move(progress, "sent");
      progress.id = id;
      progress.frame = undefined;
      progress.oneWayBefore = this.#oneWaySent;
      call.message = { type: message.type };
      this.#ids.reserve(flow, id, progress);
    }
    this.#effects.write(frame);
  }

  /** Encodes a request at once, unless the client chooses its id. */
  #prepare(call: Call): Pick<Progress, "id" | "frame"> {
    const { flow, message } = call;
    const given = flow && idOf(message, flow);
    if (flow?.ids !== undefined && given === undefined) return { id: undefined, frame: undefined };
    const frame = this.#encode(call, given);
    if (flow?.match === undefined) return { id: undefined, frame };
    // The answer has the decoder's spelling of the id, which differs for a UUID in capitals.
    return { id: idOf(this.#calls.requests.decode(frame).message, flow), frame };
  }

  /** Copies a request that is not encoded yet. Only the codec can copy every value, including those of custom types. */
  #copyMessage(progress: Progress): void {
    const { call, frame } = progress;
    const ids = call.flow?.ids;
    if (frame !== undefined || ids === undefined) return;
    this.#attempt(progress, () => {
      call.message = this.#calls.requests.decode(this.#encode(call, firstId(ids))).message;
    });
  }

  #encode({ flow, message }: Call, id: unknown): Uint8Array {
    return this.#calls.requests.encode(flow ? withId(message, flow, id) : message, this.#settings.version);
  }

  /** Fails the waiting call if `act` throws. */
  #attempt<Result>(progress: Progress, act: () => Result): Result | undefined {
    try {
      return act();
    } catch (error) {
      this.#forget(progress);
      progress.call.reject(error);
      return undefined;
    }
  }

  #giveUp(progress: Progress, failure: Failure, now: number): void {
    progress.call.reject(errorOf(progress.call, progress.state, failure));
    if (progress.state === "waiting") {
      this.#forget(progress);
      return;
    }
    this.#move(progress, "abandoned");
    progress.dueAt = now + this.#settings.lateAnswerMs;
    this.nextDeadline = Math.min(this.nextDeadline, progress.dueAt);
    progress.lostAt = now + this.#settings.lostAfterMs;
  }

  #timeoutReason({ call, state }: Progress): string {
    const { abandoned } = this.#counts;
    const passed = `${call.timeoutMs} ms have passed`;
    if (state === "sent" || abandoned === 0) return passed;
    return `${passed}, and earlier calls still wait for their late answers; reconnect, or set lateAnswerMs`;
  }

  #move(progress: Progress, state: "sent" | "abandoned"): void {
    this.#counts[progress.state]--;
    this.#counts[state]++;
    progress.state = state;
  }

  #forget(progress: Progress): void {
    const { call, state, id } = progress;
    this.#progress.delete(call);
    this.#counts[state]--;
    this.#sentBytes -= progress.bytes;
    if (state === "waiting") this.#queues.get(call.flow)?.delete(progress);
    else if (call.flow !== undefined) this.#ids.release(call.flow, id);
  }
}

export interface Failure {
  readonly code: RequestErrorCode;
  readonly reason: string;
  readonly cause?: unknown;
}

function errorOf({ message }: Call, state: Progress["state"], { code, reason, cause }: Failure): RequestError {
  const options = cause === undefined ? undefined : { cause };
  return state === "waiting"
    ? new RequestError(code, "not-applied", `${message.type} was not sent: ${reason}`, options)
    : new RequestError(code, "unknown", `${message.type} has no answer: ${reason}`, options);
}
