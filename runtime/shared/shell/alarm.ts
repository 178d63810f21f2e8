import { inNextTurn, type Turn } from "./next-turn.ts";

/**
 * Called when a deadline is due. `asOf`: the time against which to check deadlines. It may be slightly earlier than the
 * `now` of steps that ran since. `lateMs`: how long the process was stalled and could not call this.
 */
export type Ring = (asOf: number, lateMs: number) => void;

/**
 * The single timer of a shell. The core says when its next deadline is due, and the alarm rings then. It may ring
 * earlier if the core has moved the deadline later, because setting a timer again with each message would cost more.
 *
 * Node runs timers before it reads sockets. After a pause (a long computation, a breakpoint, a paused machine) the
 * answer that a deadline waits for has often arrived but was not read. So the alarm notes the time, lets sockets be
 * read for one turn of the event loop, and only then rings. Everything that had arrived by `asOf` was read by then. If
 * the alarm rings late and `received` shows that more data keeps arriving, it waits for the first turn without new
 * data, but at most for as long as it was late.
 *
 * A timer is reused if the next delay is the same. Otherwise ten thousand connections with a keep-alive every half a
 * minute would each leave an object behind every time, old enough to need a full garbage collection.
 *
 * Units: instants are monotonic milliseconds of `performance.now()`.
 */
export class Alarm {
  readonly #ring: Ring;
  readonly #received: () => number;
  #timer: Timer | undefined;
  #delayMs = 0;
  /** The instant for which the timer is set. */
  #at = Infinity;
  /** The instant that was requested while sockets are being read. */
  #next = Infinity;
  #reading: Turn | undefined;
  #asOf = 0;
  #lateMs = 0;
  #receivedBefore = 0;

  /** `received` counts the data from peers. You can leave it out if one turn of the event loop reads all of it. */
  constructor(ring: Ring, received: () => number = () => 0) {
    this.#ring = ring;
    this.#received = received;
  }

  /** Ensures that the alarm rings at `at`. `undefined` changes nothing. */
  set(at: number | undefined): void {
    if (at === undefined) return;
    if (this.#reading !== undefined) {
      this.#next = Math.min(this.#next, at);
      return;
    }
    if (at >= this.#at) return;
    this.#at = at;
    const delayMs = Math.min(DELAY_MAX_MS, Math.max(0, Math.ceil(at - performance.now()) + EARLY_MS));
    if (delayMs === this.#delayMs && this.#timer?.refresh !== undefined) {
      this.#timer.refresh();
      return;
    }
    clearTimeout(this.#timer);
    this.#delayMs = delayMs;
    this.#timer = setTimeout(this.#isDue, delayMs);
  }

  /** Stops the alarm. */
  clear(): void {
    clearTimeout(this.#timer);
    if (this.#reading !== undefined) this.#reading.run = undefined;
    this.#timer = undefined;
    this.#reading = undefined;
    this.#at = Infinity;
    this.#next = Infinity;
  }

  readonly #isDue = (): void => {
    this.#asOf = performance.now();
    this.#lateMs = Math.max(0, this.#asOf - this.#at);
    this.#letSocketsBeRead();
  };

  #letSocketsBeRead(): void {
    // If a test has faked the timers, this uses the fake `setImmediate`, so that advancing the fake time rings the
    // alarm.
    this.#reading = inNextTurn(this.#haveRead, globalThis.setImmediate);
    this.#receivedBefore = this.#received();
  }

  readonly #haveRead = (): void => {
    const isMoreComing = this.#received() !== this.#receivedBefore;
    if (isMoreComing && performance.now() - this.#asOf < Math.min(this.#lateMs, CATCH_UP_MAX_MS)) {
      this.#letSocketsBeRead();
      return;
    }
    const next = this.#next;
    this.#reading = undefined;
    this.#at = Infinity;
    this.#next = Infinity;
    this.#ring(this.#asOf, this.#lateMs);
    if (next !== Infinity) this.set(next);
  };
}

/**
 * Calls `giveUp` after `delayMs`. If the process was stalled at the end of that time, this waits once more for as long
 * as the pause lasted, because peers could not be heard then. Returns a function that stops the wait.
 */
export function afterAwake(delayMs: number, giveUp: () => void, received: () => number): () => void {
  let hasWaitedMore = false;
  const alarm = new Alarm((asOf, lateMs) => {
    if (hasWaitedMore) giveUp();
    else alarm.set(asOf + lateMs);
    hasWaitedMore = true;
  }, received);
  alarm.set(performance.now() + delayMs);
  return () => alarm.clear();
}

/** Timers of browsers are numbers, which cannot be reused. */
type Timer = ReturnType<typeof setTimeout> & { readonly refresh?: () => void };

/**
 * Node counts whole milliseconds, so a timer can come up to one millisecond early. The alarm would then ring for
 * nothing and need another timer.
 */
const EARLY_MS = 1;
/** The longest delay that `setTimeout` accepts. */
const DELAY_MAX_MS = 2 ** 31 - 1;
/** How long a late alarm waits for peers that keep sending. Everything that arrived during a pause is read by then. */
const CATCH_UP_MAX_MS = 5_000;
