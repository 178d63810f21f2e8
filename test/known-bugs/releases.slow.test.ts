/** A price that the first release has stored meets the second release. */
import type { ShortServiceOptions } from "hawser/service";
import { testService } from "hawser/testing";
import { expect } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { knownBug } from "./known-bug.ts";

const schemaIn = (edition: string) => `service: shop
${edition}
types: { Euros: { type: int }, Cents: { type: int } }
tables:
  items: { row: Item, fields: { id: id, euros: Euros } }
  notes: { fields: { id: id } }
commands: { Add: { returns: { item: Item } } }
queries: { Get: { returns: { item: Item } } }
`;
const ITEM = { id: 1, euros: 5 };
const handlersWith = (item: object) => ({
  commands: {
    Add(_: Untyped, { tables }: Untyped) {
      tables.items.put(item);
      return { item };
    },
  },
  queries: { Get: (_: Untyped, { tables }: Untyped) => ({ item: tables.items.get(1) }) },
});

/** Deploys the first release, and adds the item. `deploy` starts the code of the present schema. */
async function openShop(schema: string) {
  const [project, deployment] = [await Project.released(schema), new Deployment()];
  async function deploy(more: object = {}, options?: ShortServiceOptions): Promise<void> {
    const { service, api } = await project.build();
    await deployment.deploy(service({ ...handlersWith(ITEM), ...more }, options), { api });
  }
  const itemOf = async (path: string, headers = {}): Promise<Untyped> =>
    (await post(deployment.url + path, {}, headers)).body?.["item"];
  const get = (release: number) => itemOf(`/queries/v${release}/Get`);
  const addOnce = (release: number) => itemOf(`/commands/v${release}/Add`, { "idempotency-key": "add" });
  await deploy();
  expect(await addOnce(1)).toEqual(ITEM);
  return { project, deployment, deploy, get, addOnce };
}

/** Resolves with the error of a refused start. */
const refusalOf = (start: Promise<void>) => start.catch((error: unknown) => error);

const MIGRATED = ["commands:", "migrations: { scale: items }\ncommands:"];
const REPLACED = ["euros: Euros", "cents: { type: Cents, was: null, fallback: 0 }", ...MIGRATED];
const scale = ({ id, euros }: Untyped) => ({ id, cents: euros * 100 });

for (const [title, step] of Object.entries({
  "it has no up": { down() {} },
  "it writes another row, and forgets return": ({ id }: Untyped, { tables }: Untyped) => void tables.notes.put({ id }),
})) {
  knownBug("lossy-migration", title, async () => {
    const { project, deploy, get } = await openShop(schemaIn("edition: 1"));
    await project.edit(...REPLACED).release();
    if (await refusalOf(deploy({ migrations: { scale: step } }))) return () => {};
    const item = await get(2);
    return () => expect(item).toEqual({ id: 1, cents: 500 });
  });
}

knownBug("old-row", "a step computes the new row, and returns the old one", async () => {
  const { project, deploy, get } = await openShop(schemaIn("edition: 2"));
  await project.edit(...REPLACED).release();
  const step = (row: object) => {
    scale(row);
    return row;
  };
  if (await refusalOf(deploy({ migrations: { scale: step } }))) return () => {};
  const item = await get(2);
  return () => expect(item).toEqual({ id: 1, cents: 500 });
});

knownBug("lossy-rollback", "a down returns a row with a new field", async () => {
  const project = await Project.released(schemaIn("edition: 1"));
  await project.edit("euros: Euros", "euros: Euros, note: string?", ...MIGRATED).release();
  const { service } = await project.build();
  const handlers = { ...handlersWith(ITEM), migrations: { scale: { down: (row: object) => row } } };
  const rows = { items: [{ ...ITEM, note: "fragile" }] };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 2, rows });
  const refusal = await refusalOf(machine.upgrade(1));
  return () => expect(String(refusal)).toContain("--accept-loss");
});

knownBug("changed-in-rollback", "versionChanged deletes a row, and changed keeps a copy of it", async () => {
  const project = await Project.released(schemaIn("edition: 2"));
  await project.edit("euros: Euros", "euros: Euros, note: string?").release();
  const { service } = await project.build();
  const handlers = {
    ...handlersWith(ITEM),
    versionChanged: (_: number, { version, tables }: Untyped) => void (version === 1 && tables.items.delete(1)),
    changed: {
      items({ before, after }: Untyped, { tables }: Untyped) {
        if (after === undefined) tables.items.put({ ...before, id: 2 });
      },
    },
  };
  const rows = { items: [{ ...ITEM, note: "fragile" }] };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 2, rows });
  const refusal = await refusalOf(machine.upgrade(1));
  if (!(refusal instanceof Error)) expect(machine.tables.items.range()).toEqual([{ ...ITEM, id: 2 }]);
  return () => expect(String(refusal)).toContain("--accept-loss");
});

