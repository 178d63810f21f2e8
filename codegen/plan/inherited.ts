import { canEndEarly } from "../model/early-ends.ts";
import { baseOf, fieldsOf, typeNamed } from "../model/measure.ts";
import type { Decider, NamedType, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { circleOf } from "../model/recursion.ts";
import { stepSearch } from "../model/step-search.ts";
import { stepsIn } from "../model/steps-in.ts";
import { referencesOf } from "./references.ts";

/** The earlier fields whose numbers encoders do not compute, by name. Later values are checked against them. */
export type GivenFields = ReadonlyMap<string, Step>;

/** What the function that writes a list, struct, union or case takes from its caller, in the order of its parameters. */
export interface Inherited {
  readonly fields: GivenFields;
  /** The types with a depth. A parameter says how many values of each are around this one. */
  readonly depths: readonly string[];
}

export const nothingInherited: Inherited = { fields: new Map(), depths: [] };

/**
 * Encoders pass this flag like an earlier field to a value that can end early. It says whether bytes follow the value. No field has such a name.
 */
export const bytesFollow = "BytesFollow";

/** `given` has the fields that the caller knows. */
export function inheritedBy(step: Step, version: VersionModel, given: GivenFields): Inherited {
  const { fields, depths } = inheritedByAll(innerSteps(step, version), version, given);
  return { fields: canEndEarly(step, version) ? new Map([...fields, [bytesFollow, flagStep]]) : fields, depths };
}

const flagStep: Step = { kind: "number", bits: 8, coding: "fixed", isSigned: false, order: "big", value: "boolean" };

/** What the function for a value has in it. The caller itself checks the count of a list. */
export function innerSteps(step: Step, version: VersionModel): readonly Step[] {
  const base = baseOf(step, version);
  return base.kind === "list" ? stepsIn(base) : [base];
}

/** The earlier fields and depths for a function that has these steps in it. */
export function inheritedByAll(steps: readonly Step[], version: VersionModel, given: GivenFields): Inherited {
  const used = new Set(steps.flatMap((one) => [...referencesOf(one)]));
  const fields = [...used].flatMap((name) => (given.has(name) ? [[name, given.get(name) as Step] as const] : []));
  return { fields: new Map(fields), depths: [...new Set(steps.flatMap((one) => depthsIn(one, version)))] };
}

/** The types with a depth whose values the function for a step must count: those of the circles that it leads into. */
export function depthsIn(step: Step, version: VersionModel): readonly string[] {
  if (step.kind !== "named") return [...new Set(stepsIn(step).flatMap((inner) => depthsIn(inner, version)))];
  const circle = circleOf(step.name, version).filter(({ depth }) => depth !== undefined);
  return circle.map(({ name }) => name);
}

/** Whether some type of a version contains itself. */
export function hasDepths({ types }: VersionModel): boolean {
  return types.some(({ depth }) => depth !== undefined);
}

/** Whether some message has a type that contains itself. A field can be in no message, if their tags decide against it. */
export function usesDepths(version: VersionModel): boolean {
  const hasCircle = stepSearch((step) =>
    version.types.some((type) => type.depth && baseOf(type.step, version) === step),
  );
  return hasDepths(version) && version.families.some(({ frame }) => hasCircle(frame, version));
}

/** How many values of a type are around a place: those that a parameter counts, if the function has one, and `more`. */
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

/** Counts the values of types with a depth within one function. The caller of a function checks and counts the value that it is for. */
export class Nesting<Parameter> {
  #depths: ReadonlyMap<string, Depth<Parameter>>;

  constructor(parameters: Iterable<readonly [type: string, parameter: Parameter]> = []) {
    this.#depths = new Map(Array.from(parameters, ([type, parameter]) => [type, { parameter, more: 0 }]));
  }

  depthOf(type: string): Depth<Parameter> {
    return this.#depths.get(type) ?? { parameter: undefined, more: 0 };
  }

  /** Runs `emit` for a value. It gets the checks that come before the first byte, and the value counts while it runs. */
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

/** The types with a depth that a value has. With other names for types it can have several. */
function limitedTypesOf(step: Step, version: VersionModel): readonly NamedType[] {
  if (step.kind !== "named") return [];
  const type = typeNamed(step.name, version);
  return [...(type.depth === undefined ? [] : [type]), ...limitedTypesOf(type.step, version)];
}

/** A property of a struct. */
export interface StructProperty {
  /** The struct with the fields of all versions, which decide their names in a language. */
  readonly owner: SequenceStep;
  readonly name: string;
}

/** The properties that lead from an earlier field of the type `step` to the value that decides. */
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

/** The name of the value that decides, as errors show it: `flags.hasNote`. */
export function deciderName({ part, path = [] }: Decider): string {
  return [part, ...path].join(".");
}
