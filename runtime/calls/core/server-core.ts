import { Fifo } from "../../protocol/collections/fifo.ts";
import { Chain, type Place } from "./chain.ts";
import {
  type Calls,
  type Flow,
  idOf,
  isInOrder,
  isPartial,
  type TypedMessage,
  type VersionedMessage,
  withId,
} from "./flows.ts";
import { limits } from "./limits.ts";
import { PeerError, type PeerErrorCode } from "./peer-error.ts";

export interface ServerSettings {
  readonly inFlightMax: number;
  readonly queueBytesMax: number;
  readonly stallTimeoutMs: number;
  /** May be infinite. */
  readonly handlerTimeoutMs: number;
  /** Bytes of waiting requests above which the input pauses. */
  readonly readAheadBytes: number;
  /** Whether a stop waits for the handlers of a peer that has gone, and still takes messages without an answer. */
  readonly drains: boolean;
  /** Whether the peer learns that its connection has closed. The peer of a ROUTER does not. */
  readonly canDisconnect: boolean;
  /** Whether a failed handler ends the connection. A program without `refuse` may throw to turn a peer away. */
  readonly endsAtFailure: boolean;
}

export interface ServerEffects {
  canWrite(): boolean;
  isFlushed(): boolean;
  /** Lets `isFlushed` say false until the peer has read the written frames, if the connection can show that. */
  requestReceipt?(): void;
  write(frame: Uint8Array): void;
  /** Pauses or resumes the input. A connection that cannot do that has a limit on waiting requests instead. */
  readonly setReading: ((isReading: boolean) => void) | undefined;
  /** Starts a handler. Its outcome goes to `answer` or `fail`. */
  handle(request: Request): void;
  /** The handler's time is over, and its results are ignored. */
  expire(request: Request, reason: Error): void;
  /** The program's answer to a request that no handler answers; `undefined` if it has none. May throw. */
  refuse(request: Request, error: PeerError): unknown;
  /** Asks for a call of `advance`, because another connection of the peer has made way. */
  wake(): void;
  report(error: PeerError): void;
  /** `isAbrupt`: the peer must not take the end for a sign that its messages have arrived. */
  close(isAbrupt: boolean): void;
}

export interface Request extends VersionedMessage {
  /** `undefined` for a message without an answer. */
  readonly flow: Flow | undefined;
  /** Kept apart from the message, which a handler may change. */
  readonly id: unknown;
  readonly bytes: number;
  /** Whether it came after the connection had begun to end. */
  readonly isLate: boolean;
  /** Present while its handler runs and its results count. */
  running: Place<Running> | undefined;
}

interface Running {
  readonly request: Request;
  /** That of the request's connection. */
  readonly generation: number;
}

interface Outgoing {
  readonly frame: Uint8Array;
  /** The flow that the frame ends. */
  readonly flow?: Flow;
  readonly done?: (wasSent: boolean, now: number) => void;
}

/** Shared by the successive connections of a ROUTER's peer, which sees them as one connection. */
interface PeerLoad {
  /** The requests whose handlers count toward `inFlightMax`. */
  readonly running: Chain<Running>;
  /** The connections whose requests wait, oldest first. Only the first may start a handler. */
  readonly waiting: Chain<ServerCore>;
}

/**
 * The server's side of one connection, without I/O or a clock.
 *
 * Handlers start in the order of their requests, and only while the peer reads its answers. So at most `inFlightMax`
 * answers wait. Handlers of flows without `match` run one at a time, because only the order identifies their answers.
 * A call whose handler fails gets the program's refusal. Without one, only the end of the connection can tell the caller,
 * so the connection serves on, and closes as soon as that costs no other call its answer, or after `stallTimeoutMs`.
 * With `endsAtFailure` it starts no further handler instead, and closes at once if a request would have to wait in vain.
 *
 * A connection that is *ending* starts no handler for a new request, and closes after the answers to those that it has.
 * One that is *lost* cannot send either, but still starts the handlers of the requests that have arrived.
 */
