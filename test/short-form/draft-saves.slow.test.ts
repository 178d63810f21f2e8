/** Carries a store from one save of a draft to the next as `hawser dev` does, and starts each save's code on the result. */
import { expect, test } from "vitest";
import { type Carried, carrySnapshot } from "../../cli/dev/carry-snapshot.ts";
import { encodeSnapshotMessage } from "../../generated/log/codec.ts";
import { backupFrames } from "../../runtime/operations/backup/backup-file.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { snapshotChunks, viewOf } from "../../runtime/server/snapshots/snapshot.ts";
import { replayed } from "../../runtime/service/testing/replay.ts";
import { beginTest } from "../../runtime/service/testing/test-machine.ts";
import { readSnapshotChunk } from "../../runtime/storage/engine/log-reading.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { splitName, toCents } from "./shop.ts";

const NAME = "name: string";
const EUROS = "euros: number";
const CENTS = "cents: { type: int, from: euros, via: toCents }";
const PARTS = 'first: { type: string, fallback: "", was: null }, last: { type: string, fallback: "", was: null }';
const schemaOf = (order: string, price: string, more = "") => `service: shop
types: { Price: { fields: { shop: int, ${price} } } }
tables: { orders: { row: Order, fields: { id: id, prices: list<Price>, ${order} } } }
commands: { Place: { args: { order: Order } }, Pay: { args: { id: id }, returns: { prices: list<Price> } } }
jobs: { Charge: { args: { prices: list<Price> } } }
${more}`;

const handlers = {
  commands: {
    Place: ({ order }: Untyped, { tables }: Untyped) => void tables.orders.put(order),
    Pay({ id }: Untyped, { tables, jobs }: Untyped) {
      const { prices } = tables.orders.get(id);
      jobs.add({ type: "Charge", prices });
      return { prices };
    },
  },
  jobs: { Charge: { done() {} } },
};
const priced = (price: object) => ({ prices: [{ shop: 1, ...price }] });

async function developed() {
  const project = await Project.released(schemaOf(NAME, EUROS));
  const first = await project.build();
  let running: Untyped = beginTest(() => first.service(handlers), { twin: false });
  let carried: Carried | undefined;
  let sessionCount = 0;
  let session = await running.machine.session();
  const inspect = (): Untyped =>
    migratorOf(running.log.member.stateMachine)?.inspect(running.log.member.replicated.scheduled);
  const store = {
    place: (id: number, fields: object) => session.submit({ type: "Place", order: { id, ...fields } }),
    pay: (id: number) => session.submit({ type: "Pay", id }, { idempotencyKey: `pay ${id}` }),
    rows: (table = "orders") => [...inspect().rows(table)],
    jobs: () => [...inspect().jobs()].map(({ piece }) => piece),
    /** Returns what was changed, or throws what does not fit. */
    async save(schema: string, own: object = {}): Promise<string> {
      project.rewrite(schema);
      const build = await project.build();
      const make = () => build.service({ ...handlers, ...own });
      const { member } = running.log;
      const stored = [];
      for await (const chunk of snapshotChunks(viewOf(member))) stored.push(...readSnapshotChunk(chunk, 1).records);
      const next = await carrySnapshot(stored, member.stateMachine.definition, make(), carried?.removedValues);
      if (next.misfits.length > 0) throw new Error(next.misfits.join("\n"));
      carried = next;
      async function* chunks() {
        yield encodeSnapshotMessage({ type: "SnapshotChunk", records: next.records }, newestLogFormat);
      }
      running = await replayed(make, { backup: backupFrames(chunks(), 0), twin: false });
      // The first sessions of a machine get the ids of the stored ones.
      sessionCount += 1;
      for (let count = 0; count <= sessionCount; count++) session = await running.machine.session();
      return next.changes.join("\n");
    },
  };
  await store.place(1, { name: "Ann Lee", ...priced({ euros: 2 }) });
  return store;
}

