import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { openTelemetry } from "hawser/opentelemetry";
import { prometheus } from "hawser/prometheus";
import { describe, expect, test } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import { clientCodec } from "./generated/codec.ts";
import { as, type Outcome, outcomes, post, startBank, user } from "./stage.ts";

const deposit = (amount: unknown, idempotencyKey?: unknown) => ({
  command: { type: "Deposit", account: "a", amount },
  idempotencyKey,
});
const submit = (url: string, commands: readonly unknown[], headers = {}) =>
  outcomes(`${url}/commands/batch`, { commands }, headers);
const statusesOf = (all: readonly Outcome[]) => all.map(({ status }) => status);
const balanceOf = async (url: string) => (await post(`${url}/queries/GetBalance`, { account: "a" })).body?.["balance"];

test("commands are applied in their order, also before the member has a session", async () => {
  const { url } = await startBank();
  const all = await submit(
    url,
    Array.from({ length: 256 }, (_, at) => deposit(1, at % 3 === 0 ? `k${at}` : undefined)),
  );
  expect(all).toEqual(all.map((_, at) => ({ status: 200, answer: { type: "Balance", balance: at + 1 } })));
  expect(all).toHaveLength(256);
});

test("each command has the outcome of a single request, and a failure stops no other", async () => {
  const { url } = await startBank();
  const failing = [{ type: "Withdraw", account: "a", amount: 6 }, { type: "Break" }, deposit(0).command];
  const all = await submit(url, [deposit(5), ...failing.map((command) => ({ command })), deposit(2)]);
  expect(statusesOf(all)).toEqual([200, 409, 409, 400, 200]);
  await post(`${url}/commands/Withdraw`, { account: "a", amount: 2 });
  for (const [at, command] of failing.entries())
    expect(all[at + 1]?.["problem"]).toEqual((await post(`${url}/commands/${command.type}`, command)).body);
});

test("a key holds within a batch, between batches, and for single requests", async () => {
  const { url } = await startBank({ user });
  const first = { status: 200, answer: { type: "Balance", balance: 5 } };
  expect(await submit(url, [deposit(5, 'a "b"'), deposit(5, 'a "b"'), deposit(6, 'a "b"')], as("ann"))).toMatchObject([
    first,
    { ...first, replayed: true },
    { status: 422, problem: { code: "ERR_IDEMPOTENCY_KEY_REUSED" } },
  ]);
  const single = await post(`${url}/commands/Deposit`, deposit(5).command, {
    ...as("ann"),
    "idempotency-key": '"a \\"b\\""',
  });
  expect([single.body, single.headers.get("idempotent-replayed")]).toEqual([first.answer, "true"]);
  expect(await submit(url, [deposit(5, 'a "b"')], as("bob"))).toEqual([
    { status: 200, answer: { type: "Balance", balance: 10 } },
  ]);
});

test("a frame is answered by a frame, also if it is refused", async () => {
  const { url } = await startBank();
  const { command, result } = clientCodec(1);
  const frames = (["Deposit", "Withdraw", "Withdraw"] as const).map((type) =>
    command.encode({ type, account: "a", amount: 5 }),
  );
  const all = await submit(
    url,
    frames.map((frame) => ({ frame: Buffer.from(frame).toString("hex") })),
  );
  expect(all.map(({ status, frame }) => [status, result.decode(Buffer.from(`${frame}`, "hex"))])).toEqual([
    [200, { type: "Balance", balance: 5 }],
    [200, { type: "Balance", balance: 0 }],
    [409, { type: "NoFunds", balance: 0 }],
  ]);
});

test("a wrong item gets a problem that names its field", async () => {
  const { url } = await startBank();
  const wrong: readonly (readonly [item: unknown, field: string | undefined])[] = [
    [7, undefined],
    [{}, "command"],
    [{ ...deposit(1), frame: "" }, "frame"],
    [{ ...deposit(1), key: "k" }, "key"],
    [deposit(1, ""), "idempotencyKey"],
    [deposit(1, "é"), "idempotencyKey"],
    [deposit(1, "k".repeat(256)), "idempotencyKey"],
    [{ command: { account: "a", amount: 1 } }, "type"],
    [{ command: { type: "GetMine" } }, "type"],
    [{ frame: "0g" }, "frame"],
    [{ frame: "01ff" }, "tag"],
    [deposit("many"), "amount"],
  ];
  expect(await submit(url, [...wrong.map(([item]) => item), deposit(1, null)])).toEqual([
    ...wrong.map(([, field]) => ({
      status: 400,
      problem: expect.objectContaining({ code: "ERR_BAD_REQUEST", outcome: "not-applied", ...(field && { field }) }),
    })),
    { status: 200, answer: { type: "Balance", balance: 1 } },
  ]);
});

