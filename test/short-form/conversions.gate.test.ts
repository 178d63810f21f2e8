import { expect, test } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import type { Untyped } from "../support/short-project.ts";
import { Shop, shopBuild, shopHandlers, toCents } from "./shop.ts";

const ann = { name: "Ann van Lee" };
const outdated = { cause: "Outdated", outcome: "not-applied" };
const ahead = { cause: "Ahead", outcome: "not-applied" };

test("callers of three releases read and write the same values, and a total stays right", async () => {
  const shop = await Shop.open();
  await shop.run(3);
  const [first, second, third] = await Promise.all([1, 2, 3].map((release) => shop.client(release)));
  await first.place({ order: { id: 2, buyer: { name: "Bo" }, euros: 9 } });
  expect(await shop.http("/commands/Tip", { id: 2, euros: 0.5 })).toEqual([200, { type: "TipResult", euros: 9.5 }]);
  expect(await second.tip({ id: 1, cents: 1 })).toStrictEqual({ type: "TipResult", cents: 2000 });

  expect((await third.list()).orders).toStrictEqual([
    { id: 2, buyer: { first: "Bo", last: "" }, cents: 950 },
    { id: 1, buyer: { first: "Ann", last: "van Lee" }, cents: 2000 },
  ]);
  expect((await first.list()).orders[1]).toEqual({ id: 1, buyer: ann, euros: 20 });
  expect((await shop.http("/queries/v2/List"))[1].orders[1]).toEqual({ id: 1, buyer: ann, cents: 2000 });
  expect((await third.total({ id: 0 })).cents).toBe(2950);
  expect(await shop.http("/commands/v2/Tip", { id: 1 })).toMatchObject([400, { field: "cents" }]);
  expect(await shop.http("/commands/v1/Tip", { id: 1 })).toMatchObject([400, { field: "euros" }]);
});

test.each([
  [1, undefined, { euros: 19.99 }],
  [2, undefined, { cents: 1999 }],
  [2, "manual", { cents: 1999 }],
] as const)(
  "a worker of release %i gets a waiting job in its own shape (upgrade: %s)",
  async (release, upgrade, amount) => {
    const shop = await Shop.open();
    await shop.run(2, {}, upgrade);
    const jobs: unknown[] = [];
    await shop.client(release, { jobs: { Charge: (job: Untyped) => jobs.push(job) && amount } });
    await expect.poll(async () => (await shop.http("/queries/v2/Total", { id: 1 }))[1].cents).toBe(1999);
    expect(jobs).toEqual([{ type: "Charge", ...amount }]);
  },
);

test("a result that up refuses is stored, and its job does not run again", async () => {
  const shop = await Shop.open();
  await shop.run(2);
  let runs = 0;
  await shop.client(1, { jobs: { Charge: () => ({ euros: -++runs }) } });
  await expect.poll(() => shop.reports.some((report) => JSON.stringify(report).includes("workDone"))).toBe(true);
  await shop.run(2, { toCents: { ...toCents, up: (euros: number) => Math.abs(toCents.up(euros)) } });
  await expect
    .poll(async () => (await shop.http("/queries/v2/Total", { id: 1 }))[1].cents, { timeout: 20_000 })
    .toBe(100);
  expect(runs).toBe(1);
});

test("a value that cannot cross fails its call, and changes nothing", async () => {
  const shop = await Shop.open();
  await shop.run(2, { toCents: { up: toCents.up, down: null } });
  const old = await shop.client(1);
  await expect(old.place({ order: { id: 2, buyer: ann, euros: -1 } })).rejects.toMatchObject(outdated);
  await expect(old.tip({ id: 1, euros: 1 })).rejects.toMatchObject(outdated);
  await expect(old.list()).rejects.toThrow("conversions.toCents has no down");
  expect(await shop.http("/queries/List")).toMatchObject([410, { code: "ERR_VERSION_TOO_OLD" }]);
  expect((await shop.http("/queries/v2/Total", { id: 0 }))[1].cents).toBe(1999);
});

test("an idempotency key answers only the release of its first call, and no retry runs again", async () => {
  const shop = await Shop.open();
  const tipOld = async () => (await shop.client(1)).tip({ id: 1, euros: 1 }, { idempotencyKey: "old" });
  await tipOld();
  serveOlderVersions();
  await shop.run(2, { toCents: { ...toCents, rounds: true } }, "manual");
  await shop.server.upgrade();
  const client = await shop.client(2);
  const tip = async (idempotencyKey: string) => (await client.tip({ id: 1, cents: 100 }, { idempotencyKey })).cents;
  await expect(tip("old")).rejects.toMatchObject({ outcome: "applied" });
  expect([(await tipOld()).euros, await tip("new"), await tip("new")]).toEqual([20.99, 2199, 2199]);
  await shop.server.upgrade({ version: 1 });
  await shop.run(1);
  await expect(tip("new")).rejects.toMatchObject({ outcome: "applied" });
  expect((await tipOld()).euros).toBe(20.99);
  expect((await shop.http("/queries/Total", { id: 0 }))[1].euros).toBe(21.99);
});

test("a client that is ahead gets an error until its release is deployed, which upgrades at once", async () => {
  const shop = await Shop.open();
  const client = await shop.client(2);
  await expect(client.list()).rejects.toMatchObject(ahead);
  await expect(client.place({ order: { id: 2, buyer: ann, cents: 5 } })).rejects.toMatchObject(ahead);

  await shop.run(2, { toCents: { up: toCents.up, down: null } }, "manual");
  await client.place({ order: { id: 2, buyer: ann, cents: 5 } });
  expect((await shop.http("/commands/v1/Place", { order: { id: 3, buyer: ann, euros: 0.06 } }))[0]).toBe(200);
  expect((await client.list()).orders.map(({ cents }: Untyped) => cents)).toEqual([5, 6, 1999]);
  expect((await client.tip({ id: 1, cents: 1 })).cents).toBe(2000);
});

