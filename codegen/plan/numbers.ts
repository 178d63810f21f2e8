import { baseOf } from "../model/measure.ts";
import type { NumberStep, Scale, Step, VersionModel } from "../model/model.ts";

/** Whether a number has a variable length. */
export function isVarint({ coding, longer }: NumberStep): boolean {
  return coding !== "fixed" || longer !== undefined;
}

/**
 * How many bytes encoders reserve for a number that they patch in later. A varint can need more, and then moves the
 * bytes after it.
 */
export function reservedSizeOf({ coding, bits }: NumberStep): number {
  return coding === "fixed" ? Math.ceil(bits / 8) : 1;
}

/** The bytes that are left free for the lengths around a value, before its content begins. */
export function lengthsBefore(step: Step, version: VersionModel): number {
  const base = baseOf(step, version);
  if (base.kind !== "scope") return 0;
  return (base.extent.kind === "prefix" ? reservedSizeOf(base.extent.number) : 0) + lengthsBefore(base.step, version);
}

/** The maximum size of a number in bytes. */
export function numberSizeMax({ coding, bits, longer = [] }: NumberStep): number {
  if (coding !== "fixed") return Math.ceil(bits / 7);
  return (bits + Math.max(0, ...longer.map((next) => next?.bits ?? 0))) / 8;
}

/** The bytes of a number that fills whole bytes. */
export function bytesOfNumber(
  number: bigint | number,
  { bits, order }: Pick<NumberStep, "bits" | "order">,
): Uint8Array {
  const bytes = Uint8Array.from({ length: bits / 8 }, (_, index) =>
    Number(BigInt.asUintN(8, BigInt(number) >> BigInt(8 * index))),
  );
  return order === "little" ? bytes : bytes.reverse();
}

/** The size of a number in bytes, negated if it is little-endian. */
export function orderedSize({ bits, order }: Pick<NumberStep, "bits" | "order">): number {
  return (order === "little" ? -bits : bits) / 8;
}

/** The `orderedSize` of a number and of each of its `longer` forms. A refused form has 0. */
export function formSizes(step: NumberStep): readonly number[] {
  return [step, ...(step.longer ?? [])].map((one) => (one === null ? 0 : orderedSize(one)));
}

/** A scale whose result fits a signed 64-bit integer, even after offsets are added to it. */
export interface BoundedScale extends Scale {
  /** Numbers beyond ±`limit` are clamped to it before scaling. No frame is that long, so they are still refused. */
  readonly limit: bigint | undefined;
}

export function boundedScale({ bits, longer = [] }: NumberStep, scale: Scale): BoundedScale {
  const limit = 2n ** 62n / BigInt(scale.times);
  const most = 2n ** BigInt(Math.max(bits, ...longer.map((one) => one?.bits ?? 0)));
  const isPlain = scale.times === 1 && scale.more === 0;
  return { ...scale, limit: isPlain || most <= limit ? undefined : limit };
}

/** A flag with a `trueByte` as a plain `u8`, so that printers need to know only flags of 0 and 1. */
export function flagAsInteger(step: NumberStep): NumberStep {
  return { ...step, value: "number", trueByte: undefined };
}
