/** What a short-form service does on the way back to its previous release. */

import { expect, test } from "vitest";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { Deployment } from "../support/deployment.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { deployed } from "./deployed.ts";
import { handlers, issue, tracker } from "./tracker.ts";

const MANUAL = { upgrade: "manual" } as const;

test.each(["old", "new"])(
  "a newer page does not erase a field that its release has removed, under the %s code",
  async (code) => {
    const { deployment, old, deploy, connect, next } = await deployed();
    const second = await next("      note: string?\n", "");
    if (code === "new") await deploy(second, {}, MANUAL);
    const ahead = await connect(second);
    const [read] = (await ahead.list()).issues;
    await expect(ahead.put({ issue: read })).rejects.toMatchObject({ cause: "Ahead" });
    const { body } = await post(`${deployment.url}/commands/v2/Put`, { issue: read });
    expect(body).toMatchObject({ code: "ERR_VERSION_TOO_NEW" });
    await ahead.remind({ id: 1 });
    expect((await old.list()).issues).toEqual([issue]);
  },
);

test.each(["old", "new"])(
  "the %s code takes no default for a field that a newer worker's result lacks",
  async (code) => {
    const schema = tracker
      .replace("status: Status } }", "status: Status }, returns: { ok: boolean, points: u8 } }")
      .replace("List: { returns", "List: { args: { count: u8 }, returns");
    const { deployment, first, deploy, connect, next } = await deployed(schema);
    const dropped = "dropped: { MailResult.points: 0, List.count: 0 }\njobs:";
    const second = await next(", points: u8 }", " }", "args: { count: u8 }, ", "", "jobs:", dropped);
    const Remind = ({ id }: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Mail", id, status: "Open" });
    const done = ({ id }: Untyped, { points }: Untyped, { tables }: Untyped) =>
      void tables.issues.patch(id, { points });
    const own = { commands: { ...handlers.commands, Remind }, jobs: { Mail: { attemptsMax: 1, done } } };
    await deploy(code === "old" ? first : second, own, MANUAL);
    const ahead = await connect(second, { jobs: { Mail: () => ({ ok: true }) } });
    if (code === "old") await expect(ahead.list()).rejects.toMatchObject({ cause: "Ahead" });
    await ahead.remind({ id: 1 });
    await expect.poll(() => deployment.reports).toContainEqual(expect.objectContaining({ type: "workUnreadable" }));
    const old = await connect(first, { jobs: { Mail: () => ({ ok: true, points: 9 }) } });
    await expect.poll(async () => (await old.list({ count: 1 })).issues).toEqual([{ ...issue, points: 9 }]);
  },
);

test("a job waits for a newer worker if each older result has a removed value", async () => {
  const schema = tracker.replace("status: Status } }", "status: Status }, returns: { ok: boolean, points: u8 } }");
  const { deployment, first, deploy, connect, next } = await deployed(schema);
  const second = await next(", points: u8 }", " }");
  const Remind = ({ id }: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Mail", id, status: "Open" });
  await deploy(second, { commands: { ...handlers.commands, Remind } });
  const runs: string[] = [];
  const old = await connect(first, { jobs: { Mail: () => ({ ok: true, points: runs.push("old") }) } });
  await old.remind({ id: 1 });
  await expect
    .poll(() => deployment.reports)
    .toContainEqual(expect.objectContaining({ type: "workUnreadable", versions: [2] }));
  await connect(second, { jobs: { Mail: () => ({ ok: runs.push("new") > 0 }) } });
  await expect.poll(() => runs).toEqual(["new"]);
});

test("a rollback is refused while a timer's key has a new enum value", async () => {
  const { deployment, deploy, connect, next } = await deployed(tracker.replace("reminder: id", "reminder: Status"));
  const second = await next("Doing, Closed]", "Doing, Closed, Blocked: { fallback: Open }]");
  const Remind = ({ id }: Untyped, { timers, atUnixMs }: Untyped) =>
    timers.reminder.set(id === 1 ? "Open" : "Blocked", atUnixMs + 600_000);
  await deploy(second, { commands: { ...handlers.commands, Remind } }, MANUAL);
  await deployment.server.upgrade();
  const client = await connect(second);
  await client.remind({ id: 1 });
  await deployment.server.upgrade({ version: 1, onlyTry: true });
  await client.remind({ id: 2 });
  await expect(deployment.server.upgrade({ version: 1 })).rejects.toThrow("has a value in its key that version 1");
});

test("rows that move into two tables are not missed before the upgrade, and one step can move them back", async () => {
  serveOlderVersions();
  const old = "  tags: { fields: { id: id, name: string, colour: string } }\n\ntimers:";
  const { deployment, first, deploy, connect, next } = await deployed(tracker.replace("\ntimers:", old));
  const Remind = ({ id }: Untyped, { tables }: Untyped) => tables.tags.put({ id, name: "n", colour: "c" });
  await deploy(first, { commands: { ...handlers.commands, Remind } });
  await (await connect(first)).remind({ id: 7 });
  const second = await next(
    old,
    `  names: { was: null, fields: { id: id, name: string } }
  colours: { was: null, fields: { id: id, colour: string } }

migrations: { split: tags, join: names }

timers:`,
  );
  const up = ({ id, name, colour }: Untyped, { tables }: Untyped) => {
    tables.names.put({ id, name });
    tables.colours.put({ id, colour });
  };
  const down = ({ id, name }: Untyped, { tables }: Untyped) => {
    tables.tags.put({ id, name, colour: tables.colours.get(id).colour });
  };
  const own = {
    commands: { ...handlers.commands, Remind: (_: Untyped, { tables }: Untyped) => void tables.names.size },
    queries: { List: (_: Untyped, { tables }: Untyped) => ({ issues: tables.names.range().map(() => issue) }) },
    migrations: { split: { up, down() {} }, join: { down } },
  };
  await deploy(second, own, MANUAL);
  const client = await connect(second);
  for (const call of [() => client.list(), () => client.remind({ id: 1 })])
    await expect(call()).rejects.toThrow("the table names gets its rows at the upgrade to release 2");
  await deployment.server.upgrade();
  await client.remind({ id: 1 });
  expect((await client.list()).issues).toHaveLength(1);
  await deployment.server.upgrade({ version: 1 });
  await deploy(first, {});
  expect(deployment.server.inspect()?.tables()).toContainEqual(expect.objectContaining({ name: "tags", rows: 1 }));
});

test("a result of the newer release reaches its handler when the migration that it waits for is cancelled", async () => {
  const withResult = tracker.replace("status: Status } }", "status: Status }, returns: { ok: boolean } }");
  const { deployment, first, deploy, connect, next } = await deployed(withResult);
  const Remind = ({ id }: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Mail", id, status: "Open" });
  const commands = { ...handlers.commands, Remind };
  await deploy(first, { commands });
  await (await connect(first)).remind({ id: 1 });
  const second = await next(
    "ok: boolean }",
    "ok: boolean, fee: u8? }",
    "timers:",
    "migrations: { count: issues }\n\ntimers:",
  );
  const count = { up: () => JSON.parse("{"), down: (row: Untyped) => row };
  const done = ({ id }: Untyped, { fee }: Untyped, { tables }: Untyped) =>
    void tables.issues.patch(id, { points: fee });
  const own = { ...handlers, commands, migrations: { count }, jobs: { Mail: { done } } };
  await deployment.deploy(withBatchedMigrations(second.service(own, MANUAL)), { api: second.api });
  const { server, url } = deployment;
  await expect(server.upgrade()).rejects.toThrow("its migration is incomplete");
  const workId = (await post(`${url}/work/v2/Mail`)).headers.get("work-id");
  expect((await post(`${url}/work/v2/Mail/${workId}/1/done`, { ok: true, fee: 9 })).status).toBe(204);
  await expect(server.upgrade({ version: 1 })).rejects.toThrow("repair the migration so that it can end");
  await server.upgrade({ version: 1, acceptLoss: true });
  expect((await (await connect(first)).list()).issues).toEqual([{ ...issue, points: 9 }]);
});

test("a cursor is refused after its index has got other fields of the same types", async () => {
  const paged = tracker
    .replace("byStatus: status", "sorted: points")
    .replace("returns: { issues: list<Issue> }", "pages: Issue");
  const { first, old, deploy, connect, next } = await deployed(
    paged.replace("points: u8", "points: u8\n      rank: u8?"),
  );
  const queries = { List: (request: Untyped, { tables }: Untyped) => tables.issues.sorted.page(request) };
  await old.put({ issue: { ...issue, id: 2, rank: 1 } });
  await deploy(first, { queries });
  const { next: cursor } = await old.list({ limit: 1 });
  expect((await old.list({ cursor })).rows).toHaveLength(1);
  const second = await next("sorted: points", "sorted: rank");
  await deploy(second, { queries });
  await expect((await connect(second)).list({ cursor })).rejects.toThrow("the cursor is not one of this list");
});

test("cursors outlive renames of the fields of their index", async () => {
  const paged = tracker
    .replace("byStatus: status", "sorted: points")
    .replace("returns: { issues: list<Issue> }", "pages: Issue");
  const { first, old, deploy, next } = await deployed(paged);
  const queries = { List: (request: Untyped, { tables }: Untyped) => tables.issues.sorted.page(request) };
  await old.put({ issue: { ...issue, id: 2 } });
  await deploy(first, { queries });
  const cursors: string[] = [];
  for (const edits of [
    ["points: u8", "size: { type: u8, was: points }", "sorted: points", "sorted: size"],
    ["size: { type: u8, was: points }", "cost: { type: u8, was: size }", "sorted: size", "sorted: cost"],
  ]) {
    cursors.push((await old.list({ limit: 1 })).next);
    await deploy(await next(...edits), { queries });
    for (const cursor of cursors) expect((await old.list({ cursor })).rows).toMatchObject([{ id: 2 }]);
  }
});

/** A service whose second release has other claims, while the first is active. `add` counts the commands that were applied. */
async function counting(claims: string, nextClaims: string, tenantOf: (claims: Untyped) => unknown) {
  const project = await Project.released(`service: count
caller: { ${claims} }
tables: { marks: { fields: { id: id } } }
commands: { Add: { returns: { count: u32 } } }
`);
  await project.edit(claims, nextClaims).release();
  const build = await project.build();
  const Add = (_: Untyped, { tables }: Untyped) => {
    const count = tables.marks.range().length + 1;
    tables.marks.put({ id: count });
    return { count };
  };
  const own = { allow: { Add: () => true }, commands: { Add }, tenantOf };
  const user = ({ token }: Untyped) => ({
    name: "ann",
    claims: { ...(claims.includes("admin") ? { admin: false } : { org: token }), tenant: token },
  });
  const deployment = new Deployment();
  await deployment.deploy(build.service(own, MANUAL), { api: build.api, user });
  const add = async (tenant: string, key: string) => {
    const headers = { authorization: `Bearer ${tenant}`, "idempotency-key": key };
    return (await post(`${deployment.url}/commands/Add`, {}, headers)).body?.["count"];
  };
  await deployment.server.upgrade({ version: 1 });
  return { deployment, add };
}

test("a key is applied once across the upgrade that adds the tenant's claim, and across its rollback", async () => {
  const { deployment, add } = await counting("admin: bool", "admin: bool, tenant: string?", ({ tenant }) => tenant);
  expect(await add("acme", "before")).toBe(1);
  await deployment.server.upgrade();
  expect([await add("acme", "before"), await add("acme", "after")]).toEqual([1, 2]);
  expect([await add("acme", "both"), await add("globex", "both")]).toEqual([3, 4]);
  await deployment.server.upgrade({ version: 1 });
  // The claims have no tenant now, so the answer may be that of another one.
  expect([await add("acme", "after"), await add("acme", "before"), await add("acme", "new")]).toEqual([
    undefined,
    1,
    5,
  ]);
});

test.each([
  ["on one machine", {}],
  ["in a cluster without keys", { b: "tcp://127.0.0.1:1" }],
])("a result that the active release cannot hold costs no attempt %s", async (_, others) => {
  const withResult = tracker.replace("status: Status } }", "status: Status }, returns: { ok: boolean } }");
  const { deployment, deploy, connect, next } = await deployed(withResult);
  const second = await next("ok: boolean }", "ok: boolean, fee: u8? }");
  const Remind = ({ id }: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Mail", id, status: "Open" });
  const done = ({ id }: Untyped, { fee = 0 }: Untyped, { tables }: Untyped) =>
    void tables.issues.put({ ...issue, id, points: fee });
  const jobs = { Mail: { attemptsMax: 1, done } };
  await deploy(second, { commands: { ...handlers.commands, Remind }, jobs }, MANUAL);
  deployment.server.setMembers({ ...deployment.members, ...others });
  const Mail = ({ id }: Untyped) => (id === 2 ? { ok: true, fee: 9 } : { ok: true });
  const worker = await connect(second, { jobs: { Mail } });
  const points = async () => (await worker.list()).issues.map((one: Untyped) => one.points);
  for (const id of [2, 3]) await worker.remind({ id });
  await expect.poll(points).toEqual([3, 0]);
  await deployment.server.upgrade();
  await expect.poll(points).toEqual([3, 9, 0]);
});

test("tenants stay apart before the upgrade if the rule falls back to the former claim", async () => {
  const { add } = await counting(
    "tenant: string?",
    "tenant: string?, org: string?",
    ({ org, tenant }) => org ?? tenant,
  );
  expect([await add("acme", "k"), await add("globex", "k"), await add("acme", "k")]).toEqual([1, 2, 1]);
});

test("a command erases no field that a migration still needs, even with a manual upgrade", async () => {
  const { deploy, connect, next } = await deployed();
  const second = await next(
    "note: string?",
    "notes: { type: list<string>?, was: null }",
    "timers:",
    "migrations: { wrap: issues }\n\ntimers:",
  );
  const wrap = ({ note, ...row }: Untyped) => ({ ...row, notes: [note] });
  const Remind = (_: Untyped, { tables }: Untyped) => tables.issues.put({ ...issue, note: undefined, notes: ["new"] });
  await deploy(second, { commands: { ...handlers.commands, Remind }, migrations: { wrap } }, MANUAL);
  const client = await connect(second);
  expect((await client.list()).issues).toMatchObject([{ notes: [issue.note] }]);
  await client.remind({ id: 1 });
  expect((await client.list()).issues).toMatchObject([{ notes: ["new"] }]);
});

test("a token does not get the fallback of a new claim in place of its own value", async () => {
  const claims = "admin: bool, tenant: { type: string, fallback: main }";
  const { deployment, add } = await counting("admin: bool", claims, ({ tenant }) => tenant);
  const { status, body } = await post(`${deployment.url}/commands/Add`, {}, { authorization: "Bearer acme" });
  expect([status, body?.["detail"]]).toEqual([403, expect.stringContaining("tenant differs from its fallback")]);
  expect(await add("main", "k")).toBe(1);
  await deployment.server.upgrade();
  expect([await add("main", "k"), await add("acme", "other")]).toEqual([1, 2]);
});

test("a rollback is refused while an idempotency key stores a value that it would change", async () => {
  const { deployment, deploy, connect, next } = await deployed(
    tracker.replace("{ id: id } }", "{ id: id }, returns: { ok: boolean } }"),
  );
  const second = await next("ok: boolean", "ok: boolean, fee: { type: int, fallback: 0 }");
  await deploy(
    second,
    { commands: { ...handlers.commands, Remind: ({ id }: Untyped) => ({ ok: true, fee: id }) } },
    MANUAL,
  );
  await deployment.server.upgrade();
  const client = await connect(second);
  await client.remind({ id: 0 }, { idempotencyKey: "free" });
  await deployment.server.upgrade({ version: 1, onlyTry: true });
  await client.remind({ id: 300 }, { idempotencyKey: "paid" });
  await expect(deployment.server.upgrade({ version: 1 })).rejects.toThrow(/paid.*a retry would get other values/);
  await deployment.server.upgrade({ version: 1, acceptLoss: true });
});
