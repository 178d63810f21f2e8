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
  report(error: PeerError): void;
  close(): void;
}

export interface Request extends VersionedMessage {
  /** `undefined` for a message without an answer. */
  readonly flow: Flow | undefined;
  readonly bytes: number;
}

interface Outgoing {
  readonly frame: Uint8Array;
  readonly done?: (wasSent: boolean) => void;
}

/**
 * The server's side of one connection, without I/O or a clock.
 *
 * Handlers start in the order of their requests, and only while the peer reads its answers. So at most `inFlightMax`
 * answers wait. Handlers of flows without `match` run one at a time, because only the order identifies their answers.
 * A connection that is *ending* takes no more requests, and closes after the answers to those that it has.
 */
export class ServerCore {
  readonly #calls: Calls;
  readonly #settings: ServerSettings;
  readonly #effects: ServerEffects;
  readonly #requests = new Fifo<Request>();
  readonly #outgoing = new Fifo<Outgoing>();
  #phase: "open" | "ending" | "closed" = "open";
  #requestBytes = 0;
  #pushedBytes = 0;
  #running = 0;
  #runningInOrder: Request | undefined;
  #isAdvancing = false;
  #endsAt = Number.POSITIVE_INFINITY;
  #stallsAt = Number.POSITIVE_INFINITY;

  constructor(calls: Calls, settings: ServerSettings, effects: ServerEffects) {
    this.#calls = calls;
    this.#settings = settings;
    this.#effects = effects;
  }

  get isOpen(): boolean {
    return this.#phase === "open";
  }

  /** When to call `deadline`. */
  get nextDeadline(): number {
    return this.#phase === "closed" ? Number.POSITIVE_INFINITY : Math.min(this.#endsAt, this.#stallsAt);
  }

  receive({ message, version }: VersionedMessage, frameBytes: number, now: number): void {
    if (this.#phase !== "open") return;
    if (this.#effects.setReading === undefined && this.#requestBytes > this.#settings.queueBytesMax) {
      this.#overflow("of the peer's requests wait for handlers");
      return;
    }
    const flow = this.#calls.flows.find(({ ask, versions }) => ask === message.type && versions.includes(version));
    const bytes = frameBytes + limits.messageOverheadBytes;
    this.#requests.push({ message, version, flow, bytes });
    this.#requestBytes += bytes;
    this.advance(now);
  }

  answer(request: Request, answer: unknown, now: number): void {
    if (this.#phase === "closed") return;
    try {
      if (request.flow !== undefined) this.#outgoing.push({ frame: this.#encode(request, request.flow, answer) });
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
    this.#requests.clear();
    this.#finish(request);
    this.#effects.report(new PeerError("ERR_PEER_HANDLER", `the handler of ${request.message.type} failed`, { cause }));
    this.end(now);
  }

  /** Sends a frame that answers no request. */
  push(frame: Uint8Array, done: (wasSent: boolean) => void, now: number): void {
    if (this.#pushedBytes > this.#settings.queueBytesMax) this.#overflow("wait for the peer, which reads too slowly");
    if (this.#phase === "closed") {
      done(false);
      return;
    }
    const bytes = frame.length + limits.messageOverheadBytes;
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
    this.#phase = "ending";
    this.#endsAt = Math.min(this.#endsAt, now + withinMs);
    this.advance(now);
  }

  deadline(now: number): void {
    if (now < this.nextDeadline) return;
    const problem =
      now >= this.#stallsAt
        ? `the peer has not read its answers for ${this.#settings.stallTimeoutMs} ms`
        : "the connection was ending, and its last answers were not sent in time";
    this.close(new PeerError("ERR_PEER_STALLED", problem));
  }

  /** Closes at once. */
  close(problem?: PeerError): void {
    if (this.#phase === "closed") return;
    this.#phase = "closed";
    this.#requests.clear();
    for (const { done } of this.#outgoing.takeAll()) done?.(false);
    if (problem !== undefined) this.#effects.report(problem);
    this.#effects.close();
  }

  /** Call this when the connection has capacity again. */
  advance(now: number): void {
    // Handlers and writes can call back into the core. The outer loop then does their work.
    if (this.#isAdvancing || this.#phase === "closed") return;
    this.#isAdvancing = true;
    while (this.#effects.canWrite()) {
      this.#stallsAt = Number.POSITIVE_INFINITY;
      if (!this.#writeNext() && !this.#startNext()) break;
    }
    this.#isAdvancing = false;
    const isFull = !this.#effects.canWrite();
    if (isFull) this.#stallsAt = Math.min(this.#stallsAt, now + this.#settings.stallTimeoutMs);
    this.#effects.setReading?.(this.#requests.size === 0);
    if (this.#phase === "ending" && !isFull && this.#running === 0 && this.#effects.isFlushed()) this.close();
  }

  #writeNext(): boolean {
    const outgoing = this.#outgoing.shift();
    if (outgoing === undefined) return false;
    this.#effects.write(outgoing.frame);
    outgoing.done?.(true);
    return true;
  }

  #startNext(): boolean {
    const request = this.#requests.first;
    if (request === undefined || this.#running >= this.#settings.inFlightMax) return false;
    if (request.flow !== undefined && request.flow.match === undefined) {
      if (this.#runningInOrder !== undefined) return false;
      this.#runningInOrder = request;
    }
    this.#requests.shift();
    this.#requestBytes -= request.bytes;
    this.#running++;
    this.#effects.handle(request);
    return true;
  }

  #finish(request: Request): void {
    this.#running--;
    if (request === this.#runningInOrder) this.#runningInOrder = undefined;
  }

  #encode({ message, version }: Request, flow: Flow, result: unknown): Uint8Array {
    const answer = result as TypedMessage | null | undefined;
    if (!answer || !flow.answers.includes(answer.type)) {
      throw new TypeError(`its result has the type ${answer?.type}, it must be ${flow.answers.join(" or ")}`);
    }
    return this.#calls.answers.encode(withId(answer, flow, idOf(message, flow)), version);
  }

  #overflow(what: string): void {
    const problem = `more than ${this.#settings.queueBytesMax} bytes ${what} (queueBytesMax)`;
    this.close(new PeerError("ERR_PEER_OVERFLOW", problem));
  }
}
