/**
 * Chooses a few changes of rows for a person to read. The first rows of a table are usually alike, and a wrong step shows in
 * the unusual ones, such as a name of three words. So changes are grouped by their pattern of words, digits and
 * punctuation, and the most frequent patterns get an example each.
 */

interface Example {
  readonly key: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

export class RowExamples {
  count = 0;
  readonly #patterns = new Map<string, { count: number; readonly examples: Example[] }>();

  /** `before` and `after` are a row's JSON. An added or deleted row lacks one of them. */
  add(key: string, before: string | undefined, after: string | undefined): void {
    this.count += 1;
    const [earlier, later] = [valuesIn(before), valuesIn(after)];
    const sides = [differing(earlier, later), differing(later, earlier)] as const;
    const pattern = sides.map(patternOf).join();
    if (!this.#patterns.has(pattern) && this.#patterns.size < PATTERNS_MAX)
      this.#patterns.set(pattern, { count: 0, examples: [] });
    const group = this.#patterns.get(pattern);
    if (group === undefined) return;
    group.count += 1;
    // One pattern never shows more examples than this, even if it is the only one.
    if (group.count > EXAMPLES_MIN) return;
    group.examples.push({ key: shortened(key), before: before && textOf(sides[0]), after: after && textOf(sides[1]) });
  }

  *lines(): Generator<string> {
    const groups = [...this.#patterns.values()].sort((a, b) => b.count - a.count);
    const firsts = groups.flatMap(({ examples }) => examples.slice(0, 1));
    const others = groups.flatMap(({ examples }) => examples.slice(1));
    const count = Math.min(EXAMPLES_MAX, Math.max(EXAMPLES_MIN, firsts.length));
    for (const { key, before, after } of [...firsts, ...others].slice(0, count)) {
      yield `  ${key}`;
      yield `    before  ${before ?? "(no row)"}`;
      yield `    after   ${after ?? "(no row)"}`;
    }
  }
}

/** The JSON of each value, by its path. */
type Values = ReadonlyMap<string, string>;
type Value = readonly [path: string, json: string];

function valuesIn(row: string | undefined): Values {
  const values = new Map<string, string>();
  const visit = (value: unknown, path: string): void => {
    const parts = typeof value === "object" && value !== null ? Object.entries(value) : [];
    if (parts.length === 0) values.set(path, JSON.stringify(value));
    for (const [name, part] of parts) {
      const step = /^\w+$/.test(name) ? name : JSON.stringify(name);
      visit(part, path === "" ? step : `${path}.${step}`);
    }
  };
  if (row !== undefined) visit(JSON.parse(row), "");
  return values;
}

function differing(own: Values, other: Values): readonly Value[] {
  return [...own].filter(([path, json]) => other.get(path) !== json);
}

/** Like values count once, so that the length of a list makes no new pattern. */
function patternOf(values: readonly Value[]): string {
  const patterns = values.map(([, json]) =>
    json
      .slice(0, VALUE_LENGTH_MAX)
      .replaceAll(/[\p{L}\p{M}]+/gu, "a")
      .replaceAll(/\d+/g, "0"),
  );
  return [...new Set(patterns)].slice(0, VALUES_MAX).join();
}

function textOf(values: readonly Value[]): string {
  if (values.length === 0) return "(no such fields)";
  const shown = values.slice(0, VALUES_MAX).map(([path, json]) => `${shortened(path)}: ${shortened(json)}`);
  if (values.length > VALUES_MAX) shown.push(`and ${values.length - VALUES_MAX} more`);
  return shown.join(", ");
}

/** A slice would keep its whole text in the heap, so this makes a copy. */
function shortened(text: string): string {
  return text.length <= VALUE_LENGTH_MAX ? text : `${Buffer.from(text.slice(0, VALUE_LENGTH_MAX))}…`;
}

const EXAMPLES_MIN = 3;
const EXAMPLES_MAX = 8;
/** Bounds the memory for free texts, of which each has its own pattern. */
const PATTERNS_MAX = 1_000;
const VALUES_MAX = 12;
const VALUE_LENGTH_MAX = 120;
