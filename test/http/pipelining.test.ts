import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { HttpListener } from "../../runtime/http/connections/listener.ts";
import { limits } from "../../runtime/http/limits.ts";

const GET = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";
const LAST = "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

/** A listener that returns each body, but answers nothing until `release` is called. */
async function heldListener() {
  const state = { requestCount: 0, release() {} };
  const released = new Promise<void>((resolve) => (state.release = resolve));
  const listener = new HttpListener({ address: "http://127.0.0.1:0" }, async (request, response) => {
    state.requestCount += 1;
    await released;
    response.end(Buffer.concat(await request.toArray()));
  });
  await listener.listen(() => {});
  const socket = connect(Number(new URL(listener.address).port), "127.0.0.1").setEncoding("latin1");
  onTestFinished(async () => {
    socket.destroy();
    await listener.stop();
  });
  return { state, listener, socket };
}

test("a connection is not read while too many of its requests wait, and all are answered afterwards", async () => {
  const { state, socket } = await heldListener();
  socket.write(GET.repeat(9_999) + LAST);
  await expect.poll(() => state.requestCount).toBeGreaterThan(limits.httpPipelinedRequestsMax);
  await delay(100);
  expect(state.requestCount).toBeLessThan(limits.httpPipelinedRequestsMax + 65_536 / GET.length + 2);
  state.release();
  expect((await socket.toArray()).join("").match(/HTTP\/1\.1 200 /g)).toHaveLength(10_000);
});

test("a request that offers an upgrade behind a full queue keeps its body", async () => {
  const { state, listener, socket } = await heldListener();
  listener.upgradeAt("/socket", () => {});
  const offer =
    "POST / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 4\r\n\r\n";
  socket.write(GET.repeat(limits.httpPipelinedRequestsMax + 1) + offer);
  await expect.poll(() => state.requestCount).toBeGreaterThan(limits.httpPipelinedRequestsMax);
  socket.write(`body${LAST}`);
  state.release();
  expect((await socket.toArray()).join("")).toContain("\r\n\r\nbody");
});

test("an offer of an upgrade ends its connection, so a request behind it gets no other request's answer", async () => {
  const { state, socket } = await heldListener();
  socket.write(`GET / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n${GET}`);
  await expect.poll(() => state.requestCount).toBeGreaterThan(0);
  socket.write(LAST);
  state.release();
  const answers = (await socket.toArray()).join("").split("HTTP/1.1 ").slice(1);
  expect(answers).toEqual([expect.stringContaining("Connection: close")]);
});
