import { typeNamed } from "../model/measure.ts";
import type { NamedStep, NamedType, Step, VersionModel } from "../model/model.ts";
import { cycleOf, namesIn, reachable } from "../model/recursion.ts";
import { stepsIn } from "../model/steps-in.ts";

export interface GrowthGoal {
  readonly type: string;
  readonly depth: number;
  /**
   * Makes up the key of a map. With it, no example of the schema is used for a value that can contain the type, because
   * such an example has a depth of its own.
   */
  readonly keyOf?: ((key: Step) => string | undefined) | undefined;
  /** Fields through which the example does not nest, so that it takes another way. */
  readonly closed?: readonly Step[];
}

/**
 * Controls how deep the example of a recursive type nests. It nests in one place until it is deep enough, and nowhere
 * else.
 */
export class ExampleGrowth {
  readonly #version: VersionModel;
  readonly #goal: GrowthGoal | undefined;
  /** The goal's type and those that contain it, if their examples are replaced. */
  readonly #replaced: ReadonlySet<string>;
  /** The steps of the closed fields, and those inside them. */
  readonly #closed: ReadonlySet<Step>;
  readonly #open: NamedType[] = [];
  #isGrown = false;
  /** Whether a value has reached the goal. */
  isAtGoal = false;

  /** Without a goal, an example nests one value inside another. */
  constructor(version: VersionModel, goal?: GrowthGoal) {
    this.#version = version;
    this.#goal = goal;
    this.#replaced = new Set(goal?.keyOf === undefined ? [] : typesAround(goal.type, version));
    this.#closed = new Set(goal?.closed?.flatMap(withInnerSteps));
  }

  /** Makes a value of a named type; `undefined` if it would be too deep. */
  within<Result>(step: NamedStep, make: () => Result | undefined): Result | undefined {
    if (this.#isGrown || !this.#closed.has(step)) return this.#nest(step, make);
    // A closed field that is required gets the flattest value.
    this.#isGrown = true;
    const value = this.#nest(step, make);
    this.#isGrown = false;
    return value;
  }

  #nest<Result>({ name }: NamedStep, make: () => Result | undefined): Result | undefined {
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
    return (this.#isGrown || this.#isClosed(step)) && this.#leadsBack(step);
  }

  /** Whether the example should nest further through this step, instead of using the schema's own example. */
  seeks(step: Step): boolean {
    if (this.#isGrown || this.#isClosed(step)) return false;
    return this.replaces(step) || (this.#leadsBack(step) && this.#hasGoal(this.#open.at(-1)?.name ?? ""));
  }

  /** Whether the schema's example of a step is left out, also after the goal is reached. */
  replaces(step: Step): boolean {
    return this.#replaced.size > 0 && namesIn(step).some((name) => this.#replaced.has(name));
  }

  /** A key for a map whose example is left out. */
  keyOf(key: Step): string | undefined {
    return this.#goal?.keyOf?.(key);
  }

  /** Whether a type is mutually recursive with the type of the goal. */
  #hasGoal(name: string): boolean {
    return cycleOf(name, this.#version).some((type) => type.name === this.#goal?.type);
  }

  #isClosed(step: Step): boolean {
    if (this.#closed.size === 0 || step.kind !== "sequence") return this.#closed.has(step);
    return step.parts.every((part) => this.#closed.has(part.step) || !this.#leadsBack(part.step));
  }

  #leadsBack(step: Step): boolean {
    const innermost = this.#open.at(-1);
    const cycle = innermost === undefined ? [] : cycleOf(innermost.name, this.#version);
    return cycle.length > 0 && namesIn(step).some((name) => cycle.some((type) => type.name === name));
  }
}

function withInnerSteps(step: Step): readonly Step[] {
  return [step, ...stepsIn(step).flatMap(withInnerSteps)];
}

function typesAround(inner: string, { types }: VersionModel): readonly string[] {
  const references = new Map(types.map(({ name, step }) => [name, namesIn(step)]));
  return [...references.keys()].filter((name) => reachable(name, references).has(inner));
}
