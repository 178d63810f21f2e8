import { type DocumentedThing, documentedThings, type LintContext } from "./lint-context.ts";

/** L010 and L011: docs are sentences and add information. */
export function lintDocs(context: LintContext): void {
  for (const thing of documentedThings(context)) {
    lintSentence(context, thing);
    lintMeaning(context, thing);
  }
}

function lintSentence(context: LintContext, { doc, pointer }: DocumentedThing): void {
  const text = doc.trim();
  const [first = ""] = text;
  // Georgian has capital letters but does not begin sentences with them.
  if (/(?!\p{Script=Georgian})\p{Ll}/u.test(first)) {
    const hint = `begin with "${first.toUpperCase()}", or with another word`;
    context.reportValue(
      "L010",
      pointer,
      `a doc should start with a capital letter, but this one starts with "${first}"`,
      hint,
    );
  } else if (!sentenceEnd.test(text)) {
    context.reportValue("L010", pointer, "a doc should end like a sentence", "end it with a full stop");
  }
}

/** The sentence ends of all scripts. Thai and Lao have none. */
const sentenceEnd = /(?:[\p{Sentence_Terminal}…]["'`\p{Pe}\p{Pf}]*|[\p{Script=Thai}\p{Script=Lao}])$/u;

function lintMeaning(context: LintContext, { doc, pointer, names }: DocumentedThing): void {
  const name = names.at(-1);
  if (name === undefined || /^[0-9]+$/.test(name)) return;
  const known = new Set(wordsOf(name));
  const said = wordsOf(doc).filter((word) => !emptyWords.has(word));
  if (said.some((word) => !known.has(word))) return;
  const hint = "describe its purpose, the meaning of its values, or their source";
  context.reportValue("L011", pointer, `this doc only repeats the name "${name}"`, hint);
}

/**
 * Splits a text into words, so that `lowestPendingRequestId` and `The lowest pending request's ids.` can be compared.
 */
function wordsOf(text: string): string[] {
  const spaced = text.replaceAll(/(?<=[\p{Ll}\p{N}])(?=\p{Lu})/gu, " ").toLowerCase();
  return [...spaced.matchAll(/[\p{L}\p{N}]+/gu)].map(([word]) => (word.length > 3 ? word.replace(/s$/, "") : word));
}

const emptyWords: ReadonlySet<string> = new Set(
  "a an and are for has holds in is its it of one s that the this to which with".split(" "),
);
