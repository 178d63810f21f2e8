/** `npm test` runs the service without sockets and disks, and with a clock that the test moves. */
// The generated code must load before libraries that store `Date` or a random function.
import "./generated/server.ts";
import assert from "node:assert/strict";
import { test } from "node:test";
import { testApp, testService } from "hawser/testing";
import { app } from "./app.ts";
import { warehouse } from "./warehouse.ts";

const admin = { user: "ann", claims: { role: "Admin" } } as const;

test("what is added is in stock", async () => {
  const machine = await testService(warehouse);
  const client = await machine.session(admin);

  assert.deepEqual(await client.submit({ type: "Add", item: "apples", count: 5 }), { type: "Done", count: 5 });
  assert.deepEqual(await client.submit({ type: "Add", item: "apples", count: 2 }), { type: "Done", count: 7 });
  assert.deepEqual(await client.query({ type: "Read", item: "apples" }), { type: "Stock", count: 7 });
  assert.deepEqual(await client.query({ type: "Read", item: "pears" }), { type: "Stock", count: 0 });
});

test("a customer reserves items but adds none, and a caller without claims can do nothing", async () => {
  const machine = await testService(warehouse);
  const ann = await machine.session(admin);
  const bob = await machine.session({ user: "bob", claims: { role: "Customer" } });
  const eve = await machine.session({ user: "eve" });
  const anonymous = await machine.session();
  await ann.submit({ type: "Add", item: "apples", count: 5 });

  assert.equal((await bob.submit({ type: "Reserve", item: "apples", count: 3 })).type, "Reserved");
  await assert.rejects(bob.submit({ type: "Add", item: "apples", count: 3 }), { code: "ERR_FORBIDDEN" });
  await assert.rejects(eve.query({ type: "Read", item: "apples" }), { code: "ERR_FORBIDDEN" });
  await assert.rejects(anonymous.query({ type: "Read", item: "apples" }), { code: "ERR_FORBIDDEN" });
  assert.deepEqual(await bob.query({ type: "Read", item: "apples" }), { type: "Stock", count: 2 });
});

test("reserved items come back after a minute", async () => {
  const machine = await testService(warehouse);
  const client = await machine.session(admin);
  await client.submit({ type: "Add", item: "apples", count: 5 });
  const apples = await client.watch({ type: "Read", item: "apples" });

  assert.equal((await client.submit({ type: "Reserve", item: "apples", count: 3 })).type, "Reserved");
  assert.deepEqual(await client.submit({ type: "Reserve", item: "apples", count: 3 }), { type: "TooFew", count: 2 });
  await machine.advance(59_999);
  assert.equal(apples.latest.count, 2);
  await machine.advance(1);
  assert.equal(apples.latest.count, 5);
});

test("the worker fetches an order, and the route shows it", async () => {
  const machine = await testService(warehouse);
  const { fetch, runJobs } = await testApp(machine, app);
  const client = await machine.session(admin);
  await client.submit({ type: "Order", item: "apples", count: 5 });

  assert.deepEqual(await (await fetch("/apples")).json(), { inStock: false });
  await runJobs();
  assert.deepEqual(await (await fetch("/apples")).json(), { inStock: true });
});

test("ordered items arrive, also if the first worker hangs", async () => {
  const machine = await testService(warehouse);
  const client = await machine.session(admin);
  await client.submit({ type: "Order", item: "apples", count: 5 });

  await client.takeJob("Fetch");
  await machine.advance(60_000);
  await (await client.takeJob("Fetch"))?.done({ count: 5 });
  assert.deepEqual(await client.query({ type: "Read", item: "apples" }), { type: "Stock", count: 5 });
});

test("an order that has failed ten times waits for an operator", async () => {
  const machine = await testService(warehouse);
  const client = await machine.session(admin);
  await client.submit({ type: "Order", item: "apples", count: 5 });
  for (let attempt = 1; attempt <= 10; attempt++) {
    await (await client.takeJob("Fetch"))?.fail("the supplier is closed");
    await machine.advance(3_600_000);
  }

  const [job] = machine.jobs({ onlyFailed: true });
  assert.equal(job?.problem, "the supplier is closed");
  await machine.operator.retry(job);
  await (await client.takeJob("Fetch"))?.done({ count: 5 });
  assert.deepEqual(machine.tables.shelves.get("apples"), { item: "apples", count: 5 });
});
