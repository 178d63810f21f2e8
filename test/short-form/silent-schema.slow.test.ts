/** A schema that asks for no rule has all of them, so these mistakes lose no data. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { handlersWith, ITEM, MIGRATED, openShop, REPLACED, SCHEMA, scale } from "../support/price-shop.ts";
import { Project, type Untyped } from "../support/short-project.ts";

test.each([
  ["has no up", { down() {} }, "up"],
  [
    "writes another row, and forgets return",
    ({ id }: Untyped, { tables }: Untyped) => void tables.notes.put({ id }),
    "return",
  ],
])("a start is refused if the migration of a replaced field %s", async (_, step, advice) => {
  const { project, deploy } = await openShop();
  await project.edit(...REPLACED).release();
  await expect(deploy({ migrations: { scale: step } })).rejects.toThrow(advice);
});

test("a rollback is refused if its down returns a row with a new field", async () => {
  const project = await Project.released(SCHEMA);
  await project.edit("euros: Euros", "euros: Euros, note: string?", ...MIGRATED).release();
  const { service } = await project.build();
  const handlers = { ...handlersWith(ITEM), migrations: { scale: { up() {}, down: (row: object) => row } } };
  const rows = { items: [{ ...ITEM, note: "fragile" }] };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 2, rows });
  await expect(machine.upgrade(1)).rejects.toThrow("--accept-loss");
});

test("a step reads what changed derives from versionChanged", async () => {
  const { project, deploy, get } = await openShop();
  await project.edit("euros: Euros", "euros: Euros, label: string?", ...MIGRATED).release();
  await deploy({
    versionChanged: (_: number, { tables }: Untyped) => void tables.notes.put({ id: 1 }),
    changed: { notes: (_: Untyped, { tables }: Untyped) => void tables.notes.put({ id: 2 }) },
    migrations: {
      scale: {
        up: (row: Untyped, { tables }: Untyped) => ({ ...row, label: `${tables.notes.size} notes` }),
        changed: { notes: "run" },
      },
    },
  });
  expect(await get(2)).toEqual({ id: 1, euros: 5, label: "2 notes" });
});

test("an upgrade is refused if versionChanged empties a new list before the step of its table", async () => {
  const project = await Project.released(SCHEMA);
  const tags = "tags: { type: list<string>, was: null, fallback: [new] }";
  await project.edit(...REPLACED, "fallback: 0 }", `fallback: 0 }, ${tags}`).release();
  const { service } = await project.build();
  const handlers = {
    ...handlersWith(ITEM),
    versionChanged: (_: number, { tables }: Untyped) => void tables.items.patch(1, { tags: [] }),
    migrations: { scale: (row: Untyped, { tables }: Untyped) => ({ ...tables.items.get(row.id), ...scale(row) }) },
  };
  const rows = { items: [ITEM] };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 1, rows });
  await expect(machine.upgrade(2)).rejects.toThrow("migrations.scale has not yet migrated all rows of items");
});

test("an old caller gets no placeholder for a field that a migration has replaced", async () => {
  const { project, deploy, get } = await openShop();
  await project.edit(...REPLACED).release();
  await deploy({ migrations: { scale } });
  expect([await get(1), await get(2)]).toEqual([undefined, { id: 1, cents: 500 }]);
});

test("a draft that was deployed cannot gain a migration, which would never run", async () => {
  const { project, deploy } = await openShop();
  project.edit("euros: Euros", "euros: Euros, cents: Cents?");
  await deploy();
  await project.edit(...MIGRATED).release();
  const fill = (item: Untyped) => ({ ...item, cents: item.euros * 100 });
  await expect(deploy({ migrations: { scale: fill } })).rejects.toThrow("has gained the migration scale");
});

test("a migration that has run cannot run again under another name", async () => {
  const { project, deploy } = await openShop();
  await project.edit(...MIGRATED).release();
  await deploy({ migrations: { scale: (item: Untyped) => ({ ...item, euros: item.euros * 2 }) } });
  expect(await project.edit("scale: items", "double: items").run("release", "--yes")).toMatchObject({ exitCode: 1 });
});

test("Euros cannot become int, from where they could become Cents", async () => {
  const project = await Project.released(SCHEMA);
  expect(await project.edit("euros: Euros", "euros: int").run("release", "--yes")).toMatchObject({ exitCode: 1 });
});

test("a field cannot be renamed in the row, and not in the answer", async () => {
  const project = await Project.released(`service: club
tables: { members: { fields: { id: id, phone: string? } } }
queries: { Get: { returns: { id: id, phone: string? } } }
`);
  project.edit("phone: string?", "mobile: { type: string?, was: phone }");
  expect(await project.run("release", "--yes")).toMatchObject({ exitCode: 1 });
});
