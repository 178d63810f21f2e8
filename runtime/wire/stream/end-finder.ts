import { lengthOutOfRange, WireError, type WireErrorCode } from "../wire-error.ts";
import type { FrameInstruction } from "./instructions.ts";
import { type Shortcut, shortcutsOf, sizeBy } from "./shortcuts.ts";

/**
 * An instruction with the properties of all kinds. Engines are much faster if all objects in one place have the same
 * shape.
 */
interface Operation {
  readonly op: FrameInstruction["op"];
  readonly bits: number;
  readonly size: number;
  readonly byte: number;
  readonly bytes: readonly number[];
  readonly isSigned: boolean;
  readonly order: "big" | "little" | "lowFirst";
  readonly texts: readonly (readonly number[])[];
  readonly isPrefix: boolean;
  readonly times: number;
  readonly more: number;
  readonly register: number;
  readonly ranges: readonly (readonly [number, number, number])[];
  readonly target: number;
  readonly code: WireErrorCode;
  readonly path: string;
  readonly problem: string;
}

/** Finds where a frame ends, while its bytes arrive. */
export class EndFinder {
  /** The size of the frame, as soon as it is known; else -1. */
  size = -1;
  /** The frame has at least this many bytes. */
  needed = 0;
  /** What is wrong with a frame whose size is known. The caller takes it. */
  refusal: unknown;
  readonly #operations: readonly Operation[];
  readonly #shortcuts: readonly (Shortcut | undefined)[];
  readonly #maxSize: number;
  readonly #registers: number[] = [];
  readonly #stack: number[] = [];
  #next = 0;
  /** The position: whole bytes from the start of the frame, and further bits. */
  #at = 0;
  #bit = 0;
  #number = 0;
  /** Where the last number or text begins. */
  #markAt = 0;
  #markBit = 0;
  #bytes: Uint8Array = noBytes;
  #start = 0;
  /** This many bytes of the frame can be read. */
  #limit = 0;

  constructor(instructions: readonly FrameInstruction[], maxSize: number) {
    this.#operations = operationsOf(instructions);
    this.#shortcuts = shortcutsOf(instructions);
    this.#maxSize = maxSize;
  }

  /**
   * Continues with the frame that has `count` bytes so far, from `start` on. Returns its size if it is complete, and
   * begins the next one. Returns -1 if it needs more bytes.
   */
  find(bytes: Uint8Array, start: number, count: number): number {
    const shortcut = this.#next === 0 ? this.#shortcuts[bytes[start] as number] : undefined;
    const size = shortcut === undefined ? -1 : sizeBy(shortcut, bytes, start, start + count);
    return size !== -1 && size <= this.#maxSize ? size : this.#walk(bytes, start, count);
  }

