import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { HttpListener } from "../../runtime/service/http/connections/listener.ts";
import { useLimits } from "../support/use-limits.ts";
import { post, startBank, watch } from "./stage.ts";

/** Tests the parts of HTTP/1.1 that `fetch` never uses. */
function open(url: string): { readonly socket: Socket; text(): string } {
  const socket = connect(Number(new URL(url).port), "127.0.0.1");
  let text = "";
  socket.on("data", (piece) => (text += piece)).on("error", () => {});
  onTestFinished(() => void socket.destroy());
  return { socket, text: () => text };
}

const head = (line: string, ...headers: readonly string[]) =>
  [`${line} HTTP/1.1`, "Host: localhost", ...headers, "\r\n"].join("\r\n");

test("watches and polls that wait behind another answer end with their connection", async () => {
  useLimits({ httpCallerWatchesMax: 2, httpCallerRequestsMax: 1, httpPollMs: 300_000 });
  const { url, http } = await startBank();
  // Only a program's own server begins a request before the previous one is answered.
  const own = createServer((request, response) => void http.handle(request, response)).listen(0, "127.0.0.1");
  onTestFinished(() => own.close().closeAllConnections());
  await once(own, "listening");
  const { socket, text } = open(`http://127.0.0.1:${(own.address() as AddressInfo).port}`);
  socket.write(head("GET /watch/GetMine").repeat(2) + head("POST /work/Letter"));
  await expect.poll(text).toContain("data:");
  socket.destroy();
  for (const _ of [1, 2])
    await expect.poll(async () => (await watch(`${url}/watch/GetMine`)).response.status).toBe(200);
  expect((await post(`${url}/commands/Sign`)).status).toBe(200);
});

test("a stop does not wait for the answers of a connection that has ended", async () => {
  useLimits({ httpStopTimeoutMs: 3_600_000 });
  let count = 0;
  const listener = new HttpListener({ address: "http://127.0.0.1:0" }, () => (count += 1));
  await listener.listen(() => {});
  const { socket } = open(listener.address);
  socket.write(head("GET /").repeat(20));
  await expect.poll(() => count).toBe(1);
  socket.destroy();
  await listener.stop();
});

test("a target may be a whole URL, whose host then counts", async () => {
  const { socket, text } = open((await startBank()).url);
  socket.write(head("POST http://localhost:8080/commands/Sign") + head("POST http://rebound.example/commands/Sign"));
  await expect.poll(() => text().match(/HTTP\/1.1 \d+/g)).toEqual(["HTTP/1.1 200", "HTTP/1.1 403"]);
});

test("HEAD gives the headers of the document", async () => {
  const { url } = await startBank();
  const { status, headers } = await fetch(`${url}/openapi.json`, { method: "HEAD" });
  expect([status, headers.get("content-type")]).toEqual([200, "application/json"]);
});

test("a caller may wait for 100 Continue", async () => {
  const { socket, text } = open((await startBank()).url);
  socket.write(
    head("POST /commands/Sign", "Expect: 100-continue", "Content-Type: application/json", "Content-Length: 2"),
  );
  await expect.poll(text).toContain("100 Continue");
  socket.write("{}");
  await expect.poll(text).toContain("Signed");
});

test("the handler does not reject if the program's own time limit has answered before it", async () => {
  const { http } = await startBank();
  let handled: Promise<void> | undefined;
  const own = createServer((request, response) => {
    handled = http.handle(request, response);
    response.writeHead(503).end();
  });
  await once(own.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void own.close());
  expect((await post(`http://127.0.0.1:${(own.address() as AddressInfo).port}/work/Letter`)).status).toBe(503);
  await handled;
});

test("an offer of another protocol is answered in its turn", async () => {
  const responses: ServerResponse[] = [];
  const listener = new HttpListener({ address: "http://127.0.0.1:0" }, ({ url }, response) =>
    url === "/slow" ? responses.push(response) : response.end("quick"),
  );
  listener.upgradeAt("/hawser", () => {});
  await listener.listen(() => {});
  onTestFinished(() => listener.stop());
  const { socket, text } = open(listener.address);
  socket.write(head("GET /slow") + head("GET /", "Connection: Upgrade", "Upgrade: h2c"));
  await expect.poll(() => responses.length).toBe(1);
  responses[0]?.end("slow");
  await expect.poll(text).toMatch(/slow.*quick$/s);
});
