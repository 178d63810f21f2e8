/** Each kind of handler, for each kind of change, in each period of a release. `priority` and `combine` get no tables. */

import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { Deployment } from "../support/deployment.ts";
import { beginUpgrade, serveOlderVersions } from "../support/older-versions.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { deployed } from "./deployed.ts";
import { beforeUpgrade, buildOf, CENTS, changes, handlersOf, ITEM_COUNT } from "./prices.ts";
import { handlers, issue, tracker } from "./tracker.ts";

type Use = (session: Untyped, machine: Untyped) => Promise<unknown>;

const claims = { kind: "none" };
const submit = (session: Untyped, kind: string) => session.submit({ type: "Do", kind });
const seen = (machine: Untyped, kind: string) => machine.tables.seen.get(kind)?.cents;
const takeJob = (session: Untyped) => submit(session, "job").then(() => session.takeJob("Work"));

/** Each resolves with the price. */
const calls: Readonly<Record<string, Use>> = {
  command: (session, machine) => submit(session, "command").then(() => seen(machine, "command")),
  changed: (session, machine) => submit(session, "changed").then(() => seen(machine, "changed")),
  "rule of a command": (session) => submit(session, "rule").then(() => CENTS),
  "rule of a query": async (session) => (await session.query({ type: "Price", kind: "rule" })).cents,
  caller: (_, machine) =>
    machine
      .session({ claims: { kind: "rule" } })
      .then((own: Untyped) => submit(own, "none"))
      .then(() => CENTS),
  query: async (session) => (await session.query({ type: "Price", kind: "" })).cents,
  watch: async (session) => (await session.watch({ type: "Price", kind: "" })).latest.cents,
  page: async (session) => (await session.query({ type: "Marks", limit: 1 })).rows.length * CENTS,
};

/** Each leaves the price in the table `seen`. */
const events: Readonly<Record<string, Use>> = {
  timer: (session, machine) => submit(session, "timer").then(() => machine.advance(1)),
  done: async (session) => (await takeJob(session)).done({}),
  failed: async (session) => (await takeJob(session)).fail("no"),
  sessionCreated: (_, machine) => machine.session({ claims, user: "sessionCreated" }),
  sessionEnded: async (_, machine) => (await machine.session({ claims, user: "sessionEnded" })).close(),
};

const periods: Readonly<Record<string, (machine: Untyped) => Promise<unknown>>> = {
  before: async () => {},
  "at the switch": (machine) => beginUpgrade(machine, 2),
  after: (machine) => machine.upgrade(),
  "rolled back": (machine) => machine.upgrade().then(() => machine.upgrade(1)),
};

test.each(Object.entries(changes))(
  "%s is read rightly or not at all",
  async (_, change) => {
    const build = await buildOf(change);
    expect(build.notes).toContain("needs a stop: it cannot run beside release 1");
    for (const [period, reach] of Object.entries(periods)) {
      const machine = await beforeUpgrade(build, handlersOf(change));
      await reach(machine);
      const session = await machine.session({ claims });
      const isUpgraded = period === "at the switch" || period === "after";
      const writersRun = isUpgraded || change.onlyAdds;
      for (const [kind, use] of Object.entries(calls)) {
        const outcome = await use(session, machine).catch((error) => error.refusal?.kind ?? error);
        const runs = kind === "command" ? writersRun : isUpgraded;
        expect.soft(outcome, `${kind}, ${period}`).toBe(runs ? CENTS : "Migrating");
      }
      for (const [kind, use] of Object.entries(events)) {
        await use(session, machine);
        expect.soft(seen(machine, kind), `${kind}, ${period}`).toBe(writersRun ? CENTS : undefined);
      }
      await machine.advance(20_000);
      await machine.upgrade();
      await machine.advance(8_000);
      for (const kind of Object.keys(events)) expect.soft(seen(machine, kind), `${kind}, from ${period}`).toBe(CENTS);
      expect([
        machine.jobs({ onlyFailed: true }).filter(({ state }: Untyped) => state !== "handled"),
        machine.timers({ onlyFailed: true }),
      ]).toEqual([[], []]);
    }
  },
  60_000,
);

function addToTotal({ before, after }: Untyped, { tables }: Untyped): void {
  tables.seen.patch("total", { cents: tables.seen.get("total").cents + (after?.cents ?? 0) - (before?.cents ?? 0) });
}

test.each([
  ["a replaced field", "items"],
  ["a filled field", "items"],
  ["a moved table", "prices"],
])("%s does not double a total", async (name, table) => {
  const change = changes[name]!;
  const build = await buildOf(change);
  const start = (more: object) => {
    const migrations = { ...change.migrations, fill: { ...change.migrations.fill, ...more } };
    return beforeUpgrade(build, { ...handlersOf(change), migrations, changed: { [table]: addToTotal } });
  };
  const total = CENTS * ITEM_COUNT;
  await expect((await start({})).upgrade()).rejects.toThrow(`changed: { ${table}: "skip" }`);

  const skipping = await start({ changed: { [table]: "skip" } });
  for (const version of [2, 1, 2]) {
    await skipping.upgrade(version);
    expect(seen(skipping, "total")).toBe(total);
  }
  await skipping.operator.delete(table, 1);
  expect(seen(skipping, "total")).toBe(total - CENTS);

  const running = await start({ changed: { [table]: "run" } });
  await running.upgrade();
  expect(seen(running, "total")).toBe(2 * total);
});

