import { isFlagBit } from "../model/bit-layout.ts";
import type { NumberStep } from "../model/model.ts";
import type { GroupMember } from "./bit-groups.ts";
import { bytesAt, NumberOrders, readInteger } from "./bits.ts";
import type { FixedRun } from "./fixed-runs.ts";
import { type FramePart, notePart } from "./frame-part.ts";
import { shortestForm } from "./number-form.ts";
import { isSafe, unsafe } from "./number-meaning.ts";
import { outOfRange, truncatedValue, type WireProblem } from "./wire-problem.ts";

/**
 * An error further on in the frame, which decoders report before an error in the current value. It is computed only
 * when needed.
 */
export type PendingProblem = () => WireProblem;

/** The read position in a frame, and the end of the innermost scope. */
export class FrameCursor {
  frame: Uint8Array;
  /** The parts in the order in which they were read. */
  readonly parts: FramePart[] = [];
  readonly orders: NumberOrders = new NumberOrders();
  /** Offset of the next bit. */
  bit = 0;
  /** Where the innermost scope ends, in bytes. */
  end: number;
  /** Whether a pending error has replaced an error in an earlier field. */
  hasHiddenProblem = false;
  hasOverlongNumber = false;
  #copy = new Uint8Array(0);

  constructor(frame: Uint8Array) {
    this.frame = frame;
    this.end = frame.length;
  }

  /** Offset of the byte that holds the next bit. */
  get byte(): number {
    return this.bit >> 3;
  }

  /** Refuses a value that goes beyond the end. `at` is its start. */
  require(bits: number, path: string, at: number): void {
    const end = Math.ceil((this.bit + bits) / 8);
    if (end > this.end) throw truncatedValue(path, at, this.end, end - at);
  }

  /**
   * The error for the first fixed-size run that is truncated. Decoders report the truncation before any error in the value
   * that precedes those runs.
   */
  missing(first: FixedRun | undefined, start: number = this.byte): PendingProblem | undefined {
    const { end } = this;
    if (first === undefined || first.totalSize <= end - start) return undefined;
    return () => {
      this.hasHiddenProblem = true;
      let [run, offset] = [first, start];
      while (run.size <= end - offset && run.next !== undefined) {
        offset += run.size;
        run = run.next;
      }
      return truncatedValue(run.path, offset, end, run.size);
    };
  }

  /** The error for the first member of a bit group that does not fit. The members start at bit `from`, and belong to `owner`. */
  missingMember(members: readonly GroupMember[], from: number, owner: string): WireProblem | undefined {
    let bit = from;
    for (const { name, bits } of members) {
      const [at, end] = [bit >> 3, Math.ceil((bit + bits) / 8)];
      if (end > this.end) {
        this.hasHiddenProblem ||= bit > from;
        return truncatedValue(`${owner}.${name}`, at, this.end, end - at);
      }
      bit += bits;
    }
    return undefined;
  }

  /** Reads a value of `size` bytes, as if zeros followed the end of the scope. Parts keep only the bits that the frame has. */
  withZeros<Result>(size: number, read: () => Result): Result {
    const { frame, end, byte: start } = this;
    const first = this.parts.length;
    this.frame = this.#scratch(start + size);
    this.frame.fill(0, end, start + size);
    this.end = start + size;
    try {
      return read();
    } finally {
      this.frame.set(frame.subarray(end, start + size), end);
      this.frame = frame;
      this.end = end;
      this.bit = end * 8;
      this.parts.push(...this.parts.splice(first).map((part) => cutAt(part, end)));
    }
  }

