/** The guide to releases, its reference and the recipes that need a release, with the code that they show. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startService } from "hawser";
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { root } from "../support/run-program.ts";
import { Project, type Untyped } from "../support/short-project.ts";

/** The code blocks of a page, from a heading on. */
function blocksOf(page: string, heading: string): readonly string[] {
  const text = readFileSync(join(root, "docs", page), "utf8");
  expect(text).toContain(`# ${heading}\n`);
  return [...text.slice(text.indexOf(`# ${heading}\n`)).matchAll(/^```.*\n([\s\S]*?)^```/gm)].map(
    ([, code = ""]) => code,
  );
}

function recipe(path: string): string {
  return readFileSync(join(root, "examples/recipes", path), "utf8");
}

/** Releases the next schema, checks the types of a program, and loads it. */
async function releaseWith(project: Project, schema: string, program: string) {
  project.rewrite(schema);
  const notes = await project.release();
  const generated = project.path("generated");
  expect(await project.run("generate", "--out", generated, "--import-extension", ".ts")).toMatchObject({ exitCode: 0 });
  project.write(program, "program.ts");
  const compilerOptions = { isolatedDeclarations: false, declaration: false, incremental: false };
  const config = { extends: "../../tsconfig.json", compilerOptions, include: ["program.ts"], exclude: [] };
  project.write(JSON.stringify(config), "tsconfig.json");
  const tsc = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", project.folder]);
  expect(`${tsc.stdout}${tsc.stderr}`).toBe("");
  return { notes, ...(await import(project.path("program.ts"))) };
}

const PING = "commands: { Ping: {} }\n";

function shopWith(handlers: string): string {
  return `import { service } from "./generated/server.ts";
export const shop = () => service({ commands: { Ping() {} }, ${handlers} });
export const manualShop = () => service({ commands: { Ping() {} }, ${handlers} }, { upgrade: "manual" });`;
}

test("the guide's migration fills the orders, and its rollback is refused once a user has moved", async () => {
  const [schema = "", handlers = "", testCode = ""] = blocksOf("operating/releases.md", "Migrations");
  const first = schema.replace(", city: string?", "").replace(/^migrations:.*\n/m, "");
  const project = await Project.released(`service: shop\n${PING}${first}`);
  const { shop, manualShop } = await releaseWith(project, `service: shop\n${PING}${schema}`, shopWith(handlers));
  expect(testCode).toContain("assert");
  const scope = { assert, testService, shop };
  await new Function(...Object.keys(scope), `return (async () => {${testCode}})()`)(...Object.values(scope));

  const rows = { users: [{ id: 1, city: "Oslo" }], orders: [{ id: 7, user: 1 }] };
  const machine: Untyped = await testService(manualShop, { version: 1, rows } as Untyped);
  await machine.upgrade();
  await machine.upgrade(1);
  await machine.upgrade();
  await machine.operator.put("users", { id: 1, city: "Bergen" });
  await expect(machine.upgrade(1)).rejects.toThrow(/upgrading again would not give.*Bergen.*Oslo/);
  expect(machine.tables.orders.get(7).city).toBe("Oslo");
  await machine.upgrade(1, { acceptLoss: true });
  expect(machine.tables.orders.get(7).city).toBeUndefined();
});

test("the reference's new key moves the rows, and back if the loss of the ids is accepted", async () => {
  const [schema = "", handlers = ""] = blocksOf("reference/upgrades.md", "A new key");
  const project = await Project.released(
    `service: shop\n${PING}tables: { users: { fields: { mail: string }, key: mail } }`,
  );
  const { notes, manualShop } = await releaseWith(project, `service: shop\n${PING}${schema}`, shopWith(handlers));
  expect(notes).not.toContain("cannot be rolled back");
  const users = [{ mail: "ann@example.com" }, { mail: "bo@example.com" }];
  const machine: Untyped = await testService(manualShop, { version: 1, rows: { users } } as Untyped);
  await machine.upgrade();
  expect(machine.tables.accounts.range()).toMatchObject(users);
  await expect(machine.upgrade(1)).rejects.toThrow("upgrading again would not give the present rows");
  await machine.upgrade(1, { acceptLoss: true });
  expect([machine.tables.users.range(), machine.tables.accounts.size]).toEqual([users, 0]);
});