knownBug("changed-in-rollback", "versionChanged clears a value, and changed restores it", async () => {
  const project = await Project.released(schemaIn("edition: 2"));
  await project.edit("euros: Euros", "euros: Euros, note: string?").release();
  const { service } = await project.build();
  const handlers = {
    ...handlersWith(ITEM),
    versionChanged: (_: number, { version, tables }: Untyped) => void (version === 1 && tables.items.put(ITEM)),
    changed: {
      items({ before, after }: Untyped, { tables }: Untyped) {
        if (before.note !== undefined && after.note === undefined) tables.items.put(before);
      },
    },
  };
  const rows = { items: [{ ...ITEM, note: "fragile" }] };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 2, rows });
  const refusal = await refusalOf(machine.upgrade(1));
  if (!(refusal instanceof Error)) expect(machine.tables.items.range()).toEqual([ITEM]);
  return () => expect(String(refusal)).toContain("--accept-loss");
});

knownBug("changed-in-rollback", "changed moves a new table's row into an old table", async () => {
  const project = await Project.released(schemaIn("edition: 2"));
  await project.edit("  notes:", "  offers: { fields: { id: id, euros: Euros, note: string } }\n  notes:").release();
  const { service } = await project.build();
  const handlers = {
    ...handlersWith(ITEM),
    versionChanged: (_: number, { version, tables }: Untyped) => void (version === 1 && tables.offers.delete(1)),
    changed: { offers: ({ before }: Untyped, { tables }: Untyped) => void tables.items.put(before) },
  };
  const rows = { offers: [{ ...ITEM, note: "fragile" }] };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 2, rows });
  const refusal = await refusalOf(machine.upgrade(1));
  if (!(refusal instanceof Error)) expect(machine.tables.items.range()).toEqual([ITEM]);
  return () => expect(String(refusal)).toContain("--accept-loss");
});

knownBug("own-total", "a step reads the total that changed derives from the same step", async () => {
  const project = await Project.released(schemaIn("edition: 2"));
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
  const rows = { items: Array.from({ length: 600 }, (_, at) => ({ ...ITEM, id: at + 1 })) };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 1, rows });
  if ((await refusalOf(machine.upgrade(2))) instanceof Error) return () => {};
  // The last row should count either none of the earlier rows, or all of them.
  return () => expect([0, 599]).toContain(machine.tables.items.get(600).rank);
});

knownBug("late-changed", "a step reads what changed derives from versionChanged", async () => {
  const { project, deploy, get } = await openShop(schemaIn("edition: 1"));
  await project.edit("euros: Euros", "euros: Euros, label: string?", ...MIGRATED).release();
  await deploy({
    versionChanged: (_: number, { tables }: Untyped) => void tables.notes.put({ id: 1 }),
    changed: { notes: (_: Untyped, { tables }: Untyped) => void tables.items.patch(1, { euros: 6 }) },
    migrations: {
      scale: { up: (row: Untyped) => ({ ...row, label: `${row.euros} euros` }), changed: { notes: "run" } },
    },
  });
  const item = await get(2);
  expect(item.euros).toBe(6);
  return () => expect(item.label).toBe("6 euros");
});

knownBug("skipped-stall", "a step stalls in a store that has skipped a release", async () => {
  const { project, deployment, deploy } = await openShop(schemaIn("edition: 2"));
  await project.edit("euros: Euros", "euros: Euros, note: string?").release();
  await project.edit("note: string?", "note: string?, label: string?", ...MIGRATED).release();
  let callCount = 0;
  const up = (row: object) => {
    if (++callCount > 1) throw new Error("the dry run is over");
    return row;
  };
  await deploy({ migrations: { scale: up } });
  await expect.poll(() => callCount).toBeGreaterThan(1);
  // Like `--roll-back`, this code can also run the previous release.
  await deploy({ migrations: { scale: up } }, { upgrade: "manual" });
  const refusal = await refusalOf(deployment.server.upgrade({ version: 1 }).then(() => {}));
  return () => expect(refusal).toBeUndefined();
});

