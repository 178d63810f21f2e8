import { isUtf8 } from "node:buffer";

/**
 * The code points of the bytes 0x80 to 0xff in a single-byte encoding; `undefined` for other encodings. An unassigned
 * byte has 0xfffd. The bytes below 0x80 are ASCII.
 */
export function charactersOf(encoding: string): readonly number[] | undefined {
  const half = upperHalves.get(encoding);
  return half === undefined ? undefined : Array.from(half, (character) => character.charCodeAt(0));
}

export function isUtf16(encoding: string | undefined): boolean {
  return encoding === "utf-16le" || encoding === "utf-16be";
}

/** The offset of a string's terminator, which in UTF-16 is the first zero code unit; -1 if there is none. */
export function endOfText(bytes: Uint8Array, terminator: number, encoding: string | undefined): number {
  if (!isUtf16(encoding)) return bytes.indexOf(terminator);
  for (let at = 0; at + 1 < bytes.length; at += 2) if (bytes[at] === 0 && bytes[at + 1] === 0) return at;
  return -1;
}

/** The size in bytes of a code unit, and therefore of a terminator. */
export function unitSize(encoding: string | undefined): 1 | 2 {
  return isUtf16(encoding) ? 2 : 1;
}

/** The bytes of a text; `undefined` if the encoding lacks one of its characters. Without an encoding it is UTF-8. */
export function encodeText(text: string, encoding: string | undefined): Uint8Array | undefined {
  if (/\p{Surrogate}/u.test(text)) return undefined;
  if (encoding === undefined) return Buffer.from(text, "utf8");
  if (encoding === escapedUtf8) return unescapedBytes(text);
  const half = upperHalves.get(encoding);
  if (half === undefined) return inOrder(Buffer.from(text, "utf16le"), encoding);
  const bytes = Array.from(text, (character) => {
    if (character < "\x80") return character.charCodeAt(0);
    return character !== none && half.includes(character) ? 0x80 + half.indexOf(character) : -1;
  });
  return bytes.includes(-1) ? undefined : Uint8Array.from(bytes);
}

/** Decodes bytes as text; `undefined` if they are invalid. A byte order mark counts as an ordinary character. */
export function decodeText(bytes: Uint8Array, encoding: string | undefined): string | undefined {
  if (encoding === undefined) return isUtf8(bytes) ? Buffer.from(bytes).toString("utf8") : undefined;
  if (encoding === escapedUtf8) return escapedText(bytes);
  const half = upperHalves.get(encoding);
  if (half !== undefined) {
    const text = Buffer.from(bytes)
      .toString("latin1")
      .replace(/[\x80-\xff]/g, (character) => half.charAt(character.charCodeAt(0) - 0x80));
    return text.includes(none) ? undefined : text;
  }
  if (bytes.length % 2 !== 0) return undefined;
  const text = inOrder(Buffer.from(bytes), encoding).toString("utf16le");
  return /\p{Surrogate}/u.test(text) ? undefined : text;
}

/**
 * UTF-8 that accepts any bytes. An invalid byte maps to the private-use character `firstEscape` plus the byte's value.
 */
export const escapedUtf8 = "utf-8-escaped";

const firstEscape = 0x10fe00;

const escapes = /([\u{10fe80}-\u{10feff}])/u;

function unescapedBytes(text: string): Uint8Array {
  // Every second piece is an escape.
  const pieces = text.split(escapes);
  return Buffer.concat(
    pieces.map((piece, index) =>
      index % 2 === 0 ? Buffer.from(piece) : Uint8Array.of((piece.codePointAt(0) ?? 0) - firstEscape),
    ),
  );
}

/**
 * If the bytes encode an escape character itself, they are treated as four invalid bytes, so that they also round-trip.
 */
