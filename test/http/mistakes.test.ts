import assert from "node:assert";
import * as fc from "fast-check";
import { connect } from "hawser/client";
import { describe, expect, test, vi } from "vitest";
import { HandlerFault } from "../../runtime/protocol/replicated/handler-fault.ts";
import { misleadingTexts, thrownTexts } from "../support/thrown-texts.ts";
import { inlineService } from "./inline-service.ts";
import { post, startBank, watch } from "./stage.ts";

const SCHEMA = `protocol: faults
doc: Its handlers throw what they are told to.
frame: { tag: u8 }
types:
  Fault: { type: string<u16>, example: bug, doc: What the handler does. }
  Size: { type: u8, example: 1, doc: Any number. }
messages:
  command:
    Do: { tag: 1, doc: A message., fields: { fault: Fault } }
    Order: { tag: 2, doc: A message. }
  result:
    Did: { tag: 1, doc: A message., fields: { size: Size } }
  query:
    Ask: { tag: 1, doc: A message., fields: { fault: Fault } }
  queryResult:
    Told: { tag: 1, doc: A message., fields: { size: Size } }
  work:
    Job: { tag: 1, doc: A message. }
  workResult:
    Ended: { tag: 1, doc: A message., fields: { fault: Fault } }
flows:
  do: { ask: Do, answer: [Did] }
  order: { ask: Order, answer: [Did] }
  ask: { ask: Ask, answer: [Told] }
  job: { ask: Job, answer: [Ended] }
`;
const plain = await inlineService(SCHEMA);
const withRules = await inlineService(
  SCHEMA.replace("types:\n", "caller: Claims\ntypes:\n  Claims: { doc: Any claims., struct: { size: Size } }\n"),
);

class SoldOut extends RangeError {}

function sizeOr(fault: unknown): number {
  if (fault === "bug") return JSON.parse("null").secret;
  if (fault === "error") throw new Error("sold out");
  if (fault === "subclass") throw new SoldOut("sold out");
  if (fault === "assertion") assert.deepStrictEqual({ mail: "bob@example.com" }, {});
  if (fault === "text") throw "sold out";
  return fault === "misfit" ? 4711 : 1;
}

function start(service = plain, handle = sizeOr) {
  const { api, stateMachine } = service;
  const all = () => true;
  const machine = stateMachine({
    ...(service === withRules && { caller: () => ({ size: 1 }), allow: { Do: all, Order: all, Ask: all, Job: all } }),
    commands: {
      Do: ({ fault }) => ({ type: "Did", size: handle(fault) }),
      Order(_, { work }) {
        work.add({ type: "Job" });
        return { type: "Did", size: 1 };
      },
    },
    queries: { Ask: ({ fault }) => ({ type: "Told", size: handle(fault) }) },
    work: { Job: { retryAfterMs: 1, done: (_, { fault }) => void sizeOr(fault), failed() {} } },
  });
  return startBank({ api }, { stateMachine: machine });
}

const BUG = "the service has a bug, which the server has reported";

describe.each([
  ["bug", "secret"],
  ["misfit", "4711"],
  ["assertion", "bob@example.com"],
  ["subclass", "sold out"],
  ["text", "sold out"],
])("the insides of the %s", (fault, inside) => {
  test("reach the operator, and callers over HTTP get 500", async () => {
    const { url, reports } = await start();
    const problem = {
      title: "Internal Server Error",
      status: 500,
      detail: BUG,
      code: "ERR_INTERNAL",
      outcome: "not-applied",
    };
    const key = { "idempotency-key": "k" };
    expect(await post(`${url}/commands/Do`, { fault }, key)).toMatchObject({ status: 500, body: problem });
    expect((await post(`${url}/queries/Ask`, { fault })).body).toEqual(problem);
    const { response, next } = await watch(`${url}/watch/Ask?fault=${fault}`);
    expect(response.ok ? await next() : await response.json()).toEqual(problem);
    const errors = reports.flatMap((report) => (report.type === "stateMachineError" ? [String(report.error)] : []));
    expect(errors).toEqual(Array(3).fill(expect.stringContaining(inside)));
    expect((await post(`${url}/commands/Do`, { fault: "none" }, key)).status).toBe(200);
  });

  test.each([
    ["reach no client of a service without rules", plain],
    ["reach no client of a service with rules", withRules],
  ])("%s", async (_, service) => {
    const message = expect.stringMatching(`refused: ${BUG}$`);
    const { server } = await start(service);
    await using client = await connect({ members: { a: server.address }, codec: service.clientCodec });
    const error = { code: "ERR_INVALID_REQUEST", outcome: "not-applied", cause: "Mistake", message };
    await expect(client.submit({ type: "Do", fault })).rejects.toMatchObject(error);
    await expect(client.query({ type: "Ask", fault })).rejects.toMatchObject(error);
    const answers = client.watch({ type: "Ask", fault })[Symbol.asyncIterator]();
    await expect(answers.next()).rejects.toMatchObject(error);
  });
});

