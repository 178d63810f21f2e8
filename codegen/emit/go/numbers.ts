import { integerBounds } from "../../model/accepted-values.ts";
import type { FloatStep, NumberStep, Scale } from "../../model/model.ts";
import { isVarint } from "../../plan/numbers.ts";
import type { GoWriter } from "./go-text.ts";
import { std } from "./libraries.ts";
import { widthOf } from "./value-types.ts";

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
export function appendText(step: NumberStep, text: string, type = ""): string {
  const { bits, order } = step;
  if (step.longer !== undefined) return `b = withLonger(b, uint64(${text}), ${longerArguments(step)})`;
  if (step.coding === "base128") return `b = withVarint(b, uint64(${text}))`;
  if (step.coding === "zigzag") return `b = withZigzag(b, int64(${text}))`;
  if (step.value === "boolean")
    return bits === 8 ? `b = append(b, bit(${text}))` : `b = withBig(b, uint64(bit(${text})), ${bits / 8})`;
  if (bits === 8) return `b = append(b, ${type === "uint8" ? text : `byte(${text})`})`;
  if (![16, 32, 64].includes(bits))
    return `b = with${order === "big" ? "Big" : "Little"}(b, uint64(${text}), ${bits / 8})`;
  const library = byteOrder(order);
  return `b = ${library}.AppendUint${bits}(b, ${converted(text, type, `uint${bits}`)})`;
}

/** The statement that sets a number at an offset where room was left for it. */
export function setText(step: NumberStep, offset: string, text: string): string {
  const { bits, order } = step;
  if (step.longer !== undefined) return `b = insertLonger(b, ${offset}, uint64(${text}), ${longerArguments(step)})`;
  if (step.coding === "zigzag") return `b = insertVarintAt(b, ${offset}, uint64(${text})<<1)`;
  if (isVarint(step)) return `b = insertVarintAt(b, ${offset}, uint64(${text}))`;
  if (bits === 8) return `b[${offset}] = byte(${text})`;
  if (![16, 32, 64].includes(bits))
    return `set${order === "big" ? "Big" : "Little"}(b[${offset}:], uint64(${text}), ${bits / 8})`;
  return `${byteOrder(order)}.PutUint${bits}(b[${offset}:], uint${bits}(${text}))`;
}

/** The size, byte order and longer forms of a number, as arguments. */
export function longerArguments({ bits, order, longer = [] }: NumberStep): string {
  const forms = longer.map((one) => (one === null ? 0 : one.order === "little" ? -one.bits / 8 : one.bits / 8));
  return [order === "little" ? -bits / 8 : bits / 8, ...forms].join(", ");
}

/** The bounds of a number that a value of its type in Go can pass. */
export function limitsOf(step: NumberStep): { readonly min: bigint | undefined; readonly max: bigint | undefined } {
  const { min, max } = integerBounds(step);
  const values = 2n ** BigInt(widthOf(step));
  const [least, most] = step.isSigned ? [-values / 2n, values / 2n - 1n] : [0n, values - 1n];
  return { min: min > least ? min : undefined, max: max < most ? max : undefined };
}

export function byteOrder(order: "big" | "little"): string {
  return `${std.binary}.${order === "big" ? "Big" : "Little"}Endian`;
}

/** Emits lines that turn a number on the wire into what it counts. */
export function emitScaled(writer: GoWriter, local: string, { times, more }: Scale): void {
  if (times !== 1) writer.line(`${local} *= ${times}`);
  if (more !== 0) writer.line(`${local} ${more > 0 ? "-" : "+"}= ${Math.abs(more)}`);
}

/** A number as a length: any that is too large for one stays too large. */
export function lengthText(text: string, type: string): string {
  return type === "uint64" ? `lengthOf(${text})` : converted(text, type, "int64");
}
