import { baseOf, typeNamed } from "../../../model/measure.ts";
import type { Lifetime, Model, NamedType, Part, SequenceStep, Step } from "../../../model/model.ts";
import { cycleOf } from "../../../model/recursion.ts";
import { isVersioned } from "../../../plan/frame-parts.ts";

/** Writes the versions that have something as a condition on `version`: `version >= 2 && version < 4`. */
export class VersionConditions {
  readonly #model: Model;
  readonly #all: Lifetime;
  readonly #isVersioned: boolean;
  readonly #differing = new Map<Step, boolean>();
  /** The types that contain one another and are being compared. */
  #cycle: readonly NamedType[] = [];

  constructor(model: Model) {
    const numbers = model.versions.map(({ number }) => number);
    this.#model = model;
    this.#all = { since: Math.min(...numbers), removed: Math.max(...numbers) + 1 };
    this.#isVersioned = isVersioned(model);
  }

  /** Whether functions for messages need the version as an argument. */
  get isVersioned(): boolean {
    return this.#isVersioned;
  }

  /** The oldest version in use that has something, or the newest one if none has it. */
  firstOf({ since }: Lifetime): number {
    const numbers = this.#model.versions.map(({ number }) => number);
    return Math.min(Math.max(...numbers), ...numbers.filter((number) => number >= since));
  }

  /**
   * The condition under which a version of `owner` has something. Retired versions do not count. `always` and `never`
   * stand for conditions that need no code.
   */
  of({ since, removed = Infinity }: Lifetime, owner: Lifetime = this.#all): "always" | "never" | string {
    const first = Math.max(owner.since, this.#all.since);
    const end = Math.min(owner.removed ?? Infinity, this.#all.removed ?? Infinity);
    if (since >= end || removed <= first) return "never";
    const parts = [
      ...(since > first ? [`version >= ${since}`] : []),
      ...(removed < end ? [`version < ${removed}`] : []),
    ];
    return parts.length === 0 ? "always" : parts.join(" && ");
  }

  /** The older steps that versions in use have instead of the current one, oldest first. */
  earlierSteps({ since, earlier = [] }: Part | NamedType): readonly { before: number; step: Step }[] {
    const first = this.firstOf({ since });
    return earlier.flatMap(({ before, step }) => (step !== undefined && before > first ? [{ before, step }] : []));
  }

  /** An expression that chooses between those for the forms of a field or an alias. */
  byForm(owner: Part | NamedType, expressionOf: (step: Step) => string): string {
    const older = this.earlierSteps(owner).map(({ before, step }) => `version < ${before} ? ${expressionOf(step)} : `);
    return older.length === 0 ? expressionOf(owner.step) : `(${older.join("")}${expressionOf(owner.step)})`;
  }

  /** Whether the values of a step differ between versions. `owner` is the type that it belongs to. */
  differ(step: Step, owner?: Lifetime): boolean {
    if (this.#cycle.length > 0 && step.kind !== "named") return this.#compare(step, owner);
    if (step.kind === "named" && this.#cycle.some(({ name }) => name === step.name)) return false;
    const known = this.#differing.get(step);
    if (known !== undefined) return known;
    const differs = this.#compare(step, owner);
    this.#differing.set(step, differs);
    return differs;
  }

  #compare(step: Step, owner: Lifetime | undefined): boolean {
    if (step.kind === "named") {
      const around = this.#cycle;
      this.#cycle = cycleOf(step.name, this.#model.all);
      // Each type in a cycle contains all the others, so they all have the same result.
      const types = this.#cycle.length > 0 ? this.#cycle : [typeNamed(step.name, this.#model.all)];
      const differs = types.some((type) => this.earlierSteps(type).length > 0 || this.differ(type.step, type));
      this.#cycle = around;
      return differs;
    }
    const base = baseOf(step, this.#model.all);
    switch (base.kind) {
      case "number":
        return (base.names ?? []).some((name) => this.#comesOrGoes(name, owner));
      case "list":
        return this.differ(base.item) || (base.key !== undefined && this.differ(base.key));
      case "choice":
        return [...base.cases.map((one) => one.step), ...(base.otherwise === undefined ? [] : [base.otherwise])].some(
          (one) => this.#caseDiffers(one, owner),
        );
      case "sequence":
        return this.#partsDiffer(base, owner);
      case "optional":
      case "scope":
        return this.differ(base.step);
      case "held":
        return this.#isVersioned;
      default:
        return false;
    }
  }

  #caseDiffers(step: Step, owner: Lifetime | undefined): boolean {
    if (step.kind !== "sequence" || step.type === undefined) return this.differ(step);
    return this.#comesOrGoes(step.type, owner) || this.#partsDiffer(step, step.type);
  }

  #partsDiffer({ parts }: SequenceStep, owner: Lifetime | undefined): boolean {
    return parts.some(
      (part) => this.#comesOrGoes(part, owner) || this.earlierSteps(part).length > 0 || this.differ(part.step),
    );
  }

  #comesOrGoes(lifetime: Lifetime, owner: Lifetime | undefined): boolean {
    const condition = this.of(lifetime, owner);
    return condition !== "always" && condition !== "never";
  }
}
