import { limits } from "hawser/server";
import {
  type Handlers,
  type Range,
  type ServiceCommandContext,
  type ServiceContext,
  type ServiceQueryContext,
  service,
} from "hawser/service";
import { testMachine } from "hawser/testing";
import { describe, expect, onTestFinished, test } from "vitest";
import { type AnyMessage, type AnyTypes, buildService } from "../support/build-service.ts";

/** What handlers can do, and what happens when they do something wrong. */
type Types = AnyTypes<"notes", "byText", "plain" | "mixed">;

const { definition, clientCodec } = await buildService<Types>(`
protocol: notes
doc: A service whose handlers the tests choose.
frame: { version: u8, tag: u8 }
types:
  Id: { type: u53, example: 1, doc: A number. }
  Text: { type: string<u32>, example: a, doc: A text. }
  Kind: { doc: A kind., enum: u8, values: { Red: { tag: 1, doc: One. }, Blue: { tag: 2, doc: Two. } } }
  Note: { doc: A row., struct: { id: Id, text: Text } }
  Mixed:
    doc: A key with parts of many types.
    struct:
      text: Text
      kind: Kind
      big: { type: u64, example: 1, doc: Large. }
      blob: { type: bytes<u8>, example: a, doc: Bytes. }
tables:
  notes: { tag: 1, row: Note, key: [id], indexes: { byText: [text] } }
timers: { plain: Id, mixed: Mixed }
messages:
  command: { Run: { tag: 1, doc: Runs the test's function. } }
  result:
    Done: { tag: 1, doc: Kept., fields: { text: Text? } }
    Refused: { tag: 2, doc: Undone. }
    Foreign: { tag: 3, doc: In no flow. }
  query: { Read: { tag: 1, doc: Runs the test's function. } }
  queryResult: { Seen: { tag: 1, doc: An answer., fields: { text: Text } } }
  work: { Job: { tag: 1, doc: Work. } }
  workResult: { Finished: { tag: 1, doc: Its result. }, Other: { tag: 2, doc: In no flow. } }
  serverRequest: { News: { tag: 1, doc: For a client. } }
flows:
  run: { ask: Run, answer: [Done], refusal: [Refused] }
  read: { ask: Read, answer: [Seen] }
  job: { ask: Job, answer: [Finished] }
`);

const DONE = { type: "Done" };
const nothing = () => {};

/** A service whose command and query run the functions that the test passes. */
async function start(own: Partial<Handlers<Types>> = {}) {
  let command: (context: ServiceCommandContext<Types>) => unknown = nothing;
  let query: (context: ServiceQueryContext<Types>) => unknown = ({ tables }) => tables.notes.range();
  const handlers: Handlers<Types> = {
    commands: { Run: (_, context) => (command(context) ?? DONE) as AnyMessage },
    queries: { Read: (_, context) => ({ type: "Seen", text: JSON.stringify(query(context) ?? null) }) },
    timers: { plain: nothing, mixed: nothing },
    work: { Job: { done: nothing, failed: nothing } },
    ...own,
  };
  const machine = testMachine(() => service(definition, handlers), { codec: clientCodec(1) });
  const session = await machine.session({ user: "ann" });
  return {
    machine,
    session,
    handlers,
    run(given: typeof command) {
      command = given;
      return session.submit({ type: "Run" });
    },
    async read(given = query): Promise<unknown> {
      query = given;
      return JSON.parse(String((await session.query({ type: "Read" }))["text"]));
    },
  };
}