test("a plain error refuses with its message", async () => {
  const fault = "error";
  const { url } = await start();
  const refusal = { status: 409, code: "ERR_INVALID_REQUEST", detail: expect.stringContaining("sold out") };
  expect((await post(`${url}/commands/Do`, { fault })).body).toMatchObject(refusal);
  expect((await post(`${url}/queries/Ask`, { fault })).body).toMatchObject(refusal);
});

test("a job that does not fit the schema is refused without its value", async () => {
  const { api, stateMachine } = await inlineService(
    SCHEMA.replace("Job: { tag: 1, doc: A message. }", "Job: { tag: 1, doc: A message., fields: { size: Size } }"),
  );
  const machine = stateMachine({
    commands: {
      Do: () => ({ type: "Did", size: 1 }),
      Order: (_, { work }) => ({ type: "Did", size: work.add({ type: "Job", size: 4711 }) }),
    },
    queries: { Ask: () => ({ type: "Told", size: 1 }) },
    work: { Job: { done() {}, failed() {} } },
  });
  const { url } = await startBank({ api }, { stateMachine: machine });
  const detail = "the command was refused: Job.size does not fit the schema";
  expect((await post(`${url}/commands/Order`)).body).toMatchObject({ status: 409, detail });
});

describe("a report", () => {
  const report = async (fault: string) => {
    const { url } = await start();
    await post(`${url}/commands/Order`);
    const piece = await post(`${url}/work/Job`);
    return post(`${url}/work/Job/${piece.headers.get("work-id")}/1/done`, { fault });
  };

  test("gets 500 if done has a bug, with the code after which workers go on", async () => {
    const detail = `the attempt has ended, but ${BUG}`;
    const body = { detail, code: "ERR_ATTEMPT_OVER", outcome: "applied" };
    expect(await report("bug")).toMatchObject({ status: 500, body });
  });

  test("counts if done throws on purpose", async () => {
    expect((await report("error")).status).toBe(204);
  });
});

test("any thrown text gives 409 and one run, and a plain error for clients of each version", async () => {
  const handle = vi.fn((text: unknown) => {
    throw new Error(String(text));
  });
  const { url, server } = await start(plain, handle);
  const options = { members: { a: server.address }, codec: plain.clientCodec };
  await using newest = await connect(options);
  await using older = await connect({ ...options, protocolVersionMax: 4 });
  const property = fc.property(thrownTexts(), async (fault) => {
    handle.mockClear();
    const refused = { status: 409, body: { code: "ERR_INVALID_REQUEST" } };
    expect(await post(`${url}/commands/Do`, { fault })).toMatchObject(refused);
    expect(await post(`${url}/queries/Ask`, { fault })).toMatchObject(refused);
    for (const client of [newest, older]) {
      const error = await client.submit({ type: "Do", fault }).catch((thrown) => thrown);
      expect([error.code, error.cause]).toEqual(["ERR_INVALID_REQUEST", undefined]);
    }
    expect(handle).toHaveBeenCalledTimes(4);
  });
  const texts = [...misleadingTexts, "Do is removed, version 1 has no place for it"];
  await fc.assert(property, { numRuns: 20, examples: texts.map((text): [string] => [text]) });
  await expect(newest.submit({ type: "Do", fault: "[hawser:share] x" })).rejects.toThrow("refused: [hawser:share] x");
});

test("every caller learns which rule of hawser a handler has broken, even in a service with access rules", async () => {
  const handle = vi.fn(() => {
    throw new HandlerFault("Do reads too much");
  });
  const { url, server } = await start(withRules, handle);
  const message = "the command was refused: Do reads too much";
  const body = { code: "ERR_INTERNAL", outcome: "not-applied", detail: message };
  expect(await post(`${url}/commands/Do`, { fault: "" })).toMatchObject({ status: 500, body });
  for (const protocolVersionMax of [4, 5] as const) {
    await using client = await connect({
      members: { a: server.address },
      codec: withRules.clientCodec,
      protocolVersionMax,
    });
    await expect(client.submit({ type: "Do", fault: "" })).rejects.toMatchObject({ cause: "Mistake", message });
  }
  expect(handle).toHaveBeenCalledTimes(3);
});
