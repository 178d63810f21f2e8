import { canEndEarly } from "../model/early-ends.ts";
import { baseOf, fieldsOf, typeNamed } from "../model/measure.ts";
import type { Decider, NamedType, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { cycleOf } from "../model/recursion.ts";
import { stepSearch } from "../model/step-search.ts";
import { stepsIn } from "../model/steps-in.ts";
import { referencesOf } from "./references.ts";

/**
 * The earlier fields that the program supplies instead of the encoder computing them, by name. Later values are checked
 * against them.
 */
export type GivenFields = ReadonlyMap<string, Step>;

/** The extra parameters of the function that writes a list, struct, union or case, in order. */
export interface Inherited {
  readonly fields: GivenFields;
  /** The types with a `depth`. For each, a parameter counts how many values of that type enclose this one. */
  readonly depths: readonly string[];
}

export const nothingInherited: Inherited = { fields: new Map(), depths: [] };

/**
 * The name of the flag that says whether more bytes follow a value. Values that can end early need the flag, and encoders
 * pass it like an earlier field. The name cannot collide with a field's name.
 */
export const bytesFollow = "BytesFollow";

/** The extra parameters of the function for `step`. `given` has the fields that the caller can pass. */
export function inheritedBy(step: Step, version: VersionModel, given: GivenFields): Inherited {
  const { fields, depths } = inheritedByAll(innerSteps(step, version), version, given);
  return { fields: canEndEarly(step, version) ? new Map([...fields, [bytesFollow, flagStep]]) : fields, depths };
}

const flagStep: Step = { kind: "number", bits: 8, coding: "fixed", isSigned: false, order: "big", value: "boolean" };

/**
 * The steps that a value's function handles. For a list these are only its elements, because the caller checks the
 * count.
 */
export function innerSteps(step: Step, version: VersionModel): readonly Step[] {
  const base = baseOf(step, version);
  return base.kind === "list" ? stepsIn(base) : [base];
}

/** The extra parameters of a function that handles all of `steps`. */
export function inheritedByAll(steps: readonly Step[], version: VersionModel, given: GivenFields): Inherited {
  const used = new Set(steps.flatMap((one) => [...referencesOf(one)]));
  const fields = [...used].flatMap((name) => (given.has(name) ? [[name, given.get(name) as Step] as const] : []));
  return { fields: new Map(fields), depths: [...new Set(steps.flatMap((one) => depthsIn(one, version)))] };
}

/**
 * The types with a `depth` that the function for a step must count: those in the type cycles that the step refers to.
 */
export function depthsIn(step: Step, version: VersionModel): readonly string[] {
  if (step.kind !== "named") return [...new Set(stepsIn(step).flatMap((inner) => depthsIn(inner, version)))];
  const cycle = cycleOf(step.name, version).filter(({ depth }) => depth !== undefined);
  return cycle.map(({ name }) => name);
}

/** Whether a version has a recursive type. */
export function hasDepths({ types }: VersionModel): boolean {
  return types.some(({ depth }) => depth !== undefined);
}

/**
 * Whether some message uses a recursive type. A header field can be in no message, if its `when` excludes all their
 * tags.
 */
export function usesDepths(version: VersionModel): boolean {
  const hasCycle = stepSearch((step) =>
    version.types.some((type) => type.depth && baseOf(type.step, version) === step),
  );
  return hasDepths(version) && version.families.some(({ frame }) => hasCycle(frame, version));
}

/** The current nesting depth of a type: the function's `parameter`, if it has one, plus `more`. */
export interface Depth<Parameter> {
  readonly parameter: Parameter | undefined;
  readonly more: number;
}

/** Fails with `tooDeep(path, offset, max)` if the parameter is `least` or more. */
export interface DepthCheck<Parameter> {
  readonly parameter: Parameter;
  readonly least: number;
  readonly max: number;
}

/**
 * Tracks the nesting depth of recursive types within one function. The caller, not the callee, checks and counts the
 * value that it passes.
 */
export class Nesting<Parameter> {
  #depths: ReadonlyMap<string, Depth<Parameter>>;

  constructor(parameters: Iterable<readonly [type: string, parameter: Parameter]> = []) {
    this.#depths = new Map(Array.from(parameters, ([type, parameter]) => [type, { parameter, more: 0 }]));
  }

  depthOf(type: string): Depth<Parameter> {
    return this.#depths.get(type) ?? { parameter: undefined, more: 0 };
  }

  /**
   * Runs `emit` for a value, with the depth increased by that value. `emit` gets the depth checks to make before the
   * first byte.
   */
  inside<Result>(
    step: Step,
    version: VersionModel,
    emit: (checks: readonly DepthCheck<Parameter>[]) => Result,
  ): Result {
    const before = this.#depths;
    const checks = limitedTypesOf(step, version).flatMap(({ name, depth: max = 0 }) => {
      const { parameter, more } = this.depthOf(name);
      this.#depths = new Map(this.#depths).set(name, { parameter, more: more + 1 });
      return parameter === undefined ? [] : [{ parameter, least: max - more, max }];
    });
    const result = emit(checks);
    this.#depths = before;
    return result;
  }
}

/** The types with a `depth` that a value is an instance of. Aliases can make that more than one. */
function limitedTypesOf(step: Step, version: VersionModel): readonly NamedType[] {
  if (step.kind !== "named") return [];
  const type = typeNamed(step.name, version);
  return [...(type.depth === undefined ? [] : [type]), ...limitedTypesOf(type.step, version)];
}

/** A property of a struct. */
export interface StructProperty {
  /** The struct with the fields of all versions, because the names in generated code depend on all of them. */
  readonly owner: SequenceStep;
  readonly name: string;
}

/** Resolves the path of a `when` or `by` into struct properties, starting at an earlier field of the type `step`. */
export function membersOf(
  step: Step,
  { path = [] }: Pick<Decider, "path">,
  all: VersionModel,
): readonly StructProperty[] {
  let next = step;
  return path.map((name) => {
    let owner = baseOf(next, all);
    while (owner.kind === "scope") owner = baseOf(owner.step, all);
    const part = owner.kind === "sequence" ? fieldsOf(owner).find((one) => one.name === name) : undefined;
    if (owner.kind !== "sequence" || part === undefined) throw new Error(`a ${owner.kind} has no field ${name}`);
    next = part.step;
    return { owner, name };
  });
}

/** The name of the deciding field, as errors show it: `flags.hasNote`. */
export function deciderName({ part, path = [] }: Decider): string {
  return [part, ...path].join(".");
}
