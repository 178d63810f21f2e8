import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { Project } from "../support/short-project.ts";
import { knownBug } from "./known-bug.ts";

const SCHEMA = `service: wide
tables: { notes: { fields: { id: id, text: string } } }
commands: { Fill: {}, Put: { args: { parts: list<map<int>> } } }
`;
const PROGRAM = `import { run, service } from "./server.ts";
function Fill(_, { tables: { notes } }) {
  for (let left = 1_000; left > 0; left--) notes.put({ id: notes.size, text: "x".repeat(200) });
}
await run(service({ commands: { Fill, Put() {} } }));
`;

knownBug("decoded-size", "a full server gets a million empty maps", async () => {
  const project = await Project.released(SCHEMA);
  const build = await project.build();
  const program = join(build.folder, "program.ts");
  writeFileSync(program, PROGRAM);
  const server = new ServiceProcess(["--max-old-space-size=128", ...sourceFlags, program], {
    DATA: project.path("data"),
    ADDRESS: "tcp://127.0.0.1:0",
    HTTP_ADDRESS: "off",
    ADMIN_ADDRESS: "off",
  });
  const client = await build.connect((await server.serving()).address);
  onTestFinished(() => client.$client.disconnect());
  const fill = async () => {
    for (;;) await client.fill();
  };
  await expect(fill()).rejects.toMatchObject({ refusal: { kind: "Full" } });
  const put = async () => {
    for (const _ of [1, 2, 3]) await client.put({ parts: Array(1_040_000).fill({}) }).catch(() => {});
    return false;
  };
  const hasExited = await Promise.race([server.ended.then(() => true), put()]);
  return () => expect(hasExited).toBe(false);
});
