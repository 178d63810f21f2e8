import type { TestSnapshot } from "./test-member.ts";

/** An entry or a query, as far as the plan needs to know it. */
export interface PlannedStep {
  /** Steps of the same kind probably run the same code: they have the same types of records, commands or query. */
  readonly kind: string;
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
  /** The pairs of kinds that have followed each other in a large state. */
  readonly #successions = new Set<string>();
  #lastKind = "";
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
  isStrict({ kind, isTick, changesRules }: PlannedStep): boolean {
    const succession = `${this.#lastKind}\n${kind}`;
    const isSmall = this.#stateBytes <= SMALL_STATE_BYTES;
    this.#lastKind = kind;
    this.#stepsSinceRestart += 1;
    this.#ticksInRow = isTick ? this.#ticksInRow + 1 : 0;
    if (changesRules) return true;
    if (this.#isService) return isSmall && this.#ticksInRow <= STRICT_TICKS_MAX;
    if (isSmall) return true;
    // A forgotten field shows only if a restart comes between the call that writes it and the one that reads it.
    if (this.#successions.has(succession)) return false;
    this.#successions.add(succession);
    return true;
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
