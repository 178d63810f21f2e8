import { isDeepStrictEqual } from "node:util";
import { refusePromise } from "../../protocol/replicated/application-bytes.ts";
import { observePlatform, type PlatformObserver } from "../../shell/platform.ts";
import { setTraps } from "../../shell/traps.ts";
import { Obstacle } from "./obstacle.ts";

/** Takes a function that makes the argument, because a conversion may change its argument and may run twice. */
export type PureConvert = (input: () => unknown) => unknown;

/**
 * Makes a conversion fail with `Obstacle` unless its result depends on its argument alone. A row is converted at each read
 * until it is rewritten, so not even the time of a log entry would give it one value.
 *
 * Libraries for dates read the clock even if they do not need it. So a conversion gets a fixed time, and if it has read that,
 * it runs again with another one and must give the same result.
 */
export function pure(path: string, convert: (value: unknown) => unknown): PureConvert {
  return (input) => {
    const first = new Run(EARLY_UNIX_MS, convert, input());
    const second = first.clock === undefined ? first : new Run(LATE_UNIX_MS, convert, input());
    const randomness = first.randomness ?? second.randomness;
    if (randomness !== undefined) throw new Obstacle(`${path} calls ${randomness}, which only a migration may do`);
    if (first.hasThrown && second.hasThrown) throw new Obstacle(`${path} throws`, { cause: first.outcome });
    if (first === second || isDeepStrictEqual(first.outcome, second.outcome)) return first.outcome;
    throw new Obstacle(`${path} calls ${first.clock} and depends on its result, which only a migration may do`);
  };
}

/** One call of a conversion. */
class Run implements PlatformObserver {
  /** The result, or what was thrown. */
  readonly outcome: unknown;
  readonly hasThrown: boolean = false;
  /** The first function of each sort that it has called. */
  clock: string | undefined;
  randomness: string | undefined;
  readonly #unixMs: number;

  constructor(unixMs: number, convert: (value: unknown) => unknown, value: unknown) {
    this.#unixMs = unixMs;
    const removeTraps = setTraps("functions");
    const outer = observePlatform(this);
    try {
      this.outcome = convert(value);
      refusePromise(this.outcome, "a conversion");
    } catch (error) {
      this.outcome = error;
      this.hasThrown = true;
    } finally {
      observePlatform(outer);
      removeTraps?.();
    }
  }

  readsClock(what: string): number {
    this.clock ??= what;
    return this.#unixMs;
  }

  usesRandomness(what: string): void {
    this.randomness ??= what;
  }
}

/** These differ in every field, the weekday and the season, and most stored times lie between them. Logs depend on them. */
const EARLY_UNIX_MS = Date.UTC(1971, 1, 3, 4, 5, 6, 7);
const LATE_UNIX_MS = Date.UTC(2199, 7, 19, 17, 38, 49, 876);
