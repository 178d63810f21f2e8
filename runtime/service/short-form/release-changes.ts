/**
 * Migrations, conversions and `dropped` belong to one release, but leave no trace in its bytes. If two branches have each made
 * a release with the same number, git can merge their histories, and a store that has run one would skip the other's changes.
 * `hawser check` and the server both compare these lists. This module imports nothing, because the CLI loads it.
 */

/** The parts of a history that are read here. */
export interface History {
  readonly versions: ByName<{ readonly status: string }>;
  readonly types?: ByName<object>;
  readonly messages: ByName<ByName<object>>;
  readonly shortForm?: { readonly migrations?: ByName<Change>; readonly conversions?: ByName<Change> };
}

/** Texts such as `migration lowerMails`, by release. No later rename changes them. */
export type ReleaseChanges = ByName<readonly string[]>;

type ByName<Value> = Readonly<Record<string, Value>>;

interface Change {
  readonly since: number;
}

interface FieldOwner {
  readonly struct?: FieldOwner["fields"];
  readonly fields?: ByName<{ readonly removed?: number; readonly dropped?: Change }>;
  readonly cases?: ByName<FieldOwner>;
}

/** Lists each release but the first. `oldest` leaves out the fields that a history with this oldest release has forgotten. */
export function releaseChanges({ versions, types = {}, messages, shortForm }: History, oldest = 1): ReleaseChanges {
  const released = Object.keys(versions).filter((number) => number !== "1" && versions[number]?.status !== "draft");
  const changes = Object.fromEntries(released.map((number): [string, string[]] => [number, []]));
  const { migrations = {}, conversions = {} } = shortForm ?? {};
  for (const [name, { since }] of Object.entries(migrations)) changes[since]?.push(`migration ${name}`);
  for (const [name, { since }] of Object.entries(conversions)) changes[since]?.push(`conversion ${name}`);
  const owners: FieldOwner[] = [types, ...Object.values(messages)].flatMap((group) => Object.values(group));
  for (const { struct, fields = struct ?? {}, cases = {} } of owners) {
    owners.push(...Object.values(cases));
    for (const [name, { dropped, removed = 0 }] of Object.entries(fields))
      if (dropped !== undefined && removed > oldest) changes[dropped.since]?.push(`dropped field ${name}`);
  }
  for (const texts of Object.values(changes)) texts.sort();
  return changes;
}

/** Compares the releases up to `newest` that both sides have. */
export function changeDifferences(
  known: ReleaseChanges,
  own: ReleaseChanges,
  newest: number = Infinity,
): readonly string[] {
  return Object.entries(known).flatMap(([release, before]) => {
    const after = own[release];
    if (after === undefined || Number(release) > newest) return [];
    return [...new Set([...before, ...after])].flatMap((change) => {
      // Several records may drop fields with the same name.
      const countIn = (texts: readonly string[]) => texts.filter((text) => text === change).length;
      const gain = countIn(after) - countIn(before);
      return gain === 0 ? [] : `release ${release} has ${gain > 0 ? "gained" : "lost"} the ${change}`;
    });
  });
}

/** Compares the releases that a store has run with those of the code. */
export function historyDifferences(stored: History, own: History, activeRelease: number): readonly string[] {
  if (stored.shortForm === undefined || own.shortForm === undefined) return [];
  const oldest = Math.max(oldestIn(stored), oldestIn(own));
  return changeDifferences(releaseChanges(stored, oldest), releaseChanges(own, oldest), activeRelease);
}

function oldestIn({ versions }: History): number {
  return Object.values(versions).filter(({ status }) => status === "retired").length + 1;
}