knownBug("shortened-fallback", "versionChanged empties a new list before the step of its table", async () => {
  const project = await Project.released(schemaIn("edition: 1"));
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
  if ((await refusalOf(machine.upgrade(2))) instanceof Error) return () => {};
  return () => expect(machine.tables.items.get(1).tags).toEqual([]);
});

knownBug("placeholder", "an old caller reads a field that a migration has replaced", async () => {
  const { project, deploy, get } = await openShop(schemaIn(""));
  await project.edit(...REPLACED).release();
  await deploy({ migrations: { scale } });
  const item = await get(1);
  return () => expect([ITEM, undefined]).toContainEqual(item);
});

knownBug("gained-migration", "a draft is deployed, and then gets a migration", async () => {
  const { project, deploy, get } = await openShop(schemaIn("edition: 1"));
  project.edit("euros: Euros", "euros: Euros, cents: Cents?");
  await deploy();
  await project.edit(...MIGRATED).release();
  const fill = (item: Untyped) => ({ ...item, cents: item.euros * 100 });
  if (await refusalOf(deploy({ migrations: { scale: fill } }))) return () => {};
  const item = await get(2);
  return () => expect(item.cents).toBe(500);
});

knownBug("gained-migration", "a migration that has run gets another name", async () => {
  const { project, deploy, get } = await openShop(schemaIn("edition: 1"));
  const double = (item: Untyped) => ({ ...item, euros: item.euros * 2 });
  await project.edit(...MIGRATED).release();
  await deploy({ migrations: { scale: double } });
  if ((await project.edit("scale: items", "double: items").run("release", "--yes")).exitCode !== 0) return () => {};
  await deploy({ migrations: { double } });
  const item = await get(3);
  return () => expect(item.euros).toBe(10);
});

knownBug("retried-answer", "a newer caller retries after a migration has replaced the field", async () => {
  const { project, deploy, addOnce } = await openShop(schemaIn("edition: 2"));
  await project.edit(...REPLACED).release();
  await deploy({ migrations: { scale } });
  const item = await addOnce(2);
  return () => expect([{ id: 1, cents: 500 }, undefined]).toContainEqual(item);
});

knownBug("changed-unit", "Euros become int, and then Cents", async () => {
  const { project } = await openShop(schemaIn("edition: 1"));
  const toInt = await project.edit("euros: Euros", "euros: int").run("release", "--yes");
  const toCents = await project.edit("euros: int", "euros: Cents").run("release", "--yes");
  return () => expect([toInt.exitCode, toCents.exitCode]).toContain(1);
});

knownBug("half-rename", "a field is renamed in the row, and not in the answer", async () => {
  const project = await Project.released(`service: club
edition: 1
tables: { members: { fields: { id: id, phone: string? } } }
queries: { Get: { returns: { id: id, phone: string? } } }
`);
  const { exitCode } = await project
    .edit("phone: string?", "mobile: { type: string?, was: phone }")
    .run("release", "--yes");
  return () => expect(exitCode).toBe(1);
});

const CONVERTED = ["euros: Euros", "cents: { type: Cents, from: euros, via: toCents }"];
const converting = (up: (euros: number) => number) => ({ conversions: { toCents: { up } } });
const [original, edited] = [converting((euros) => euros * 100), converting((euros) => euros * 101)];

knownBug("edited-conversion", "the value is in the stored answer of an idempotency key", async () => {
  const { project, deploy, addOnce } = await openShop(schemaIn("edition: 2"));
  await project.edit(...CONVERTED).release();
  await deploy(original);
  const first = await addOnce(2);
  if (await refusalOf(deploy(edited))) return () => {};
  const second = await addOnce(2);
  return () => expect(second).toEqual(first);
});

knownBug("edited-conversion", "the value is in a row before a manual upgrade", async () => {
  const { project, deploy, get } = await openShop(schemaIn("edition: 2"));
  await project.edit(...CONVERTED).release();
  await deploy(original, { upgrade: "manual" });
  const first = await get(2);
  if (await refusalOf(deploy(edited, { upgrade: "manual" }))) return () => {};
  const second = await get(2);
  return () => expect(second).toEqual(first);
});

knownBug("clock-conversion", "its result differs only at times that are not tried", async () => {
  const { project, deploy } = await openShop(schemaIn("edition: 2"));
  await project.edit(...CONVERTED).release();
  const isSale = () => new Date(Date.now()).getUTCFullYear() === 2150;
  const refusal = await refusalOf(deploy(converting((euros) => euros * (isSale() ? 90 : 100))));
  return () => expect(refusal).toBeInstanceOf(Error);
});
