/** `finite` and `characters` in a running service, and in locks. */

import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = `service: shop
tables:
  items: { row: Item, fields: { id: id, title: { type: string, characters: 1..3 }, price: number, past: list<number> } }
commands:
  Put: { args: { item: Item } }
  Divide: { args: { by: number } }
queries:
  List: { returns: { items: list<Item> } }
`;
const item = { id: 1, title: "日本😀", price: 1.5, past: [] };
const handlers = {
  commands: {
    Put: (args: Untyped, { tables }: Untyped) => void tables.items.put(args.item),
    Divide: ({ by }: Untyped, { tables }: Untyped) => void tables.items.patch(1, { price: 1 / by }),
  },
  queries: { List: (_: Untyped, { tables }: Untyped) => ({ items: tables.items.range() }) },
};

async function deploy(project: Project, deployment: Deployment, more: object = {}): Promise<Untyped> {
  const build = await project.build();
  await deployment.deploy(build.service({ ...handlers, ...more }), { api: build.api });
  const client = await build.connect(deployment.server.address);
  onTestFinished(() => client.$client.disconnect());
  return client;
}

test("clients, JSON callers, handlers and migrations cannot store a value beyond the limits", async () => {
  const project = await Project.released(schema);
  const deployment = new Deployment();
  const client = await deploy(project, deployment);
  await client.put({ item });
  for (const [change, json, message] of [
    [{ price: Number.NaN }, { price: "NaN" }, "price is NaN, expected a finite number"],
    [{ past: [-Infinity] }, { past: ["-Infinity"] }, "past[0] is -Infinity, expected a finite number"],
    [{ title: "four" }, { title: "four" }, "expected 1 to 3 characters"],
    [{ title: "" }, { title: "" }, "expected 1 to 3 characters"],
  ] as const) {
    await expect(client.put({ item: { ...item, ...change } })).rejects.toThrow(message);
    const body = JSON.stringify({ item: { ...item, ...json } });
    const headers = { "content-type": "application/json" };
    const response = await fetch(`${deployment.url}/commands/Put`, { method: "POST", headers, body });
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(message)]);
  }
  await expect(client.divide({ by: 0 })).rejects.toThrow(/price/);
  expect((await client.list({})).items).toEqual([item]);

  const { components }: Untyped = await (await fetch(`${deployment.url}/openapi.json`)).json();
  expect(components.schemas.Item.properties).toMatchObject({
    title: { minLength: 1, maxLength: 3 },
    price: { type: "number", format: "double" },
    past: { items: { type: "number" } },
  });

  await project.edit("commands:", "migrations: { spoil: items }\ncommands:").release();
  const migrations = { spoil: (row: Untyped) => ({ ...row, price: Number.NaN }) };
  await expect(deploy(project, deployment, { migrations })).rejects.toThrow("expected a finite number");
});

test("a release turns a limit in bytes into one in characters, and allows infinities", async () => {
  const project = await Project.released(schema.replace("characters", "length"));
  const { versions } = JSON.parse(project.read("schema.lock.json"));
  const deployment = new Deployment();
  await (await deploy(project, deployment)).put({ item: { ...item, title: "abc" } });
  const notes = await project
    .edit("length", "characters", "price: number", "price: { type: number, finite: false }")
    .release();
  expect(notes).toContain("was string with length 1..3 and is string with characters 1..3");
  expect(notes).toContain("was number and is number with NaN and infinities");
  expect(JSON.parse(project.read("schema.lock.json")).versions).toEqual({ ...versions, 2: expect.anything() });
  const client = await deploy(project, deployment);
  await client.put({ item });
  await client.divide({ by: 0 });
  expect((await client.list({})).items).toEqual([{ ...item, price: Infinity }]);
});

test.each([
  ["f32,", "f32, finite: true,", "C002"],
  ['f64>", finite: true,', 'f64>",', "C003"],
  ["1..3", "1..2", "C002"],
  ["1..3", "1..4", "C003"],
])("a lock notices that %s becomes %s", async (from, to, rule) => {
  const project = new Project(`protocol: shop
doc: d
versions: { 1: { status: draft, packing: byte, doc: d } }
frame: { version: u8 }
messages:
  m:
    M:
      doc: d
      fields:
        ratio: { type: f32, example: 1, doc: d }
        prices: { type: "list<u8, f64>", finite: true, example: [1], doc: d }
        title: { type: string<u8>, characters: 1..3, example: a, doc: d }
`);
  expect(await runHawser(["freeze", "1", project.schema, "--write"])).toMatchObject({ exitCode: 0 });
  expect((await project.edit(from, to).run("check")).printed).toContain(rule);
});
