/**
 * The record of a release says what its bytes mean, in the names of its time. `hawser release` writes it into the history once.
 * It holds what the rest of a history cannot: that is the current schema with the past of its bytes, so a later unit or named
 * type overwrites an earlier one. The stored form is `records` of `shortFormRecord` in schema/meta-schema.json.
 */

export interface ReleaseRecord {
  /** One for each table, message and timer. A retired release has none. */
  readonly layouts: readonly RecordedLayout[];
  readonly changes: readonly Change[];
  /** The values of each enum in the claims, from the one that wins if a token lists several. */
  readonly priorities?: ByName<readonly string[]> | undefined;
  /** How often the release was replaced by another with its number. The two may differ only in their handlers. */
  readonly amendments?: number | undefined;
}

/** `Layout` in hawser/service explains the ids and the paths. */
export interface RecordedLayout {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
  readonly values: readonly RecordedValue[];
}

export type RecordedValue = readonly [path: string, form: string, meaning?: Meaning];

/** What a field's values stand for. A field of a plain type without a unit has no meaning. */
export interface Meaning {
  /** Its named type, then the types for which that is a name. */
  readonly types?: readonly string[];
  readonly unit?: string;
  /** The release is older than its record, and the history has not kept these facts. */
  readonly isUnknown?: true;
}

/** What a release does to data, without a trace in its bytes. A fact is absent if the record's source did not have it. */
export interface Change {
  readonly kind: "migration" | "conversion" | "dropped field";
  readonly name: string;
  /** A migration names its table by the tag, because a later release may rename the table. */
  readonly table?: number;
  /** The tables and fields that a migration fills. */
  readonly fills?: readonly string[] | "all";
  /** A conversion lists the fields that it computes, with their sources. A dropped field lists itself, with its record. */
  readonly fields?: readonly string[];
  /** Old callers read this value in a dropped field. It is a JSON text, because the lock cannot hold every number. */
  readonly value?: string;
}

/** By release. Each has only the layouts that differ from those of the release before, and `null` for one that has ended. */
export type StoredRecords = ByName<
  Omit<ReleaseRecord, "layouts" | "changes"> & {
    readonly layouts?: ByName<readonly RecordedValue[] | null>;
    readonly changes?: readonly Change[];
  }
>;

export type ByName<Value> = Readonly<Record<string, Value>>;

export function readRecords(stored: StoredRecords = {}): Map<number, ReleaseRecord> {
  const records = new Map<number, ReleaseRecord>();
  const current = new Map<string, RecordedLayout>();
  for (const [release, { layouts = {}, changes = [], priorities, amendments }] of Object.entries(stored)) {
    for (const [key, values] of Object.entries(layouts)) {
      const [kind = "", id = "", name = ""] = key.split(" ");
      if (values === null) current.delete(key);
      else current.set(key, { kind, id, name, values });
    }
    records.set(Number(release), { layouts: [...current.values()], changes, priorities, amendments });
  }
  return records;
}

export function storedRecords(records: ReadonlyMap<number, ReleaseRecord>): StoredRecords {
  const stored: Record<string, StoredRecords[string]> = {};
  let previous = new Map<string, readonly RecordedValue[]>();
  for (const [release, { layouts, changes, priorities, amendments }] of [...records].toSorted(([a], [b]) => a - b)) {
    const current = new Map(layouts.map(({ kind, id, name, values }) => [`${kind} ${id} ${name}`, values]));
    const changed = [...new Set([...previous.keys(), ...current.keys()])]
      .filter((key) => JSON.stringify(previous.get(key)) !== JSON.stringify(current.get(key)))
      .toSorted()
      .map((key) => [key, current.get(key) ?? null]);
    stored[release] = {
      ...(amendments && { amendments }),
      ...(changes.length > 0 && { changes }),
      ...(priorities && { priorities }),
      ...(changed.length > 0 && { layouts: Object.fromEntries(changed) }),
    };
    previous = current;
  }
  return stored;
}
