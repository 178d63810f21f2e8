import { Fifo } from "../../protocol/collections/fifo.ts";
import { RequestError, type RequestErrorCode } from "../../protocol/shared/errors.ts";
import { Chain, type Place } from "./chain.ts";
import { type Calls, type Flow, idOf, isInOrder, isPartial, type TypedMessage, withId } from "./flows.ts";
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
  /** Whether waiting calls outlast a connection, and leave over the next one. */
  readonly reconnects: boolean;
  /** Whether the link may change its connection unnoticed. An answer then proves nothing about earlier messages. */
  readonly hidesConnections: boolean;
}

export interface ClientEffects {
  canWrite(): boolean;
  write(frame: Uint8Array): void;
  /** Whether a written frame can have left. It is also asked after the connection has ended. */
  wasEstablished(): boolean;
  /** Pauses or resumes the input. Returns false if the connection cannot do that. */
  setReading(isReading: boolean): boolean;
  /** A message has arrived that answers no call. Returns whether the program takes such messages. */
  unclaimed(message: TypedMessage): boolean;
  /** Asks for a call of `resume`, after the rest of the chunk and after the program's code that awaits a settled call. */
  wake(): void;
  report(error: PeerError): void;
  /** The core is done with the connection. No answer has shown the arrival of its last `unconfirmed` messages of `send`. */
  release(failure: Failure, unconfirmed: number): void;
}

/** A request, or a message without an answer. */
export interface Call extends Receiver {
  readonly flow: Flow | undefined;
  /** The core drops the fields once they are sent, so that abandoned calls do not keep payloads in memory. */
  message: TypedMessage;
  readonly timeoutMs: number;
  /** The core's own record, from `start` until it forgets the call. */
  progress?: Place<Progress> | undefined;
}

/** Gets the outcome of a call. The core calls either `resolve` or `reject`, once. */
export interface Receiver {
  /** Takes an answer that is not the last one. When the program has it, pass `bytes` to `ClientCore.taken`. */
  readonly offer?: ((answer: TypedMessage, bytes: number) => void) | undefined;
  resolve(answer: TypedMessage | undefined): void;
  reject(error: unknown): void;
}

interface Progress {
  readonly call: Call;
  readonly number: number;
  state: "waiting" | "sent" | "abandoned" | "lost";
  /** Its place in the queue of its flow. */
  queued: Place<Progress> | undefined;
  id: unknown;
  /** The waiting request, unless the client has yet to choose its id. */
  frame: Uint8Array | undefined;
  /** How many messages without an answer were sent before the request. */
  oneWayBefore: number;
  /** The size of the offered answers that the program has not taken. */
  unreadBytes: number;
  /** The size of the request, once it is sent. */
  bytes: number;
  /** When the call times out, or when the id of an abandoned or lost call becomes free. */
  dueAt: number;
  /** When an abandoned call counts as lost. */
  lostAt: number;
}

type Arrival = { readonly message: TypedMessage; readonly bytes: number } | { readonly failure: Failure };

/**
 * The client's side of its connection, without I/O or a clock.
 *
 * A call is *waiting* until it has an id and the connection has capacity. Then it is *sent*, exactly once. A sent call
 * that times out or is aborted is *abandoned*: its caller has an error, but it stays in flight and keeps its id, so
 * that its late answer cannot be taken for that of another call. If that answer does not come either, the call is
 * *lost*: it keeps only its id.
 *
 * Arrivals take effect in their order. A settled promise reaches the program only later, so a message for `onMessage`
 * that follows an answer waits in the inbox until `resume`, with everything behind it.
 */
