import { execFileSync, type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ChildServer, freePort } from "./support/child-server.ts";
import { copyClone } from "./support/copy-clone.ts";
import { sharedDirectory } from "./support/directories.ts";

/** Runs the examples through npm, like a user. */
const root = join(import.meta.dirname, "..");
const directory = sharedDirectory();

/** `npm start` brings the build up to date, which would disturb the other tests in this checkout. */
const clone = join(directory, "hawser");
beforeAll(() => {
  copyClone(clone);
  execFileSync("npm", ["run", "build"], { cwd: clone, stdio: "pipe" });
});

function npm(script: string, ...args: string[]): SpawnSyncReturns<string> {
  const cwd = script === "start" ? clone : root;
  return spawnSync("npm", ["run", "--silent", script, "--", ...args], { cwd, encoding: "utf8" });
}

test("npm start runs the README's service through a kill, and ends by itself without a terminal", () => {
  const result = npm("start");
  expect(result.stdout).toMatch(/kill -9.*✓ no command was applied twice.*✓ no command was lost.*✓ nobody else/s);
  expect(result).toMatchObject({ status: 0, stderr: "" });
});

test("the key-value demo shows that everything it says is so", async () => {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const result = npm(
    "example",
    "examples/key-value/demo.ts",
    "--once",
    "--address",
    address,
    "--data",
    join(directory, "demo"),
  );
  expect(result.stdout).toContain("kill -9");
  expect(result.stdout).toContain("✓ no command was applied twice");
  expect(result.stdout).toContain("✓ no command was lost");
  expect(result.stdout).not.toContain("FAILED");
  expect(result.status).toBe(0);
});

test("the counter's demo shows that everything it says is so", () => {
  const result = npm("example", "examples/counter/demo.ts");
  expect(result.stdout).toContain("✓ it is refused");
  expect(result.stdout).not.toContain("FAILED");
  expect(result.stdout.trimEnd().split("\n").at(-1)).toBe("All checks passed.");
  expect(result.status).toBe(0);
});

describe("npm run kv", () => {
  let address = "";
  let server: ChildServer;
  beforeAll(async () => {
    address = `tcp://127.0.0.1:${await freePort()}`;
    const script = new URL("../examples/key-value/server.ts", import.meta.url);
    server = new ChildServer(script, ["--address", address, "--data", join(directory, "kv")]);
    await server.start();
  });
  afterAll(async () => {
    expect(await server.end("SIGTERM")).toBe(0);
  });

  test("set, get and watch", async () => {
    expect(npm("kv", "--address", address, "get", "greeting")).toMatchObject({
      status: 1,
      stderr: "greeting has no value\n",
    });
    expect(npm("kv", "--address", address, "set", "greeting", "hello")).toMatchObject({
      status: 0,
      stdout: "greeting = hello\n",
    });
    expect(npm("kv", "--address", address, "get", "greeting")).toMatchObject({ status: 0, stdout: "hello\n" });

    const watch = spawn("npm", ["run", "--silent", "kv", "--", "--address", address, "watch", "greeting"], {
      cwd: root,
      detached: true,
    });
    const [first] = await once(createInterface({ input: watch.stderr }), "line");
    expect(first).toBe("greeting is now hello; watching, Ctrl+C ends");
    const change = once(createInterface({ input: watch.stdout }), "line");
    npm("kv", "--address", address, "set", "greeting", "bonjour");
    expect(await change).toEqual(["bonjour"]);
    const exited = once(watch, "exit");
    process.kill(-(watch.pid ?? 0), "SIGINT"); // A terminal signals the whole process group.
    await exited;
  });

  test("a second server on the same data", () => {
    const second = npm(
      "example",
      "examples/key-value/server.ts",
      "--address",
      "tcp://127.0.0.1:0",
      "--data",
      join(directory, "kv"),
    );
    expect(second.status).toBe(2);
    expect(second.stderr).toContain(join(directory, "kv"));
    expect(second.stderr.trim().split("\n")).toHaveLength(1);
  });
});

describe("bad input is one clear line and exit code 2", () => {
  test.each([
    ["kv", ["delete", "x"], 'there is no command "delete"'],
    ["kv", ["set", "x"], "set takes 2 arguments, not 1"],
    ["kv", ["--colour", "get", "x"], "Unknown option '--colour'"],
    ["kv", ["--address", "nonsense", "get", "x"], 'address "nonsense" cannot be used'],
    ["start", ["--twice"], "Unknown option '--twice'"],
    ["example", ["examples/key-value/server.ts", "--address", "nonsense"], 'address "nonsense" cannot be used'],
    ["example", ["examples/key-value/server.ts", "--data", "/dev/null/data"], "/dev/null/data"],
    ["example", ["examples/key-value/server.ts", "--member", "a"], "--member needs --etcd"],
    [
      "example",
      ["examples/key-value/server.ts", "--etcd", "http://127.0.0.1:2379"],
      "--etcd needs --member and --members",
    ],
    [
      "example",
      ["examples/key-value/server.ts", "--etcd", "http://127.0.0.1:2379", "--member", "a", "--members", "b"],
      "is not of the form NAME=ADDRESS",
    ],
    ["tickets", ["--port", "many"], "--port is many, it must be a number up to 65535"],
    ["cluster", ["--twice"], "Unknown option '--twice'"],
    ["codegen", ["--colour"], "--colour"],
  ])("npm run %s -- %j", (script, args, problem) => {
    const result = npm(script, ...args);
    expect(result.stderr.split("\n")[0]).toContain(problem);
    expect(result.status).toBe(2);
  });

  test("the key-value demo when the port is in use", async () => {
    const blocker = createServer().listen(0, "127.0.0.1");
    await once(blocker, "listening");
    const address = blocker.address();
    const port = typeof address === "object" ? address?.port : undefined;
    const child = spawn(
      "npm",
      [
        "run",
        "--silent",
        "example",
        "--",
        "examples/key-value/demo.ts",
        "--once",
        "--address",
        `tcp://127.0.0.1:${port}`,
        "--data",
        join(directory, "blocked"),
      ],
      { cwd: root },
    );
    let complaint = "";
    child.stderr.on("data", (text) => {
      complaint += text;
    });
    const [status] = await once(child, "exit");
    blocker.close();
    expect(complaint).toContain(`127.0.0.1:${port}`);
    expect(status).toBe(2);
  });
});
