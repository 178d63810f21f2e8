import { type CodePoints, complementOf, lastCodePoint } from "./code-points.ts";
import { childrenOf, nodesOf, type Pattern } from "./parse-pattern.ts";

/**
 * A pattern for Python's `re.fullmatch` with the flag `re.ASCII`; `undefined` if Python would match differently than
 * JavaScript.
 */
export function pythonRegex(pattern: Pattern): string | undefined {
  const isForeign = (node: Pattern) =>
    // A reference to a group that has not matched fails in Python, and is empty in JavaScript.
    node.kind === "backreference" || (node.kind === "lookaround" && node.isBehind && !(widthOf(node.body) < 2 ** 31));
  return nodesOf(pattern).some(isForeign) ? undefined : print(pattern, python);
}

/** A pattern for Go's `regexp`; `undefined` if that package cannot compile the pattern. */
export function goRegex(pattern: Pattern): string | undefined {
  const isForeign = ({ kind }: Pattern) => kind === "backreference" || kind === "lookaround";
  if (nodesOf(pattern).some(isForeign) || repetitionsOf(pattern) > goRepetitionsMax) return undefined;
  return `^(?:${print(pattern, go)})$`;
}

interface Dialect {
  readonly escape: (hex: string) => string;
  readonly anchors: Readonly<Record<string, string>>;
}

const python: Dialect = {
  escape: (hex) => (hex.length <= 4 ? `\\u${hex.padStart(4, "0")}` : `\\U${hex.padStart(8, "0")}`),
  // Python's `$` also matches before a last line break, and its `\B` never matches the empty string.
  anchors: { $: "\\Z", "\\B": "(?!\\b)" },
};

const go: Dialect = { escape: (hex) => `\\x{${hex}}`, anchors: {} };

/** Go multiplies the counts of nested repetitions. */
const goRepetitionsMax = 1000;

function print(pattern: Pattern, dialect: Dialect): string {
  const inner = (one: Pattern) => print(one, dialect);
  switch (pattern.kind) {
    case "character":
      return classText(pattern.among, dialect);
    case "sequence":
      return pattern.items
        .map((one) => (ungrouped(one).kind === "alternatives" ? `(?:${inner(one)})` : inner(one)))
        .join("");
    case "alternatives":
      return pattern.items.map(inner).join("|");
    case "repeat": {
      // Laziness changes what is captured, but not whether a string matches.
      const { body, min, max } = pattern;
      const count = min === max ? `{${min}}` : `{${min},${max === Infinity ? "" : max}}`;
      const sign = { "{0,}": "*", "{1,}": "+", "{0,1}": "?" }[count] ?? count;
      return (ungrouped(body).kind === "character" ? inner(body) : `(?:${inner(body)})`) + sign;
    }
    case "group":
      return inner(pattern.body);
    case "lookaround":
      return `(?${pattern.isBehind ? "<" : ""}${pattern.isNegative ? "!" : "="}${inner(pattern.body)})`;
    case "anchor":
      return dialect.anchors[pattern.text] ?? pattern.text;
    case "backreference":
      throw new Error("only the matcher of the runtime has backreferences");
  }
}

function ungrouped(pattern: Pattern): Pattern {
  return pattern.kind === "group" ? ungrouped(pattern.body) : pattern;
}

function classText(among: CodePoints, dialect: Dialect): string {
  const one = (code: number) => {
    const character = String.fromCodePoint(code);
    if (/[-\\^$.*+?()[\]{}|&~]/.test(character)) return `\\${character}`;
    return /[ -~]/.test(character)
      ? character
      : ({ "\t": "\\t", "\n": "\\n", "\r": "\\r" }[character] ?? dialect.escape(code.toString(16)));
  };
  const list = (ranges: CodePoints) =>
    ranges
      .map(([first, last]) => one(first) + (last > first + 1 ? "-" : "") + (last > first ? one(last) : ""))
      .join("");
  const [only, ...others] = among;
  if (only === undefined) return "[^\\s\\S]";
  if (others.length === 0 && only[0] === only[1]) return one(only[0]);
  if (among.at(-1)?.[1] !== lastCodePoint) return list(among) === "0-9" ? "\\d" : `[${list(among)}]`;
  const missing = complementOf(among);
  return missing.length === 0 ? "[\\s\\S]" : `[^${list(missing)}]`;
}

/** The number of characters that a pattern matches; `NaN` if it varies. */
function widthOf(pattern: Pattern): number {
  const widths = childrenOf(pattern).map(widthOf);
  const sum = widths.reduce((total, width) => total + width, 0);
  if (pattern.kind === "character") return 1;
  if (pattern.kind === "lookaround") return 0;
  if (pattern.kind === "repeat") return pattern.min === pattern.max ? sum * pattern.min : Number.NaN;
  if (pattern.kind === "alternatives") return new Set(widths).size === 1 ? sum / widths.length : Number.NaN;
  return sum;
}

function repetitionsOf(pattern: Pattern): number {
  const own = pattern.kind !== "repeat" ? 1 : Math.max(1, pattern.max === Infinity ? pattern.min : pattern.max);
  return own * Math.max(1, ...childrenOf(pattern).map(repetitionsOf));
}
