import { expect, test } from "vitest";
import { inlineService } from "./inline-service.ts";
import { as, post, startBank, user, workIdOf } from "./stage.ts";

const { api, stateMachine } = await inlineService(`protocol: labels
doc: A service.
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

function start(own: Parameters<typeof startBank>[1] = {}) {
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
  return startBank({ api, user, workers: ["ann"] }, { stateMachine: machine, ...own });
}

const ANN = as("ann");

test("parameters that are no fields are ignored", async () => {
  const { url } = await start();
  const answers = [];
  for (const path of ["commands/Order?_=1", "queries/Read?utm_source=caf%E9"])
    answers.push(await post(`${url}/${path}`, {}, ANN));
  const job = await post(`${url}/work/Fetch`, {}, ANN);
  answers.push(job, await post(`${url}/work/Fetch/${workIdOf(job)}/1/done?worker=w1`, {}, ANN));
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 204]);
});

test.each(["commands/Add", "queries/Read"])("a RangeError in %s is a bug, whose message stays hidden", async (path) => {
  const { url } = await start();
  const { body } = await post(`${url}/${path}`, { refusal: "at most 10 at once" }, ANN);
  expect(body).toMatchObject({ status: 500, detail: expect.not.stringContaining("10") });
});

test.each([
  ["", { "x-idempotency-key": "k" }],
  ["", { "idempotence-key": "k" }],
  ["", { "x-idempotency-token": "k" }],
  ["?refusal=x", {}],
])("a command with %j and %j is refused", async (parameters, headers) => {
  const { url } = await start();
  expect((await post(`${url}/commands/Add${parameters}`, {}, { ...ANN, ...headers })).status).toBe(400);
});

test("a map in a command with a key is sorted, also in its repetition", async () => {
  const { url } = await start();
  const send = () => post(`${url}/commands/Add`, { labels: { b: "", a: "" } }, { ...ANN, "idempotency-key": "k" });
  expect([(await send()).body, (await send()).body]).toMatchObject([{ order: "a,b" }, { order: "a,b" }]);
});

test("requests count against the rate of a client", async () => {
  const { url } = await start({ admission: { perClient: { bytesPerSecond: 2_000 } } });
  const send = () => post(`${url}/queries/Read`, `{}${" ".repeat(1_000_000)}`, ANN);
  expect([(await send()).status, (await send()).status]).toEqual([200, 429]);
});

test("the option legacy is refused with advice", async () => {
  await expect(startBank({ legacy: ["no-batches"] } as never)).rejects.toThrow("forbid /commands/batch in your proxy");
});

test("an api of 0.2.0 or before, which has no versions, is refused", async () => {
  const { versions: _, ...old } = api;
  await expect(startBank({ api: old })).rejects.toThrow("run hawser generate");
});
