import { baseOf, trueNumber } from "../model/measure.ts";
import type { NumberStep, Step, VersionModel } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import { flagAsInteger } from "./numbers.ts";

/** A constant as an encoder writes it, without any check. */
export type WireConstant = Readonly<
  { kind: "number"; step: NumberStep; number: number | bigint } | { kind: "bytes"; bytes: Uint8Array }
>;

/** The wire form of a constant. Returns `undefined` if the encoder must write it like an ordinary value. */
export function constantOnWire(value: SchemaValue, wanted: Step, version: VersionModel): WireConstant | undefined {
  const step = baseOf(wanted, version);
  if (step.kind === "number")
    return {
      kind: "number",
      step: step.trueByte === undefined ? step : flagAsInteger(step),
      number: numberOf(value, step),
    };
  if (step.kind !== "bytes" || step.extent.kind !== "fixed") return undefined;
  if (step.form !== "bytes" && step.form !== "utf8") return undefined;
  const bytes = new Uint8Array(step.extent.count).fill(step.fill ?? 0);
  bytes.set(bytesOf(value));
  return { kind: "bytes", bytes };
}

/** The number on the wire for a value in the schema, which can be a number, a bool or the name of an enum value. */
export function numberOf(value: SchemaValue, step: NumberStep): number | bigint {
  if (value === true) return trueNumber(step);
  const named = step.names?.find(({ name }) => name === value);
  return named?.number ?? (typeof value === "bigint" ? value : Number(value));
}

/** The bits of a constant that shares bytes with other numbers. */
export function constantBits(wire: WireConstant | undefined): bigint {
  if (wire?.kind !== "number") throw new Error("only numbers share bytes");
  return BigInt.asUintN(wire.step.bits, BigInt(wire.number));
}

/** A schema writes bytes as text, or as `{ hex: "00 ff" }`. */
export function bytesOf(value: SchemaValue): Uint8Array {
  const isHex = typeof value === "object" && value !== null && "hex" in value;
  return isHex
    ? Buffer.from(String(value["hex"]).replaceAll(/\s/g, ""), "hex")
    : Buffer.from(typeof value === "string" ? value : "", "utf8");
}