function escapedText(bytes: Uint8Array): string {
  const plain = (some: Uint8Array) => {
    const text = decodeText(some, undefined);
    return text === undefined || escapes.test(text) ? undefined : text;
  };
  let text = plain(bytes);
  if (text !== undefined) return text;
  text = "";
  for (let at = 0; at < bytes.length;) {
    const byte = bytes[at] ?? 0;
    const size = byte < 0xc0 ? 1 : byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4;
    const character = plain(bytes.subarray(at, at + size));
    text += character ?? String.fromCodePoint(firstEscape + byte);
    at += character === undefined ? 1 : size;
  }
  return text;
}

/** Converts between little-endian code units and the byte order of the encoding. */
function inOrder(units: Buffer, encoding: string): Buffer {
  return encoding === "utf-16be" ? units.swap16() : units;
}

const none = "\ufffd";

const latin1 = String.fromCharCode(...Array.from({ length: 128 }, (_, index) => 0x80 + index));

const controls = latin1.slice(0, 32);

/**
 * The tables are here because those of `TextDecoder` differ between versions of Node, and generated code must be the same
 * for all of them.
 */
const upperHalves: ReadonlyMap<string, string> = new Map([
  ["ascii", none.repeat(128)],
  ["latin1", latin1],
  [
    "windows-1250",
    "€\ufffd‚\ufffd„…†‡\ufffd‰Š‹ŚŤŽŹ\ufffd‘’“”•–—\ufffd™š›śťžź\u00a0ˇ˘Ł¤Ą¦§¨©Ş«¬\u00ad®Ż°±˛ł´µ¶·¸ąş»Ľ˝ľż" +
      "ŔÁÂĂÄĹĆÇČÉĘËĚÍÎĎĐŃŇÓÔŐÖ×ŘŮÚŰÜÝŢßŕáâăäĺćçčéęëěíîďđńňóôőö÷řůúűüýţ˙",
  ],
  [
    "windows-1251",
    "ЂЃ‚ѓ„…†‡€‰Љ‹ЊЌЋЏђ‘’“”•–—\ufffd™љ›њќћџ\u00a0ЎўЈ¤Ґ¦§Ё©Є«¬\u00ad®Ї°±Ііґµ¶·ё№є»јЅѕї" +
      "АБВГДЕЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯабвгдежзийклмнопрстуфхцчшщъыьэюя",
  ],
  [
    "windows-1252",
    "€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—˜™š›œ\ufffdžŸ\u00a0¡¢£¤¥¦§¨©ª«¬\u00ad®¯°±²³´µ¶·¸¹º»¼½¾¿" +
      "ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÐÑÒÓÔÕÖ×ØÙÚÛÜÝÞßàáâãäåæçèéêëìíîïðñòóôõö÷øùúûüýþÿ",
  ],
  [
    "iso-8859-2",
    `${controls}\u00a0Ą˘Ł¤ĽŚ§¨ŠŞŤŹ\u00adŽŻ°ą˛ł´ľśˇ¸šşťź˝žżŔÁÂĂÄĹĆÇČÉĘËĚÍÎĎĐŃŇÓÔŐÖ×ŘŮÚŰÜÝŢßŕáâăäĺćçčéęëěíîďđńňóôőö÷řůúűüýţ˙`,
  ],
  [
    "iso-8859-15",
    `${controls}\u00a0¡¢£€¥Š§š©ª«¬\u00ad®¯°±²³Žµ¶·ž¹º»ŒœŸ¿ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÐÑÒÓÔÕÖ×ØÙÚÛÜÝÞßàáâãäåæçèéêëìíîïðñòóôõö÷øùúûüýþÿ`,
  ],
  [
    "koi8-r",
    "─│┌┐└┘├┤┬┴┼▀▄█▌▐░▒▓⌠■∙√≈≤≥\u00a0⌡°²·÷═║╒ё╓╔╕╖╗╘╙╚╛╜╝╞╟╠╡Ё╢╣╤╥╦╧╨╩╪╫╬©" +
      "юабцдефгхийклмнопярстужвьызшэщчъЮАБЦДЕФГХИЙКЛМНОПЯРСТУЖВЬЫЗШЭЩЧЪ",
  ],
  [
    "ibm437",
    "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐" +
      "└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0",
  ],
]);
