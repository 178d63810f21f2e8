import { SEED_BYTES } from "../../protocol/replicated/current-entry.ts";

/** The seed of an entry in a test. It is no secret, so that each run of the test gets the same random values. */
export function testSeed(number: number): Uint8Array {
  const seed = new Uint8Array(SEED_BYTES);
  new DataView(seed.buffer).setFloat64(0, number);
  return seed;
}
