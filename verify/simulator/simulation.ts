import type { LogRecord } from "../../generated/log/messages.ts";
import { EventQueue } from "../shared/event-queue.ts";
import type { Random } from "../shared/random.ts";
import { SkewedClock } from "./clock.ts";
import type { Profile } from "./profile.ts";
import { check } from "./violation.ts";

/** What the log says about sessions. */
export interface SessionOracle {
  readonly sessions: ReadonlyMap<string, { readonly timeoutMs: number | undefined }>;
  isLiving(sessionId: string): boolean;
  /** The entry in which a session has missed a server request, and so has ended. */
  overflowIndexOf?(sessionId: string): number | undefined;
  /** Applies a committed entry. Returns the sessions that it ended for lack of contact. */
  committed(index: number, proposedAt: number, records: readonly LogRecord[], format: number): readonly string[];
  /** Notes an empty entry. A log has such entries only if its oracle has this method. */
  committedEmpty?(): void;
}

/** What all parts of a world share: simulated time, the seed's random numbers, counters and the trace. */
export class Simulation {
  readonly random: Random;
  readonly profile: Profile;
  readonly counts: Map<string, number> = new Map();
  nowMs = 0;
  operations = 0;
  steps = 0;
  serverRequests = 0;
  /** Whether the faults have ended. */
  isCalm = false;
  /** The position in the order of events at which the faults ended. */
  calmSince: number = Number.POSITIVE_INFINITY;
  readonly #queue = new EventQueue();
  readonly #trace: ((line: string) => void) | undefined;
  /** The restores and dry runs that the world waits for. */
  readonly #pending: (() => Promise<void>)[] = [];
  #lastId = 0;
  #lastOrder = 0;

  constructor(random: Random, profile: Profile, trace: ((line: string) => void) | undefined) {
    this.random = random;
    this.profile = profile;
    this.#trace = trace;
  }

  at(atMs: number, run: () => void): void {
    this.#queue.push(Math.max(atMs, this.nowMs), run);
  }

  after(delayMs: number, run: () => void): void {
    this.#queue.push(this.nowMs + delayMs, run);
  }

  /** Runs `run` when a promise has resolved, before any other event. Without a promise it runs at once. */
  afterPromise(promise: Promise<unknown> | undefined, run: (value?: unknown) => void): void {
    if (promise === undefined) run();
    else this.#pending.push(() => promise.then(run));
  }

  /** Runs events until `isOver`. Reaching `untilMs` first is a violation, which `unrest` describes. */
  protected async runEvents(isOver: () => boolean, untilMs: number, unrest: () => string): Promise<void> {
    while (!isOver()) {
      const next = this.#queue.pop();
      check(next !== undefined && next.atMs <= untilMs, "quiescence", unrest);
      this.nowMs = next.atMs;
      next.run();
      while (this.#pending.length > 0) await this.#pending.shift()?.();
      check(this.steps < STEPS_MAX, "quiescence", () => `there is no end to it: ${unrest()}`);
    }
  }

  /** A number that is unique in this world. */
  newId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** The next position in the order of events that callers see. */
  newOrder(): number {
    this.#lastOrder += 1;
    return this.#lastOrder;
  }

  count(what: string, times = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + times);
  }

  note(text: () => string): void {
    this.#trace?.(`${this.nowMs.toFixed(3).padStart(11)}  ${text()}`);
  }

  protected newClock(): SkewedClock {
    const { random, profile } = this;
    return new SkewedClock(random.between(0, 1_000_000), 1 + random.between(-profile.clockSkew, profile.clockSkew));
  }
}

const STEPS_MAX = 400_000;