test("a conversion of a later save converts rows, jobs and stored answers, and can be corrected and taken back", async () => {
  const store = await developed();
  const noted = `${NAME}, note: string?`;
  await store.save(schemaOf(noted, EUROS));
  await store.place(2, { name: "Bo", note: "new", ...priced({ euros: 0.5 }) });
  await store.pay(2);
  const rounding = { conversions: { toCents: { up: Math.round, down: Number } } };
  await expect(store.save(schemaOf(noted, CENTS), rounding)).rejects.toThrow(/row \[ 2 \].*rounds it/);
  await store.save(schemaOf(noted, CENTS.replace("toCents", "wrong")), {
    conversions: { wrong: { up: () => 7, down: null } },
  });
  expect(await store.pay(2)).toMatchObject(priced({ cents: 7 }));
  const changes = await store.save(schemaOf(noted, CENTS), { conversions: { toCents } });
  expect(changes).toContain("rows of orders get cents from euros via toCents (2)");
  expect(changes).toContain("idempotency keys lose their stored answers");
  expect(store.rows()).toMatchObject([priced({ cents: 200 }), { note: "new", ...priced({ cents: 50 }) }]);
  expect(store.jobs()).toMatchObject([priced({ cents: 50 })]);

  await store.place(1, { name: "Ann Lee", ...priced({ cents: 333 }) });
  await store.pay(1);
  expect(await store.save(schemaOf(NAME, EUROS))).toContain("lose the field note (1)");
  expect(store.rows()).toMatchObject([priced({ euros: 3.33 }), priced({ euros: 0.5 })]);
  expect(store.jobs()).toMatchObject([priced({ euros: 0.5 }), priced({ euros: 3.33 })]);
});

test("a field that an earlier save has removed is converted or restored, and never invented", async () => {
  const store = await developed();
  await store.save(schemaOf("", EUROS));
  expect(await store.save(schemaOf("", ""))).toContain("lose the field Price.euros");
  const part = "{ type: string, from: name, via: splitName }";
  const split = `first: ${part}, last: ${part}`;
  const conversions = { splitName: { up: splitName.up, down: null } };
  await store.save(schemaOf(split, EUROS), { conversions });
  expect(store.rows()).toEqual([{ id: 1, first: "Ann", last: "Lee", ...priced({ euros: 2 }) }]);

  await store.save(schemaOf(split, ""), { conversions });
  await store.place(2, { first: "Bo", last: "Poe", ...priced({}) });
  await expect(store.save(schemaOf(NAME, ""))).rejects.toThrow(/row \[ 2 \].*splitName has no down/);
  await expect(store.save(schemaOf(split, CENTS), { conversions: { ...conversions, toCents } })).rejects.toThrow(
    /row \[ 2 \].*written while the schema lacked euros/,
  );
});

test.each([`${NAME}, note: string?`, PARTS])("a migration runs after a save with %s", async (fields) => {
  const store = await developed();
  await store.save(schemaOf(fields, EUROS));
  await store.pay(1);
  const split = ({ name, ...row }: Untyped) => ({ ...row, ...splitName.up(name) });
  await store.save(schemaOf(PARTS, EUROS, "migrations: { split: orders }"), { migrations: { split } });
  expect(store.rows()).toEqual([{ id: 1, first: "Ann", last: "Lee", ...priced({ euros: 2 }) }]);
  expect(await store.pay(1)).toMatchObject(priced({ euros: 2 }));
  expect(store.jobs()).toHaveLength(1);
  const again = store.save(schemaOf(PARTS, EUROS, "migrations: { again: orders }"), { migrations: { again: split } });
  await expect(again).rejects.toThrow("To keep the rows");
  await store.save(schemaOf(NAME, EUROS));
  expect(store.rows()).toMatchObject([{ name: "Ann Lee" }]);
});

test("a later migration moves a table into one that the draft has filled already", async () => {
  const store = await developed();
  const withNames = schemaOf(NAME, EUROS).replace(
    "tables: {",
    "tables: { names: { was: null, fields: { name: string }, key: name },",
  );
  const Place = ({ order }: Untyped, { tables }: Untyped) => void tables.names.put({ name: order.name });
  const commands = { ...handlers.commands, Place };
  await store.save(withNames, { commands });
  await store.place(2, { name: "Bo", prices: [] });
  const moved = withNames
    .replace(/, orders: .*/, " }")
    .replace("types: {", `types: { Order: { fields: { id: id, prices: list<Price>, ${NAME} } },`);
  const move = (order: Untyped, context: Untyped) => Place({ order }, context);
  await store.save(`${moved}migrations: { move: orders }`, { commands, migrations: { move } });
  expect(store.rows("names")).toEqual([{ name: "Ann Lee" }, { name: "Bo" }]);
});
