import { refusePromise } from "../../../protocol/replicated/application-bytes.ts";
import { observePlatform, type PlatformObserver } from "../../../shared/shell/platform.ts";
import { setTraps } from "../../../shared/shell/traps.ts";
import { Obstacle } from "./obstacle.ts";

export type Convert = (value: unknown) => unknown;

/** Calls a conversion once. Like a handler, it gets a time on which all members agree, and must not use randomness. */
export class ConversionCall implements PlatformObserver {
  /** The result, or what the conversion has thrown. */
  readonly outcome: unknown;
  readonly hasThrown: boolean = false;
  /** The first clock that the conversion has read. */
  clock: string | undefined;
  #randomness: string | undefined;
  readonly #path: string;
  readonly #unixMs: number | undefined;

  /** Without `unixMs` the conversion gets the machine's time. Throws `Obstacle` if it uses randomness. */
  constructor(path: string, convert: Convert, value: unknown, unixMs: number | undefined) {
    this.#path = path;
    this.#unixMs = unixMs;
    const removeTraps = setTraps("all");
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
    if (this.#randomness !== undefined)
      throw new Obstacle(`${path} calls ${this.#randomness}, which only a migration may do`);
  }

  /** Throws `Obstacle` if the conversion has thrown. */
  result(): unknown {
    if (this.hasThrown) throw new Obstacle(`${this.#path} throws`, { cause: this.outcome });
    return this.outcome;
  }

  readsClock(what: string, realUnixMs: number): number {
    this.clock ??= what;
    return this.#unixMs ?? realUnixMs;
  }

  usesRandomness(what: string): void {
    this.#randomness ??= what;
  }
}
