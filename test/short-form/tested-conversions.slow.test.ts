import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { testService, testSession } from "hawser/testing";
import { expect, test } from "vitest";
import { Project, type Untyped } from "../support/short-project.ts";
import { shopBuild, shopHandlers, shopSchema, toCents } from "./shop.ts";

const order = { id: 1, buyer: { name: "Ann" }, euros: 19.99 };

async function started(conversions: object = {}, upgrade?: "manual", euros = order.euros): Promise<Untyped> {
  const { service, clientCodec } = (await shopBuild(2)) as Untyped;
  const rows = { orders: [{ ...order, euros }] };
  const machine = await testService(() => service(shopHandlers(2, conversions), { upgrade }), { version: 1, rows });
  return { machine, current: await machine.session(), old: await testSession(machine, { codec: clientCodec(1) }) };
}

test("the program of the guide", async () => {
  const guide = readFileSync(join(import.meta.dirname, "../../docs/reference/upgrades.md"), "utf8");
  const [, program] = /## Old callers.*?```js(.*?)```/s.exec(guide) ?? [];
  expect(program).toContain("assert");
  const { service, clientCodec } = (await shopBuild(2)) as Untyped;
  const scope = { assert, testService, testSession, clientCodec, shop: () => service(shopHandlers(2)) };
  await new Function(...Object.keys(scope), `return (async () => {${program}})()`)(...Object.values(scope));
});

test.each([undefined, "manual"] as const)(
  "callers and workers use their own release (upgrade: %s)",
  async (upgrade) => {
    const { machine, current, old } = await started({}, upgrade);
    await old.submit({ type: "Place", order });
    await current.submit({ type: "Place", order: { id: 2, buyer: order.buyer, cents: 50 } });
    const first = await current.takeJob("Charge");
    const second = await old.takeJob("Charge");
    expect([first.piece, second.piece]).toEqual([
      { type: "Charge", cents: 1999 },
      { type: "Charge", euros: 0.5 },
    ]);
    await first.done({ cents: 100 });
    await second.done({ type: "ChargeResult", euros: 2 });
    expect(await old.query({ type: "Total", id: 1 })).toMatchObject({ euros: 3 });
    await machine.operator.put("totals", { id: 1, euros: 4 }, { version: 1 });
    await machine.operator.put("totals", { id: 2, cents: 5 });
    expect(machine.tables.totals.range({ from: [1] })).toMatchObject([{ cents: 400 }, { cents: 5 }]);
  },
);

test("without down an old caller is outdated, and an old worker leaves the job to a new one", async () => {
  const { current, old } = await started({ toCents: { up: toCents.up, down: null } });
  await old.submit({ type: "Place", order });
  await expect(old.submit({ type: "Tip", id: 1, euros: 1 })).rejects.toMatchObject({ cause: "Outdated" });
  await expect(old.query({ type: "List" })).rejects.toMatchObject({ cause: "Outdated" });
  expect(await old.takeJob("Charge")).toBeUndefined();
  expect(await current.takeJob("Charge")).toMatchObject({ attempt: 1, piece: { cents: 1999 } });
});

test("an answer or a result that the active release cannot hold needs the upgrade", async () => {
  const wholeEuros = { toCents: { ...toCents, down: (cents: number) => Math.round(cents / 100) } };
  const { machine, current, old } = await started(wholeEuros, "manual", 2);
  await expect(current.submit({ type: "Tip", id: 1, cents: 100 })).rejects.toMatchObject({ cause: "Ahead" });
  await old.submit({ type: "Place", order: { ...order, euros: 3 } });
  const attempt = await current.takeJob("Charge");
  await expect(attempt.done({ cents: 5 })).rejects.toThrow("does not fit the active version");
  await machine.upgrade();
  expect(await attempt.done({ cents: 5 })).toBe(true);
});

test("a row that up refuses or rounds is named", async () => {
  await expect(started({}, undefined, -1)).rejects.toThrow("the row [ 1 ] of orders cannot be converted");
  await expect(started({}, undefined, 0.125)).rejects.toThrow(/the row \[ 1 \].*rounds it/);
  await expect((await started({}, "manual", 0.125)).machine.upgrade()).rejects.toThrow("rounds it");
});

test("rows have the types of their release", async () => {
  const withPets = (release: number, values: string) =>
    shopSchema(release).replace(
      "tables:",
      `  Mood: { enum: [${values}] }\ntables:\n  pets: { fields: { id: id, mood: Mood } }`,
    );
  const project = await Project.released(withPets(1, "Calm, Hungry"));
  project.rewrite(withPets(2, "Calm: { replaces: Hungry }"));
  await project.generate();
  const program = `import { testService, testSession } from "hawser/testing";
import { clientCodec } from "./generated-1/codec.ts";
import type { Service } from "./generated-1/server.ts";
declare const shop: () => Service;
const machine = await testService(shop, { version: 1, rows: { totals: [{ id: 1, euros: 2 }], pets: [{ id: 1, mood: "Hungry" }] } });
(await (await machine.session()).query({ type: "Total", id: 1 })).cents satisfies number;
(await (await testSession(machine, { codec: clientCodec(1) })).query({ type: "Total", id: 1 })).euros;
await testService(shop, { version: 1, rows: { pets: [{ id: 1 }] } });
// @ts-expect-error
await testService(shop, { version: 1, rows: { totals: [{ id: 1, euros: "2" }] } });
// @ts-expect-error
await testService(shop, { version: 2, rows: { totals: [{ id: 1, euros: 2 }] } });`;
  project.write(program, "program.ts");
  project.write(
    JSON.stringify({ extends: "../../tsconfig.json", include: ["program.ts"], exclude: [] }),
    "tsconfig.json",
  );
  expect(spawnSync("npx", ["tsc", "-p", project.folder], { encoding: "utf8" })).toMatchObject({
    stdout: "",
    status: 0,
  });
});

test("the twin finds a variable of a conversion, although a large state keeps it from restarting", async () => {
  const { service, clientCodec } = (await shopBuild(2)) as Untyped;
  function make(): Untyped {
    let count = 0;
    return service(shopHandlers(2, { toCents: { ...toCents, up: (euros: number) => euros * 100 + count++ } }));
  }
  const totals = Array.from({ length: 5_000 }, (_, at) => ({ id: at + 1, cents: 1 }));
  const old: Untyped = await testSession(await testService(make, { rows: { totals } }), { codec: clientCodec(1) });
  await old.submit({ type: "Place", order: { ...order, euros: 1 } });
  await expect(old.submit({ type: "Place", order: { ...order, id: 2, euros: 1 } })).rejects.toThrow("restarted member");
});
