import type { Checksum, OwnType } from "../../../../runtime/wire/index.ts";

/** A length and a text from back to front, in ASCII. */
export const backwards: OwnType<string> = {
  read(frame, start, end) {
    const length = frame[start];
    if (length === undefined || start + 1 + length > end) throw new Error("does not end");
    const text = String.fromCharCode(...frame.subarray(start + 1, start + 1 + length).toReversed());
    return { value: text, end: start + 1 + length };
  },
  sizeMax: (value) => 1 + value.length,
  write(value, target, start) {
    if (value.length > 255) throw new Error("has more than 255 characters");
    target[start] = value.length;
    target.set(Buffer.from([...value].reverse().join(""), "latin1"), start + 1);
    return start + 1 + value.length;
  },
};

/** Both halves of all bytes. */
export const xor: Checksum = (bytes) => {
  const sum = new Uint8Array(2);
  for (const [index, byte] of bytes.entries()) sum[index & 1] = (sum[index & 1] ?? 0) ^ byte;
  return sum;
};
