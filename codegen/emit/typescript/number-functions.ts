import type { BitOrder } from "../../model/bit-layout.ts";
import type { FloatStep, NumberStep } from "../../model/model.ts";

/** The wire runtime's function for a number: `wire.readU16Le`. */
export function wireFunction(verb: "read" | "write", step: NumberStep | FloatStep): string {
  return `wire.${verb}${numberName(step)}`;
}

/** The expression that reads the number on the wire at `at`. Its bytes must be known to exist. */
export function numberRead(step: NumberStep, at: string, path: string): string {
  return `${wireFunction("read", step)}(bytes, ${at}${throwsOnRead(step) ? `, ${path}` : ""})`;
}

/** The size in bytes of a fixed-size number. */
export function numberSize({ bits }: NumberStep): number {
  return bits / 8;
}

/**
 * The statement that sets the bytes of a number that is known to fit. V8 inlines only a limited amount of code into a function, so
 * one or two bytes are set without a call.
 */
export function setBytes(
  { bits, order }: Pick<NumberStep, "bits" | "order">,
  at: string,
  number: string | number | bigint,
): string {
  if (bits === 8) return `target.bytes[${at}] = ${number};`;
  if (bits === 16) return `target.view.setUint16(${at}, ${number}${order === "little" ? ", true" : ""});`;
  return `wire.setU${bits}${suffixOf(bits, order)}(target, ${at}, ${number});`;
}

/** The statement that writes a number that is known to fit. With `bitOrder` it is inside a bit run. */
export function setNumber(step: NumberStep, at: string, number: string, bitOrder: BitOrder | undefined): string {
  if (bitOrder === undefined) return setBytes(step, at, number);
  return `wire.putBits(target, ${at}, ${step.bits}, ${number}, ${bitOrder === "little"});`;
}

/** `U16Le`, `I53`, `Bool` */
export function numberName(step: NumberStep | FloatStep): string {
  const { bits, order } = step;
  if (step.kind === "float") return `F${bits}${suffixOf(bits, order)}`;
  if (step.value === "boolean") return "Bool";
  // 64 bits in a program's number are a safe integer.
  const width = bits === 64 && step.value !== "bigint" ? 53 : bits;
  return `${step.isSigned ? "I" : "U"}${width}${suffixOf(bits, order)}`;
}

function suffixOf(bits: number, order: "big" | "little"): "" | "Le" {
  return bits > 8 && order === "little" ? "Le" : "";
}

/** Whether some bytes are not a valid value of the number. Its reader then needs the path for the error. */
export function throwsOnRead(step: NumberStep | FloatStep): boolean {
  return step.kind === "number" && (step.value === "boolean" || (step.bits === 64 && step.value !== "bigint"));
}
