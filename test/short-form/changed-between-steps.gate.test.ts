import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import type { Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

const SCHEMA = `service: shop
tables:
  orders: { fields: { id: id, cents: int } }
  shops: { fields: { name: string }, key: name }
commands: { Ping: {} }
jobs: { Report: {} }
`;
const EDITS = [
  ...["name: string", "name: string, revenue: { type: int, fallback: 0 }, note: string?"],
  ...["cents: int", "cents: int, isCounted: { type: bool, fallback: false }"],
  ...["commands:", "migrations: { count: orders, describe: shops }\ncommands:"],
];
const ALWAYS = { commands: { Ping() {} }, jobs: { Report: {} } };
const ordersOf = (length: number) => Array.from({ length }, (_, at) => ({ id: at + 1, cents: 10 }));
const counted = (order?: Untyped) => (order?.isCounted ? order.cents : 0);
const describe = (shop: Untyped) => ({ ...shop, note: `has ${shop.revenue}` });
const totalling = (step = describe) => ({
  migrations: {
    count: { up: (order: object) => ({ ...order, isCounted: true }), changed: { orders: "run" } },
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
  return (handlers: object, options: object): Promise<Untyped> =>
    testService(() => second.service({ ...ALWAYS, ...handlers }, { upgrade: "manual" }), options);
}

test("a step sees the total that an earlier step has built", async () => {
  const open = await newShop();
  for (const length of [3, 499, 500, 600]) {
    const machine = await open(totalling(), { version: 1, rows: { orders: ordersOf(length), shops: [{ name: "a" }] } });
    await machine.upgrade(2);
    expect(machine.tables.shops.range()).toEqual([{ name: "a", revenue: length * 10, note: `has ${length * 10}` }]);
  }
});

test("the steps of a small migration share one log entry", async () => {
  const open = await newShop();
  const machine = await open(totalling(), { version: 1, rows: { orders: ordersOf(3), shops: [{ name: "a" }] } });
  await machine.upgrade(2, { wait: false });
  expect(machine.tables.shops.range()).toEqual([{ name: "a", revenue: 30, note: "has 30" }]);
});

test("a step that fails keeps the jobs of the step before it", async () => {
  const open = await newShop();
  let callCount = 0;
  let isFixed = false;
  const handlers = totalling((shop) => {
    if (++callCount > 1 && !isFixed) throw new Error("the dry run is over");
    return describe(shop);
  });
  const up = (order: object, { jobs }: Untyped) => {
    jobs.add({ type: "Report" });
    return { ...order, isCounted: true };
  };
  const migrations = { ...handlers.migrations, count: { ...handlers.migrations.count, up } };
  const rows = { orders: ordersOf(3), shops: [{ name: "a" }] };
  const machine = await open({ ...handlers, migrations }, { version: 1, rows, expectedErrors: /dry run is over/ });
  await expect(machine.upgrade(2)).rejects.toThrow("the dry run is over");
  isFixed = true;
  await machine.advance(60_000);
  expect(machine.tables.shops.range()).toEqual([{ name: "a", revenue: 30, note: "has 30" }]);
  expect(machine.jobs()).toHaveLength(3);
});

test("in a rollback, changed can save a value before the step of its table drops it", async () => {
  const open = await newShop();
  const raise = ({ id, cents }: Untyped) => ({ id, cents: cents + 1, isCounted: false });
  const same = (row: object) => row;
  const byStep = { down: raise };
  const byHandler = {
    down: same,
    versionChanged: (_: number, { tables }: Untyped) => void tables.orders.put(raise(tables.orders.get(1))),
  };
  for (const { down, ...others } of [byStep, byHandler]) {
    const handlers = {
      ...others,
      migrations: { count: { up: same, down, changed: { orders: "run" } }, describe: { up: same, down: same } },
      changed: {
        orders(_: Untyped, { tables: { shops } }: Untyped) {
          shops.put({ name: shops.get("a").note ?? "lost", revenue: 0 });
          shops.delete("a");
        },
      },
    };
    const rows = { orders: [{ id: 1, cents: 10, isCounted: true }], shops: [{ name: "a", revenue: 0, note: "kept" }] };
    const machine = await open(handlers, { version: 2, rows });
    await machine.upgrade(1);
    expect(machine.tables.shops.range()).toMatchObject([{ name: "kept" }]);
  }
});

test("a migration that stalls in its second step can be cancelled, or go on", async () => {
  const open = await newShop();
  const rows = { orders: ordersOf(3), shops: [{ name: "a" }] };
  for (const isCancelled of [true, false]) {
    let hasPassedDryRun = false;
    let isFixed = false;
    const failing = (shop: Untyped) => {
      if (hasPassedDryRun && !isFixed) throw new Error("stalled");
      hasPassedDryRun = true;
      return describe(shop);
    };
    const machine = await open(totalling(failing), { version: 1, rows, expectedErrors: /stalled/ });
    await expect(machine.upgrade(2)).rejects.toThrow("stalled");
    isFixed = true;
    await (isCancelled ? machine.upgrade(1) : machine.advance(60_000));
    const shop = isCancelled ? { name: "a", revenue: 0 } : { name: "a", revenue: 30, note: "has 30" };
    expect(machine.tables.shops.range()).toEqual([shop]);
    expect(machine.tables.orders.range()).toEqual(rows.orders.map((order) => ({ ...order, isCounted: !isCancelled })));
  }
});
