import { execFileSync } from "node:child_process";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import * as fc from "fast-check";
import { openTelemetry } from "hawser/opentelemetry";
import { prometheus } from "hawser/prometheus";
import { memoryEngine } from "hawser/server/memory";
import { expect, test, vi } from "vitest";
import { parseTraceparent } from "../../runtime/service/http/requests/traceparent.ts";
import { as, post, startBank, user } from "./stage.ts";

const [traceId, spanId] = ["ab".repeat(16), "cd".repeat(8)];
const traceparent = `00-${traceId}-${spanId}-01`;

test("requests are counted by route and status, and callers cannot add series", async () => {
  const telemetry = prometheus();
  const { url } = await startBank({}, { telemetry });
  for (const amount of [1, 2, "three"]) await post(`${url}/commands/Deposit`, { account: "a", amount });
  for (const id of [1, 2]) {
    await post(`${url}/commands/Unknown${id}`);
    await post(`${url}/work/Letter/${id}/1/done`, { postage: 1 });
  }
  expect(telemetry.text().match(/(?<=^hawser_server_http_requests_total).*/gm)).toEqual([
    '{member="a",route="/commands/Deposit",status="200"} 2',
    '{member="a",route="/commands/Deposit",status="400"} 1',
    '{member="a",route="other",status="404"} 2',
    '{member="a",route="/work/Letter/{workId}/{attempt}/done",status="409"} 2',
  ]);
  expect(telemetry.text()).toContain('http_requests_within_total{member="a",route="/commands/Deposit",seconds="60"} 3');
  await post(`${url}/work/Letter?waitMs=50`);
  expect(telemetry.text()).toContain('http_requests_within_total{member="a",route="/work/Letter",seconds="0.025"} 0');
  expect(Number(/http_time_seconds_total.*Letter"} (.*)/.exec(telemetry.text())?.[1])).toBeGreaterThan(0.025);
});

test("watches and polls show while they are open", async () => {
  const telemetry = prometheus();
  const { url } = await startBank({}, { telemetry });
  const open = () => telemetry.text().match(/(?<=^hawser_server_http_open.*kind=).*/gm);
  const caller = new AbortController();
  const { signal } = caller;
  const watches = await Promise.all([1, 2].map(() => fetch(`${url}/watch/GetMine`, { signal })));
  fetch(`${url}/work/Letter?waitMs=300000`, { method: "POST", signal }).catch(() => {});
  await expect.poll(open).toEqual(['"watch"} 2', '"poll"} 1']);
  expect(watches.map(({ status }) => status)).toEqual([200, 200]);
  caller.abort();
  await expect.poll(open).toEqual(['"watch"} 0', '"poll"} 0']);
});

test("a watch whose caller leaves before its first answer is no failure of the member", async () => {
  const [telemetry, engine, caller] = [prometheus(), memoryEngine(), new AbortController()];
  const { url } = await startBank({}, { telemetry, engine });
  await post(`${url}/commands/Sign`, {});
  vi.spyOn(engine, "readBarrier").mockImplementation(() => new Promise(() => caller.abort()));
  await fetch(`${url}/watch/GetMine`, { signal: caller.signal }).catch(() => {});
  await expect.poll(() => /route="\/watch\/GetMine",status="(\d+)"/.exec(telemetry.text())?.[1]).toBe("400");
});

test("a caller that resets its new connection has left, and is not refused", async () => {
  const [telemetry, onReport] = [prometheus(), vi.fn()];
  const { url } = await startBank({}, { telemetry, onReport });
  const request = "POST /commands/Sign HTTP/1.1\r\nhost: localhost\r\ncontent-length: 2\r\n\r\n{}";
  // This process waits, so the reset has arrived when it accepts the connection.
  execFileSync(process.execPath, [
    "-e",
    `const socket = net.connect(${new URL(url).port}, "127.0.0.1");
     socket.write(${JSON.stringify(request)}, () => socket.resetAndDestroy());`,
  ]);
  await expect.poll(() => /route="\/commands\/Sign",status="(\d+)"/.exec(telemetry.text())?.[1]).toBe("400");
  expect(onReport).not.toHaveBeenCalledWith(expect.objectContaining({ type: "connectionRefused" }));
});

test("the log of requests has the caller and the outcome, and none of the caller's data", async () => {
  const lines: object[] = [];
  const info = (fields: object) => void lines.push(fields);
  const { url } = await startBank({ user, proxies: 1, requestLogger: { debug: info, info, warn: info, error: info } });
  const headers = { ...as("ann"), traceparent, "x-forwarded-for": "192.0.2.7" };
  await post(`${url}/commands/Withdraw`, { account: "private", amount: 1 }, headers);
  await fetch(`${url}/watch/GetBalance?account=private`);
  expect(lines).toMatchObject([
    { route: "/commands/Withdraw", status: 409, code: "ERR_REFUSED", user: "ann", address: "192.0.2.7", traceId },
    { method: "GET", route: "/watch/GetBalance", status: 401, user: undefined },
  ]);
  expect(JSON.stringify(lines)).not.toMatch(/private|token-of/);
});

test("a command continues the trace of its request, if the caller samples it", async () => {
  const exporter = new InMemorySpanExporter();
  const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  const { url } = await startBank({ user }, { telemetry: openTelemetry({ tracerProvider }) });
  await post(`${url}/commands/Sign`, {}, { ...as("ann"), traceparent: `00-${traceId}-${spanId}-00` });
  expect(exporter.getFinishedSpans()).toEqual([]);
  await post(`${url}/commands/Sign`, {}, { ...as("ann"), traceparent, "idempotency-key": "k" });
  const named = (name: string) => exporter.getFinishedSpans().find((span) => span.name === name);
  const request = named("POST /commands/Sign");
  expect(request).toMatchObject({ parentSpanContext: { spanId }, attributes: { "http.response.status_code": 200 } });
  expect(named("hawser command")?.parentSpanContext).toMatchObject({ traceId, spanId: request?.spanContext().spanId });
});

test("traceparent gives its ids back, also in a later version with more fields", async () => {
  const id = (length: number) =>
    fc.uint8Array({ min: 1, minLength: length, maxLength: length }).map((a) => Buffer.from(a));
  await fc.assert(
    fc.property(id(16), id(8), id(1), (trace, span, flags) => {
      const fields = [trace, span, flags].map((bytes) => bytes.toString("hex")).join("-");
      for (const header of [`00-${fields}`, `01-${fields}-more`])
        expect(parseTraceparent(header)).toEqual({ traceId: trace, spanId: span, flags: flags[0] });
    }),
  );
});

test.each([
  `${traceparent}-more`,
  `${traceparent}, ${traceparent}`,
  traceparent.toUpperCase(),
  traceparent.replace("00", "ff"),
  traceparent.replaceAll("ab", "00"),
  traceparent.replaceAll("cd", "00"),
])("the traceparent %s counts as absent", (header) => {
  expect(parseTraceparent(header)).toBeUndefined();
});
