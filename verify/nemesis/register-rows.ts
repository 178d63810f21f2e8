/** A register holds the number `n`. In a release with the conversion, it holds the text `digits` instead. */
import type { RegistersRow } from "./generated/world/types.ts";

let isConverted = false;

/** Gives the handlers of this process the converted shape, and returns their `conversions`. */
export function convertRegisters(): object {
  isConverted = true;
  return { toDigits: { up: (n: number) => String(n), down: (digits: string) => Number(digits) } };
}

export function registerRow(name: string, n: number): RegistersRow {
  return isConverted ? ({ name, digits: String(n) } as unknown as RegistersRow) : { name, n };
}

export function valueIn(row: RegistersRow | undefined): number {
  return row === undefined ? 0 : Number(Reflect.get(row, isConverted ? "digits" : "n"));
}