export class ServerCore {
  /** The numbers of received messages that got neither a handler nor a refusal. */
  readonly dropped: { calls: number; oneWay: number } = { calls: 0, oneWay: 0 };
  readonly #calls: Calls;
  readonly #settings: ServerSettings;
  readonly #effects: ServerEffects;
  readonly #requests = new Fifo<Request>();
  readonly #outgoing = new Fifo<Outgoing>();
  /** When each handler's time is over, earliest first. A handler that waits for the peer to read has no entry. */
  readonly #handlerDeadlines = new Map<Request, number>();
  #phase: "open" | "ending" | "lost" | "closed" = "open";
  #load: PeerLoad = { running: new Chain(), waiting: new Chain() };
  /** This connection's place among those that wait. */
  #waiting: Place<ServerCore> | undefined;
  #runningCount = 0;
  /** How many connections of the same peer came before this one. */
  #generation = 0;
  #requestBytes = 0;
  #pushedBytes = 0;
  #runningInOrder: Request | undefined;
  #receivedInOrder = 0;
  #answeredInOrder = 0;
  #hasGap = false;
  /** Whether the answer to the next request without an id would be taken for a missing one. */
  #isAfterGap = false;
  #hasUnansweredCall = false;
  /** Whether one of several answers was sent since the last request for a receipt. */
  #needsReceipt = false;
  /** Whether a failure has ended the connection. */
  #hasFailed = false;
  /** Whether the connection ends only because of a stop that drains. No failed call would tell the sender of such a message. */
  #takesOneWay = false;
  #isAdvancing = false;
  /** When the program's time for a stop is over. */
  #stopsAt = Number.POSITIVE_INFINITY;
  /** When an ending connection has been without progress for too long. */
  #endsAt = Number.POSITIVE_INFINITY;
  #stallsAt = Number.POSITIVE_INFINITY;
  #reclaimsAt = Number.POSITIVE_INFINITY;
  /** When to report that running handlers hold up the next request. Infinite after that report. */
  #blockedAt: number | undefined;

  constructor(calls: Calls, settings: ServerSettings, effects: ServerEffects) {
    this.#calls = calls;
    this.#settings = settings;
    this.#effects = effects;
  }

  get isOpen(): boolean {
    return this.#phase === "open";
  }

  /** Whether the peer may lack an answer without an id, and so would take the next such answer for it. */
  get hasGap(): boolean {
    if (this.#hasGap || this.#answeredInOrder < this.#receivedInOrder) return true;
    return this.#answeredInOrder > 0 && this.#canSend && !this.#effects.canWrite();
  }

  get #canSend(): boolean {
    return this.#phase === "open" || this.#phase === "ending";
  }

