import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { begin, build, type Context, count, type Own, schemaOf } from "../support/club.ts";
import { CountedClub } from "../support/counted-club.ts";
import { until } from "../support/until.ts";

const first = await build(schemaOf(1, 0));
const second = await build(schemaOf(2, 0));
const limits = { rowsRewrittenPerEntryMax: 10 };

function fill(size: number, note?: string) {
  return ({ tables }: Context) => Array.from({ length: size }, (_, id) => tables.counts.put(count(id, { note })));
}

test("older code starts after a rollback, which runs in batches", async () => {
  const club = new CountedClub({ limits });
  const newer = await club.start(second);
  await newer.run(fill(200));
  await newer.useKeys(200);
  club.stepReadsMax = 0;
  await newer.server.upgrade({ version: 1 });
  expect(club.stepReadsMax).toBeLessThan(400);
  await newer.stop();
  const older = await club.start(first);
  await older.useKeys(200);
  expect(older.server.serviceStatus().keys).toBe(200);
  expect(await older.run(({ tables }) => tables.counts.range().length)).toBe(200);
});

test("a rollback stores the snapshot for older code before it reports its end", async () => {
  const club = new CountedClub({ limits, snapshotAtStop: false });
  const newer = await club.start(second);
  await newer.run(fill(50));
  await newer.server.upgrade({ version: 1 });
  await newer.stop();
  expect(await (await club.start(first)).run(({ tables }) => tables.counts.size)).toBe(50);
});

test("older code is refused until the newer code has rewritten all keys", async () => {
  const club = new CountedClub({ limits });
  const newer = await club.start(second);
  await newer.useKeys(300);
  const rollback = newer.server.upgrade({ version: 1 }).catch(String);
  while (newer.server.status().version === 2) await nextTurn();
  await newer.stop();
  expect(await rollback).toContain("stopped leading");
  await expect(club.start(first)).rejects.toThrow("the rollback from version 2 has not ended");
  const again = await club.start(second);
  await until(() => again.reports.some(({ type }) => type === "versionComplete"));
  await again.stop();
  await (await club.start(first)).useKeys(300);
});

test("a refusal counts all rows that lose a value, whether versionChanged or the rollback deletes it", async () => {
  const own: Own = {
    versionChanged(from, { tables }) {
      if (from === 1) return;
      for (const row of Reflect.get(tables.counts, "iterate")({ limit: 600 }))
        tables.counts.put({ ...row, note: undefined });
    },
  };
  const { machine, run } = await begin(second, own, { inForce: 2, twin: false });
  await run(fill(1_500, "new"));
  await expect(machine.upgrade(1)).rejects.toThrow(
    /upgrading again.* the row \[ 0 \] of counts .*in all, 1500 changed/,
  );
  await machine.upgrade(1, { acceptLoss: true });
});
