import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { writeKeyFiles } from "../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../runtime/security/keys/key-pair.ts";
import { ChildServer, freePort } from "./support/child-server.ts";
import { sourceFlags } from "./support/node-flags.ts";

/** Tests how `npm run kv` parses its arguments, and its advice when it gets no session. */
const root = join(import.meta.dirname, "..");
const directory = mkdtempSync(join(tmpdir(), "hawser-kv-"));
const script = new URL("../examples/key-value/server.ts", import.meta.url);
let address = "";
let server: ChildServer;

beforeAll(async () => {
  address = `tcp://127.0.0.1:${await freePort()}`;
  server = new ChildServer(script, ["--address", address, "--data", join(directory, "open")]);
  await server.start();
});

afterAll(async () => {
  await server.end("SIGTERM");
  rmSync(directory, { recursive: true });
});

function kv(...args: readonly string[]): { readonly status: number | null; readonly said: string } {
  const program = [...sourceFlags, "examples/key-value/kv.ts"];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...program, ...args], {
    cwd: root,
    encoding: "utf8",
  });
  return { status, said: stdout + stderr };
}

test("keys and values may begin with a dash", () => {
  expect(kv("--address", address, "set", "balance", "-5h")).toEqual({ status: 0, said: "balance = -5h\n" });
  expect(kv("set", "-a", "--", "--address", "--address", address)).toMatchObject({ status: 2 });
  expect(kv("--address", address, "set", "-a", "--", "--address")).toEqual({ status: 0, said: "-a = --address\n" });
  expect(kv("get", "balance", "--address", address)).toEqual({ status: 0, said: "-5h\n" });
});

test("where nobody listens, it says how to start a server", async () => {
  const { status, said } = kv("--address", `tcp://127.0.0.1:${await freePort()}`, "get", "x");
  expect(said).toMatch(/ECONNREFUSED.*\nnpm run example \S+server.ts starts a server\n$/);
  expect(status).toBe(1);
});

test("where a server listens that wants keys, it does not", async () => {
  const where = `tcp://127.0.0.1:${await freePort()}`;
  const files = writeKeyFiles(generateKeyPair(), { directory, name: "server", force: false });
  const keys = ["--curve-keys", files.secretPath, "--curve-clients", files.publicPath];
  const guarded = new ChildServer(script, ["--address", where, "--data", join(directory, "guarded"), ...keys]);
  await guarded.start();
  const { status, said } = kv("--address", where, "get", "x");
  await guarded.end("SIGTERM");
  expect(said).toContain('"CURVE"');
  expect(said).toContain(`npm run hawser -- doctor ${where} says what blocks the connection`);
  expect(said).not.toContain("starts a server");
  expect(status).toBe(1);
});
