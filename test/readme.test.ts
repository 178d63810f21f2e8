import { execSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePort } from "./support/child-server.ts";
import { copyClone } from "./support/copy-clone.ts";
import { useRegistry } from "./support/registry.ts";
import { root } from "./support/run-program.ts";

/** Follows the README as a newcomer does: its commands and files as printed, except for the port. */
useRegistry();
const readme = readFileSync(join(root, "README.md"), "utf8");
const [, install = "", run = ""] = [...readme.matchAll(/```sh\n([\s\S]*?)```/g)].map(([, block]) => block);
const [generate = "", server = "", client = ""] = run.split("\n");
const folder = mkdtempSync(join(tmpdir(), "hawser-readme-"));
const project = join(folder, "project");
const options = { cwd: project, env: { ...process.env, npm_config_prefer_offline: "true" } };

beforeAll(async () => {
  copyClone(join(folder, "hawser"));
  mkdirSync(project);
  const port = await freePort();
  for (const [, name = "", text = ""] of readme.matchAll(/^`([\w.]+)`.*:\n\n```(?:ts|yaml)\n([\s\S]*?)```/gm)) {
    writeFileSync(join(project, name), text.replaceAll(":7000", `:${port}`));
  }
  type(`set -e\n${install}${generate}`);
});

afterAll(() => rmSync(folder, { recursive: true }));

test("the client prints 5, and 10 after a kill of the server", async () => {
  for (const total of [5, 10]) {
    await using _server = await startServer();
    expect(type(client)).toBe(`the total is ${total}\n`);
  }
});

test("the programs have no error of types", () => {
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const settings = ["--noEmit", "--strict", "--module", "nodenext", "--types", "node"];
  const typeRoots = ["--typeRoots", join(root, "node_modules/@types")];
  const args = [tsc, ...settings, ...typeRoots, "server.mts", "client.mts"];
  expect(spawnSync(process.execPath, args, { ...options, encoding: "utf8" })).toMatchObject({ stdout: "", status: 0 });
});

function type(commands: string): string {
  return execSync(commands, { ...options, encoding: "utf8", stdio: "pipe" });
}

/** Resolves when the server serves. It has a process group of its own, because npx and tsx start further processes. */
async function startServer(): Promise<AsyncDisposable> {
  const child = spawn(server, { ...options, shell: true, detached: true, stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(child, "close");
  const [line] = await Promise.race([once(createInterface({ input: child.stdout }), "line"), closed]);
  expect(line).toMatch(/^serving at tcp:/);
  return {
    async [Symbol.asyncDispose]() {
      process.kill(-Number(child.pid), "SIGKILL");
      await closed;
    },
  };
}
