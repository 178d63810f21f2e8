import { acceptedValues, integerBounds, withoutEnds } from "../model/accepted-values.ts";
import { baseOf } from "../model/measure.ts";
import type { Step, VersionModel } from "../model/model.ts";
import { formulaText } from "../model/scaling.ts";
import { shapesOf } from "./shapes.ts";

/**
 * How a codec converts a number with a scale or an offset. All numbers are doubles. Each operation is rounded
 * separately, so compilers must not fuse a multiplication with an addition.
 *
 * - Reading: `physical(raw) = (raw * times + plus) / over`, after the checks of the raw number.
 * - Writing: NaN and infinities fail with `invalidValue`. `below = floor((value * over - plus) / times)`, and
 *   `half = physical(below + 0.5)`. The raw number is `below + 1` if
 *   `value == half ? below >= 0 : (value > half) == (times > 0)`, and otherwise `below`. A raw number outside `min` to
 *   `max` fails with `outOfRange`, which reports the physical value of the exceeded bound.
 */
export interface ScalePlan {
  /**
   * The arguments for the runtime's scale. `min` and `max` combine the bounds of the type and of all its `range`
   * constraints.
   */
  readonly parameters: readonly [times: number, plus: number, over: number, min: number, max: number];
  /** The formula for a generated comment, such as `raw * 0.1 - 40`. */
  readonly formula: string;
}

/** Returns `undefined` for a value without a scale or offset. */
export function planScale(step: Step, version: VersionModel): ScalePlan | undefined {
  const base = baseOf(step, version);
  if (base.kind !== "number" || base.scaling === undefined) return undefined;
  const { times, plus, over } = base.scaling;
  const { extent = integerBounds(base), not } = acceptedValues(step, version, () => undefined);
  const { min, max } = withoutEnds(extent, not);
  return { parameters: [times, plus, over, Number(min), Number(max)], formula: formulaText(base.scaling) };
}

/**
 * The scales that generated code exports so that programs can get raw numbers: those of named types, and those of
 * fields, such as `Engine.speed`.
 */
export function namedScales(all: VersionModel): readonly (readonly [name: string, ScalePlan])[] {
  const { declarations } = shapesOf(all);
  const records = declarations.flatMap((one) =>
    one.kind === "union" ? one.variants.map(({ record }) => record) : one.kind === "record" ? [one] : [],
  );
  const places = [
    ...all.types,
    ...records.flatMap(({ name, fields }) =>
      fields.map(({ part }) => ({ name: `${name}.${part.name}`, step: contentOf(part.step) })),
    ),
  ];
  return places.flatMap(({ name, step }) => {
    const plan = planScale(step, all);
    return plan === undefined ? [] : [[name, plan] as const];
  });
}

/**
 * `namedScales` without duplicates. Two equal scales are duplicates if `spell` gives them one identifier, as for
 * `EngineSpeed` and `Engine.speed`.
 */
export function distinctScales(all: VersionModel, spell: (name: string) => string): ReturnType<typeof namedScales> {
  const seen = new Set<string>();
  return namedScales(all).filter(([name, { parameters }]) => seen.size < seen.add(`${spell(name)} ${parameters}`).size);
}

function contentOf(step: Step): Step {
  return step.kind === "optional" || step.kind === "scope" ? contentOf(step.step) : step;
}

/** The doc comment of the generated table of scales, in every language. */
export const scalesDoc =
  "converts between physical values and the raw numbers on the wire, by the name of a type or of a field with its owner.";
