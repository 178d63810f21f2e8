import { type OwnType, readBytes } from "hawser/wire";

export interface CoapOption {
  readonly number: number;
  readonly value: Uint8Array;
}

/** A class of three bits and a detail of five, as people write them: `4.04`. */
export const code: OwnType<string> = {
  read(frame, start, end) {
    if (start === end) throw new Error("is cut off");
    return { value: codes[frame[start] ?? 0] ?? "", end: start + 1 };
  },
  sizeMax: () => 1,
  write(value, target, start) {
    const number = codeNumbers.get(value);
    if (number === undefined) throw new Error("is no code such as 4.04");
    target[start] = number;
    return start + 1;
  },
};

const codes = Array.from({ length: 256 }, (_, byte) => `${byte >> 5}.${String(byte & 31).padStart(2, "0")}`);
const codeNumbers: ReadonlyMap<string, number> = new Map(codes.map((text, byte) => [text, byte]));

/**
 * Options up to the end or to the byte ff before the payload. Each begins with two numbers of four bits: how much greater its number is
 * than the one before, and the length of its value. 13 and 14 announce one or two bytes more.
 */
export const options: OwnType<readonly CoapOption[]> = {
  read(frame, start, end) {
    const found: CoapOption[] = [];
    let at = start;
    let number = 0;
    while (at < end && frame[at] !== payloadMarker) {
      const head = frame[at] ?? 0;
      const step = head >> 4;
      const shortLength = head & 15;
      const lengthAt = at + 1 + extraBytes(step);
      const valueAt = lengthAt + extraBytes(shortLength);
      if (valueAt > end) throw new Error("ends within the head of an option");
      number += extended(frame, at + 1, step);
      const length = extended(frame, lengthAt, shortLength);
      if (length > end - valueAt) throw new Error(`option ${number} has ${length} bytes, ${end - valueAt} are left`);
      found.push({ number, value: readBytes(frame, valueAt, valueAt + length) });
      at = valueAt + length;
    }
    return { value: found, end: at };
  },

  sizeMax: (values) => values.reduce((sum, { value }) => sum + 5 + value.length, 0),

  write(values, target, start) {
    let at = start;
    let last = 0;
    for (const { number, value } of values) {
      const step = number - last;
      if (step < 0) throw new Error(`option ${number} stands behind ${last}; they go by rising number`);
      if (!Number.isInteger(step) || step > extendedMax) throw new Error(`there is no option ${number}`);
      if (value.length > extendedMax)
        throw new Error(`option ${number} has ${value.length} bytes, at most ${extendedMax} fit`);
      target[at] = (shortened(step) << 4) | shortened(value.length);
      at = writeExtended(value.length, target, writeExtended(step, target, at + 1));
      target.set(value, at);
      at += value.length;
      last = number;
    }
    return at;
  },
};

/** The payload behind the byte ff. It is never empty. */
export const payload: OwnType<Uint8Array> = {
  read(frame, start, end) {
    if (end - start < 2) throw new Error("is empty behind its marker");
    return { value: readBytes(frame, start + 1, end), end };
  },

  sizeMax: (value) => 1 + value.length,

  write(value, target, start) {
    if (value.length === 0) throw new Error("is empty; leave it out");
    target[start] = payloadMarker;
    target.set(value, start + 1);
    return start + 1 + value.length;
  },
};

const payloadMarker = 0xff;

/** The greatest number that four bits and two bytes hold. */
const extendedMax = 0xffff + 269;

/** How many bytes more a number of four bits announces. */
function extraBytes(short: number): number {
  if (short === 15) throw new Error("has f in the head of an option, which is reserved");
  return short < 13 ? 0 : short - 12;
}

function extended(frame: Uint8Array, at: number, short: number): number {
  if (short < 13) return short;
  const first = frame[at] ?? 0;
  return short === 13 ? first + 13 : first * 256 + (frame[at + 1] ?? 0) + 269;
}

function shortened(number: number): number {
  return number < 13 ? number : number < 269 ? 13 : 14;
}

function writeExtended(number: number, target: Uint8Array, at: number): number {
  if (number < 13) return at;
  if (number < 269) {
    target[at] = number - 13;
    return at + 1;
  }
  target[at] = (number - 269) >> 8;
  target[at + 1] = (number - 269) & 0xff;
  return at + 2;
}
