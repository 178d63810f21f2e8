import { wrappedWords } from "../wire-docs.ts";

/** A file of the crate. */
export interface RustModule {
  readonly name: string;
  readonly text: string;
  readonly isPublic?: boolean;
  /** The feature of Cargo without which it is not compiled. */
  readonly feature?: string;
}

export type Lines = readonly string[];

/** `head {`, the indented body, `}` */
export function block(head: string, body: Lines, foot = "}"): Lines {
  return body.length === 0 ? [`${head} {${foot}`] : [`${head} {`, ...indented(body), foot];
}

/** Arms without a pattern are left out. */
export function matchOf(
  subject: string,
  arms: readonly (readonly [pattern: string | undefined, body: Lines])[],
): Lines {
  const lines = arms.flatMap(([pattern, body]) => {
    if (pattern === undefined) return [];
    return body.length === 1 ? [`${pattern} => ${body[0]?.replace(/;$/, "")},`] : block(`${pattern} =>`, body);
  });
  return block(`match ${subject}`, lines);
}

function indented(lines: Lines): Lines {
  return lines.map((line) => (line === "" ? "" : `    ${line}`));
}

/** Items with a blank line between them. */
export function apart(items: readonly Lines[]): Lines {
  return items.filter((lines) => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ["", ...lines]));
}

/** The text of a file. Long lines are broken between arguments, much as rustfmt does. */
export function fileText(lines: Lines): string {
  return `${lines.flatMap(fitted).join("\n")}\n`;
}

function fitted(line: string): Lines {
  if (line.length <= lineWidth || /^\s*\/\//.test(line)) return [line];
  const margin = " ".repeat(line.length - line.trimStart().length);
  const chain = outermost(line).indexOf(".map_err(");
  if (chain > margin.length) return [...fitted(line.slice(0, chain)), ...fitted(`${margin}    ${line.slice(chain)}`)];
  const list = longestList(line, 0, line.length);
  if (list === undefined) return [line];
  const items = list.items.map((item) => `${item},`);
  const rows = items.every((item) => item.length <= 10) ? wrappedWords(items, lineWidth - margin.length - 4) : items;
  const inner = rows.flatMap((row) => fitted(`${margin}    ${row}`));
  return [line.slice(0, list.from), ...inner, margin + line.slice(list.to)];
}

/** The arguments, elements or fields in the longest brackets between two columns. */
function longestList(line: string, start: number, end: number): { from: number; to: number; items: Lines } | undefined {
  const groups = [...outermost(line.slice(start, end)).matchAll(/[([{]#+/g)];
  const [group] = groups.sort((one, other) => other[0].length - one[0].length);
  if (group === undefined) return undefined;
  const [from, to] = [start + group.index + 1, start + group.index + group[0].length];
  const content = line.slice(from, to);
  const items = [...outermost(content).matchAll(/[^,]+/g)].map(({ index, 0: item }) =>
    content.slice(index, index + item.length).trim(),
  );
  return items.length > 1 || group[0].startsWith("{") ? { from, to, items } : longestList(line, from, to);
}

/** Code with `#` in place of all that is in strings, brackets and the arguments of types. */
export function outermost(code: string): string {
  let depth = 0;
  return code
    .replaceAll(/"(?:[^"\\]|\\.)*"/g, (text) => "_".repeat(text.length))
    .replaceAll(/([([{]|(?<=[\w:])<)|([)\]}]|(?<=[^ =>-]>*)>)|./gs, (one, opens, closes) => {
      if (closes !== undefined) depth--;
      const shown = depth === 0 ? one : "#";
      if (opens !== undefined) depth++;
      return shown;
    });
}

/** Paragraphs as a doc comment. rustdoc would run indented or fenced lines as tests, take `<` and `[` for tags and links, and warn of a bare URL. */
export function docLines(paragraphs: readonly (string | undefined)[], mark = "///"): Lines {
  const text = paragraphs
    .map((paragraph = "") => paragraph.trim())
    .filter((paragraph) => paragraph !== "")
    .join("\n\n")
    .replaceAll(/(?![\t-\r])[\p{Cc}\p{Cs}\p{Bidi_Control}\ufeff]/gu, escaped)
    .replaceAll(/(?<!`)`[^`\n]+`(?!`)|```|~~~|[<[]|(https?:\/\/[^\s<>`]*[\w/=#])/g, (found, url) => {
      if (url !== undefined) return `<${url}>`;
      return /^`[^`]/.test(found) ? found : `\\${found}`;
    });
  const lines = text === "" ? [] : text.split(/\r?\n/).flatMap((line) => wrappedWords(line.trim().split(/\s+/), 88));
  return lines.map((line) => `${mark} ${line}`.trimEnd());
}

/** A string as a literal in ASCII. */
export function quoted(text: string): string {
  return `"${text
    .toWellFormed()
    .replaceAll(/["\\]/g, "\\$&")
    .replaceAll(/[^ -~]/gu, escaped)}"`;
}

function escaped(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}

/** Bytes as a literal. */
export function bytesText(bytes: Iterable<number>): string {
  const text = Array.from(bytes, (byte) =>
    byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, "0")}`,
  );
  return `b"${text.join("")}"`;
}

export function floatText(number: number, type = "f64"): string {
  if (Number.isNaN(number)) return `${type}::NAN`;
  if (!Number.isFinite(number)) return `${type}::${number > 0 ? "" : "NEG_"}INFINITY`;
  return Object.is(number, -0) ? "-0.0" : String(number).replace(/^-?\d+$/, "$&.0");
}

const lineWidth = 100;
