/** Two branches that have both made the same release, merged by git. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../support/run-program.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { deployed } from "./deployed.ts";
import { handlers, tracker } from "./tracker.ts";

const MIGRATION = ["jobs:", "migrations: { shout: issues }\n\njobs:"];
const LOCK = "schema.lock.json";
const HISTORY = "schema.history.yaml";

function git({ folder }: Project, ...args: string[]): string {
  const env = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" };
  const identity = ["-c", "user.name=Ann", "-c", "user.email=ann@example.com"];
  const { status, stdout, stderr } = spawnSync("git", [...identity, ...args], { cwd: folder, env, encoding: "utf8" });
  expect(status, stderr).toBe(args[0] === "merge" ? 1 : 0);
  return stdout;
}

/** Releases `edits` on the branch `other`, and a new field on the branch `deployed`. */
async function releaseTwice(project: Project, edits: readonly string[]): Promise<void> {
  git(project, "init", "--initial-branch", "deployed");
  git(project, "add", "schema.*");
  git(project, "commit", "-m", "base");
  git(project, "checkout", "-b", "other");
  await project.edit(...edits).release();
  git(project, "commit", "-am", "other");
  git(project, "checkout", "deployed");
  await project.edit("      points: u8\n", "      points: u8\n      owner: string?\n").release();
  git(project, "commit", "-am", "deployed");
}

/** Merges, keeps the deployed lock and the deployed side of each conflict in the history, and returns the files that had conflicts. */
function merge(project: Project): readonly string[] {
  git(project, "merge", "other");
  const conflicts = git(project, "diff", "--name-only", "--diff-filter=U").trim().split("\n");
  git(project, "checkout", "deployed", "--", LOCK);
  project.write(project.read(HISTORY).replace(/^<{7}.*\n([\s\S]*?)^={7}\n[\s\S]*?^>{7}.*\n/gm, "$1"), HISTORY);
  return conflicts;
}

test("check and the server refuse a merged migration, which runs once the advice is followed", async () => {
  const { project, old, deploy } = await deployed();
  await releaseTwice(project, MIGRATION);
  await deploy(await project.build(), {});
  expect(merge(project)).toEqual([HISTORY, LOCK]);
  const problem = /release 2 has gained the migration shout.*merge of two branches/s;
  for (const command of ["check", "release", "recover"])
    expect(await project.run(command)).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(problem) });
  expect(await project.run("generate", "--out", project.path("out"))).toMatchObject({ exitCode: 1 });
  // Only without the lock can such code be generated.
  rmSync(project.path(LOCK));
  const migrations = { shout: (row: Untyped) => ({ ...row, title: row.title.toUpperCase() }) };
  await expect(deploy(await project.build(), { migrations })).rejects.toThrow(problem);
  git(project, "checkout", "deployed", "--", HISTORY, LOCK);
  expect(await project.release()).toContain("Release 3");
  await deploy(await project.build(), { migrations });
  expect((await old.list()).issues).toMatchObject([{ title: "FIRST" }]);
});

test("a store refuses another branch whose callers would misread a stored answer", async () => {
  const { project, deploy, connect } = await deployed();
  const remind = (field: string) => [
    "Remind: { args: { id: id } }",
    `Remind: { args: { id: id }, returns: { ${field}: int? } }`,
  ];
  const answering = (answer: object) => ({ commands: { ...handlers.commands, Remind: () => answer } });
  const first = ["schema.yaml", HISTORY, LOCK].map((file) => [project.read(file), file] as const);
  await project.edit(...remind("fee")).release();
  const withFee = await project.build();
  await deploy(withFee, answering({ fee: 5 }));
  const client = await connect(withFee);
  const send = () => client.remind({ id: 1 }, { idempotencyKey: "once" });
  expect(await send()).toMatchObject({ fee: 5 });

  for (const [text, file] of first) project.write(text, file);
  await project.edit(...remind("tip")).release();
  await expect(deploy(await project.build(), answering({ tip: 7 }))).rejects.toThrow(
    /release 2 has changed an answer \(fee is stored where this code reads tip\).*hawser recover/,
  );
  await deploy(withFee, answering({ fee: 6 }));
  expect(await send()).toMatchObject({ fee: 5 });
});

test.each([
  [
    "gained the conversion toKey",
    ["Remind: { args: { id: id", "Remind: { args: { key: { type: string, from: id, via: toKey }"],
  ],
  ["gained the dropped field status", ["jobs:", "dropped: { Mail.status: Open }\njobs:"]],
  ["C001 in release 3", ["Remind: { args: { id: id", "Remind: { args: { id: id, at: time?"]],
])("check names the merge: %s", async (problem, edits) => {
  const project = await Project.released(tracker);
  await project.edit("id: id, status: Status }", "id: id }").release();
  await releaseTwice(project, edits);
  expect(merge(project)).toEqual([HISTORY, LOCK]);
  const { exitCode, stderr } = await project.run("check");
  expect(exitCode).toBe(1);
  expect(stderr).toContain(problem);
  expect(stderr).toContain("merge of two branches");
  expect(stderr).not.toContain("put it back");
});

test("git does not merge the history of a new project", async () => {
  const project = await Project.released(tracker);
  project.write(readFileSync(join(root, "templates/typescript/.gitattributes.template"), "utf8"), ".gitattributes");
  await releaseTwice(project, MIGRATION);
  expect(merge(project)).toEqual([HISTORY, LOCK]);
  expect(await project.release()).toMatch(/Release 3.*migration shout/s);
});

test("a lock without changes stays valid, and recover adds them", async () => {
  const project = await Project.released(tracker);
  await project.edit(...MIGRATION).release();
  const { records, ...lock } = JSON.parse(project.read(LOCK));
  project.write(JSON.stringify({ ...lock, lock: 2 }), LOCK);
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
  await project.run("recover");
  expect(JSON.parse(project.read(LOCK))).toMatchObject({ lock: 4, records });
  expect(records[2].changes).toMatchObject([{ kind: "migration", name: "shout" }]);
});

test("a lock of format 3 still notices a merged migration", async () => {
  const project = await Project.released(tracker);
  await project.edit(...MIGRATION).release();
  const { records: _, ...lock } = JSON.parse(project.read(LOCK));
  project.write(JSON.stringify({ ...lock, lock: 3, changes: { 2: ["migration shout"] } }), LOCK);
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
  project.write(JSON.stringify({ ...lock, lock: 3, changes: { 2: [] } }), LOCK);
  expect((await project.run("check")).stderr).toContain("release 2 has gained the migration shout");
});
