import { execFile } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { writeService } from "../support/build-service.ts";
import { sourceFlags } from "../support/node-flags.ts";

async function run(program: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [...sourceFlags, program, ...args])).stdout;
}

async function changesBy(...modules: readonly string[]): Promise<readonly string[]> {
  return JSON.parse(await run(join(import.meta.dirname, "globals.child.ts"), ...modules));
}

function newService(): string {
  const folder = writeService("service: notes\ncommands: { Draw: { returns: { id: string } } }\n");
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("clients, calls and servers change no global and no built-in module", async () => {
  const parts = ["client", "calls", "server", "server/memory", "http", "admin", "wire"].map((name) => `hawser/${name}`);
  expect(await changesBy(...parts, join(newService(), "client.ts"))).toEqual([]);
});

test("a service replaces the clock, the random functions and fetch", async () => {
  const traps = ["globalThis.Date", "globalThis.fetch", "Math.random", "crypto.randomUUID", "import crypto.randomUUID"];
  expect(await changesBy(join(newService(), "service.ts"))).toEqual(expect.arrayContaining(traps));
});

test.each(["hawser", "hawser/service", "hawser/run", "./server.ts"])(
  "a library that keeps randomUUID after the import of %s fails a command",
  async (first) => {
    const folder = newService();
    writeFileSync(join(folder, "uuid.ts"), 'import { randomUUID } from "node:crypto"; export default { randomUUID };');
    writeFileSync(
      join(folder, "main.ts"),
      `import "${first}";
      import uuid from "./uuid.ts";
      import { service } from "./server.ts";
      import { connect } from "./client.ts";
      import { startServer } from "hawser/server";
      import { memoryEngine } from "hawser/server/memory";

      const stateMachine = service({ commands: { Draw: () => ({ id: uuid.randomUUID() }) } });
      const onReport = (report) => console.log(report.type, report.error?.message ?? report.problem);
      const place = { memberId: "a", address: "tcp://127.0.0.1:0" };
      const server = await startServer({ ...place, engine: memoryEngine(), stateMachine, onReport });
      const client = await connect(server.address);
      console.log(await client.draw().then(() => "drawn", () => "refused"));
      await client.$close();
      await server.stop();`,
    );
    const printed = await run(join(folder, "main.ts"));
    expect(printed).toContain("crypto.randomUUID()");
    expect(printed).toMatch(/^refused$/m);
  },
);
