import type { Passes } from "hawser/service";
import { expect, test } from "vitest";
import { begin, build, count, mail, type Own, START, schemaOf, type Types } from "../support/club.ts";
import { beginUpgrade } from "../support/older-versions.ts";

type Step = NonNullable<Passes<Types>["users"]>;

const built = await build(schemaOf(2));
const IN_BATCHES = { hasBatches: true, limits: { rowsRewrittenPerEntryMax: 2 } };
const SUM = 0;
const IDS = [1, 2, 3, 4, 5];

/** Converts the counts in place, and stalls at the last one. */
const counts: Step = (row, { tables, atUnixMs }) => {
  if (row["id"] === 5 && atUnixMs > START) throw new Error("not five");
  if (row["id"] !== SUM) tables.counts.put({ ...row, paid: Number(row["paid"]) * 100, note: "in cents" });
};
const users: Step = (row, { tables }) => tables.people.put(row);

async function stalled(own: Own = {}, up: Passes<Types> = { users, counts }, code = built) {
  const club = await begin(code, { migrations: { 2: { up } }, ...own }, IN_BATCHES);
  const { machine, run, rows } = club;
  await run(({ tables }) =>
    IDS.map((id) => [tables.users.put({ id, mail: `m${id}` }), tables.counts.put(count(id, { paid: id }))]),
  );
  const state = () => ["users", "people", "counts"].map(rows);
  const before = state();
  await expect(machine.upgrade(2)).rejects.toThrow(/not five.*--roll-back cancels it/);
  expect(state()).not.toEqual(before);
  return { ...club, state, before };
}

test("a rollback calls off a stalled migration, and restores its rows without a down", async () => {
  const { machine, run, state, before, timers } = await stalled();
  await machine.upgrade(1);
  expect([state(), timers(), machine.figures.timers]).toEqual([before, [], 0]);
  expect(await run(({ version, tables }) => [version, tables.users.size])).toEqual([1, 5]);
});

test("calling off a migration restores no rows from the undo log of the one before it", async () => {
  const doubled: Step = (row, { tables }) => tables.counts.put({ ...row, paid: Number(row["paid"]) * 2 });
  // The rollback interrupts the upgrade after each batch in turn. The last ones delete the undo log.
  for (let batches = 3; batches <= 8; batches++) {
    const stalling: Step = (row, { atUnixMs }) => {
      if (row["id"] === 5 && atUnixMs > START + batches) throw new Error("not five");
    };
    const migrations = { 2: { up: { counts: doubled }, down: { counts: stalling } } };
    const { machine, run, rows } = await begin(built, { migrations }, IN_BATCHES);
    await run(({ tables }) => IDS.map((id) => tables.counts.put(count(id, { paid: id }))));
    await beginUpgrade(machine, 2);
    await machine.advance(batches);
    await beginUpgrade(machine, 1);
    await machine.advance(10);
    await machine.upgrade(2);
    const paid = rows("counts").map((row) => row["paid"]);
    expect(paid, `after ${batches} batches`).toEqual([2, 4, 6, 8, 10]);
  }
});

test("changed hears of the restored rows, and the sum that it keeps is restored once", async () => {
  const own: Own = {
    changed: {
      counts({ before, after, row }, { tables, work }) {
        if (row["id"] === SUM) return;
        const paid = Number(tables.counts.get(SUM)?.["paid"] ?? 0) + Number(after?.["paid"] ?? 0);
        tables.counts.put(count(SUM, { paid: paid - Number(before?.["paid"] ?? 0) }));
        work.inOrder("mirror", mail(`${row["id"]}=${row["paid"]}`));
      },
    },
  };
  const { machine, state, before, drain } = await stalled(own);
  await machine.upgrade(1);
  expect(state()).toEqual(before);
  const mirror = new Map((await drain()).map((text) => String(text).split("=") as [string, string]));
  expect([...mirror.values()]).toEqual(["1", "2", "3", "4", "5"]);
});

test("it is refused if changed throws for a restored row", async () => {
  const counts = ({ before, after }: { before?: Record<string, unknown> | undefined; after?: typeof before }) => {
    if (Number(after?.["paid"]) < Number(before?.["paid"])) throw new Error("no refunds");
  };
  const { machine, state } = await stalled({ changed: { counts } });
  const halfway = state();
  await expect(machine.upgrade(1)).rejects.toThrow(/changed throws.*no refunds/);
  expect(state()).toEqual(halfway);
});

test("an operator's repairs of closed tables are undone too", async () => {
  const { machine, operator, state, before } = await stalled();
  await expect(operator.put("counts", count(8))).rejects.toThrow("does not say its version");
  await expect(operator.put("counts", count(9), { version: 2 })).rejects.toThrow("needs values of version 1");
  await expect(operator.put("counts", count(9), { version: 0 })).rejects.toThrow("version is 0");
  await operator.put("counts", count(9), { version: 1 });
  await operator.delete("counts", 5);
  await operator.put("counts", count(5, { paid: 7 }), { version: 1 });
  await machine.upgrade(1);
  expect(state()).toEqual(before);
});