test("a cancelled migration skips the same handlers", async () => {
  const change = changes["a replaced field"]!;
  const up = (row: Untyped, { tables }: Untyped) => {
    if (tables.triggers.size > 0) throw new Error("the migration stalls");
    return change.migrations.fill.up(row);
  };
  const migrations = { fill: { up, changed: { items: "skip" } } };
  const own = { ...handlersOf(change), migrations, changed: { items: addToTotal } };
  const machine = await beforeUpgrade(await buildOf(change), own, withBatchedMigrations);
  await beginUpgrade(machine, 2);
  await machine.operator.put("triggers", { id: 1 });
  await machine.advance(10);
  await machine.upgrade(1);
  expect([machine.tables.items.get(1).euros, seen(machine, "total")]).toEqual([20, CENTS * ITEM_COUNT]);
});

test("an upgrade over two releases does not skip a handler that one of them needs", async () => {
  const project = await Project.released(
    "service: s\ntables: { items: { fields: { id: id } } }\ncommands: { Do: {} }\n",
  );
  await project.edit("commands:", "migrations: { first: items }\ncommands:").release();
  await project.edit("first: items", "first: items, second: items").release();
  const build = await project.build();
  const up = (row: Untyped) => (row.id === 1 ? null : row);
  const heard: number[] = [];
  const start = (first: object) => {
    const migrations = { first, second: { up: () => null, changed: { items: "skip" } } };
    const changed = { items: ({ row }: Untyped) => void heard.push(row.id) };
    const make = () => build.service({ commands: { Do() {} }, changed, migrations });
    return testService(make, { version: 1, rows: { items: [{ id: 1 }, { id: 2 }] }, twin: false });
  };
  await expect(start(up)).rejects.toThrow("changed.items could count a row twice");
  heard.length = 0;
  await start({ up, changed: { items: "run" } });
  expect(heard).toEqual([1]);
});

test("callers get whole rows only if their release lacks the unfilled field, and a watch waits", async () => {
  serveOlderVersions();
  const { deployment, old, deploy, connect, next } = await deployed(tracker);
  const fields = "isBig: { type: boolean, fallback: false }\n      note: string?";
  const second = await next("note: string?", fields, "timers:", "migrations: { fill: issues }\ntimers:");
  const Remind = ({ id }: Untyped, { tables }: Untyped) => tables.issues.put({ ...tables.issues.get(id), points: 9 });
  const fill = (row: Untyped) => ({ ...row, isBig: row.points > 5 });
  await deploy(second, { commands: { ...handlers.commands, Remind }, migrations: { fill } }, { upgrade: "manual" });
  await old.remind({ id: 1 });
  expect((await old.list()).issues).toEqual([{ ...issue, points: 9 }]);
  const ahead = await connect(second);
  await expect(ahead.list()).rejects.toMatchObject({ cause: "Migrating" });
  expect((await post(`${deployment.url}/queries/v2/List`, {})).body?.["issues"]).toEqual([{ ...issue, points: 9 }]);
  const first = ahead.$client.watch({ type: "List" })[Symbol.asyncIterator]().next();
  await ahead.remind({ id: 1 });
  await deployment.server.upgrade();
  expect((await first).value.issues).toMatchObject([{ isBig: true }]);
});

test("a rule that needs a moved table gives 503 over HTTP", async () => {
  serveOlderVersions();
  const change = changes["a moved table"]!;
  const build = await buildOf(change);
  const deployment = new Deployment();
  const user = ({ token }: Untyped) => ({ name: "ann", claims: { kind: token } });
  await deployment.deploy(build.service(handlersOf(change), { upgrade: "manual" }), { api: build.api, user });
  const send = (token: string, kind: string) =>
    post(`${deployment.url}/commands/Do`, { kind }, { authorization: `Bearer ${token}` });
  await deployment.server.upgrade({ version: 1 });
  // Nothing is to be moved yet, so the new table is rightly empty.
  expect((await send("none", "rule")).status).toBe(403);
  const rows = [{ put: { id: 1, euros: 20, parts: [] } }];
  await deployment.server.order({ type: "ChangeRows", table: "items", changes: rows, onlyNew: false }, "ann");
  for (const answer of [await send("none", "rule"), await send("rule", "none"), await send("none", "command")])
    expect(answer).toMatchObject({ status: 503, body: { code: "ERR_MIGRATING" } });
  await deployment.server.upgrade();
  expect((await send("rule", "rule")).status).toBe(200);
});

test("a converted table stays open beside the migration of another one", async () => {
  const fields = "cents: { type: int, from: euros, via: toCents }";
  const change = {
    edits: [
      "euros: int",
      fields,
      "list<Part> }",
      "list<Part> }, indexes: { byCents: cents }",
      "timers:",
      "migrations: { clear: triggers }\ntimers:",
    ],
    migrations: { clear: ({ id }: Untyped, { tables }: Untyped) => tables.triggers.delete(id) },
    price: (tables: Untyped) => tables.items.byCents.range({ limit: 1 })[0].cents,
  };
  const conversions = { toCents: { up: (euros: number) => euros * 100, down: (cents: number) => cents / 100 } };
  const Do = (_: Untyped, { tables }: Untyped) => void tables.items.patch(1, { cents: 100 });
  const machine = await beforeUpgrade(await buildOf(change), { ...handlersOf(change), conversions, commands: { Do } });
  const session = await machine.session({ claims });
  await submit(session, "rule");
  expect(await session.query({ type: "Price", kind: "" })).toMatchObject({ cents: 100 });
});
