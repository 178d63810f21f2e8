import { httpApi } from "hawser/http";
import { createServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import { useLimits } from "../support/use-limits.ts";
import { edited, first, newStore, postJson, release, second, third } from "./billing.ts";

// Tests that work, timers and idempotency keys outlive releases, and what callers over HTTP meet meanwhile.

const refused = (text: string) => ({ code: "ERR_STATE_MACHINE_VERSION", message: expect.stringContaining(text) });
const rolling = () => release(second, { oldestVersion: 1 });

// The releases of this service have `versionChanged`.
beforeEach(serveOlderVersions);

describe("waiting work", () => {
  test("of version 1 is done by a release that has retired that version", async () => {
    const start = newStore();
    const old = await start(release(first));
    await old.submit({ type: "Order", n: 7 });
    await old.stop();
    await (await start(release(second))).stop();
    const latest = await start(release(third));
    expect(await latest.work("Charge")).toMatchObject({ n: 7 });
    expect(await latest.counts()).toMatchObject({ invoices: 1 });
  });

  test("of version 2 is done by the old release after the rollback", async () => {
    const start = newStore();
    const running = await start(rolling());
    await running.submit({ type: "Order", n: 7 });
    await running.server.upgrade({ version: 1 });
    await running.stop();
    const old = await start(release(first));
    expect(await old.work("Charge")).toMatchObject({ n: 7 });
    expect(await old.counts()).toMatchObject({ invoices: 1 });
  });

  test("of a new kind refuses the rollback until it has ended, or the handler cancels it", async () => {
    let cancelled = 0;
    const running = await newStore()(release(second, { oldestVersion: 1 }, (_, { work }) => work.cancel(cancelled)));
    for (const n of [1, 2]) await running.submit({ type: "Cancel", n });
    const back = () => running.server.upgrade({ version: 1, acceptLoss: true });
    await expect(back()).rejects.toMatchObject(refused("1 of the type Refund does not fit version 1"));
    await running.work("Refund");
    await expect(back()).rejects.toMatchObject(refused("2 of the type Refund"));
    cancelled = [...(running.server.inspect()?.jobs() ?? [])][0]?.workId ?? 0;
    await back();
    expect(running.server.serviceStatus().work).toEqual([]);
  });
});

test.each([
  ["renamed a kind of work", /Charge/g, "Collect", "1 of the type Charge is called Collect in this code"],
  ["changed a kind of work", /Charges., fields: { n: N/, "Charges., fields: { n: N, m: N", "cannot be read"],
  ["renamed a timer", /remind: { key/, "renew: { key", 'the timer ["remind",8] is of a type that this code lacks'],
])("code that has %s does not start while some wait, with or without a new version", async (_, from, to, problem) => {
  const start = newStore();
  const old = await start(release(first));
  await old.submit({ type: "Order", n: 7 });
  await old.submit({ type: "Remind", n: 8 });
  await old.stop();
  const built = await edited(from, to);
  await expect(start(release(built))).rejects.toMatchObject(refused(problem));
  await expect(start(release(built, { version: 2 }, () => {}))).rejects.toMatchObject(refused(problem));
  const again = await start(release(first));
  expect(again.server.serviceStatus()).toMatchObject({ timers: 1, work: [{ waiting: 1 }] });
});

describe("an idempotency key", () => {
  const bill = { invoice: { id: 1, state: "Open" } };

  test("gives its first answer after the rollback, also for a command that the newer version has changed", async () => {
    const start = newStore();
    const running = await start(rolling());
    const ordered = await running.post("/commands/Order", { n: 1 }, "order");
    const billed = await running.post("/commands/Bill", bill, "bill");
    await running.server.upgrade({ version: 1 });
    expect(await running.post("/commands/Bill", bill, "bill")).toMatchObject({ status: 200, body: billed.body });
    expect((await running.post("/commands/Bill", { invoice: { id: 2, state: "Open" } }, "bill")).status).toBe(422);
    await running.stop();
    for (const _ of ["from the snapshot of the way back", "from its own"]) {
      const old = await start(release(first));
      expect(await old.post("/commands/Order", { n: 1 }, "order")).toMatchObject({ status: 200, body: ordered.body });
      expect(await old.post("/commands/Bill", bill, "bill")).toMatchObject({ status: 200, body: billed.body });
      expect((await old.post("/commands/Order", { n: 2 }, "order")).status).toBe(422);
      expect((await old.post("/commands/Order", { n: 1 }, "bill")).status).toBe(422);
      expect(old.server.serviceStatus().work).toMatchObject([{ waiting: 1 }]);
      await old.stop();
    }
  });

  test("gives its first answer to a client of another version", async () => {
    const running = await newStore()(rolling());
    await using old = await running.clientOf(1);
    await using fresh = await running.clientOf(2);
    const bill = { invoice: { id: 1, state: "Open", days: 5 } };
    for (const [idempotencyKey, one, other] of [
      ["a", old, fresh],
      ["b", fresh, old],
    ] as const) {
      const answer = await one.submit({ type: "Bill", ...bill }, { idempotencyKey });
      expect(await other.submit({ type: "Bill", ...bill }, { idempotencyKey })).toEqual(answer);
      const changed = other.submit({ type: "Bill", invoice: { ...bill.invoice, id: 2 } }, { idempotencyKey });
      await expect(changed).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED" });
    }
  });

  test("with an answer that the older version lacks refuses the rollback, unless the loss is accepted", async () => {
    const running = await newStore()(rolling());
    await running.post("/commands/Cancel", { n: 1 }, "cancel");
    await running.work("Refund");
    await expect(running.server.upgrade({ version: 1 })).rejects.toMatchObject(refused("idempotency key 'cancel'"));
    await running.server.upgrade({ version: 1, acceptLoss: true });
    await running.server.upgrade();
    expect((await running.post("/commands/Cancel", { n: 1 }, "cancel")).body).toMatchObject({ outcome: "applied" });
    expect(running.server.serviceStatus().work).toEqual([]);
  });

  test.each([
    [3_600_000, false],
    [1, true],
  ])("that is kept for %i ms lets code without its version start: %s", async (idempotencyKeptMs, starts) => {
    const start = newStore();
    const old = await start(release(first), { idempotencyKeptMs });
    await old.post("/commands/Bill", bill, "bill");
    await old.stop();
    await (await start(release(second))).stop();
    if (starts) await start(release(third));
    else await expect(start(release(third))).rejects.toMatchObject(refused("keep that version until 2"));
  });
});

describe("over HTTP", () => {
  test("a member that starts lets a command wait until it knows the active version", async () => {
    const start = newStore();
    const old = await start(release(first));
    await old.submit({ type: "Order", n: 1 });
    await old.stop();
    const { stateMachine } = rolling();
    const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory: start.directory }) };
    const server = createServer({ ...place, stateMachine, onReport() {} });
    const http = httpApi({ server, api: second.api });
    onTestFinished(() => http.stop().then(() => server.stop()));
    const url = await http.listen({ address: "http://127.0.0.1:0" });
    const { restore } = stateMachine;
    let answers: Promise<{ status: number }[]> | undefined;
    stateMachine.restore = async (...call) => {
      answers = Promise.all([postJson(`${url}/commands/Order`, { n: 2 }), postJson(`${url}/queries/Count`)]);
      // This later request is answered without the cluster, so the others have arrived by then.
      await fetch(`${url}/openapi.json`);
      return restore.apply(stateMachine, call);
    };
    await server.start();
    expect(await answers).toMatchObject([{ status: 200 }, { status: 200 }]);
  });

  test.each([
    ["has begun", 2, 1, { type: "Cancel", n: 1 }],
    ["was taken back", 1, 2, { type: "Order", n: 1 }],
  ])("a member that has not heard yet that version 2 %s passes a command on", async (_, inForce, believed, command) => {
    const running = await newStore()(rolling());
    await running.server.upgrade({ version: inForce });
    const status = running.server.status.bind(running.server);
    running.server.status = () => ({ ...status(), version: believed });
    await running.submit(command);
    expect(running.server.serviceStatus().work).toMatchObject([{ waiting: 1 }]);
  });

  test("a command of a version that waits names the way to begin it", async () => {
    const running = await newStore()(rolling());
    await running.server.upgrade({ version: 1 });
    const detail = expect.stringContaining("until the operator runs hawser upgrade");
    expect(await running.post("/commands/Cancel", { n: 1 })).toMatchObject({ status: 400, body: { detail } });
  });
});

