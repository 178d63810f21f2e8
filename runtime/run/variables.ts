import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { type SettingName, settingNames, settingOf } from "./setting-table.ts";

/**
 * Throws `InvalidArgumentError` if a setting is only a part of a variable's name, and so would be lost. `node --env-file` leaves a
 * byte order mark or a shell's keyword there.
 */
export function checkVariableNames(environment: NodeJS.ProcessEnv): void {
  for (const written of Object.keys(environment)) {
    const name = written.split(/[\s:]/).find((word) => KNOWN.has(word));
    if (written.startsWith("\uFFFD\uFFFD") || (name !== undefined && written.startsWith("\uFEFF")))
      throw new InvalidArgumentError(
        "the file of variables loses settings: save it as UTF-8 without a byte order mark",
      );
    if (name !== undefined && name !== written)
      throw new InvalidArgumentError(`the line of ${name} in the file of variables must be written as ${name}=VALUE`);
  }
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