export class ClientCore {
  /** When to call `deadline`. It may be earlier than necessary. */
  nextDeadline: number = Number.POSITIVE_INFINITY;
  readonly #calls: Calls;
  readonly #settings: ClientSettings;
  readonly #effects: ClientEffects;
  readonly #flowsByAnswer = new Map<string, Flow>();
  readonly #progress = new Chain<Progress>();
  readonly #counts = { waiting: 0, sent: 0, abandoned: 0, lost: 0 };
  /** Each flow has a queue, so that a flow without free ids does not hold up the others. */
  readonly #queues = new Map<Flow | undefined, Chain<Progress>>();
  readonly #ids = new IdTable<Progress>();
  readonly #inbox = new Fifo<Arrival>();
  #started = 0;
  #unreadBytes = 0;
  #isPaused = false;
  /** Whether a call has timed out during the present pause. */
  #hasPauseFailedCall = false;
  /** How long calls have waited in vain since the last arrival. Time in which the client was idle does not count. */
  #silentMs = 0;
  /** The time of the last arrival or timeout. */
  #silenceCountedAt = 0;
  /** Once the silence has reached its limit: how many calls had started by then. Each of those still gets its time. */
  #startedInSilence: number | undefined;
  #sentBytes = 0;
  #oneWaySent = 0;
  #oneWayArrived = 0;
  #isSending = false;
  #isDelivering = false;
  /** Whether an answer was delivered that the program may not have seen yet. */
  #isProgramBehind = false;
  #isWakeDue = false;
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
    const { id, frame } = this.#prepare(call);
    const progress: Progress = {
      call,
      number: this.#started++,
      state: "waiting",
      queued: undefined,
      id,
      frame,
      oneWayBefore: 0,
      lostAt: Number.POSITIVE_INFINITY,
      bytes: 0,
      unreadBytes: 0,
      dueAt,
    };
    call.progress = this.#progress.add(progress);
    this.#counts.waiting++;
    if (!this.#queues.has(call.flow)) this.#queues.set(call.flow, new Chain());
    progress.queued = this.#queues.get(call.flow)?.add(progress);
    this.nextDeadline = Math.min(this.nextDeadline, dueAt);
    this.sendWaiting();
    // The caller may change the message after this returns. A request that has left already needs no copy.
    if (progress.queued?.isInChain) this.#copyMessage(progress);
  }

  receive(message: TypedMessage, frameBytes: number, now: number): void {
    if (this.#end !== undefined) return;
    this.#silentMs = 0;
    this.#startedInSilence = undefined;
    this.#silenceCountedAt = now;
    this.#inbox.push({ message, bytes: frameBytes + limits.flowMessageOverheadBytes });
    this.#deliver(now);
  }

  /** Call this when nothing more can be sent or received. Earlier messages are still delivered. */
  lose(failure: Failure, now: number): void {
    if (this.#end !== undefined) return;
    this.#inbox.push({ failure });
    this.#deliver(now);
  }

  resume(now: number): void {
    this.#isWakeDue = false;
    this.#isProgramBehind = false;
    this.#deliver(now);
    this.sendWaiting();
  }

  /** The program has taken an offered answer. */
  taken(call: Call, bytes: number, now: number): void {
    const progress = call.progress?.item;
    if (progress?.state !== "sent") return;
    this.#countUnread(progress, -bytes);
    progress.dueAt = now + call.timeoutMs;
  }

  /** Takes all calls of one signal together, so that none of them is sent in the place of another. */
  abort(calls: Iterable<Call>, cause: unknown, now: number): void {
    for (const call of calls) {
      const progress = call.progress?.item;
      if (progress === undefined || !isAwaited(progress)) continue;
      this.#giveUp(progress, { code: "ERR_ABORTED", reason: "it was aborted", cause }, now);
    }
    this.sendWaiting();
  }

  deadline(now: number): void {
    this.nextDeadline = Number.POSITIVE_INFINITY;
    const starved = new Set<Flow>();
    const silentBefore = this.#silentMs;
    this.#progress.forEach((progress) => {
      const { call, state, dueAt } = progress;
      if (state === "waiting" && dueAt <= now && call.flow !== undefined) starved.add(call.flow);
      this.#checkTime(progress, now);
    });
    const reason = this.#stallReason(starved) ?? (this.#silentMs > silentBefore ? this.#silenceReason() : undefined);
    if (reason !== undefined) {
      this.#disconnect({ code: "ERR_DISCONNECTED", reason });
      this.#effects.report(new PeerError("ERR_PEER_STALLED", reason));
    }
    this.sendWaiting();
  }