  /** When to call `deadline`. */
  get nextDeadline(): number {
    if (this.#phase === "closed") return Number.POSITIVE_INFINITY;
    const handlerAt = this.#handlerDeadlines.values().next().value ?? Number.POSITIVE_INFINITY;
    const blockedAt = this.#blockedAt ?? Number.POSITIVE_INFINITY;
    return Math.min(this.#closesAt, this.#stallsAt, this.#reclaimsAt, blockedAt, handlerAt);
  }

  get #closesAt(): number {
    return Number.isFinite(this.#stopsAt) ? this.#stopsAt : this.#endsAt;
  }

  /** Queues this connection's requests behind those of `previous`, under one `inFlightMax`. Call it before `receive`. */
  follow(previous: ServerCore, isSamePeer: boolean, now: number): void {
    this.#load = previous.#load;
    this.#generation = previous.#generation + 1;
    this.#reclaimsAt = now + this.#settings.stallTimeoutMs;
    this.#isAfterGap = isSamePeer && previous.hasGap;
    this.#hasGap = this.#isAfterGap;
  }

  receive({ message, version }: VersionedMessage, frameBytes: number, now: number): void {
    const flow = this.#calls.flows.find(({ ask, versions }) => ask === message.type && versions.includes(version));
    const bytes = frameBytes + limits.flowMessageOverheadBytes;
    const isLate = !this.isOpen && !(this.#phase === "ending" && this.#takesOneWay && flow === undefined);
    const request = { message, version, flow, id: flow && idOf(message, flow), bytes, isLate, running: undefined };
    if (isInOrder(flow)) this.#receivedInOrder++;
    // A refusal would tell the client that its earlier messages have arrived.
    const mayRefuse = this.#phase === "ending" && flow !== undefined && this.dropped.oneWay === 0;
    if (isLate && !mayRefuse && !(this.#hasFailed && this.#canSend)) {
      this.#drop(request);
      return;
    }
    const overflows = this.#effects.setReading === undefined && this.#requestBytes > this.#settings.queueBytesMax;
    this.#requests.push(request);
    this.#requestBytes += bytes;
    this.#waiting ??= this.#load.waiting.add(this);
    if (overflows) this.#overflow("of the peer's requests wait for handlers", now);
    else this.advance(now);
  }

  receiveBadFrame(cause: unknown, now: number): void {
    if (!this.isOpen && !this.#takesOneWay) return;
    // The frame may have been a request without an id.
    this.#hasGap = true;
    this.#effects.report(new PeerError("ERR_PEER_FRAME", "the peer sent a bad frame", { cause }));
    this.end(now);
  }

  /** Takes a result of a handler. `next` says, once the connection has capacity, whether the handler shall give another. */
  answer(request: Request, result: unknown, now: number, next?: (wantsMore: boolean) => void): void {
    const { flow } = request;
    if (request.running !== undefined && flow !== undefined && this.#canSend) {
      try {
        const frame = this.#encode(request, flow, result);
        if (isPartial(result as TypedMessage, flow)) {
          this.#sendPartial(request, frame, now, next);
          return;
        }
        this.#outgoing.push({ frame, flow });
      } catch (error) {
        this.#failCall(request, error, "ERR_PEER_HANDLER");
      }
    }
    this.#finish(request, now);
    next?.(false);
    this.advance(now);
  }

  fail(request: Request, cause: unknown, now: number): void {
    this.#failCall(request, cause, "ERR_PEER_HANDLER");
    this.#finish(request, now);
    this.advance(now);
  }

  /** Sends a frame that answers no request. */
  push(frame: Uint8Array, done: (wasSent: boolean) => void, now: number): void {
    if (this.#pushedBytes > this.#settings.queueBytesMax)
      this.#overflow("wait for the peer, which reads too slowly", now);
    if (!this.#canSend) {
      done(false);
      return;
    }
    const bytes = frame.length + limits.flowMessageOverheadBytes;
    this.#pushedBytes += bytes;
    const release = (wasSent: boolean) => {
      this.#pushedBytes -= bytes;
      done(wasSent);
    };
    this.#outgoing.push({ frame, done: release });
    this.advance(now);
  }

  /** Takes no more requests, and closes after the last answer. It gives up after `withinMs`, or else if its handlers stall. */
  end(now: number, withinMs: number = Number.POSITIVE_INFINITY): void {
    if (this.#phase === "closed") return;
    this.#takesOneWay = this.isOpen && this.#settings.drains && Number.isFinite(withinMs);
    if (this.#phase === "open") this.#phase = "ending";
    this.#stopsAt = Math.min(this.#stopsAt, now + withinMs);
    this.#endsAt = Math.min(this.#endsAt, now + this.#settings.stallTimeoutMs);
    this.advance(now);
  }

  /** Call this when nothing more can be sent or received. */
  lose(now: number, problem?: PeerError): void {
    if (!this.#canSend) return;
    this.#stopSending("lost", problem, now);
    this.end(now);
  }

  deadline(now: number): void {
    if (this.#phase === "closed") return;
    for (const [request, dueAt] of this.#handlerDeadlines) {
      if (dueAt > now) break;
      const reason = new Error(`it took more than ${this.#settings.handlerTimeoutMs} ms (handlerTimeoutMs)`);
      this.#effects.expire(request, reason);
      this.fail(request, reason, now);
    }
    if (now >= this.#reclaimsAt) this.#reclaimSlots(now);
    if (this.#blockedAt !== undefined && now >= this.#blockedAt) this.#reportBlocked();
    if (now < Math.min(this.#stallsAt, this.#closesAt)) return;
    const problem =
      now >= this.#stallsAt
        ? `the peer has not read its answers for ${this.#settings.stallTimeoutMs} ms; if it is only slow, raise stallTimeoutMs`
        : "the connection was ending, and its last requests were not finished in time";
    this.close(now, new PeerError("ERR_PEER_STALLED", problem));
  }

  /** Closes at once. */
  close(now: number, problem?: PeerError): void {
    if (this.#phase === "closed") return;
    this.#stopSending("closed", problem, now);
    const requests = this.#requests.takeAll();
    for (const request of requests) this.#drop(request);
    this.#stopWaiting();
    // A dropped message without an answer has no call that could fail, so only an abrupt end tells its sender.
    this.#effects.close(requests.some(({ flow }) => flow === undefined));
  }

  /** Call this when the connection has capacity again. */
  advance(now: number): void {
    // Handlers and writes can call back into the core. The outer loop then does their work.
    if (this.#isAdvancing || this.#phase === "closed") return;
    this.#isAdvancing = true;
    while (this.#phase === "lost" || this.#effects.canWrite()) {
      this.#stallsAt = Number.POSITIVE_INFINITY;
      if (!this.#writeNext(now) && !this.#startNext(now)) break;
    }
    this.#isAdvancing = false;
    if (this.#hasFailed && this.#requests.size > 0) this.close(now);
    const isIdle = this.#runningCount === 0 && this.#requests.size === 0;
    if (this.#phase === "lost" && (this.#settings.drains ? isIdle : this.#requests.size === 0)) this.close(now);
    if (!this.#canSend) return;
    const isFull = !this.#effects.canWrite();
    if (isFull) this.#stallsAt = Math.min(this.#stallsAt, now + this.#settings.stallTimeoutMs);
    if (isFull || this.#requests.size === 0) this.#blockedAt = undefined;
    else this.#blockedAt ??= now + this.#settings.stallTimeoutMs;
    this.#effects.setReading?.(this.#requestBytes <= this.#settings.readAheadBytes);
    if (this.#hasUnansweredCall) this.#endsAt = Math.min(this.#endsAt, now + this.#settings.stallTimeoutMs);
    const wantsToClose = this.#phase === "ending" || this.#hasUnansweredCall;
    if (wantsToClose && !isFull && isIdle && this.#effects.isFlushed()) this.#closeOnceRead(now);
  }

  /** A slow loop leaves answers in the kernels. They are lost if its side writes to the closed socket, even a mere pong. */
  #closeOnceRead(now: number): void {
    if (this.#needsReceipt) {
      this.#needsReceipt = false;
      this.#effects.requestReceipt?.();
      if (!this.#effects.isFlushed()) return;
    }
    this.close(now);
  }

  #sendPartial(request: Request, frame: Uint8Array, now: number, next?: (wantsMore: boolean) => void): void {
    this.#handlerDeadlines.delete(request);
    this.#needsReceipt = true;
    const done = (wasSent: boolean, at: number) => {
      if (wasSent) this.#startClock(request, at);
      else this.#finish(request, at);
      next?.(wasSent);
    };
    this.#outgoing.push({ frame, done });
    this.advance(now);
  }

  #failCall(request: Request, cause: unknown, code: PeerErrorCode): void {
    const error = new PeerError(code, `the handler of ${request.message.type} failed`, { cause });
    this.#effects.report(error);
    if (request.running === undefined) return;
    this.#refuse(request, error);
    if (!this.#settings.endsAtFailure) return;
    this.#hasFailed = true;
    if (this.#phase === "open") this.#phase = "ending";
  }

  /** Returns whether the caller gets a refusal. */
  #refuse(request: Request, error: PeerError): boolean {
    const { flow, message } = request;
    if (flow === undefined || !this.#canSend) return false;
    try {
      const refusal = this.#effects.refuse(request, error);
      if (refusal !== undefined) {
        const frame = this.#encode(request, flow, refusal);
        if (isPartial(refusal as TypedMessage, flow)) throw new TypeError("its result does not end the flow");
        this.#outgoing.push({ frame, flow });
        return true;
      }
    } catch (cause) {
      this.#effects.report(new PeerError("ERR_PEER_HANDLER", `refuse failed for ${message.type}`, { cause }));
    }
    this.#hasUnansweredCall ||= this.#settings.canDisconnect;
    this.#isAfterGap ||= isInOrder(flow);
    return false;
  }

  /** The earlier connections have had their time to end. A handler that hangs there would block the peer for good. */
  #reclaimSlots(now: number): void {
    this.#reclaimsAt = Number.POSITIVE_INFINITY;
    for (const { request, generation } of this.#load.running.toArray()) {
      if (generation < this.#generation) this.#load.running.delete(request.running);
    }
    this.#wakeOldest();
    this.advance(now);
  }

  /** The connection stays open, because the handlers may only be slow, and closing would drop the waiting messages. */
  #reportBlocked(): void {
    this.#blockedAt = Number.POSITIVE_INFINITY;
    // A connection that is ending has a time limit of its own, which is reported when it runs out.
    if (!this.isOpen) return;
    const types = new Set(this.#load.running.toArray().map(({ request }) => request.message.type));
    const problem = `requests have waited ${this.#settings.stallTimeoutMs} ms for the handlers of ${[...types].join(", ")}`;
    this.#effects.report(new PeerError("ERR_PEER_BLOCKED", `${problem}; set handlerTimeoutMs`));
  }

  #stopSending(phase: "lost" | "closed", problem: PeerError | undefined, now: number): void {
    this.#hasGap = this.hasGap;
    this.#phase = phase;
    for (const { done } of this.#outgoing.takeAll()) done?.(false, now);
    if (problem !== undefined) this.#effects.report(problem);
  }

  #drop({ flow }: Request): void {
    this.dropped[flow === undefined ? "oneWay" : "calls"]++;
  }

  #stopWaiting(): void {
    this.#load.waiting.delete(this.#waiting);
    this.#waiting = undefined;
    this.#wakeOldest();
  }

  #wakeOldest(): void {
    const oldest = this.#load.waiting.first;
    if (oldest !== undefined && oldest !== this) oldest.#effects.wake();
  }

  #writeNext(now: number): boolean {
    const outgoing = this.#outgoing.shift();
    if (outgoing === undefined) return false;
    this.#effects.write(outgoing.frame);
    if (isInOrder(outgoing.flow)) this.#answeredInOrder++;
    outgoing.done?.(true, now);
    return true;
  }

  #startNext(now: number): boolean {
    const request = this.#requests.first;
    if (request === undefined || this.#hasFailed) return false;
    const oldest = this.#load.waiting.first;
    if (oldest !== this || (isInOrder(request.flow) && this.#runningInOrder !== undefined)) return false;
    const isBehindGap = this.#isAfterGap && isInOrder(request.flow) && this.#canSend;
    // A request that is only refused or dropped starts no handler, so it needs no free slot.
    if (!isBehindGap && !request.isLate && this.#load.running.size >= this.#settings.inFlightMax) return false;
    this.#requests.shift();
    this.#blockedAt = undefined;
    this.#requestBytes -= request.bytes;
    if (this.#requests.size === 0) this.#stopWaiting();
    if (request.isLate) this.#turnAway(request, isBehindGap);
    else if (isBehindGap) this.#dropBehindGap(request, now);
    else this.#start(request, now);
    return true;
  }

  #start(request: Request, now: number): void {
    if (isInOrder(request.flow)) this.#runningInOrder = request;
    this.#runningCount++;
    request.running = this.#load.running.add({ request, generation: this.#generation });
    this.#startClock(request, now);
    this.#effects.handle(request);
  }

  #turnAway(request: Request, isBehindGap: boolean): void {
    const error = new PeerError("ERR_PEER_DROPPED", `${request.message.type} came while the connection was closing`);
    if (isBehindGap || !this.#refuse(request, error)) this.#drop(request);
  }

  #dropBehindGap(request: Request, now: number): void {
    if (this.#settings.canDisconnect) {
      this.#drop(request);
      this.close(now);
      return;
    }
    const problem = `${request.message.type} has no id, and its answer would be taken for an earlier one that is missing`;
    this.#effects.report(new PeerError("ERR_PEER_DROPPED", `${problem}; the peer needs a new socket and routing id`));
  }

  #startClock(request: Request, now: number): void {
    const { handlerTimeoutMs } = this.#settings;
    if (Number.isFinite(handlerTimeoutMs)) this.#handlerDeadlines.set(request, now + handlerTimeoutMs);
    this.#noteProgress(now);
  }

  #finish(request: Request, now: number): void {
    if (request.running === undefined) return;
    this.#load.running.delete(request.running);
    request.running = undefined;
    this.#runningCount--;
    this.#handlerDeadlines.delete(request);
    this.#wakeOldest();
    if (request === this.#runningInOrder) this.#runningInOrder = undefined;
    this.#noteProgress(now);
  }

  #noteProgress(now: number): void {
    if (!this.isOpen) this.#endsAt = now + this.#settings.stallTimeoutMs;
  }

  #encode({ id, version }: Request, flow: Flow, result: unknown): Uint8Array {
    const answer = result as TypedMessage | null | undefined;
    if (!answer || !flow.answers.includes(answer.type)) {
      throw new TypeError(`its result has the type ${answer?.type}, it must be ${flow.answers.join(" or ")}`);
    }
    return this.#calls.answers.encode(withId(answer, flow, id), version);
  }

  #overflow(what: string, now: number): void {
    const problem = `more than ${this.#settings.queueBytesMax} bytes ${what} (queueBytesMax)`;
    this.close(now, new PeerError("ERR_PEER_OVERFLOW", problem));
  }
}
