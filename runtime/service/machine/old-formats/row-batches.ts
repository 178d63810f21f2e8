/** How a service without system tables rewrote its rows after a change of version. */
import type { FamilyCodec } from "../definition.ts";
import type { Database } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import { bytesOf, type RowText } from "../tables/row-text.ts";
import { rowIn, type StoredTable } from "../tables/stored-table.ts";
import { type Place, rewriteRow } from "../upgrades/row-rewriting.ts";

/**
 * Visits up to `countMax` rows after `database.rewrittenUpTo`, and advances that cursor. It rewrites each row in the
 * active version, so that a later release can retire the old one, and deletes the rows of removed tables.
 *
 * A row that this version cannot hold stays as it is, and can still be read. If there are such rows, the function returns an
 * error for them.
 */
export function rewriteRows(
  database: Database,
  codec: FamilyCodec,
  version: number,
  countMax: number,
): Error | undefined {
  let count = 0;
  let problem: Error | undefined;
  database.followsChanges = false;
  for (const place of placesAfter(database, codec)) {
    const { removed = Number.POSITIVE_INFINITY } = place.table.definition;
    const own = rewriteRow(database, place, version, version >= removed);
    problem ??= own;
    // A rollback is never undone, and the heap may not hold all rows in both versions.
    if (countMax === Number.POSITIVE_INFINITY) database.keepChanges();
    count += 1;
    if (count < countMax) continue;
    // Code without the newer version may continue a rollback, once the rows of that version are gone.
    const isNewer = place.table.versionOf(place.text) > version;
    database.rewrittenUpTo = (isNewer ? place.table.rows.get(place.key) : undefined) ?? place.text;
    return problem;
  }
  database.rewrittenUpTo = undefined;
  return problem;
}

/** Reads the trees in pages, because the caller changes them meanwhile, and a clone would keep all old rows. */
function* placesAfter({ stored, rewrittenUpTo }: Database, codec: FamilyCodec): Generator<Place> {
  const last = rewrittenUpTo === undefined ? undefined : codec.decode(bytesOf(rewrittenUpTo)).message;
  const first = last === undefined ? 0 : stored.findIndex(({ definition }) => definition.message === last.type);
  for (const table of stored.slice(first)) {
    const isBegun = last !== undefined && table === stored[first];
    let from = isBegun ? table.rows.keys.above(table.keyOf(rowIn(last))) : undefined;
    for (let page = pageFrom(table, from); page.length > 0; page = pageFrom(table, from)) {
      for (const [key, text] of page) {
        from = table.rows.keys.above(key);
        yield { table, key, text };
      }
    }
  }
}

function pageFrom({ rows }: StoredTable, from: TreeKey | undefined): readonly (readonly [TreeKey, RowText])[] {
  const page: [TreeKey, RowText][] = [];
  rows.tree.visit({ low: from }, (key, text) => page.push([key, text]) < PAGE_ROWS);
  return page;
}

const PAGE_ROWS = 16;
