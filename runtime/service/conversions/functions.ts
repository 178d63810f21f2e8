import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys, describe } from "../../shell/check-options.ts";
import { observePlatform, type PlatformObserver } from "../../shell/platform.ts";
import { Obstacle } from "./conversion-error.ts";
import type { ConversionPlan } from "./plan.ts";

export type Way = "up" | "down";

type Pair = { readonly [Name in Way]?: (value: unknown) => unknown } & { readonly rounds?: boolean };

/** The functions that a service's author has written for its conversions. */
export class ConversionFunctions {
  readonly #pairs: Readonly<Record<string, Pair | undefined>>;

  /** Throws `InvalidArgumentError` unless there is exactly one `up` for each conversion. */
  constructor(sites: ConversionPlan["converted"], given: object) {
    const names = new Set(sites.map(({ via }) => via));
    const unknown = Object.keys(given).find((name) => !names.has(name));
    if (unknown !== undefined)
      throw new InvalidArgumentError(
        `conversions.${unknown} is not in the generated code: generate again if you have added it, or delete it if oldest has reached its release`,
      );
    this.#pairs = given as Record<string, Pair>;
    for (const name of names) checkPair(`conversions.${name}`, this.#pairs[name]);
  }

  has(name: string, way: Way): boolean {
    return this.#pairs[name]?.[way] !== undefined;
  }

  /** Whether the author has said that `up` may lose a part of a value. */
  rounds(name: string): boolean {
    return this.#pairs[name]?.rounds === true;
  }

  /** Throws `Obstacle` if the function is missing or throws. */
  call(name: string, way: Way, value: unknown): unknown {
    const pair = this.#pairs[name];
    if (pair?.[way] === undefined) throw new Obstacle(`conversions.${name} has no ${way}`);
    const purity = new Purity();
    const outer = observePlatform(purity);
    try {
      const result = pair[way](value);
      if (purity.used === undefined) return result;
    } catch (cause) {
      if (purity.used === undefined) throw new Obstacle(`conversions.${name}.${way} throws`, { cause });
    } finally {
      observePlatform(outer);
    }
    throw new Obstacle(`conversions.${name}.${way} calls ${purity.used}, which only a migration may do`);
  }
}

/** A row is converted at each read until it is rewritten, so not even the time of a log entry would give it one value. */
class Purity implements PlatformObserver {
  used: string | undefined;

  readsClock(what: string, realUnixMs: number): number {
    this.used ??= what;
    return realUnixMs;
  }

  usesRandomness(what: string): void {
    this.used ??= what;
  }
}

function checkPair(path: string, pair: Pair | undefined): void {
  if (pair?.up === undefined) throw new InvalidArgumentError(`the handler ${path}.up is missing`);
  checkKeys(pair, ["up", "down", "rounds"], path);
  for (const [key, value] of Object.entries(pair)) {
    const type = key === "rounds" ? "boolean" : "function";
    if (value !== undefined && typeof value !== type)
      throw new InvalidArgumentError(`${path}.${key} is ${describe(value)}, it must be a ${type}`);
  }
}
