import { pairValues, type Renames } from "./pair-values.ts";
import type { Change, Meaning, RecordedLayout, ReleaseRecord } from "./record.ts";
import { contentsOf, treeOf, type Value } from "./value-tree.ts";

/** `text` words the difference for someone whose data was written by the known release. */
export type Difference = { readonly text: string } /** `lost` is the known change, if the own release lacks it. */ & (
  | { readonly kind: "change"; readonly lost?: Change }
  /** The own release would misread the bytes of this known layout. */
  | { readonly kind: "bytes"; readonly layout: RecordedLayout }
  | MeaningDifference
);

/** The value at `path` of an own layout has the same bytes as before, and another named type or unit. */
export interface MeaningDifference {
  readonly kind: "meaning";
  readonly layout: RecordedLayout;
  readonly path: string;
  readonly was: Meaning;
  readonly is: Meaning;
}

/**
 * Compares two records of one release: `known`, under which data was written, and `own`, under which it would be read. The lock,
 * the server, `hawser release` and `hawser dev` all use this function. Each passes the parts that concern it, and decides by
 * its rules which differences count. `own` may have further layouts.
 */
export function compareRecords(
  known: Partial<ReleaseRecord>,
  own: Partial<ReleaseRecord>,
  renames?: Renames,
): readonly Difference[] {
  const { layouts = [] } = own;
  return [
    ...(known.changes && own.changes ? compareChanges(known.changes, own.changes) : []),
    ...(known.layouts ?? []).flatMap((layout) => compareLayout(layout, layouts, renames)),
  ];
}

/** Whether both sides name a unit, and not the same one. Adding or removing a unit does not say that the values change. */
export function replacesUnit(difference: Difference): boolean {
  if (difference.kind !== "meaning") return false;
  const { was, is } = difference;
  return was.unit !== undefined && is.unit !== undefined && was.unit !== is.unit;
}

function compareChanges(known: readonly Change[], own: readonly Change[]): readonly Difference[] {
  const unpaired = new Set(own);
  const differences: Difference[] = [];
  for (const was of known) {
    const label = `${was.kind} ${was.name}`;
    // Several records may drop fields with the same name.
    const namesakes = [...unpaired].filter(({ kind, name }) => kind === was.kind && name === was.name);
    const is = namesakes.find((change) => changedFact(was, change) === undefined) ?? namesakes[0];
    if (is === undefined) {
      differences.push({ kind: "change", lost: was, text: `has lost the ${label}` });
      continue;
    }
    unpaired.delete(is);
    const fact = changedFact(was, is);
    if (fact !== undefined) differences.push({ kind: "change", text: `has changed the ${fact} of the ${label}` });
  }
  for (const { kind, name } of unpaired) differences.push({ kind: "change", text: `has gained the ${kind} ${name}` });
  return differences;
}

/** `fills` is left out, because it has no effect on the data of a store that has run the migration. */
function changedFact(was: Change, is: Change): string | undefined {
  return (["table", "fields", "value"] as const).find(
    (fact) => was[fact] !== undefined && is[fact] !== undefined && !isEqual(was[fact], is[fact]),
  );
}

function compareLayout(
  known: RecordedLayout,
  all: readonly RecordedLayout[],
  renames: Renames | undefined,
): readonly Difference[] {
  const misread = (text: string): Difference[] => [{ kind: "bytes", layout: known, text }];
  const alike = all.filter(({ kind }) => kind === known.kind);
  const own = alike.find(({ id }) => id === known.id);
  if (own === undefined) return misread(`this code lacks ${known.name}`);
  // Another name for the tag is only a rename, unless the old name still exists with another tag.
  if (own.name !== known.name && alike.some(({ name }) => name === known.name))
    return misread(`${known.name} is stored with the tag ${known.id}, which this code gives to ${own.name}`);

  const differences: Difference[] = [];
  const pending: (readonly [Value, Value])[] = [[treeOf(known), treeOf(own)]];
  const compared = new Map<readonly Value[], Set<readonly Value[]>>();
  for (const [was, is] of pending) {
    differences.push(...compareMeanings(own, was, is));
    // Skips pairs that were already compared, because a type can contain itself.
    const partners = compared.get(was.contents) ?? new Set();
    if (partners.has(is.contents)) continue;
    compared.set(was.contents, partners.add(is.contents));
    const pairs = pairValues(contentsOf(was), contentsOf(is), renames);
    if (typeof pairs === "string") return misread(pairs);
    for (const pair of pairs) pending.push(pair);
  }
  return differences;
}

function compareMeanings(layout: RecordedLayout, known: Value, own: Value): readonly Difference[] {
  const [was, is] = [known.meaning ?? {}, own.meaning ?? {}];
  if (was.isUnknown || is.isUnknown || (was.unit === is.unit && isEqual(was.types, is.types))) return [];
  const place = known.path.replace(/\?|\[\]/g, "").replaceAll("=", ".");
  const nameOf = ({ unit, types = ["a plain value"] }: Meaning) => unit ?? types.join(" of ");
  const how = was.unit === undefined ? "as" : "in the unit";
  const text = `${place} is stored ${how} ${nameOf(was)}, and this code reads it as ${nameOf(is)}`;
  return [{ kind: "meaning", layout, path: own.path, was, is, text }];
}

function isEqual(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