describe("a command that is undone leaves no rows, timers, work or server requests", () => {
  test.each<[string, () => unknown, string | undefined]>([
    ["a refusal", () => ({ type: "Refused" }), undefined],
    ["a throw", () => JSON.parse("{"), "JSON"],
    [
      "an answer of another flow",
      () => ({ type: "Foreign" }),
      "Run returned Foreign, which is not among its answers or refusals",
    ],
    ["an answer that cannot be encoded", () => ({ type: "Done", text: 7 }), "text"],
    ["an answer that is too long", () => ({ type: "Done", text: "x".repeat(limits.payloadBytesMax) }), "the limit is"],
    ["a promise", async () => DONE, "a handler must not be async"],
  ])("%s", async (_, end, problem) => {
    const { run, read, machine, session } = await start();
    await run(({ tables, timers, atUnixMs }) => {
      tables.notes.put({ id: 1, text: "kept" });
      timers.plain.set(1, atUnixMs + 10);
    });
    const outcome = run(({ tables, timers, work, send, session: { sessionId }, atUnixMs }) => {
      tables.notes.delete(1);
      tables.notes.put({ id: 2, text: "undone" });
      timers.plain.cancel(1);
      for (const id of [2, 3]) timers.plain.set(id, atUnixMs + 10);
      work.add({ type: "Job" });
      send(sessionId, { type: "News" });
      return end();
    });
    if (problem === undefined) expect(await outcome).toEqual({ type: "Refused" });
    else
      await expect(outcome).rejects.toMatchObject({
        outcome: "not-applied",
        message: expect.stringContaining(problem),
      });
    expect(await read(({ tables }) => tables.notes.byText.range())).toEqual([{ id: 1, text: "kept" }]);
    expect(machine.figures.timers).toBe(1);
    expect(await session.takeWork("Job")).toBeUndefined();
    expect(session.serverRequests).toEqual([]);
  });
});

test("a timer gets its key back, and each key has one timer", async () => {
  const fired = new Map<number, unknown>();
  const note = (key: unknown, { id }: ServiceContext<Types>) => void fired.set(id, key);
  const { run, machine } = await start({ timers: { plain: note, mixed: note } });
  const key = { text: '["plain",\ud83d\ude00\0', kind: "Blue", big: 2n ** 64n - 1n, blob: Uint8Array.of(0, 255) };
  await run(({ timers, atUnixMs }) => {
    timers.plain.set(7, atUnixMs + 5);
    timers.plain.set(7, atUnixMs + 30);
    timers.mixed.set(key, atUnixMs + 10);
    timers.mixed.set({ ...key, kind: "Red" }, atUnixMs + 10);
    timers.mixed.cancel({ ...key, kind: "Red" });
  });
  await machine.advance(100);
  expect([...fired.values()]).toEqual([key, 7]);
});

test("work takes its handler's options, and a result that done rejects is undone and fails the attempt", async () => {
  const { run, read, machine, session } = await start({
    work: {
      Job: {
        attemptsMax: 2,
        retryAfterMs: 50,
        done(_piece, _result, { tables, reject }) {
          tables.notes.put({ id: 1, text: "undone" });
          reject("not good enough");
        },
        failed: (_piece, text, { tables, attempt }) => tables.notes.put({ id: attempt, text }),
      },
    },
  });
  await run(({ work }) => void work.add({ type: "Job" }, { delayMs: 20, attemptsMax: undefined }));
  expect(await session.takeWork("Job")).toBeUndefined();
  await machine.advance(20);
  await (await session.takeWork("Job"))?.done({ type: "Finished" });
  await machine.advance(50);
  await (await session.takeWork("Job"))?.done({ type: "Other" });
  expect(await read()).toEqual([{ id: 2, text: "the worker has answered Job with Other, which is not in its flow" }]);
});

test("a watch depends on the keys that its query has looked at, and on no others", async () => {
  const { handlers } = await start();
  const dependencies = (read: (context: ServiceQueryContext<Types>) => unknown) => {
    const found: unknown[] = [];
    const queries = {
      Read: (_: unknown, context: ServiceQueryContext<Types>) => ({ type: "Seen", text: `${read(context)}` }),
    };
    const context = {
      dependOn: (topic: string, range: unknown) => void found.push([topic, range]),
      get session(): never {
        throw new Error("an answer that does not depend on the session must be shared");
      },
    };
    service(definition, { ...handlers, queries }).query(clientCodec(1).query.encode({ type: "Read" }), context);
    return found;
  };
  expect(dependencies(({ tables }) => tables.notes.get(5))).toEqual([["notes", { from: "\x81\x05", to: "\x81\x05" }]]);
  expect(dependencies(({ tables }) => tables.notes.size)).toEqual([["notes.size", undefined]]);
  expect(dependencies(({ tables }) => tables.notes.byText.range({ prefix: ["a"] }))).toEqual([
    ["notes.byText", { from: "a\0", to: "a\x01" }],
  ]);
});

