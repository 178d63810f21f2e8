/** Translates types between the short form and the long form, and has the short form's own hints. */
import { own } from "./short-document.ts";

/** The types that only the short form has. */
export const shortWords: Readonly<Record<string, string>> = {
  string: "string<v32>",
  int: "i53",
  number: "f64",
  boolean: "bool",
  time: "i53",
  id: "u53",
  bytes: "bytes<v32>",
};

/** Expands the short type names, and adds the count types of lists and maps. Long-form types are unchanged. */
export function longType(text: string): string {
  const words = text.trim().replace(/\b[a-z]+\b(?! *[<[])/g, (word) => own(shortWords, word) ?? word);
  const withComma = bracketsWithComma(words);
  return words.replace(/\b(list|map) *< */g, (opening, kind: string, at: number) => {
    if (withComma.has(at + opening.indexOf("<"))) return opening;
    return kind === "list" ? "list<v32, " : "map<v32, string<v32>, ";
  });
}

/** The positions of the opening brackets that have several arguments. */
function bracketsWithComma(text: string): ReadonlySet<number | undefined> {
  const open: number[] = [];
  const found = new Set<number | undefined>();
  for (const { 0: mark, index } of text.matchAll(/[<[>\],]/g)) {
    if (mark === ",") found.add(open.at(-1));
    else if ("<[".includes(mark)) open.push(index);
    else open.pop();
  }
  return found;
}

/** The reverse of `longType`. */
export function shortType(text: string): string {
  return text
    .replace(/\b(string|bytes)<v32>/g, "$1")
    .replace(/\bmap<v32, string, /g, "map<")
    .replace(/\blist<v32, /g, "list<")
    .replace(/\b(?:[iu]53|f64)(?:be)?\b|\bbool\b/g, (word) => WORD_OF[word.slice(0, 3)] ?? word);
}

const WORD_OF: Readonly<Record<string, string>> = { i53: "int", u53: "id", f64: "number", boo: "boolean" };

/** The hint that replaces a rule's own hint in a short file, if there is one. */
export function shortAdvice(rule: string): string | undefined {
  return own(ADVICE, rule);
}

const PUT_BACK = "put it back. For another form, give the field a new name, and convert it with from and via";

/** These replace advice about `since`, `removed` and the like, which the short form lacks. */
const ADVICE: Readonly<Record<string, string>> = {
  V011: "choose another name. A claim keeps its name, so add a new one and remove the old one",
  V012: PUT_BACK,
  D004: "the fields of a key are required, and never change. For another key, add a table or a timer with a new name",
  D012: "let the handlers look at callVersion, or set oldest once those clients are gone",
  C001: PUT_BACK,
  C002: PUT_BACK,
  C003: PUT_BACK,
  C040: PUT_BACK,
  C013: "give the imported value since, with the number of the next release",
  C050: "the history is older than the lock. Take both from the same commit, or run hawser recover",
  C052: "restore the lock from version control, or run hawser recover",
};
