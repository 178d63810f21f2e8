import { readFileSync } from "node:fs";
import { framesOf } from "../../telemetry/error-location.ts";

/**
 * Whether the source at the top of this stack calls `Date` without an argument. Only a warning depends on this, so a file
 * that cannot be read counts as no.
 */
export function callsDateForNow(error: Error): boolean {
  const [frame = ""] = framesOf(error);
  const known = verdicts.get(frame) ?? DATE_WITHOUT_ARGUMENT.test(firstUseOfDate(frame));
  verdicts.set(frame, known);
  return known;
}

/** The source from the first `Date` at or after the frame's position. */
function firstUseOfDate(frame: string): string {
  const [, file = "", line, column] = /^(?:.*? \()?(.+):(\d+):(\d+)\)?$/.exec(frame) ?? [];
  try {
    const lines = readFileSync(file.startsWith("file:") ? new URL(file) : file, "utf8").split("\n");
    const rest = lines[Number(line) - 1]?.slice(Number(column) - 1) ?? "";
    return /(?:new\s+)?\bDate\b.*/.exec(rest)?.[0] ?? "";
  } catch {
    return "";
  }
}

/** Minifiers write `new Date` without parentheses. */
const DATE_WITHOUT_ARGUMENT = /^(?:(?:new\s+)?Date\s*\(\s*\)|new\s+Date(?!\s*\())/;

const verdicts = new Map<string, boolean>();
