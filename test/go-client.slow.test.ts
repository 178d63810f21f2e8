import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { describe, expect, test } from "vitest";
import { testExampleClient } from "./example-clients/cases.ts";
import { ChildServer, freePort } from "./support/child-server.ts";
import { sharedDirectory } from "./support/directories.ts";

/** Tests the Go client with a real server. */
const example = join(import.meta.dirname, "../examples/go-client");
const missing = process.env["CI"] === undefined && spawnSync("go", ["version"]).status !== 0;
const folder = sharedDirectory();

test("a client in Go goes on with its session after the server was killed", async ({ skip }) => {
  if (missing) skip("there is no go");
  const program = join(folder, "client");
  const build = spawnSync("go", ["build", "-o", program, "."], { cwd: example, encoding: "utf8" });
  expect(build.stderr).toBe("");
  expect(spawnSync("gofmt", ["-l", "."], { cwd: example, encoding: "utf8" }).stdout).toBe("");

  const address = `127.0.0.1:${await freePort()}`;
  const script = new URL("../examples/key-value/server.ts", import.meta.url);
  const server = new ChildServer(script, ["--address", `tcp://${address}`, "--data", join(folder, "data")]);
  await server.start();
  const client = spawn(program, [address], { stdio: ["pipe", "pipe", "inherit"] });
  try {
    const lines: string[] = [];
    for await (const line of createInterface({ input: client.stdout })) {
      lines.push(line);
      if (!line.startsWith("Kill the server")) continue;
      await server.end("SIGKILL");
      // The client submits while nobody is there, and the server gets the command when it is back.
      client.stdin.write("\n");
      await server.start();
    }
    const [, session] = /^session ([0-9a-f-]{36}), version 2$/.exec(lines[0] ?? "") ?? [];
    expect(lines.slice(1)).toEqual([
      "the server says: greeting is now hello",
      "greeting is hello",
      "Kill the server and start it again. Then press Enter.",
      "the server says: greeting is now bonjour",
      "greeting is bonjour",
      `still session ${session}`,
    ]);
    expect(client.exitCode ?? (await once(client, "exit"))[0]).toBe(0);
  } finally {
    client.kill();
    await server.end("SIGTERM");
  }
});

test("a client in Go says in a line that nobody is there", async ({ skip }) => {
  if (missing) skip("there is no go");
  const { stderr, status } = spawnSync("go", ["run", ".", `127.0.0.1:${await freePort()}`], {
    cwd: example,
    encoding: "utf8",
  });
  expect(stderr).toMatch(/refused\nexit status 1\n$/);
  expect(status).toBe(1);
});

describe("a client in Go", () => {
  testExampleClient(({ skip }, args) => {
    if (missing) skip("there is no go");
    const [program, overlay] = [join(folder, "cases"), join(folder, "overlay.json")];
    if (!existsSync(program)) {
      const main = join(import.meta.dirname, "example-clients/client.go");
      writeFileSync(overlay, JSON.stringify({ Replace: { [join(example, "main.go")]: main } }));
      const build = spawnSync("go", ["build", "-overlay", overlay, "-o", program, "."], {
        cwd: example,
        encoding: "utf8",
      });
      expect(build.stderr).toBe("");
    }
    return spawn(program, args);
  }, "connects again");
});
