/** A test can call new code before its upgrade, as servers of 0.5.0 did. No rule then takes a table that is yet to be filled for an empty one. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

const schema = `service: shop
caller: { id: id }
tables:
  users: { row: User, fields: { id: id, isBanned: boolean } }
  orders: { row: Order, fields: { id: id } }
commands: { Buy: {} }
queries:
  IsBanned: { returns: { isBanned: boolean } }
  Orders: { returns: { orders: list<Order> } }
`;
const additions = ["fields: { id: id } }", "fields: { id: id, note: string? } }\n  bans: { fields: { id: id } }"];
const declared = (line: string) => ["commands:", `migrations: { fill: ${line} }\ncommands:`];
const handlers = {
  allow: {
    Buy: ({ id }: Untyped, _: Untyped, { tables }: Untyped) => !tables.bans.has(id),
    IsBanned: () => true,
    Orders: () => true,
  },
  commands: { Buy() {} },
  queries: {
    IsBanned: (_: Untyped, { tables, caller }: Untyped) => ({ isBanned: tables.bans.has(caller.id) }),
    Orders: (_: Untyped, { tables }: Untyped) => ({ orders: tables.orders.range().map((row: object) => ({ ...row })) }),
  },
};

const fill = ({ id, isBanned }: Untyped, { tables }: Untyped) => void (isBanned && tables.bans.put({ id }));
const wrapped = (row: Untyped, ...rest: [Untyped]) => fill(row, ...rest);
const withDefault = (row: Untyped, { tables }: Untyped = {}) => fill(row, { tables });
function versionChanged(_: number, context: Untyped): void {
  for (const user of context.tables.users.range()) fill(user, context);
}

/** What the banned user gets from Buy, IsBanned and Orders before the upgrade. */
async function outcomes(build: Build, own: object): Promise<readonly string[]> {
  const make = () => build.service({ ...handlers, ...own }, { upgrade: "manual" });
  const rows = { users: [{ id: 1, isBanned: true }], orders: [{ id: 1 }] };
  const machine: Untyped = await testService(make, { version: 1, rows });
  const eve = await machine.session({ claims: { id: 1 } });
  const outcomeOf = (call: Untyped) =>
    call.then(() => "answered").catch((error: Untyped) => error.refusal?.kind ?? error);
  const before = [await outcomeOf(eve.submit({ type: "Buy" }))];
  for (const type of ["IsBanned", "Orders"]) before.push(await outcomeOf(eve.query({ type })));
  await machine.upgrade();
  expect(await eve.query({ type: "IsBanned" })).toMatchObject({ isBanned: true });
  return before;
}

test.each([
  ["users", ["Migrating", "Migrating", "Migrating"]],
  ["{ table: users, fills: [bans] }", ["Migrating", "Migrating", "answered"]],
])("with fill: %s, the form of a step does not matter", async (line, expected) => {
  const { second } = await twoReleases(schema, ...additions, ...declared(line));
  for (const step of [fill, wrapped, withDefault])
    expect(await outcomes(second, { migrations: { fill: step } })).toEqual(expected);
});

test("versionChanged may fill data without a migration", async () => {
  const { second } = await twoReleases(schema, ...additions);
  expect(await outcomes(second, { versionChanged })).toEqual(["Migrating", "Migrating", "Migrating"]);
});

test("new entries of a release that hawser 0.4.0 has made get the same rules", async () => {
  const { project } = await twoReleases(schema, ...additions, ...declared("users"));
  project.write(project.read("schema.history.yaml").replace("  guardedSince: 2\n", ""), "schema.history.yaml");
  expect(await project.release()).toContain("unchanged since release 2");
  const outcomesOfWrapped = await outcomes(await project.build(), { migrations: { fill: wrapped } });
  expect(outcomesOfWrapped).toEqual(["Migrating", "Migrating", "Migrating"]);
});

test.each([
  ["edition: 2", { mode: "Shared" }],
  ["strict: true", { mode: "Shared" }],
  ["", undefined],
])("with '%s', entries of format 5 say that the code is ahead as those of 0.5.0 do", async (edition, ahead) => {
  const { second } = await twoReleases(schema + edition, ...additions);
  const migrator = migratorOf(second.service({ ...handlers, versionChanged }, { upgrade: "manual" }));
  const log = { format: 5, version: 1 };
  migrator?.follow(log, () => undefined);
  expect(migrator?.ahead).toEqual(ahead);
  log.format = 6;
  expect(migrator?.ahead).toEqual({ mode: "Shared" });
});

test("fills is checked, and follows renames in the history", async () => {
  const project = await Project.released(schema);
  project.edit(...additions, ...declared("{ table: users, fills: [orders.nte, ban] }"));
  expect((await project.run("check")).stderr).toMatch(/orders has no field nte.*there is no table ban/s);
  await project.edit("orders.nte, ban", "orders.note, bans").release();
  project.edit("note: string?", "remark: { type: string?, was: note }");
  expect((await project.run("check")).stderr).toContain("orders has no field note");
  await project.edit("{ table: users, fills: [orders.note, bans] }", "users").release();
  expect(project.read("schema.history.yaml")).toContain("fills: [ bans, orders.remark ]");
});

test("fills that omits what a step fills can be corrected", async () => {
  const { project } = await twoReleases(schema, ...additions, ...declared("{ table: users, fills: [] }"));
  expect(await project.edit("fills: []", "fills: [bans]").release()).toMatch(/keeps its number.*fill fills bans/s);
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
  const own = { migrations: { fill } };
  expect(await outcomes(await project.build(), own)).toEqual(["Migrating", "Migrating", "answered"]);
});

test("an old client gets migrated rows, although its answer also needs a conversion", async () => {
  const project = await Project.released(`service: club
tables:
  members: { row: Member, fields: { id: id } }
  fees: { row: Fee, fields: { id: id, euros: int } }
commands: { Add: {} }
queries: { All: { returns: { members: list<Member>, fees: list<Fee> } } }
`);
  await project.edit("euros: int", "cents: { type: int, from: euros, via: toCents }").release();
  const deployment = new Deployment();
  const handlers = {
    commands: {
      Add: (_: Untyped, { tables }: Untyped) => tables.members.put({ id: 1 }) ?? tables.fees.put({ id: 1, cents: 500 }),
    },
    queries: {
      All: (_: Untyped, { tables }: Untyped) => ({ members: tables.members.range(), fees: tables.fees.range() }),
    },
    conversions: { toCents: { up: (euros: number) => euros * 100, down: (cents: number) => cents / 100 } },
  };
  const second = await project.build();
  await deployment.deploy(second.service(handlers), { api: second.api });
  await post(`${deployment.url}/commands/v2/Add`, {});
  const visits = ["{ id: id }", "{ id: id, visits: { type: int, fallback: 0 } }"];
  await project.edit(...visits, "commands:", "migrations: { count: members }\ncommands:").release();
  const third = await project.build();
  const migrations = { count: (row: Untyped) => ({ ...row, visits: 7 }) };
  await deployment.deploy(third.service({ ...handlers, migrations }, { upgrade: "manual" }), { api: third.api });
  const all = (release: number) => post(`${deployment.url}/queries/v${release}/All`, {});
  expect((await all(1)).body).toMatchObject({ members: [{ id: 1 }], fees: [{ id: 1, euros: 5 }] });
  expect((await all(3)).body?.["members"]).toEqual([{ id: 1, visits: 7 }]);
});
