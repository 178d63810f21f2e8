import { stripVTControlCharacters } from "node:util";
import { fileText } from "../text-file.ts";
import { bytesOfDigits, parseDigits } from "./digits.ts";
import { parseDump } from "./dump.ts";
import { parseLiteral } from "./literals.ts";

/**
 * Parses bytes as people and programs write them: plain digits, a dump with offsets, or a literal of a programming language.
 * Throws `HexError` if the text is none of these, or if it could mean different bytes.
 */
export function parseHex(text: string): Uint8Array {
  if (text.length % 2 === 0 && text !== "" && !/[^0-9a-f]/i.test(text)) return bytesOfDigits(text);
  const plain = stripVTControlCharacters(text).replaceAll(/\r\n?/g, "\n");
  // Web pages and mail programs align the columns of a dump with non-breaking spaces.
  return parseDump(plain.replaceAll("\u00a0", " ")) ?? parseLiteral(plain) ?? parseDigits(plain);
}

/** The text of a file as editors and shells save it, or `undefined` if the file is binary. */
export function textOfFile(content: Uint8Array): string | undefined {
  const isPrintable = (text: string) => text !== "" && !/[^\P{Cc}\t\n\r]/u.test(stripVTControlCharacters(text));
  try {
    const text = fileText(content);
    return isPrintable(text) ? text : undefined;
  } catch {
    // The column of characters of a dump can be in an encoding of Windows.
    const text = Buffer.from(content).toString("latin1");
    return isPrintable(text) && resemblesHex(text) ? text : undefined;
  }
}

/** Whether a text was probably meant to spell bytes, and not to be the frame of a protocol of text. */
export function resemblesHex(text: string): boolean {
  const sample = text.slice(0, 4_096);
  const spelled = sample.match(/(?:0x|\\x)[0-9a-f]+|\b[0-9a-f]{2,}\b|[0-9a-f]{6,}/gi)?.join("") ?? "";
  return spelled.length * 2 > sample.replaceAll(/[\s,:.-]/g, "").length || /^\s*(b?["']|<Buffer )/.test(sample);
}
