import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect as tcpConnect } from "node:net";
import { join } from "node:path";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { freePort } from "../support/child-server.ts";
import { Stage } from "../support/interop.ts";
import { nginxPath, nginxProblem, startNginx } from "../support/nginx.ts";
import { sourceFlags } from "../support/node-flags.ts";

/** Runs the programs for frameworks and the configuration of nginx that the manual shows. */
const stage = new Stage();
afterEach(() => stage.clear());
const pages = ["../../examples/web-servers/README.md", "../../docs/services/other-machines.md"]
  .map((path) => readFileSync(join(import.meta.dirname, path), "utf8"))
  .join("\n");

function blocksOf(language: string): readonly string[] {
  return [...pages.matchAll(new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``, "g"))].map(([, block = ""]) => block);
}

function start(program: string, args: readonly string[]): void {
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "inherit"] });
  const ended = once(child, "exit");
  stage.defer(() => {
    child.kill();
    return ended;
  });
}

async function askAndReset(port: number, path: string): Promise<void> {
  const socket = tcpConnect(port, "127.0.0.1").on("error", () => {});
  const request = `GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n`;
  await new Promise((resolve) => socket.write(request, () => socket.resetAndDestroy().once("close", resolve)));
}

describe("frameworks", () => {
  const packages = ["express@5.3.0", "fastify@5.12.10", "@fastify/websocket@11.3.8", "socket.io@4.8.4"];
  let folder = "";
  beforeAll(() => {
    // Within the project and without a package.json, so that the programs find hawser.
    folder = mkdtempSync(join(import.meta.dirname, "../tmp-frameworks-"));
    const quiet = ["--no-save", "--no-audit", "--no-fund", "--ignore-scripts", "--prefer-offline"];
    execFileSync("npm", ["install", "--prefix", folder, ...quiet, ...packages], { stdio: "pipe" });
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test.each([
    ["express", "/chat", "welcome"],
    ["fastify", "/chat", "welcome"],
    ["socket.io", "/socket.io/?EIO=4&transport=websocket", "sid"],
  ])("%s serves hawser beside its own WebSockets, even if a token takes long to check", async (name, path, word) => {
    const [head = "", ...examples] = blocksOf("js");
    const port = await freePort();
    const slowly = 'noServer: true, user: () => new Promise((resolve) => setTimeout(resolve, 1_200, "ann"))';
    const program = head.replace("noServer: true", slowly) + examples.find((text) => text.includes(`from "${name}"`));
    writeFileSync(join(folder, `${name}.mjs`), program.replaceAll("8080", String(port)));
    start(process.execPath, [...sourceFlags, join(folder, `${name}.mjs`)]);
    const members = { a: `ws://127.0.0.1:${port}/hawser` };
    await using client = await connect({ members, transport: webSocket(), connectTimeoutMs: 120_000 });
    expect(Buffer.from(await client.submit(Buffer.from("hello"))).toString()).toBe("hello");
    for (const foreign of ["/hawser/", "/chat", "/other"]) await askAndReset(port, foreign);
    const other = new WebSocket(`ws://127.0.0.1:${port}${path}`);
    expect(String((await once(other, "message"))[0])).toContain(word);
    other.terminate();
  });
});

test("nginx carries frames, and the server sees the client's address and origin", async ({ skip }) => {
  if (nginxPath === undefined && process.env["CI"] === undefined) skip(nginxProblem);
  const options = { proxies: 1, origins: ["https://example.com"], user: () => "ann" };
  const server = await stage.listen(webSocketServer(options), { address: "ws://127.0.0.1:0/hawser", echoes: true });
  const { url, ca } = await startNginx(blocksOf("nginx")[0] ?? "", new URL(server.listener.address).host);

  function visit(origin: string) {
    class Page extends WebSocket {
      constructor(address: string | URL, protocols: string[]) {
        const headers = { "x-forwarded-for": "192.0.2.66" };
        super(address, protocols, { origin, headers, ca });
      }
    }
    return stage.connect(
      webSocket({ token: "x".repeat(7_000), WebSocket: Page }),
      `${url.replace("https", "wss")}/hawser`,
    );
  }
  await expect.poll(() => visit("http://localhost:3000").lost.next()).toContain("does not admit pages of this origin");
  const long = "x".repeat(1024 * 1024);
  expect((await visit("https://example.com").echo(long)) === long).toBe(true);
  const { client } = await server.connected.next();
  expect(client).toMatchObject({ address: "127.0.0.1", origin: "https://example.com", user: "ann" });
});
