/**
 * A service without `strict` removes data as it did under hawser 0.3.0. That is right unless the release moves the data to
 * another place, which only the author knows. So these notes warn, and need no consent.
 */

import { rulesIn } from "../../runtime/release/rules.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { replacesData, whyExclusive } from "../schema/short/exclusive.ts";
import { definedRecords, labelOf, useKeyOf } from "../schema/short/records.ts";
import { listText } from "../schema/short/short-document.ts";
import { usesIn } from "../schema/short/uses.ts";
import type { Note } from "./note.ts";

export function replacementNotes(before: SchemaDocument, after: SchemaDocument): readonly Note[] {
  const release = Object.keys(after.versions).length;
  if (release === Object.keys(before.versions).length) return [];
  const useOf = usesIn(after);
  const notes = [...definedRecords(after)].flatMap(([owner, record]): Note | [] => {
    const fields = Object.entries(record);
    const added = fields.flatMap(([name, { since }]) => (since === release ? name : []));
    const removed = fields.flatMap(([name, field]) => (field.removed === release && !field.elsewhere ? name : []));
    if (added.length === 0 || removed.length === 0 || useOf(useKeyOf(owner)).claims.size > 0) return [];
    return {
      title: `~ ${labelOf(owner, listText(removed))} is removed beside the new ${listText(added)}`,
      effects: [
        "If one replaces the other, old callers silently read a placeholder and lose what they send. Use from and via then, or add strict.",
      ],
    };
  });
  const isShared = !rulesIn(after).has("exclusiveMigrations") && whyExclusive(after) === undefined;
  if (!isShared || !replacesData(after, release)) return notes;
  const risk =
    "If a migration reads that data, stop all members cleanly to deploy. In a rolling upgrade, old and new members could diverge.";
  return [...notes, { title: "~ this release has a migration and removes stored data", effects: [risk] }];
}
