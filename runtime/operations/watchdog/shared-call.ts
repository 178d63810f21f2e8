/** What the watching thread must know about a call. It holds only numbers and flags, because it is written for each call. */
export interface WatchedCall {
  /** The number of the server within its process. */
  readonly member: number;
  /** The handler's position in `MemberFacts.handlers`. */
  readonly handler: number;
  /** The call's entry of the log, its id, and the entry's epoch. Each is 0 if there is none. */
  readonly index: number;
  readonly id: number;
  readonly epoch: number;
  readonly isDryRun: boolean;
  readonly isReplaying: boolean;
  readonly isInterruptible: boolean;
  /** Whether the call is the handler or a rule of a query. */
  readonly isInQuery: boolean;
}

/**
 * The running call, in memory that the main thread shares with the watching one. One cell has the call's number, and both
 * threads change it by compare-and-swap. So either the call ends untouched, or it learns what the watching thread has done.
 */
export class SharedCall {
  readonly memory: SharedArrayBuffer;
  readonly #facts: Float64Array;
  readonly #cells: Int32Array;
  #number = 0;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(8 * FACT_COUNT + 4 * CELL_COUNT)) {
    this.memory = memory;
    this.#facts = new Float64Array(memory, 0, FACT_COUNT);
    this.#cells = new Int32Array(memory, 8 * FACT_COUNT);
  }

  // ---------------------------------------------------------------- for the main thread

  /** For how long the watching thread has been able to run. This coarse clock costs nothing to read. */
  get awakeMs(): number {
    return this.#facts[AWAKE_MS] as number;
  }

  begin(call: WatchedCall): void {
    const facts = this.#facts;
    facts[MEMBER] = call.member;
    facts[HANDLER] = call.handler;
    facts[INDEX] = call.index;
    facts[ID] = call.id;
    facts[EPOCH] = call.epoch;
    facts[IS_DRY_RUN] = call.isDryRun ? 1 : 0;
    facts[IS_REPLAYING] = call.isReplaying ? 1 : 0;
    facts[IS_INTERRUPTIBLE] = call.isInterruptible ? 1 : 0;
    facts[IS_IN_QUERY] = call.isInQuery ? 1 : 0;
    this.#number = (this.#number % NUMBER_MAX) + 1;
    Atomics.store(this.#cells, CALL, this.#number);
  }

  /** Returns whether the watching thread has acted on the call. Never returns if the call is doomed. */
  end(): boolean {
    const cells = this.#cells;
    if (Atomics.compareExchange(cells, CALL, this.#number, 0) === this.#number) return false;
    // The interruption or the kill is on its way, and must hit nothing but this call.
    while (Atomics.compareExchange(cells, CALL, -this.#number, 0) === DOOMED);
    // The watching thread may still be storing evidence against this call, which the caller can only withdraw once it
    // is complete.
    Atomics.wait(cells, IS_HELD, 1);
    return true;
  }

  endInterrupted(): void {
    Atomics.store(this.#cells, CALL, 0);
  }

  // ---------------------------------------------------------------- for the watching thread

  addAwakeTime(passedMs: number): void {
    this.#facts[AWAKE_MS] = this.awakeMs + passedMs;
  }

  /** The number of the running call; 0 if there is none, or if it is doomed. */
  get running(): number {
    const cell = Atomics.load(this.#cells, CALL);
    return cell === DOOMED ? 0 : Math.abs(cell);
  }

  /** The result describes a call only if `running` is the same before and after. */
  read(): WatchedCall {
    const fact = (position: number) => this.#facts[position] as number;
    return {
      member: fact(MEMBER),
      handler: fact(HANDLER),
      index: fact(INDEX),
      id: fact(ID),
      epoch: fact(EPOCH),
      isDryRun: fact(IS_DRY_RUN) === 1,
      isReplaying: fact(IS_REPLAYING) === 1,
      isInterruptible: fact(IS_INTERRUPTIBLE) === 1,
      isInQuery: fact(IS_IN_QUERY) === 1,
    };
  }

  /** Runs `act` unless the call is over. The handler goes on meanwhile, but the call's end waits. */
  hold(number: number, act: () => void): void {
    const cells = this.#cells;
    Atomics.store(cells, IS_HELD, 1);
    try {
      if (Math.abs(Atomics.compareExchange(cells, CALL, number, -number)) === number) act();
    } finally {
      Atomics.store(cells, IS_HELD, 0);
      Atomics.notify(cells, IS_HELD);
    }
  }

  /** Makes sure that the call never returns a result. Returns false if it is over. */
  doom(number: number): boolean {
    return [number, -number].some((cell) => Atomics.compareExchange(this.#cells, CALL, cell, DOOMED) === cell);
  }
}

/** The positions of the facts. */
const [AWAKE_MS, MEMBER, HANDLER, INDEX, ID, EPOCH] = [0, 1, 2, 3, 4, 5];
const [IS_DRY_RUN, IS_REPLAYING, IS_INTERRUPTIBLE, IS_IN_QUERY] = [6, 7, 8, 9];
const FACT_COUNT = 10;

/** This cell has 0 between calls, then the call's number, its negative once the call was held, or `DOOMED`. */
const CALL = 0;
const IS_HELD = 1;
const CELL_COUNT = 2;

const NUMBER_MAX = 2 ** 30;
const DOOMED = NUMBER_MAX + 1;
