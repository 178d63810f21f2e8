import { WireError } from "../wire-error.ts";

/** The frames of one family. Its functions throw WireError. */
export interface FrameFormat {
  readonly family: string;
  /** How the frames lie in a stream; `undefined` if nothing says where one ends. */
  readonly framing: Framing | undefined;
  decode(frame: Uint8Array): Decoded;
}

export interface Framing {
  /** The bytes before each frame that are not part of it. */
  readonly prefixBytes: number;
  /** Bytes that every frame has at the same offset, by which one can be found among other bytes. */
  readonly marker: { readonly offset: number; readonly bytes: readonly number[] } | undefined;
  /** The number of bits in that marker and in the checksums. Other bytes match them only by chance. */
  readonly checkedBits: number;
  /** Larger frames are not collected. */
  readonly maxSize: number;
  /**
   * Makes a function for one frame. That function is called with ever more bytes from the start of the frame, until it
   * returns the frame's size with its prefix. The size can be more than the bytes so far.
   */
  measurer(maxSize: number): (bytes: Uint8Array) => number | undefined;
}

export interface Decoded {
  readonly message: unknown;
  /** Set if frames carry their version. */
  readonly version: number | undefined;
  /** The family keeps this message without listing it. */
  readonly isUnlisted: boolean;
}

/** The result of reading some bytes as a family: a message, or the reason why they are not one. */
export interface Reading {
  readonly family: string;
  readonly bytes: Uint8Array;
  readonly result: Decoded | WireError;
}

export function readAs(format: FrameFormat, bytes: Uint8Array): Reading {
  return { family: format.family, bytes, result: orWireError(() => format.decode(bytes)) };
}

export function orWireError<Result>(run: () => Result): Result | WireError {
  try {
    return run();
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}

export function isListed({ result }: Reading): boolean {
  return !(result instanceof WireError || result.isUnlisted);
}

/** Whether a reading is likelier than another: a listed message, then an unlisted one, then the later error. */
export function isLikelier(reading: Reading, other: Reading | undefined): boolean {
  return other === undefined || progressOf(reading) > progressOf(other);
}

function progressOf({ result }: Reading): number {
  if (result instanceof WireError) return result.offset;
  return result.isUnlisted ? Number.MAX_SAFE_INTEGER : Number.POSITIVE_INFINITY;
}
