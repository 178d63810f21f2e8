/** The notations of PostgreSQL's `COPY` that CSV lacks. */
import { isUtf8 } from "node:buffer";
import { shown, ValueError } from "../value-error.ts";

/** Splits a line in the text format. NULL is `undefined`. Throws `ValueError`. */
export function cellsOfCopyLine(line: string, delimiter: string): readonly (string | undefined)[] {
  const cells: string[] = [];
  let start = 0;
  for (let at = 0; at <= line.length; at++) {
    if (line[at] === "\\") at += 1;
    else if (line[at] === delimiter || at === line.length) {
      cells.push(line.slice(start, at));
      start = at + 1;
    }
  }
  // Only a backslash at the very end makes the loop step over the end of the last cell.
  if (start <= line.length) throw new ValueError("the line ends with a backslash: write a line break as \\n");
  return cells.map((cell) => (cell === "\\N" ? undefined : cell.replace(ESCAPE, unescaped)));
}

/** The inverse of `cellsOfCopyLine`, with tabs between the cells. */
export function copyLineOf(cells: readonly (string | undefined)[]): string {
  const escaped = (cell: string) => cell.replace(/[\\\n\r\t]/g, (character) => JSON.stringify(character).slice(1, -1));
  return cells.map((cell) => (cell === undefined ? "\\N" : escaped(cell))).join("\t");
}

/** Whether `COPY TO` can have written all backslashes of this cell in its text format. */
export function hasOnlyCopyEscapes(cell: string): boolean {
  return !cell.includes("\\") || cell === "\\N" || !cell.replace(/\\[\\bfnrtv]/g, "").includes("\\");
}

/** An item is `undefined` if it is NULL. */
export type PostgresArray = readonly (string | undefined | PostgresArray)[];

/** Parses an array such as `{a,"b c"}`. Throws `ValueError`. */
export function parsePostgresArray(text: string): PostgresArray {
  const invalid = () => new ValueError(`${shown(text)} is neither a list in JSON nor an array of PostgreSQL`);
  let at = 0;
  const skip = (mark: string) => {
    const isThere = text[at] === mark;
    if (isThere) at += 1;
    return isThere;
  };
  const scalar = () => {
    const start = at;
    if (skip('"')) {
      while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
      if (!skip('"')) throw invalid();
      return text.slice(start + 1, at - 1).replace(/\\(.)/gs, "$1");
    }
    while (at < text.length && !'{},"\\ \t\r\n'.includes(text.charAt(at))) at += 1;
    if (at === start) throw invalid();
    const word = text.slice(start, at);
    return /^null$/i.test(word) ? undefined : word;
  };
  const array = (depth: number): PostgresArray => {
    if (depth > DIMENSIONS_MAX || !skip("{")) throw invalid();
    if (skip("}")) return [];
    const items: PostgresArray[number][] = [];
    do items.push(text[at] === "{" ? array(depth + 1) : scalar());
    while (skip(","));
    if (!skip("}")) throw invalid();
    return items;
  };
  const items = array(1);
  if (at < text.length) throw invalid();
  return items;
}

/** The inverse of `parsePostgresArray`, for one dimension. */
export function postgresArrayOf(items: readonly (string | undefined)[]): string {
  return `{${items.map((item) => (item === undefined ? "NULL" : `"${item.replace(/["\\]/g, "\\$&")}"`))}}`;
}

function unescaped(sequence: string, character: string | undefined): string {
  if (character !== undefined) return CONTROL_CHARACTERS[character] ?? character;
  const codes = sequence.split("\\").slice(1);
  const bytes = Buffer.from(codes.map((code) => Number(code.startsWith("x") ? `0${code}` : `0o${code}`)));
  if (isUtf8(bytes)) return bytes.toString();
  throw new ValueError(`the bytes ${shown(sequence)} are not UTF-8`);
}

/** A run of bytes in octal or hexadecimal, or one character. */
const ESCAPE = /(?:\\[0-7]{1,3}|\\x[\da-fA-F]{1,2}){1,65536}|\\(.)/gs;
const CONTROL_CHARACTERS: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" };
/** As in PostgreSQL. */
const DIMENSIONS_MAX = 6;