test("a rollback names the row that would not come back the same, until the loss is accepted", async () => {
  const shop = await Shop.open();
  await shop.run(2);
  serveOlderVersions();
  await shop.run(3, {}, "manual");
  await shop.server.upgrade();
  await (await shop.client(3)).place({ order: { id: 2, buyer: { first: "Mary Ann", last: "Poe" }, cents: 5 } });
  expect((await shop.http("/queries/List"))[1].orders[0].buyer).toEqual({ name: "Mary Ann Poe" });
  await expect(shop.server.upgrade({ version: 2 })).rejects.toThrow(
    /the row \[ 2 \] of orders would have buyer: .*Ann Poe.* in place of .*Mary Ann/,
  );
  await shop.server.upgrade({ version: 2, acceptLoss: true });
  await expect.poll(() => shop.server.status().isRewriting).toBeFalsy();
  await shop.run(2);
  expect((await shop.http("/queries/List"))[1].orders[0].buyer).toEqual({ name: "Mary Ann Poe" });
});

test("the upgrade names the rows and jobs that up rounds", async () => {
  const shop = await Shop.open(0.125);
  const { message } = await shop.run(2).catch((error) => error);
  expect(message).toMatch(/the row \[ 1 \] of orders .*toCents rounds it .*0.125.*0.13/);
  expect(message).toMatch(/job \d+ of the type Charge would lose a value/);
  await shop.run(2, { toCents: { ...toCents, rounds: true } });
  expect((await shop.http("/queries/v2/Total", { id: 0 }))[1].cents).toBe(13);
});

test.each([
  ["would be invalid in release 2 after conversions.toCents", (euros: number) => euros],
  ["throws \\(.*no rate", () => expect.unreachable("no rate")],
  ["calls Math.random", () => Math.round(Math.random())],
])("a start is refused if up %s, and the former code still starts", async (reason, up) => {
  const shop = await Shop.open();
  await expect(shop.run(2, { toCents: { up, down: null } })).rejects.toThrow(
    new RegExp(`the row .* from release 1: .*${reason}`),
  );
  await shop.run(1);
  expect((await shop.http("/queries/Total", { id: 0 }))[1].euros).toBe(19.99);
});

test("up may read the clock if its result does not depend on it", async () => {
  const shop = await Shop.open();
  await shop.run(2, { toCents: { ...toCents, up: (euros: number) => toCents.up(euros) + 0 * Date.now() } });
  await (await shop.client(1)).tip({ id: 1, euros: 1 });
  expect((await shop.http("/queries/v2/Total", { id: 0 }))[1].cents).toBe(2099);
});

test("service() checks the functions", async () => {
  const { service } = await shopBuild(2);
  expect(() => service(shopHandlers(2, { toCents: toCents.up }))).toThrow("conversions.toCents.up is missing");
  expect(() => service(shopHandlers(2, { toCents: { ...toCents, down: 1 } }))).toThrow("must be a function");
  for (const pair of [{ up: toCents.up }, { up: toCents.up, down: undefined }])
    expect(() => service(shopHandlers(2, { toCents: pair }))).toThrow(/toCents.down is missing.*write down: null/);
  expect(() => service(shopHandlers(3))).toThrow("conversions.splitName is not in the generated code");
});

test("a watch over HTTP whose first answer cannot cross gets the status of its query", async () => {
  const shop = await Shop.open();
  await shop.run(2, { toCents: { up: toCents.up, down: null } });
  const response = await fetch(`${shop.url}/watch/v1/List`);
  expect([response.status, await response.json()]).toMatchObject([410, { code: "ERR_VERSION_TOO_OLD" }]);
  const headers = { accept: "text/event-stream", "sec-fetch-dest": "empty", "cache-control": "no-cache" };
  expect(await (await fetch(`${shop.url}/watch/v1/List`, { headers })).text()).toContain("event: problem");
});

test("a retry that the server cannot compare with its key's command says that the client is ahead", async () => {
  const shop = await Shop.open();
  const key = { idempotencyKey: "tip" };
  const old = await shop.client(1);
  await old.tip({ id: 1, euros: 1 }, key);
  await expect(old.tip({ id: 1, euros: 2 }, key)).rejects.not.toMatchObject(ahead);
  const retry = (await shop.client(2)).tip({ id: 1, cents: 100 }, key);
  await expect(retry).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED", cause: "Ahead" });
});

test("the upgrade ignores the noise of floats, and names a wrong down even if up may round", async () => {
  const shop = await Shop.open(19.99 * 5);
  const wrong = { ...toCents, down: (cents: number) => cents, rounds: true };
  await expect(shop.run(2, { toCents: wrong })).rejects.toThrow("conversions.toCents.down does not undo its up");
  await shop.run(2);
  expect((await shop.http("/queries/v2/Total", { id: 0 }))[1].cents).toBe(9995);
});

test("a job waits for the upgrade if its only worker is ahead of the server", async () => {
  const shop = await Shop.open();
  const attempts: number[] = [];
  const Charge = ({ cents }: Untyped, { attempt }: Untyped) => attempts.push(attempt) && { cents };
  await shop.client(2, { jobs: { Charge } });
  await expect.poll(() => JSON.stringify(shop.reports)).toContain("workUnreadable");
  await shop.run(2);
  await expect.poll(() => attempts).toEqual([1]);
});
