import { Chain } from "./chain.ts";
import type { Request } from "./request.ts";

/** The handlers of one connection that have a place, and their time limits. */
export class RunningHandlers {
  readonly #timeoutMs: number;
  readonly #all = new Chain<Request>();
  /** The handlers whose time runs, earliest deadline first. */
  readonly #clocks = new Chain<Request>();
  /** Shared by the successive connections of a ROUTER's peer, which sees them as one connection. */
  #ofPeer = { count: 0 };

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#all.size;
  }

  /** With those of the peer's earlier connections. */
  get sizeOfPeer(): number {
    return this.#ofPeer.count;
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

  delete(request: Request): void {
    this.#ofPeer.count--;
    this.#all.delete(request.running);
    request.running = undefined;
    this.stopClock(request);
  }

  /** A quiet call has a time limit only for stopping. */
  startClock(request: Request, now: number): void {
    this.stopClock(request);
    if (request.isOver || !request.flow?.isQuiet) request.clock = this.#clocks.add(request);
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
