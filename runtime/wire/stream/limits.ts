/** Bytes of a frame in a stream, if the schema has no `maxSize`. A peer cannot make a reader collect more. Python and Go have the same. */
export const frameSizeMax: number = 67_108_864;

/**
 * How long a socket may stay idle after `read` has reached the end of its input, unless it has a timeout of its own.
 * Without this limit, a peer that never reads its answers would keep it open for ever.
 */
export const halfOpenIdleMs: number = 60_000;

/** The bounds that keep the memory of a search for frames, and its time for each byte, independent of the stream's size. */
export interface SearchLimits {
  /**
   * Unfinished frames of a search, above which it begins no more long ones at offsets without any evidence of a frame.
   */
  readonly candidatesMax: number;
  /** Bytes that a search keeps at most, and so the largest frame that it finds. Other bytes often look like a huge frame's header. */
  readonly candidateBytesMax: number;
  /** Bytes within which a frame at such a place must say its size, so that trying every place stays cheap. */
  readonly unmeasuredBytesMax: number;
  /** Bytes that are read ahead, to judge a doubtful length and to tell the side of a raw stream. */
  readonly aheadBytes: number;
}

export const searchLimits: SearchLimits = {
  candidatesMax: 4096,
  candidateBytesMax: 4_194_304,
  unmeasuredBytesMax: 4096,
  aheadBytes: 131_072,
};
