import type { NumberStep } from "../model/model.ts";
import { rawOf } from "../model/scaling.ts";
import { isRecord, type Value } from "./value.ts";

/** A value does not fit its length or count, or does not belong to its type. */
export class NotEncodable extends Error {
  override readonly name = "NotEncodable";

  /** The problem as a sentence. The error's message can begin with a path, which continues the name of the message. */
  about(messageName: string): string {
    return /^[.[ ]/.test(this.message) ? messageName + this.message : this.message;
  }
}

/** The number on the wire for a value. */
export function integerOf(step: NumberStep, value: Value): bigint {
  if (value === null && step.null !== undefined) return BigInt(step.null);
  if (isRecord(value) && step.value === "name" && Number.isInteger(value["unknown"]))
    return BigInt(Number(value["unknown"]));
  if (typeof value === "boolean") return value ? 1n : 0n;
  if (typeof value === "string") {
    const found = step.names?.find(({ name }) => name === value);
    if (found !== undefined) return BigInt(found.number);
  }
  if (step.scaling !== undefined && typeof value === "number") {
    const raw = rawOf(value, step.scaling);
    if (Number.isSafeInteger(raw)) return BigInt(raw);
    throw new NotEncodable(`${value} is not a number of its type`);
  }
  if (typeof value === "bigint" || Number.isInteger(value)) return BigInt(value as number | bigint);
  throw new NotEncodable(`${isRecord(value) ? "a struct" : String(value)} is not a number of its type`);
}

/** A number as it is on the wire. */
export interface WireInteger {
  readonly value: bigint;
  readonly bits: number;
  readonly order: "big" | "little";
}

/**
 * The shortest encoding of a number: the number itself, the bytes of a varint, or a marker followed by a longer form.
 */
export function shortestForm(step: NumberStep, number: bigint): readonly WireInteger[] {
  const { bits, order, isSigned, coding, longer = [] } = step;
  if (coding !== "fixed") {
    const bytes = varintBytes(coding === "zigzag" ? (number << 1n) ^ (number >> 63n) : number);
    if (bytes.length > (step.bytesMax ?? bytes.length))
      throw new NotEncodable(`the number ${number} does not fit into ${step.bytesMax} bytes`);
    return bytes;
  }
  const fitting = isSigned ? BigInt.asIntN(bits, number) : BigInt.asUintN(bits, number);
  const firstAnnounced = 2n ** BigInt(bits) - BigInt(longer.length);
  if (fitting === number && (longer.length === 0 || number < firstAnnounced)) return [{ value: number, bits, order }];
  const index = longer.findIndex((next) => next !== null && BigInt.asUintN(next.bits, number) === number);
  const next = longer[index];
  if (next === undefined || next === null)
    throw new NotEncodable(`the number ${number} does not fit into ${bits} bits`);
  return [{ value: firstAnnounced + BigInt(index), bits, order }, ...shortestForm(next, number)];
}

/** The longest encoding that decoders accept for a number; `undefined` if they accept only the shortest. */
export function overlongForm(step: NumberStep, number: bigint): readonly WireInteger[] | undefined {
  const { bits, order, coding, longer = [], isShortest, bytesMax = Math.ceil(bits / 7) } = step;
  if (isShortest || (coding === "fixed" && longer.length === 0)) return undefined;
  const shortest = shortestForm(step, number);
  if (coding !== "fixed") {
    if (shortest.length >= bytesMax) return undefined;
    return Array.from({ length: bytesMax }, (_, index) => {
      const value = index === bytesMax - 1 ? 0n : (shortest[index]?.value ?? 0n) | 0x80n;
      return { value, bits: 8, order: "big" };
    });
  }
  const index = longer.findLastIndex((next) => next !== null);
  const marker = 2n ** BigInt(bits) - BigInt(longer.length - index);
  const longest = longer[index];
  if (!longest || shortest[0]?.value === marker) return undefined;
  return [{ value: marker, bits, order }, ...shortestForm(longest, number)];
}

function varintBytes(number: bigint): readonly WireInteger[] {
  if (number < 0n) throw new NotEncodable(`${number} is negative`);
  const bytes: WireInteger[] = [];
  let rest = number;
  for (; rest > 0x7fn; rest >>= 7n) bytes.push({ value: (rest & 0x7fn) | 0x80n, bits: 8, order: "big" });
  return [...bytes, { value: rest, bits: 8, order: "big" }];
}
