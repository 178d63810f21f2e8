import type { FloatStep, NumberStep, Scale } from "../../model/model.ts";
import { bytesOfNumber } from "../../plan/numbers.ts";
import { integerShape } from "../../plan/shapes.ts";
import { binary, plus, receiver } from "./expressions.ts";
import { bytesText } from "./rust-text.ts";
import { numberType, type RustType } from "./rust-types.ts";
import type { Spelling, Value } from "./spelling.ts";

export const offsetType: RustType = { kind: "offset" };
export const lengthType: RustType = { kind: "length" };
export const wideType: RustType = { kind: "integer", bits: 64, isSigned: false };
export const signedType: RustType = { ...wideType, isSigned: true };

/** Reads a number that fills whole bytes. */
export function readNumber(step: NumberStep | FloatStep, data: string, at: string): Value {
  const { bits, order } = step;
  const type = wholeType(step);
  if (bits === 8 && step.kind === "number") return { text: `${data}[${at}]${step.isSigned ? " as i8" : ""}`, type };
  if (isUsual(bits))
    return { text: `${numberType(type)}::from_${endian(order)}_bytes(wire::array(${data}, ${at}))`, type };
  const text = `wire::${order}::<${bits / 8}>(${data}, ${at})`;
  return step.kind === "number" && step.isSigned
    ? { text: `wire::signed(${text}, ${bits})`, type: signedType }
    : { text, type: wideType };
}

/** The bytes of a number that fits, as a reference to an array. */
export function numberBytes(spelling: Spelling, step: NumberStep | FloatStep, value: Value): string {
  const { bits, order } = step;
  if (/^-?\d+$/.test(value.text)) return bytesText(bytesOfNumber(BigInt(value.text), step));
  if (!isUsual(bits)) return `&wire::to_${order}::<${bits / 8}>(${spelling.converted(value, wideType)})`;
  const number = spelling.converted(value, wholeType(step));
  if (bits === 8 && step.kind === "number" && !step.isSigned) return `&[${number}]`;
  return `&${receiver(number)}.to_${endian(order)}_bytes()`;
}

/** The size that a length field stands for. A value that is too large for a length stays too large. */
export function lengthOf(spelling: Spelling, given: Value, { times, more }: Scale = { times: 1, more: 0 }): Value {
  const value = spelling.number(given);
  const fits = value.type.kind === "integer" && 2 ** value.type.bits * times <= 2 ** 60;
  const number = spelling.converted(value, lengthType);
  const product = times === 1 ? number : binary(number, "*", String(times));
  return { text: plus(fits ? product : `wire::length(${value.text}, ${times})`, -more), type: lengthType };
}

function wholeType(step: NumberStep | FloatStep): RustType {
  return step.kind === "float" ? { kind: "float", bits: step.bits } : integerShape({ ...step, heldAs: undefined });
}

function isUsual(bits: number): boolean {
  return [8, 16, 32, 64].includes(bits);
}

function endian(order: "big" | "little"): string {
  return order === "big" ? "be" : "le";
}
