import { BitWriter } from "../../interpret/bits.ts";
import type { WrittenPart } from "../../interpret/frame-recorder.ts";
import type { WrittenFrame } from "../../interpret/write-frame.ts";
import { charactersOf, isUtf16 } from "../../model/encodings.ts";
import { baseOf, fixedBits, flagOf, leastEntryBits } from "../../model/measure.ts";
import type { NumberStep, Scale, Step, VersionModel } from "../../model/model.ts";
import { greatest, unusedTag } from "../../model/unused-tag.ts";
import type { RefusalRule } from "./refusal-rules.ts";
import { contentOf } from "./vector-source.ts";

/** A frame with one defect, and the place of the defect. */
export interface DamagedFrame {
  /** The place and the kind of defect: `.items/count-beyond`. */
  readonly id: string;
  readonly rule: RefusalRule;
  readonly bytes: Uint8Array;
  readonly note: string;
}

/** Every defect that a part of a frame can have on its own. */
export function damagedFrames(frame: WrittenFrame, part: WrittenPart, version: VersionModel): readonly DamagedFrame[] {
  return [...cut(frame, part), ...overwritten(frame, part, version), ...overlong(frame, part, version)];
}

/** Frames that are valid for a decoder that drops the high bits of a number. */
export function tooWideFrames(frame: WrittenFrame, part: WrittenPart, version: VersionModel): readonly DamagedFrame[] {
  const isSize = part.kind === "length" || part.kind === "count";
  const step = part.step && (part.kind === "count" ? contentOf(part.step, version) : part.step);
  const number = step && (isSize || part.kind === "scalar") ? firstNumber(step, version) : undefined;
  if (number === undefined) return [];
  if (number.coding !== "fixed") return withOverflow(frame, part, number);
  if (!isSize || !isPlain(number)) return [];
  const kind = part.kind === "length" ? "length" : "count";
  const zeros = { ...frame, bytes: new Uint8Array(frame.bytes.length) };
  return [16, 32]
    .filter((bit) => bit < number.bits)
    .map((bit) => {
      const bytes = withNumber(zeros, part, number, 2 ** bit).map((byte, at) => byte | (frame.bytes[at] ?? 0));
      const note = `The ${kind} is too large by 2^${bit}.`;
      return { id: `${part.id}/${kind}-bit-${bit}`, rule: `${kind}-beyond` as const, bytes, note };
    });
}

/** The frame with a `length` field that is too small by one. A decoder that only compares it with the bytes left would accept that. */
export function withShortLength(frame: WrittenFrame, part: WrittenPart, version: VersionModel): DamagedFrame[] {
  const number = part.kind === "length" && part.step !== undefined ? baseOf(part.step, version) : undefined;
  if (number?.kind !== "number" || !isPlain(number) || part.bit % 8 !== 0 || number.bits % 8 !== 0) return [];
  const digits = Buffer.from(frame.bytes.slice(part.bit / 8, (part.bit + number.bits) / 8));
  const length = Number.parseInt((number.order === "little" ? digits.reverse() : digits).toString("hex"), 16);
  if (length === 0) return [];
  const bytes = withNumber(frame, part, number, length - 1);
  const note = `The length is ${length - 1} instead of ${length}.`;
  // Which of the two a decoder finds first depends on the frame.
  return (["truncated", "trailing"] as const).map((rule) => ({ id: `${part.id}/length-short`, rule, bytes, note }));
}

/** The same varint with the first bit beyond its type. */
function withOverflow({ bytes }: WrittenFrame, part: WrittenPart, { bits }: NumberStep): readonly DamagedFrame[] {
  const [start, end] = [part.bit / 8, (part.bit + part.bitCount) / 8];
  const last = Math.floor(bits / 7);
  const form = Array.from({ length: last + 1 }, (_, index) => {
    const group = start + index < end ? (bytes[start + index] ?? 0) & 0x7f : 0;
    return group | (index === last ? 1 << (bits % 7) : 0x80);
  });
  const all = Uint8Array.from([...bytes.subarray(0, start), ...form, ...bytes.subarray(end)]);
  return [{ id: `${part.id}/overflow`, rule: "range", bytes: all, note: `The number is too large by 2^${bits}.` }];
}

