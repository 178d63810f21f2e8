import { hasBuilds } from "../../../protocol/replicated/format-features.ts";
import type { LogClock, LogState } from "../../../protocol/replicated/migrator.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";
import { callAsPure } from "../old-formats/pure-conversions.ts";
import { ConversionCall, type Convert } from "./conversion-call.ts";
import { Obstacle } from "./obstacle.ts";
import type { ConversionSite } from "./plan.ts";

export type Way = "up" | "down";

/** Returns a new copy of the argument, because a conversion may change it. */
type ConversionInput = () => unknown;
type Pair = { readonly up?: Convert; readonly down?: Convert | null; readonly rounds?: boolean };

/** The functions that a service's author has written for its conversions. */
export class ConversionFunctions {
  /** The functions by conversion and direction. They throw only `Obstacle`. */
  readonly handlers: Record<string, { readonly [Name in Way]?: (input: ConversionInput) => unknown }> = {};
  /** Returns the service's runner, unless a handler is running, whose call the conversion is a part of. */
  runner: (() => { convert(name: string, way: Way, input: ConversionInput): unknown } | undefined) | undefined;
  /** The log that the service follows, once it has one. */
  log: { readonly state: LogState; readonly clock: LogClock } | undefined;
  readonly #pairs: Readonly<Record<string, Pair | undefined>>;

  /** Throws `InvalidArgumentError` unless there is exactly one `up` for each conversion, and a `down` where one is needed. */
  constructor(sites: readonly ConversionSite[], given: object) {
    const names = new Set(sites.map(({ via }) => via));
    const unknown = Object.keys(given).find((name) => !names.has(name));
    if (unknown !== undefined)
      throw new InvalidArgumentError(
        `conversions.${unknown} is not in the generated code: generate again if you have added it, or delete it if oldest has reached its release`,
      );
    this.#pairs = given as Record<string, Pair>;
    for (const name of names) {
      const path = `conversions.${name}`;
      const pair = this.#pairs[name];
      checkPair(path, pair);
      const { up, down } = pair;
      if (down === undefined && sites.some((site) => site.via === name && removesSource(site)))
        throw new InvalidArgumentError(
          `the handler ${path}.down is missing. Old clients and a rollback need it, and it shows the values that up rounds. If the old value cannot be computed, write down: null`,
        );
      this.handlers[name] = {
        up: this.#handlerOf(`${path}.up`, up.bind(pair)),
        ...(down && { down: this.#handlerOf(`${path}.down`, down.bind(pair)) }),
      };
    }
  }

  has(name: string, way: Way): boolean {
    return this.handlers[name]?.[way] !== undefined;
  }

  sourceOfUp(name: string): string {
    return String(this.#pairs[name]?.up);
  }

  /** Whether the author has said that `up` may lose a part of a value. */
  rounds(name: string): boolean {
    return this.#pairs[name]?.rounds === true;
  }

  /** Throws `Obstacle` if the function is missing or throws. */
  call(name: string, way: Way, input: ConversionInput): unknown {
    const run = this.handlers[name]?.[way];
    if (run === undefined) throw new Obstacle(`conversions.${name} has no ${way}`);
    const runner = this.runner?.();
    return runner === undefined ? run(input) : runner.convert(name, way, input);
  }

  takeFunctionsOf(other: ConversionFunctions): void {
    other.log = this.log;
    Object.assign(this.handlers, other.handlers);
  }

  #handlerOf(path: string, convert: Convert): (input: ConversionInput) => unknown {
    return (input) => {
      const { log } = this;
      if (log !== undefined && !hasBuilds(log.state.format)) return callAsPure(path, convert, input).result();
      return new ConversionCall(path, convert, input(), log?.clock()).result();
    };
  }
}

function removesSource({ replaced, to }: ConversionSite): boolean {
  return replaced.some((field) => !to.includes(field));
}

function checkPair(path: string, pair: Pair | undefined): asserts pair is Pair & { readonly up: Convert } {
  if (pair?.up === undefined) throw new InvalidArgumentError(`the handler ${path}.up is missing`);
  checkKeys(pair, ["up", "down", "rounds"], path);
  for (const [key, value] of Object.entries(pair)) {
    const type = key === "rounds" ? "boolean" : "function";
    const isAbsent = value === undefined || (value === null && key === "down");
    if (!isAbsent && typeof value !== type)
      throw new InvalidArgumentError(`${path}.${key} is ${describe(value)}, it must be a ${type}`);
  }
}