describe.each(["prefix", "from", "to", "after", "before"])("an absent part in the bound %s is refused", (bound) => {
  test.each<[string, unknown[], string]>([
    ["the only part", [undefined], "text of notes.byText is undefined, it must be a string"],
    ["the last part", ["ann", undefined], "id of notes.byText is undefined, it must be a safe integer"],
    ["a hole", new Array(1), "text of notes.byText is undefined"],
    ["a part too many", ["ann", 1, undefined], "the number of parts is 3"],
  ])("%s", async (_, parts, message) => {
    const { read } = await start();
    await expect(read(({ tables }) => tables.notes.byText.range({ [bound]: parts }))).rejects.toThrow(message);
  });
});

test("the recipes of the docs give each page once in both directions, and the texts with a beginning", async () => {
  const { run, read } = await start();
  const texts = ["ac", "ad", "ada", "ada", "ada", "ad\0", "ad😀", "ae"];
  await run(({ tables }) => texts.forEach((text, id) => void tables.notes.put({ id, text })));
  const ids = async (range: Range<unknown[]>) =>
    (await read(({ tables }) => tables.notes.byText.range(range).map(({ id }) => id))) as number[];
  const page = (last: number | undefined, bound: "after" | "before") => {
    const cursor = last === undefined ? undefined : ["ada", last];
    return ids({ prefix: ["ada"], [bound]: cursor, reverse: bound === "before", limit: 2 });
  };
  expect([await page(undefined, "after"), await page(3, "after")]).toEqual([[2, 3], [4]]);
  expect([await page(undefined, "before"), await page(3, "before")]).toEqual([[4, 3], [2]]);
  expect(await ids({ from: ["ad"], before: ["ad\uffff"] })).toEqual([1, 5, 2, 3, 4, 6]);
});

test("a view keeps its rows while commands delete from the middle of a deep tree", async () => {
  let count = 0;
  const { handlers } = await start();
  const commands: Handlers<Types>["commands"] = {
    Run(_, { tables: { notes } }) {
      if (notes.size === 0) for (let id = 0; id < 10_000; id++) notes.put({ id, text: `${id % 7}` });
      else for (const { id } of notes.range({ from: [2], before: [9_999] })) notes.delete(id);
      count = notes.byText.range().length;
      return DONE;
    },
  };
  const made = service(definition, { ...handlers, commands });
  const session = await testMachine(() => made, { codec: clientCodec(1), twin: false }).session();
  await session.submit({ type: "Run" });
  const before = [...(made.snapshot() as Iterable<Uint8Array>)];
  const view = made.snapshotView?.() as Iterable<Uint8Array>;
  await session.submit({ type: "Run" });
  expect(count).toBe(3);
  expect(before.length).toBeGreaterThan(1);
  expect(Buffer.concat([...view]).equals(Buffer.concat(before))).toBe(true);
});

test("members whose rows differ have different digests, though their results are equal", async () => {
  const { run } = await start();
  let calls = 0;
  await expect(run(({ tables }) => tables.notes.put({ id: 1, text: `${calls++}` }))).rejects.toThrow(
    "a restarted member makes other",
  );
});

test("full tables refuse to grow, and still shrink", async () => {
  const { tablesBytesMax } = limits;
  onTestFinished(() => void Object.assign(limits, { tablesBytesMax }));
  const { run, read } = await start();
  const put = (id: number, length: number) => run(({ tables }) => tables.notes.put({ id, text: "x".repeat(length) }));
  await put(1, 500);
  Object.assign(limits, { tablesBytesMax: 400 });
  await expect(put(2, 1)).rejects.toThrow("the tables are full");
  await put(1, 450);
  await put(1, 1);
  await put(2, 1);
  expect(await read(({ tables }) => tables.notes.size)).toBe(2);
});

