import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { replayService, testService } from "hawser/testing";
import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { clientCodec } from "../../examples/export/generated/codec.ts";
import type { Export, Order } from "../../examples/export/generated/messages.ts";
import { KEPT_MS, orders } from "../../examples/export/orders.ts";
import { build, clubOf, count, mail, type Own, runner, START, schemaOf } from "../support/club.ts";

const codec = clientCodec(2);
const order = (id: number, isShipped = false, changedAt = START): Order => ({
  id,
  item: "pears",
  isShipped,
  changedAt,
});
const limits = { rowsRewrittenPerEntryMax: 2 };

describe("the service of the guide to exports", () => {
  test("begins with the rows of version 1, and has migrated all of them", async () => {
    const rows = { orders: [1, 2, 3, 4, 5].map((id) => order(id, id > 3)) };
    const { tables, jobs } = await testService(orders, { codec, version: 1, rows, limits });
    expectTypeOf(tables.orders.get(1)).toEqualTypeOf<Order | undefined>();
    expectTypeOf(jobs()[0]?.piece).toEqualTypeOf<Export | undefined>();
    expect(jobs().map(({ piece }) => piece?.changes[0]?.order)).toEqual(rows.orders);
    expect([tables.orders.size, tables.orders.has(5), tables.orders.get(6)]).toEqual([5, true, undefined]);
    expect(tables.orders.byAge.count({ prefix: [true] })).toBe(2);
    expect(tables.orders.range({ before: [5], reverse: true, limit: 2 })).toEqual([order(4, true), order(3)]);
    // @ts-expect-error A part of the key is missing.
    expect(() => tables.orders.get()).toThrow("the key of orders is [id], but the number of parts is 0");
    // @ts-expect-error A bound is misspelt.
    expect(() => tables.orders.range({ prefx: [1] })).toThrow('there is no option "prefx"');
  });

  test("exports what an operator changes, but not what it cleans up", async () => {
    const machine = await testService(orders, { codec });
    const { operator, tables } = machine;
    const old = order(1, true, START - KEPT_MS);
    for (const row of [old, order(2, true), order(3, false, 0), order(4)]) await operator.put("orders", row);
    expect([await operator.put("orders", old), await operator.delete("orders", 4)]).toEqual([false, true]);
    await expect(operator.put("orders", { ...old, item: "\0" })).rejects.toThrow("cannot store");
    await machine.advance(10_000);
    expect(tables.orders.range().map(({ id }) => id)).toEqual([2, 3]);
    expect(machine.jobs().map(({ piece }) => piece?.changes[0]?.id)).toEqual([1, 2, 3, 4, 4]);
  });
});

const built = await build(schemaOf(2));
async function club(own: Own, options: { readonly expectedErrors?: RegExp } = {}, hasBatches = false) {
  const make = () => clubOf(built, own, { oldestVersion: 1, hasBatches });
  const machine = await testService(make, { codec: built.clientCodec(1), version: 1, limits, ...options });
  const session = await machine.session();
  return { machine, session, run: runner((command) => session.submit(command)) };
}

test("an index may have the name count, as in a query", async () => {
  const renamed = await build(schemaOf(1).replace("byMail:", "count:"));
  const row = count(1, { mail: "a" });
  const { tables } = await testService(() => clubOf(renamed), { rows: { counts: [row] } });
  const index = tables.counts.count as unknown as typeof tables.counts.byMail;
  expect([index.range(), index.get("a"), index.count()]).toEqual([[row], row, 1]);
});

describe("a handler that throws", () => {
  const fail = () => JSON.parse("{");
  const own: Own = { timers: { tick: fail }, work: { Mail: { done: fail } } };

  test.each([undefined, /another/])("fails the test, also if it expects %s", async (expectedErrors) => {
    const { machine, run } = await club(own, expectedErrors && { expectedErrors });
    await run(({ timers }) => timers.tick.set(1, START + 5));
    await expect(machine.advance(5)).rejects.toThrow(/JSON.* of the timer \["tick",1\]\. .* expectedErrors/);
    await expect(machine.advance(1)).rejects.toMatchObject({ code: "ERR_STATE_MACHINE_FAULT" });
  });

  test("is kept if the test expects it, until the operator deals with it", async () => {
    const { machine, session, run } = await club(own, { expectedErrors: /JSON/g });
    await run(({ timers, work }) => [timers.tick.repeat(1, { everyMs: 5 }), work.add(mail(1))]);
    await (await session.takeWork("Mail"))?.done({ type: "Sent" });
    await machine.advance(5);
    const failures = () => [...machine.jobs({ onlyFailed: true }), ...machine.timers({ onlyFailed: true })];
    for (const failure of failures()) expect(await machine.operator.retry(failure)).toBe(true);
    await machine.advance(1);
    expect(failures()).toMatchObject([
      { piece: mail(1), throws: 2 },
      { kind: "tick", key: 1, throws: 2 },
    ]);
    for (const failure of failures()) await machine.operator.drop(failure);
    expect([machine.jobs(), machine.timers()]).toMatchObject([[], [{ state: "waiting" }]]);
    for (const timer of machine.timers()) await machine.operator.cancel(timer);
    expect(machine.timers()).toEqual([]);
  });
});

test("upgrade rejects if a migration in batches stalls, and goes on when the row is fixed", async () => {
  const own: Own = {
    timers: { tick: (_, { tables }) => tables.counts.put(count(1, { mail: "m" })) },
    migrations: {
      2: {
        up: { users: (row, { tables }) => tables.people.put(row["mail"] === "e" && tables.counts.size > 0 ? {} : row) },
      },
    },
  };
  const { machine, run } = await club(own, {}, true);
  for (const [id, mail] of [..."abcde"].entries()) await machine.operator.put("users", { id, mail });
  await run(({ timers }) => timers.tick.set(1, START + 1));
  await expect(machine.upgrade()).rejects.toThrow("is not complete: migrations.2.up.users fails at the row [ 4 ]");
  await expect(machine.upgrade()).rejects.toThrow("is not complete");
  await machine.operator.put("users", { id: 4, mail: "x" });
  for (const timer of machine.timers({ onlyFailed: true })) await machine.operator.retry(timer);
  await machine.upgrade();
  expect([machine.tables.people.size, machine.tables.users.size, machine.timers()]).toEqual([5, 0, []]);
  expect(machine.tables.counts.byMail.get("m")).toMatchObject({ id: 1 });
});

test("replayService has the rows of a backup, after its migration", async () => {
  const stateMachine = clubOf(built, {}, { version: 1, schemaVersionOf: () => 1 });
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine,
    onReport() {},
  });
  onTestFinished(() => server.stop());
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  onTestFinished(() => client.close());
  const run = runner((command) => client.submit(command));
  await run(({ tables }) => [..."edcba"].map((mail, id) => tables.users.put({ id, mail })));
  const own: Own = { migrations: { 2: { up: { users: (row, { tables }) => tables.people.put(row) } } } };
  const { tables } = await replayService(() => clubOf(built, own), { backup: server.backup(), limits });
  expect([tables.people.range().map(({ id }) => id), tables.users.size]).toEqual([[4, 3, 2, 1, 0], 0]);
});
