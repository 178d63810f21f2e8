import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { type SettingName, settingNames, settingOf } from "./setting-table.ts";

/**
 * The environment, with the variable names that its author intended. `node --env-file` leaves a byte-order mark, a
 * shell keyword, and whole lines without `=` in the next variable's name. Throws `InvalidArgumentError` if a setting
 * cannot be recovered.
 */
export function variablesOf(environment: NodeJS.ProcessEnv): ReadonlyMap<string, string> {
  const variables = new Map<string, string>();
  for (const [written, value] of Object.entries(environment)) {
    if (written.startsWith("\uFFFD\uFFFD")) {
      throw new InvalidArgumentError("the file of variables is in UTF-16, so its settings are lost: save it as UTF-8");
    }
    const lines = written.split(/[\r\n]/).map((line) => line.trim().replace(/^(export\s+|set\s+|\$env:)/i, ""));
    for (const [at, line] of lines.entries()) {
      const [word = ""] = line.split(/[:\s]/, 1);
      if (!KNOWN.has(word) || (word === line && at === lines.length - 1)) continue;
      throw new InvalidArgumentError(`the line of ${word} in the file of variables must be written as ${word}=VALUE`);
    }
    const last = lines.at(-1) ?? "";
    // The environment wins over a file. On Windows it also finds a name in any case.
    const name = last.toUpperCase() in environment ? last.toUpperCase() : last;
    const text = Object.hasOwn(environment, name) ? environment[name] : value;
    if (text !== undefined && !name.startsWith("#")) variables.set(name, text);
  }
  return variables;
}

/** Docker's `--env-file` keeps quotes, and a file from Windows leaves a carriage return. */
export function cleaned(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, "$2");
}

/** `undefined` if the text is no word for true or false. */
export function booleanOf(text: string): boolean | undefined {
  if (/^(1|true|yes|on)$/i.test(text)) return true;
  return /^(0|false|no|off)$/i.test(text) ? false : undefined;
}

/** Why a value looks as if its author expected a shell to expand it; `undefined` if it does not. */
export function shellProblem(text: string): string | undefined {
  if (/(^|\s)#/.test(text)) return "a comment must have a line of its own";
  if (/^(["'])(?!.*\1)/.test(text)) return "its quote is not closed";
  if (/^~([/\\]|$)/.test(text)) return "no shell has replaced the ~: write the full path";
  return /^\$[A-Z]|\$[{(]\w/.test(text) ? "no shell has replaced the variable in it: write the value out" : undefined;
}

/** The setting that an unknown variable was probably meant to give. */
export function settingNear(variable: string): SettingName | undefined {
  if (KNOWN.has(variable) || OF_OTHERS.test(variable)) return undefined;
  const stem = stemOf(variable);
  const isMistyped = ([own, name]: [string, SettingName]) =>
    own.length >= MISTYPED_LENGTH_MIN &&
    (isOneSlipApart(stem, own) || isOneSlipApart(variable, settingOf(name).variable));
  return STEMS.get(stem) ?? [...STEMS].find(isMistyped)?.[1] ?? RESTRICTIONS.find((name) => hasWordsOf(name, variable));
}

/** Whether a variable begins like a setting and has all its words, in any order and perhaps among others. */
function hasWordsOf(name: SettingName, variable: string): boolean {
  const given = variable.toUpperCase().split("_");
  const words = settingOf(name).variable.split("_");
  return words.includes(given[0] ?? "") && words.every((word) => given.includes(word));
}

/** A name without its case and separators, and without the words that people add or leave out. */
function stemOf(variable: string): string {
  return variable
    .toUpperCase()
    .replace(/^HAWSER_/, "")
    .replace(/_(FILE|PATH|DIR|DIRECTORY|URLS?|ENDPOINTS?|HOSTS|SERVERS|NAME|ID|MS|SECONDS)$/, "")
    .replace(/_ADDR$/, "_ADDRESS")
    .replace(/[_.-]/g, "");
}

/** Whether one letter is missing, added or wrong, or two neighbours are swapped. */
function isOneSlipApart(one: string, other: string): boolean {
  if (Math.abs(one.length - other.length) > 1) return false;
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  const restsAgree = (skipped: number, otherSkipped: number) =>
    one.slice(at + skipped) === other.slice(at + otherSkipped);
  const isSwap = one[at] === other[at + 1] && one[at + 1] === other[at];
  return restsAgree(1, 0) || restsAgree(0, 1) || restsAgree(1, 1) || (isSwap && restsAgree(2, 2));
}

const KNOWN: ReadonlySet<string> = new Set(
  settingNames.map(settingOf).flatMap(({ flag, variable }) => (flag ? [variable] : [variable, `${variable}_FILE`])),
);
const STEMS: ReadonlyMap<string, SettingName> = new Map<string, SettingName>([
  ...settingNames.map((name) => [stemOf(settingOf(name).variable), name] as const),
  ["BACKUP", "backupTo"],
  ["HTTPJWTREQUIREDCLAIMS", "httpJwtRequire"],
  ["HTTPJWTREQUIREMENTS", "httpJwtRequire"],
  ["JWTREQUIRE", "httpJwtRequire"],
  ["HTTPPORT", "httpPort"],
  ["IDEMPOTENCYTTL", "idempotencyKeptMs"],
]);
/** A server that misses one of these settings admits more callers. */
export const RESTRICTIONS: readonly SettingName[] = ["httpJwtRequire", "httpJwtProviders"];
/** These belong to an etcd on the same machine, and to Kubernetes if it has a service with the name hawser. */
const OF_OTHERS = /^(ETCD_(NAME|ID|DIR|PATH)|HAWSER_PORT)$/;
/** Shorter names are one typo away from other words: DATA from DATE. */
const MISTYPED_LENGTH_MIN = 7;
