import { decodeText } from "../runtime/shared/shell/decode-text.ts";

/** Decodes a text file. Carriage returns that are alone become line feeds, because `yaml` knows no others. Throws `TypeError`. */
export function fileText(bytes: Uint8Array): string {
  return decodeText(bytes).replaceAll(/\r(?!\n)/g, "\n");
}

/** Gives a text the line ends of the file that it replaces. */
export function inStyleOf(file: string, text: string): string {
  return file.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
}

/** Finds the beginning of an unresolved merge conflict. */
export function mergeConflictIn(text: string): { readonly offset: number; readonly line: number } | undefined {
  const offset = text.search(/^<{7}(?: .*)?\r?$/m);
  if (offset < 0 || !/^={7}\r?$/m.test(text)) return undefined;
  return { offset, line: text.slice(0, offset).split("\n").length };
}
