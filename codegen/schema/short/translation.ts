/** Translates between the terms of the short form and those of the long form. */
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

/** The reverse of `longType`, also for a sentence that mentions types. */
export function shortType(text: string): string {
  return text
    .replace(/\b(string|bytes)<v32>/g, "$1")
    .replace(/\bmap<v32, string, /g, "map<")
    .replace(/\blist<v32, /g, "list<")
    .replace(/\b(?:[iu]53|f64)(?:be)?\b|\bbool\b/g, (word) => WORD_OF[word.slice(0, 3)] ?? word);
}

const WORD_OF: Readonly<Record<string, string>> = { i53: "int", u53: "id", f64: "number", boo: "boolean" };

/** Translates a diagnostic about the long form into the terms of the short form. */
export function inShortWords(rule: string, message: string, hint?: string): readonly [string, string | undefined] {
  const advice = own(ADVICE, rule) ?? hint;
  return [translated(message), advice && translated(advice)];
}

function translated(text: string): string {
  // Quoted texts are the author's own.
  return text.replace(/"[^"]*"|[^"]+/g, (part) =>
    part.startsWith('"') ? part : REWORDINGS.reduce((all, [from, to]) => all.replace(from, to), shortType(part)),
  );
}

const REWORDINGS: readonly (readonly [RegExp, string])[] = [
  [/\b(?:frozen )?version(s?)\b(?!:| control)/g, "release$1"],
  [/\bolderAs\b|(?<=\b(?:a|the|its|no|or) )default\b/g, "fallback"],
  [/\bstruct\b/g, "record"],
  [/\ba message of work\b/g, "a job"],
  [/\ba message of (command|query)\b/g, "a $1"],
  [/\ba message of (?:result|queryResult|workResult)\b/g, "an answer"],
  [/\b(?:command|result|query|queryResult|work|workResult)\.(?=[A-Z])/g, ""],
  [/\bthe message\b/g, "the call or answer"],
];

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