  /** Ends the connection, and fails all present and future calls. */
  close(failure: Failure, now: number): void {
    // These messages have arrived, and waited only for the program that now closes.
    while (this.#inbox.size > 0 && !this.#isDelivering) {
      this.#isProgramBehind = false;
      this.#deliver(now);
    }
    if (this.#end !== undefined) return;
    this.#end = failure;
    this.#disconnect(failure);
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

  #deliver(now: number): void {
    if (this.#isDelivering || this.#inbox.size === 0) return;
    this.#isDelivering = true;
    for (let arrival = this.#inbox.first; arrival !== undefined; arrival = this.#inbox.first) {
      const progress = "message" in arrival ? this.#callAnsweredBy(arrival.message) : undefined;
      // A message for `onMessage`, or the end of the connection, must not reach the program before an earlier answer.
      if (progress === undefined && this.#isProgramBehind) break;
      this.#inbox.shift();
      if ("failure" in arrival) this.#disconnect(arrival.failure);
      else if (progress === undefined) this.#passOn(arrival.message);
      else this.#answer(progress, arrival.message, arrival.bytes, now);
    }
    this.#isDelivering = false;
    // A request that left now could take the next message of this chunk for its answer.
    if (this.#isWakeDue || (!this.#isProgramBehind && this.#counts.waiting === 0)) return;
    this.#isWakeDue = true;
    this.#effects.wake();
  }

  #callAnsweredBy(message: TypedMessage): Progress | undefined {
    const flow = this.#flowsByAnswer.get(message.type);
    const progress = flow && this.#ids.get(flow, idOf(message, flow));
    return progress?.call.flow?.answers.includes(message.type) ? progress : undefined;
  }

  #answer(progress: Progress, message: TypedMessage, bytes: number, now: number): void {
    const { call, state } = progress;
    // A connection keeps its order, so an answer shows that all messages before its request have arrived.
    if (!this.#settings.hidesConnections) this.#oneWayArrived = Math.max(this.#oneWayArrived, progress.oneWayBefore);
    this.#isProgramBehind ||= state === "sent";
    if (call.flow === undefined || !isPartial(message, call.flow)) {
      this.#forget(progress);
      if (state === "sent") call.resolve(message);
    } else if (state === "sent") {
      this.#offer(progress, message, bytes, now);
    } else {
      this.#awaitLateAnswer(progress, now);
    }
  }

  #offer(progress: Progress, message: TypedMessage, bytes: number, now: number): void {
    this.#countUnread(progress, bytes);
    // A connection that can pause has done so long before this limit. The newest answer is not counted, so a single
    // long one passes.
    if (!this.#isPaused && progress.unreadBytes - bytes > limits.flowQueueBytesMax) {
      const reason = `${limits.flowQueueBytesMax} bytes of its answers are unread, and this connection cannot pause`;
      this.#giveUp(progress, { code: "ERR_OVERLOADED", reason }, now);
    } else {
      progress.call.offer?.(message, bytes);
    }
  }

  #countUnread(progress: Progress, bytes: number): void {
    progress.unreadBytes += bytes;
    this.#unreadBytes += bytes;
    const isFull = this.#unreadBytes > limits.flowUnreadBytesMax;
    if (isFull === this.#isPaused || !this.#effects.setReading(!isFull)) return;
    this.#isPaused = isFull;
    this.#hasPauseFailedCall = false;
  }

  #passOn(message: TypedMessage): void {
    if (this.#effects.unclaimed(message)) return;
    const isSurplus = isInOrder(this.#flowsByAnswer.get(message.type));
    const risk = isSurplus ? ". It has no id, so earlier calls may have wrong answers" : "";
    const problem = `${message.type} answers no call, and there is no onMessage${risk}`;
    this.#effects.report(new PeerError("ERR_PEER_MESSAGE", problem));
  }

  #disconnect(failure: Failure): void {
    if (!this.#settings.reconnects) this.#end ??= failure;
    // Nothing has left over a connection that was never established, so those calls are known to be not applied.
    const stateOfSent = this.#effects.wasEstablished() ? "sent" : "waiting";
    this.#progress.forEach((progress) => {
      const { call, state } = progress;
      // A client that reconnects keeps its unsent calls for the next connection.
      if (state === "waiting" && this.#end === undefined) return;
      this.#forget(progress);
      if (isAwaited(progress)) call.reject(errorOf(call, state === "sent" ? stateOfSent : state, failure));
    });
    if (this.#end !== undefined) this.nextDeadline = Number.POSITIVE_INFINITY;
    const unconfirmed = this.#oneWaySent - this.#oneWayArrived;
    this.#oneWayArrived = this.#oneWaySent;
    this.#isPaused = false;
    this.#silentMs = 0;
    this.#startedInSilence = undefined;
    this.#inbox.clear();
    this.#effects.release(failure, unconfirmed);
  }

  #checkTime(progress: Progress, now: number): void {
    if (progress.dueAt <= now) {
      if (!isAwaited(progress)) {
        this.#forget(progress);
        return;
      }
      this.#timeOut(progress, now);
    }
    if (progress.state === "abandoned" && progress.lostAt <= now) {
      this.#move(progress, "lost");
      this.#sentBytes -= progress.bytes;
      progress.bytes = 0;
    }
    if (progress.call.progress !== undefined) this.#schedule(progress);
  }

  #timeOut(progress: Progress, now: number): void {
    if (progress.unreadBytes === 0) {
      this.#hasPauseFailedCall = this.#isPaused;
      if (!this.#isPaused && this.#effects.wasEstablished())
        this.#silentMs += Math.min(progress.call.timeoutMs, now - this.#silenceCountedAt);
      this.#silenceCountedAt = now;
      this.#giveUp(progress, { code: "ERR_TIMEOUT", reason: this.#timeoutReason(progress) }, now);
    } else if (this.#isPaused && this.#hasPauseFailedCall && this.#holdsMost(progress)) {
      // A program that has dropped the answers, as by a throw before its loop, would otherwise block the connection for ever.
      const reason = `none of its answers was taken for ${progress.call.timeoutMs} ms, and they have held up other calls`;
      this.#giveUp(progress, { code: "ERR_TIMEOUT", reason }, now);
    } else {
      // The time limit is for the server, and not for a slow loop of the program.
      progress.dueAt = now + progress.call.timeoutMs;
    }
  }

  #holdsMost({ unreadBytes }: Progress): boolean {
    return this.#progress.toArray().every((other) => other.unreadBytes <= unreadBytes);
  }

  #schedule({ state, dueAt, lostAt }: Progress): void {
    this.nextDeadline = Math.min(this.nextDeadline, dueAt, state === "abandoned" ? lostAt : dueAt);
  }