test("the migration of the totals counts each existing order once", async () => {
  const [schema, program] = [recipe("totals/schema.yaml"), recipe("totals/sales.ts")];
  const [, handlers] = /^ \* `(migrations: .*,)`$/m.exec(program) ?? [];
  const project = await Project.released(schema.replace(/^ {2}totals:.*\n/m, ""));
  const withMigration = program.replace("service({", `service({ ${handlers}`);
  const { sales } = await releaseWith(project, `${schema}migrations: { sumOrders: orders }\n`, withMigration);
  const orders = [5, 7].map((cents, at) => ({ id: at + 1, shop: "a", cents }));
  const machine: Untyped = await testService(sales, { version: 1, rows: { orders } } as Untyped);
  expect(machine.tables.totals.range()).toEqual([{ shop: "a", count: 2, cents: 12 }]);
});

async function backfill() {
  const [schema, program] = [recipe("backfills/schema.yaml"), recipe("backfills/contacts.ts")];
  const first = schema.replace(", domain: string? }", " }").replace(/^(timers:| {2}[fF]illDomains:).*\n/gm, "");
  const project = await Project.released(first);
  const old = await project.build();
  return { project, old, ...(await releaseWith(project, schema, program)) };
}

test("a backfill fills a page at a time, while commands and queries go on", async () => {
  const { notes, contacts } = await backfill();
  expect(notes).not.toMatch(/needs a stop|cannot run beside|cannot be rolled back/);
  const people = Array.from({ length: 1_200 }, (_, at) => ({ id: at + 1, mail: `p${at}@old.example` }));
  const machine: Untyped = await testService(contacts, { version: 1, rows: { people } } as Untyped);
  const session = await machine.session();
  const unfilled = () => machine.tables.people.range().filter(({ domain }: Untyped) => domain === undefined).length;
  await session.submit({ type: "Save", id: 2, mail: "b@early.example" });
  await machine.upgrade();
  expect(unfilled()).toBe(1_200);

  await session.submit({ type: "FillDomains" });
  await machine.advance(1);
  expect(unfilled()).toBe(700);
  expect(await session.query({ type: "GetDomain", id: 1_200 })).toMatchObject({ domain: "old.example" });
  for (const id of [1, 1_100]) await session.submit({ type: "Save", id, mail: "a@new.example" });
  await machine.advance(100);
  expect([unfilled(), machine.timers()]).toEqual([0, []]);
  const domains = () => [1, 2, 1_100, 1_200].map((id) => machine.tables.people.get(id).domain);
  expect(domains()).toEqual(["new.example", "early.example", "new.example", "old.example"]);

  await session.submit({ type: "FillDomains" });
  await machine.advance(100);
  expect([domains(), machine.timers()]).toEqual([["new.example", "early.example", "new.example", "old.example"], []]);
  await expect(machine.upgrade(1)).rejects.toThrow("--accept-loss");
  await machine.upgrade(1, { acceptLoss: true });
});

test("a server with the backfill's code serves the old release until it is upgraded", async () => {
  const { project, old, contacts } = await backfill();
  const { api } = await import(project.path("generated/http.ts"));
  const { connect } = await import(project.path("generated/client.ts"));
  const addresses = { address: "tcp://127.0.0.1:0", httpAddress: "http://127.0.0.1:0", adminAddress: "off" };
  const settings = { ...addresses, data: project.path("data"), logLevel: "error" } as const;
  const stateMachine = old.service({
    commands: { Save: ({ id, mail }: Untyped, { tables }: Untyped) => void tables.people.put({ id, mail }) },
    queries: { GetDomain: () => ({}) },
  });
  {
    await using first = await startService({ stateMachine, api: old.api, webSocket: true, settings });
    await using client = await old.connect(first.httpAddress as string);
    await client.save({ id: 1, mail: "ann@example.com" });
  }
  await using second = await startService({ stateMachine: contacts(), api, webSocket: true, settings });
  await using client = await connect(second.httpAddress);
  expect(await client.getDomain({ id: 1 })).toMatchObject({ domain: "example.com" });
  expect(second.server.status().version).toBe(1);
  await second.server.upgrade();
  await client.fillDomains();
  await expect
    .poll(() => [...(second.server.inspect()?.rows("people") ?? [])])
    .toMatchObject([{ domain: "example.com" }]);
});
