import { Fifo } from "../../protocol/collections/fifo.ts";
import { type Calls, type Flow, idOf, type TypedMessage, type VersionedMessage, withId } from "./flows.ts";
import { limits } from "./limits.ts";
import { PeerError } from "./peer-error.ts";

export interface ServerSettings {
  readonly inFlightMax: number;
  readonly queueBytesMax: number;
  readonly stallTimeoutMs: number;
}

export interface ServerEffects {
  canWrite(): boolean;
  isFlushed(): boolean;
  write(frame: Uint8Array): void;
  /** Pauses or resumes the input. A connection that cannot do that has a limit on waiting requests instead. */
  readonly setReading: ((isReading: boolean) => void) | undefined;
  /** Starts a handler. Its outcome goes to `answer` or `fail`. */
  handle(request: Request): void;
  /** Asks for a call of `advance`, because another connection of the peer has made way. */
  wake(): void;
  report(error: PeerError): void;
  close(): void;
}

export interface Request extends VersionedMessage {
  /** `undefined` for a message without an answer. */
  readonly flow: Flow | undefined;
  /** Kept apart from the message, which a handler may change. */
  readonly id: unknown;
  readonly bytes: number;
}

interface Outgoing {
  readonly frame: Uint8Array;
  readonly flow?: Flow;
  readonly done?: (wasSent: boolean) => void;
}

/** Shared by the successive connections of a ROUTER's peer, which sees them as one connection. */
interface PeerLoad {
  /** The requests whose handlers count toward `inFlightMax`, with the generation of their connection. */
  readonly running: Map<Request, number>;
  /** The connections whose requests wait, oldest first. Only the first may start a handler. */
  readonly waiting: Set<ServerCore>;
}

/**
 * The server's side of one connection, without I/O or a clock.
 *
 * Handlers start in the order of their requests, and only while the peer reads its answers. So at most `inFlightMax`
 * answers wait. Handlers of flows without `match` run one at a time, because only the order identifies their answers.
 * A connection that is *ending* takes no more requests, and closes after the answers to those that it has.
 * One that is *lost* cannot send either, but still starts the handlers of the requests that have arrived.
 */
export class ServerCore {
  readonly #calls: Calls;
  readonly #settings: ServerSettings;
  readonly #effects: ServerEffects;
  readonly #requests = new Fifo<Request>();
  readonly #outgoing = new Fifo<Outgoing>();
  #phase: "open" | "ending" | "lost" | "closed" = "open";
  #load: PeerLoad = { running: new Map(), waiting: new Set() };
  /** How many connections of the same peer came before this one. */
  #generation = 0;
  #requestBytes = 0;
  #pushedBytes = 0;
  #running = 0;
  #runningInOrder: Request | undefined;
  #receivedInOrder = 0;
  #answeredInOrder = 0;
  #hasGap = false;
  #droppedOneWay = 0;
  #isAdvancing = false;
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

  /** The number of received messages without an answer that got no handler. No failed call tells their sender. */
  get droppedOneWay(): number {
    return this.#droppedOneWay;
  }

