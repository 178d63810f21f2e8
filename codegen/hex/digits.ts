import { HexError, quoted } from "./hex-error.ts";

/** Parses hexadecimal digits in groups of whole bytes: `6f72`, `6f 72`, `6f:72`, `6F-72`, `0x6f, 0x1`. */
export function parseDigits(text: string): Uint8Array {
  const groups = unwrapped(text)
    .split(/[\s,:]+|(?<=\w\w)-(?=\w\w)/)
    .filter((group) => group !== "");
  if (groups.length === 0) throw new HexError("there are no digits");
  return bytesOfDigits(groups.map(digitsOf).join(""));
}

/** The bytes of an even number of hexadecimal digits. */
export function bytesOfDigits(digits: string): Uint8Array {
  return new Uint8Array(Buffer.from(digits, "hex"));
}

/** Joins the lines of one long run of digits, because a terminal or a mail program may break it within a byte. */
function unwrapped(text: string): string {
  const lines = text.trim().split("\n");
  const isRun = lines.slice(0, -1).every((line) => line.length > 16 && line.length === lines[0]?.length);
  return isRun && !/[^0-9a-f\n]/i.test(text.trim()) ? lines.join("") : text;
}

function digitsOf(group: string): string {
  const digits = group.replace(/^0x(?=.)/i, "");
  const other = /[^0-9a-f]/iu.exec(digits)?.[0];
  if (other !== undefined) throw new HexError(`${quoted(other)} in ${quoted(group)} is not a hexadecimal digit`);
  // Go and C print small bytes as 0x1.
  if (digits.length === 1 && group !== digits) return `0${digits}`;
  if (digits.length % 2 === 0) return digits;
  throw new HexError(`two digits make a byte, and ${quoted(group)} has ${digits.length}`);
}
