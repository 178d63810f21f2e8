import type { Length, TypeExpression } from "../../model/type-expression.ts";
import { fieldSequences } from "./field-sequences.ts";
import { integerOfLength } from "./number-rules.ts";
import { type RuleContext, sitesOfField, visitType } from "./rule-context.ts";

/** P002: a variable-size length does not cover padding, because the size of each would depend on the other. */
export function checkPadding(context: RuleContext): void {
  const hint = "give the length a fixed size, such as u32";
  for (const { entries } of fieldSequences(context)) {
    const length = entries.findIndex(
      ({ field: { site } }) => site.type.kind === "length" && varies(context, site.type.length),
    );
    if (length === -1) continue;
    const padded = entries.slice(length + 1).find(({ sites }) => sites.some(({ type }) => hasPadding(context, type)));
    if (padded === undefined) continue;
    const { site, name } = padded.field;
    const message = `"${name}" has padding, whose size depends on that of the length "${entries[length]?.field.name}"`;
    context.reportType("P002", site, site.type, message, hint);
  }
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      if (part.kind !== "sized" || !varies(context, part.length) || !hasPadding(context, part.content)) return;
      context.reportType("P002", site, part, "the size of the padding inside depends on that of the length", hint);
    });
  }
}

function varies(context: RuleContext, length: Length): boolean {
  return integerOfLength(context, length)?.varies === true;
}

/** Whether padding is somewhere in a type. */
function hasPadding(context: RuleContext, type: TypeExpression, seen: Set<string> = new Set()): boolean {
  let isFound = false;
  visitType(type, (part) => {
    if (part.kind === "align" && part.to > 1) isFound = true;
    if (part.kind !== "named" || seen.has(part.name)) return;
    seen.add(part.name);
    const alias = context.aliases.get(part.name)?.site.type;
    const fields = context.groupsOf(part.name).flatMap((group) => group.fields.flatMap(sitesOfField));
    const types = [...(alias === undefined ? [] : [alias]), ...fields.map((site) => site.type)];
    if (types.some((one) => hasPadding(context, one, seen))) isFound = true;
  });
  return isFound;
}
