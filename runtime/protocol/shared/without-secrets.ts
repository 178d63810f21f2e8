/**
 * Hides text in a message that looks like a secret. Errors repeat the wrong value, and people sometimes put keys,
 * tokens and passwords where something else belongs. Without this the errors would carry them into logs.
 */
export function withoutSecrets(message: string): string {
  // `split` puts the matches at the odd positions.
  return message
    .split(harmless)
    .map((part, position) => (position % 2 === 1 ? part : hideSecrets(part)))
    .join("");
}

function hideSecrets(message: string): string {
  return message
    .replaceAll(urlCredentials, `//${hidden}@`)
    .replaceAll(behindScheme, (text) => (signsOfNoUrl.test(text) ? hidden : text))
    .replaceAll(tokenLike, (text) => (hasRandomCase(text, 1 / 3) ? hidden : text))
    .replaceAll(keyLike, (text) => (looksRandom(text) ? hidden : text))
    .replaceAll(longHexadecimal, hidden);
}

/** Whether a text looks random. Two independent tests are used, because each alone misses too many keys. */
function looksRandom(text: string): boolean {
  if (keyFileName.test(text) || timeWithOffset.test(text)) return false;
  return hasRandomCase(text, 1 / 2) || (signsWithin.test(text) && !urlScheme.test(text));
}

/** Whether a text has letters of both cases, and more than this fraction of the letters is not part of a word. */
function hasRandomCase(text: string, fraction: number): boolean {
  const letters = (part: string) => part.replace(/[^a-z]/gi, "").length;
  return /[a-z]/.test(text) && threeCapitals.test(text) && letters(text.replace(words, "")) > fraction * letters(text);
}

const hidden = "(hidden)";
/**
 * Matches three things whose punctuation makes them look like keys: a stack frame in a local file, one of Node's flags for
 * sizes with its value, and a takeover code.
 */
const harmless =
  /((?: {4}|\()at (?:[^\n(/]{1,200}\(|async )?(?:file:\/\/\/|node:|\/|[A-Z]:\\)[^\n?:]{1,500}(?::[^\n?:]{1,500})??:\d+:\d+\)?|--max-[a-z-]{1,20}-size=(?:\d{1,9}|MIB)\b|BACKUP_TAKE_OVER=take-[0-9a-f]{12}\b)/;
/** Matches `user:password@` in a URL. */
const urlCredentials = /\/\/[^\s"'/][^\s"']*@/g;
/** Matches the host of a URL, because people write `tcp://` before a key, too. */
const behindScheme = /(?<=:\/\/(?:\(hidden\)@)?)[^\s"'()][^\s"']{19,}/g;
/** Matches characters that no valid address contains, and the end of a Base64 text. */
const signsOfNoUrl = /[+^!*<>{}$()#]|=(?=:\d+$|$)/;
/** Matches tokens in the Base64 for URLs, whose underscores are not part of Z85. */
const tokenLike = /[\w-]{32,}/g;
/** Matches half a CURVE key or more: a row of characters of Z85. Tokens in Base64 look the same. */
const keyLike = /[a-z0-9.\-:+=^!/*?&<>()[\]{}@%$#]{20,}/gi;
/** Matches characters that nearly every key contains but hardly any name does. Brackets around a word do not count. */
const signsWithin = /[a-z0-9].*[+=^!*?&<>()[\]{}%$#].*[a-z0-9]|=$/i;
/** Matches the beginning of a URL, in which an IPv6 address has brackets. */
const urlScheme = /\b[a-z][a-z\d]+:\/\//;
const timeWithOffset = /^(?:\d{4}-\d\d-\d\dT)?\d\d:[\d:.]+\+[\d:]+$/;
const keyFileName = /\.(?:key|pub)$/;
/** Matches three capitals. A path such as /Users/Bob followed by a UUID has fewer, and so does not match. */
const threeCapitals = /(?:[A-Z][^A-Z]*){3}/;
const words = /[A-Z]?[a-z]{3,}|[A-Z]{5,}/g;
/** Matches tokens as `openssl rand -hex 16` writes them, and longer ones. */
const longHexadecimal = /\b[0-9a-f]{32,}\b/gi;