describe("a full queue", () => {
  test("drains although each job adds the next step, and commands compete for its places", async () => {
    useLimits({ workPendingMax: 20 });
    const running = await newStore()(release(first));
    await using client = await running.clientOf(1);
    for (let n = 1; n <= 20; n++) await client.submit({ type: "Order", n: 3_000 + n });
    await expect(client.submit({ type: "Order", n: 21 })).rejects.toThrow("too much work is waiting");
    let accepted = 0;
    const order = (n: number) =>
      running.submit({ type: "Order", n }).then(
        () => accepted++,
        () => {},
      );
    for (let round = 0; round < 6; round++) {
      const jobs = Array.from({ length: 10 }, () => running.work("Charge"));
      await Promise.all([...jobs, ...jobs.map((_, at) => order(100 + 10 * round + at))]);
    }
    expect(accepted).toBe(0);
    while ((await running.work("Charge"))["n"] !== undefined);
    expect(await running.counts()).toMatchObject({ invoices: 20 });
    expect(running.server.serviceStatus()).toMatchObject({ work: [], workFailed: 0 });
  });

  test("of rows does not make a worker repeat its work", async () => {
    useLimits({ tablesBytesMax: 1 });
    const running = await newStore()(release(first));
    await running.submit({ type: "Order", n: 1 });
    await running.work("Charge");
    await expect(running.submit({ type: "Bill", invoice: { id: 2, state: "Open" } })).rejects.toThrow(
      "tables are full",
    );
    expect(await running.counts()).toMatchObject({ invoices: 1 });
  });
});
