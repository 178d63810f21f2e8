import { readRecords } from "../../runtime/shared/release/record.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { releasedOrder } from "../schema/short/role-priorities.ts";
import { listText, own } from "../schema/short/short-document.ts";
import type { Note } from "./note.ts";

/** The file's order of an enum in the claims, if it decides which of a token's values counts. */
function priorityOf(document: SchemaDocument, type: string): readonly string[] | undefined {
  return own([...readRecords(document.shortForm?.records).values()].at(-1)?.priorities, type);
}

/** Describes each enum in the claims whose released values change places. `formerNames` maps the names of types. */
export function priorityNotes(
  before: SchemaDocument,
  after: SchemaDocument,
  formerNames: ReadonlyMap<string, string>,
): readonly Note[] {
  return [...formerNames].flatMap(([type, former]) => {
    const [was, is] = [priorityOf(before, former) ?? releasedOrder(before, former), priorityOf(after, type) ?? []];
    const [old, kept] = [was.filter((value) => is.includes(value)), is.filter((value) => was.includes(value))];
    if (old.join() === kept.join()) return [];
    const effect = `If a token lists several, the first of ${listText(is)} counts, and the others are DROPPED. The order was ${was.join(", ")}.`;
    return { title: `~ ${type} has another order`, effects: [effect] };
  });
}

/** What a new value of a claim means for tokens that list it beside others. */
export function newRoleEffect(after: SchemaDocument, type: string, value: string): string {
  const start = "Calls with a token that has it FAIL until this release is active.";
  const order = priorityOf(after, type) ?? [value];
  const lower = order.slice(order.indexOf(value) + 1);
  return lower.length === 0
    ? `${start} Where a claim holds one value and a token lists several, an older one wins and this one is DROPPED.`
    : `${start} If a token lists several, it wins over ${listText(lower)}, which ${lower.length === 1 ? "is" : "are"} DROPPED.`;
}
