import { wrappedWords } from "../wire-docs.ts";

/** The head of a block, such as `if (a)`, and a callback that writes its lines. */
export type Branch = readonly [head: string, body: () => void];

/** Collects lines of Java. It leaves out statements that cannot be reached, because javac refuses them. */
export class JavaWriter {
  readonly #lines: string[] = [];
  #depth = 0;
  #isReachable = true;
  #tokens = 0;

  /**
   * Whether a method should continue in another one. The JVM allows 64 KiB of bytecode, and only interprets a method of
   * more than 8,000 bytes. A name, number or string takes a few bytes.
   */
  get isFull(): boolean {
    return this.#tokens > 2000;
  }

  line(text: string): void {
    this.#tokens += text.match(/"[^"]*"|\w+/g)?.length ?? 0;
    if (this.#isReachable) this.#lines.push(text === "" ? "" : indent.repeat(this.#depth) + text);
  }

  /** Writes `items` between `start` and `end`, each on its own line if one line would be too long. */
  list(start: string, items: readonly string[], end: string): void {
    for (const line of listText(start, items, end).split("\n")) this.line(line);
  }

  /** Writes a `return` or `throw`. */
  leave(text: string): void {
    for (const line of text.split("\n")) this.line(line);
    this.#isReachable = false;
  }

  throwIf(condition: string | undefined, error: string): void {
    if (condition === undefined) this.leave(`throw ${error};`);
    else this.block(`if (${condition})`, () => this.leave(`throw ${error};`));
  }

  /** Returns whether the end of the block can be reached. */
  block(head: string, body: () => void): boolean {
    if (!this.#isReachable) return false;
    for (const line of `${head} {`.split("\n")) this.line(line);
    const count = this.#lines.length;
    const completes = this.#indented(body);
    if (this.#lines.length === count) this.#lines[count - 1] += "}";
    else this.line("}");
    return completes;
  }

  /** Writes blocks of which one always runs last: `if` with `else`, or `try` with `catch`. */
  chain(...branches: readonly Branch[]): void {
    if (!this.#isReachable) return;
    const completions = branches.map(([head, body], index) => {
      this.line(`${index === 0 ? "" : "} "}${head} {`);
      return this.#indented(body);
    });
    this.line("}");
    this.#isReachable = completions.includes(true);
  }

  /** Runs the first branch whose head, a condition, holds. */
  firstOf(branches: readonly Branch[], otherwise: () => void): void {
    const tests = branches.map(([test, body], index): Branch => [`${index === 0 ? "" : "else "}if (${test})`, body]);
    if (tests.length === 0) otherwise();
    else this.chain(...tests, ["else", otherwise]);
  }

  /** The head of each case has its labels. */
  switchOn(value: string, cases: readonly Branch[], otherwise: () => void): void {
    const completions: boolean[] = [];
    this.block(`switch (${value})`, () => {
      for (const [labels, body] of cases) completions.push(this.block(`case ${labels} ->`, body));
      completions.push(this.block("default ->", otherwise));
    });
    this.#isReachable = completions.includes(true);
  }

  /** Returns a function that inserts a line at the current place, after later lines have been written. */
  bookmark(): (text: string) => void {
    const prefix = indent.repeat(this.#depth);
    let index = this.#lines.length;
    return (text) => void this.#lines.splice(index++, 0, prefix + text);
  }

  /** Writes Javadoc. Texts from a schema must have passed `docText`. */
  doc(paragraphs: readonly string[], tags: readonly string[] = []): void {
    const wrapped = (text: string) => wrappedWords(text.split(/\s+/), lineWidth);
    const given = paragraphs.flatMap((text) => text.split(/\n\s*\n/)).filter((text) => text !== "");
    const lines = given.flatMap((text, index) => (index === 0 ? wrapped(text) : ["", ...wrapped(`<p>${text}`)]));
    if (tags.length > 0) lines.push("", ...tags.flatMap(wrapped));
    if (lines.length === 1) this.line(`/** ${lines[0]} */`);
    if (lines.length <= 1) return;
    for (const line of ["/**", ...lines.map((text) => ` * ${text}`.trimEnd()), " */"]) this.line(line);
  }

  /** Begins a member of a class. */
  member(...paragraphs: readonly string[]): void {
    if (!this.#lines.at(-1)?.endsWith("{")) this.line("");
    this.doc(paragraphs);
  }

  toString(): string {
    return this.#lines.join("\n");
  }

  #indented(body: () => void): boolean {
    this.#depth++;
    body();
    this.#depth--;
    const completes = this.#isReachable;
    this.#isReachable = true;
    return completes;
  }
}

export function listText(start: string, items: readonly string[], end: string): string {
  const line = start + items.join(", ") + end;
  if (line.length <= lineWidth) return line;
  return `${start.trimEnd()}${items.map((item) => `\n${indent}${indent}${item}`).join(",")}${end}`;
}

/** Escapes what has a meaning in Javadoc. The compiler reads a backslash and `u` as an escape even in a comment. */
export function docText(text: string | undefined = ""): string {
  const entities: Readonly<Record<string, string>> = { "<": "&lt;", ">": "&gt;", "&": "&amp;" };
  return text
    .trim()
    .replaceAll(/`([^`{}\\*@\n]+)`|[<>&@\\]|(?<=\*)\//g, (found, code: string | undefined) =>
      code === undefined ? (entities[found] ?? `&#${found.charCodeAt(0)};`) : `{@code ${code}}`,
    );
}

/** A string as an expression. A constant of a class file has at most 65,535 bytes, so a long one is joined at run time. */
export function quoted(text: string): string {
  const pieces = text.match(/.{1,20000}/gs) ?? [""];
  const literals = pieces.map((piece) => JSON.stringify(piece)).join(", ");
  return pieces.length === 1 ? literals : `String.join("", ${literals})`;
}

/** Escapes all but ASCII, so that a source means the same under every default encoding of javac. */
export function asciiSource(source: string): string {
  return source.replaceAll(/[^\t\n -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** An expression as the operand of a cast or of an operator. */
export function enclosed(text: string): string {
  let depth = 0;
  for (const character of text.replaceAll(/"(?:[^"\\]|\\.)*"/g, "")) {
    if (character === "(") depth++;
    if (character === ")") depth--;
    if (character === " " && depth === 0) return `(${text})`;
  }
  return text;
}

/** A `switch` with more cases continues in another method, for the reasons of `isFull`. */
export const casesPerMethod = 64;

const indent = "  ";
const lineWidth = 110;
