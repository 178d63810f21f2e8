import type { Random } from "../shared/random.ts";

/** The sources for changes, besides random numbers. */
export interface MutationSources {
  readonly dictionary: readonly Uint8Array[];
  /** Returns another input of the corpus. */
  other(): Uint8Array;
}

/**
 * The longest input: enough for every kind of text and count, and short enough for thousands of executions a second.
 */
export const INPUT_BYTES_MAX = 8_192;

/** Returns a copy of `input` with one to sixteen changes. */
export function mutated(input: Uint8Array, sources: MutationSources, random: Random): Uint8Array {
  let result: Uint8Array = input.slice();
  for (let count = 1 << random.below(5); count > 0; count--) {
    result = random.pick(mutations)(result, sources, random);
    if (result.length > INPUT_BYTES_MAX) result = result.slice(0, INPUT_BYTES_MAX);
  }
  return result;
}

type Mutation = (input: Uint8Array, sources: MutationSources, random: Random) => Uint8Array;

/** Some mutations are listed twice because they are the most effective. */
const mutations: readonly Mutation[] = [
  flipBit,
  setByte,
  setByte,
  addToByte,
  setInteger,
  setInteger,
  changeLength,
  changeLength,
  removeBlock,
  removeBlock,
  repeatBlock,
  insertBytes,
  copyBlock,
  splice,
  crossOver,
  insertPiece,
  overwritePiece,
];

function flipBit(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const at = random.below(input.length);
  if (at < input.length) input[at] = (input[at] as number) ^ (1 << random.below(8));
  return input;
}

function setByte(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const at = random.below(input.length);
  if (at < input.length) input[at] = random.oneIn(2) ? random.below(256) : random.pick(notableBytes);
  return input;
}

function addToByte(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const at = random.below(input.length);
  if (at < input.length) input[at] = (input[at] as number) + random.wholeBetween(-16, 16);
  return input;
}

/** Writes a number at the edge of a range, or near the number of remaining bytes. */
function setInteger(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const width = random.pick(widths);
  const at = random.below(input.length - width + 1);
  if (at + width > input.length) return input;
  const left = BigInt(input.length - at - width + random.wholeBetween(-2, 2));
  putInteger(input, at, width, random.oneIn(3) ? left : random.pick(notableIntegers), random.oneIn(2));
  return input;
}

/** Changes a number slightly, and adds or removes bytes after it, because it may be their length or count. */
function changeLength(input: Uint8Array, { dictionary }: MutationSources, random: Random): Uint8Array {
  const width = random.pick(widths);
  const at = random.below(input.length - width + 1);
  if (at + width > input.length) return input;
  const isLittle = random.oneIn(2);
  const delta = random.oneIn(8) ? random.wholeBetween(1, 400) : random.wholeBetween(-8, 8);
  putInteger(input, at, width, getInteger(input, at, width, isLittle) + BigInt(delta), isLittle);
  const from = random.oneIn(2) ? at + width : random.wholeBetween(at + width, input.length);
  if (delta < 0) return joined(input.subarray(0, from), input.subarray(Math.min(input.length, from - delta)));
  const piece = random.pick([
    random.bytes(delta),
    Uint8Array.of(random.wholeBetween(0x20, 0x7e)),
    random.pick(dictionary),
  ]);
  return joined(input.subarray(0, from), repeated(piece, delta), input.subarray(from));
}

function removeBlock(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const [start, end] = block(input, random);
  return joined(input.subarray(0, start), input.subarray(end));
}

function repeatBlock(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const [start, end] = block(input, random);
  const times = random.oneIn(16) ? random.wholeBetween(2, 130) : 1;
  return joined(
    input.subarray(0, end),
    repeated(input.subarray(start, end), times * (end - start)),
    input.subarray(end),
  );
}

function insertBytes(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const at = random.wholeBetween(0, input.length);
  const inserted = random.oneIn(2)
    ? random.bytes(random.wholeBetween(1, 8))
    : new Uint8Array(random.wholeBetween(1, 40)).fill(random.below(256));
  return joined(input.subarray(0, at), inserted, input.subarray(at));
}

function copyBlock(input: Uint8Array, _: MutationSources, random: Random): Uint8Array {
  const [start, end] = block(input, random);
  input.copyWithin(random.below(input.length), start, end);
  return input;
}

/** Inserts a block of another input. */
function splice(input: Uint8Array, { other }: MutationSources, random: Random): Uint8Array {
  const source = other();
  const [start, end] = block(source, random);
  const at = random.wholeBetween(0, input.length);
  return joined(input.subarray(0, at), source.subarray(start, end), input.subarray(at));
}

/** Combines the beginning of this input and the end of another one. */
function crossOver(input: Uint8Array, { other }: MutationSources, random: Random): Uint8Array {
  const source = other();
  return joined(
    input.subarray(0, random.wholeBetween(0, input.length)),
    source.subarray(random.wholeBetween(0, source.length)),
  );
}

function insertPiece(input: Uint8Array, { dictionary }: MutationSources, random: Random): Uint8Array {
  const at = random.wholeBetween(0, input.length);
  return joined(input.subarray(0, at), random.pick(dictionary), input.subarray(at));
}

/** Half of the time the piece goes to the start, where most pieces of a dictionary belong. */
function overwritePiece(input: Uint8Array, { dictionary }: MutationSources, random: Random): Uint8Array {
  const piece = random.pick(dictionary);
  const at = random.oneIn(2) ? 0 : random.wholeBetween(0, input.length);
  return joined(input.subarray(0, at), piece, input.subarray(Math.min(input.length, at + piece.length)));
}

/** The start and end of a block, which is usually short. */
function block(input: Uint8Array, random: Random): readonly [number, number] {
  const start = random.below(input.length);
  const most = input.length - start;
  return [start, start + Math.min(most, random.wholeBetween(1, random.oneIn(3) ? Math.max(1, most) : 12))];
}

function joined(...parts: readonly Uint8Array[]): Uint8Array {
  const result = new Uint8Array(parts.reduce((size, { length }) => size + length, 0));
  let offset = 0;
  for (const part of parts) {
    result.set(part, offset);
    offset += part.length;
  }
  return result;
}

/** Repeats a piece up to a length. */
function repeated(piece: Uint8Array, length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => piece[index % piece.length] as number);
}

function getInteger(bytes: Uint8Array, at: number, width: number, isLittle: boolean): bigint {
  const part = Array.from(bytes.subarray(at, at + width));
  return (isLittle ? part.reverse() : part).reduce((value, byte) => (value << 8n) | BigInt(byte), 0n);
}

function putInteger(bytes: Uint8Array, at: number, width: number, value: bigint, isLittle: boolean): void {
  let rest = BigInt.asUintN(width * 8, value);
  for (let index = 0; index < width; index++) {
    bytes[isLittle ? at + index : at + width - 1 - index] = Number(rest & 0xffn);
    rest >>= 8n;
  }
}

const widths: readonly number[] = [1, 2, 4, 8];
const notableBytes: readonly number[] = [0, 1, 2, 0x1f, 0x20, 0x7f, 0x80, 0xbf, 0xc2, 0xe2, 0xf0, 0xfe, 0xff];
const notableIntegers: readonly bigint[] = [8n, 16n, 31n, 32n, 53n, 63n, 64n]
  .map((bits) => 2n ** bits)
  .flatMap((power) => [power, power - 1n, power + 1n, power / 2n, -power, 1n - power, -power - 1n])
  .concat([0n, 1n, -1n, 10n, 24n, 25n, 40n, 41n, 100n, 1_000n]);
