/** A store's history against that of other code. Neither has records, as with hawser 0.4.0. */

import { expect, test } from "vitest";
import { StoredHistory } from "../../runtime/service/machine/short-form/stored-history.ts";
import { historyIn } from "../../runtime/shared/release/history.ts";

const frozen = { status: "frozen" };
const tables = { users: { tag: 1 }, orders: { tag: 2 } };
const plain = { versions: { 1: frozen, 2: frozen }, messages: {}, tables, shortForm: {} };
const migratingOf = (table: string) => ({ ...plain, shortForm: { migrations: { shout: { since: 2, table } } } });
const migrating = migratingOf("users");

function historyDifferences(stored: object, own: object, activeRelease: number) {
  return new StoredHistory(JSON.stringify(stored), JSON.stringify(own)).differences(activeRelease);
}

test("a migration is known by its table, also after a rename", () => {
  expect(historyDifferences(migrating, migratingOf("orders"), 2)).toEqual([
    "release 2 has changed the table of the migration shout",
  ]);
  expect(historyDifferences(migrating, { ...migratingOf("people"), tables: { people: { tag: 1 } } }, 2)).toEqual([]);
});

test("only a release that the store has run must keep its migrations", () => {
  expect(historyDifferences(plain, migrating, 2)).toEqual(["release 2 has gained the migration shout"]);
  expect(historyDifferences(migrating, plain, 2)).toEqual(["release 2 has lost the migration shout"]);
  expect(historyDifferences(plain, migrating, 1)).toEqual([]);
});

test("a draft that the store has run must keep its migrations too", () => {
  const draft = { versions: { 1: frozen, 2: { status: "draft" } } };
  const [stored, own] = [
    { ...migrating, ...draft },
    { ...migratingOf("orders"), ...draft },
  ];
  expect(historyDifferences(stored, own, 2)).toEqual(["release 2 has changed the table of the migration shout"]);
  expect(historyDifferences(stored, { ...plain, ...draft }, 2)).toEqual(["release 2 has lost the migration shout"]);
});

test("a dropped field may vanish only with the releases that had it", () => {
  const fields = { note: { removed: 2, dropped: { since: 2 } } };
  const dropping = { ...plain, types: { Payment: { cases: { Card: { fields } } } } };
  expect(historyDifferences(dropping, plain, 2)).toEqual(["release 2 has lost the dropped field note"]);
  expect(historyDifferences(dropping, { ...plain, versions: { 1: { status: "retired" }, 2: frozen } }, 2)).toEqual([]);
});

test("a stored schema may have NaN and infinities", () => {
  const text = String.raw`{"default":[.nan,-.inf,.inf,0.5,"\".nan"]}`;
  expect(historyIn(text)).toEqual({ default: [null, null, null, 0.5, '".nan'] });
});
