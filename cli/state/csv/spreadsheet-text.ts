// A spreadsheet runs a cell that looks like a formula, and rewrites one that looks like a number or a date, even in
// quotes. An apostrophe before the cell prevents both. Exported files depend on `isAtRisk`: a change would make their
// imports keep or lose an apostrophe.

/** Puts an apostrophe before a text that a spreadsheet would change, even if that text already has leading apostrophes. */
export function protect(text: string): string {
  return isAtRisk(text) ? `'${text}` : text;
}

/** The inverse of `protect`. Other apostrophes stay, as in 's-Hertogenbosch. */
export function unprotect(cell: string): string {
  return cell.startsWith("'") && isAtRisk(cell) ? cell.slice(1) : cell;
}

/** `undefined` unless the text is a word for true or false, as people and spreadsheets in several languages write them. */
export function booleanOf(text: string): boolean | undefined {
  if (TRUE.test(text) || /^(?:1|t|y|yes)$/i.test(text)) return true;
  return FALSE.test(text) || /^(?:0|f|n|no)$/i.test(text) ? false : undefined;
}

/**
 * Whether a spreadsheet may change a text despite `protect`: it has a control character, or is a date that `isAtRisk`
 * misses. This rule may grow, because a file says in `ESCAPED_COLUMN` which cells it has escaped.
 */
export function needsEscaping(text: string): boolean {
  if (/[^\P{Cc}\n]/u.test(text)) return true;
  if (!/\p{Nd}/u.test(text) || /^[[{]/.test(text)) return false;
  const otherWords = wordsOf(text).filter((word) => !WORD_OF_NUMBERS.test(word));
  return otherWords.length > 0 && otherWords.every((word) => dateWords().has(word)) && !isAtRisk(text);
}

/** This column names the columns of its row whose cells are strings in JSON. */
export const ESCAPED_COLUMN = "$escaped";

/** A cell with any common delimiter is quoted, because a spreadsheet may split there, and a formula could start there. */
export const NEEDS_QUOTES: RegExp = /^$|[,;|\t\r\n]|^\s|\s$/;

/** Excel saves a number with more digits in a rounded form, such as 1.23457E+11. */
export const SAVED_DIGITS_MAX = 11;

function isAtRisk(whole: string): boolean {
  const text = whole.replace(/^'+/, "");
  if (text === "" || /^[\s=+\-@＝＋－＠]/.test(text) || TRUE.test(text.trim()) || FALSE.test(text.trim())) return true;
  if (/^(?:0|[1-9]\d*)$/.test(text)) return text.length > SAVED_DIGITS_MAX;
  if (text.startsWith("[") || text.startsWith("{")) return false;
  return /\p{Nd}/u.test(text) && (text.match(/\p{L}+/gu) ?? []).every((word) => WORD_OF_NUMBERS.test(word));
}

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/\p{L}+/gu) ?? [];
}

/** The names of weekdays and months, and the words between them. */
function dateWords(): ReadonlySet<string> {
  if (knownDateWords.size > 0) return knownDateWords;
  for (const locale of LOCALES)
    for (const style of ["long", "short"] as const) {
      const { format } = new Intl.DateTimeFormat(locale, {
        weekday: style,
        day: "numeric",
        month: style,
        year: "numeric",
        timeZone: "UTC",
      });
      // The first days of a year's months fall on all weekdays.
      for (let month = 0; month < 12; month++)
        for (const word of wordsOf(format(Date.UTC(2026, month)))) knownDateWords.add(word);
    }
  return knownDateWords;
}

const knownDateWords = new Set<string>();
const LOCALES = "en de fr es pt it nl sv da nb fi pl cs hu ru tr ja zh ko".split(" ");
const TRUE = /^(?:true|wahr|vrai|verdadero|verdadeiro|vero|waar|sant|sand|tosi|prawda|pravda|igaz|истина)$/iu;
const FALSE = /^(?:false|falsch|faux|falso|onwaar|falskt|falsk|usann|epätosi|fałsz|nepravda|hamis|ложь)$/iu;
/** Exponents, times of day, currencies, and the names of months. */
const WORD_OF_NUMBERS =
  /^(?:[aeprtz]|am|pm|chf|eur|usd|kr|zł|[年月日]|(?:jan|ene|gen|f[eé][bv]|m[aä]r|mrz|a[pbv]r|ma[yig]|ju[nli]|giu|lug|a[ugo][goû]|se[pt]|o[cktu]t|nov|d[eéi][cz])\p{L}{0,7})$/iu;
