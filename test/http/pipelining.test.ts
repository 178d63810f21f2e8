import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { HttpListener } from "../../runtime/service/http/connections/listener.ts";
import { limits } from "../../runtime/service/http/limits.ts";
import { until } from "../support/until.ts";
import { startBank } from "./stage.ts";

const head = (line: string, ...headers: readonly string[]) =>
  [`${line} HTTP/1.1`, "Host: localhost", ...headers, "\r\n"].join("\r\n");
const GET = head("GET /");
const LAST = head("GET /last", "Connection: close");
const OFFER = ["Connection: Upgrade", "Upgrade: h2c"];

function open(port: number): Socket {
  const socket = connect(port, "127.0.0.1").setEncoding("latin1");
  onTestFinished(() => void socket.destroy());
  return socket;
}

/** A listener that returns each path and body, but answers nothing until `release` is called. */
async function heldListener() {
  const state = { openCount: 0, openCountMax: 0, socket: undefined as Socket | undefined, release() {} };
  const released = new Promise<void>((resolve) => (state.release = resolve));
  const listener = new HttpListener({ address: "http://127.0.0.1:0" }, async (request, response) => {
    state.socket = request.socket;
    state.openCount += 1;
    state.openCountMax = Math.max(state.openCountMax, state.openCount);
    response.once("close", () => (state.openCount -= 1));
    await released;
    response.end(`<${request.url} ${Buffer.concat(await request.toArray())}>`);
  });
  await listener.listen(() => {});
  onTestFinished(() => listener.stop());
  return { state, listener, socket: open(Number(new URL(listener.address).port)) };
}

const answersOf = async (socket: Socket) => (await socket.toArray()).join("").match(/<.*?>/g);

test("a connection holds one request at a time, is not read far ahead, and gets all answers", async () => {
  const { state, socket } = await heldListener();
  socket.write(GET.repeat(9_999) + LAST);
  await until(() => state.socket?.isPaused() === true);
  expect(state.socket?.bytesRead).toBeLessThan(256 * 1024);
  state.release();
  expect(await answersOf(socket)).toHaveLength(10_000);
  expect(state.openCountMax).toBe(1);
});

test("a caller that leaves is noticed although more of its requests wait", async () => {
  const { state, socket } = await heldListener();
  socket.write(GET.repeat(20));
  await until(() => state.openCount > 0);
  socket.destroy();
  await until(() => state.openCount === 0);
  expect(state.openCountMax).toBe(1);
});

test("an offer of an upgrade keeps its body, its connection, and the requests behind it", async () => {
  const { state, listener, socket } = await heldListener();
  listener.upgradeAt("/socket", () => {});
  const withBody = (path: string) => `${head(`POST ${path}`, ...OFFER, "Content-Length: 4")}body`;
  socket.write(head("GET /a", ...OFFER) + withBody("/b") + withBody("/socket") + head("GET /c"));
  await until(() => state.openCount > 0);
  socket.write(LAST);
  state.release();
  expect(await answersOf(socket)).toEqual(["</a >", "</b body>", "</socket body>", "</c >", "</last >"]);
});

test("an upgrade waits for the earlier answers, and gets every byte behind it", async () => {
  const { state, listener, socket } = await heldListener();
  listener.upgradeAt("/socket", (_, upgraded, first) => {
    upgraded.write(first);
    upgraded.pipe(upgraded);
  });
  const rest = `<${"x".repeat(200_000)}>`;
  socket.write(GET + head("GET /socket", "Connection: Upgrade", "Upgrade: websocket") + rest);
  await until(() => state.socket?.isPaused() === true);
  state.release();
  socket.once("data", () => socket.end());
  expect(await answersOf(socket)).toEqual(["</ >", rest]);
});

test("a program's own server answers a short pipeline, and closes a connection with a longer one", async () => {
  const { http } = await startBank();
  let requestCount = 0;
  const own = createServer((request, response) => {
    requestCount += 1;
    void http.handle(request, response);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => own.close().closeAllConnections());
  await once(own, "listening");
  const { port } = own.address() as AddressInfo;
  const short = open(port);
  short.write(GET.repeat(limits.httpPipelinedRequestsMax) + LAST);
  expect((await short.toArray()).join("").match(/HTTP\/1\.1 404 /g)).toHaveLength(limits.httpPipelinedRequestsMax + 1);

  requestCount = 0;
  const long = open(port).on("error", () => {});
  long.resume().write(GET.repeat(999) + LAST);
  await until(() => long.closed);
  expect(requestCount).toBe(limits.httpPipelinedRequestsMax + 2);
});
