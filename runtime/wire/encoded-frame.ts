/**
 * The result of an encoder: an ordinary `Uint8Array` that `fetch`, `Response` and `Blob` accept without a cast.
 *
 * Unlike `Uint8Array<ArrayBuffer>`, this type also compiles before TypeScript 5.7, and a variable that was inferred from
 * it still takes any other `Uint8Array`.
 */
export type EncodedFrame = {
  // biome-ignore lint/suspicious/noExplicitAny: no other type is assignable both to ArrayBuffer and from ArrayBufferLike
  readonly buffer: any;
  subarray(begin?: number, end?: number): EncodedFrame;
} & Uint8Array;
