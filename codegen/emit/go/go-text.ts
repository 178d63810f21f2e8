/** Collects lines of Go. */
export class GoWriter {
  readonly #lines: string[] = [];
  #depth = 0;

  line(text: string): void {
    this.#lines.push(text === "" ? "" : "\t".repeat(this.#depth) + text);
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
    this.line(`switch ${value} {`);
    for (const [head, body] of cases) {
      this.line(`${head}:`);
      this.indented(body);
    }
    this.line("}");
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

/** The lines of a comment. gofmt takes indented text and lists for something else, so every line begins with its text. */
function commentLines(paragraphs: readonly (string | undefined)[]): string[] {
  const given = paragraphs.filter((paragraph) => paragraph !== undefined && paragraph.trim() !== "");
  return given.flatMap((paragraph, index) => [
    ...(index === 0 ? [] : ["//"]),
    ...wrapped(paragraph ?? "").map((line) => (line === "" ? "//" : `// ${line}`)),
  ]);
}

function wrapped(text: string): string[] {
  return text
    .trim()
    .replaceAll(/\n{3,}/g, "\n\n")
    .split("\n")
    .flatMap((line) => {
      const lines: string[] = [];
      for (const word of line.trim().split(/\s+/)) {
        const last = lines.at(-1);
        if (last === undefined || last.length + word.length >= commentWidth) lines.push(word);
        else lines[lines.length - 1] = `${last} ${word}`;
      }
      return lines;
    });
}

const commentWidth = 110;

/** A text as a literal. */
export function quoted(text: string): string {
  return JSON.stringify(text).replaceAll("\u007f", "\\x7f");
}

/** Bytes as a text literal. */
export function bytesText(bytes: Iterable<number>): string {
  const text = [...bytes].map((byte) =>
    byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, "0")}`,
  );
  return `"${text.join("")}"`;
}

/** Drops the variables of a function that nothing uses. Go refuses them. */
export function withoutUnused(text: string): string {
  const counts = new Map<string, number>();
  for (const word of wordsOf(text)) counts.set(word, (counts.get(word) ?? 0) + 1);
  const lines = text.split("\n");
  const settings = new Map<string, number>();
  for (const line of lines) {
    const [, declared, assigned] = /^\t+(?:if )?(?:var (\w+) |(\w+)(?:,.*)? :?= )/.exec(line) ?? [];
    const name = declared ?? assigned;
    if (name !== undefined) settings.set(name, (settings.get(name) ?? 0) + 1);
  }
  const isUnused = (name: string) => (settings.get(name) ?? 0) === counts.get(name);
  const kept = lines.flatMap((line) => {
    const [, declared, assigned, read, switched] =
      /^\t+(?:var (\w+) \S+$|(\w+) :?= |if (\w+), \w+, err = |switch (\w+) := \4\.\(type\))/.exec(line) ?? [];
    const name = declared ?? assigned;
    if (name !== undefined && !outer.has(name) && isUnused(name)) return [];
    // It stands in the parameters and twice in this line.
    if (switched !== undefined && counts.get(switched) === 3) return [line.replace(`${switched} := `, "")];
    if (read !== undefined && isUnused(read)) return [line.replace(read, "_")];
    return [line];
  });
  const result = kept.join("\n");
  return result === text ? text : withoutUnused(result);
}

/** Variables that are parameters or results. */
const outer = new Set(["at", "b", "err"]);

/** The names in code, without texts, comments and what stands behind a point. */
export function wordsOf(code: string): readonly string[] {
  return code.replaceAll(/"(?:[^"\\]|\\.)*"|\/\/.*|\.\w+/g, "").match(/\w+/g) ?? [];
}
