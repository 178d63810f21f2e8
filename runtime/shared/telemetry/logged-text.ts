import { createHash } from "node:crypto";
import { visibleText } from "../../protocol/shared/visible-text.ts";
import { withoutSecrets } from "../../protocol/shared/without-secrets.ts";
import { limits } from "./limits.ts";

/**
 * Sanitizes text from the application or a worker for the log: one line of limited length, with anything that looks
 * like a secret hidden.
 */
export function loggedText(text: string): string {
  const { logTextLengthMax } = limits;
  // The cut must not leave half a secret, because half a secret would no longer be recognized and hidden.
  const head = text.length > logTextLengthMax ? `${text.slice(0, logTextLengthMax).replace(LAST_WORD, "")}…` : text;
  const parts = visibleText(head).split(SIGN_OF_CODE);
  return parts.map(withoutSecrets).join("").replaceAll(LABELLED_SECRET, "$1(hidden)");
}

/**
 * The kind of a timer and a digest of its name, for the log. The key stays out, because it can be a token or an address. A
 * service's timer names hold the kind and the key as a JSON array, and any other name counts as a key.
 */
export function loggedTimer(name: string): { readonly timer?: string; readonly timerDigest: string } {
  const [kind] = partsOf(name);
  const timerDigest = createHash("sha256").update(name).digest("hex").slice(0, DIGEST_LENGTH);
  return typeof kind === "string" ? { timer: visibleText(kind), timerDigest } : { timerDigest };
}

/** The log text that says that a failed handler's event is retained, and where an operator finds it. */
export function keptAdvice({ workId, runsAlone }: { readonly workId?: number; readonly runsAlone?: true }): string {
  if (runsAlone) return "the jobs are not combined, and run one by one";
  const [subject, command] = workId === undefined ? ["event", "timers"] : ["job", "jobs"];
  return `the ${subject} is stored and will be retried, and hawser ${command} --failed shows it`;
}

function partsOf(name: string): readonly unknown[] {
  try {
    return name.startsWith("[") ? JSON.parse(name) : [];
  } catch {
    return [];
  }
}

/** Enough hex digits to tell the timers of one log apart. */
const DIGEST_LENGTH = 16;
const LAST_WORD = /\S{1,64}$/;
/** Matches a secret that looks like a word, by the label before it. */
const LABELLED_SECRET = /(\bbearer +|(?:password|secret|token|api[_-]?key|signature)["']? ?[=:] ?["']?)[^\s"'&,;]+/gi;
/** Matches parts of `a.get(...).b` and `lines[3].amount`, whose brackets would make them look like a key. */
const SIGN_OF_CODE = /(\(\.\.\.\)|\[\d+\](?=[. ]))/;