test("what has waited runs in the former version, on the restored rows", async () => {
  const tick: NonNullable<Own["timers"]>["tick"] = (_, { tables, version }) =>
    tables.counts.put(count(9, { paid: tables.counts.get(2)?.["paid"], owed: version }));
  const { machine, run, rows } = await stalled({ timers: { tick } });
  await run(({ timers, atUnixMs }) => timers.tick.set(1, atUnixMs + 1));
  await machine.advance(5);
  await machine.upgrade(1);
  expect(rows("counts").at(-1)).toMatchObject({ id: 9, paid: 2, owed: 1 });
});

test("it is refused if commands have since written what the former version cannot hold", async () => {
  const stalling: Step = (row, context) => {
    if (row["id"] === 5 && context.atUnixMs > START) throw new Error("not five");
    users(row, context);
  };
  const { machine, run, rows } = await stalled({}, { users: stalling });
  await run(({ tables }) => tables.counts.put(count(1, { note: "new" })));
  await expect(machine.upgrade(1)).rejects.toThrow("its note would be lost");
  await machine.upgrade(1, { acceptLoss: true });
  expect([rows("users").length, rows("people"), rows("counts")[0]?.["note"]]).toEqual([5, [], undefined]);
});

test("a sum that both changed and a step write is restored", async () => {
  const own: Own = {
    changed: {
      counts({ before, after, row }, { tables }) {
        if (row["id"] === SUM) return;
        const sum = tables.counts.get(SUM) ?? count(SUM);
        const paid = Number(sum["paid"]) + Number(after?.["paid"] ?? 0) - Number(before?.["paid"] ?? 0);
        tables.counts.put({ ...sum, paid });
      },
    },
  };
  const marking: Step = (row, context) =>
    row["id"] === SUM ? context.tables.counts.put({ ...row, owed: 1 }) : counts(row, context);
  const { machine, state, before } = await stalled(own, { users, counts: marking });
  await machine.upgrade(1);
  expect(state()).toEqual(before);
});

test("timers that the migration has changed are closed, and get their former state back", async () => {
  const moving: Step = (row, context) => {
    const { timers, tables, atUnixMs } = context;
    if (row["id"] === 1) {
      timers.tick.set(1, atUnixMs + 5);
      timers.tick.cancel(2);
      timers.tick.cancel(3);
      timers.tick.repeat(4, { everyMs: 10 });
    }
    if (row["id"] === 5 && atUnixMs > START) throw new Error("not five");
    tables.people.put(row);
  };
  const tick: NonNullable<Own["timers"]>["tick"] = (key, { tables, dueAtUnixMs }) =>
    tables.counts.put(count(tables.counts.size + 1, { paid: key, owed: dueAtUnixMs - START }));
  const club = await begin(built, { migrations: { 2: { up: { users: moving } } }, timers: { tick } }, IN_BATCHES);
  const { machine, run, rows, timers } = club;
  await run(({ tables, timers }) => {
    for (const id of IDS) tables.users.put({ id, mail: `m${id}` });
    timers.tick.set(1, START + 60);
    timers.tick.set(2, START + 50);
    timers.tick.repeat(3, { everyMs: 9_000 });
  });
  await expect(machine.upgrade(2)).rejects.toThrow("not five");
  await machine.advance(100);
  await expect(run(({ timers }) => timers.tick.set(2, START + 500))).rejects.toThrow("is being migrated");
  expect(rows("counts")).toEqual([]);
  await machine.upgrade(1);
  expect(rows("counts").map(({ paid, owed }) => [paid, owed])).toEqual([
    [2, 50],
    [1, 60],
  ]);
  expect(timers()).toMatchObject([{ key: 3, dueAtUnixMs: START + 9_000, repeats: { everyMs: 9_000 } }]);
});

test("it is refused if the migration has cancelled a job, unless that loss is accepted", async () => {
  const cancelling: Step = (row, context) => {
    if (row["id"] === 1) context.work.cancel(context.work.add(mail("ann")));
    counts(row, context);
  };
  const { machine, state, before } = await stalled({}, { users, counts: cancelling });
  await expect(machine.upgrade(1)).rejects.toThrow("the migration has cancelled jobs (1)");
  await machine.upgrade(1, { acceptLoss: true });
  expect(state()).toEqual(before);
});

test("a table that changed writes during a migration is closed, so nobody sees half of a sum", async () => {
  const own: Own = {
    changed: {
      people: (_, { tables }) => tables.counts.put(count(9, { paid: Number(tables.counts.get(9)?.["paid"] ?? 0) + 1 })),
    },
  };
  const stalling: Step = (row, context) => {
    if (row["id"] === 5 && context.atUnixMs > START) throw new Error("not five");
    users(row, context);
  };
  const { machine, run, rows } = await stalled(own, { users: stalling });
  await expect(run(({ tables }) => tables.counts.get(9))).rejects.toThrow("the table counts is being migrated");
  await machine.upgrade(1);
  // Four rows were copied and deleted again, and the handler has counted all of that.
  expect(rows("counts").at(-1)).toMatchObject({ id: 9, paid: 8 });
});
