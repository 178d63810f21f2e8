import { acceptedValues } from "../../../model/accepted-values.ts";
import { typeNamed } from "../../../model/measure.ts";
import type { NamedType, Step, VersionModel } from "../../../model/model.ts";
import { cycleOf } from "../../../model/recursion.ts";
import { stepsIn } from "../../../model/steps-in.ts";

/**
 * Limits the depth of the arbitraries of recursive types. Their functions have a parameter `$levels`: how many more
 * values with a `depth` can be nested. Lists stay empty, fields absent and cases unused if they would need more.
 */
export class Levels {
  readonly #all: VersionModel;
  readonly #cycle: readonly NamedType[];
  /** The fewest levels inside each type. */
  readonly #inside = new Map<string, number>();

  /** For the function of a type. Messages are never recursive. */
  constructor(all: VersionModel, type = "") {
    this.#all = all;
    this.#cycle = cycleOf(type, all);
    for (const _ of this.#cycle) for (const { name, step } of this.#cycle) this.#inside.set(name, this.#needed(step));
  }

  /** The parameter of a type's function, if it has one. */
  parameter(type: string): readonly string[] {
    const inside = this.#inside.get(type);
    if (inside === undefined) return [];
    const depths = this.#cycle.map(({ depth = Number.POSITIVE_INFINITY }) => depth - 1);
    return [`$levels = ${Math.max(inside, Math.min(levelsMax, ...depths))}`];
  }

  /** The argument in a call of a type's function. Calls from outside its cycle use the default. */
  argument(type: string): readonly string[] {
    if (!this.#inside.has(type)) return [];
    return [typeNamed(type, this.#all).depth === undefined ? "$levels" : "$levels - 1"];
  }

  /** The condition that enough levels are left for a step; `undefined` if there always are. */
  condition(step: Step): string | undefined {
    const needed = this.#cycle.length === 0 ? 0 : this.#needed(step);
    return needed === 0 ? undefined : `$levels >= ${needed}`;
  }

  /** `expression` if enough levels are left for a step, else `otherwise`. */
  guarded(step: Step, expression: string, otherwise: string): string {
    const condition = this.condition(step);
    return condition === undefined ? expression : `(${condition} ? ${expression} : ${otherwise})`;
  }

  #needed(step: Step): number {
    const inner = () => stepsIn(step).map((one) => this.#needed(one));
    if ("extent" in step && step.extent.kind === "prefix" && step.extent.null !== undefined) return 0;
    switch (step.kind) {
      case "named": {
        const type = this.#cycle.find(({ name }) => name === step.name);
        if (type === undefined) return 0;
        return (type.depth === undefined ? 0 : 1) + (this.#inside.get(type.name) ?? Number.POSITIVE_INFINITY);
      }
      case "optional":
        return 0;
      case "list":
        return acceptedValues(step, this.#all, () => undefined).extent?.min === 0n ? 0 : Math.max(...inner());
      case "sequence":
        // An older version may require what is optional today.
        return Math.max(
          0,
          ...inner(),
          ...step.parts.flatMap(({ earlier = [] }) => earlier.map((form) => (form.step ? this.#needed(form.step) : 0))),
        );
      case "choice":
        return Math.min(...inner());
      default:
        return Math.max(0, ...inner());
    }
  }
}

/** Values grow exponentially with their levels. */
const levelsMax = 3;
