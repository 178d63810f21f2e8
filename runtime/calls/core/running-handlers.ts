import { Chain } from "./chain.ts";
import { limits } from "./limits.ts";
import type { Request } from "./request.ts";

/** The handlers of one connection that have a place, and their time limits. */
export class RunningHandlers {
  readonly #timeoutMs: number;
  readonly #all = new Chain<Request>();
  /** The handlers whose time runs, earliest deadline first. */
  readonly #clocks = new Chain<Request>();
  /** Shared by the successive connections of a ROUTER's peer, which sees them as one connection. */
  #ofPeer = { count: 0, stopping: 0 };

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#all.size;
  }

  /** The places that are taken, with those of the peer's earlier connections. */
  get placesOfPeer(): number {
    return this.#ofPeer.count - Math.min(this.#ofPeer.stopping, limits.flowStoppingHandlersMax);
  }

  get nextDeadline(): number {
    return this.#clocks.first?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  follow(previous: RunningHandlers): void {
    this.#ofPeer = previous.#ofPeer;
  }

  add(request: Request): void {
    this.#ofPeer.count++;
    request.running = this.#all.add(request);
  }

  /** The call of a quiet handler is over, and the handler has its time limit to stop. */
  awaitStop(request: Request, now: number): void {
    request.isStopping = true;
    this.#ofPeer.stopping++;
    this.startClock(request, now);
  }

  delete(request: Request): void {
    if (request.isStopping) this.#ofPeer.stopping--;
    this.#ofPeer.count--;
    this.#all.delete(request.running);
    request.running = undefined;
    this.stopClock(request);
  }

  /** A quiet call has a time limit only for stopping, and while its unread requests pause the connection. */
  startClock(request: Request, now: number): void {
    this.stopClock(request);
    const isPausing = (request.upload?.unreadBytes ?? 0) > limits.flowUnreadBytesMax;
    if (request.isOver || isPausing || !request.flow?.isQuiet) request.clock = this.#clocks.add(request);
    request.dueAt = now + this.#timeoutMs;
  }

  stopClock(request: Request): void {
    this.#clocks.delete(request.clock);
  }

  firstExpired(now: number): Request | undefined {
    return this.nextDeadline <= now ? this.#clocks.first : undefined;
  }

  toArray(): Request[] {
    return this.#all.toArray();
  }
}
