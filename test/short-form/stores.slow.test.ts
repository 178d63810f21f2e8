/** What an operator does with the store of a short-form service. */
import { startService } from "hawser";
import { expect, onTestFinished, test } from "vitest";
import { operatorToken } from "../support/operator-stage.ts";
import { runHawser } from "../support/run-hawser.ts";
import { writeSecret } from "../support/secret-file.ts";
import { type Build, Project } from "../support/short-project.ts";
import { handlers, issue, tracker } from "./tracker.ts";

/** Starts a build on the store in the folder `data` of a project. */
async function start(project: Project, build: Build) {
  const local = "://127.0.0.1:0";
  const started = await startService({
    stateMachine: build.service(handlers),
    logger: { debug() {}, info() {}, warn() {}, error() {} },
    settings: { data: project.path("data"), address: `tcp${local}`, adminAddress: `http${local}`, operatorToken },
  });
  onTestFinished(() => started.stop());
  await expect.poll(() => started.server.status().isRewriting).toBeFalsy();
  return started;
}

async function store(project: Project, row: object): Promise<void> {
  const build = await project.build();
  const started = await start(project, build);
  const client = await build.connect(started.server.address);
  await client.put({ issue: row });
  await client.$close();
  await started.stop();
}

test("exports lack removed fields, and can be imported", async () => {
  const gone = "      text: string\n      tags: list<string>\n      raw: bytes\n      by: map<int>\n      at: Place\n";
  const place = "types:\n  Place: { fields: { city: string, zip: int } }\n";
  const text = tracker.replace("types:\n", place).replace("      points", `${gone}      home: Place\n      points`);
  const project = await Project.released(text);
  const home = { city: "Oslo", zip: 1 };
  await store(project, { ...issue, text: "a", tags: ["b"], raw: Uint8Array.of(1), by: { c: 1 }, at: home, home });
  await project.edit(gone, "", ", zip: int", "").release();
  const started = await start(project, await project.build());
  writeSecret(project.path("token"), operatorToken);
  const rows = (source: string, ...args: string[]) =>
    runHawser(["rows", source, "issues", "--token-file", project.path("token"), ...args]);
  const url = started.adminAddress as string;
  const exported = async (source: string) => [
    (await rows(source, "--with-version")).stdout,
    (await rows(source, "--csv")).stdout,
  ];

  const [json = "", csv = ""] = await exported(url);
  expect(JSON.parse(json)).toEqual({ ...issue, home: { city: "Oslo" }, $version: 2 });
  expect(csv).toMatch(/^\ufeffhome,id,note,points,status,title,\$version\n/);
  for (const [name, content] of Object.entries({ "rows.jsonl": json, "rows.csv": csv })) {
    project.write(content.replace("first", name), name);
    expect(await rows(url, "--put", project.path(name))).toMatchObject({ exitCode: 0 });
    expect(JSON.parse((await rows(url)).stdout).title).toBe(name);
  }
  project.write(json.replace("{", '{"text":"kept",'), "old.jsonl");
  expect((await rows(url, "--put", project.path("old.jsonl"))).stderr).toContain("would lose its text");

  const live = await exported(url);
  await started.stop();
  expect(await exported(project.path("data"))).toEqual(live);
});

test.for([
  {
    kind: "field",
    old: "points: u8",
    ours: "\n      wantsMail: boolean?",
    theirs: "\n      isAdmin: boolean?",
    row: { wantsMail: true },
  },
  {
    kind: "value",
    old: "Closed",
    ours: ", Blocked: { fallback: Open }",
    theirs: ", Paid: { fallback: Open }",
    row: { status: "Blocked" },
  },
])("a store is refused if another branch has added a $kind in its place", async ({ old, ours, theirs, row }) => {
  const [deployed, other] = [await Project.released(tracker), await Project.released(tracker)];
  await store(deployed.edit(old, old + ours), { ...issue, ...row });
  await other.edit(old, old + theirs).release();
  await expect(start(deployed, await other.build())).rejects.toThrow(/is stored where this code reads.*hawser recover/);

  expect(await other.run("recover", deployed.path("data"))).toMatchObject({ exitCode: 0 });
  await other.edit(old, old + ours).release();
  const build = await other.build();
  const client = await build.connect((await start(deployed, build)).server.address);
  expect((await client.list()).issues).toEqual([{ ...issue, ...row }]);
  await client.$close();
});

test("a store is refused if the unit of an unreleased field has changed", async () => {
  const project = await Project.released(tracker);
  const row = { ...issue, spent: 90 };
  await store(project.edit("points: u8", "points: u8\n      spent: { type: int?, unit: min }"), row);
  await project.edit("unit: min", "unit: s").release();
  await expect(start(project, await project.build())).rejects.toThrow(
    /spent is stored in the unit min, and this code reads it as s.*hawser recover/,
  );

  expect(await project.run("recover", project.path("data"))).toMatchObject({ exitCode: 0 });
  expect((await project.run("release", "--yes")).stderr).toContain("was released with the unit min");
  await project.edit("unit: s", "unit: min").release("--bump");
  await (await start(project, await project.build())).stop();
  await project.edit("unit: min", "unit: minutes, sameAs: min").release();
  const build = await project.build();
  const client = await build.connect((await start(project, build)).server.address);
  expect((await client.list()).issues).toEqual([row]);
  await client.$close();
});