/** Takes a frame with an empty list. A decoder that reads the count as signed finds no elements, and the rest is valid. */
export function withSignBit(frame: WrittenFrame, part: WrittenPart, version: VersionModel): readonly DamagedFrame[] {
  const number = part.step && firstNumber(contentOf(part.step, version), version);
  if (number === undefined || !isPlain(number) || number.isSigned) return [];
  const bytes = withNumber(frame, part, number, 2 ** (number.bits - 1));
  const note = "The count has only its highest bit, and no element follows.";
  return [{ id: `${part.id}/count-sign`, rule: "count-beyond", bytes, note }];
}

/** The frame without the part's last byte and everything after it. */
export function cut({ bytes }: WrittenFrame, part: WrittenPart): readonly DamagedFrame[] {
  if (part.kind === "padding") return [];
  const end = Math.ceil((part.bit + part.bitCount) / 8);
  const what = partNames[part.kind];
  const note = `The frame ends inside of the ${what}, after ${end - 1} bytes.`;
  return [{ id: `${part.id}/truncated-${what}`, rule: "truncated", bytes: bytes.slice(0, end - 1), note }];
}

export const partNames = {
  magic: "magic",
  version: "version",
  tag: "tag",
  presence: "presence",
  scalar: "value",
  enum: "value",
  case: "case",
  length: "length",
  count: "count",
  content: "content",
  padding: "padding",
  constant: "constant",
  used: "number",
  check: "checksum",
  align: "padding",
} as const;

function overwritten(frame: WrittenFrame, part: WrittenPart, version: VersionModel): readonly DamagedFrame[] {
  const damage = (name: string, rule: RefusalRule, bytes: Uint8Array, note: string): DamagedFrame => {
    return { id: `${part.id}/${name}`, rule, bytes, note };
  };
  const content = part.step && contentOf(part.step, version);
  const isFlag = content?.kind === "number" && content.value === "boolean";
  if (part.kind === "presence" || (part.kind === "scalar" && isFlag)) {
    if (part.bitCount < 8) return [];
    const rule = part.kind === "presence" ? "presence" : "bool";
    const flag = part.kind === "presence" ? part.step : content;
    const trueByte = flag && flagOf(flag)?.trueByte;
    if (trueByte !== undefined)
      return [damage(rule, rule, withBytes(frame.bytes, part.bit, [1]), `A flag is 0 or ${trueByte}.`)];
    return [damage(rule, rule, withBytes(frame.bytes, part.bit, [2]), "A flag is 0 or 1.")];
  }
  switch (part.kind) {
    case "padding":
      return [damage("padding", "padding", withPadding(frame, part), "A bit after the last field is set.")];
    case "case": {
      const number = content?.kind === "choice" && content.by.kind === "prefix" ? content.by.tag : undefined;
      if (content?.kind !== "choice" || number?.kind !== "number") return [];
      const tag = unusedTag(
        content.cases.map(({ is }) => Number(is[0])),
        number,
      );
      if (tag === undefined) return [];
      return [damage("case", "case", withNumber(frame, part, number, tag), `No case has the tag ${tag}.`)];
    }
    case "length":
    case "count": {
      // The count of a list in `sized<L, T>` is not the first number of its field.
      const step = part.kind === "count" ? content : part.step;
      const size = content?.kind === "choice" && content.size?.kind === "prefix" ? content.size.number : undefined;
      const number = (step && firstNumber(step, version)) ?? size;
      if (number === undefined || !isPlain(number)) return [];
      return sizes(frame, { ...part, step }, number, version).map(({ name, rule, size, note }) => {
        return damage(name, rule, withNumber(frame, part, number, size), note);
      });
    }
    case "content":
      return texts(part, version).map(({ name, bytes, note }) => {
        return damage(
          name,
          name.startsWith("utf8") ? "utf8" : "encoding",
          withBytes(frame.bytes, part.bit, bytes),
          note,
        );
      });
    case "constant":
    case "check": {
      const note = part.kind === "constant" ? "Its last bit is another." : "The last bit of the checksum is another.";
      return [damage(part.kind, part.kind, withLastBit(frame, part, content), note)];
    }
    default:
      return [];
  }
}

/** The frame with the same number in more bytes than its varint may have. */
function overlong({ bytes }: WrittenFrame, part: WrittenPart, version: VersionModel): readonly DamagedFrame[] {
  const isNumber = part.kind === "scalar" || part.kind === "length" || part.kind === "count";
  const step = isNumber ? part.step && firstNumber(part.step, version) : undefined;
  if (step === undefined || (step.coding === "fixed" && !step.isShortest)) return [];
  const [start, end] = [part.bit / 8, (part.bit + part.bitCount) / 8];
  const form = longerForm(step, [...bytes.subarray(start, end)]);
  if (form === undefined) return [];
  const all = Uint8Array.from([...bytes.subarray(0, start), ...form, ...bytes.subarray(end)]);
  return [
    { id: `${part.id}/overlong`, rule: "overlong", bytes: all, note: `The same number in ${form.length} bytes.` },
  ];
}

