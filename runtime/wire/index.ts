/**
 * Entry point `hawser/wire`: the functions that generated codecs call. Programs rarely need more of it than
 * `WireError`.
 */
export * from "./addresses.ts";
export * from "./bit-packing.ts";
export * from "./crc32.ts";
export * from "./ends.ts";
export * from "./integers.ts";
export * from "./odd-integers.ts";
export * from "./own-functions.ts";
export type { Checksum, OwnType as CustomCodec, OwnType, OwnValue, WrittenFrame } from "./own-type.ts";
export * from "./scalars.ts";
export * from "./shared-bits.ts";
export { copyInto, hasRoom, reserve, Slab } from "./slab.ts";
export * from "./strings.ts";
export * from "./target.ts";
export * from "./values.ts";
export * from "./varints.ts";
export * from "./wire-error.ts";
