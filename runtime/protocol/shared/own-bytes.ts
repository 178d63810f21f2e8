import { reserve } from "../../wire/index.ts";

/**
 * Copies the bytes that cross the public API, because their owner may change them: an application reuses its buffers,
 * and changes or transfers the bytes that it receives. So bytes from the application are copied at once, and the
 * application receives copies too.
 */

// `isBytes` is needed because `instanceof Uint8Array` is false for the arrays of another realm, which tests under jsdom or
// Jest have.
export { isBytes } from "../../wire/index.ts";

/**
 * V8 keeps arrays up to this length in its own heap. It allocates longer ones through the system, which takes about ten
 * times longer, so those should share memory.
 */
export const CHEAP_BYTES_MAX = 64;

/** Copies bytes from the application into memory that no application sees. Throws if their memory was transferred. */
export function copyIn(given: Uint8Array): Uint8Array {
  const { length } = given;
  if (length <= CHEAP_BYTES_MAX) return new Uint8Array(given);
  const slab = reserve(length);
  const start = slab.used;
  slab.bytes.set(given, start);
  return slab.take(start + length);
}

/** Copies bytes for the application into memory of their own, so that the application can transfer them. */
export function copyOut(kept: Uint8Array): Uint8Array {
  return new Uint8Array(kept);
}