function longerForm(step: NumberStep, shortest: readonly number[]): readonly number[] | undefined {
  const { longer, bits, order, isShortest, bytesMax = Math.ceil(bits / 7) } = step;
  if (longer === undefined) {
    const size = isShortest ? shortest.length + 1 : bytesMax + 1;
    return Array.from({ length: size }, (_, index) => (index === size - 1 ? 0 : (shortest[index] ?? 0) | 0x80));
  }
  const index = longer.findIndex((one) => one !== null);
  const [next, [number = 0, ...more]] = [longer[index], shortest];
  if (!next || more.length > 0) return undefined;
  const writer = new BitWriter();
  writer.integer(BigInt(2 ** bits - longer.length + index), bits, order);
  writer.integer(BigInt(number), next.bits, next.order);
  return [...writer.bytes()];
}

/** The number that a value is, or its length prefix. */
function firstNumber(step: Step, version: VersionModel): NumberStep | undefined {
  const base = baseOf(step, version);
  if (base.kind === "optional") return firstNumber(base.step, version);
  if (base.kind === "number") return base;
  return "extent" in base && base.extent.kind === "prefix" ? base.extent.number : undefined;
}

/** Whether a number always takes the same bits. */
function isPlain(step: NumberStep): boolean {
  return fixedBits(step) !== undefined;
}

interface DamagedSize {
  readonly name: string;
  readonly rule: RefusalRule;
  readonly size: number;
  readonly note: string;
}

function sizes(
  frame: WrittenFrame,
  part: WrittenPart,
  number: NumberStep,
  version: VersionModel,
): readonly DamagedSize[] {
  const kind = part.kind === "length" ? "length" : "count";
  const left = frame.bytes.length - Math.ceil(part.bit / 8) - number.bits / 8;
  const scale = part.step && prefixScale(part.step, version);
  const least = Math.floor(left / entrySize(part, version)) + 1 + Math.max(0, scale?.more ?? 0);
  const max = greatest(number);
  const note = (size: number) => `The ${kind} is ${size}, and ${left} bytes are left.`;
  const beyond = { name: `${kind}-beyond`, rule: `${kind}-beyond`, size: least, note: note(least) } as const;
  const huge = { name: `${kind}-huge`, rule: `${kind}-beyond`, size: max, note: note(max) } as const;
  const negativeNote = "The smallest is 0.";
  const negative = { name: `${kind}-negative`, rule: `${kind}-negative`, size: -1, note: negativeNote } as const;
  // In 64 bits these products would become negative, or small.
  const overflowing = [63n, 64n].flatMap((bits) => {
    const times = BigInt(scale?.times ?? 1);
    const size = Number((2n ** bits + times - 1n) / times);
    const about = `The ${kind} is ${size} times ${times}, which is at least 2^${bits}.`;
    return size <= max ? [{ ...beyond, name: `${kind}-overflow-${bits}`, size, note: about }] : [];
  });
  return [
    ...(least < max ? [beyond] : []),
    ...(least <= max ? [huge] : []),
    ...overflowing,
    ...(number.isSigned ? [negative] : []),
  ];
}

/** How the length prefix of a value counts. */
function prefixScale(step: Step, version: VersionModel): Scale | undefined {
  const base = baseOf(step, version);
  if (base.kind === "optional") return prefixScale(base.step, version);
  return "extent" in base && base.extent.kind === "prefix" ? base.extent.scale : undefined;
}

/** The fewest bytes of an entry of a list or map. Decoders refuse one that takes none. */
function entrySize({ step }: WrittenPart, version: VersionModel): number {
  const base = step && contentOf(step, version);
  if (base?.kind !== "list") return 1;
  return leastEntryBits(base, version) / 8 || 1;
}