test("a number is read as exactly as in a single request", async () => {
  const { url } = await startBank();
  const texts = ["9007199254740991", "9007199254740993", "1.0000000000000000001"].map(
    (amount) => `{"type": "Withdraw", "account": "a", "amount": ${amount}}`,
  );
  const all = await outcomes(`${url}/commands/batch`, `{"commands": [${texts.map((text) => `{"command": ${text}}`)}]}`);
  expect(statusesOf(all)).toEqual([409, 400, 400]);
  for (const [at, text] of texts.entries())
    expect(all[at]?.["problem"]).toEqual((await post(`${url}/commands/Withdraw`, text)).body);
});

test("a batch that is wrong as a whole applies nothing", async () => {
  const { url } = await startBank();
  const commands = [deposit(1)];
  const wrong: readonly (readonly [status: number, body: unknown, headers?: Record<string, string>])[] = [
    [400, commands],
    [400, { commands: [] }],
    [400, { commands, atomic: true }],
    [400, `{"commands": [${JSON.stringify(deposit(1))}, {"frame": "", "frame": ""}]}`],
    [400, { commands }, { "idempotency-key": "k" }],
    [406, { commands }, { accept: "application/octet-stream" }],
    [413, { commands: Array(257).fill(deposit(1)) }],
    [415, { commands }, { "content-type": "application/octet-stream" }],
  ];
  for (const [status, body, headers] of wrong)
    expect((await post(`${url}/commands/batch`, body, headers)).body).toMatchObject({ status, outcome: "not-applied" });
  expect(await balanceOf(url)).toBeUndefined();
});

describe("a batch is no way round", () => {
  const six = Array.from({ length: 6 }, () => deposit(1));
  const refused = { status: 429, problem: { code: "ERR_OVERLOADED", outcome: "not-applied" } };

  test("the API's rate", async () => {
    // The bucket has a small part of one request, which admits a whole one.
    const { url } = await startBank({ requestsPerSecond: 1e-4 });
    expect(await submit(url, six)).toMatchObject([{ status: 200 }, ...Array(5).fill(refused)]);
  });

  test("what the API's rate refuses takes nothing of the caller's other rates", async () => {
    const limits = { requestsPerSecond: 1e-4, burstSeconds: 25_000 };
    const { url } = await startBank({ requestsPerSecond: 1e-4 }, { authorize: () => ({ allow: true, limits }) });
    const byApi = {
      problem: {
        detail: expect.stringContaining("a caller may send 0.0001 requests a second, and 10 seconds' worth at once"),
      },
    };
    expect(await submit(url, six)).toMatchObject([{ status: 200 }, ...Array(5).fill(byApi)]);
  });

  test("the rate that `authorize` gives", async () => {
    const limits = { requestsPerSecond: 1e-4, burstSeconds: 25_000 };
    const { url } = await startBank({}, { authorize: () => ({ allow: true, limits }) });
    const all = await submit(url, six);
    expect(statusesOf(all)).toEqual([200, 200, 200, 429, 429, 429]);
    expect(all[5]?.["retryAfterSeconds"]).toBeGreaterThan(1_000);
  });

  test.each([
    ["the number of requests", { httpCallerRequestsMax: 2 }],
    [
      "the bytes of messages",
      {
        httpCallerMessagesBytesMax:
          2 * clientCodec(2).command.encode({ type: "Deposit", account: "a", amount: 1 }).length,
      },
    ],
  ])("%s, which is free again afterwards", async (_, changed) => {
    useLimits(changed);
    const { url } = await startBank();
    for (const _round of [1, 2]) expect(statusesOf(await submit(url, six))).toEqual([200, 200, 429, 429, 429, 429]);
  });

  test("the metrics and the log", async () => {
    const [telemetry, lines] = [prometheus(), [] as object[]];
    const info = (fields: object) => void lines.push(fields);
    const { url } = await startBank(
      { user, requestLogger: { debug: info, info, warn: info, error: info } },
      { telemetry },
    );
    await submit(url, [deposit(1), deposit(1), deposit(0), { command: { type: "Mine" } }], as("ann"));
    expect(
      telemetry
        .text()
        .match(/(?<=^hawser_server_http_requests_total{member="a",).*/gm)
        ?.sort(),
    ).toEqual([
      'route="/commands/Deposit",status="200"} 2',
      'route="/commands/Deposit",status="400"} 1',
      'route="/commands/batch",status="200"} 1',
      'route="other",status="400"} 1',
    ]);
    expect(lines).toMatchObject(Array(5).fill({ user: "ann" }));
  });

  test("the traces", async () => {
    const exporter = new InMemorySpanExporter();
    const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
    const { url } = await startBank({}, { telemetry: openTelemetry({ tracerProvider }) });
    await submit(url, [deposit(1)], { traceparent: `00-${"ab".repeat(16)}-${"cd".repeat(8)}-00` });
    expect(exporter.getFinishedSpans()).toEqual([]);
    await submit(url, [deposit(1, "k")]);
    const [batch, item, command] = ["POST /commands/batch", "POST /commands/Deposit", "hawser command"].map((name) =>
      exporter.getFinishedSpans().find((span) => span.name === name),
    );
    const parents = [item, command].map((span) => span?.parentSpanContext?.spanId ?? "none");
    expect(parents).toEqual([batch?.spanContext().spanId, item?.spanContext().spanId]);
  });
});