  /** A copy of the frame with at least so many bytes. One copy serves all values, so that the work stays linear. */
  #scratch(size: number): Uint8Array {
    if (this.#copy.length < Math.max(size, this.frame.length)) {
      this.#copy = new Uint8Array(Math.max(size, this.frame.length) * 2);
      this.#copy.set(this.frame);
    }
    return this.#copy;
  }

  /** Takes the next bytes, which are known to be there. */
  take(count: number): Uint8Array {
    const bytes = bytesAt(this.frame, this.bit, count);
    this.bit += count * 8;
    return this.frame === this.#copy ? bytes.slice() : bytes;
  }

  /** Takes the number of a value that begins at the byte `at`. */
  integer(step: NumberStep, path: string, at: number): bigint {
    const from = this.bit;
    const number = this.#anyForm(step, path, at);
    const bits = this.bit - from;
    if (step.bytesMax !== undefined && bits > step.bytesMax * 8)
      throw outOfRange(path, at, number, `which takes more than ${step.bytesMax} bytes`);
    const isLong = bits > (step.coding === "fixed" ? step.bits : 8);
    if (isLong && bits > shortestForm(step, number).reduce((sum, piece) => sum + piece.bits, 0)) {
      if (step.isShortest) throw outOfRange(path, at, number, "which is not in its shortest form");
      this.hasOverlongNumber = true;
    }
    return number;
  }

  #anyForm(step: NumberStep, path: string, at: number): bigint {
    if (step.coding !== "fixed") return this.#varintBytes(step, path, at);
    this.require(step.bits, path, at);
    const { bit } = this;
    const order = this.orders.next(bit, step.bits, step.order, isFlagBit(step));
    const number = readInteger(this.frame, { bit, bits: step.bits, order });
    this.bit += step.bits;
    const { longer = [] } = step;
    const announced = Number(number) - (2 ** step.bits - longer.length);
    if (announced >= 0 && announced < longer.length) {
      const next = longer[announced];
      if (next !== null && next !== undefined) return this.count(next, path, at);
      throw outOfRange(path, at, Number(number), "which is not allowed");
    }
    return step.isSigned ? BigInt.asIntN(step.bits, number) : number;
  }

  /** Takes a number that must be exact in a program, such as a length. */
  count(step: NumberStep, path: string, at: number): bigint {
    const start = this.byte;
    const number = this.integer(step, path, at);
    if (step.value === "number" && !isSafe(number)) throw unsafe(path, start, number);
    return number;
  }

  /** Records what was read since the bit `from`. `order` is that of a number, which was read last. */
  note(
    from: number,
    { path, doc }: { readonly path: string; readonly doc?: string | undefined },
    text: string,
    { order, ...wire }: Pick<FramePart, "number" | "tag"> & { readonly order?: NumberStep["order"] } = {},
  ): void {
    const bitCount = this.bit - from;
    const { of, first } = this.orders.last;
    const sharesByte = from % 8 !== 0 || bitCount % 8 !== 0;
    const isLowFirst = order !== undefined && sharesByte && of === "bits" && first === "little";
    const isWhole = bitCount % 8 === 0 && !isLowFirst;
    const bytes = isWhole ? bytesAt(this.frame, from, bitCount / 8) : new Uint8Array(0);
    const part = { bit: from, bitCount, bytes, path, text, doc, ...wire };
    notePart(this.parts, isLowFirst ? { ...part, isLowFirst } : part);
  }

  /** A varint. */
  #varintBytes({ bits, coding }: NumberStep, path: string, at: number): bigint {
    const limit = 2n ** BigInt(bits);
    let number = 0n;
    for (let shift = 0; ; shift += 7) {
      this.require(8, path, at);
      const [byte = 0] = this.take(1);
      number |= BigInt(byte & 0x7f) << BigInt(shift);
      if (number >= limit || (byte >= 0x80 && shift + 7 >= bits))
        throw outOfRange(path, at, number, `the largest is ${limit - 1n}`);
      if (byte < 0x80) return coding === "zigzag" ? (number >> 1n) ^ -(number & 1n) : number;
    }
  }
}

/** A part without what lies after the byte `end`. */
function cutAt(part: FramePart, end: number): FramePart {
  const bit = Math.min(part.bit, end * 8);
  const bitCount = Math.min(part.bitCount, end * 8 - bit);
  const text = bitCount === 0 && part.bitCount > 0 ? `${part.text} (left out)` : part.text;
  return { ...part, bit, bitCount, text, bytes: part.bytes.slice(0, bitCount >> 3) };
}
