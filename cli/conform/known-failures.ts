/** An adapter has `skipped` a test, and `--only` leaves tests `unselected`. */
export type Status = "passed" | "failed" | "skipped" | "unselected";

/** The status of every test of a schema, by its id. */
export type Statuses = ReadonlyMap<string, Status>;

/** A list of tests that must fail or be skipped. Each line has an id or a pattern, and `#` starts a comment. */
export class KnownFailures {
  readonly #lines: readonly { readonly text: string; readonly pattern: string }[];

  constructor(text: string) {
    const content = text.trimEnd();
    const lines = content === "" ? [] : content.split(/\r?\n/);
    this.#lines = lines.map((line) => ({ text: line, pattern: line.replace(/(^|\s)#.*/s, "").trim() }));
  }

  has(id: string): boolean {
    return this.#lines.some(({ pattern }) => matches(pattern, id));
  }

  /** Lists each entry that passes now or matches no test, as `LINE: PROBLEM`, because it could hide a new bug. */
  problems(statuses: Statuses): readonly string[] {
    return this.#lines.flatMap(({ pattern }, index) =>
      problemsOf(pattern, statuses).map((problem) => `${index + 1}: ${problem}`),
    );
  }

  /** The text that fits these statuses. It keeps comments, and the entries of unselected tests, which may still fail. */
  updated(statuses: Statuses): string {
    const kept = this.#lines.flatMap(({ text, pattern }) => {
      if (problemsOf(pattern, statuses).length === 0) return [text];
      const remaining = idsMatching(pattern, statuses).filter((id) => statuses.get(id) !== "passed");
      return remaining.map((id) => text.replace(pattern, () => id));
    });
    return [...kept, ...this.unlisted(statuses, ["failed", "skipped"])].map((line) => `${line}\n`).join("");
  }

  /** The tests with one of these statuses that the list lacks. */
  unlisted(statuses: Statuses, wanted: readonly Status[]): readonly string[] {
    return [...statuses].filter(([id, status]) => wanted.includes(status) && !this.has(id)).map(([id]) => id);
  }
}

/** In a pattern `*` stands for any text. A regular expression would take very long for a pattern with many of them. */
export function matches(pattern: string, id: string): boolean {
  if (!pattern.includes("*")) return pattern === id;
  const [prefix = "", ...middle] = pattern.split("*");
  const suffix = middle.pop() ?? "";
  let position = prefix.length;
  for (const part of middle) {
    const found = id.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return id.startsWith(prefix) && id.slice(position).endsWith(suffix);
}

function problemsOf(pattern: string, statuses: Statuses): readonly string[] {
  if (pattern === "") return [];
  const ids = idsMatching(pattern, statuses);
  if (ids.length === 0) return [`${pattern} matches no test`];
  return ids.filter((id) => statuses.get(id) === "passed").map((id) => `${id} passes now`);
}

function idsMatching(pattern: string, statuses: Statuses): readonly string[] {
  if (statuses.has(pattern)) return [pattern];
  return [...statuses.keys()].filter((id) => matches(pattern, id));
}
