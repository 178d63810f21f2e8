import { describe, expect, test } from "vitest";
import { inlineService } from "./inline-service.ts";
import { as, post, startBank, user } from "./stage.ts";

const { api, stateMachine } = await inlineService(`protocol: old
doc: Was written for the third release.
frame: { tag: u8 }
types:
  Text: { type: string<u8>, example: a, doc: Any text. }
messages:
  command:
    Add: { tag: 1, doc: A message., fields: { refusal: "Text?", labels: { type: "map<u8, Text, Text>?", doc: A map. } } }
    Order: { tag: 2, doc: A message. }
  result: { Added: { tag: 1, doc: A message., fields: { order: Text } } }
  query: { Read: { tag: 1, doc: A message., fields: { refusal: "Text?" } } }
  queryResult: { Seen: { tag: 1, doc: A message. } }
  work: { Fetch: { tag: 1, doc: A message. } }
  workResult: { Fetched: { tag: 1, doc: A message. } }
flows:
  add: { ask: Add, answer: [Added] }
  order: { ask: Order, answer: [Added] }
  read: { ask: Read, answer: [Seen] }
  fetch: { ask: Fetch, answer: [Fetched] }
`);

function refuse(text: unknown): void {
  if (text !== undefined) throw new RangeError(String(text));
}

function start(legacy: readonly string[], own: Parameters<typeof startBank>[1] = {}) {
  const machine = stateMachine({
    commands: {
      Add({ refusal, labels }) {
        refuse(refusal);
        return { type: "Added", order: Object.keys(labels ?? {}).join() };
      },
      Order(_, { work }) {
        work.add({ type: "Fetch" });
        return { type: "Added", order: "" };
      },
    },
    queries: {
      Read({ refusal }) {
        refuse(refusal);
        return { type: "Seen" };
      },
    },
    work: { Fetch: { done() {}, failed() {} } },
  });
  return startBank({ api, legacy, user, workers: ["ann"] }, { stateMachine: machine, ...own });
}

const ANN = as("ann");

test("parameters that are no fields are ignored by default", async () => {
  const { url } = await start([]);
  const paths = ["commands/Order?_=1", "queries/Read?utm_source=caf%E9", "work/Fetch", "work/Fetch/1/1/done?worker=w1"];
  const statuses = [];
  for (const path of paths) statuses.push((await post(`${url}/${path}`, {}, ANN)).status);
  expect(statuses).toEqual([200, 200, 200, 204]);
});

describe.each([false, true])("with the old behaviour: %s", (isOld) => {
  const startWith = (name: string, own?: Parameters<typeof start>[1]) => start(isOld ? [name] : [], own);

  test.each(["commands/Add", "queries/Read"])("a RangeError in %s", async (path) => {
    const { url } = await startWith("throws");
    const { body } = await post(`${url}/${path}`, { refusal: "at most 10 at once" }, ANN);
    const old = {
      status: 409,
      code: "ERR_INVALID_REQUEST",
      detail: expect.stringMatching(/refused: at most 10 at once$/),
    };
    expect(body).toMatchObject(isOld ? old : { status: 500, detail: expect.not.stringContaining("10") });
  });

  test.each([
    ["", { "x-idempotency-key": "k" }],
    ["", { "idempotence-key": "k" }],
    ["", { "x-idempotency-token": "k" }],
    ["?refusal=x", {}],
  ])("a command with %j and %j", async (parameters, headers) => {
    const { url } = await startWith("requests");
    expect((await post(`${url}/commands/Add${parameters}`, {}, { ...ANN, ...headers })).status).toBe(isOld ? 200 : 400);
  });

  test("a map in a command with a key, and its repetition", async () => {
    const { url } = await startWith("map-order");
    const send = () => post(`${url}/commands/Add`, { labels: { b: "", a: "" } }, { ...ANN, "idempotency-key": "k" });
    const order = isOld ? "b,a" : "a,b";
    expect([(await send()).body, (await send()).body]).toMatchObject([{ order }, { order }]);
  });

  test("requests beyond the rate of a client", async () => {
    const { url } = await startWith("rates", { admission: { perClient: { bytesPerSecond: 2_000 } } });
    const send = () => post(`${url}/queries/Read`, `{}${" ".repeat(1_000_000)}`, ANN);
    expect([(await send()).status, (await send()).status]).toEqual([200, isOld ? 200 : 429]);
  });

  test("a batch", async () => {
    const { url } = await startWith("no-batches");
    const { status } = await post(`${url}/commands/batch`, { commands: [{ command: { type: "Order" } }] }, ANN);
    const document = await (await fetch(`${url}/openapi.json`, { headers: ANN })).text();
    expect([status, document.includes('"/commands/batch"')]).toEqual(isOld ? [404, false] : [200, true]);
  });
});

test("an unknown behaviour is refused", async () => {
  await expect(start(["throw"])).rejects.toThrow("throws, requests");
});
