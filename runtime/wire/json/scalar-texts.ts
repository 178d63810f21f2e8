import { decodeUtf8 } from "#wire-platform";

/** The texts of bytes and floats in JSON. Python and Go write the same characters. */

export function hexText(bytes: Uint8Array): string {
  const digits = new Uint8Array(bytes.length * 2);
  for (let index = 0; index < bytes.length; index++) {
    const byte = bytes[index] as number;
    digits[index * 2] = hexDigits.charCodeAt(byte >> 4);
    digits[index * 2 + 1] = hexDigits.charCodeAt(byte & 15);
  }
  return decodeUtf8(digits, 0, digits.length);
}

/** `undefined` unless the value is a text with two digits for each byte. */
export function hexBytes(text: unknown): Uint8Array | undefined {
  if (typeof text !== "string" || text.length % 2 === 1 || /[^0-9a-fA-F]/.test(text)) return undefined;
  const bytes = new Uint8Array(text.length / 2);
  for (let index = 0; index < bytes.length; index++)
    bytes[index] = (digitOf(text.charCodeAt(index * 2)) << 4) | digitOf(text.charCodeAt(index * 2 + 1));
  return bytes;
}

/** The fewest digits that give the same float again. */
export function floatText(value: number, bits: 32 | 64): string {
  const number = bits === 32 ? Math.fround(value) : value;
  if (!Number.isFinite(number)) return `"${number}"`;
  // Some parsers take -0 for the integer 0.
  if (Object.is(number, -0)) return "-0.0";
  if (bits === 64) return String(number);
  for (let decimals = 0; ; decimals++) {
    const short = rounded(number, decimals);
    if (Math.fround(short) === number) return String(short);
  }
}

/** The floats for which JSON has no number. */
export const floatWords: ReadonlyMap<unknown, number> = /* @__PURE__ */ new Map([
  ["NaN", NaN],
  ["Infinity", Infinity],
  ["-Infinity", -Infinity],
]);

/** Rounds a half to the even digit, as other languages do. `toExponential` would round it up. */
function rounded(number: number, decimals: number): number {
  const longer = number.toExponential(decimals + 1);
  const isHalf = /[02468]\.?5e/.test(longer) && /50*e/.exec(number.toExponential(100))?.index === longer.indexOf("5e");
  return Number(isHalf ? longer.replace("5e", "e") : number.toExponential(decimals));
}

/** The lowest bits of "a" and "A" are 1. */
function digitOf(character: number): number {
  return (character & 15) + (character > 0x39 ? 9 : 0);
}

const hexDigits = "0123456789abcdef";

/** The JSON string of bytes that are UTF-8 without control characters, but for tabs and line breaks. */
export function readableText(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  return /(?![\t\n\r])[\p{Cc}\ufffd]/u.test(text) ? undefined : JSON.stringify(text);
}
