import { execFile } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocketServer } from "hawser/transport/websocket/server";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Notebook } from "../support/notebook.ts";
import { installPackages } from "../support/npm-packages.ts";
import { root } from "../support/run-program.ts";

/** Runs tests as applications write them: in Vitest and in Jest, with fake timers and under jsdom. */

/** A test of a server with its client. `timers` is `vi` or `jest`. */
const wholeService = `
  const { connect, startServer, memoryEngine, createMemoryTransport, webSocket, webSocketServer } = hawser;
  const bytes = (text) => new TextEncoder().encode(text);
  const stateMachine = {
    apply: (command, { send, session }) => (send(session.sessionId, bytes("news")), command),
    query: () => bytes("state"),
    *snapshot() { yield bytes("chunk"); },
    async restore() {},
  };
  const memory = createMemoryTransport();
  test.each([
    ["memory://a", memory, memory],
    ["tcp://127.0.0.1:0", undefined, undefined],
    ["ws://127.0.0.1:0/hawser", webSocketServer(), webSocket()],
  ])("%s", async (address, ofServer, transport) => {
    timers.useFakeTimers();
    const server = await startServer({ memberId: "a", address, transport: ofServer, engine: memoryEngine(), stateMachine, snapshotEntries: 1 });
    let session;
    const options = { members: { a: server.address }, transport, saveSession: (token) => void (session = token) };
    await (await connect(options)).disconnect();
    const client = await connect({ ...options, session: bytes("x".repeat(session.length)).map((_, at) => session[at]) });
    await client.capacity();
    const answers = await Promise.all([client.submit(bytes("one")), client.submit(bytes("two".repeat(100000))), client.query(bytes(""))]);
    expect(answers.map(({ length }) => length)).toEqual([3, 300000, 5]);
    for await (const { payload } of client.serverRequests) {
      expect(new TextDecoder().decode(payload)).toBe("news");
      break;
    }
    await client.disconnect();
    const late = client.submit(bytes("late")).catch(({ code }) => code);
    await new Promise((resolve) => nextRealTurn(resolve));
    await timers.advanceTimersByTimeAsync(61000);
    expect(await late).toBe("ERR_TIMEOUT");
    await client.connect();
    await client.close();
    await server.stop();
  }, 100000);`;

const files = {
  "late.vitest.mjs": vitestFile(""),
  "early.vitest.mjs": vitestFile("vi.useFakeTimers();"),
  "late.jest.cjs": jestFile(""),
  "early.jest.cjs": jestFile("jest.useFakeTimers();"),
  "page.jsdom.cjs": `
    // Jest's jsdom lacks these two, so applications add them.
    Object.assign(globalThis, { TextEncoder: require("util").TextEncoder, TextDecoder: require("util").TextDecoder });
    const { connect } = require("./page.cjs");
    test("a page", async () => {
      jest.useFakeTimers();
      const client = await connect({ members: { a: process.env.ADDRESS } });
      expect(new TextDecoder().decode(await client.submit(new TextEncoder().encode("add one")))).toBe("1");
      await client.close();
    }, 100000);`,
  "vitest.config.mjs": 'export default { test: { include: ["*.vitest.mjs"], environment: "jsdom", globals: true } };',
  "jest.config.cjs": `module.exports = { projects: [
    { testMatch: ["**/*.jest.cjs"], transform: {} },
    { testMatch: ["**/*.jsdom.cjs"], transform: {}, testEnvironment: "jsdom" },
  ] };`,
};

/** `first` runs before the package is loaded. */
function vitestFile(first: string): string {
  return `const timers = vi, nextRealTurn = setTimeout; ${first} const hawser = await import("./hawser.mjs"); ${wholeService}`;
}

function jestFile(first: string): string {
  return `const timers = jest, nextRealTurn = setTimeout; ${first} const hawser = require("./hawser.cjs"); ${wholeService}`;
}

let folder = "";
beforeAll(async () => {
  // With jsdom 31 no WebSocket opens under Vitest, because the two disagree on the class `Event`.
  folder = await installPackages(["jest@30.5.2", "jest-environment-jsdom@30.5.2", "jsdom@26.1.0", "vitest@5.1.2"]);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const all = ["server", "server/memory", "transport/memory", "transport/websocket", "transport/websocket/server"];
  await bundle("hawser.mjs", all, "node");
  await bundle("hawser.cjs", all, "node");
  await bundle("page.cjs", [], "browser");
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Makes one file of the client and other entry points, because neither runner loads the sources as Node does. */
async function bundle(name: string, entries: readonly string[], platform: "node" | "browser"): Promise<void> {
  const contents = [
    'export { connect } from "hawser/client";',
    ...entries.map((entry) => `export * from "hawser/${entry}";`),
  ];
  await build({
    stdin: { contents: contents.join("\n"), resolveDir: root },
    outfile: join(folder, name),
    format: name.endsWith(".mjs") ? "esm" : "cjs",
    platform,
    target: "node26",
    bundle: true,
    external: ["ws", "zeromq", "sodium-native"],
    conditions: ["hawser-source"],
    ...(name === "hawser.cjs" ? { define: { "import.meta.url": "__filename" } } : {}),
    logLevel: "error",
  });
}

/** Resolves with a runner's output, whether its tests pass or fail. */
async function run(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const options = { cwd: folder, env: { PATH: process.env["PATH"], NO_COLOR: "1", ...env } };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program, ...args], options).catch(
    (failed) => failed,
  );
  return `${stdout}${stderr}`;
}

test("Vitest", async () => {
  expect(await run("node_modules/vitest/vitest.mjs", ["run", "--maxWorkers=1"])).toMatch(
    /Tests +6 passed \(6\)\n +Start/,
  );
});

test("Jest", async () => {
  await using server = await startServer({
    memberId: "a",
    address: "ws://127.0.0.1:0/hawser",
    transport: webSocketServer(),
    engine: memoryEngine(),
    stateMachine: new Notebook(),
  });
  const output = await run("node_modules/jest/bin/jest.js", ["--runInBand"], { ADDRESS: server.address });
  expect(output).toMatch(/Tests: +7 passed, 7 total/);
});
