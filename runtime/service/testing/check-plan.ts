import type { TestSnapshot } from "./test-member.ts";

/** An entry or a query, as far as the plan needs to know it. */
export interface PlannedStep {
  /** Whether it is an entry without records, as those of `advance` are. */
  readonly isTick: boolean;
  /** Whether it changes the version, the format or the limits of the service. */
  readonly changesRules: boolean;
}

/**
 * Says when the twin compares whole states and restarts from a snapshot, which takes time in proportion to the state. It
 * only counts steps and bytes, so every run of a test makes the same checks.
 */
export class CheckPlan {
  readonly #isService: boolean;
  #stateBytes = 0;
  #stepsSinceRestart = 0;
  #ticksInRow = 0;

  /** A service needs fewer restarts, because its twin gets new handlers after each entry. */
  constructor(isService: boolean) {
    this.#isService = isService;
  }

  /** Whether the steps since the last restart have paid for another one. */
  get isRestartDue(): boolean {
    return this.#stepsSinceRestart * BYTES_PER_STEP >= Math.max(this.#stateBytes, SMALL_STATE_BYTES);
  }

  /** Counts a step. Returns whether it must run on a twin that has just restarted, and get all checks at once. */
  isStrict({ isTick, changesRules }: PlannedStep): boolean {
    this.#stepsSinceRestart += 1;
    this.#ticksInRow = isTick ? this.#ticksInRow + 1 : 0;
    if (changesRules || !this.#isService) return true;
    return this.#stateBytes <= SMALL_STATE_BYTES && this.#ticksInRow <= STRICT_TICKS_MAX;
  }

  restarted({ chunks }: TestSnapshot): void {
    this.#stateBytes = chunks.reduce((sum, { length }) => sum + length, 0);
    this.#stepsSinceRestart = 0;
  }
}

/** The checks of such a snapshot take a few milliseconds. It holds some hundred short rows. */
const SMALL_STATE_BYTES = 16 * 1024;
/** The checks of so many bytes cost about as much as a step on both members. */
const BYTES_PER_STEP = 128;
/** A month of a timer that fires each minute would otherwise restart the twin 43,200 times. */
const STRICT_TICKS_MAX = 100;
