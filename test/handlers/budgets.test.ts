import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { inKit, onServer } from "./hosts.ts";
import { built, Probe, type ProbeContext, type Untyped } from "./probe.ts";

function probeOf(path: string, action: Probe["action"], ...settings: ConstructorParameters<typeof Probe>): Probe {
  return Object.assign(new Probe(...settings), { path, action });
}

const RUN = { type: "Run" };
const row = { number: 1, text: "new" };

test.each<[string, (items: Untyped) => unknown, number, number]>([
  ["get", (items) => [items.get(1), items.get(99), items.has(1)], 3, 0],
  ["range", (items) => items.byText.range({ limit: 4 }), 4, 0],
  ["an empty range", (items) => [items.range({ from: [99] }), ...items.iterate({ from: [99] })], 2, 0],
  ["count and size", (items) => items.count() + items.size, 1, 0],
  ["a filtered page", (items) => items.page({}, { filter: () => false }), 10, 0],
  ["an iterator that is left", (items) => items.iterate().next(), 1, 0],
  ["put", (items) => [items.put(row), items.put(row), items.insert({ ...row, number: 99 })], 0, 3],
  ["patch", (items) => items.patch(1, { text: "new" }), 1, 1],
  ["delete", (items) => [items.delete(1), items.delete(99)], 0, 2],
])("the cost of %s never changes, because logs depend on it", async (_, use, rowsRead, rowsWritten) => {
  const host = await onServer(probeOf("commands.Run", ({ tables }) => use(tables.items), 1));
  await host.submit(RUN);
  const { handlers = [] } = host.server?.serviceStatus() ?? {};
  expect(handlers.find(({ message }) => message === "Run")).toMatchObject({ rowsRead, rowsWritten });
});

test("the default budget ends an endless loop of reads or writes, and the caller learns why despite the rules", async () => {
  const probe = probeOf("commands.Run", () => {}, 1);
  const host = await onServer(probe);
  probe.action = ({ tables }) => {
    for (;;) tables.items.has(1);
  };
  await expect(host.submit(RUN)).rejects.toMatchObject({
    cause: "Mistake",
    message: expect.stringContaining("commands.Run reads more than its budget of 32000 rows"),
  });
  probe.action = ({ tables }) => {
    for (;;) tables.items.delete(1);
  };
  await expect(host.submit(RUN)).rejects.toThrow("commands.Run writes more than its budget of 16000 rows");
  expect(await host.query({ type: "Count" })).toMatchObject({ items: 10 });
});

test("a query has its budget in every version", async () => {
  const readAll = ({ tables }: ProbeContext) => tables.items.range().length;
  const host = await inKit(probeOf("queries.Ask", readAll, 2, { "queries.Ask": { rowsRead: 9 } }));
  await expect(host.query({ type: "Ask" })).rejects.toThrow("budget of 9 rows");
  await host.upgrade(2);
  await expect(host.query({ type: "Ask" })).rejects.toThrow("budget of 9 rows");
});

test("after an operator's change, the handler changed has a budget of its own", async () => {
  const budgets = { "changed.marks": { rowsRead: 0 } };
  const probe = probeOf("changed.marks", ({ tables }) => tables.items.get(1), 1, budgets);
  const machine = await testService(() => probe.service(), { codec: built.clientCodec() });
  await (await machine.session()).submit({ type: "Mark" });
  await expect(machine.operator.put("marks", { name: "a" })).rejects.toThrow("changed.marks reads more");
});

test.each([
  [{ "queries.ask": {} }, "queries.ask"],
  [{ "queries.Ask": { rows: 1 } }, "rowsRead"],
  [{ "queries.Ask": { rowsRead: "1" } }, "whole number"],
  [{ "queries.Ask": { rowsRead: Number.NaN } }, "whole number"],
  [{ "queries.Ask": 100 }, "the budget of queries.Ask"],
])("the budgets %j are refused", (budgets, problem) => {
  expect(() => new Probe(1, budgets as never).service()).toThrow(problem);
});

test("an iterator gives the rows as they were, while the loop moves them ahead", async () => {
  const move = ({ tables: { items } }: ProbeContext) => {
    for (const { number, text } of items.iterate({ from: [2], limit: 20 })) {
      items.delete(number);
      items.put({ number: number + 100, text });
    }
    return Array.from(items.iterate({ limit: 4 }), ({ number }: Untyped) => number);
  };
  const host = await inKit(probeOf("commands.Run", move, 1));
  expect(await host.submit(RUN)).toMatchObject({ text: "0,1,102,103" });
});

test("an iterator does not outlive its call", async () => {
  let kept: Iterator<unknown> | undefined;
  const next = ({ tables }: ProbeContext) => {
    kept ??= tables.items.iterate();
    return kept?.next().done;
  };
  const host = await inKit(probeOf("commands.Run", next, 1), { twin: false });
  await host.submit(RUN);
  await expect(host.submit(RUN)).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
});

test("a dry run ends at the first row whose step exceeds its budget", async () => {
  let calls = 0;
  const path = "migrations.2.up.sources";
  const probe = probeOf(path, ({ tables }) => tables.items.get(++calls), 1, { [path]: { rowsRead: 0 } });
  const machine = await testService(() => probe.service(), {
    version: 1,
    rows: { sources: [{ name: "a" }, { name: "b" }] },
  });
  await expect(machine.upgrade()).rejects.toThrow(`${path} reads more`);
  expect(calls).toBe(1);
});

test.each(["tenantOf", "shareOf"] as const)("%s is called like all other handlers", (path) => {
  const migrator = migratorOf(new Probe(1).service());
  const paths: string[] = [];
  migrator?.watchCalls({ began: (handler) => paths.push(handler.path), ended() {} });
  migrator?.guard?.[path]?.({ owner: undefined, user: undefined, claims: migrator.guard.encode({ name: "ada" }, 1) });
  expect(paths).toEqual([path]);
});
