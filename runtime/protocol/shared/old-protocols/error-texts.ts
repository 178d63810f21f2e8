/**
 * Up to version 4 of the protocol and format 3 of the log, a refusal is only a text, and its wording says what kind it is.
 * The same holds for the failures that released workers report, and for those in the system tables.
 * This module prints and parses those texts. No other code may decide anything by the words of an error.
 *
 * An application's text that released code would take for one of hawser's is escaped: one word gets a capital letter. The
 * text stays readable and keeps its length, so it still fits its field.
 */

import type { Refusal } from "../../../../generated/protocol/messages.ts";
import { bugDetail } from "../bug-detail.ts";
import { recallNotice } from "../job-notices.ts";
import { limits } from "../limits.ts";
import { lockedTableEnding } from "../locked-tables.ts";
import { keysLimit } from "../overload.ts";
import { cutToBytes, refusalOf } from "../refusal.ts";
import { visibleText } from "../visible-text.ts";

/** The text from which a released client or gateway learns the kind of a refusal. */
export function printRefusal({ kind, detail }: Refusal): string {
  switch (kind) {
    case "Forbidden":
      return refusalOf(FORBIDDEN + escaped(detail));
    case "Overloaded":
      return OVERLOADED + detail;
    case "Bug":
    case "HandlerFault":
      return detail === "" ? bugDetail : refusalOf(`${bugDetail}: ${escaped(detail)}`);
    case "Migrating": {
      // A handler may have wrapped the error in one of its own.
      const start = saysLockedTable(detail) ? detail.slice(0, -lockedTableEnding.length) : `${detail}: a table`;
      return escapedStart(cutToBytes(start, limits.refusalBytesMax - lockedTableEnding.length) + lockedTableEnding);
    }
    case "NotInActiveVersion":
      return detail;
    default:
      return escaped(detail);
  }
}

/** The refusal that a released server means. `cause` is the field of version 4. */
export function parseRefusal(text: string, cause?: "AnswerTooNew"): Refusal {
  if (text.startsWith(OVERLOADED)) {
    const limit = text.includes(keysLimit) ? keysLimit : undefined;
    const retryAfter = Number(/ in (\d{1,16}) ms$/.exec(text)?.[1] ?? 0);
    return { kind: "Overloaded", detail: text.slice(OVERLOADED.length), limit, retryAfter };
  }
  if (text.startsWith(FORBIDDEN)) return { kind: "Forbidden", detail: text.slice(FORBIDDEN.length) };
  if (text.startsWith(bugDetail)) return { kind: "Bug", detail: text.slice(bugDetail.length + 2) };
  const version = NOT_IN_ACTIVE_VERSION.exec(text)?.[1];
  if (version !== undefined) return { kind: "NotInActiveVersion", detail: text, activeVersion: Number(version) };
  return { kind: cause ?? (saysLockedTable(text) ? "Migrating" : "Declined"), detail: text };
}

/** Only a service can recognize the text of `AnswerTooNew`, because it starts with the name of a call or an answer. */
interface ServiceTexts {
  saysAnswerTooNew(text: string): boolean;
}

/** The text of a refusal in a snapshot, which a released server may load. */
export function printStoredRefusal(refusal: Refusal, service: ServiceTexts | undefined): string {
  const text = printRefusal(refusal);
  return refusal.kind !== "AnswerTooNew" && service?.saysAnswerTooNew(text) ? text.replace(/it$/, "It") : text;
}

/** The refusal for which a snapshot has only a text. */
export function parseStoredRefusal(text: string, service: ServiceTexts | undefined): Refusal {
  const refusal = parseRefusal(text, service?.saysAnswerTooNew(text) ? "AnswerTooNew" : undefined);
  // No release stores an overload, so these are an application's words.
  return refusal.kind === "Overloaded" ? { kind: "Declined", detail: text } : refusal;
}

/** The name of the message that, according to this text, does not fit a version. */
export function tooNewMessageIn(text: string): string | undefined {
  return /^(?:message\.type is ")?(\w+)\b.*, version \d+ has no place for it$/s.exec(text)?.[1];
}

export function saysLockedTable(text: string): boolean {
  return text.endsWith(lockedTableEnding);
}

/** Escapes a text that is not about a locked table, but ends like one that is. */
export function escapedEnding(text: string): string {
  return saysLockedTable(text) ? text.replace(/try again later$/, "Try again later") : text;
}

/** The start of the message of a failed migration step. What the step has thrown follows. */
export function stepFailureStart(step: string, row: string): string {
  return `${step} fails at ${row}: `;
}

/** Whether a stored failure says that this step has failed at this row. The step's own words are not read. */
export function saysStepFailed(text: string, step: string, row: string): boolean {
  return text.startsWith(`Error: ${stepFailureStart(step, row)}`);
}

/** What a generated decoder says about a version that it lacks. Some workers report only the code, without the numbers. */
export function wrongVersionIn(
  text: string,
): { readonly found?: number; readonly expected: readonly number[] } | undefined {
  const [, found, list] = WRONG_VERSION.exec(text) ?? [];
  if (list !== undefined) return { found: Number(found), expected: list.split(", ").map(Number) };
  return text.includes("ERR_WIRE_UNSUPPORTED_VERSION") ? { expected: [] } : undefined;
}

/** The field of a job that a generated reader of JSON does not know. */
export function unknownFieldIn(text: string): { readonly type: string; readonly field: string } | undefined {
  const [, type, field] = UNKNOWN_FIELD.exec(text) ?? [];
  return type === undefined || field === undefined ? undefined : { type, field };
}

/** Whether a worker of 0.1.0 has failed because it took a recall for a job. */
export function saysUnknownRecall(text: string): boolean {
  return text.endsWith(recallNotice);
}

function escaped(text: string): string {
  return escapedEnding(escapedStart(text));
}

/** Released peers search the text after they have replaced its line breaks by spaces. */
function escapedStart(text: string): string {
  const visible = visibleText(text);
  const hasPrefix = [FORBIDDEN, OVERLOADED, bugDetail].some((prefix) => visible.startsWith(prefix));
  const start = hasPrefix ? text.replace(/[a-z]/, (letter) => letter.toUpperCase()) : text;
  // A released gateway finds this phrase anywhere, and then submits the command again.
  return /up to version \d+, which is in force/.test(visible) ? start.replaceAll("force", "Force") : start;
}

const FORBIDDEN = "[hawser:forbidden] ";
const OVERLOADED = "[hawser:share] ";
const NOT_IN_ACTIVE_VERSION = /^the \w+ is not valid in the schema \S+ up to version (\d{1,9}), which is in force$/;
/** Matches `frame.version is 2, expected 1`, including the form in which Python's `repr` shows it. */
const WRONG_VERSION = /frame\.version(?: |', \d+, ')is (\d+), expected (\d+(?:, \d+)*)/;
/** What the generated readers of JSON say about a field of a later version. The path begins with the message's name. */
const UNKNOWN_FIELD =
  /(?<![\w.])(\w{1,256})\.(\w{1,256})(?:[.[][\w.[\]]{1,256})?(?: |', \d+, ')is no field, (?:expected|there are none)/;
