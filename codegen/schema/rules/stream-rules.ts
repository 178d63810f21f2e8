import { numbersOf } from "../../model/conditions.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { LineDefinition } from "../document.ts";
import { child } from "../schema-source.ts";
import type { RuleContext } from "./rule-context.ts";

/** B001 and B002: checks `frame.line` and `frame.openings`. */
export function checkStreams(context: RuleContext): void {
  const { line, openings = {} } = context.document.frame;
  if (line !== undefined) checkLine(context, line);
  for (const [family, names] of Object.entries(openings)) {
    const pointer = child("/frame/openings", family);
    if (!isFamily(context, family)) context.reportKey("B002", pointer, ...missingFamily(context, family));
    for (const [index, name] of names.entries()) {
      const at = child(pointer, index);
      if (!isFamily(context, name)) context.reportValue("B002", at, ...missingFamily(context, name));
      else if (Object.hasOwn(openings, name)) {
        const hint = "list all openings in one place, under the family of the regular frames";
        context.reportValue("B002", at, `${name} has openings, so it cannot be one`, hint);
      }
    }
  }
}

function checkLine(context: RuleContext, { escaping, escaped, delimiter }: LineDefinition): void {
  if (escaping === undefined && delimiter === undefined) {
    context.reportKey("B001", "/frame/line", "line does not define where a frame ends", "add escaping or delimiter");
  } else if (escaping !== undefined && delimiter !== undefined) {
    context.reportKey("B001", "/frame/line/delimiter", `${escaping} has a delimiter of its own`, "leave it out");
  }
  if (escaped === undefined) return;
  if (escaping !== "hdlc") {
    context.reportKey("B001", "/frame/line/escaped", "only hdlc can escape further bytes", "leave it out");
    return;
  }
  for (const [index, entry] of escaped.entries()) {
    const { min = 1, max = 0 } = numbersOf(entry) ?? {};
    const at = child("/frame/line/escaped", index);
    if (min < 0 || max > 0xff || min > max) {
      context.reportValue("B001", at, `${entry} is neither a byte nor a range of bytes`, "write 0x11, or 0x00..0x1f");
    } else if (min <= 0x5e && max >= 0x5e) {
      context.reportValue("B001", at, "0x5e would be written as 7d 7e, which aborts a frame", "leave this byte out");
    }
  }
}

function isFamily({ document }: RuleContext, name: string): boolean {
  return Object.hasOwn(document.messages, name);
}

function missingFamily({ document }: RuleContext, name: string): [message: string, hint: string] {
  const families = Object.keys(document.messages);
  return [`there is no family "${name}"`, didYouMean(name, families) ?? `the families are ${families.join(", ")}`];
}
