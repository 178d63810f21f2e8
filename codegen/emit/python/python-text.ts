/** The greatest length of a generated line. Longer ones are broken, as formatters for Python do. */
const lineLengthMax = 118;

/** Writes lines of Python. A statement that is too long for a line is broken at its outermost brackets. */
export class PythonWriter {
  readonly #lines: string[] = [];
  #depth = 0;

  line(text: string): void {
    this.#lines.push(...brokenLine(text, "    ".repeat(this.#depth)));
  }

  /** Lines that must stay as they are, such as docs. */
  raw(lines: readonly string[]): void {
    for (const line of lines) this.#lines.push(line === "" ? "" : "    ".repeat(this.#depth) + line);
  }

  /** `if count > 0:` with the lines that `body` writes after it. */
  block(head: string, body: () => void): void {
    this.line(`${head}:`);
    this.#depth++;
    const before = this.#lines.length;
    body();
    if (this.#lines.length === before) this.line("pass");
    this.#depth--;
  }

  raiseIf(condition: string, error: string): void {
    this.block(`if ${condition}`, () => this.line(`raise ${error}`));
  }

  toString(): string {
    return this.#lines.join("\n");
  }
}

/** A statement on as many lines as it needs. */
export function brokenLine(text: string, indentation = ""): string[] {
  if (text === "") return [""];
  if (indentation.length + text.length <= lineLengthMax) return [indentation + text];
  const found = outermost(text);
  if (found === undefined) return [indentation + text];
  const { open, close, commas } = found;
  const [, target, value] = /^(\w+(?:: \w+)? = |return )(.*)$/s.exec(text) ?? [];
  // If there are operators outside the brackets, the whole value needs brackets around it.
  if (
    target !== undefined &&
    value !== undefined &&
    / [-+|<>&]+ /.test(value.slice(0, open - target.length)) &&
    !value.startsWith("(")
  )
    return brokenLine(`${target}(${value})`, indentation);
  const inner = `${indentation}    `;
  const content = text.slice(open + 1, close);
  const last = `${indentation}${text.slice(close)}`;
  if (!content.endsWith(",") && inner.length + content.length <= lineLengthMax)
    return [indentation + text.slice(0, open + 1), inner + content, last];
  const items = [open, ...commas].map((at, index) => text.slice(at + 1, commas[index] ?? close).trim());
  if (items.length === 1 && !content.endsWith(",")) {
    return [indentation + text.slice(0, open + 1), ...brokenLine(content, inner), last];
  }
  const lines = items.filter((item) => item !== "").flatMap((item) => brokenLine(`${item},`, inner));
  return [indentation + text.slice(0, open + 1), ...lines, last];
}

/** The last outermost brackets of a line that are not empty, with the commas between their items. */
function outermost(text: string): { open: number; close: number; commas: readonly number[] } | undefined {
  // The parameters of a function, not its result.
  const isFirst = text.startsWith("def ");
  let found: { open: number; close: number; commas: readonly number[] } | undefined;
  let commas: number[] = [];
  let open = -1;
  let depth = 0;
  let quote = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at] ?? "";
    if (isFirst && found !== undefined) break;
    if (quote && character === "\\") at++;
    else if (character === '"') quote = !quote;
    else if (quote) continue;
    else if ("([{".includes(character) && depth++ === 0) {
      open = at;
      commas = [];
    } else if (")]}".includes(character) && --depth === 0 && at > open + 1) found = { open, close: at, commas };
    else if (character === "," && depth === 1) commas.push(at);
  }
  return found;
}

/** A text as a literal of Python. */
export function quoted(text: string): string {
  // Both languages know the escapes of JSON.
  return escaped(JSON.stringify(text));
}

/** Escapes characters that a source file cannot have, or that would hide or reorder the code around them. */
function escaped(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069\ufeff]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Bytes as a literal of Python: `b"zraft\x01"` */
export function bytesLiteral(bytes: Iterable<number>): string {
  const characters = Array.from(bytes, (byte) => {
    if (byte === 0x22 || byte === 0x5c) return `\\${String.fromCharCode(byte)}`;
    return byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, "0")}`;
  });
  return `b"${characters.join("")}"`;
}

/** A comment for people: a docstring, or the text after a field. */
export function docstring(...paragraphs: readonly (string | undefined)[]): string[] {
  const lines = paragraphs
    .flatMap((paragraph) => (paragraph === undefined ? [] : ["", ...paragraph.trim().split(/\r?\n/).flatMap(wrapped)]))
    .slice(1)
    .map((line) => escaped(line.replaceAll("\\", "\\\\").replaceAll('"""', '\\"\\"\\"')));
  const [first = "", ...others] = lines;
  if (others.length === 0) return [`"""${first}${first.endsWith('"') ? " " : ""}"""`];
  return [`"""${first}`, ...others, '"""'];
}

function wrapped(line: string): string[] {
  const lines: string[] = [];
  let current = "";
  for (const word of line.split(" ")) {
    if (current !== "" && current.length + word.length >= 100) {
      lines.push(current);
      current = word;
    } else current = current === "" ? word : `${current} ${word}`;
  }
  return [...lines, current];
}
