import { type AcceptedValues, isAcceptedText } from "../../model/accepted-values.ts";
import { charactersOf, decodeText, encodeText, escapedUtf8, isUtf16 } from "../../model/encodings.ts";

/** A value, and its name in the id of a vector. */
export interface NamedSample<Sample> {
  readonly name: string;
  readonly value: Sample;
  readonly note: string;
}

/** The greatest length or count of a made-up value. Longer ones would make the files large and show nothing new. */
export const sampleSizeMax = 4096;

/** The greatest length that two bytes can announce. Only one text and one sequence of bytes are this long. */
export const longestSampleSize = 0xffff;

/** The smallest count that sets the sign bit of two bytes. Only one list is this long. */
export const signBitCount = 0x8000;

export const addressSamples = {
  uuid: {
    zeros: "00000000-0000-0000-0000-000000000000",
    ones: "ffffffff-ffff-ffff-ffff-ffffffffffff",
    order: "00010203-0405-0607-0809-0a0b0c0d0e0f",
  },
  ipv4: { zeros: "0.0.0.0", ones: "255.255.255.255", order: "1.2.3.4" },
  ipv6: { zeros: "::", ones: "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", order: "1:203:405:607:809:a0b:c0d:e0f" },
} as const;

/** Accepted integers that implementations often get wrong. */
export function integerSamples(
  isBig: boolean,
  { extent, not }: AcceptedValues,
): readonly NamedSample<number | bigint>[] {
  if (extent === undefined) return [];
  const isTaken = (value: bigint) => value >= extent.min && value <= extent.max && !not.includes(String(value));
  const min = [extent.min, extent.min + 1n].find(isTaken);
  const max = [extent.max, extent.max - 1n].find(isTaken);
  const ends = [
    ...(min === undefined ? [] : [{ name: "min", value: min, note: `The smallest, ${min}.` }]),
    ...(max === undefined ? [] : [{ name: "max", value: max, note: `The largest, ${max}.` }]),
  ];
  const between = telling
    .filter(([value]) => value !== min && value !== max && isTaken(value))
    .map(([value, note]) => ({ name: String(value), value, note }));
  return [...ends, ...between].map((sample) => ({ ...sample, value: isBig ? sample.value : Number(sample.value) }));
}

/** Numbers at which a representation changes. */
const telling: readonly (readonly [bigint, string])[] = [
  [0n, "Zero."],
  [1n, "One: shows the order of the bytes."],
  [-1n, "Minus one: every bit is set."],
  [128n, "The sign bit of a byte."],
  [0x8000n, "The sign bit of two bytes."],
  [0x8000_0000n, "The sign bit of four bytes."],
  [0xffff_ffffn, "Four bytes of ones."],
  [0x1_0000_0000n, "Nothing in the lower four bytes."],
  [-3_000_000_000n, "Negative, and beyond four bytes."],
  [0x1_0203_0405_0607n, "Every byte another."],
  [9_007_199_254_740_993n, "No IEEE 754 double holds it."],
];

export function floatSamples(bits: 32 | 64): readonly NamedSample<number>[] {
  const [smallest, largest] = bits === 32 ? [2 ** -149, (2 - 2 ** -23) * 2 ** 127] : [5e-324, Number.MAX_VALUE];
  const tenth = bits === 32 ? Math.fround(0.1) : 0.1;
  return [
    { name: "0", value: 0, note: "Zero." },
    { name: "-0", value: -0, note: "Zero with a sign." },
    { name: "-1.5", value: -1.5, note: "Negative." },
    { name: "0.1", value: tenth, note: "The number of the format that is nearest to a tenth." },
    { name: "min", value: smallest, note: "The smallest above zero." },
    { name: "max", value: largest, note: "The largest that is finite." },
    { name: "infinity", value: Number.POSITIVE_INFINITY, note: "Infinity." },
    { name: "-infinity", value: Number.NEGATIVE_INFINITY, note: "Negative infinity." },
  ];
}

