import type { FloatStep, NumberStep } from "../../model/model.ts";
import { type BoundedScale, formSizes, orderedSize } from "../../plan/numbers.ts";
import type { IntegerShape } from "../../plan/shapes.ts";
import { scaledText } from "../arithmetic-text.ts";
import { enclosed } from "./java-text.ts";

/** An expression with its type in Java. */
export interface Typed {
  readonly text: string;
  readonly type: string;
}

/**
 * The integer that holds a number in Java: an `int` or `long` with the true value. Only the largest unsigned numbers are
 * kept as the bits of a `long`.
 */
export function holderOf(shape: IntegerShape): IntegerShape {
  if (shape.isBig && shape.bits === 64) return shape;
  const fitsInt = shape.bits < 32 || (shape.bits === 32 && shape.isSigned);
  return { kind: "integer", bits: fitsInt ? 32 : 64, isSigned: true };
}

/** A literal. Numbers from 2^63 on become the `long` with their bits. */
export function integerText(value: bigint | number, type = "int"): string {
  const number = BigInt(value);
  if (number >= 2n ** 63n) return `0x${number.toString(16)}L`;
  return type === "long" || BigInt.asIntN(32, number) !== number ? `${number}L` : `${number}`;
}

export function floatText(value: number, bits: 32 | 64): string {
  const number = bits === 32 ? Math.fround(value) : value;
  const box = bits === 32 ? "Float" : "Double";
  if (Number.isNaN(number)) return `${box}.NaN`;
  if (!Number.isFinite(number)) return `${box}.${number < 0 ? "NEGATIVE" : "POSITIVE"}_INFINITY`;
  return `${Object.is(number, -0) ? "-0" : number}${bits === 32 ? "f" : "d"}`;
}

/** Casts only where Java needs it, because javac warns of other casts. */
export function converted({ text, type }: Typed, wanted: string): string {
  if (wanted === "boolean" && type !== "boolean") return `${enclosed(text)} != 0`;
  return type === "long" && wanted === "int" ? `(int) ${enclosed(text)}` : text;
}

/** Reads a number that fills whole bytes. `place` is the array and the offset. */
export function readText(step: NumberStep | FloatStep, place: string): Typed {
  const { bits } = step;
  const method = methodOf(step);
  const text = method === undefined ? `unsigned(${place}, ${orderedSize(step)})` : `${method}(${place})`;
  if (step.kind === "float")
    return bits === 32
      ? { text: `Float.intBitsToFloat((int) ${text})`, type: "float" }
      : { text: `Double.longBitsToDouble(${text})`, type: "double" };
  if (step.isSigned && bits < 64) return { text: `signed(${text}, ${bits})`, type: "long" };
  return { text, type: bits <= 16 ? "int" : "long" };
}

/** The statement that appends a number, or with `at` patches it into reserved bytes. */
export function writeText(step: NumberStep | FloatStep, value: string, at?: string): string {
  const call = (method: string, ...more: readonly number[]) =>
    `out.${at === undefined ? `${method}(` : `${method}At(${at}, `}${[value, ...more].join(", ")});`;
  const method = methodOf(step);
  if (step.kind === "float")
    return `out.${method}(${step.bits === 32 ? "Float.floatToRawIntBits" : "Double.doubleToRawLongBits"}(${value}));`;
  if (step.longer !== undefined) return call("longer", ...formSizes(step));
  if (step.coding !== "fixed") return call(step.coding === "zigzag" ? "zigzag" : "varint");
  return method === undefined || at !== undefined ? call("unsigned", orderedSize(step)) : call(method);
}

function methodOf({ bits, order }: NumberStep | FloatStep): string | undefined {
  return [8, 16, 32, 64].includes(bits) ? `u${bits}${order === "little" && bits > 8 ? "le" : ""}` : undefined;
}

/** The size that a length field stands for, as a `long`. A number that is too large for a length stays too large. */
export function lengthText({ text, type }: Typed, isUnsignedLong: boolean, scale: BoundedScale | undefined): string {
  const { times = 1, more = 0, limit } = scale ?? {};
  let number = isUnsignedLong ? `lengthOf(${text})` : text;
  if (times === 1 && more === 0) return number;
  if (limit !== undefined) number = `clamped(${number}, ${limit}L)`;
  else if (type === "int") number = `(long) ${enclosed(number)}`;
  return scaledText(number, { times, more });
}
