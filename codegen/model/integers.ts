import type { FloatStep, NumberStep } from "./model.ts";

/** The default byte order and bit order of a schema. */
export interface Endianness {
  readonly bytes: "big" | "little";
  readonly bits: "big" | "little";
}

/** The step of a number type: `u8`, `i53`, `u24le`, `u3`, `v32`, `z64`; `undefined` for another name. */
export function numberStep(name: string, endianness: Endianness): NumberStep | undefined {
  const [, letter, digits, order] = /^([uivz])([0-9]+)(le|be)?$/.exec(name) ?? [];
  if (letter === undefined) return undefined;
  const width = Number(digits);
  const isSigned = letter === "i" || letter === "z";
  const value = width > 53 ? "bigint" : "number";
  if (letter === "v" || letter === "z") {
    const coding = letter === "v" ? "base128" : "zigzag";
    return { kind: "number", bits: width, coding, isSigned, order: "little", value };
  }
  // `u53` and `i53` are the safe integers of JavaScript. They take 64 bits on the wire.
  const bits = width === 53 ? 64 : width;
  return { kind: "number", bits, coding: "fixed", isSigned, order: orderOf(bits, order, endianness), value };
}

/** Whether a type is a flag of one bit: `bit`, `bitle` or `bitbe`. */
export function isBit(name: string): boolean {
  return /^bit(le|be)?$/.test(name);
}

/** The integer type that a type has on the wire. For a `bit` it is `u1`. */
export function integerName(name: string): string {
  return isBit(name) ? name.replace("bit", "u1") : name;
}

/** `f32`, `f64le` */
export function floatStep(name: string, endianness: Endianness): FloatStep | undefined {
  const [, digits, order] = /^f(32|64)(le|be)?$/.exec(name) ?? [];
  if (digits === undefined) return undefined;
  const bits = digits === "32" ? 32 : 64;
  return { kind: "float", bits, order: orderOf(bits, order, endianness) };
}

/** A single byte has no byte order, so it is always `big`. */
function orderOf(bits: number, own: string | undefined, endianness: Endianness): "big" | "little" {
  if (bits === 8) return "big";
  if (own !== undefined) return own === "le" ? "little" : "big";
  return bits % 8 === 0 ? endianness.bytes : endianness.bits;
}
