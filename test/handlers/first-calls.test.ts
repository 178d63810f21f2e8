import { randomBytes } from "node:crypto";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { kinds, onServer } from "./hosts.ts";
import { Probe, type Untyped } from "./probe.ts";

/** Draws from bytes that were made outside of any handler, as nanoid does. */
function filledPool(): () => string {
  const pool = [...randomBytes(512).toString("hex")];
  return () => pool.splice(0, 16).join("");
}

const TWO_RESULTS = "has given two results for the same call";
const events = kinds.filter(({ path }) => /^(commands|timers|changed|session)|(done|failed)$/.test(path));

test.each(events)("$path stores no value from a pool", async (kind) => {
  const draw = filledPool();
  const probe = new Probe(1);
  const host = await onServer(probe);
  Object.assign(probe, {
    path: kind.path,
    action: ({ tables }: Untyped) => tables.items.put({ number: -1, text: draw() }),
  });
  await kind.cause(host).catch(() => {});
  const problems = () => host.reports.flatMap((report) => ("error" in report ? [String(report.error)] : []));
  await expect.poll(problems).toContainEqual(expect.stringContaining(TWO_RESULTS));
  expect(await host.query({ type: "Count" })).toMatchObject({ items: 10 });
});

const built = await buildService<AnyTypes<"notes">>(`
service: notes
tables:
  notes: { fields: { id: id, text: string }, key: id }
timers: { ring: string }
commands:
  Write: { args: { data: bytes }, returns: { text: string }, refuses: Refused }
queries:
  Read: { returns: { notes: list<NotesRow> } }
jobs:
  Task: { args: { text: string } }
`);
const codec = built.clientCodec();
const write = { type: "Write", data: Uint8Array.of(1, 2, 3) };

function notes(Write: (command: Untyped, context: Untyped) => object, more = {}) {
  const Read = (_: unknown, { tables }: Untyped) => ({ type: "ReadResult", notes: tables.notes.range() });
  const handlers = { commands: { Write }, queries: { Read }, timers: { ring() {} }, jobs: { Task: { done() {} } } };
  return service(built.definition, { ...handlers, ...more } as never);
}

const answer = (text = "") => ({ type: "WriteResult", text });

test.each<[string, (context: Untyped, text: string, count: number) => object | undefined]>([
  ["a job", ({ jobs }, text) => void jobs.add({ type: "Task", text })],
  ["a timer", ({ timers, atUnixMs }, text) => void timers.ring.set(text, atUnixMs)],
  ["its answer", (_, text) => answer(text)],
  ["whether it refuses", (_, __, count) => (count % 2 === 0 ? { type: "Refused" } : undefined)],
])("a command never succeeds if %s depends on a module's variable", async (_, use) => {
  const draw = filledPool();
  let count = 0;
  const stateMachine = notes((_, context) => {
    context.tables.notes.put({ id: 1, text: "" });
    return use(context, draw(), ++count) ?? answer();
  });
  const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine() };
  await using server = await startServer({ ...member, stateMachine, onReport() {} });
  await using client = await connect({ members: { a: server.address }, codec });
  for (let call = 0; call < 3; call++)
    await expect(client.submit(write)).rejects.toThrow(`commands.Write ${TWO_RESULTS}`);
  expect(await client.query({ type: "Read" })).toMatchObject({ notes: [] });
});

test("a handler in changed is checked although its command has passed without it", async () => {
  const draw = filledPool();
  const Write = ({ data }: Untyped, { tables, timers, atUnixMs }: Untyped) => {
    if (data.length === 0) timers.ring.set("later", atUnixMs + 86_400_000);
    else tables.notes.put({ id: 1, text: "" });
    return answer();
  };
  const changed = { notes: (_: unknown, { jobs }: Untyped) => void jobs.add({ type: "Task", text: draw() }) };
  const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine() };
  await using server = await startServer({ ...member, stateMachine: notes(Write, { changed }), onReport() {} });
  await using client = await connect({ members: { a: server.address }, codec });
  await client.submit({ ...write, data: new Uint8Array() });
  await expect(client.submit(write)).rejects.toThrow(`changed.notes ${TWO_RESULTS}`);
  expect(await client.query({ type: "Read" })).toMatchObject({ notes: [] });
});

test("the repetition gets the same arguments, ids and random values, and happens once", async () => {
  const calls: string[] = [];
  const newService = () =>
    notes(({ data }, { tables, jobs, newId, random }) => {
      const text = `${data.reverse()} ${newId()} ${jobs.add({ type: "Task", text: "" })} ${random.uuid()} ${random.uuid()}`;
      calls.push(text);
      tables.notes.insert({ id: newId(), text });
      return answer(text);
    });
  const session = await (await testService(newService, { codec, twin: false })).session();
  const [first, second] = [await session.submit(write), await session.submit(write)].map(({ text }: Untyped) => text);
  expect(calls).toEqual([first, first, second]);
  expect(first).toMatch(/^3,2,1 /);
  expect(await session.query({ type: "Read" })).toMatchObject({ notes: [{ text: first }, { text: second }] });
});

test("a wrapper's own changes take effect with the first call", async () => {
  const stateMachine = notes((_, { tables }) => {
    tables.notes.put({ id: 1, text: "" });
    return answer();
  });
  const apply = stateMachine.apply.bind(stateMachine);
  const wasSet: boolean[] = [];
  stateMachine.apply = (bytes, context) => {
    wasSet.push(context.timers.cancel("audit"));
    context.timers.set("audit", context.atUnixMs + 86_400_000);
    return apply(bytes, context);
  };
  const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine() };
  await using server = await startServer({ ...member, stateMachine, onReport() {} });
  await using client = await connect({ members: { a: server.address }, codec });
  expect([await client.submit(write), await client.submit(write)]).toEqual([answer(), answer()]);
  expect(wasSet).toEqual([false, true]);
});

test("an entry of format 5 runs once, as it does on a member of 0.5.0", async () => {
  let count = 0;
  const stateMachine = notes((_, { tables }) => {
    count += 1;
    tables.notes.put({ id: count, text: "" });
    return answer(`${count}`);
  });
  const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine() };
  await using server = await startServer({ ...member, stateMachine, logFormatMax: 5, onReport() {} });
  await using client = await connect({ members: { a: server.address }, codec });
  expect(await client.submit(write)).toEqual(answer("1"));
});
