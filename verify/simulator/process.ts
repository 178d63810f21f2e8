import type { SkewedClock } from "./clock.ts";
import type { Simulation } from "./simulation.ts";

/** A core with its own clock: the common part of simulated clients and members. */
export abstract class SimulatedProcess {
  readonly world: Simulation;
  readonly clock: SkewedClock;
  /** Counts the restarts of the process. Events of earlier runs have no effect. */
  incarnation = 0;
  isUp = true;
  /** The start of a pause from which the process has not recovered yet, by its own clock. */
  #behindSinceMs: number | undefined;
  #isPaused = false;
  #pausedUntilMs = 0;
  #wakeAtMs = Number.POSITIVE_INFINITY;
  /** Periods in which the process was paused or behind with its input, by its own clock. */
  readonly #stalls: { readonly beganAtMs: number; readonly endedAtMs: number }[] = [];
  /** Data that has arrived at the sockets and the store during a pause, oldest first. */
  readonly #unread: (() => void)[] = [];
  /** Timers that became due during a pause. */
  readonly #overdue: (() => void)[] = [];
  /** Identifies the current recovery from a pause. */
  #catchUp = 0;

  constructor(world: Simulation, clock: SkewedClock) {
    this.world = world;
    this.clock = clock;
  }

  /** The time of the process's clock. */
  get nowMs(): number {
    return this.clock.reading(this.world.nowMs);
  }

  /** Runs a function after some milliseconds of the world, unless the process restarts before. */
  after(delayMs: number, run: () => void): void {
    const { incarnation } = this;
    this.world.after(delayMs, () => {
      if (this.incarnation !== incarnation || !this.isUp) return;
      if (this.#isPaused) this.#overdue.push(run);
      else run();
    });
  }

  /** Handles an input at once, or after the process has handled earlier input. */
  arrives(run: () => void): void {
    if (this.#isPaused || this.#unread.length > 0) this.#unread.push(run);
    else run();
  }

  /** Whether there is data that the process has not handled yet. */
  get isBehind(): boolean {
    return this.#unread.length > 0;
  }

  /** Pauses the process for a while. */
  pause(durationMs: number): void {
    const { incarnation } = this;
    const untilMs = Math.max(this.#pausedUntilMs, this.world.nowMs + durationMs);
    this.#isPaused = true;
    this.#pausedUntilMs = untilMs;
    this.#behindSinceMs ??= this.nowMs;
    this.world.at(untilMs, () => {
      if (this.incarnation === incarnation && this.isUp && this.#pausedUntilMs === untilMs) this.#goOn();
    });
  }

  /** Ends a pause. */
  release(): void {
    this.#pausedUntilMs = 0;
    if (!this.isUp) return;
    this.#isPaused = false;
    this.#takeAll();
    this.#ring();
  }

  /**
   * Finds the end of the last period of at least `unheardMs` in which the process was paused or behind with its input,
   * looking back to `sinceMs`. Returns undefined if there was none. Times are those of the process's clock.
   */
  awakeSinceMs(unheardMs: number, sinceMs: number): number | undefined {
    const isLong = (beganAtMs: number, endedAtMs: number) => endedAtMs - Math.max(beganAtMs, sinceMs) >= unheardMs;
    if (this.#behindSinceMs !== undefined && isLong(this.#behindSinceMs, this.nowMs)) return this.nowMs;
    return this.#stalls.findLast(({ beganAtMs, endedAtMs }) => isLong(beganAtMs, endedAtMs))?.endedAtMs;
  }

  /**
   * Whether a process handles all waiting data after a pause before its timers fire. The real shells do this, except
   * for a server with so many clients that some must reconnect first.
   */
  protected abstract readonly readsBeforeTimers: boolean;

  /** The time that a process needs after a pause to handle all waiting data. Its timers fire meanwhile. */
  protected abstract readonly catchUpMs: number;

  #goOn(): void {
    this.#isPaused = false;
    const { catchUpMs } = this;
    if (this.isBehind && catchUpMs > 0) {
      this.#catchUp += 1;
      this.#takeOneByOne(catchUpMs / this.#unread.length, this.#catchUp);
      this.#ring();
      return;
    }
    if (this.readsBeforeTimers) this.#takeAll();
    this.#ring();
    this.#takeAll();
  }

  #ring(): void {
    for (const run of this.#overdue.splice(0)) run();
  }

  #takeAll(): void {
    for (let run = this.#unread.shift(); run !== undefined; run = this.#unread.shift()) run();
    this.#haveCaughtUp();
  }

  #takeOneByOne(paceMs: number, catchUp: number): void {
    const { incarnation } = this;
    this.world.after(paceMs, () => {
      if (this.incarnation !== incarnation || !this.isUp || this.#isPaused || this.#catchUp !== catchUp) return;
      this.#unread.shift()?.();
      if (this.isBehind) this.#takeOneByOne(paceMs, catchUp);
      else this.#haveCaughtUp();
    });
  }

  #haveCaughtUp(): void {
    if (this.#behindSinceMs === undefined) return;
    this.#stalls.push({ beganAtMs: this.#behindSinceMs, endedAtMs: this.nowMs });
    this.#behindSinceMs = undefined;
  }

  /** Restarts the process, and cancels all its earlier events. */
  startIncarnation(): void {
    this.incarnation += 1;
    this.isUp = true;
    this.#isPaused = false;
    this.#pausedUntilMs = 0;
    this.#behindSinceMs = undefined;
    this.#unread.length = 0;
    this.#overdue.length = 0;
    this.#wakeAtMs = Number.POSITIVE_INFINITY;
  }

  /** The core's next deadline, by the process's clock. */
  protected abstract get nextDeadline(): number | undefined;

  /** Wakes the core. */
  protected abstract wake(): void;

  /** Sets the only timer. If the deadline moves to a later time, this is noticed when the timer fires. */
  protected arm(): void {
    const deadline = this.nextDeadline;
    if (deadline === undefined) return;
    const atMs = Math.max(this.world.nowMs, this.clock.instant(deadline));
    if (atMs >= this.#wakeAtMs) return;
    this.#wakeAtMs = atMs;
    this.after(atMs - this.world.nowMs, () => {
      if (this.#wakeAtMs !== atMs) return;
      this.#wakeAtMs = Number.POSITIVE_INFINITY;
      if ((this.nextDeadline ?? Number.POSITIVE_INFINITY) <= this.nowMs) this.wake();
      this.arm();
    });
  }
}
