import type { Handlers } from "hawser/service";
import { expect, test } from "vitest";
import type { AnyTypes } from "../support/build-service.ts";
import { inlineService } from "./inline-service.ts";
import { post, startBank } from "./stage.ts";

const { api, stateMachine } = await inlineService(`protocol: bugs
doc: Its handlers have bugs.
frame: { tag: u8 }
types:
  Text: { type: string<u32>, example: a, doc: Any text. }
  Id: { type: u8, example: 1, doc: Any number. }
  Row: { doc: A row., struct: { id: Id } }
tables: { rows: { tag: 1, row: Row, key: [id] } }
messages:
  command: { Do: { tag: 1, doc: A message., fields: { text: Text } } }
  result: { Did: { tag: 1, doc: A message., fields: { id: Id } } }
  query: { Ask: { tag: 1, doc: A message., fields: { text: Text } } }
  queryResult: { Told: { tag: 1, doc: A message., fields: { texts: { type: "list<u8, Text>", doc: Texts. } } } }
  work: { Job: { tag: 1, doc: A message. } }
  workResult: { Ended: { tag: 1, doc: A message. } }
flows:
  do: { ask: Do, answer: [Did] }
  ask: { ask: Ask, answer: [Told] }
  job: { ask: Job, answer: [Ended] }
`);

type Bug = (text: string, context: Parameters<Handlers<AnyTypes<"rows">>["commands"][string]>[1]) => unknown;

/** The line that the log gets for a call with a caller's private text. */
async function lineOf(path: string, bug: Bug = () => 1): Promise<Record<string, unknown> | undefined> {
  const lines: Record<string, unknown>[] = [];
  const logger = { debug() {}, info() {}, warn() {}, error: (fields: object) => void lines.push({ ...fields }) };
  const machine = stateMachine({
    commands: { Do: ({ text }, context) => ({ type: "Did", id: bug(String(text), context as never) }) },
    queries: { Ask: ({ text }) => ({ type: "Told", texts: Array(20).fill(String(text).repeat(10_000)) }) },
    work: { Job: { done() {}, failed() {} } },
  });
  const { url } = await startBank({ api }, { stateMachine: machine, logger });
  expect((await post(`${url}/${path}`, { text: "private" })).status).toBe(500);
  expect(JSON.stringify(lines)).not.toContain("private");
  return lines.find(({ event }) => event === "stateMachineError");
}

// Without source maps, as under coverage, the file has the query that vitest adds.
const at = expect.stringMatching(/logged-bugs\.test\.ts(\?vitest=\d+)?:\d/);

test.each<[Bug, string | undefined]>([
  [(_, { work }) => work.add({ type: "Job" }, { delay: 5_000 } as never), "a job has no option delay"],
  [(text, { tables }) => tables.rows.get(text), "id of rows must be"],
  [(text, { tables }) => [...tables.rows.range({ limit: text as never })], "the limit of a range must be"],
  [(text) => JSON.parse(text), undefined],
  [(text) => BigInt(`${text}\n    at ${text} (${text}.ts:1:1)`), undefined],
])("a bug names its command and the line of the program, with the message %#", async (bug, message) => {
  const line = await lineOf("commands/Do", bug);
  expect(line).toMatchObject({ call: "apply", request: "Do", error: { at } });
  expect(Reflect.get(Object(line?.["error"]), "message")).toEqual(message && expect.stringContaining(message));
});

test("an answer that does not fit names its field, and not its value", async () => {
  const line = await lineOf("commands/Do", (text) => text);
  expect(line).toMatchObject({
    request: "Do",
    error: { message: "the answer does not fit the schema at Did.id, expected an integer" },
  });
});

test("an answer above the limit names its query, its size and the limit", async () => {
  const message = "the result is 1400082 bytes, the limit is 1048576";
  expect(await lineOf("queries/Ask")).toMatchObject({ call: "query", request: "Ask", error: { message } });
});
