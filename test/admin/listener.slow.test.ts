import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { Server as HttpServer } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import type { AdminEndpoint } from "hawser/admin";
import { expect, test, vi } from "vitest";
import { ask, cleanup, serve } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { answerOn, connected, talk } from "./raw-connection.ts";

const HEAD = "HTTP/1.1\r\nHost: localhost\r\n";
const UPGRADE = `GET /healthz ${HEAD}Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n`;
const CONNECT = `CONNECT localhost:1 ${HEAD}\r\n`;

/** Starts a server with an endpoint in a process that may have this many file descriptors. */
async function child(descriptors: number): Promise<AdminEndpoint> {
  const node = [process.execPath, ...sourceFlags, join(import.meta.dirname, "endpoint.child.ts")];
  const running = spawn("sh", ["-c", `ulimit -n ${descriptors} && exec "$@"`, "sh", ...node], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  cleanup(() => running.kill("SIGKILL"));
  const [line] = await Promise.race([once(running.stdout, "data"), once(running, "exit")]);
  return { address: String(line).trim() } as AdminEndpoint;
}

test("a connection that is reset at any stage ends nothing else", async () => {
  const admin = await child(1_024);
  const requests = [
    `GET / ${HEAD}\r\n`,
    `GET /api/sessions ${HEAD}\r\n`,
    `GET / ${HEAD}\r\n`.repeat(100),
    `POST / ${HEAD}Expect: 100-continue\r\nContent-Length: 9\r\n\r\nhalf`,
    `GET / ${HEAD}Expect: more\r\n\r\n`,
    `GET / ${HEAD}X: ${"x".repeat(9_000)}\r\n\r\n`,
    "\x16\x03\x01\r\n\r\n",
    UPGRADE,
    CONNECT,
  ];
  for (const request of requests) {
    for (const length of [0, 5, request.length - 2, request.length]) {
      const socket = await connected(admin.address);
      await new Promise((resolve) => socket.write(request.slice(0, length), resolve));
      socket.resetAndDestroy();
    }
    const socket = await connected(admin.address);
    await Promise.race([answerOn(socket, request), new Promise((resolve) => socket.once("close", resolve))]);
    if (!socket.destroyed) socket.resetAndDestroy();
    expect(await ask(admin, "/healthz")).toMatchObject({ status: 200 });
  }
});

test("an upgrade is ignored, and CONNECT closes its connection", async () => {
  const { admin } = await serve();
  expect(await answerOn(await connected(admin.address), UPGRADE)).toMatch(/^HTTP\/1\.1 200 /);
  expect(await talk(admin.address, CONNECT)).toBe("");
});

test("an endpoint whose connections have used up the file descriptors serves again later", async () => {
  const admin = await child(64);
  const sockets = await Promise.all(Array.from({ length: 60 }, () => connected(admin.address)));
  // The endpoint itself would allow this many, so a connection that is closed shows the lack.
  await Promise.race(sockets.map((socket) => new Promise((resolve) => socket.resume().once("close", resolve))));
  for (const socket of sockets) socket.destroy();
  await expect.poll(() => ask(admin, "/healthz").catch(() => undefined)).toMatchObject({ status: 200 });
});

test("an error of accept, which Linux seldom passes on, ends nothing", async () => {
  const listen = vi.spyOn(HttpServer.prototype, "listen");
  cleanup(() => listen.mockRestore());
  const { admin } = await serve();
  (listen.mock.contexts[0] as HttpServer).emit("error", Object.assign(new Error("accept ENFILE"), { code: "ENFILE" }));
  expect(await ask(admin, "/healthz")).toMatchObject({ status: 200 });
});

test("only one worker of node:cluster gets an address", async () => {
  const args = [...sourceFlags, join(import.meta.dirname, "workers.child.ts"), `http://127.0.0.1:${await freePort()}`];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toBe("ERR_ADDRESS_IN_USE,listens\n");
});
