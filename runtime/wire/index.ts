/**
 * Entry point `hawser/wire`: the functions that generated codecs call. Programs rarely need more of it than
 * `WireError`.
 */
export * from "./addresses.ts";
export * from "./bit-packing.ts";
export * from "./checksums.ts";
export * from "./crc32.ts";
export * from "./described-codec.ts";
export type { EncodedFrame } from "./encoded-frame.ts";
export * from "./encodings.ts";
export * from "./ends.ts";
export {
  refuseCodec as FrameMemory,
  refuseCodec as pack,
  refuseCodec as readBit,
  refuseCodec as requirePackedEnd,
  refuseCodec as setBit,
  requireCodeFormat,
} from "./generated-code.ts";
export * from "./integers.ts";
export type { Removals } from "./json/converted-values.ts";
export { type JsonCheck, type JsonCodec, type JsonOptions, jsonCodec, type ToJsonOptions } from "./json/json-codec.ts";
export { type JsonLimits, parseJson, RoundedNumber } from "./json/parse-json.ts";
export type * from "./json/shapes.ts";
export { type KnownContent, type KnownFields, withKnownFields } from "./known-fields.ts";
export { endMap, mapOf, newMap } from "./maps.ts";
export * from "./odd-integers.ts";
export * from "./own-functions.ts";
export type { Checksum, OwnType as CustomCodec, OwnType, OwnValue, WrittenFrame } from "./own-type.ts";
export { spendHeap } from "./reading-budget.ts";
export * from "./scalars.ts";
export { Scale } from "./scale.ts";
export * from "./shared-bits.ts";
export { checkedFrameEnd, copyInto, hasRoom, openSlab, openSlabIn, reserve, type Slab, targetOf } from "./slab.ts";
export { olderValue } from "./stored-rules.ts";
export { FrameCutter, frameMeasurer, type StreamOptions } from "./stream/frame-cutter.ts";
export { type FrameEnd, type FrameInstruction, type FrameSigns, lengthPrefix } from "./stream/instructions.ts";
export { frameOnLine, type Line } from "./stream/line.ts";
export { MessageReader } from "./stream/message-reader.ts";
export { type ChunkSource, type MessageStream, messageStream } from "./stream/message-stream.ts";
export type { SkipListener } from "./stream/skipping-readers.ts";
export { type DecodeAt, type DecoderOptions, type FamilyStream, StreamDecoder } from "./stream/stream-decoder.ts";
export * from "./strings.ts";
export type { Target } from "./target.ts";
export * from "./values.ts";
export * from "./varints.ts";
export * from "./wire-error.ts";
