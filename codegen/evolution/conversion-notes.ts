/** The release notes about converted and removed fields. */
import type { ConvertedFields, SchemaDocument } from "../schema/document.ts";
import { valueText } from "../schema/short/merge-types.ts";
import { definedRecords, labelOf, liveField, type Removal, removalsIn, useKeyOf } from "../schema/short/records.ts";
import { listText, own } from "../schema/short/short-document.ts";
import { type Use, usesIn } from "../schema/short/uses.ts";
import type { Note } from "./note.ts";

export function newConversions(
  before: SchemaDocument,
  after: SchemaDocument,
): readonly (ConvertedFields & { via: string })[] {
  return Object.entries(after.shortForm?.conversions ?? {}).flatMap(([via, { sites = [] }]) =>
    own(before.shortForm?.conversions, via) === undefined ? sites.map((site) => ({ ...site, via })) : [],
  );
}

/** Describes the new conversions, and each `dropped` that comes after the release of its removal. */
export function conversionNotes(before: SchemaDocument, after: SchemaDocument): readonly Note[] {
  const useOf = usesIn(after);
  const records = definedRecords(after);
  const converted = newConversions(before, after).map(({ owner, from, to, via }) => {
    const { tables, sent, read } = useOf(useKeyOf(owner));
    const removed = from.filter((field) => records.get(owner)?.[field]?.removed !== undefined);
    const needsDown = removed.length > 0;
    // A handler that spreads this record into another would leave an optional field there empty, without an error.
    const others = [...records].flatMap(([other, fields]) =>
      removed.filter((field) => liveField(fields, field)?.type.endsWith("?")).map((field) => labelOf(other, field)),
    );
    const effects = [
      tables.size > 0 && `The rows of ${listText(tables)} are converted at the upgrade.`,
      sent.size > 0 && `Old values of ${listText(sent)} are converted.`,
      read.size > 0 && needsDown && `Old clients of ${listText(read)} need its down.`,
      tables.size > 0 &&
        read.size > 0 &&
        sent.size > 0 &&
        "An old client that sends a row back stores what up computes, unless the handler looks at callVersion.",
      others.length > 0 && `Not converted, although it has the old name: ${listText(others)}.`,
    ];
    return {
      title: `~ ${labelOf(owner, listText(to))} from ${listText(from)}, via conversions.${via}`,
      effects: effects.filter((effect) => effect !== false),
    };
  });
  const last = Object.keys(before.versions).length;
  const dropped = removalsIn(after)
    .filter(({ since, field }) => since <= last && (field.dropped?.since ?? 0) > last)
    .map((removal) => ({
      title: `~ ${labelOf(removal.owner, removal.name)} is dropped`,
      effects: removalEffects(removal, useOf(useKeyOf(removal.owner)), []),
    }));
  return [...converted, ...dropped];
}

/** What a removed field means for old callers. `jobs` are those among `sent`. */
export function removalEffects(
  { owner, name, field }: Omit<Removal, "since">,
  { tables, sent, read }: Use,
  jobs: readonly string[],
): readonly string[] {
  const calls = [...sent].filter((call) => !jobs.includes(call));
  const isOptional = field.type.endsWith("?");
  if (field.elsewhere === undefined) {
    const value = field.default === undefined ? "nothing" : valueText(field.default);
    return [
      read.size > 0 && `Old clients of ${listText(read)} read ${value} there.`,
      sent.size > 0 && `An old value in ${listText(sent)} is DROPPED: the types of handlers lack it.`,
      jobs.length > 0 && `Old workers read ${value} there in new jobs of ${listText(jobs)}.`,
      tables.size > 0 && !isOptional && `After a rollback, rows have ${value} there.`,
    ].filter((effect) => effect !== false);
  }
  if (field.dropped !== undefined) {
    const value = field.dropped.value === null ? "nothing" : valueText(field.dropped.value);
    return [
      read.size + jobs.length > 0 && `Old clients of ${listText([...read, ...jobs])} read ${value} there.`,
      sent.size > 0 && `An old value in ${listText(sent)} is DROPPED.`,
    ].filter((effect) => effect !== false);
  }
  const effects = [
    read.size > 0 &&
      `Old clients of ${listText(read)} FAIL for each answer with a place for it, even if that has no value.`,
    calls.length > 0 && `Old calls of ${listText(calls)} FAIL if they send it.`,
    jobs.length > 0 &&
      `${listText(jobs)} needs new workers, and the upgrade FAILS while a waiting job has a value there.`,
    tables.size > 0 &&
      !isOptional &&
      "A rollback has no value for it, unless a migration's down gives one, or this same release lists it as dropped.",
  ].filter((effect) => effect !== false);
  const advice = `If a field replaces it, give that one from and via. If nobody needs it, write dropped: { ${labelOf(owner, name)}: ${isOptional ? "null" : "VALUE"} }.`;
  return effects.length === 0 ? [] : [...effects, advice];
}