test("the longest row that put takes fits into a snapshot", async () => {
  const { run } = await start();
  const put = (length: number) =>
    run(({ tables }) => {
      tables.notes.put({ id: 1, text: "short" });
      tables.notes.put({ id: 2, text: "x".repeat(length) });
    });
  await put(limits.payloadBytesMax - 30);
  await expect(put(limits.payloadBytesMax - 29)).rejects.toThrow(
    "a row of notes is 1048561 bytes, the limit is 1048560",
  );
});

describe("a mistake gets a message that names it", () => {
  test.each<[(context: ServiceContext<Types>) => unknown, string]>([
    [({ tables }) => tables.notes.get("1"), 'id of notes is "1", it must be a safe integer'],
    [({ tables }) => tables.notes.delete(Number.NaN), "id of notes is NaN"],
    [({ tables }) => tables.notes.get(), "the key of notes is [id], but the number of parts is 0"],
    [({ tables }) => tables.notes.range({ prefix: [1, 2] }), "the number of parts is 2"],
    [({ tables }) => tables.notes.byText.range({ after: [undefined, 1] }), "text of notes.byText is undefined"],
    [({ tables }) => tables.notes.range({ after: 1 as never }), "a bound of a range is 1, it must be an array"],
    [
      ({ tables }) => tables.notes.range({ to: [Infinity] }),
      "for an open end of a range, leave the part or the bound out",
    ],
    [({ tables }) => tables.notes.range({ prefix: [undefined] }), "id of notes is undefined"],
    [({ timers }) => timers.plain.cancel(undefined), "the key of the timer plain is undefined"],
    [({ timers }) => timers.mixed.set({ text: "" }, 0), "kind of the timer mixed is undefined"],
    [({ tables }) => tables.notes.range({ limit: -1 }), "the limit of a range is -1"],
    [({ tables }) => tables.notes.range({ limt: 1 } as never), 'there is no option "limt"'],
    [({ timers }) => timers.plain.set("1", 0), 'the key of the timer plain is "1"'],
    [({ timers }) => timers.mixed.cancel({ text: "", kind: "Green" }), "it must be one of Red, Blue"],
  ])("%s", async (mistake, message) => {
    await expect((await start()).run(mistake)).rejects.toThrow(message);
  });

  test("a query that writes, and a context that is used after its call", async () => {
    const { run, read } = await start();
    let kept: ServiceContext<Types> | undefined;
    await run((context) => {
      kept = context;
    });
    const write = read(({ tables }) => (tables as ServiceContext<Types>["tables"]).notes.delete(1));
    await expect(write).rejects.toThrow("a query cannot change a table");
    expect(() => kept?.tables.notes.size).toThrow("only during the call of a handler");
    expect(() => kept?.work.add({ type: "Job" })).toThrow("only during the call of a handler");
  });

  test("a table that is used after its query", async () => {
    let kept: ServiceQueryContext<Types>["tables"]["notes"] | undefined;
    await (await start()).read(({ tables }) => {
      kept = tables.notes;
      return kept.size;
    });
    expect(() => kept?.get(1)).toThrow("only during the call of a handler");
  });

  test.each<[object, string]>([
    [{ commands: {} }, "the handler commands.Run is missing"],
    [{ timers: { plain: nothing, mixed: nothing, old: nothing } }, "timers.old is not in the schema"],
    [{ queries: { Read: 1 } }, "queries.Read is 1, it must be a function"],
    [{ work: { Job: { failed: 1 } } }, "work.Job must be an object with a method failed()"],
    [{ work: { Job: { done: nothing, failed: nothing, attempts: 3 } } }, "work.Job: a job has no option attempts"],
    [{ work: { Job: { done: nothing, failed: nothing, attemptsMax: 0 } } }, "attemptsMax"],
    [{ sessionEnd: nothing }, 'there is no option "sessionEnd"'],
  ])("handlers with %j", async (own, message) => {
    const { handlers } = await start();
    expect(() => service(definition, { ...handlers, ...own })).toThrow(message);
  });
});