  get #canSend(): boolean {
    return this.#phase === "open" || this.#phase === "ending";
  }

  /** When to call `deadline`. */
  get nextDeadline(): number {
    if (this.#phase === "closed") return Number.POSITIVE_INFINITY;
    return Math.min(this.#endsAt, this.#stallsAt, this.#reclaimsAt, this.#blockedAt ?? Number.POSITIVE_INFINITY);
  }

  /** Queues this connection's requests behind those of `previous`, under one `inFlightMax`. Call it before `receive`. */
  follow(previous: ServerCore, now: number): void {
    this.#load = previous.#load;
    this.#generation = previous.#generation + 1;
    this.#reclaimsAt = now + this.#settings.stallTimeoutMs;
  }

  /** From now on, requests of flows without `match` are refused. */
  noteGap(): void {
    this.#hasGap = true;
  }

  receive({ message, version }: VersionedMessage, frameBytes: number, now: number): void {
    const flow = this.#calls.flows.find(({ ask, versions }) => ask === message.type && versions.includes(version));
    if (this.#phase !== "open") {
      if (flow === undefined) this.#droppedOneWay++;
      return;
    }
    if (isInOrder(flow)) {
      if (this.#hasGap) {
        const problem = `${message.type} has no id, and its answer would be taken for an earlier one that is missing`;
        this.#effects.report(
          new PeerError("ERR_PEER_DROPPED", `${problem}; the peer needs a new socket and routing id`),
        );
        return;
      }
      this.#receivedInOrder++;
    }
    const overflows = this.#effects.setReading === undefined && this.#requestBytes > this.#settings.queueBytesMax;
    const bytes = frameBytes + limits.flowMessageOverheadBytes;
    this.#requests.push({ message, version, flow, id: flow && idOf(message, flow), bytes });
    this.#requestBytes += bytes;
    this.#load.waiting.add(this);
    if (overflows) this.#overflow("of the peer's requests wait for handlers");
    else this.advance(now);
  }

  answer(request: Request, answer: unknown, now: number): void {
    const { flow } = request;
    try {
      if (flow !== undefined && this.#canSend)
        this.#outgoing.push({ frame: this.#encode(request, flow, answer), flow });
    } catch (error) {
      this.fail(request, error, now);
      return;
    }
    this.#finish(request);
    this.advance(now);
  }

  /** The protocol has no message for a failed handler, so only the end of the connection can tell the caller. */
  fail(request: Request, cause: unknown, now: number): void {
    // The answer to a waiting request without an id would be taken for the missing one.
    this.#dropRequests();
    this.#finish(request);
    this.#effects.report(new PeerError("ERR_PEER_HANDLER", `the handler of ${request.message.type} failed`, { cause }));
    this.end(now);
  }

  /** Sends a frame that answers no request. */
  push(frame: Uint8Array, done: (wasSent: boolean) => void, now: number): void {
    if (this.#pushedBytes > this.#settings.queueBytesMax) this.#overflow("wait for the peer, which reads too slowly");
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

  /** Takes no more requests, and closes after the last answer, or after `withinMs`. */
  end(now: number, withinMs: number = this.#settings.stallTimeoutMs): void {
    if (this.#phase === "closed") return;
    if (this.#phase === "open") this.#phase = "ending";
    this.#endsAt = Math.min(this.#endsAt, now + withinMs);
    this.advance(now);
  }

  /** Call this when nothing more can be sent or received. */
  lose(now: number, problem?: PeerError): void {
    if (!this.#canSend) return;
    this.#stopSending("lost", problem);
    this.end(now);
  }

  deadline(now: number): void {
    if (now >= this.#reclaimsAt) this.#reclaimSlots(now);
    if (this.#blockedAt !== undefined && now >= this.#blockedAt) this.#reportBlocked();
    if (now < this.nextDeadline) return;
    const problem =
      now >= this.#stallsAt
        ? `the peer has not read its answers for ${this.#settings.stallTimeoutMs} ms`
        : "the connection was ending, and its last requests were not finished in time";
    this.close(new PeerError("ERR_PEER_STALLED", problem));
  }

  /** Closes at once. */
  close(problem?: PeerError): void {
    if (this.#phase === "closed") return;
    this.#stopSending("closed", problem);
    this.#dropRequests();
    this.#effects.close();
  }

  /** Call this when the connection has capacity again. */
  advance(now: number): void {
    // Handlers and writes can call back into the core. The outer loop then does their work.
    if (this.#isAdvancing || this.#phase === "closed") return;
    this.#isAdvancing = true;
    while (this.#phase === "lost" || this.#effects.canWrite()) {
      this.#stallsAt = Number.POSITIVE_INFINITY;
      if (!this.#writeNext() && !this.#startNext()) break;
    }
    this.#isAdvancing = false;
    if (this.#phase === "lost" && this.#requests.size === 0) this.close();
    if (!this.#canSend) return;
    const isFull = !this.#effects.canWrite();
    if (isFull) this.#stallsAt = Math.min(this.#stallsAt, now + this.#settings.stallTimeoutMs);
    if (isFull || this.#requests.size === 0) this.#blockedAt = undefined;
    else this.#blockedAt ??= now + this.#settings.stallTimeoutMs;
    this.#effects.setReading?.(this.#requests.size === 0);
    const isIdle = this.#running === 0 && this.#requests.size === 0;
    if (this.#phase === "ending" && !isFull && isIdle && this.#effects.isFlushed()) this.close();
  }

  /** The earlier connections have had their time to end. A handler that hangs there would block the peer for good. */
  #reclaimSlots(now: number): void {
    this.#reclaimsAt = Number.POSITIVE_INFINITY;
    for (const [request, generation] of this.#load.running) {
      if (generation < this.#generation) this.#load.running.delete(request);
    }
    this.#wakeOldest();
    this.advance(now);
  }

  /** The connection stays open, because the handlers may only be slow, and closing would drop the waiting messages. */
  #reportBlocked(): void {
    this.#blockedAt = Number.POSITIVE_INFINITY;
    if (!this.isOpen) return;
    const types = new Set(Array.from(this.#load.running.keys(), ({ message }) => message.type));
    const problem = `requests have waited ${this.#settings.stallTimeoutMs} ms for the handlers of ${[...types].join(", ")}`;
    this.#effects.report(new PeerError("ERR_PEER_BLOCKED", `${problem}; give those a time limit`));
  }

  #stopSending(phase: "lost" | "closed", problem: PeerError | undefined): void {
    this.#hasGap = this.hasGap;
    this.#phase = phase;
    for (const { done } of this.#outgoing.takeAll()) done?.(false);
    if (problem !== undefined) this.#effects.report(problem);
  }

  #dropRequests(): void {
    this.#droppedOneWay += this.#requests.takeAll().filter(({ flow }) => flow === undefined).length;
    this.#stopWaiting();
  }

  #stopWaiting(): void {
    this.#load.waiting.delete(this);
    this.#wakeOldest();
  }

  #wakeOldest(): void {
    const [oldest] = this.#load.waiting;
    if (oldest !== undefined && oldest !== this) oldest.#effects.wake();
  }

  #writeNext(): boolean {
    const outgoing = this.#outgoing.shift();
    if (outgoing === undefined) return false;
    this.#effects.write(outgoing.frame);
    if (isInOrder(outgoing.flow)) this.#answeredInOrder++;
    outgoing.done?.(true);
    return true;
  }

  #startNext(): boolean {
    const request = this.#requests.first;
    if (request === undefined || this.#load.running.size >= this.#settings.inFlightMax) return false;
    const [oldest] = this.#load.waiting;
    if (oldest !== this) return false;
    if (isInOrder(request.flow)) {
      if (this.#runningInOrder !== undefined) return false;
      this.#runningInOrder = request;
    }
    this.#requests.shift();
    this.#blockedAt = undefined;
    this.#requestBytes -= request.bytes;
    this.#running++;
    this.#load.running.set(request, this.#generation);
    if (this.#requests.size === 0) this.#stopWaiting();
    this.#effects.handle(request);
    return true;
  }

  #finish(request: Request): void {
    this.#running--;
    this.#load.running.delete(request);
    this.#wakeOldest();
    if (request === this.#runningInOrder) this.#runningInOrder = undefined;
  }

  #encode({ id, version }: Request, flow: Flow, result: unknown): Uint8Array {
    const answer = result as TypedMessage | null | undefined;
    if (!answer || !flow.answers.includes(answer.type)) {
      throw new TypeError(`its result has the type ${answer?.type}, it must be ${flow.answers.join(" or ")}`);
    }
    return this.#calls.answers.encode(withId(answer, flow, id), version);
  }

  #overflow(what: string): void {
    const problem = `more than ${this.#settings.queueBytesMax} bytes ${what} (queueBytesMax)`;
    this.close(new PeerError("ERR_PEER_OVERFLOW", problem));
  }
}

function isInOrder(flow: Flow | undefined): boolean {
  return flow !== undefined && flow.match === undefined;
}
