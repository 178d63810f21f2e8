import { rmSync } from "node:fs";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { deployed } from "./deployed.ts";
import { tracker } from "./tracker.ts";

const REFUSAL = /this store has run another release 2 than this code has, because hawser release --amend/;
const MIGRATION = ["jobs:", "migrations: { shout: issues }\n\njobs:"];
const migrations = { shout: (row: Untyped) => ({ ...row, title: row.title.toUpperCase() }) };

const shop = `service: shop
types: { Place: { fields: { city: string } } }
tables: { orders: { fields: { id: id, note: string?, place: Place? } } }
commands: { Order: {} }
`;

test("an amendment gives the files that the right release would have given at once", async () => {
  const [amended, direct] = [await Project.released(shop), await Project.released(shop)];
  for (const project of [amended, direct]) await project.release("--bump");
  // The history keeps neither the former name of a table nor what `oldest` retires.
  await amended
    .edit("orders: {", "sales: { was: orders,", "note: string?, ", "", "commands:", "oldest: 2\ncommands:")
    .release();
  const right = `${shop.replace("note: string?, ", "")}migrations: { keepNotes: orders }\n`;
  for (const project of [amended, direct]) project.rewrite(right);

  const printed = await amended.release("--amend");
  expect(printed).toContain("Release 3 of shop, amended");
  expect(printed).toContain("DELETED, after the migration keepNotes has read them");
  await direct.release();
  for (const name of ["schema.yaml", "schema.lock.json", "schema.previous.yaml"])
    expect(amended.read(name)).toBe(direct.read(name));
  expect(amended.read("schema.history.yaml").replace(/ +amendments: 1\n/, "")).toBe(direct.read("schema.history.yaml"));
  expect(await amended.release()).toContain("is unchanged since release 3");
});

test("a store of the release before upgrades to the amendment", async () => {
  const { project, old, deploy } = await deployed();
  await project.release("--bump");
  await project.edit(...MIGRATION).release("--amend");
  await deploy(await project.build(), { migrations });
  expect((await old.list()).issues).toMatchObject([{ title: "FIRST" }]);
});

test.each([
  ["only a bump", [], []],
  ["the handler of a migration", MIGRATION, []],
  ["fills", MIGRATION, ["shout: issues", "shout: { table: issues, fills: [] }"]],
  ["a field", [], ["      points: u8\n", "      points: u8\n      owner: string?\n"]],
])("a store refuses an amendment of the release that it has run: %s", async (_, released, amended) => {
  const { project, deployment, deploy } = await deployed();
  const own = released.length > 0 ? { migrations } : {};
  await project.edit(...released).release("--bump");
  const replaced = await project.build();
  await deploy(replaced, own);
  await project.edit(...amended).release("--amend");
  await expect(deploy(await project.build(), own)).rejects.toThrow(REFUSAL);
  await project.release("--bump");
  await expect(deploy(await project.build(), own)).rejects.toThrow(REFUSAL);

  await deploy(replaced, own);
  await deployment.server.stop();
  expect(await project.run("recover", deployment.directory, "--discard-later")).toMatchObject({ exitCode: 0 });
  await project.release("--bump");
  await deploy(await project.build(), own);
});

test.each([1, 2])("a store without a snapshot from its stop refuses an amendment of release %i", async (release) => {
  const [directory, project] = [newDirectory(), await Project.released(shop)];
  const serve = async (snapshotAtStop = false) => {
    const build = await project.build();
    await using server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory }),
      stateMachine: build.service({ commands: { Order() {} } }),
      snapshotAtStop,
      onReport() {},
    });
    const client = await build.connect(server.address);
    await client.order();
    await client.$client.disconnect();
  };
  if (release === 2) {
    await serve(true);
    await project.release("--bump");
  }
  await serve();
  await project.release("--amend");
  await expect(serve()).rejects.toThrow(`this store has run another release ${release}`);
});

test("each amendment is another release, also after oldest has retired it", async () => {
  const { project, deploy } = await deployed();
  await project.release("--bump");
  const replaced = await project.build();
  await project.release("--amend");
  await deploy(await project.build(), {});
  await expect(deploy(replaced, {})).rejects.toThrow(REFUSAL);
  await project.release("--amend");
  await expect(deploy(await project.build(), {})).rejects.toThrow(REFUSAL);
  await project.release("--bump");
  await project.edit("jobs:", "oldest: 3\njobs:").release();
  expect(project.read("schema.history.yaml")).toContain("amendments: 2");
});

test("the first release can be amended in any way, and needs no other file", async () => {
  const { project, deploy } = await deployed();
  await project.edit("points: u8", "points: string").release("--amend");
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
  await expect(deploy(await project.build(), {})).rejects.toThrow("this store has run another release 1");
});

test("it says what it lacks, and then changes nothing", async () => {
  const project = new Project(tracker);
  expect((await project.run("release", "--amend")).stderr).toContain("has no release to amend");
  await project.release();
  await project.release("--bump");
  const stale = project.read("schema.previous.yaml");
  await project.release("--bump");
  const history = project.read("schema.history.yaml");
  project.write(stale, "schema.previous.yaml");
  expect((await project.run("release", "--amend")).stderr).toContain("schema.previous.yaml is not its history");
  rmSync(project.path("schema.previous.yaml"));
  const { stderr } = await project.run("release", "--amend");
  expect(stderr).toContain("schema.previous.yaml is missing");
  expect(stderr).toContain("copy schema.history.yaml of release 2 there");
  expect(project.read("schema.history.yaml")).toBe(history);
});
