import type { FloatStep, NumberStep } from "../../model/model.ts";
import { type BoundedScale, formSizes, isVarint } from "../../plan/numbers.ts";
import { std } from "./libraries.ts";

/** Where the bytes of a number are: `data[at]` and `data[at:]`. */
export interface Source {
  readonly first: string;
  readonly rest: string;
}

const atOffset: Source = { first: "data[at]", rest: "data[at:]" };

/** The expression for a number that fills whole bytes, and its type. */
export function readText(step: NumberStep | FloatStep, { first, rest }: Source = atOffset): [string, string] {
  const { bits, order } = step;
  const isSigned = step.kind === "number" && step.isSigned;
  const library = byteOrder(order);
  const known = [16, 32, 64].includes(bits);
  const unsigned = bits === 8 ? first : known ? `${library}.Uint${bits}(${rest})` : uintText(step, rest);
  if (step.kind === "float") return [`${std.math}.Float${bits}frombits(${unsigned})`, `float${bits}`];
  const width = bits === 8 || known ? bits : 64;
  if (!isSigned) return [unsigned, `uint${width}`];
  return [bits === width ? `int${width}(${unsigned})` : `signed(${unsigned}, ${bits})`, `int${width}`];
}

function uintText({ bits, order }: NumberStep | FloatStep, rest: string): string {
  return `${order === "big" ? "bigUint" : "littleUint"}(${rest}, ${bits / 8})`;
}

export function converted(text: string, from: string, to: string): string {
  return from === to ? text : `${to}(${text})`;
}

/** The statement that appends a number that fits. */
export function appendText(step: NumberStep, text: string, type: string): string {
  const { bits, order } = step;
  if (step.longer !== undefined) return `b = withLonger(b, uint64(${text}), ${formSizes(step).join(", ")})`;
  if (step.coding === "base128") return `b = withVarint(b, uint64(${text}))`;
  if (step.coding === "zigzag") return `b = withZigzag(b, int64(${text}))`;
  if (bits === 8) return `b = append(b, ${type === "uint8" ? text : `byte(${text})`})`;
  if (![16, 32, 64].includes(bits))
    return `b = with${order === "big" ? "Big" : "Little"}(b, uint64(${text}), ${bits / 8})`;
  const library = byteOrder(order);
  return `b = ${library}.AppendUint${bits}(b, ${converted(text, type, `uint${bits}`)})`;
}

/** The statement that patches a number into the bytes reserved at an offset. */
export function setText(step: NumberStep, offset: string, text: string): string {
  const { bits, order } = step;
  if (step.longer !== undefined)
    return `b = insertLonger(b, ${offset}, uint64(${text}), ${formSizes(step).join(", ")})`;
  if (step.coding === "zigzag") return `b = insertVarintAt(b, ${offset}, uint64(${text})<<1)`;
  if (isVarint(step)) return `b = insertVarintAt(b, ${offset}, uint64(${text}))`;
  if (bits === 8) return `b[${offset}] = byte(${text})`;
  if (![16, 32, 64].includes(bits))
    return `set${order === "big" ? "Big" : "Little"}(b[${offset}:], uint64(${text}), ${bits / 8})`;
  return `${byteOrder(order)}.PutUint${bits}(b[${offset}:], uint${bits}(${text}))`;
}

export function byteOrder(order: "big" | "little"): string {
  return `${std.binary}.${order === "big" ? "Big" : "Little"}Endian`;
}

/**
 * The size that a length field stands for, as an `int64`. A value that is too large for a length stays too large.
 * `isWhole` means that the result is not part of another expression, which changes gofmt's spacing.
 */
export function lengthText(text: string, type: string, scale: BoundedScale | undefined, isWhole = false): string {
  const { times = 1, more = 0, limit } = scale ?? {};
  let number = type === "uint64" ? `lengthOf(${text})` : converted(text, type, "int64");
  // `lengthOf` gives at most 2^53.
  if (limit !== undefined && type !== "uint64") number = `max(-${limit}, min(${number}, ${limit}))`;
  else if (limit !== undefined && limit < 2n ** 53n) number = `min(${number}, ${limit})`;
  const space = isWhole ? " " : "";
  const product = times === 1 ? number : [number, "*", times].join(more === 0 ? space : "");
  return more === 0 ? product : [product, more > 0 ? "-" : "+", Math.abs(more)].join(space);
}
