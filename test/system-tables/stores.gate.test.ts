import { connect } from "hawser/client";
import { type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import type { Passes } from "hawser/service";
import { replay } from "hawser/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { BuiltService } from "../support/build-service.ts";
import {
  build,
  type ClubOptions,
  clubOf,
  count,
  mail,
  type Own,
  runner,
  schemaOf,
  type Types,
} from "../support/club.ts";
import { copyStore } from "../support/copy-store.ts";
import { newDirectory } from "../support/directories.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { until } from "../support/until.ts";

// Tests system tables on a server with a disk: starts of other code, replays, and changes beside commands.

const [first, second] = await Promise.all([build(schemaOf(1)), build(schemaOf(2))]);
const up: Passes<Types> = { users: (row, { tables }) => tables.people.put(row) };
const down: Passes<Types> = { people: (row, { tables }) => tables.users.put(row) };
const refused = (text: string) => ({ code: "ERR_STATE_MACHINE_VERSION", message: expect.stringContaining(text) });

function newStore(copyOf?: string) {
  const directory = newDirectory();
  if (copyOf !== undefined) copyStore(copyOf, directory);
  async function start(
    built: BuiltService<Types>,
    own: Own = {},
    versions: ClubOptions = {},
    more: Partial<ServerOptions> = {},
  ) {
    const reports: ServerReport[] = [];
    const stateMachine = clubOf(built, own, versions);
    const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
    const server = await startServer({ ...place, stateMachine, onReport: (one) => reports.push(one), ...more });
    const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
    const stop = async () => {
      await client.close();
      await server.stop();
    };
    onTestFinished(stop);
    const rows = (table: string) => [...(server.inspect()?.rows(table) ?? [])];
    const timers = () => [...(server.inspect()?.timers() ?? [])];
    return {
      server,
      client,
      stateMachine,
      reports,
      stop,
      rows,
      timers,
      run: runner((command) => client.submit(command)),
    };
  }
  return Object.assign(start, { directory });
}

describe("a start with another schema", () => {
  async function used() {
    const start = newStore();
    const { run, stop } = await start(first);
    await run(({ tables, work, timers }) => {
      for (const id of [1, 2]) tables.counts.put(count(id, { paid: 5, owed: 7 }));
      for (const n of [1, 2]) work.inOrder("a", mail(n));
      timers.tick.repeat(1, { everyMs: 2 ** 40 });
    });
    await stop();
    return start;
  }

  test.each([
    ["paid: N, owed: N", "owed: N, paid: N", "misread the rows of counts (paid is stored where this code reads owed)"],
    ["to: Text, from: Text?", "from: Text, to: Text?", "of the type Mail would be misread"],
    ["timers: { tick: N }", "timers: { tick: Text }", 'the timer ["tick",1] would be misread'],
    ["fields: [mail], unique", "fields: [paid], unique", "counts.byMail is unique, and another row has the same paid"],
  ])("is refused if %s becomes %s", async (from, to, text) => {
    const start = await used();
    const own = { work: { Mail: { done() {}, failed() {} } } };
    await expect(start(await build(schemaOf(1).replace(from, to)), own)).rejects.toMatchObject(refused(text));
    expect((await start(first)).rows("counts")).toHaveLength(2);
  });

  test("passes with a renamed field, and with any change of a table without rows", async () => {
    const start = await used();
    const changed = schemaOf(1).replace("owed: N", "debt: N").replace("{ id: N, mail: Text }", "{ mail: Text, id: N }");
    expect((await start(await build(changed))).rows("counts")[0]).toMatchObject({ paid: 5, debt: 7 });
  });

  test("passes without the key systemTables", async () => {
    const start = await used();
    expect((await start(await build(schemaOf(1, 0)))).timers()).toHaveLength(1);
  });

  test("is refused if it gives system tables to entries of format 5 that were written without them", async () => {
    const [start, plain] = [newStore(), await build(schemaOf(1, 0))];
    const old = await start(plain, {}, {}, { logFormatMax: 5 });
    await old.run(({ tables }) => tables.counts.put(count(1)));
    await old.stop();
    await expect(start(first)).rejects.toMatchObject(refused("has run version 1 without system tables"));
    expect((await start(plain)).rows("counts")).toHaveLength(1);
  });
});

test("code that gives the active version another version of the schema is refused, and its advice migrates", async () => {
  const start = newStore();
  const former = await start(first, {}, { version: 2 });
  await former.run(({ tables }) => tables.users.put({ id: 1, mail: "a" }));
  await former.stop();
  const cause = "this store has run version 2 of the service with version 1 of the schema, and this code gives it 2";
  for (const versions of [{}, { version: 3, schemaVersionOf: () => 2 }]) {
    const own = { migrations: { 2: { up } } };
    await expect(start(second, own, versions)).rejects.toMatchObject(refused(cause));
    const replayed = replay(() => clubOf(second, own, versions), { directory: start.directory });
    await expect(replayed).rejects.toMatchObject(refused(cause));
  }
  const advice = "{ version: 3, schemaVersionOf: (version) => (version < 3 ? Math.min(version, 1) : 2) }";
  await expect(start(second)).rejects.toMatchObject(refused(advice));
  const versions = { version: 3, schemaVersionOf: (version: number) => (version < 3 ? Math.min(version, 1) : 2) };
  const later = await start(second, { migrations: { 3: { up } } }, versions);
  await expect.poll(() => later.reports).toContainEqual({ type: "versionComplete", version: 3 });
  expect([later.rows("users").length, later.rows("people").length]).toEqual([0, 1]);
  await later.stop();
  // The schema is the same here, and only the mapping differs.
  await expect(start(second, {}, { version: 3, schemaVersionOf: () => 1 })).rejects.toMatchObject(
    refused("with version 2 of the schema, and this code gives it 1"),
  );
});

test.each([
  ["ahead", Date.UTC(2034, 0)],
  ["behind", Date.UTC(2000, 0)],
])("a zone's rules are written again when a time that was years %s is corrected", async (_, wrongUnixMs) => {
  const realNow = Date.now;
  const clock = vi.spyOn(Date, "now");
  onTestFinished(() => clock.mockRestore());
  const setClock = (unixMs: number) => {
    const aheadMs = unixMs - realNow();
    clock.mockImplementation(() => realNow() + aheadMs);
  };
  setClock(wrongUnixMs);
  const { server, run, timers, reports } = await newStore()(first);
  const firstNoonOf = async (key: number) => {
    await run(({ timers }) => timers.tick.repeat(key, { cron: "0 12 * * *", zone: "Europe/Berlin" }));
    const dueAt = () => timers().find((timer) => timer.key === key)?.dueAtUnixMs;
    await until(() => dueAt() !== undefined);
    return dueAt();
  };
  expect(await firstNoonOf(1)).toBe(wrongUnixMs + 11 * 3_600_000);
  await run(({ timers }) => timers.tick.cancel(1));
  setClock(Date.UTC(2030, 6));
  await server.setTime({ force: true });
  expect(await firstNoonOf(2)).toBe(Date.UTC(2030, 6, 1, 10));
  expect(reports.filter(({ type }) => type === "stateMachineError")).toEqual([]);
});

test("a replay of the log has the same failures, orders and zones", async () => {
  const start = newStore();
  const own: Own = { timers: { tick: (n) => n === 1 && JSON.parse("{") } };
  const { server, run, timers, stop, reports } = await start(first, own, {}, { snapshotAtStop: false });
  await run(({ timers }) => [timers.tick.set(1, 0), timers.tick.repeat(2, { cron: "@yearly", zone: "Asia/Tokyo" })]);
  await server.order({ type: "ChangeRows", table: "counts", changes: [{ put: count(1) }], onlyNew: false }, "ann");
  await vi.waitFor(() => expect(timers()[0]?.state).toBe("failed"));
  expect(reports).toContainEqual(
    expect.objectContaining({ type: "stateMachineError", timer: '["tick",1]', isKept: true }),
  );
  await stop();
  const again = await start(first, own);
  expect([again.rows("counts").length, again.server.serviceStatus().systemTables]).toMatchObject([
    1,
    { failedTimers: 1, repeatingTimers: 1, zones: 1 },
  ]);
});

test("the report of a last attempt says that its job is kept", async () => {
  const { server, run, reports } = await newStore()(first, { work: { Mail: { attemptsMax: 2, retryAfterMs: 0 } } });
  const work = { Mail: () => Promise.reject(new Error("down")) };
  const worker = await connect({ members: { a: server.address }, codec: first.clientCodec(1), jobs: work });
  onTestFinished(() => worker.close());
  await run(({ work }) => work.add(mail(1)));
  const kept = () => reports.flatMap((one) => (one.type === "attemptFailed" ? [one.isKept] : []));
  await vi.waitFor(() => expect(kept()).toEqual([undefined, true]), 10_000);
});

test("refuseEntries keeps a timer for the operator, without a call of its handler", async () => {
  const start = newStore();
  const before = await start(first, {}, {}, { snapshotAtStop: false });
  await before.run(({ timers, atUnixMs }) => timers.tick.set(1, atUnixMs + 60_000));
  await before.stop();
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 120_000, shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  const tick = vi.fn();
  const refuseEntries = [1, 2, 3].map((ahead) => before.server.appliedIndex + ahead);
  const { server, timers, run } = await start(first, { timers: { tick } }, {}, { refuseEntries });
  await vi.waitFor(() => expect(timers()).toMatchObject([{ state: "failed", retryAtUnixMs: undefined }]));
  expect(tick).not.toHaveBeenCalled();
  while (server.appliedIndex < (refuseEntries.at(-1) ?? 0)) await run(() => {}).catch(() => {});
  await server.order({ type: "ChangeTimers", action: "Retry", names: ['["tick",1]'] }, "ann");
  await vi.waitFor(() => expect(new Set(tick.mock.calls.map(([, { id }]) => id)).size).toBe(1));
});

describe("a migration on a server", () => {
  const users = (from: number, to: number) =>
    Array.from({ length: to - from }, (_, at) => ({ id: from + at, mail: `m${from + at}` }));
  const limits = { rowsRewrittenPerEntryMax: 10 };

  test("can be tried, keeps watches, and lets the old code start after the rollback", async () => {
    serveOlderVersions();
    const start = newStore();
    const old = await start(first);
    await old.run(({ tables }) => users(0, 100).map(tables.users.put));
    await old.stop();
    const { server, client, rows, stop } = await start(
      second,
      { migrations: { 2: { up, down } } },
      { oldestVersion: 1 },
      { limits },
    );
    expect([await server.upgrade({ onlyTry: true }), server.status().version]).toMatchObject([{ version: 2 }, 1]);
    const sizes = client.watch({ type: "Read", table: "people" })[Symbol.asyncIterator]();
    expect((await sizes.next()).value).toMatchObject({ n: 0 });
    await server.upgrade();
    expect([(await sizes.next()).value, rows("users")]).toMatchObject([{ n: 100 }, []]);
    await server.upgrade({ version: 1 });
    const atOnce = newStore(start.directory);
    await stop();
    expect(await (await atOnce(first)).rows("users")).toEqual(users(0, 100));
  });

  test("that 0.5.0 has begun and that stalls is reported by upgrade, refuses code without it, and ends with fixed code", async () => {
    const start = newStore();
    const old = await start(first);
    await old.run(({ tables }) => users(0, 30).map(tables.users.put));
    await old.stop();
    let index = 0;
    const flawed: Passes<Types> = {
      users(row, context) {
        if (row["id"] === 0) index = context.index;
        if (context.index > index + 1) throw new Error("a flaw");
        context.tables.people.put(row);
      },
    };
    const { server, stop } = await start(
      second,
      { migrations: { 2: { up: flawed } } },
      { oldestVersion: 1, hasBatches: true },
      { limits },
    );
    await expect(server.upgrade()).rejects.toMatchObject(
      refused("its migration is incomplete: migrations.2.up.users fails at"),
    );
    await stop();
    await expect(start(second)).rejects.toMatchObject(refused("lacks the migration from 1 to 2"));
    const mended = await start(second, { migrations: { 2: { up } } });
    await mended.server.order(
      { type: "ChangeTimers", action: "Retry", names: mended.timers().map(({ name }) => name) },
      "ann",
    );
    await vi.waitFor(() => expect(mended.reports).toContainEqual({ type: "versionComplete", version: 2 }), 10_000);
    expect([mended.rows("people").length, mended.rows("users")]).toEqual([30, []]);
  });
});
