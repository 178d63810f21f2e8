/** `hawser dev` replays a killed store with the program that it has stored, whose generated code may be of an older release. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DevProject } from "../support/dev-project.ts";
import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import { root } from "../support/run-program.ts";

const READY = "Ready in";

describeWithReleasedSources(release050, "a store that a kill of hawser dev 0.5.0 has left", (sources) => {
  async function killedProject(): Promise<DevProject> {
    const project = await DevProject.create(join(sources(), "templates/typescript"));
    project.install(sources());
    // The sources of a release have no compiled types.
    rmSync(project.path("tsconfig.json"));
    const dev = project.dev();
    await dev.prints(READY);
    await project.call("commands/Add", { item: "plums", count: 7 });
    await dev.end();
    project.install(root);
    // The steps of CHANGELOG.md. The stored program still has what they remove.
    project.edit("src/server.ts", 'defaults: { adminLocalOnly: "true" },', "");
    project.edit("src/app.ts", '"GET /apples"', '"public GET /apples"');
    return project;
  }

  test("opens with its last command, by the handlers that answered", async () => {
    const project = await killedProject();
    project.edit("src/warehouse.ts", "+ count", "+ 10 * count");
    expect(await project.dev().prints(READY)).toContain("replays its log");
    expect(await project.call("commands/Add", { item: "plums", count: 1 })).toMatchObject({ count: 17 });
  });

  test("is refused with another schema, and opens once that change is taken back", async () => {
    const project = await killedProject();
    const schema = project.read("schema.yaml");
    project.edit("schema.yaml", "Add: { args: {", "Add: { args: { note: string,");
    const dev = project.dev();
    await dev.prints("start once with the unchanged schema");
    project.save("schema.yaml", schema);
    await dev.prints(READY);
    expect(await project.call("commands/Add", { item: "plums", count: 1 })).toMatchObject({ count: 8 });
  });
});
