import { readFileSync, writeFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { connect } from "hawser/client";
import type { ServerOptions, StateMachine } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { ask, serve } from "../support/admin-stage.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { bank } from "./bank.ts";
import { definition } from "./generated/service.ts";

/** A service with the tables of the bank, so that only its name tells it apart. */
const named = (name: string): StateMachine => Object.assign(bank(), { definition: { ...definition, name } });
const saying = (code: number, part: string) => ({ code, printed: expect.stringContaining(part) });

/** Starts a service, and lets it write an entry. */
async function start(directory: string, name: string, more: Partial<ServerOptions> = {}) {
  const served = await serve(
    { operatorToken },
    { engine: lmdbEngine({ directory }), stateMachine: named(name), ...more },
  );
  await (await connect({ members: { a: served.server.address } })).close();
  return served;
}

test.each([true, false])(
  "a service refuses the store of another, unless it was renamed (snapshot: %s)",
  async (snapshotAtStop) => {
    const data = operator().at("data");
    const { server } = await start(data, "warehouse", { snapshotAtStop });
    const { storeId } = server.status().identity ?? {};
    await server.stop();
    await expect(start(data, "bank")).rejects.toMatchObject({
      code: "ERR_STORE_UNSUITABLE",
      message: expect.stringContaining(`${storeId} belongs to the service "warehouse", and this code is "bank"`),
    });
    const renamed = await start(data, "bank", { otherServiceNames: ["warehouse"] });
    expect(renamed.server.status().identity).toEqual({ storeId, service: "bank" });
    await renamed.server.stop();
    await expect(start(data, "warehouse")).rejects.toMatchObject({ code: "ERR_STORE_UNSUITABLE" });
    await expect(start(data, "bank", { otherServiceNames: "warehouse" as never })).rejects.toThrow("must be a list");
    await start(data, "bank");
  },
);

test("a backup says whose it is, and another service refuses the store that it has filled", async () => {
  const { at, backup, restore } = operator();
  const { server, admin } = await start(at("data"), "warehouse");
  const { storeId } = server.status().identity ?? {};
  const { body } = await ask(admin, "/api/leader", { headers: { authorization: `Bearer ${operatorToken}` } });
  expect(JSON.parse(body)).toMatchObject({ service: "warehouse", storeId });
  await backup(admin.address, "--out", at("b"));
  expect(await restore(at("b"), "--check")).toEqual(saying(0, `service: "warehouse", store: "${storeId}"`));
  await restore(at("b"), "--data", at("copy"));
  await expect(start(at("copy"), "bank")).rejects.toMatchObject({ code: "ERR_STORE_UNSUITABLE" });
  expect((await start(at("copy"), "warehouse")).server.status().identity).toEqual({ storeId, service: "warehouse" });
});

test("backup and upgrade refuse the endpoints of two stores, also of an original and its copy", async () => {
  const { at, backup, restore, upgrade } = operator();
  const original = await start(at("data"), "bank");
  const { address } = original.admin;
  expect(await backup(address, address.replace("127.0.0.1", "localhost"), "--out", at("b"))).toMatchObject({ code: 0 });
  await restore(at("b"), "--data", at("copy"));
  const copy = await start(at("copy"), "bank");
  const other = await start(at("other"), "bank");
  expect(await backup(address, copy.admin.address, "--final", "--out", at("c"))).toEqual(
    saying(2, "two stores, of which one was restored"),
  );
  expect(await upgrade(address, other.admin.address)).toEqual(saying(2, "two stores: give"));
  expect([original, copy].map(({ server }) => server.status().isRetired)).toEqual([undefined, undefined]);
});

test("a server that has lost its data does not replace the backup of that data, and a restored one does", async () => {
  const { at, backup, restore } = operator();
  const [lost, empty] = [await start(at("lost"), "bank"), await start(at("empty"), "bank")];
  await backup(lost.admin.address, "--out", at("b"));
  const before = readFileSync(at("b"));
  // A store gets its id with its first entry.
  const unused = await serve({ operatorToken }, { stateMachine: named("bank") });
  for (const { admin } of [empty, unused])
    expect(await backup(admin.address, "--out", at("b"))).toEqual(saying(2, "of another store"));
  expect(readFileSync(at("b"))).toEqual(before);
  await restore(at("b"), "--data", at("restored"));
  const restored = await start(at("restored"), "bank");
  expect((await backup(restored.admin.address, "--out", at("b"))).code).toBe(0);
});

test("a backup does not replace that of a newer hawser, whose store is unknown", async () => {
  const { at, backup } = operator();
  const { admin } = await start(at("data"), "bank");
  await backup(admin.address, "--out", at("b"));
  const newer = readFileSync(at("b"));
  newer["hawserbk".length] = 200;
  writeFileSync(at("b"), newer);
  expect(await backup(admin.address, "--out", at("b"))).toEqual(saying(2, "may be a backup of another store"));
  expect(readFileSync(at("b"))).toEqual(newer);
});

test("a backup without a store's id is replaced only if it has no entry", async () => {
  const { at, backup } = operator();
  const old = gunzipSync(readFileSync("test/released/fixtures/8c7fee1/stock-backup/backup.gz"));
  writeFileSync(at("old"), old);
  const [unused, used] = [await serve({ operatorToken }), await start(at("data"), "bank")];
  for (const { admin } of [unused, used]) {
    expect(await backup(admin.address, "--out", at("old"))).toEqual(saying(2, "names no store"));
    expect((await backup(admin.address, "--out", at("b"))).code).toBe(0);
  }
  expect(readFileSync(at("old"))).toEqual(old);
});

test("a backup replaces that of its own service or an empty file, and no other file", async () => {
  const { at, backup } = operator();
  const [warehouse, bank] = [await start(at("one"), "warehouse"), await start(at("two"), "bank")];
  writeFileSync(at("b"), "no backup");
  expect(await backup(warehouse.admin.address, "--out", at("b"))).toEqual(saying(2, "or other data"));
  expect(readFileSync(at("b"), "utf8")).toBe("no backup");
  writeFileSync(at("b"), "");
  for (const _ of [1, 2]) expect((await backup(warehouse.admin.address, "--out", at("b"))).code).toBe(0);
  const before = readFileSync(at("b"));
  for (const flags of [[], ["--final"]]) {
    expect(await backup(bank.admin.address, "--out", at("b"), ...flags)).toEqual(saying(2, "of another service"));
  }
  expect([readFileSync(at("b")), bank.server.status().isRetired === true]).toEqual([before, false]);
});
