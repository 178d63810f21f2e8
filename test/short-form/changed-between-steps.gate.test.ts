/** The handlers in `changed` run after each row of a migration, and meet only tables whose steps have ended. */

import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { beginUpgrade } from "../support/older-versions.ts";
import type { Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

const SCHEMA = `service: shop
tables:
  orders: { fields: { id: id, cents: int } }
  shops: { fields: { name: string }, key: name }
  notes: { fields: { id: id, text: string } }
commands: { Ping: {} }
jobs: { Report: {} }
`;
const EDITS = [
  ...["name: string", "name: string, revenue: { type: int, fallback: 0 }"],
  ...["cents: int", "cents: int, isCounted: { type: bool, fallback: false }"],
  ...["commands:", "migrations: { open: shops, count: orders, describe: notes }\ncommands:"],
];
const ALWAYS = { commands: { Ping() {} }, jobs: { Report: {} } };
const ordersOf = (length: number) => Array.from({ length }, (_, at) => ({ id: at + 1, cents: 10 }));
const rowsWith = (length: number) => ({
  orders: ordersOf(length),
  shops: [{ name: "a" }],
  notes: [{ id: 1, text: "" }],
});
const counted = (order?: Untyped) => (order?.isCounted ? order.cents : 0);
const describe = (note: Untyped, { tables }: Untyped) => ({ ...note, text: `has ${tables.shops.get("a").revenue}` });
const totalling = (step = describe) => ({
  migrations: {
    open: (shop: object) => ({ ...shop, revenue: 0 }),
    count: {
      up(order: object, { jobs }: Untyped) {
        jobs.add({ type: "Report" });
        return { ...order, isCounted: true };
      },
      changed: { orders: "run" },
    },
    describe: step,
  },
  changed: {
    orders({ before, after }: Untyped, { tables: { shops } }: Untyped) {
      shops.patch("a", { revenue: shops.get("a").revenue + counted(after) - counted(before) });
    },
  },
});

async function newShop() {
  const { second } = await twoReleases(SCHEMA, ...EDITS);
  return (handlers: object, options: object, adapt = (code: Untyped) => code): Promise<Untyped> =>
    testService(() => adapt(second.service({ ...ALWAYS, ...handlers }, { upgrade: "manual" })), options);
}

test("a step sees the total that an earlier step has built, and all steps share one log entry", async () => {
  const open = await newShop();
  for (const length of [3, 255, 256, 600]) {
    const machine = await open(totalling(), { version: 1, rows: rowsWith(length) });
    await beginUpgrade(machine, 2);
    expect(machine.tables.notes.range()).toEqual([{ id: 1, text: `has ${length * 10}` }]);
  }
});

test("changed cannot add to a total whose own step comes later", async () => {
  const open = await newShop();
  const { migrations, changed } = totalling();
  const { count, ...others } = migrations;
  const machine = await open({ migrations: { count, ...others }, changed }, { version: 1, rows: rowsWith(3) });
  await expect(machine.upgrade(2)).rejects.toThrow("migrations.open has not yet migrated all rows of shops");
});

test("a step that fails leaves none of the jobs of the step before it, and the next upgrade adds them once", async () => {
  const open = await newShop();
  let isFixed = false;
  const handlers = totalling((note, context) => (isFixed ? describe(note, context) : JSON.parse("{")));
  const machine = await open(handlers, { version: 1, rows: rowsWith(3) });
  await expect(machine.upgrade(2)).rejects.toThrow("SyntaxError");
  expect(machine.jobs()).toEqual([]);
  isFixed = true;
  await machine.upgrade(2);
  expect([machine.tables.notes.get(1).text, machine.jobs().length]).toEqual(["has 30", 3]);
});

test("a migration that 0.5.0 has begun and that stalls in a later step can be cancelled, or go on", async () => {
  const open = await newShop();
  const rows = rowsWith(3);
  for (const isCancelled of [true, false]) {
    let isFixed = false;
    const handlers = totalling((note, context) => (isFixed ? describe(note, context) : JSON.parse("{")));
    const machine = await open(handlers, { version: 1, rows, expectedErrors: /SyntaxError/ }, withBatchedMigrations);
    await expect(machine.upgrade(2)).rejects.toThrow("SyntaxError");
    isFixed = true;
    await (isCancelled ? machine.upgrade(1) : machine.advance(60_000));
    expect(machine.tables.shops.range()).toEqual([{ name: "a", revenue: isCancelled ? 0 : 30 }]);
    expect(machine.tables.notes.get(1).text).toBe(isCancelled ? "" : "has 30");
    expect(machine.tables.orders.range()).toEqual(rows.orders.map((order) => ({ ...order, isCounted: !isCancelled })));
  }
});
