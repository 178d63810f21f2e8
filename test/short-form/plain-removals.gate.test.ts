/** A field is removed without `dropped`. */
import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = `service: shop
tables: { items: { row: Item, fields: { id: id, views: int } } }
commands: { Add: { args: { id: id } } }
queries: { List: { returns: { items: list<Item> } } }
`;
const NEW_FIELD = ["views: int", "seen: boolean?"];

function handlersWith(row: object) {
  return {
    commands: { Add: ({ id }: Untyped, { tables }: Untyped) => void tables.items.put({ id, ...row }) },
    queries: { List: (_: Untyped, { tables }: Untyped) => ({ items: tables.items.range() }) },
  };
}

/** Deploys the project before and after the edits. Returns the release notes, and a client from before them. */
async function released(project: Project, edits: readonly string[], own: object = {}) {
  const deployment = new Deployment();
  const first = await project.build();
  await deployment.deploy(first.service(handlersWith({ views: 7 })), { api: first.api });
  const old = await first.connect(deployment.server.address);
  onTestFinished(() => old.$client.disconnect());
  await old.add({ id: 1 });
  const notes = await project.edit(...edits).release();
  const second = await project.build();
  await deployment.deploy(second.service({ ...handlersWith({}), ...own }), { api: second.api });
  return { notes, old };
}

test.each([
  ["alone", [", views: int", ""]],
  ["beside a new one", NEW_FIELD],
])("without strict, old callers read an empty value in a field that is removed %s", async (_, edits) => {
  const { notes, old } = await released(await Project.released(schema), edits);
  expect(notes).toContain("Old clients of List read 0 there");
  expect(notes).toContain("After a rollback, rows have 0 there");
  expect(notes).not.toMatch(/FAIL|stopped/);
  expect((await old.list()).items).toEqual([{ id: 1, views: 0 }]);
});

test("the same holds for a field that an answer has gained without a fallback", async () => {
  const project = await Project.released(schema);
  await project.edit("list<Item>", "list<Item>, total: int").release();
  const { old } = await released(project, [", total: int", ""]);
  expect(await old.list()).toMatchObject({ items: [{ id: 1, views: 7 }], total: 0 });
});

test("an optional argument in the place of a removed one needs --yes, and the release names the loss", async () => {
  const project = await Project.released(schema.replace("args: { id: id", "args: { id: id, euros: int"));
  project.edit("euros: int", "cents: string?");
  expect(await project.run("release")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("Add.euros is gone and cents is new. Where do its values come from?"),
  });
  expect(await project.release()).toContain("An old value in Add is DROPPED");
});

test("old callers of a strict service fail", async () => {
  const { old } = await released(await Project.released(`${schema}strict: true`), [", views: int", ""]);
  await expect(old.list()).rejects.toMatchObject({ cause: "Outdated" });
});

test("without strict, a removal beside an addition and a migration only gets warnings", async () => {
  const edits = [...NEW_FIELD, "commands:", "migrations: { see: items }\ncommands:"];
  const migrations = { see: ({ id }: Untyped) => ({ id, seen: true }) };
  const { notes, old } = await released(await Project.released(schema), edits, { migrations });
  expect(notes).toMatch(/Item.views is removed beside the new seen.*old and new members could diverge/s);
  expect(notes).not.toMatch(/FAIL|REFUSED/);
  expect((await old.list()).items).toEqual([{ id: 1, views: 0 }]);
});

test("without strict, an old call may send a removed argument beside a new one with a fallback", async () => {
  const project = await Project.released(schema.replace("args: { id: id", "args: { id: id, note: string?"));
  const edits = ["note: string?", "size: { type: int, was: null, fallback: 1 }"];
  const { notes, old } = await released(project, edits, handlersWith({ views: 7 }));
  expect(notes).toContain("Add.note is removed beside the new size");
  expect(notes).not.toMatch(/FAIL|REFUSED/);
  await old.add({ id: 2, note: "unused" });
  expect((await old.list()).items).toHaveLength(2);
});
