import type { FrameInstruction } from "./instructions.ts";

/**
 * A shortcut to the end of frames that begin with a given byte, if they need only their length: `number * times - more`
 * bytes follow it.
 */
export interface Shortcut {
  readonly offset: number;
  /** The bytes of a big-endian number. 0 stands for a varint, of which the shortcut takes those with one byte. */
  readonly size: number;
  readonly times: number;
  readonly more: number;
}

/**
 * The shortcut for each first byte. Most protocols have such headers, and running the instructions would take a quarter of
 * their time.
 */
export function shortcutsOf(instructions: readonly FrameInstruction[]): readonly (Shortcut | undefined)[] {
  let shortcuts = known.get(instructions);
  if (shortcuts === undefined) {
    shortcuts = Array.from({ length: 256 }, (_, byte) => shortcutFor(byte, instructions));
    known.set(instructions, shortcuts);
  }
  return shortcuts;
}

const known = /* @__PURE__ */ new WeakMap<readonly FrameInstruction[], readonly (Shortcut | undefined)[]>();

/** The size of the frame at `start`; -1 if it is not complete before `end`, or if the instructions have to decide. */
export function sizeBy({ offset, size, times, more }: Shortcut, bytes: Uint8Array, start: number, end: number): number {
  const first = start + offset;
  const content = first + (size === 0 ? 1 : size);
  if (content > end) return -1;
  let number = bytes[first] as number;
  // The highest bit is a sign, or says that a varint continues.
  if (number > 0x7f) return -1;
  for (let at = first + 1; at < content; at++) number = (number << 8) | (bytes[at] as number);
  const count = number * times - more;
  return count < 0 || count > end - content ? -1 : content + count - start;
}

/** Follows the instructions as far as the first byte determines their outcome. */
function shortcutFor(byte: number, instructions: readonly FrameInstruction[]): Shortcut | undefined {
  let [next, bit, number] = [0, 0, 0];
  for (let step = instructions[0]; step !== undefined; step = instructions[next]) {
    const shortcut = bit % 8 === 0 ? lengthAt(bit / 8, instructions.slice(next, next + 4)) : undefined;
    if (shortcut !== undefined) return shortcut;
    next++;
    if (step.op === "branch")
      next = step.ranges.find(([min, max]) => min <= number && number <= max)?.[2] ?? step.target;
    else if (step.op === "skip") bit += step.bits;
    else if (step.op === "read" && !step.isSigned && step.order !== "lowFirst" && bit + step.bits <= 8) {
      bit += step.bits;
      number = (byte >> (8 - bit)) & ((1 << step.bits) - 1);
    } else break;
  }
  return undefined;
}

function lengthAt(offset: number, [read, ...others]: readonly FrameInstruction[]): Shortcut | undefined {
  const scale = others[0]?.op === "scale" ? others[0] : undefined;
  const [length, end] = scale === undefined ? others : others.slice(1);
  if (length?.op !== "length" || end?.op !== "end") return undefined;
  const { times = 1, more = 0 } = scale ?? {};
  if (read?.op === "varint" && !read.isSigned) return { offset, size: 0, times, more };
  const isPlain = read?.op === "read" && read.order === "big" && read.bits % 8 === 0 && read.bits <= 32;
  return isPlain ? { offset, size: read.bits / 8, times, more } : undefined;
}
