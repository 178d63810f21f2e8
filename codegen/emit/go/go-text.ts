import { wrappedWords } from "../wire-docs.ts";
import { type Library, unmarked } from "./libraries.ts";

/** Collects lines of Go. */
export class GoWriter {
  readonly #lines: string[] = [];
  readonly #libraries: Set<Library>;
  #depth = 0;

  /** `libraries` gets the packages that the lines use. */
  constructor(libraries: Set<Library> = new Set()) {
    this.#libraries = libraries;
  }

  line(text: string): void {
    this.#lines.push(text === "" ? "" : "\t".repeat(this.#depth) + unmarked(text, this.#libraries));
  }

  /** `head {`, the lines of `body`, `}` */
  block(head: string, body: () => void): void {
    this.line(`${head} {`);
    this.indented(body);
    this.line("}");
  }

  /** `if condition {`, the lines of `yes`, `} else {`, the lines of `no`, `}` */
  either(condition: string, yes: () => void, no: () => void): void {
    this.line(`if ${condition} {`);
    this.indented(yes);
    this.line("} else {");
    this.indented(no);
    this.line("}");
  }

  /** `switch value {`, and for each case its lines. gofmt does not indent cases. */
  choose(value: string, cases: readonly (readonly [head: string, body: () => void])[]): void {
    this.line(value === "" ? "switch {" : `switch ${value} {`);
    for (const [head, body] of cases) {
      this.line(`${head}:`);
      this.indented(body);
    }
    this.line("}");
  }

  /** An empty line and a comment, as before each declaration of a file. */
  begin(...docs: readonly (string | undefined)[]): void {
    this.line("");
    this.doc(...docs);
  }

  /** A function whose body is one `return`. */
  returning(head: string, value: string): void {
    this.block(head, () => this.line(`return ${value}`));
  }

  indented(body: () => void): void {
    this.#depth++;
    body();
    this.#depth--;
  }

  doc(...paragraphs: readonly (string | undefined)[]): void {
    for (const line of commentLines(paragraphs)) this.line(line);
  }

  toString(): string {
    return this.#lines.join("\n");
  }
}

/** The lines of a comment. gofmt takes indented text and lists for something else, so every line begins with its text. `+build` would be a directive. */
function commentLines(paragraphs: readonly (string | undefined)[]): string[] {
  const given = paragraphs.filter((paragraph) => paragraph !== undefined && paragraph.trim() !== "");
  const lines = given.flatMap((paragraph, index) => [
    ...(index === 0 ? [] : ["//"]),
    ...wrapped(paragraph ?? "").map((line) => (line === "" ? "//" : `// ${line.replace(/^\+build/, "\\$&")}`)),
  ]);
  // gofmt would make a heading of such a line between two paragraphs, unless it ends like a sentence.
  return lines.map((line, index) => {
    const standsAlone = lines[index - 1] === "//" && lines[index + 1] === "//";
    return standsAlone && /^\/\/ (?=\p{Lu})[^:;=/]*[\p{L}\p{Nd}]$/u.test(line) ? `${line}.` : line;
  });
}

function wrapped(text: string): string[] {
  return text
    .replaceAll(/(?![\t-\r])[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069\ufeff]/gu, escaped)
    .trim()
    .replaceAll(/\n{3,}/g, "\n\n")
    .split("\n")
    .flatMap((line) => wrappedWords(line.trim().split(/\s+/), commentWidth));
}

const commentWidth = 110;

/** A string as a literal. */
export function quoted(text: string): string {
  return JSON.stringify(text.toWellFormed()).replaceAll(/[\p{Cc}\u2028-\u202e\u2066-\u2069\ufeff]/gu, escaped);
}

/** For characters that a source file cannot have, or that would hide or reorder the code around them. */
function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Bytes as a string literal. */
export function bytesText(bytes: Iterable<number>): string {
  const text = [...bytes].map((byte) =>
    byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, "0")}`,
  );
  return `"${text.join("")}"`;
}

/**
 * Moves a file into the package. The file loses its package doc and the build constraint that keeps it out of other builds.
 */
export function inPackage(name: string, source: string): string {
  return source.replace(/^\/\/go:build ignore\n+/m, "").replace(/^(?:\/\/.*\n)*package \w+/m, `package ${name}`);
}
