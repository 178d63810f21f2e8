import { encodeText, isUtf16 } from "../model/encodings.ts";
import { baseOf, checksOf, endsAtZero } from "../model/measure.ts";
import type { BytesStep, NumberStep, Scale, Step, VersionModel } from "../model/model.ts";
import { numberOrder, type Placement, placementOf } from "../model/placement.ts";
import { bytesOf, numberOf } from "../plan/constants.ts";
import type { SchemaValue } from "../schema/document.ts";
import { type Block, only, type RefusalCode, type Statement, switchOn } from "./instructions.ts";

/** Reads, skips and checks numbers and constants. */
export class ScalarBlocks {
  /** The placement of the outermost field around the current value that shares bytes, if there is such a field. */
  shared: Placement | undefined;
  readonly #version: VersionModel;

  constructor(version: VersionModel) {
    this.#version = version;
  }

  read(step: NumberStep, path: string): Block {
    const { bits, coding, isSigned, bytesMax = Math.ceil(bits / 7), longer = [] } = step;
    if (coding !== "fixed") return [{ op: "varint", size: bytesMax, isSigned: coding === "zigzag", path }];
    const read: Statement = { op: "read", bits, isSigned, order: this.#order(step) };
    const cases = longer.map((next, index) => ({
      ranges: only(2 ** bits - longer.length + index),
      body:
        next === null ? [refusal("ERR_WIRE_OUT_OF_RANGE", path, "is {}, which is not allowed")] : this.read(next, path),
    }));
    return [read, ...switchOn(cases, [])];
  }

  skip(step: NumberStep, path: string): Block {
    const block = this.read(step, path);
    return block.length === 1 && step.coding === "fixed" ? [{ op: "skip", bits: step.bits }] : block;
  }

  /** Refuses a number outside the `range` of its step. */
  inRange(step: Step, path: string): Block {
    return checksOf(step, this.#version).flatMap(({ range, encodeOnly }) => {
      if (range === undefined || encodeOnly) return [];
      const beyond = (min: bigint, max: bigint, limit: string) => ({
        ranges: [{ min: Number(min), max: Number(max) }],
        body: [refusal("ERR_WIRE_OUT_OF_RANGE", path, `is {}, the ${limit}`)],
      });
      const { min, max } = range;
      const low = min === undefined || min <= 0n || min > safeMax ? [] : [beyond(0n, min - 1n, `smallest is ${min}`)];
      const high = max === undefined || max >= safeMax ? [] : [beyond(max + 1n, safeMax, `largest is ${max}`)];
      return switchOn([...low, ...high], []);
    });
  }

  /**
   * Checks a constant, byte by byte if it has whole bytes. Returns `undefined` if only the decoder can check the constant.
   */
  constant(step: Step, value: SchemaValue, path: string, code: RefusalCode): Block | undefined {
    const base = baseOf(step, this.#version);
    if (value === null) return undefined;
    if (base.kind === "bytes") {
      const bytes = constantBytes(base, value);
      if (bytes === undefined || base.extent.kind !== "fixed") return undefined;
      return [
        { op: "expect", bytes, code, path },
        { op: "skip", bits: (base.extent.count - bytes.length) * 8 },
      ];
    }
    if (base.kind !== "number") return undefined;
    const number = BigInt(numberOf(value, base));
    const hasBytes =
      base.coding === "fixed" && base.longer === undefined && base.bits % 8 === 0 && this.shared === undefined;
    if (hasBytes) {
      const bytes = Array.from({ length: base.bits / 8 }, (_, index) => Number((number >> BigInt(index * 8)) & 0xffn));
      return [{ op: "expect", bytes: base.order === "big" ? bytes.reverse() : bytes, code, path }];
    }
    if (!Number.isSafeInteger(Number(number))) return undefined;
    const wrong = [refusal(code, path, `is {}, expected ${number}`)];
    return [...this.read(base, path), ...switchOn([{ ranges: only(Number(number)), body: [] }], wrong)];
  }

  /** Makes the block of a field or a tag. */
  field<Result>(step: Step, make: () => Result): Result {
    const outer = this.shared;
    const placement = placementOf(step, this.#version);
    if (placement.form !== "whole") this.shared ??= placement;
    const block = make();
    this.shared = outer;
    return block;
  }

  #order(step: NumberStep): "big" | "little" | "lowFirst" {
    if (this.shared === undefined) return step.order;
    return this.shared.bitOrder === "little" ? "lowFirst" : numberOrder(step, this.shared);
  }
}

/** Converts the current number from a length field to the size that it stands for. */
export function scaled({ times, more }: Scale, isSigned: boolean, path: string): Block {
  return times === 1 && more === 0 && !isSigned ? [] : [{ op: "scale", times, more, path }];
}

/** Sets the current number to a constant. */
export function fixedNumber(number: number): Statement {
  return { op: "scale", times: 0, more: 0 - number, path: "" };
}

/** Looks up the text that was just skipped among `texts`. Decoders compare a tag with all of its bytes. */
export function matchOf(
  step: BytesStep,
  texts: readonly string[],
  isTag: boolean,
): Statement & { readonly op: "match" } {
  const isPrefix = endsAtZero(step) && !isTag;
  return {
    op: "match",
    texts: texts.map((text) => withEnd([...(encodeText(text, step.encoding) ?? [256])], step, isPrefix)),
    isPrefix,
  };
}

export function refusal(code: RefusalCode, path: string, problem: string): Statement {
  return { op: "refuse", code, path, problem };
}

/** The bytes with which a constant begins. */
function constantBytes(step: BytesStep, value: SchemaValue): readonly number[] | undefined {
  if (step.form !== "bytes" && step.form !== "utf8") return undefined;
  const bytes = step.form === "bytes" ? bytesOf(value) : encodeText(String(value), step.encoding);
  return bytes && withEnd([...bytes], step, endsAtZero(step));
}

/** Adds the terminator, or the bytes that fill a fixed size. After a first zero any bytes can follow if `isPrefix`. */
function withEnd(
  bytes: readonly number[],
  { extent, fill, encoding }: BytesStep,
  isPrefix: boolean,
): readonly number[] {
  const unit = isUtf16(encoding) ? 2 : 1;
  if (extent.kind === "stop") return [...bytes, ...Array<number>(unit).fill(extent.byte)];
  if (extent.kind !== "fixed" || fill === undefined) return bytes;
  const missing = Math.max(0, extent.count - bytes.length);
  return [...bytes, ...Array.from({ length: isPrefix ? Math.min(unit, missing) : missing }, () => fill)];
}

const safeMax = 2n ** 53n - 1n;
