import { expect, test } from "vitest";
import { historyDifferences } from "../../runtime/service/short-form/release-changes.ts";
import { historyIn } from "../../runtime/service/upgrades/layouts.ts";

const frozen = { status: "frozen" };
const plain = { versions: { 1: frozen, 2: frozen }, messages: {}, shortForm: {} };
const migrating = { ...plain, shortForm: { migrations: { shout: { since: 2 } } } };

test("only a release that the store has run must keep its migrations", () => {
  expect(historyDifferences(plain, migrating, 2)).toEqual(["release 2 has gained the migration shout"]);
  expect(historyDifferences(migrating, plain, 2)).toEqual(["release 2 has lost the migration shout"]);
  expect(historyDifferences(plain, migrating, 1)).toEqual([]);
  expect(historyDifferences({ ...plain, versions: { 1: frozen, 2: { status: "draft" } } }, migrating, 2)).toEqual([]);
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
