/** Collects lines of C, and indents blocks. */
export class CWriter {
  readonly #lines: string[] = [];
  #indent = "";

  line(text: string): void {
    this.#lines.push(text === "" ? "" : this.#indent + text);
  }

  indented(body: () => void): void {
    const outer = this.#indent;
    this.#indent += "  ";
    body();
    this.#indent = outer;
  }

  block(head: string, body: () => void, foot = "}"): void {
    this.line(`${head} {`.trimStart());
    this.indented(body);
    this.line(foot);
  }

  /** Runs the first branch whose condition holds. */
  choose(branches: readonly (readonly [condition: string, body: () => void])[], otherwise?: () => void): void {
    for (const [index, [condition, body]] of branches.entries()) {
      this.line(`${index === 0 ? "" : "} else "}if (${condition}) {`);
      this.indented(body);
    }
    if (otherwise !== undefined) this.block(branches.length === 0 ? "" : "} else", otherwise);
    else if (branches.length > 0) this.line("}");
  }

  doc(...paragraphs: readonly (string | undefined)[]): void {
    const lines = paragraphs
      .flatMap((one) => (one ?? "").split("\n"))
      .map((line) => commentSafe(line).trim())
      .flatMap((line) => line.match(/\S.{0,109}(?= |$)|\S+/gu) ?? []);
    if (lines.length === 1) this.line(`/** ${lines[0]} */`);
    else if (lines.length > 1) for (const line of ["/**", ...lines.map((one) => ` * ${one}`), " */"]) this.line(line);
  }

  toString(): string {
    return this.#lines.join("\n");
  }
}

/** Breaks a long line of code after the operators of its condition, and before the `return` that follows it. */
export function wrapped(line: string): string {
  if (line.length <= columnsMax) return line;
  const indent = /^ */.exec(line)?.[0];
  const lines = [""];
  for (const part of line.match(/(?:"(?:[^"\\]|\\.)*"|.)+?(?:(?<=&& |\|\| )|(?<=\) )(?=return )|$)/g) ?? []) {
    const last = lines.pop() ?? "";
    const isReturn = part.startsWith("return ");
    if (last === "" || (!isReturn && last.length + part.length <= columnsMax)) lines.push(last + part);
    else lines.push(last.trimEnd(), `${indent}${isReturn ? "  " : "    "}${part}`);
  }
  return lines.join("\n");
}

const columnsMax = 120;

/** Makes a line safe inside a C comment. Compilers warn of bidirectional marks, trigraphs and nested comment starts. */
function commentSafe(line: string): string {
  return line.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ").replaceAll(/\*(?=\/)|\/(?=\*)|\?(?=\?)/g, "$& ");
}

/** A string literal with the bytes, or with those of a text in UTF-8. */
export function quoted(value: string | Iterable<number>): string {
  const characters = Array.from(typeof value === "string" ? Buffer.from(value) : value, (byte) => {
    const character = String.fromCharCode(byte);
    if ('"\\?'.includes(character)) return `\\${character}`;
    return byte >= 0x20 && byte < 0x7f ? character : `\\${byte.toString(8).padStart(3, "0")}`;
  });
  return `"${characters.join("")}"`;
}

/** A string literal and its size, as two arguments. */
export function sized(value: string | Iterable<number>): string {
  return `${quoted(value)}, ${typeof value === "string" ? Buffer.byteLength(value) : [...value].length}`;
}

export function integerText(value: bigint | number): string {
  const number = BigInt(value);
  if (number === -(2n ** 63n)) return "INT64_MIN";
  return number >= 2n ** 63n ? `${number}u` : `${number}`;
}

/**
 * Prints a double. With `-fsingle-precision-constant` a plain `0.1` is a float, so a number that a float cannot hold is
 * printed as an integer or a long double.
 */
export function floatText(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "WIRE_NAN" : `${value < 0 ? "-" : ""}WIRE_INFINITY`;
  if (Math.fround(value) !== value) return `(double)${Number.isSafeInteger(value) ? value : `${hexadecimal(value)}L`}`;
  const text = Object.is(value, -0) ? "-0" : String(value);
  return /[.e]/.test(text) ? text : `${text}.0`;
}

/** Prints a hexadecimal float. Unlike decimal digits, it is not rounded when it passes through a long double. */
function hexadecimal(value: number): string {
  let [digits, exponent] = [Math.abs(value), 0];
  for (; digits >= 2; exponent++) digits /= 2;
  for (; digits < 1; exponent--) digits *= 2;
  return `${value < 0 ? "-" : ""}0x${digits.toString(16)}p${exponent}`;
}

/** Code without its string literals and comments. It has as many lines. */
export function bareCode(code: string): string {
  return code.replaceAll(/"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)+'|\/\*[\s\S]*?\*\/|\/\/.*/g, (text) =>
    text.replaceAll(/[^\n]+/g, ""),
  );
}

/** An expression as the operand of an operator or a cast. */
export function operand(expression: string): string {
  let depth = 0;
  for (const character of bareCode(expression)) {
    if (character === " " && depth === 0) return `(${expression})`;
    depth += "([{".includes(character) ? 1 : ")]}".includes(character) ? -1 : 0;
  }
  return expression;
}

export function cast(type: string, expression: string): string {
  return `(${type})${operand(expression)}`;
}

export function joined(conditions: readonly string[], operator: "&&" | "||"): string {
  if (conditions.length <= 1) return conditions[0] ?? String(operator === "&&");
  const other = operator === "&&" ? "||" : "&&";
  return conditions.map((one) => (one.includes(other) ? operand(one) : one)).join(` ${operator} `);
}

export function signedText(delta: number): string {
  return delta === 0 ? "" : delta > 0 ? ` + ${delta}` : ` - ${-delta}`;
}

/** What a pointer points to. `member` and `address` undo it. */
export function target(pointer: string): string {
  return `(*${pointer})`;
}

export function member(of: string, name: string): string {
  const pointer = pointerIn(of);
  return pointer === undefined ? `${of}.${name}` : `${pointer}->${name}`;
}

export function address(of: string): string {
  return pointerIn(of) ?? `&${of}`;
}

function pointerIn(place: string): string | undefined {
  return /^\(\*(.*)\)$/.exec(place)?.[1];
}
