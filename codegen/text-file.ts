/**
 * Decodes a file in UTF-8, or in UTF-16 with its byte-order mark. Carriage returns that are alone become line feeds,
 * because YAML and JSON are read by line feeds. Throws TypeError for other encodings.
 */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const encoding =
    first === 0xff && second === 0xfe ? "utf-16le" : first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
  const text = new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
  return text.replaceAll(/\r(?!\n)/g, "\n");
}

/** Gives a text the line ends and byte-order mark of the file that it replaces. */
export function inStyleOf(file: string, text: string): string {
  const lines = file.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
  return file.startsWith("\ufeff") ? `\ufeff${lines}` : lines;
}

/** Finds the beginning of an unresolved merge conflict. */
export function mergeConflictIn(text: string): { readonly offset: number; readonly line: number } | undefined {
  const offset = text.search(/^<{7}(?: .*)?\r?$/m);
  if (offset < 0 || !/^={7}\r?$/m.test(text)) return undefined;
  return { offset, line: text.slice(0, offset).split("\n").length };
}
