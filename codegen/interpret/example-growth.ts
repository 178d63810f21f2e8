import { typeNamed } from "../model/measure.ts";
import type { NamedStep, NamedType, Step, VersionModel } from "../model/model.ts";
import { cycleOf, namesIn } from "../model/recursion.ts";

/**
 * Controls how deep the example of a recursive type nests. It nests in one place until it is deep enough, and nowhere
 * else.
 */
export class ExampleGrowth {
  readonly #version: VersionModel;
  readonly #goal: { readonly type: string; readonly depth: number } | undefined;
  readonly #open: NamedType[] = [];
  #isGrown = false;
  /** Whether a value has reached the goal. */
  isAtGoal = false;

  /** Without a goal, an example nests one value inside another. */
  constructor(version: VersionModel, goal?: { readonly type: string; readonly depth: number }) {
    this.#version = version;
    this.#goal = goal;
  }

  /** Makes a value of a named type; `undefined` if it would be too deep. */
  within<Result>({ name }: NamedStep, make: () => Result | undefined): Result | undefined {
    const type = typeNamed(name, this.#version);
    if (cycleOf(name, this.#version).length === 0) return make();
    const level = this.#open.filter((one) => one === type).length + 1;
    const goal = this.#goal?.type === name ? this.#goal.depth : undefined;
    if (level > (goal ?? type.depth ?? Number.POSITIVE_INFINITY)) return undefined;
    this.#isGrown ||= this.#hasGoal(name) ? level === goal : level === 2;
    this.isAtGoal ||= level === goal;
    this.#open.push(type);
    const value = make();
    this.#open.pop();
    this.#isGrown &&= this.#open.length > 0;
    return value;
  }

  /** Whether a step should stay empty or absent. */
  avoids(step: Step): boolean {
    return this.#isGrown && this.#leadsBack(step);
  }

  /** Whether the example should nest further through this step, instead of using the schema's own example. */
  seeks(step: Step): boolean {
    return !this.#isGrown && this.#leadsBack(step) && this.#hasGoal(this.#open.at(-1)?.name ?? "");
  }

  /** Whether a type is mutually recursive with the type of the goal. */
  #hasGoal(name: string): boolean {
    return cycleOf(name, this.#version).some((type) => type.name === this.#goal?.type);
  }

  #leadsBack(step: Step): boolean {
    const innermost = this.#open.at(-1);
    const cycle = innermost === undefined ? [] : cycleOf(innermost.name, this.#version);
    return cycle.length > 0 && namesIn(step).some((name) => cycle.some((type) => type.name === name));
  }
}
