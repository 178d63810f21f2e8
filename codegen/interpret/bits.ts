/** Where a number is, and how its bits are put together. */
export interface BitField {
  /** Offset in bits from the start of the frame. */
  readonly bit: number;
  readonly bits: number;
  readonly order: NumberOrder;
}

/** The order of a number's bytes, or that of its bits if it shares a byte with others. */
export interface NumberOrder {
  readonly of: "bytes" | "bits";
  readonly first: "big" | "little";
}

/**
 * Tracks the byte or bit order of each number in a frame. A number that starts inside a byte has the order of the bits
 * before it. In a bit-packed version the values after a flag also start inside bytes, but keep their byte order.
 */
export class NumberOrders {
  isBitPacked = false;
  /** The order of the bits in the byte that is not yet complete; `undefined` for those of flags in a bit-packed version. */
  #before: "big" | "little" | undefined;
  /** The order of the number that was read last. */
  last: NumberOrder = { of: "bytes", first: "big" };

  /** Whether the bits of the byte that is not yet complete begin at its lowest one. */
  get isLowFirst(): boolean {
    return this.#before === "little";
  }

  /** `bit`: where the number begins. */
  next(bit: number, bits: number, first: "big" | "little", isFlag: boolean): NumberOrder {
    this.last = this.#next(bit, bits, first, isFlag);
    return this.last;
  }

  #next(bit: number, bits: number, first: "big" | "little", isFlag: boolean): NumberOrder {
    if (bits % 8 !== 0) {
      const order = bit % 8 === 0 ? first : (this.#before ?? "big");
      this.#before = this.isBitPacked && isFlag && order === "big" ? undefined : order;
      return { of: "bits", first: order };
    }
    if (bit % 8 === 0 || this.#before === undefined) return { of: "bytes", first };
    return { of: "bits", first: this.#before };
  }
}

/** Reads an unsigned integer. It may begin and end within a byte. */
export function readInteger(frame: Uint8Array, { bit, bits, order }: BitField): bigint {
  if (order.of === "bytes") {
    const bytes = bytesAt(frame, bit, bits / 8);
    const digits = Buffer.from(order.first === "little" ? bytes.toReversed() : bytes).toString("hex");
    return digits === "" ? 0n : BigInt(`0x${digits}`);
  }
  let value = 0n;
  for (let index = 0; index < bits; index++) {
    const at = bit + index;
    const byte = frame[at >> 3] ?? 0;
    // In the little order the lowest bit of a byte comes first, and the lowest bit of the number.
    if (order.first === "little") value |= BigInt((byte >> (at & 7)) & 1) << BigInt(index);
    else value = (value << 1n) | BigInt((byte >> (7 - (at & 7))) & 1);
  }
  return value;
}

/** The next `count` bytes from a bit on. */
export function bytesAt(frame: Uint8Array, bit: number, count: number): Uint8Array {
  const start = bit >> 3;
  const used = bit & 7;
  if (used === 0) return frame.subarray(start, start + count);
  return Uint8Array.from({ length: count }, (_, index) => {
    const pair = ((frame[start + index] ?? 0) << 8) | (frame[start + index + 1] ?? 0);
    return (pair >> (8 - used)) & 0xff;
  });
}

/** Writes bits one after the other. */
export class BitWriter {
  readonly #bytes: number[] = [];
  readonly #orders = new NumberOrders();
  /** Number of bits that are written. */
  #bit = 0;

  constructor(isBitPacked = false) {
    this.#orders.isBitPacked = isBitPacked;
  }

  get bit(): number {
    return this.#bit;
  }

  /** Writes an integer. Only its lowest bits are taken. */
  integer(value: bigint, bits: number, order: "big" | "little", isFlag = false): void {
    const { of, first } = this.#orders.next(this.#bit, bits, order, isFlag);
    if (of === "bytes") {
      const digits = BigInt.asUintN(bits, value)
        .toString(16)
        .padStart(bits / 4, "0");
      const bytes = Buffer.from(digits, "hex");
      this.put(first === "little" ? bytes.reverse() : bytes);
      return;
    }
    for (let index = 0; index < bits; index++) {
      const shift = BigInt(first === "little" ? index : bits - 1 - index);
      this.#put((value >> shift) & 1n, first === "little" ? this.#bit & 7 : 7 - (this.#bit & 7));
    }
  }

  /** Writes whole bytes, which may begin within a byte. */
  put(bytes: Uint8Array): void {
    const used = this.#bit & 7;
    for (const byte of bytes) {
      if (used === 0) this.#bytes.push(byte);
      else {
        this.#bytes[this.#bytes.length - 1] = (this.#bytes.at(-1) ?? 0) | (byte >> used);
        this.#bytes.push((byte << (8 - used)) & 0xff);
      }
    }
    this.#bit += bytes.length * 8;
  }

  /** Drops all but the first bytes. */
  truncate(count: number): void {
    this.#bytes.length = count;
    this.#bit = count * 8;
  }

  /** Leaves the rest of a byte zero. Returns the number of bits. */
  fillByte(): number {
    const count = -this.#bit & 7;
    this.#bit += count;
    return count;
  }

  /** The bytes from the start on, of which the last may be unfinished. */
  bytes(): Uint8Array {
    return Uint8Array.from(this.#bytes);
  }

  #put(bit: bigint, shift: number): void {
    if ((this.#bit & 7) === 0) this.#bytes.push(0);
    this.#bytes[this.#bytes.length - 1] = (this.#bytes.at(-1) ?? 0) | (Number(bit) << shift);
    this.#bit++;
  }
}

export function withoutTrailingZeros(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
}
