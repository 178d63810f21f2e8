import { testService } from "hawser/testing";
import { expect } from "vitest";
import { handlersWith, ITEM, MIGRATED, openShop, REPLACED, refusalOf, SCHEMA, scale } from "../support/price-shop.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { knownBug } from "./known-bug.ts";

knownBug("old-row", "a step computes the new row, and returns the old one", async () => {
  const { project, deploy, get } = await openShop();
  await project.edit(...REPLACED).release();
  const step = (row: object) => {
    scale(row);
    return row;
  };
  if (await refusalOf(deploy({ migrations: { scale: step } }))) return () => {};
  const item = await get(2);
  return () => expect(item).toEqual({ id: 1, cents: 500 });
});

knownBug("changed-in-rollback", "versionChanged deletes a row, and changed keeps a copy of it", async () => {
  const project = await Project.released(SCHEMA);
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
  const project = await Project.released(SCHEMA);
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
  const project = await Project.released(SCHEMA);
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
  const rows = { items: Array.from({ length: 600 }, (_, at) => ({ ...ITEM, id: at + 1 })) };
  const machine: Untyped = await testService(() => service(handlers, { upgrade: "manual" }), { version: 1, rows });
  if ((await refusalOf(machine.upgrade(2))) instanceof Error) return () => {};
  // The last row should count either none of the earlier rows, or all of them.
  return () => expect([0, 599]).toContain(machine.tables.items.get(600).rank);
});

knownBug("skipped-stall", "a step stalls in a store that has skipped a release", async () => {
  const { project, deployment, deploy } = await openShop();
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

knownBug("retried-answer", "a newer caller retries after a migration has replaced the field", async () => {
  const { project, deploy, addOnce } = await openShop();
  await project.edit(...REPLACED).release();
  await deploy({ migrations: { scale } });
  const item = await addOnce(2);
  return () => expect([{ id: 1, cents: 500 }, undefined]).toContainEqual(item);
});

const CONVERTED = ["euros: Euros", "cents: { type: Cents, from: euros, via: toCents }"];
const converting = (up: (euros: number) => number) => ({ conversions: { toCents: { up, down: null } } });
const [original, edited] = [converting((euros) => euros * 100), converting((euros) => euros * 101)];

knownBug("edited-conversion", "the value is in the stored answer of an idempotency key", async () => {
  const { project, deploy, addOnce } = await openShop();
  await project.edit(...CONVERTED).release();
  await deploy(original);
  const first = await addOnce(2);
  if (await refusalOf(deploy(edited))) return () => {};
  const second = await addOnce(2);
  return () => expect(second).toEqual(first);
});

knownBug("edited-conversion", "the value is in a row before a manual upgrade", async () => {
  const { project, deploy, get } = await openShop();
  await project.edit(...CONVERTED).release();
  await deploy(original, { upgrade: "manual" });
  const first = await get(2);
  if (await refusalOf(deploy(edited, { upgrade: "manual" }))) return () => {};
  const second = await get(2);
  return () => expect(second).toEqual(first);
});

knownBug("clock-conversion", "its result differs only at times that are not tried", async () => {
  const { project, deploy } = await openShop();
  await project.edit(...CONVERTED).release();
  const isSale = () => new Date(Date.now()).getUTCFullYear() === 2150;
  const refusal = await refusalOf(deploy(converting((euros) => euros * (isSale() ? 90 : 100))));
  return () => expect(refusal).toBeInstanceOf(Error);
});
