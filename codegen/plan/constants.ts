import { baseOf } from "../model/measure.ts";
import type { Step, VersionModel } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";

/** The number on the wire for a value of a schema. */
export function numberOf(value: SchemaValue, step: Step, version: VersionModel): number | bigint {
  const base = baseOf(step, version);
  const named = base.kind === "number" ? base.names?.find(({ name }) => name === value) : undefined;
  if (named !== undefined) return named.number;
  return typeof value === "bigint" ? value : Number(value);
}

/** A schema writes bytes as text, or as `{ hex: "00 ff" }`. */
export function bytesOf(value: SchemaValue): Uint8Array {
  const isHex = typeof value === "object" && value !== null && "hex" in value;
  return isHex
    ? Buffer.from(String(value["hex"]).replaceAll(/\s/g, ""), "hex")
    : Buffer.from(typeof value === "string" ? value : "", "utf8");
}
