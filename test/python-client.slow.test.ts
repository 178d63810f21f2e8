import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { startServer, typed } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { describe, expect, type TestContext, test } from "vitest";
import { KeyValueStore, storeCodec } from "../examples/key-value/state-machine.ts";
import { testExampleClient } from "./example-clients/cases.ts";
import { ChildServer, freePort } from "./support/child-server.ts";
import { sharedDirectory } from "./support/directories.ts";
import { isPythonMissing, pythonWith } from "./support/python.ts";

/** Tests the Python client with real servers. */
const root = join(import.meta.dirname, "..");
const example = join(root, "examples/python-client");
const missing = isPythonMissing();
const env = missing ? {} : await pythonWith("pyzmq", example);
const folder = sharedDirectory();

describe("python3", () => {
  test("is a client of a server with LMDB, twice", async ({ skip }) => {
    const address = `127.0.0.1:${await freePort()}`;
    const script = new URL("../examples/key-value/server.ts", import.meta.url);
    const server = new ChildServer(script, [
      "--address",
      `tcp://${address}`,
      "--data",
      join(folder, "data"),
      "--accept-dealers",
    ]);
    await server.start();
    try {
      for (const _ of [1, 2]) {
        const { code, output } = await run(skip, "client.py", address);
        expect(output).toMatch(/^session [0-9a-f-]{36}, version 2$/m);
        const answers = [
          ...output.matchAll(
            /answer (ClientResponse\(request_id=1, result=b'', commit_index=\d+, first_index=None\))$/gm,
          ),
        ].map(([, answer]) => answer);
        expect(answers).toHaveLength(2);
        expect(new Set(answers).size).toBe(1);
        expect(output).toContain("greeting is bonjour: request 1 was applied once\nnobody is None\nclosed: SHUTDOWN\n");
        expect(code).toBe(0);
      }
    } finally {
      await server.end("SIGTERM");
    }
  });

  test("is a client of a server that speaks version 1 only", async ({ skip }) => {
    await using server = await startServer({
      memberId: "node-1",
      address: "tcp://127.0.0.1:0",
      engine: memoryEngine(),
      stateMachine: typed(storeCodec, new KeyValueStore()),
      protocolVersionMax: 1,
      acceptDealers: true,
    });
    const { code, output } = await run(skip, "client.py", server.address.slice("tcp://".length));
    expect(output).toContain("version 1\n");
    expect(output).toContain("request 1 was applied once");
    expect(code).toBe(0);
  });

  test("says in a line that nobody is there", async ({ skip }) => {
    const { code, output } = await run(skip, "client.py", `127.0.0.1:${await freePort()}`);
    expect(output).toMatch(/^.*refused\n$/i);
    expect(code).toBe(1);
  });

  test("names the setting that its server lacks", async ({ skip }) => {
    const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport: () => {} };
    await using server = await startServer({ ...options, stateMachine: typed(storeCodec, new KeyValueStore()) });
    const outcome = await run(skip, "client.py", server.address.slice("tcp://".length));
    expect(outcome).toEqual({ code: 1, output: expect.stringContaining("start the server with --accept-dealers") });
  });

  testExampleClient(({ skip }, args) => {
    if (missing) skip("there is no python3");
    return spawn("python3", [join(import.meta.dirname, "example-clients/client.py"), ...args], { env });
  }, "ends");

  async function run(
    skip: TestContext["skip"],
    script: string,
    ...args: readonly string[]
  ): Promise<{ readonly code: unknown; readonly output: string }> {
    if (missing) skip("there is no python3");
    const child = spawn("python3", [join(example, script), ...args], { env });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (text) => {
        output += text;
      });
    }
    const [code] = await once(child, "close");
    return { code, output };
  }
});
