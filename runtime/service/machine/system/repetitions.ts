import type { Rule } from "../../../../generated/tables/messages.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";
import type { Repetition } from "./system-types.ts";

/** Checks what a handler has given to `repeat`. */
export function ruleOf(repetition: Repetition): Rule {
  if (typeof repetition === "object" && repetition !== null && "cron" in repetition) {
    checkKeys(repetition, ["cron", "zone"], "a repetition by cron");
    const { cron, zone } = repetition;
    if (typeof cron !== "string" || cron.length > CRON_LENGTH_MAX)
      throw ownError(
        new TypeError(`cron must be a text of at most ${CRON_LENGTH_MAX} characters, such as "30 2 * * *"`),
      );
    if (zone !== undefined && (typeof zone !== "string" || !ZONE.test(zone)))
      throw ownError(
        new TypeError(`zone is ${describe(zone)}, it must be the name of a time zone, such as "Europe/Berlin"`),
        "zone must be the name of a time zone",
      );
    return { type: "Cron", cron, zone };
  }
  checkKeys(repetition, ["everyMs", "firstAtUnixMs"], "a repetition without cron");
  const { everyMs, firstAtUnixMs = 0 } = repetition;
  if (!Number.isInteger(everyMs) || everyMs < 1 || everyMs > TIME_MAX)
    throw ownError(
      new RangeError(`everyMs is ${describe(everyMs)}, it must be a whole number from 1 to ${TIME_MAX}`),
      `everyMs must be a whole number from 1 to ${TIME_MAX}`,
    );
  if (!Number.isInteger(firstAtUnixMs) || firstAtUnixMs < 0 || firstAtUnixMs > TIME_MAX)
    throw ownError(
      new RangeError(`firstAtUnixMs is ${describe(firstAtUnixMs)}, it must be milliseconds since the Unix epoch`),
      "firstAtUnixMs must be milliseconds since the Unix epoch",
    );
  return { type: "Every", everyMs };
}

export function repetitionOf(rule: Rule): Repetition {
  if (rule.type === "Every") return { everyMs: rule.everyMs };
  return rule.zone === undefined ? { cron: rule.cron } : { cron: rule.cron, zone: rule.zone };
}

/** The key of the rule's row among the zones; `undefined` if it needs none. */
export function zoneOf(rule: Rule): string | undefined {
  const zone = rule.type === "Cron" ? rule.zone?.toLowerCase() : undefined;
  return zone === "utc" ? undefined : zone;
}

const ZONE = /^[A-Za-z][\w+\-/]{0,63}$/;
const CRON_LENGTH_MAX = 512;
const TIME_MAX = 2 ** 48;
