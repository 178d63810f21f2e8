/**
 * A sequence of actions with waits between them, such as an upgrade. It reads like an asynchronous function, with `yield*`
 * for each wait. Unlike a promise it runs only within a step of its core, so the same events always give the same effects.
 */
export type Procedure<Result = void> = Generator<Wait, Result, void>;

export type Outcome<Result = unknown> = { readonly value: Result } | { readonly error: unknown };

interface Wait {
  isOver(): boolean;
  /** The instant at which the wait ends in any case. */
  readonly endsAt: number;
}

/** A result that comes later. `yield* pending` waits for it, and throws its error. */
export class Pending<Result = unknown> implements Wait {
  readonly endsAt: number = Number.POSITIVE_INFINITY;
  outcome: Outcome<Result> | undefined;

  isOver(): boolean {
    return this.outcome !== undefined;
  }

  *[Symbol.iterator](): Procedure<Result> {
    while (this.outcome === undefined) yield this;
    if ("error" in this.outcome) throw this.outcome.error;
    return this.outcome.value;
  }
}

/** Waits for a condition, and at most until `endsAt`. Returns whether the condition holds. */
export function* until(isOver: () => boolean, endsAt: number = Number.POSITIVE_INFINITY): Procedure<boolean> {
  if (!isOver()) yield { isOver, endsAt };
  return isOver();
}

/** Waits for a result. Returns `undefined` after an error, and at `endsAt`. */
export function* valueBy<Result>(pending: Pending<Result>, endsAt: number): Procedure<Result | undefined> {
  yield* until(() => pending.isOver(), endsAt);
  return pending.outcome !== undefined && "value" in pending.outcome ? pending.outcome.value : undefined;
}

export function* outcomeOf<Result>(procedure: Procedure<Result> | Pending<Result>): Procedure<Outcome<Result>> {
  try {
    return { value: yield* procedure };
  } catch (error) {
    return { error };
  }
}

/** The waiting procedures of a core. There are only a few, so each step polls all of them. */
export class Procedures {
  readonly #waiting: Waiting[] = [];

  get nextDeadline(): number {
    let first = Number.POSITIVE_INFINITY;
    for (const { wait } of this.#waiting) if (wait.endsAt < first) first = wait.endsAt;
    return first;
  }

  /**
   * Runs a procedure up to its first wait. The procedure must handle its own errors, because an unhandled error ends the
   * step.
   */
  run(procedure: Procedure): void {
    const next = procedure.next();
    if (next.done !== true) this.#waiting.push({ procedure, wait: next.value });
  }

  /** Like `run`, for a procedure that may fail. */
  start<Result>(procedure: Procedure<Result>): Pending<Result> {
    const pending = new Pending<Result>();
    this.run(settling(pending, procedure));
    return pending;
  }

  /** Continues the oldest procedure whose wait is over, or ends by `dueAt`. Returns false if there is none. */
  resumeOne(dueAt: number): boolean {
    const waiting = this.#waiting;
    for (let position = 0; position < waiting.length; position++) {
      const { procedure, wait } = waiting[position] as Waiting;
      if (wait.endsAt > dueAt && !wait.isOver()) continue;
      if (position === waiting.length - 1) waiting.pop();
      else waiting.splice(position, 1);
      this.run(procedure);
      return true;
    }
    return false;
  }
}

interface Waiting {
  readonly procedure: Procedure;
  readonly wait: Wait;
}

function* settling<Result>(pending: Pending<Result>, procedure: Procedure<Result>): Procedure {
  pending.outcome = yield* outcomeOf(procedure);
}
