/** The key `strict` in releases, histories and generated code. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { service } from "hawser/service";
import { expect, test } from "vitest";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = "service: shop\ncommands: { Put: { args: { price: number } } }\n";
const strictSchema = `${schema}strict: true\n`;

async function definitionOf(project: Project) {
  return (await import(join(await project.generate(), "service.ts"))).definition;
}

test.each([schema, `${schema}strict: false`])("%j is not strict, and its numbers take NaN", async (text) => {
  const { stdout } = await new Project(text).run("expand");
  expect(stdout).toContain("f64");
  expect(stdout).not.toMatch(/strict|finite/);
});

test("strict starts with a release of its own, which outlasts oldest and a lost history", async () => {
  const project = await Project.released(schema);
  project.rewrite(strictSchema);
  expect(await project.run("release")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^Release 2 of shop\n {2}\+ strict\n.*calls FAIL/),
  });
  await project.release();
  await project.release("--bump");
  await project.edit("strict:", "oldest: 3\nstrict:").release();
  const history = project.read("schema.history.yaml");
  expect(history).toContain("strict: { since: 2 }");
  expect(history).not.toContain("finite");
  expect(await definitionOf(project)).toMatchObject({ strictSince: 2 });
  rmSync(project.path("schema.history.yaml"));
  await project.run("recover", project.path("generated-1/catalog.ts"));
  expect(project.read("schema.history.yaml")).toBe(history);
});

test.each(["", "strict: false"])("a released strict cannot become %j", async (line) => {
  const project = await Project.released(strictSchema);
  expect(await project.edit("strict: true", line).run("check")).toMatchObject({
    exitCode: 1,
    printed: expect.stringContaining("has been strict since release 1"),
  });
});

test("a file of types cannot be strict", async () => {
  const { printed } = await new Project("service: money\nstrict: true\ntypes: { Price: number }").run("check");
  expect(printed).toContain("strict has no effect in a file without calls");
});

test("a long schema's strict needs its version, stays out of the store, and survives adopt", async () => {
  const { stdout } = await new Project(strictSchema).run("expand");
  const project = new Project(stdout.replace(/^shortForm:.*/ms, ""));
  const definition = await definitionOf(project.edit("strict: { since: 1 }", "strict: { since: 2 }"));
  expect(definition.catalog.schema).not.toContain("strict");
  expect(() => service(definition, { commands: { Put() {} } } as Untyped)).toThrow("strict.since is 2, but the newest");
  expect((await project.run("adopt")).printed).toContain("strict starts in version 2, which the schema lacks");
  await project.edit("since: 2", "since: 1").run("adopt");
  expect(project.read()).toContain("strict: true");
});
