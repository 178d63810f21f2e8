import type { FloatStep, NumberStep, Scale } from "../../model/model.ts";
import { isVarint } from "../../plan/numbers.ts";
import type { GoWriter } from "./go-text.ts";
import { widthOf } from "./value-types.ts";

/** Where the bytes of a number are: `data[at]` and `data[at:]`. */
export interface Source {
  readonly first: string;
  readonly rest: string;
}

export const atPlace: Source = { first: "data[at]", rest: "data[at:]" };

/** The expression for a number that fills whole bytes, and its type. */
export function readText(step: NumberStep | FloatStep, { first, rest }: Source = atPlace): [string, string] {
  const { bits, order } = step;
  const isSigned = step.kind === "number" && step.isSigned;
  const library = `binary.${order === "big" ? "Big" : "Little"}Endian`;
  const known = [16, 32, 64].includes(bits);
  const unsigned = bits === 8 ? first : known ? `${library}.Uint${bits}(${rest})` : uintText(step, rest);
  if (step.kind === "float") return [`math.Float${bits}frombits(${unsigned})`, `float${bits}`];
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
export function appendText(step: NumberStep, text: string, type = ""): string {
  const { bits, order } = step;
  if (step.longer !== undefined) return `b = appendLonger(b, uint64(${text}), ${longerArguments(step)})`;
  if (step.coding === "base128") return `b = appendV(b, uint64(${text}))`;
  if (step.coding === "zigzag") return `b = appendZ(b, int64(${text}))`;
  if (step.value === "boolean")
    return bits === 8 ? `b = append(b, bit(${text}))` : `b = appendBig(b, uint64(bit(${text})), ${bits / 8})`;
  if (bits === 8) return `b = append(b, ${type === "uint8" ? text : `byte(${text})`})`;
  if (![16, 32, 64].includes(bits))
    return `b = append${order === "big" ? "Big" : "Little"}(b, uint64(${text}), ${bits / 8})`;
  const library = `binary.${order === "big" ? "Big" : "Little"}Endian`;
  return `b = ${library}.AppendUint${bits}(b, ${converted(text, type, `uint${bits}`)})`;
}

/** The statement that sets a number at a place where room was left for it. `place` and `text` are variables. */
export function setText(step: NumberStep, place: string, text: string): string {
  const { bits, order } = step;
  if (step.longer !== undefined) return `b = insertLonger(b, ${place}, uint64(${text}), ${longerArguments(step)})`;
  if (step.coding === "zigzag") return `b = insertV(b, ${place}, uint64(${text})<<1)`;
  if (isVarint(step)) return `b = insertV(b, ${place}, uint64(${text}))`;
  if (bits === 8) return `b[${place}] = byte(${text})`;
  if (![16, 32, 64].includes(bits))
    return `set${order === "big" ? "Big" : "Little"}(b[${place}:], uint64(${text}), ${bits / 8})`;
  return `binary.${order === "big" ? "Big" : "Little"}Endian.PutUint${bits}(b[${place}:], uint${bits}(${text}))`;
}

/** The size, order and announced numbers of a number, as arguments. */
export function longerArguments({ bits, order, longer = [] }: NumberStep): string {
  const forms = longer.map((one) => (one === null ? 0 : one.order === "little" ? -one.bits / 8 : one.bits / 8));
  return [order === "little" ? -bits / 8 : bits / 8, ...forms].join(", ");
}

/** The greatest number that a step can say, as far as a length can need it. */
export function maxValueOf(step: NumberStep): bigint {
  const longest = step.longer?.findLast((one) => one !== null) ?? step;
  const bits = BigInt(longest.value === "number" && longest.bits > 53 ? 53 : longest.bits);
  return 2n ** (longest.isSigned && longest.bits <= 53 ? bits - 1n : bits) - 1n;
}

/** The limits that a value of Go's type can pass: `[min, max]`, `undefined` where it cannot. */
export function limitsOf(step: NumberStep): { readonly min?: bigint; readonly max?: bigint } {
  const max = maxValueOf(step);
  const isNarrow = max < 2n ** BigInt(widthOf(step) - (step.isSigned ? 1 : 0)) - 1n;
  if (!isNarrow) return {};
  return step.isSigned ? { min: step.bits > 53 ? -max : -max - 1n, max } : { max };
}

/** Emits lines that turn a number on the wire into what it counts. */
export function emitScaled(writer: GoWriter, local: string, { times, more }: Scale): void {
  if (times !== 1) writer.line(`${local} *= ${times}`);
  if (more !== 0) writer.line(`${local} ${more > 0 ? "-" : "+"}= ${Math.abs(more)}`);
}

/** A number as a length: any that is too great for one stays too great. */
export function lengthText(text: string, type: string): string {
  return type === "uint64" ? `lengthOf(${text})` : converted(text, type, "int64");
}
