import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import { Http2Caller, newTls } from "./http2-stage.ts";
import { as, outcomes, post, startBank, user } from "./stage.ts";

/** Sends one request as it is written, and returns all that comes back. */
function exchange(url: string, head: string, body = ""): Promise<string> {
  const socket = connect(Number(new URL(url).port), "127.0.0.1");
  socket.write(`${head}\r\nHost: localhost\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n${body}`);
  return text(socket);
}

test("Vary of earlier middleware is kept", async () => {
  const { http } = await startBank();
  const own = createServer((request, response) => http.handle(request, response.setHeader("Vary", "Accept-Language")));
  await once(own.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => own.close().closeAllConnections());
  const url = `http://127.0.0.1:${(own.address() as AddressInfo).port}/queries/GetMine`;
  expect((await post(url, {}, { origin: "http://localhost" })).headers.get("vary")).toBe("Accept-Language, origin");
});

test("HEAD gets the status and headers of a watch, and leaves none open", async () => {
  useLimits({ httpCallerWatchesMax: 1 });
  const { url, http } = await startBank();
  const byFetch = (path: string) => http.fetch(new Request(url + path, { method: "HEAD" }), { address: "127.0.0.1" });
  for (const head of [(path: string) => fetch(url + path, { method: "HEAD" }), byFetch]) {
    const { status, headers, body } = await head("/watch/GetMine");
    expect([status, headers.get("content-type"), body]).toEqual([200, "text/event-stream", null]);
    expect(await head("/watch/GetBalance")).toMatchObject({ status: 400, body: null });
    expect(await head("/openapi.json")).toMatchObject({ status: 200, body: null });
  }
});

test.each([
  ["/api/queries/%47etMine", 200],
  ["/%61pi/%71ueries/Get%4dine", 200],
  ["/api/queries%2FGetMine", 404],
  ["/api/queries/%2547etMine", 404],
  ["/api/queries/GetMine%", 404],
])("%s gets %i", async (path, status) => {
  const { url } = await startBank({ basePath: "/api" });
  expect(await exchange(url, `POST ${path} HTTP/1.1`)).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
});

test.each([
  ["Authorization: Bearer wrong\r\nContent-Length: 2", /^HTTP\/1.1 401 /],
  ["Authorization: Bearer token-of-ann\r\nContent-Length: 99999999", /^HTTP\/1.1 413 /],
  ["Authorization: Bearer token-of-ann\r\nContent-Length: 2", /^HTTP\/1.1 100 Continue\r\n\r\nHTTP\/1.1 200 /],
])("100 Continue comes only if the body is wanted: %j", async (headers, answer) => {
  const { url } = await startBank({ user });
  expect(await exchange(url, `POST /queries/GetMine HTTP/1.1\r\nExpect: 100-continue\r\n${headers}`, "{}")).toMatch(
    answer,
  );
});

test("100 Continue comes only if the body is wanted, over HTTP/2 too", async () => {
  const { ca, ...tls } = newTls();
  const caller = new Http2Caller(
    await (await startBank({ user })).http.listen({ address: "https://127.0.0.1:0", tls }),
    ca,
  );
  const statuses: number[] = [];
  for (const token of [{}, as("ann")]) {
    const { stream } = caller.open("POST /queries/GetMine", { expect: "100-continue", ...token });
    stream.on("continue", () => statuses.push(100) && stream.end());
    statuses.push((await once(stream, "response"))[0][":status"]);
  }
  expect(statuses).toEqual([401, 100, 200]);
});

test.each([
  ["gzip, chunked", 501],
  ["Chunked", 200],
])("Transfer-Encoding: %s gets %i", async (coding, status) => {
  const head = `POST /queries/GetMine HTTP/1.1\r\nTransfer-Encoding: ${coding}`;
  const answer = await exchange((await startBank()).url, head, "2\r\n{}\r\n0\r\n\r\n");
  expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
});

test("an Idempotency-Key with parameters is the same key", async () => {
  const { url } = await startBank();
  await post(`${url}/commands/Sign`, {}, { "idempotency-key": "a" });
  const { headers } = await post(`${url}/commands/Sign`, {}, { "idempotency-key": '"a";x=1' });
  expect(headers.get("idempotent-replayed")).toBe("true");
});

test("a batch beyond the rate gets through when it is sent whole again, and its replays are paid for", async () => {
  const { url } = await startBank({ user }, { admission: { perClient: { requestsPerSecond: 5 } } });
  let now = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const command = { type: "Deposit", account: "ann", amount: 1 };
  const commands = Array.from({ length: 15 }, (_, at) => ({ idempotencyKey: `k${at}`, command }));
  const answeredCounts: number[] = [];
  for (const _ of [1, 2, 3]) {
    now += 3_000;
    const all = await outcomes(`${url}/commands/batch`, { commands }, as("ann"));
    answeredCounts.push(all.filter(({ status }) => status === 200).length);
  }
  expect(answeredCounts).toEqual([5, 10, 15]);
  const { status, headers } = await post(`${url}/commands/batch`, { commands }, as("ann"));
  expect([status, headers.get("retry-after")]).toEqual([429, "3"]);
  now += 3_000;
  expect((await post(`${url}/queries/GetMine`, {}, as("ann"))).body).toMatchObject({ balance: 15 });
});

test("the 403 for a forwarded request can name settings in place of options", async () => {
  const { url } = await startBank({ nameOption: (option) => `HTTP_${option.toUpperCase()}` });
  const { body } = await post(`${url}/queries/GetMine`, {}, { "x-forwarded-for": "192.0.2.7" });
  expect(body?.["detail"]).toMatch(/\(HTTP_USER\).*\(HTTP_TLS\).*\(HTTP_PROXIES\)/);
});
