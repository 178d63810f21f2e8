import type { ScaleForm } from "../schema/document.ts";
import type { Bounds } from "./accepted-values.ts";
import type { PhysicalRange, Range, Scaling } from "./model.ts";

/**
 * The maximum distance of a physical value from 0, in scale steps. Up to there a double resolves a sixteenth of a step,
 * which is more than the combined rounding error of `physicalOf` and `rawOf`. So every raw number round-trips through
 * its physical value.
 */
export const stepsMax: number = 2 ** 49;

/** The scale and offset of a definition; `undefined` if it has neither. */
export function scalingOf({ scale, offset }: ScaleForm): Scaling | undefined {
  if (scale === undefined && offset === undefined) return undefined;
  const texts = { scale: textOf(scale ?? 1), offset: textOf(offset ?? 0) };
  const [factor, term] = [fractionOf(texts.scale), fractionOf(texts.offset)];
  const over = (factor.under * term.under) / greatestDivisor(factor.under, term.under);
  const [times, plus] = [(factor.above * over) / factor.under, (term.above * over) / term.under];
  if ([times, plus, over].every(isDouble))
    return { ...texts, times: Number(times), plus: Number(plus), over: Number(over) };
  return { ...texts, times: nearestDouble(factor), plus: nearestDouble(term), over: 1 };
}

/** Why a text is not a valid scale or offset; `undefined` if it is valid. */
export function fractionProblem(written: number | bigint | string): string | undefined {
  const text = textOf(written);
  if (!fractionForm.test(text)) return `${text} is neither a decimal number nor a fraction`;
  if (/\/0+$/.test(text)) return `${text} divides by 0`;
  const fraction = fractionOf(text);
  const size = Math.abs(nearestDouble(fraction));
  // Within these bounds no product or quotient overflows or underflows.
  return fraction.above === 0n || (size >= 1e-30 && size <= 1e30) ? undefined : `${text} is not between 1e-30 and 1e30`;
}

/** The physical value of a raw number. Adding `plus` also turns -0 into 0. */
export function physicalOf(raw: number | bigint, { times, plus, over }: Scaling): number {
  return (Number(raw) * times + plus) / over;
}

/** The raw number whose physical value is nearest to `value`. Ties round away from 0. */
export function rawOf(value: number, scaling: Scaling): number {
  const { times, plus, over } = scaling;
  const below = Math.floor((value * over - plus) / times);
  // Compare physical values, because rounding the quotient would miss ties such as 1.005, whose double is slightly
  // less.
  const half = physicalOf(below + 0.5, scaling);
  const isAbove = value === half ? below >= 0 : value > half === times > 0;
  return below + Number(isAbove);
}

/** The ends of a range of physical values: `-40..85.5` */
export function parsePhysicalRange(text: string): PhysicalRange {
  const [min = "", max = ""] = text.split("..");
  return { ...(min === "" ? {} : { min: Number(min) + 0 }), ...(max === "" ? {} : { max: Number(max) + 0 }) };
}

/** The raw numbers whose physical values are in a range. */
export function rawRange({ min, max }: PhysicalRange, scaling: Scaling): Range {
  const rising = Math.sign(scaling.times);
  const inner = (end: number | undefined, inwards: 1 | -1) => {
    if (end === undefined) return undefined;
    const raw = rawOf(end, scaling);
    return BigInt((end - physicalOf(raw, scaling)) * inwards > 0 ? raw + inwards * rising : raw);
  };
  const [low, high] = rising > 0 ? [inner(min, 1), inner(max, -1)] : [inner(max, -1), inner(min, 1)];
  return { ...(low === undefined ? {} : { min: low }), ...(high === undefined ? {} : { max: high }) };
}

/** The least and the greatest physical value of some raw numbers: `-40..215` */
export function physicalText({ min, max }: Bounds, scaling: Scaling): string {
  const ends = [physicalOf(min, scaling), physicalOf(max, scaling)];
  return `${Math.min(...ends)}..${Math.max(...ends)}`;
}

/** `raw * 0.1 - 40` */
export function formulaText({ scale, offset }: Scaling): string {
  const product = scale === "1" ? "raw" : `raw * ${scale}`;
  if (offset === "0") return product;
  return offset.startsWith("-") ? `${product} - ${offset.slice(1)}` : `${product} + ${offset}`;
}

/** In lowest terms. `under` is positive. */
interface Fraction {
  readonly above: bigint;
  readonly under: bigint;
}

const fractionForm = /^(-?[0-9]{1,40})(?:\.([0-9]{1,40}))?(?:[eE]([-+]?[0-9]{1,3}))?(?:\/([0-9]{1,40}))?$/;

/**
 * The text of a number. A YAML number is read as the shortest decimal that gives the same double. Up to 15 digits, that
 * decimal is what the author wrote.
 */
function textOf(written: number | bigint | string): string {
  return String(written).replaceAll(/ *\/ */g, "/");
}

function fractionOf(text: string): Fraction {
  const [, whole, decimals = "", exponent = "0", divisor = "1"] = fractionForm.exec(text) ?? [];
  if (whole === undefined) throw new Error(`${text} is neither a decimal number nor a fraction`);
  const power = Number(exponent) - decimals.length;
  const above = BigInt(whole + decimals) * 10n ** BigInt(Math.max(power, 0));
  const under = BigInt(divisor) * 10n ** BigInt(Math.max(-power, 0));
  const common = greatestDivisor(above < 0n ? -above : above, under);
  return { above: above / common, under: under / common };
}

function greatestDivisor(one: bigint, other: bigint): bigint {
  return other === 0n ? one : greatestDivisor(other, one % other);
}

function isDouble(integer: bigint): boolean {
  return Number.isFinite(Number(integer)) && BigInt(Number(integer)) === integer;
}

/**
 * The double nearest to a fraction. It divides in decimal digits, because a quotient of two rounded numbers would be
 * rounded twice.
 */
function nearestDouble({ above, under }: Fraction): number {
  return Number(`${(above * 10n ** 200n) / under}e-200`);
}
