import { type Cipheriv, createCipheriv } from "node:crypto";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";

/**
 * Random values that callers cannot guess, and that are equal on all members and in each replay. Whoever can read the log
 * can compute them.
 */
export interface Random {
  /** A number from 0 to below 1, like `Math.random()`. */
  number(): number;
  /** A whole number from `min` to below `max`, like `crypto.randomInt()`. Each is equally likely. */
  integer(min: number, max: number): number;
  /** At most 65,536 bytes. */
  bytes(length: number): Uint8Array;
  /** A UUID of version 4. */
  uuid(): string;
}

/** The bytes behind `context.random`. Each call of the state machine has a stream of its own. */
export class RandomStreams {
  readonly #streams = new WeakMap<ApplyContext, { readonly cipher: Cipheriv; position: number }>();

  take(context: ApplyContext, length: number): Buffer {
    const stream = this.#streams.getOrInsertComputed(context, () => ({ cipher: keyStream(context), position: 0 }));
    stream.position += length;
    return stream.cipher.update(new Uint8Array(length));
  }

  /** Lets the call take its last bytes again. */
  rewind(context: ApplyContext, length: number): void {
    const stream = this.#streams.get(context);
    this.#streams.delete(context);
    if (stream !== undefined) this.take(context, stream.position - length);
  }
}

/** Creates `context.random`. Logs depend on how each function turns the bytes into its value, so that can never change. */
export function randomOf(take: (length: number) => Buffer): Random {
  const take53Bits = () => Number(take(8).readBigUInt64BE() >> 11n);
  return {
    number: () => take53Bits() / 2 ** 53,
    integer(min, max) {
      const count = max - min;
      if (![min, max, count].every(Number.isSafeInteger) || count < 1)
        throw ownError(
          new RangeError("random.integer takes two whole numbers, and the second must be the greater one"),
        );
      // Numbers beyond the last whole multiple of the count would favour low results.
      const end = 2 ** 53 - (2 ** 53 % count);
      let drawn = take53Bits();
      while (drawn >= end) drawn = take53Bits();
      return min + (drawn % count);
    },
    bytes(length) {
      if (!Number.isInteger(length) || length < 0 || length > BYTES_MAX)
        throw ownError(new RangeError(`random.bytes takes a whole number from 0 to ${BYTES_MAX}`));
      return new Uint8Array(take(length));
    },
    uuid() {
      const bytes = take(16);
      // The version and the variant (RFC 9562, section 5.4).
      bytes[6] = (bytes.readUInt8(6) & 0x0f) | 0x40;
      bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80;
      return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    },
  };
}

/** AES-128 in counter mode. The call's id is the upper half of the counter, so the calls of an entry share no block. */
function keyStream(context: ApplyContext): Cipheriv {
  const seed = systemCallsOf(context).seed();
  if (seed === undefined) throw ownError(new TypeError("random needs this release of hawser on all members"));
  const counter = Buffer.alloc(16);
  counter.writeBigUInt64BE(BigInt(context.id));
  return createCipheriv("aes-128-ctr", seed, counter);
}

const BYTES_MAX = 65_536;
