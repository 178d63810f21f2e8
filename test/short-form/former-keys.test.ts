/** The keys `strict` and `edition`, which only say how a log before format 6 was written. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Project } from "../support/short-project.ts";

const schema = "service: shop\ncommands: { Put: { args: { price: number } } }\n";

async function definitionOf(project: Project) {
  return (await import(join(await project.generate(), "service.ts"))).definition;
}

test.each([schema, `${schema}strict: false`])("%j has no edition, and its numbers refuse NaN", async (text) => {
  const { stdout } = await new Project(text).run("expand");
  expect(stdout).toContain("finite: true");
  expect(stdout).not.toMatch(/strict|edition/);
});

test("a released key may be deleted, and outlasts oldest and a lost history", async () => {
  const project = await Project.released(`${schema}edition: 2\n`);
  expect(await project.edit("edition: 2", "").release()).toContain("unchanged");
  await project.release("--bump");
  await project.edit("commands:", "oldest: 2\ncommands:").release();
  const history = project.read("schema.history.yaml");
  expect(await definitionOf(project)).toMatchObject({ strictSince: 1, editionsSince: { 2: 1 } });
  rmSync(project.path("schema.history.yaml"));
  await project.run("recover", project.path("generated-1/catalog.ts"));
  expect(project.read("schema.history.yaml")).toBe(history);
});

test("a key that the history lacks belongs to a draft, which 0.5.0 may have deployed", async () => {
  const project = await Project.released(schema);
  project.rewrite(`${schema}strict: true\n`);
  expect(await definitionOf(project)).toMatchObject({ versions: [1, 2], strictSince: 2 });
});

test("a long schema's strict survives adopt", async () => {
  const { stdout } = await new Project(`${schema}strict: true\n`).run("expand");
  const project = new Project(stdout.replace(/^shortForm:.*/ms, ""));
  await project.run("adopt");
  expect(await definitionOf(project)).toMatchObject({ strictSince: 1 });
});
