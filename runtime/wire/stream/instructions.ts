import type { WireErrorCode } from "../wire-error.ts";
import type { Line } from "./line.ts";

/** How to find the end of a family's frames. The generator writes it. */
export interface FrameEnd {
  readonly instructions: readonly FrameInstruction[];
  /** The schema's `maxSize` in bytes. */
  readonly maxSize?: number | undefined;
  /** The number of bytes that precede each frame and are not part of it. */
  readonly prefixSize?: number | undefined;
  /**
   * The line (the delimiters and escaping) of the frames. Its delimiters end the frames, so there are no instructions.
   */
  readonly line?: Line | undefined;
  /** The family is among the schema's openings, so its frame can be missing. */
  readonly isOpening?: boolean | undefined;
  readonly search?: FrameSigns | undefined;
}

/** What distinguishes the frames of a family from other bytes, when a reader searches for the next frame. */
export interface FrameSigns {
  /** Bytes that every frame has at the same offset. */
  readonly marker?: { readonly offset: number; readonly bytes: readonly number[] } | undefined;
  /** The number of bits in that marker and in the checksums. Other bytes match them only by chance. */
  readonly checkedBits: number;
  /** The name of the message that has all unlisted tags. */
  readonly unlisted?: string | undefined;
  /** Only code of 0.5.0 and before has it. The type lets the compiler say what to do. */
  readonly instructions?: "run hawser generate";
}

/**
 * One instruction for finding the end of a frame. The reader has a position, one number, registers and a stack. So it
 * can stop at any byte and resume later, without reading anything twice. `target` is the index of an instruction.
 */
export type FrameInstruction = Readonly<
  /** Moves the position. */
  | { op: "skip"; bits: number }
  /** Skips as many elements of `size` bytes as the number says. */
  | { op: "take"; size: number }
  /** Advances to a multiple of `size` bytes. */
  | { op: "align"; size: number }
  /** Advances past the next byte with this value. */
  | { op: "until"; byte: number }
  /** Refuses the first byte that differs. */
  | { op: "expect"; bytes: readonly number[]; code: WireErrorCode; path: string }
  /** Reads the number. With `lowFirst` the lowest bit of a byte comes first, and with `little` the lowest byte. */
  | { op: "read"; bits: number; isSigned: boolean; order: "big" | "little" | "lowFirst" }
  /** Reads the number as a varint of at most `size` bytes. A signed one has zigzag. */
  | { op: "varint"; size: number; isSigned: boolean; path: string }
  /** A text begins here. */
  | { op: "mark" }
  /** The number becomes the index of the text since the mark, or -1. With `isPrefix` further bytes may follow the text. */
  | { op: "match"; texts: readonly (readonly number[])[]; isPrefix: boolean }
  /** Multiplies the number and subtracts `more`. Refuses a negative result. */
  | { op: "scale"; times: number; more: number; path: string }
  /** `store` and `load` move the number. `save` and `restore` use the stack. */
  | { op: "store" | "load" | "save" | "restore"; register: number }
  /** Goes to the target of the range that has the number, or else to `target`. Each range is `[min, max, target]`; they are sorted. */
  | { op: "branch"; ranges: readonly (readonly [number, number, number])[]; target: number }
  /** Repeats what follows as often as the number says, then goes to `target`. Each round takes at least `size` bytes. */
  | { op: "repeat"; size: number; target: number }
  /** `next` ends a round and goes to its beginning, unless it was the last or took no bits. */
  | { op: "next" | "call"; target: number }
  /** `last` makes this round the last. `length`: the frame ends after as many bytes as the number says. */
  | { op: "last" | "return" | "length" | "end" }
  /** The number replaces `{}` in the problem. */
  | { op: "refuse"; code: WireErrorCode; path: string; problem: string }
>;

/** For frames with a big-endian length prefix of `size` bytes, as in DNS over TCP. The length excludes the prefix. */
export function lengthPrefix(size: 1 | 2 | 3 | 4): FrameEnd {
  const read = { op: "read", bits: size * 8, isSigned: false, order: "big" } as const;
  return { instructions: [read, { op: "length" }, { op: "end" }], prefixSize: size };
}
