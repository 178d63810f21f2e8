import { OutputError } from "../output.ts";
import { type CodePoints, codePointsOf } from "./code-points.ts";

/** A regular expression of JavaScript, without the notation in which languages differ. */
export type Pattern = Readonly<
  | { kind: "character"; among: CodePoints }
  | { kind: "sequence"; items: readonly Pattern[] }
  | { kind: "alternatives"; items: readonly Pattern[] }
  /** `max` is `Infinity` if there is no limit. */
  | { kind: "repeat"; body: Pattern; min: number; max: number; isLazy: boolean }
  /** `names` has its number, and its name if it has one. */
  | { kind: "group"; body: Pattern; names: readonly string[] }
  | { kind: "backreference"; name: string }
  | { kind: "lookaround"; body: Pattern; isBehind: boolean; isNegative: boolean }
  | { kind: "anchor"; text: "^" | "$" | "\\b" | "\\B" }
>;

/** Parses a `pattern` that the rules of schemas have accepted. The result is to match a whole string. */
export function parsePattern(pattern: string): Pattern {
  try {
    new RegExp(pattern, "u");
  } catch {
    // `a)|(b` is valid only between the brackets that the codec for TypeScript puts around it.
    return new Parser(`[^]*(?:^(?:${pattern})$)[^]*`).alternatives();
  }
  return new Parser(pattern).alternatives();
}

/** A pattern and all patterns in it. */
export function nodesOf(pattern: Pattern): readonly Pattern[] {
  return [pattern, ...childrenOf(pattern).flatMap(nodesOf)];
}

export function childrenOf(pattern: Pattern): readonly Pattern[] {
  return "items" in pattern ? pattern.items : "body" in pattern ? [pattern.body] : [];
}

class Parser {
  readonly #source: string;
  #at = 0;
  #groups = 0;

  constructor(source: string) {
    this.#source = source;
  }

  alternatives(): Pattern {
    const items = [this.#sequence()];
    while (this.#take(/\|/y)) items.push(this.#sequence());
    return items.length === 1 ? (items[0] as Pattern) : { kind: "alternatives", items };
  }

  #sequence(): Pattern {
    const items: Pattern[] = [];
    while (!this.#take(/(?=[|)]|$)/y)) items.push(this.#repeated(this.#atom()));
    return items.length === 1 ? (items[0] as Pattern) : { kind: "sequence", items };
  }

  #repeated(body: Pattern): Pattern {
    const found = this.#take(/(?:([*+?])|\{(\d+)(?:,(\d*))?\})(\?)?/y);
    if (found === undefined) return body;
    const [, sign, least, most = least, lazy] = found;
    const min = sign === undefined ? Math.min(Number(least), countMax) : Number(sign === "+");
    const max = sign === undefined ? (most === "" ? Infinity : Number(most)) : sign === "?" ? 1 : Infinity;
    return { kind: "repeat", body, min, max: max > countMax ? Infinity : max, isLazy: lazy !== undefined };
  }

  #atom(): Pattern {
    const anchor = this.#take(/[$^]|\\[bB]/y)?.[0];
    if (anchor !== undefined) return { kind: "anchor", text: anchor as "^" };
    const reference = this.#take(/\\(?:([1-9]\d*)|k<([^>]+)>)/y);
    if (reference !== undefined) return { kind: "backreference", name: reference[1] ?? groupName(reference[2] ?? "") };
    const opening = this.#take(/\((?:\?(?:(:)|(<?)([=!])|<([^>]+)>|(.)))?/y);
    if (opening === undefined) return { kind: "character", among: codePointsOf(this.#take(character)?.[0] ?? "") };
    const [, plain, behind, look, name, modifier] = opening;
    if (modifier !== undefined)
      throw new OutputError(
        `the pattern ${this.#source} sets flags in a group, which only the codec for TypeScript can check; write [aA] for (?i:a)`,
      );
    const isGroup = plain === undefined && look === undefined;
    const names = isGroup ? [String(++this.#groups), ...(name === undefined ? [] : [groupName(name)])] : [];
    const body = this.alternatives();
    this.#take(/\)/y);
    if (look !== undefined) return { kind: "lookaround", body, isBehind: behind === "<", isNegative: look === "!" };
    return isGroup ? { kind: "group", body, names } : body;
  }

  #take(token: RegExp): RegExpExecArray | undefined {
    token.lastIndex = this.#at;
    const found = token.exec(this.#source) ?? undefined;
    if (found !== undefined) this.#at = token.lastIndex;
    return found;
  }
}

/** Decodes the escapes in the name of a group. */
function groupName(written: string): string {
  return Object.keys(new RegExp(`(?<${written}>)`, "u").exec("")?.groups ?? {})[0] ?? written;
}

/** What stands for one character: a class, an escaped surrogate pair, another escape, or the character. */
const character =
  /\[(?:\\.|[^\]\\])*\]|\\u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|\\(?:[pPu]\{[^}]*\}|u\w{4}|x\w\w|c\w|.)|./suy;

/** The cap on repetition counts. No string is longer, and every language can represent this integer. */
const countMax = 2 ** 31 - 1;