function texts(
  part: WrittenPart,
  version: VersionModel,
): readonly { name: string; bytes: readonly number[]; note: string }[] {
  const base = part.step && contentOf(part.step, version);
  if (base?.kind !== "bytes" || base.form !== "utf8") return [];
  if (base.encoding !== undefined)
    return noCharacters(base.encoding).filter(({ bytes }) => bytes.length * 8 <= part.bitCount);
  return [
    { name: "utf8", bytes: [0xff], note: "No character begins with ff." },
    { name: "utf8-overlong", bytes: [0xc0, 0x80], note: "A zero in two bytes." },
    { name: "utf8-overlong-3", bytes: [0xe0, 0x9f, 0xbf], note: "U+07FF in three bytes." },
    { name: "utf8-overlong-4", bytes: [0xf0, 0x8f, 0xbf, 0xbf], note: "U+FFFF in four bytes." },
    { name: "utf8-continuation", bytes: [0xc3, 0xc3], note: "A first byte in the place of a second one." },
    { name: "utf8-surrogate", bytes: [0xed, 0xa0, 0x80], note: "Half of a surrogate pair." },
    { name: "utf8-low-surrogate", bytes: [0xed, 0xbf, 0xbf], note: "The second half of a surrogate pair." },
    { name: "utf8-above", bytes: [0xf4, 0x90, 0x80, 0x80], note: "Beyond U+10FFFF." },
  ].filter(({ bytes }) => bytes.length * 8 <= part.bitCount);
}

/** Bytes that are invalid in an encoding, if there are any. */
function noCharacters(encoding: string): ReturnType<typeof texts> {
  const index = charactersOf(encoding)?.indexOf(0xfffd) ?? -1;
  if (isUtf16(encoding)) {
    return [
      { name: "encoding", bytes: [0xdc, 0xdc], note: "Half of a surrogate pair." },
      { name: "encoding-high-high", bytes: [0xd8, 0xd8, 0xd8, 0xd8], note: "Two first halves of surrogate pairs." },
      { name: "encoding-low-low", bytes: [0xdc, 0xdc, 0xdc, 0xdc], note: "Two second halves of surrogate pairs." },
    ];
  }
  return index === -1 ? [] : [{ name: "encoding", bytes: [0x80 + index], note: `No character of ${encoding}.` }];
}

/** A copy in which the last padding bit is set. */
export function withPadding(frame: WrittenFrame, { bit }: WrittenPart): Uint8Array {
  const copy = frame.bytes.slice();
  copy[bit >> 3] = (copy[bit >> 3] ?? 0) | 1;
  return copy;
}

/** A copy with other bytes from a bit on. The bit can be within a byte. */
function withBytes(frame: Uint8Array, bit: number, bytes: readonly number[]): Uint8Array {
  const copy = frame.slice();
  const used = bit % 8;
  for (const [index, byte] of bytes.entries()) {
    const at = (bit >> 3) + index;
    copy[at] = ((copy[at] ?? 0) & ~(0xff >> used)) | (byte >> used);
    if (used > 0 && at + 1 < copy.length)
      copy[at + 1] = ((copy[at + 1] ?? 0) & (0xff >> used)) | ((byte << (8 - used)) & 0xff);
  }
  return copy;
}

/** A copy in which the last bit of a part is flipped. A flag with a `trueByte` gets its other valid byte. */
export function withLastBit(
  { bytes }: WrittenFrame,
  { bit, bitCount }: WrittenPart,
  step: Step | undefined,
): Uint8Array {
  const isLowFirst = step?.kind === "number" && step.order === "little" && step.bits % 8 !== 0;
  const copy = bytes.slice();
  const last = bit + bitCount - 1;
  const first = step?.kind === "number" && step.trueByte !== undefined ? bit : last;
  for (let at = first; at <= last; at++)
    copy[at >> 3] = (copy[at >> 3] ?? 0) ^ (isLowFirst ? 1 << (at & 7) : 0x80 >> (at & 7));
  return copy;
}

/** A copy with another number in place of a part. */
export function withNumber(
  { bytes }: WrittenFrame,
  { bit }: WrittenPart,
  { bits, order }: NumberStep,
  number: number,
): Uint8Array {
  if (bits % 8 === 0) {
    const writer = new BitWriter();
    writer.integer(BigInt(number), bits, order);
    return withBytes(bytes, bit, [...writer.bytes()]);
  }
  const copy = bytes.slice();
  for (let index = 0; index < bits; index++) {
    const at = bit + index;
    const mask = order === "little" ? 1 << (at & 7) : 0x80 >> (at & 7);
    const isSet = Math.floor(number / 2 ** (order === "little" ? index : bits - 1 - index)) % 2 !== 0;
    copy[at >> 3] = isSet ? (copy[at >> 3] ?? 0) | mask : (copy[at >> 3] ?? 0) & ~mask;
  }
  return copy;
}