/** The shortest and the longest accepted text, and texts that are not ASCII. */
export function textSamples(
  accepted: AcceptedValues,
  example: string,
  prefixBytes: number,
): readonly NamedSample<string>[] {
  const { extent } = accepted;
  if (extent === undefined) return [];
  const sized = sizeSamples(extent, prefixBytes).flatMap(({ name, value: size, note }) => {
    const value = textOfSize(size, example, accepted);
    return value === undefined ? [] : [{ name, value, note }];
  });
  const written = [
    { name: "unicode", value: "é€😀", note: "Characters of two, three and four bytes." },
    ...upperHalf(accepted.encoding),
    { name: "nul", value: "a\0b", note: "A zero byte is a character like any other." },
    { name: "bom", value: "\ufeffa", note: "A byte order mark is a character like any other." },
    { name: "spaces", value: " a ", note: "Spaces at the ends are characters like any other." },
    { name: "unnormalized", value: "e\u0301\u212b", note: "Every form of Unicode normalization would change it." },
  ];
  const most = accepted.characters?.max;
  if (most !== undefined && most <= sampleSizeMax)
    written.push({ name: "most-characters", value: "😀".repeat(Number(most)), note: "Each code point counts once." });
  const wide = extent.min <= sampleSizeMax ? wideTextOfSize(Number(extent.min), example, accepted) : undefined;
  if (wide !== undefined)
    written.push({
      name: "shortest-in-bytes",
      value: wide,
      note: `The shortest, ${extent.min} bytes in fewer characters.`,
    });
  return [...sized, ...written.filter(({ value }) => isAcceptedText(value, accepted))];
}

/** All characters of an encoding with one byte for each that are not ASCII, and the last one alone for short texts. */
function upperHalf(encoding: string | undefined): readonly NamedSample<string>[] {
  if (encoding === escapedUtf8) {
    const value =
      decodeText(Uint8Array.of(0xe9, 0xc3, 0xa9, 0xed, 0xa0, 0x80, 0xf4, 0x8f, 0xba, 0x80, 0xe2, 0x82), encoding) ?? "";
    return [{ name: "escaped", value, note: "Bytes that are no character, among one that is." }];
  }
  const characters =
    (encoding === undefined ? undefined : charactersOf(encoding))?.filter((code) => code !== 0xfffd) ?? [];
  if (characters.length === 0) return [];
  return [
    { name: "upper-half", value: String.fromCharCode(...characters), note: `Every character of ${encoding} above 7f.` },
    {
      name: "last-character",
      value: String.fromCharCode(...characters.slice(-1)),
      note: `The last one of ${encoding}.`,
    },
  ];
}

/** The shortest and the longest accepted sequence of bytes, and one that contains every byte. */
export function bytesSamples({ extent }: AcceptedValues, prefixBytes: number): readonly NamedSample<Uint8Array>[] {
  if (extent === undefined) return [];
  return sizeSamples(extent, prefixBytes).map((sample) => ({ ...sample, value: bytesOfSize(sample.value) }));
}

/** Lengths and counts to try: the least, the greatest, and the first one that needs a second byte. */
export function sizeSamples(
  { min, max }: { readonly min: bigint; readonly max: bigint },
  prefixBytes: number,
): readonly NamedSample<number>[] {
  const samples: NamedSample<number>[] = [];
  if (min === 0n) samples.push({ name: "empty", value: 0, note: "Empty." });
  if (min === 0n && max > 1n) samples.push({ name: "one", value: 1, note: "A length or count of one." });
  if (min > 0n && min <= sampleSizeMax)
    samples.push({ name: "shortest", value: Number(min), note: `The shortest, ${min}.` });
  if (prefixBytes !== 1 && min < 256n && max > 256n)
    samples.push({ name: "256", value: 256, note: "A length or count of more than one byte." });
  if (max <= sampleSizeMax && max > min)
    samples.push({ name: "longest", value: Number(max), note: `The longest, ${max}.` });
  return samples;
}

/** An accepted text of this size, if one is easily found. */
export function textOfSize(byteCount: number, example: string, accepted: AcceptedValues): string | undefined {
  const size = isUtf16(accepted.encoding) ? byteCount / 2 : byteCount;
  if (!Number.isInteger(size)) return undefined;
  const ascii = /^[ -~]+$/.test(example) ? example : "a";
  const fillings = [ascii, ascii.at(-1) ?? "a", "a", "A", "0"];
  const texts = fillings.map((filling) => filling.repeat(Math.ceil(size / filling.length)).slice(0, size));
  const last = ascii.at(-1) ?? "a";
  return [...texts, ascii.slice(0, size).padEnd(size, last)].find((text) => isAcceptedText(text, accepted));
}

/** An accepted text of this size that ends in a character of two bytes in UTF-8, so it has fewer characters than bytes. */
export function wideTextOfSize(byteCount: number, example: string, accepted: AcceptedValues): string | undefined {
  if (byteCount < 2) return undefined;
  const start = textOfSize(byteCount - 2, example, { extent: undefined, not: [], patterns: [] });
  const text = `${start}é`;
  return encodeText(text, accepted.encoding)?.length === byteCount && isAcceptedText(text, accepted) ? text : undefined;
}

export function bytesOfSize(size: number): Uint8Array {
  return Uint8Array.from({ length: size }, (_, index) => index & 0xff);
}
