import { createServer, type StateMachine, verifyBackup } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { replay, testMachine } from "hawser/testing";
import { describe, expect, onTestFinished, test } from "vitest";
import { MIGRATOR } from "../../runtime/protocol/replicated/migrator.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { useLimits } from "../support/use-limits.ts";
import { copyRows, edited, first, type Migration, newStore, type Release, release, second, third } from "./billing.ts";

// Tests that a change of version loses no row.

const refused = (text: string) => ({ code: "ERR_STATE_MACHINE_VERSION", message: expect.stringContaining(text) });
/** Code whose upgrade the test begins itself. */
function rolling(migration?: Migration): Release {
  serveOlderVersions();
  return release(second, { oldestVersion: 1 }, migration);
}

/** A stopped store of release 1 with a subscription for each address. */
async function storeWith(...mails: string[]) {
  const start = newStore();
  const old = await start(release(first));
  for (const [id, mail] of mails.entries()) await old.submit({ type: "Subscribe", sub: { id, mail } });
  await old.stop();
  return start;
}

/** The release as a hawser without trials runs it. */
function untried(given: Release): Release {
  Reflect.deleteProperty(given.stateMachine, MIGRATOR);
  return given;
}

const throwsAtBob: Migration = (_, { tables }) => {
  for (const row of tables.subs.range()) {
    if (row["mail"] === "bob") throw new Error("no plan");
    tables.plans.put(row);
  }
};

describe.each<[string, Migration, string, string[]?]>([
  ["throws", throwsAtBob, "versionChanged throws: Error: no plan"],
  [
    "writes a row that does not fit",
    (_, { tables }) => tables.subs.range().map((row) => tables.plans.put({ ...row, id: -1 })),
    "versionChanged throws: WireError: RowOfPlans.row.id",
  ],
  ["returns a promise", (async () => {}) as unknown as Migration, "versionChanged throws: TypeError"],
  ["is missing", () => {}, "the row [ 0 ] of subs would be deleted, although versionChanged has not read it"],
  [
    "copies only a page",
    (_, { tables }) => tables.subs.range({ limit: 2 }).map((row) => tables.plans.put(row)),
    "the row [ 2 ] of subs would be deleted",
  ],
  [
    "leaves a row out",
    (_, { tables }) => {
      for (const row of tables.subs.range()) if (row["mail"] !== "bob") tables.plans.put(row);
    },
    "versionChanged writes only 2 rows for the 3 of subs, which would be deleted",
  ],
  [
    "fills the new table, and forgets the old one",
    (_, { tables }) => tables.plans.put({ id: 0, mail: "house" }),
    "the row [ 0 ] of subs would be deleted",
  ],
  [
    "gives two rows one key, and writes a log of each",
    (from, context) => {
      copyRows(from, context);
      for (const id of [1, 2, 3]) context.tables.invoices.put({ id, state: "Open", days: 5 });
    },
    "writes the row [ 'ann' ] of plans twice",
    ["ann", "bob", "ann"],
  ],
  ["gives two rows one key", copyRows, "writes the row [ 'ann' ] of plans twice", ["ann", "bob", "ann"]],
])("a migration that %s", (_, migration, problem, mails = ["ann", "bob", "cy"]) => {
  test("fails the start, and the old release still has all rows", async () => {
    const start = await storeWith(...mails);
    await expect(
      replay(() => release(second, {}, migration).stateMachine, { directory: start.directory }),
    ).rejects.toMatchObject(refused(problem));
    await expect(start(release(second, {}, migration))).rejects.toMatchObject(refused(problem));
    expect(await (await start(release(first))).counts()).toMatchObject({ subs: 3 });
  });

  test("fails the upgrade, and the service goes on in the old version", async () => {
    const running = await (await storeWith(...mails))(rolling(migration));
    await expect(running.server.upgrade()).rejects.toMatchObject(refused(problem));
    await running.submit({ type: "Subscribe", sub: { id: 9, mail: "di" } });
    expect(running.server.status().version).toBe(1);
    expect(await running.counts()).toMatchObject({ subs: 4, plans: 0 });
  });
});

test("a fixed migration runs after a failed one, and a later release finds its rows", async () => {
  const start = await storeWith("ann", "bob", "cy");
  await expect(start(release(second, {}, throwsAtBob))).rejects.toThrow("no plan");
  const mended = await start(release(second));
  await expect.poll(() => mended.reports).toContainEqual({ type: "versionComplete", version: 2 });
  await mended.stop();
  const later = await start(release(third, { version: 3, schemaVersionOf: () => 2 }));
  expect(await later.counts()).toMatchObject({ subs: 0, plans: 3 });
});