  #walk(bytes: Uint8Array, start: number, count: number): number {
    this.#bytes = bytes;
    this.#start = start;
    this.#limit = Math.min(count, this.size === -1 ? this.#maxSize : this.size);
    try {
      while (this.#step(this.#operations[this.#next++] as Operation));
      this.#next--;
    } catch (error) {
      if (this.size === -1) throw error;
      this.refusal = error;
      this.#next = this.#operations.length - 1;
    }
    // An idle connection must not keep its last frame in memory.
    this.#bytes = noBytes;
    const { size, needed } = this;
    if (size === -1 && needed > this.#maxSize) throw this.#tooLarge(`at least ${needed}`);
    // If a frame is too short for its header, the decoder reports the error.
    if (size === -1 || size > count) return -1;
    this.size = -1;
    this.#next = this.#at = this.#bit = 0;
    return size;
  }

  /** Returns false at the end, and if the operation needs more bytes. In the second case the operation runs again later. */
  #step(operation: Operation): boolean {
    switch (operation.op) {
      case "read":
        return this.#read(operation);
      case "branch":
        this.#next = targetOf(operation, this.#number);
        return true;
      case "skip":
        this.#skip(operation.bits);
        return true;
      case "scale":
        this.#number = this.#number * operation.times - operation.more;
        if (this.#number < 0) throw lengthOutOfRange(operation.path, this.#markAt, this.#number, "the smallest is 0");
        return true;
      case "varint":
        return this.#varint(operation);
      case "length":
        this.#endAt(this.#at + this.#number);
        return true;
      case "end":
        if (this.size === -1) this.#endAt(this.#bit === 0 ? this.#at : this.#at + 1);
        return false;
      case "take":
        this.#at += this.#number * operation.size;
        return true;
      case "expect":
        return this.#expect(operation);
      case "until":
        return this.#until(operation.byte);
      case "match":
        return this.#match(operation);
      default:
        this.#control(operation);
        return true;
    }
  }

  /** The operations that need no bytes, and are rare in headers. */
  #control({ op, register, size, target, code, path, problem }: Operation): void {
    const stack = this.#stack;
    if (op === "store") this.#registers[register] = this.#number;
    else if (op === "load") this.#number = this.#registers[register] ?? 0;
    else if (op === "save") stack.push(this.#registers[register] ?? 0);
    else if (op === "restore") this.#registers[register] = stack.pop() as number;
    else if (op === "return") this.#next = stack.pop() as number;
    else if (op === "last") stack[stack.length - 2] = 1;
    else if (op === "mark") this.#mark();
    else if (op === "align") this.#skip((size * 8 - ((this.#at * 8 + this.#bit) % (size * 8))) % (size * 8));
    else if (op === "refuse")
      throw new WireError(code, path, this.#markAt, problem.replace("{}", String(this.#number)));
    else if (op === "call") {
      stack.push(this.#next);
      this.#next = target;
    } else {
      const bit = this.#at * 8 + this.#bit;
      const isStuck = op === "next" && stack.pop() === bit;
      const rounds = op === "next" ? (stack.pop() as number) - 1 : this.#number;
      const needed = this.#at + rounds * size;
      if (needed > this.#maxSize) throw this.#tooLarge(`at least ${needed}`);
      const goesOn = rounds > 0 && !isStuck;
      if (goesOn) stack.push(rounds, bit);
      if (goesOn === (op === "next")) this.#next = target;
    }
  }

  #endAt(size: number): void {
    if (size > this.#maxSize) throw this.#tooLarge(String(size));
    this.size = size;
    if (size < this.#limit) this.#limit = size;
  }

  #read({ bits, isSigned, order }: Operation): boolean {
    if (!this.#has(bits)) return false;
    this.#mark();
    const bytes = this.#bytes;
    const first = this.#start + this.#at;
    const bit = this.#bit;
    let number = 0;
    if (bit + bits <= 8) {
      number = ((bytes[first] as number) >> (order === "lowFirst" ? bit : 8 - bit - bits)) & ((1 << bits) - 1);
    } else if (order !== "lowFirst" && (bits & 7) === 0) {
      const count = bits >> 3;
      const isLittle = order === "little";
      // The sign is taken first, because a negative number of 64 bits would not be exact without it.
      for (let index = 0; index < count; index++) {
        const byte = this.#byte(this.#at + (isLittle ? count - 1 - index : index), bit);
        number = index === 0 && isSigned ? (byte << 24) >> 24 : number * 256 + byte;
      }
    } else {
      for (let index = 0; index < bits; index++) {
        const at = bit + (order === "lowFirst" ? bits - 1 - index : index);
        const one = ((bytes[first + (at >> 3)] as number) >> (order === "lowFirst" ? at & 7 : 7 - (at & 7))) & 1;
        number = index === 0 && isSigned ? 0 - one : number * 2 + one;
      }
    }
    this.#number = isSigned && bit + bits <= 8 ? (number << (32 - bits)) >> (32 - bits) : number;
    this.#skip(bits);
    return true;
  }

  #varint({ size, isSigned, path }: Operation): boolean {
    this.#mark();
    let number = 0;
    for (let index = 0, weight = 1; index < size; index++, weight *= 128) {
      if (!this.#has(index * 8 + 8)) return false;
      const byte = this.#byte(this.#at + index, this.#bit);
      number += (byte & 0x7f) * weight;
      if (byte > 0x7f) continue;
      this.#number = !isSigned ? number : number % 2 === 0 ? number / 2 : (-1 - number) / 2;
      this.#at += index + 1;
      return true;
    }
    throw new WireError("ERR_WIRE_OUT_OF_RANGE", path, this.#at, `takes more than ${size} bytes`);
  }

  #expect({ bytes, code, path }: Operation): boolean {
    for (let index = 0; index < bytes.length; index++) {
      if (!this.#has(index * 8 + 8)) return false;
      const found = this.#byte(this.#at + index, this.#bit);
      if (found === bytes[index]) continue;
      const problem = `begins with ${hex([...bytes.slice(0, index), found])}, expected ${hex(bytes)}`;
      throw new WireError(code, path, this.#at, problem);
    }
    this.#at += bytes.length;
    return true;
  }

  /** The position moves on while it waits, so that no byte is searched twice. */
  #until(byte: number): boolean {
    while (this.#has(8)) if (this.#byte(this.#at++, this.#bit) === byte) return true;
    return false;
  }

  #match({ texts, isPrefix }: Operation): boolean {
    if (!this.#has(0)) return false;
    const size = this.#at - this.#markAt;
    this.#number = texts.findIndex(
      (text) =>
        (isPrefix ? text.length <= size : text.length === size) &&
        text.every((byte, index) => this.#byte(this.#markAt + index, this.#markBit) === byte),
    );
    return true;
  }

  #has(bits: number): boolean {
    this.needed = this.#at + ((this.#bit + bits + 7) >> 3);
    return this.needed <= this.#limit;
  }

  /** Eight bits. After a flag of a bit-packed version they are in two bytes. */
  #byte(at: number, bit: number): number {
    const first = this.#bytes[this.#start + at] as number;
    return bit === 0 ? first : ((first << bit) | ((this.#bytes[this.#start + at + 1] as number) >> (8 - bit))) & 0xff;
  }

  #skip(bits: number): void {
    const all = this.#bit + bits;
    this.#bit = all & 7;
    this.#at += (all - this.#bit) / 8;
  }

  #mark(): void {
    this.#markAt = this.#at;
    this.#markBit = this.#bit;
  }

  #tooLarge(size: string): WireError {
    return new WireError("ERR_WIRE_TOO_LARGE", "frame", 0, `has ${size} bytes, maxSize is ${this.#maxSize}`);
  }
}

export const noBytes: Uint8Array = /* @__PURE__ */ new Uint8Array(0);

function targetOf({ ranges, target }: Operation, number: number): number {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const range = ranges[middle] as Operation["ranges"][number];
    if (number < range[0]) high = middle;
    else if (number > range[1]) low = middle + 1;
    else return range[2];
  }
  return target;
}

function operationsOf(instructions: readonly FrameInstruction[]): readonly Operation[] {
  let operations = known.get(instructions);
  if (operations === undefined) {
    // The last one ends a refused frame.
    operations = [...instructions.map((instruction) => Object.assign(blankOperation(), instruction)), blankOperation()];
    known.set(instructions, operations);
  }
  return operations;
}

const known = /* @__PURE__ */ new WeakMap<readonly FrameInstruction[], readonly Operation[]>();

function blankOperation(): Operation {
  return {
    op: "end",
    bits: 0,
    size: 0,
    byte: 0,
    bytes: [],
    isSigned: false,
    order: "big",
    texts: [],
    isPrefix: false,
    times: 0,
    more: 0,
    register: 0,
    ranges: [],
    target: 0,
    code: "ERR_WIRE_INVALID_VALUE",
    path: "",
    problem: "",
  };
}

function hex(bytes: readonly number[]): string {
  return bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
}
