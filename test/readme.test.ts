import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";

/** Runs the first server and client of the README unchanged. */
let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(import.meta.dirname, "tmp-readme-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

test("the first server and client print what a newcomer waits for", async () => {
  const port = await freePort();
  const readme = readFileSync(join(import.meta.dirname, "../README.md"), "utf8");
  const programs = [...readme.matchAll(/```ts\n([\s\S]*?)```/g)].map(([, program = ""]) => program);
  expect(programs).toHaveLength(2);
  for (const [index, program] of programs.entries()) {
    writeFileSync(join(folder, index === 0 ? "server.ts" : "client.ts"), program.replaceAll(":7000", `:${port}`));
  }

  const server = run("server.ts");
  try {
    await server.prints(`serving at tcp://127.0.0.1:${port}`);
    for (const count of [1, 2]) {
      const client = run("client.ts");
      await client.prints(`the counter stands at ${count}`);
      expect(await client.ended).toBe(0);
    }
  } finally {
    server.child.kill("SIGTERM");
  }
  expect(await server.ended).toBe(0);
});

function run(file: string) {
  const child = spawn(process.execPath, ["--conditions=hawser-source", "--import", "tsx", file], { cwd: folder });
  let output = "";
  const ended = new Promise((resolve) => child.once("close", resolve));
  const prints = (text: string) =>
    new Promise((resolve, reject) => {
      const look = (chunk = "") => {
        output += chunk;
        if (output.includes(text)) resolve(undefined);
      };
      child.stdout.on("data", look);
      child.stderr.on("data", look);
      void ended.then(() => reject(new Error(`${file} ended without "${text}": ${output}`)));
      look();
    });
  return { child, ended, prints };
}

function freePort() {
  return new Promise<number>((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}