test("a trial leaves no timer, work, id or row behind", async () => {
  const ids: number[] = [];
  const running = await (await storeWith("ann"))(
    rolling((from, context) => {
      ids.push(context.id, context.work.add({ type: "Charge", n: 1 }));
      context.timers.remind.set(context.id, context.atUnixMs + 3_600_000);
      context.tables.invoices.put({ id: context.tables.invoices.size, state: "Open", days: 5 });
      copyRows(from, context);
    }),
  );
  // The first entry after a start moves the ids to the clock.
  await running.submit({ type: "Subscribe", sub: { id: 0, mail: "ann" } });
  await running.server.upgrade({ onlyTry: true });
  await running.server.upgrade();
  // A trial builds twice.
  expect([ids.length, ids[3], ids[5]]).toEqual([6, ids[1], ids[1]]);
  expect(running.server.serviceStatus()).toMatchObject({ timers: 1, work: [{ waiting: 1 }] });
  expect(await running.counts()).toMatchObject({ plans: 1, invoices: 1 });
});

test("a handler may drop rows and merge them on purpose", async () => {
  const start = await storeWith("ann", "bob", "ann");
  const merged = await start(
    release(second, {}, (_, { tables }) => {
      tables.subs.delete(1);
      for (const row of tables.subs.range()) tables.plans.put({ ...row, id: tables.plans.has(row["mail"]) ? 9 : 0 });
    }),
  );
  expect(await merged.counts()).toMatchObject({ subs: 0, plans: 1 });
});

test("a handler may copy in two passes, and keep its progress in a row", async () => {
  const start = await storeWith("ann", "bob", "cy");
  const copied = await start(
    release(second, {}, (_, { tables }) => {
      for (const row of tables.subs.range()) tables.plans.put({ ...row, id: 9 });
      for (const row of tables.subs.range()) {
        tables.plans.put(row);
        tables.invoices.put({ id: 0, state: "Open", days: row["id"] });
      }
    }),
  );
  expect(await copied.counts()).toMatchObject({ subs: 0, plans: 3 });
});

test("a table is simply removed by a version that adds none", async () => {
  const start = await storeWith("ann");
  const removed = await start(release(await edited(/^ {2}plans: .*$/m, "", 2), {}, () => {}));
  expect(await removed.counts()).toMatchObject({ subs: 0 });
});

test("rows that an earlier hawser has kept after a throw are reported, and no later version deletes them unread", async () => {
  const start = newStore();
  const old = await start(release(first), { logFormatMax: 5 });
  for (const [id, mail] of ["ann", "bob", "cy"].entries()) await old.submit({ type: "Subscribe", sub: { id, mail } });
  await old.stop();
  const failed = await start(untried(release(second, {}, throwsAtBob)), { logFormatMax: 5 });
  expect(failed.reports).toContainEqual(
    expect.objectContaining({ type: "stateMachineError", event: "versionChanged" }),
  );
  await failed.stop();
  const again = await start(release(second));
  const incomplete = { type: "versionIncomplete", version: 2, problem: expect.stringContaining("of subs") };
  await expect.poll(() => again.reports).toContainEqual(incomplete);
  await expect(again.server.upgrade()).rejects.toMatchObject(refused("its migration is incomplete"));
  await again.stop();
  const next = { version: 3, schemaVersionOf: () => 2 };
  await expect(start(release(second, next))).rejects.toMatchObject(refused("the row [ 0 ] of subs would be deleted"));
  const mended = await start(release(second, next, (_, context) => copyRows(1, context)));
  expect(await mended.counts()).toMatchObject({ subs: 0, plans: 3 });
});

test("the copy of a table does not count twice, and upgrade waits until the old rows are gone", async () => {
  const mails = Array.from({ length: 40 }, (_, id) => `user${1_000 + id}`);
  const start = await storeWith(...mails);
  useLimits({ tablesBytesMax: 40 * 79, rowsRewrittenPerEntryMax: 3 });
  const running = await start(rolling());
  expect(running.reports).toContainEqual({ type: "upgradePending", version: 1, newestVersion: 2 });
  const upgrade = running.server.upgrade();
  await expect.poll(() => running.server.status().isRewriting, { interval: 1 }).toBe(true);
  await upgrade;
  expect(running.server.status().isRewriting).toBeUndefined();
  expect(running.reports).toContainEqual({ type: "versionComplete", version: 2 });
  expect(await running.counts()).toMatchObject({ subs: 0, plans: 40 });
  await expect(running.submit({ type: "Subscribe", sub: { id: 1, mail: "more" } })).rejects.toThrow("tables are full");
  await running.server.upgrade({ version: 1 });
  expect(await running.counts()).toMatchObject({ subs: 40, plans: 0 });
});

test("rows that would grow beyond the limit refuse the version, until the limit is raised", async () => {
  const start = newStore();
  const old = await start(release(first));
  for (const id of [1, 2, 3]) await old.submit({ type: "Bill", invoice: { id, state: "Open" } });
  await old.stop();
  useLimits({ tablesBytesMax: 3 * 75 - 1 });
  await expect(start(release(second))).rejects.toMatchObject(refused("the tables would grow to 225 bytes"));
  useLimits({ tablesBytesMax: 3 * 75 });
  await (await start(release(second))).stop();
  expect(await (await start(release(third))).counts()).toMatchObject({ invoices: 3 });
});

test("tables that are above a lowered limit take a version that does not make them grow", async () => {
  const start = await storeWith("ann", "bob");
  useLimits({ tablesBytesMax: 1 });
  const next = await start(release(first, { version: 2, schemaVersionOf: () => 1 }, () => {}));
  expect(await next.counts()).toMatchObject({ subs: 2 });
});

