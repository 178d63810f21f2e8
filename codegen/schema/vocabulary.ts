/**
 * The rules check the long form, but the author of a short file knows other terms. So a rule that a short file can break
 * builds its texts with `phrase`, from the terms in this file. The sink then picks the form by the diagnostic's place.
 * Everything else in a phrase, such as the author's names, is the same in both forms.
 */
import type { TypeExpression } from "../model/type-expression.ts";
import { typeText } from "../model/type-notation.ts";
import { own } from "./short/short-document.ts";
import { shortType } from "./short/translation.ts";

/**
 * A text for both forms of a schema. A plain string suits both.
 *
 * No phrase is a symbol. That type makes the compiler refuse a phrase in a template without the tag `phrase`, which would
 * print "[object Object]".
 */
export type Phrase = string | { readonly long: string; readonly short: string } | symbol;

/** The tag for a template that contains phrases. */
export function phrase(texts: TemplateStringsArray, ...parts: readonly (Phrase | number | bigint)[]): Phrase {
  const phrases = parts.map((part) => (typeof part === "object" ? part : String(part)));
  return {
    long: String.raw({ raw: texts }, ...phrases.map(inLongForm)),
    short: String.raw({ raw: texts }, ...phrases.map(inShortForm)),
  };
}

export function inLongForm(text: Phrase): string {
  return typeof text === "object" ? text.long : String(text);
}

export function inShortForm(text: Phrase): string {
  return typeof text === "object" ? text.short : String(text);
}

/** A type as each form writes it. A string must be the notation of a type, without other words. */
export function typePhrase(type: TypeExpression | string): Phrase {
  const long = typeof type === "string" ? type : typeText(type);
  return { long, short: shortType(long) };
}

/** `command.Put`, or only `Put`, because the short form has no families. */
export function messageName(family: string, name: string): Phrase {
  const long = `${family}.${name}`;
  return Object.hasOwn(MEMBER_OF, family) ? { long, short: name } : long;
}

/** `a message of work`, or `a job`. */
export function messageOf(family: string): Phrase {
  const long = `a message of ${family}`;
  return { long, short: own(MEMBER_OF, family) ?? long };
}

/** The word for a kind of definition, such as `struct` or `enum`. */
export function kindPhrase(kind: string): Phrase {
  return kind === "struct" || kind === "message" ? terms[kind] : kind;
}

type Term = "version" | "versions" | "frozenVersion" | "default" | "olderAs" | "struct" | "structKey" | "message";

export const terms: Readonly<Record<Term, Phrase>> = {
  version: { long: "version", short: "release" },
  versions: { long: "versions", short: "releases" },
  frozenVersion: { long: "frozen version", short: "release" },
  default: { long: "default", short: "fallback" },
  olderAs: { long: "olderAs", short: "fallback" },
  struct: { long: "struct", short: "record" },
  structKey: { long: "struct", short: "fields" },
  message: { long: "message", short: "call or answer" },
};

const MEMBER_OF: Readonly<Record<string, string>> = {
  command: "a command",
  query: "a query",
  work: "a job",
  result: "an answer",
  queryResult: "an answer",
  workResult: "an answer",
};
