import type { Constraints, FieldDefinition, ScaleForm, VarintForm } from "../schema/document.ts";
import { countedBy, integerBounds } from "./accepted-values.ts";
import { limitsCharacters } from "./characters.ts";
import { endsAtZero } from "./measure.ts";
import type { Checks, Range, Scale, Scaling, Step } from "./model.ts";
import { parsePhysicalRange, rawRange, scalingOf } from "./scaling.ts";

/** Drops the properties that are undefined, so that a model survives a round trip through JSON unchanged. */
export function withoutUndefined<Value extends object>(value: Value): Value {
  const defined: Partial<Value> = {};
  for (const key in value) if (value[key] !== undefined) defined[key] = value[key];
  return defined as Value;
}

/** Adds constraints to a step. With `scaling`, the `range` is in physical values. */
export function withChecks(step: Step, constraints: Constraints, scaling: Scaling | undefined): Step {
  const { finite, isFiniteStated, ...others } = constraints;
  if (finite && step.kind === "list") {
    const item = withChecks(
      step.item,
      { finite, ...(isFiniteStated && { isFiniteStated }), check: constraints.check ?? "both" },
      undefined,
    );
    return withChecks({ ...step, item }, others, scaling);
  }
  const checks = checksOf(constraints, scaling);
  return checks === undefined ? step : { ...step, checks: [...(step.checks ?? []), checks] };
}

export function withVarintForm(step: Step, { overlong, bytesMax }: VarintForm): Step {
  if (step.kind !== "number") return step;
  return { ...step, ...withoutUndefined({ isShortest: overlong === "reject" ? true : undefined, bytesMax }) };
}

export function withScaling(step: Step, form: ScaleForm): Step {
  const scaling = scalingOf(form);
  return step.kind === "number" && scaling !== undefined ? { ...step, scaling } : step;
}

/**
 * Adds the encoding of a string. A constant needs no encoding, because it must be ASCII, and ASCII bytes are the same in
 * UTF-8.
 */
export function withEncoding(
  step: Step,
  { encoding = "utf-8", value }: Pick<FieldDefinition, "encoding" | "value">,
): Step {
  return step.kind === "bytes" && encoding !== "utf-8" && value === undefined ? { ...step, encoding } : step;
}

/**
 * Applies `fill` and `terminator`. A constant that contains a zero is compared in full, and not only up to that zero.
 */
export function withFill(step: Step, { fill, terminator, value }: FieldDefinition): Step {
  if (step.kind !== "bytes") return step;
  const filled = fill === undefined ? step : { ...step, fill };
  const hasZeros = terminator === "none" || (typeof value === "string" && value.includes("\0"));
  return hasZeros && endsAtZero(filled) ? { ...filled, keepsZeros: true } : filled;
}

function checksOf(constraints: Constraints, scaling: Scaling | undefined): Checks | undefined {
  const physicalRange = scaling && constraints.range !== undefined ? parsePhysicalRange(constraints.range) : undefined;
  const characters = rangeOf(constraints.characters);
  const checks = withoutUndefined<Checks>({
    range: scaling && physicalRange ? rawRange(physicalRange, scaling) : rangeOf(constraints.range),
    physicalRange,
    length: rangeOf(constraints.length),
    characters: characters && limitsCharacters(characters) ? characters : undefined,
    finite: constraints.finite,
    isFiniteStated: constraints.finite && constraints.isFiniteStated,
    count: rangeOf(constraints.count),
    not: constraints.not,
    pattern: constraints.pattern,
    encodeOnly: constraints.check === "encode" ? true : undefined,
  });
  const { encodeOnly: _, ...limits } = checks;
  return Object.keys(limits).length === 0 ? undefined : checks;
}

/** `1..36`, `0..`, `..1024` */
function rangeOf(text: string | undefined): Range | undefined {
  if (text === undefined) return undefined;
  const [min = "", max = ""] = text.split("..").map((end) => end.trim());
  return withoutUndefined<Range>({
    min: min === "" ? undefined : BigInt(min),
    max: max === "" ? undefined : BigInt(max),
  });
}

export const unscaled: Scale = { times: 1, more: 0 };

/** Makes a step nullable: `number` as its value or length prefix means null. */
export function withNull(step: Step, number: bigint): Step {
  if (step.kind === "number") return { ...step, null: step.value === "bigint" ? number : Number(number) };
  if (step.kind !== "bytes" && step.kind !== "list" && step.kind !== "scope")
    throw new Error(`a ${step.kind} has no number that could stand for null`);
  const { extent } = step;
  if (extent.kind !== "prefix") throw new Error("only a length before a value can stand for null");
  const nullable = { ...step, extent: { ...extent, null: Number(number) } };
  const { min, max } = countedBy(integerBounds(extent.number), extent.scale);
  const none = countedBy({ min: number, max: number }, extent.scale).max;
  if (none < min) return nullable;
  // A value of this size would be read as null.
  return withSizes(nullable, none === max ? { max: max - 1n } : { min: none + 1n }, true);
}

/**
 * Turns the `range` of a length field into a constraint on the value that it measures. `numberOf` looks up an earlier
 * part.
 */
export function withRangeOfLength(step: Step, numberOf: (part: string) => Step | undefined): Step {
  if (step.kind !== "bytes" && step.kind !== "list") return step;
  const { extent } = step;
  if (extent.kind !== "prefix" && extent.kind !== "part") return step;
  const number = extent.kind === "prefix" ? extent.number : numberOf(extent.part);
  if (number?.kind !== "number") return step;
  return (number.checks ?? []).reduce<Step>((limited, { range, encodeOnly }) => {
    if (range === undefined) return limited;
    const { min = 0n, max = integerBounds(number).max } = range;
    // If the length is an earlier field, decoders have already checked its range.
    return withSizes(limited, countedBy({ min, max }, extent.scale), extent.kind === "part" || encodeOnly);
  }, step);
}

function withSizes(step: Step, sizes: Range, encodeOnly: boolean | undefined): Step {
  const checks = withoutUndefined<Checks>({ [step.kind === "list" ? "count" : "length"]: sizes, encodeOnly });
  return { ...step, checks: [...(step.checks ?? []), checks] };
}