test("a new store of a later version has a backup before its first command", async () => {
  const { server } = await newStore()(release(second));
  expect(await verifyBackup(server.backup())).toMatchObject({ version: 2 });
});

describe("the rollback", () => {
  test("is refused for a row with a new value, also one that arrives during the build", async () => {
    const running = await newStore()(rolling());
    await using client = await running.clientOf(2);
    const bill = (id: number, state: string) => client.submit({ type: "Bill", invoice: { id, state, days: 5 } });
    await Promise.all(Array.from({ length: 9_000 }, (_, id) => bill(id, "Open")));
    for (let round = 0; round < 5; round++) {
      const [back, billed] = await Promise.allSettled([running.server.upgrade({ version: 1 }), bill(70, "Void")]);
      expect([back.status, billed.status].sort()).toEqual(["fulfilled", "rejected"]);
      if (back.status === "rejected") {
        expect(back.reason).toMatchObject(refused("the row [ 70 ] of invoices does not fit version 1 of the schema"));
        await bill(70, "Open");
      } else await running.server.upgrade();
    }
    await running.server.upgrade({ version: 1 });
  });

  test("drops the rows of a new table only if the operator accepts that", async () => {
    const running = await newStore()(rolling(() => {}));
    for (const id of [1, 2]) await running.submit({ type: "Subscribe", sub: { id, mail: `u${id}` } });
    const problem = refused("the row [ 'u1' ] of plans would be lost; the row [ 'u2' ] of plans would be lost");
    await expect(running.server.upgrade({ version: 1 })).rejects.toMatchObject(problem);
    await running.server.upgrade({ version: 1, acceptLoss: true });
    expect(await running.counts()).toMatchObject({ subs: 0, plans: 0 });
  });

  test.each<[string, Migration]>([
    ["as it is", () => {}],
    ["that the handler writes", (_, { tables }) => tables.invoices.range().map((row) => tables.invoices.put(row))],
  ])("drops an ignorable value of a row %s only if the operator accepts that", async (_, migration) => {
    const start = newStore();
    const running = await start(rolling(migration));
    await running.submit({ type: "Bill", invoice: { id: 1, state: "Open", days: 7 } });
    await expect(running.server.upgrade({ version: 1 })).rejects.toMatchObject(refused("days: 5 in place of 7"));
    await running.server.upgrade({ version: 1, acceptLoss: true });
    await running.stop();
    expect(await (await start(release(first))).counts()).toMatchObject({ invoices: 1 });
  });
});

test("upgrade does not report success if versionChanged of a state machine without tables throws", async () => {
  const stateMachine = (version: number): StateMachine => ({
    version: 2,
    oldestVersion: 1,
    apply: (command) => command,
    query: (query) => query,
    snapshot: () => [],
    restore: async () => {},
    versionChanged(from) {
      if (from === version) throw new Error("no room");
    },
  });
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} };
  const server = createServer({ ...options, stateMachine: stateMachine(1) });
  onTestFinished(() => server.stop());
  await server.start();
  await server.upgrade({ version: 1 });
  await expect(server.upgrade()).rejects.toMatchObject(
    refused("migration is incomplete: versionChanged has thrown: Error: no room"),
  );
});

describe("a test", () => {
  const rows = { subs: ["ann", "bob"].map((mail, id) => ({ id, mail })) };
  const counts = async (machine: { session(): Promise<{ query(query: never): unknown }> }) =>
    (await machine.session()).query({ type: "Count" } as never);
  const options = { codec: second.clientCodec(2), version: 1, rows };

  test("can begin with rows of a version that the code no longer has", async () => {
    expect(await counts(testMachine(() => release(second).stateMachine, options))).toMatchObject({ subs: 0, plans: 2 });
    await expect(counts(testMachine(() => release(second, {}, throwsAtBob).stateMachine, options))).rejects.toThrow(
      "no plan",
    );
    expect(() => testMachine(() => release(second).stateMachine, { version: 1 })).toThrow("give rows");
  });

  test("goes on in the old version after a refused upgrade", async () => {
    const machine = testMachine(() => rolling(throwsAtBob).stateMachine, options);
    await expect(machine.upgrade()).rejects.toMatchObject({ name: "StateMachineFault", cause: new Error("no plan") });
    expect(await counts(machine)).toMatchObject({ subs: 2, plans: 0 });
  });
});

test("the growth of a row that versionChanged rewrites is counted once", async () => {
  const start = newStore();
  const old = await start(release(first));
  for (const id of [1, 2, 3]) await old.submit({ type: "Bill", invoice: { id, state: "Open" } });
  await old.stop();
  useLimits({ tablesBytesMax: 3 * 75 - 1 });
  const cancel: Migration = (_, { tables }) => tables.invoices.put({ ...tables.invoices.get(3), state: "Void" });
  await expect(start(release(second, {}, cancel))).rejects.toMatchObject(refused("the tables would grow to 225 bytes"));
});
