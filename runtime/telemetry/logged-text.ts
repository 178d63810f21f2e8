import { visibleText } from "../protocol/shared/visible-text.ts";
import { withoutSecrets } from "../protocol/shared/without-secrets.ts";
import { limits } from "./limits.ts";

/** A text of the application or a worker as a log may have it: one line of limited length, without what looks like a secret. */
export function loggedText(text: string): string {
  const { logTextLengthMax } = limits;
  // The cut must not leave half a secret, which would no longer look like one.
  const head = text.length > logTextLengthMax ? `${text.slice(0, logTextLengthMax).replace(LAST_WORD, "")}…` : text;
  const parts = visibleText(head).split(SIGN_OF_CODE);
  return parts.map(withoutSecrets).join("").replaceAll(LABELLED_SECRET, "$1(hidden)");
}

/**
 * The kind and the key of a timer for a log. A service's timers have both in their names, as an array in JSON. Nothing is cut
 * or hidden, because many ids look like secrets, and the line is all that is left of the timer.
 */
export function loggedTimer(name: string): { readonly timer: string; readonly key?: readonly unknown[] } {
  const [kind, ...key] = partsOf(name);
  if (typeof kind !== "string" || key.some((part) => typeof part === "object")) return { timer: visibleText(name) };
  return { timer: visibleText(kind), key: key.map((part) => (typeof part === "string" ? visibleText(part) : part)) };
}

/** Says that the event of a handler that has thrown is kept, and where an operator finds it. */
export function keptAdvice({ workId }: { readonly workId?: number }): string {
  const [subject, command] = workId === undefined ? ["event", "timers"] : ["job", "work"];
  return `the ${subject} is kept and tried again, and hawser ${command} --failed shows it`;
}

function partsOf(name: string): readonly unknown[] {
  try {
    return name.startsWith("[") ? JSON.parse(name) : [];
  } catch {
    return [];
  }
}

const LAST_WORD = /\S{1,64}$/;
/** Matches a secret that looks like a word, by the label before it. */
const LABELLED_SECRET = /(\bbearer +|(?:password|secret|token|api[_-]?key|signature)["']? ?[=:] ?["']?)[^\s"'&,;]+/gi;
/** Matches parts of `a.get(...).b` and `lines[3].amount`, whose brackets would make them look like a key. */
const SIGN_OF_CODE = /(\(\.\.\.\)|\[\d+\](?=[. ]))/;
