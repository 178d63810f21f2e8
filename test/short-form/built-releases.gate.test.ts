/** Releases in which a step, a rollback or a conversion could lose or change a value without a message. */
import { join } from "node:path";
import { testService, testSession } from "hawser/testing";
import { describe, expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { handlersWith, ITEM, MIGRATED, openShop, REPLACED, SCHEMA, scale } from "../support/price-shop.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

test("a step that computes the new row and returns the old one is refused, and the right step still finds the old value", async () => {
  const { project, deploy, get } = await openShop();
  await project.edit(...REPLACED).release();
  const step = (row: object) => {
    scale(row);
    return row;
  };
  await expect(deploy({ migrations: { scale: step } })).rejects.toThrow(/the row \[ 1 \] of items.*cents is missing/);
  await deploy({ migrations: { scale } });
  expect(await get(2)).toEqual({ id: 1, cents: 500 });
});

test("a step reads a total that changed has brought up to date after each row", async () => {
  const project = await Project.released(SCHEMA);
  project.edit("euros: Euros", "euros: Euros, rank: int?", "{ id: id } }", "{ id: id, count: int? } }", ...MIGRATED);
  await project.release();
  const { service } = await project.build();
  const countIn = (tables: Untyped) => tables.notes.get(1)?.count ?? 0;
  const up = (row: object, { tables }: Untyped) => ({ ...row, rank: countIn(tables) });
  const handlers = {
    ...handlersWith(ITEM),
    migrations: { scale: { up, changed: { items: "run" } } },
    changed: { items: (_: Untyped, { tables }: Untyped) => tables.notes.put({ id: 1, count: countIn(tables) + 1 }) },
  };
  const items = Array.from({ length: 600 }, (_, at) => ({ ...ITEM, id: at + 1 }));
  const machine: Untyped = await testService(() => service(handlers), { version: 1, rows: { items } });
  expect(machine.tables.items.range()).toEqual(items.map((item, rank) => ({ ...item, rank })));
});

describe("a rollback needs acceptLoss if", () => {
  const offers = "  offers: { fields: { id: id, euros: Euros, note: string } }\n  notes:";
  const noted = { ...ITEM, note: "fragile" };

  test.each<[string, string, (tables: Untyped) => unknown, (change: Untyped, tables: Untyped) => unknown]>([
    [
      "versionChanged deletes a row, and changed keeps a copy of it",
      "items",
      (tables) => tables.items.delete(1),
      ({ before, after }, tables) => after === undefined && tables.items.put({ ...before, id: 2 }),
    ],
    [
      "versionChanged clears a value, and changed restores it",
      "items",
      (tables) => tables.items.put(ITEM),
      ({ before, after }, tables) => before?.note !== undefined && after.note === undefined && tables.items.put(before),
    ],
    [
      "changed moves a new table's row into an old table",
      "offers",
      (tables) => tables.offers.delete(1),
      ({ before }, tables) => tables.items.put(before),
    ],
  ])("%s", async (_, table, rollBack, follow) => {
    const { second } = await twoReleases(SCHEMA, "euros: Euros", "euros: Euros, note: string?", "  notes:", offers);
    const handlers = {
      ...handlersWith(ITEM),
      versionChanged: (_: number, { version, tables }: Untyped) => void (version === 1 && rollBack(tables)),
      changed: { [table]: (change: Untyped, { tables }: Untyped) => void follow(change, tables) },
    };
    const make = () => second.service(handlers, { upgrade: "manual" });
    const machine: Untyped = await testService(make, { version: 2, rows: { [table]: [noted] } });
    await expect(machine.upgrade(1)).rejects.toThrow("--accept-loss");
    expect(machine.tables[table].range()).toEqual([noted]);
  });
});

test("a retry learns only that it was handled if a migration has replaced a field of its answer", async () => {
  const { project, deployment, deploy } = await openShop();
  await project.edit(...REPLACED).release();
  await deploy({ migrations: { scale } });
  const retry = (release: number) =>
    post(`${deployment.url}/commands/v${release}/Add`, {}, { "idempotency-key": "add" });
  expect((await retry(2)).body).toMatchObject({ outcome: "applied" });
});

test("editing a conversion after its upgrade changes no row and no stored answer, even with a manual upgrade", async () => {
  const { project, deploy, get, addOnce } = await openShop();
  await project.edit("euros: Euros", "cents: { type: Cents, from: euros, via: toCents }").release();
  for (const factor of [100, 101]) {
    const toCents = { up: (euros: number) => euros * factor, down: (cents: number) => cents / factor };
    await deploy({ conversions: { toCents } }, { upgrade: "manual" });
    expect([await get(2), await addOnce(1), await addOnce(2)]).toEqual([{ id: 1, cents: 500 }, ITEM, undefined]);
  }
});

describe("no call precedes the migration that moves each ban into a new table, even with a manual upgrade", () => {
  const schema = `service: shop
caller: { id: id }
tables:
  users: { fields: { id: id, isBanned: boolean } }
commands: { Ban: {}, Buy: { returns: { isSold: boolean } } }
`;
  const isWelcome = ({ id }: Untyped, { tables }: Untyped) => !tables.bans.has(id);
  const Ban = (_: Untyped, { tables, caller }: Untyped) => void tables.users.put({ id: caller.id, isBanned: true });
  const fill = ({ id, isBanned }: Untyped, { tables }: Untyped) => void (isBanned && tables.bans.put({ id }));
  const anyone = { Ban: () => true, Buy: () => true };

  test.each(["users", "{ table: users, fills: [] }"])("fill: %s", async (migration) => {
    const edit = `  bans: { fields: { id: id } }\nmigrations: { fill: ${migration} }\ncommands:`;
    const { first, second } = await twoReleases(schema, "commands:", edit);
    const [deployment, user] = [new Deployment(), () => ({ name: "eve", claims: { id: 1 } })];
    const call = (command: string) => post(`${deployment.url}/commands/v1/${command}`, {});
    const commands = { Ban, Buy: () => ({ isSold: true }) };
    await deployment.deploy(first.service({ allow: anyone, commands }), { api: first.api, user });
    await call("Ban");
    const deploy = (handlers: object) =>
      deployment.deploy(second.service({ ...handlers, migrations: { fill } }, { upgrade: "manual" }), {
        api: second.api,
        user,
      });

    await deploy({
      commands,
      allow: { ...anyone, Buy: (caller: Untyped, _: Untyped, context: Untyped) => isWelcome(caller, context) },
    });
    expect((await call("Buy")).status).toBe(403);
    const Buy = (_: Untyped, context: Untyped) => ({ isSold: isWelcome(context.caller, context) });
    await deploy({ commands: { Ban, Buy }, allow: anyone });
    expect((await call("Buy")).body).toMatchObject({ isSold: false });
  });
});

test("a conversion's clock is the time of the upgrade or of the call, in a replay too", async () => {
  const converted = "cents: { type: int, from: euros, via: addTime }";
  const schema = `service: shop
tables: { items: { fields: { id: id, euros: int } } }
commands: { Add: { args: { id: id, euros: int } } }
`;
  const { second } = await twoReleases(schema, "euros: int", converted, "euros: int", converted);
  const Add = ({ id, cents }: Untyped, { tables }: Untyped) => void tables.items.put({ id, cents });
  const conversions = { addTime: { up: (euros: number) => Date.now() + euros, down: null } };
  const nowUnixMs = Date.UTC(2150, 0);
  // The twin of this machine applies each entry again, and must get the same rows.
  const options = { version: 1, rows: { items: [{ id: 1, euros: 5 }] }, nowUnixMs };
  const machine: Untyped = await testService(() => second.service({ commands: { Add }, conversions }), options);
  await machine.advance(60_000);
  const { clientCodec } = await import(join(second.folder, "codec.ts"));
  const old: Untyped = await testSession(machine, { codec: clientCodec(1) });
  await old.submit({ type: "Add", id: 2, euros: 7 });
  expect(machine.tables.items.range()).toMatchObject([{ cents: nowUnixMs + 5 }, { cents: machine.nowUnixMs + 7 }]);
});