  #oldestReady(): { readonly progress: Progress; readonly id: unknown } | undefined {
    let oldest: { readonly progress: Progress; readonly id: unknown } | undefined;
    for (const { first: progress } of this.#queues.values()) {
      if (progress === undefined || (oldest !== undefined && oldest.progress.number < progress.number)) continue;
      const { flow } = progress.call;
      const free = flow === undefined ? { id: undefined } : this.#ids.findFree(flow, progress.id);
      if (free !== undefined) oldest = { progress, id: free.id };
    }
    const needsSlot = oldest?.progress.call.flow !== undefined;
    // A request must not take a message for its answer that had arrived before it left.
    const hasArrivals = this.#isDelivering || this.#inbox.size > 0;
    return needsSlot && (this.#isFull() || hasArrivals) ? undefined : oldest;
  }

  #isFull(): boolean {
    const { sent, abandoned } = this.#counts;
    return sent + abandoned >= this.#settings.inFlightMax || this.#sentBytes >= limits.flowInFlightBytesMax;
  }

  /** Why only a new connection can help the flows whose calls have timed out unsent; `undefined` if it is not so. */
  #stallReason(starved: ReadonlySet<Flow>): string | undefined {
    // With `lateAnswerMs` the ids of lost calls become free by themselves.
    if (Number.isFinite(this.#settings.lateAnswerMs)) return undefined;
    const { lost } = this.#counts;
    if (lost > limits.flowLostCallsMax) return `the answers to ${lost} calls never came`;
    const blocked = [...starved].find((flow) => this.#isBlockedByLostCalls(flow));
    return blocked && `calls whose answers never came block ${blocked.method}(); connect again, or set lateAnswerMs`;
  }

  /** Why the connection counts as dead, as after a crash of the server's machine; `undefined` if it does not. */
  #silenceReason(): string | undefined {
    const silentMs = Math.round(this.#silentMs);
    if (!this.#settings.reconnects || silentMs < limits.flowSilenceMaxMs) return undefined;
    // The server may only be busy. A new connection would then lose these messages, or overtake them.
    if (this.#oneWaySent > this.#oneWayArrived) return undefined;
    this.#startedInSilence ??= this.#started;
    const started = this.#startedInSilence;
    const mayBeAnswered = this.#progress.toArray().some(({ state, number }) => state === "sent" && number < started);
    return mayBeAnswered ? undefined : `calls have waited for ${silentMs} ms in all, and nothing has arrived`;
  }

  #isBlockedByLostCalls(flow: Flow): boolean {
    if (this.#ids.findFree(flow, undefined) !== undefined) return false;
    const expected = this.#progress.toArray().filter(({ state }) => state === "sent" || state === "abandoned");
    return !expected.some(({ call }) => call.flow?.match === flow.match);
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
      this.#queues.get(flow)?.delete(progress.queued);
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
    this.#countUnread(progress, -progress.unreadBytes);
    this.#awaitLateAnswer(progress, now);
  }

  #awaitLateAnswer(progress: Progress, now: number): void {
    progress.dueAt = now + this.#settings.lateAnswerMs;
    progress.lostAt = now + this.#settings.lostAfterMs;
    this.#schedule(progress);
  }

  #timeoutReason({ call, state }: Progress): string {
    const { abandoned, lost } = this.#counts;
    const passed = `${call.timeoutMs} ms have passed`;
    if (this.#isPaused) return `${passed}, and the connection waits for a loop over the answers of another call`;
    if (state === "sent" || abandoned + lost === 0) return passed;
    return `${passed}, and earlier calls still wait for their late answers; reconnect, or set lateAnswerMs`;
  }

  #move(progress: Progress, state: Progress["state"]): void {
    this.#counts[progress.state]--;
    this.#counts[state]++;
    progress.state = state;
  }

  #forget(progress: Progress): void {
    const { call, state, id } = progress;
    this.#progress.delete(call.progress);
    call.progress = undefined;
    this.#counts[state]--;
    this.#sentBytes -= progress.bytes;
    if (progress.unreadBytes > 0) this.#countUnread(progress, -progress.unreadBytes);
    if (state === "waiting") this.#queues.get(call.flow)?.delete(progress.queued);
    else if (call.flow !== undefined) this.#ids.release(call.flow, id);
  }
}

export interface Failure {
  readonly code: RequestErrorCode;
  readonly reason: string;
  readonly cause?: unknown;
}

function isAwaited({ state }: Progress): boolean {
  return state === "waiting" || state === "sent";
}

function errorOf({ message }: Call, state: Progress["state"], { code, reason, cause }: Failure): RequestError {
  const options = cause === undefined ? undefined : { cause };
  return state === "waiting"
    ? new RequestError(code, "not-applied", `${message.type} was not sent: ${reason}`, options)
    : new RequestError(code, "unknown", `${message.type} has no answer: ${reason}`, options);
}
