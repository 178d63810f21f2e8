/** A field is removed without `dropped`. */
import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = `service: shop
tables: { items: { row: Item, fields: { id: id, views: int } } }
commands: { Add: { args: { id: id } } }
queries: { List: { returns: { items: list<Item> } } }
`;
const NEW_FIELD = ["views: int", "seen: { type: boolean?, was: null }"];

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
])("old callers fail if they need a field that is removed %s", async (_, edits) => {
  const { notes, old } = await released(await Project.released(schema), edits);
  expect(notes).toContain("FAIL");
  await expect(old.list()).rejects.toMatchObject({ cause: "Outdated" });
});

test("the same holds for a field that an answer has gained without a fallback", async () => {
  const project = await Project.released(schema);
  await project.edit("list<Item>", "list<Item>, total: int").release();
  const { old } = await released(project, [", total: int", ""]);
  await expect(old.list()).rejects.toMatchObject({ cause: "Outdated" });
});

test("an optional argument in the place of a removed one is a question, which --yes does not answer", async () => {
  const project = await Project.released(schema.replace("args: { id: id", "args: { id: id, euros: int"));
  expect(await project.edit("euros: int", "cents: string?").run("release", "--yes")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("Add.euros is gone and cents is new. Where do its values come from?"),
  });
});

test("an old call fails only if it sends a removed argument", async () => {
  const project = await Project.released(schema.replace("args: { id: id", "args: { id: id, note: string?"));
  const edits = ["note: string?", "size: { type: int, was: null, fallback: 1 }"];
  const { old } = await released(project, edits, handlersWith({ views: 7 }));
  await expect(old.add({ id: 2, note: "lost" })).rejects.toThrow("does not list it as dropped");
  await old.add({ id: 3 });
  expect((await old.list()).items).toHaveLength(2);
});
