import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Application, limits } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { describe, expect, test } from "vitest";
import { ask, changed, cleanup, serve } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { until } from "../support/until.ts";
import { answerOn, connected, talk } from "./raw-connection.ts";

/** Makes one deadline short and puts the others a day away, so that only this one can end a connection. */
function onlyDeadline(name: keyof typeof FAR): void {
  const before = Object.fromEntries(Object.keys(FAR).map((key) => [key, limits[key as typeof name]]));
  Object.assign(limits, FAR, { [name]: 100 });
  cleanup(() => Object.assign(limits, before));
}

const DAY_MS = 86_400_000;
const FAR = {
  adminRequestTimeoutMs: DAY_MS,
  adminAnswerTimeoutMs: DAY_MS,
  adminKeepAliveMs: DAY_MS,
  closeLingerMs: DAY_MS,
};

/** Asks for more than the kernel's buffers hold, and reads nothing. */
async function clogged(address: string): Promise<Socket> {
  const socket = await connected(address);
  socket.pause();
  socket.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(400));
  return socket;
}

describe("slow and many", () => {
  test.each(["", "GET / HTTP/1.1\r\nHost: loc"])(
    "a request that does not come in time is dropped: %j",
    async (begun) => {
      onlyDeadline("adminRequestTimeoutMs");
      const { admin } = await serve();
      // Node has time limits of its own, which would end the request a minute later.
      expect(await Promise.race([talk(admin.address, begun), delay(30_000, "", { ref: false })])).toMatch(
        /^HTTP\/1\.1 408 /,
      );
    },
  );

  test("a connection without another request is closed", async () => {
    onlyDeadline("adminKeepAliveMs");
    const { admin } = await serve();
    // The header shows that the limit is not Node's own of 5 s.
    expect(await talk(admin.address, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")).toContain(
      "Keep-Alive: timeout=0",
    );
  });

  test("an answer that is not read in time is dropped", async () => {
    onlyDeadline("adminAnswerTimeoutMs");
    const { admin } = await serve();
    const socket = await clogged(admin.address);
    // A socket that does not read learns of the end by writing.
    await until(() => !socket.write("\r\n") && socket.destroyed);
    await expect.poll(() => ask(admin, "/healthz").catch(() => undefined)).toMatchObject({ status: 200 });
  });

  test("connections over the limit are closed, and those within it are served", async () => {
    const { admin } = await serve();
    const held = await Promise.all(Array.from({ length: limits.adminConnectionsMax }, () => connected(admin.address)));
    // The listener must have accepted these connections before the next one.
    await Promise.all(held.map((socket) => answerOn(socket, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")));
    await expect(ask(admin, "/healthz")).rejects.toMatchObject({ code: "ECONNRESET" });
    expect(await answerOn(held[0] as Socket, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")).toMatch(
      /^HTTP\/1\.1 200 /,
    );
    for (const socket of held) socket.destroy();
  });
});

describe("the end", () => {
  test("comes with the server's, and closes connections that are kept", async () => {
    const { server, admin } = await serve();
    const socket = await connected(admin.address);
    await answerOn(socket, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n");
    const closed = new Promise((resolve) => socket.once("close", resolve));
    await server.stop();
    await closed;
    await admin.stop();
    await expect(connected(admin.address)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  test("comes with a server that cannot go on", async () => {
    const engine = memoryEngine();
    let fail: Application["onFatal"] = () => {};
    const failing = changed(engine, "start", () => (application: Application) => {
      fail = application.onFatal;
      return engine.start(application);
    });
    const { server, admin } = await serve({ address: `http://127.0.0.1:${await freePort()}` }, { engine: failing });
    const { address } = admin;
    fail(new Error("the disk is gone"));
    await expect(server.stopped).rejects.toThrow("the disk is gone");
    await admin.stop();
    await expect(connected(address)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  test("leaves nothing that keeps a process alive after SIGTERM", async () => {
    const child = spawn(process.execPath, [...sourceFlags, join(import.meta.dirname, "endpoint.child.ts")], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    cleanup(() => child.kill("SIGKILL"));
    const ended = once(child, "exit");
    const [line] = await Promise.race([once(child.stdout, "data"), ended]);
    const address = String(line).trim();
    const socket = await connected(address);
    await answerOn(socket, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n");
    child.kill("SIGTERM");
    expect(await ended).toEqual([0, null]);
    await expect(connected(address)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  test("can come before it, and twice", async () => {
    const { server, admin } = await serve();
    await admin.stop();
    await admin.stop();
    await expect(connected(admin.address)).rejects.toMatchObject({ code: "ECONNREFUSED" });
    expect(server.status().phase).toBe("serving");
  });

  test("does not wait for one who does not read", async () => {
    onlyDeadline("closeLingerMs");
    const { admin } = await serve();
    await clogged(admin.address);
    // A request that has begun keeps its connection from counting as idle.
    (await connected(admin.address)).write("GET / HTTP/1.1\r\nHost: loc");
    await ask(admin, "/healthz");
    await admin.stop();
  });
});
