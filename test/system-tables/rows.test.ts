import { DuplicateError } from "hawser/service";
import { describe, expect, test } from "vitest";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import type { AdminCommand, Inspection, RowOrder } from "../../runtime/protocol/replicated/system-port.ts";
import { beginTest } from "../../runtime/service/testing/test-machine.ts";
import { begin, build, clubOf, count, mail, type Own, REFUSE, schemaOf } from "../support/club.ts";

const built = await build(schemaOf(1));
const change = (changes: readonly RowOrder[], onlyNew = false) =>
  ({ type: "ChangeRows", table: "counts", changes, onlyNew }) as const;

const feed: Own = {
  changed: {
    counts({ before, after, row }, { work }) {
      work.inOrder("feed", mail(`${row["id"]}: ${before?.["paid"]} to ${after?.["paid"]}`));
      if (after?.["paid"] === 13) throw new Error("not 13");
    },
  },
};

describe("changed", () => {
  test("gets the net change of each row, from handlers and from operators", async () => {
    const { run, operator, drain } = await begin(built, feed);
    await run(({ tables: { counts } }) => {
      for (const [id, paid] of [
        [1, 1],
        [2, 5],
        [1, 2],
        [3, 9],
      ] as const)
        counts.put(count(id, { paid }));
      counts.delete(3);
    });
    await run(({ tables }) => tables.counts.put(count(2, { paid: 5 })));
    await operator.put("counts", count(1, { paid: 3 }));
    await operator.delete("counts", 2);
    expect(await drain()).toEqual(["1: undefined to 2", "2: undefined to 5", "1: 2 to 3", "2: 5 to undefined"]);
  });

  test("is undone with its command, and undoes it by a throw", async () => {
    const { run, rows, jobs } = await begin(built, feed);
    await expect(run(({ tables }) => [12, 13].map((paid) => tables.counts.put(count(paid, { paid }))))).rejects.toThrow(
      "not 13",
    );
    await run(({ tables }) => [tables.counts.put(count(1)), REFUSE][1]);
    await run(({ tables }) => tables.users.put({ id: 1, mail: "ann" }));
    expect([rows("counts"), jobs()]).toEqual([[], []]);
  });

  test("sees the changes of other such handlers, and cannot go on for ever", async () => {
    const own: Own = {
      changed: {
        users: ({ row }, { tables }) => tables.counts.put(count(1, { paid: row["id"] })),
        counts: ({ row }, { tables }) =>
          row["paid"] !== 3 && tables.counts.put({ ...row, paid: Number(row["paid"]) + 1 }),
      },
    };
    const { run, rows } = await begin(built, own);
    await run(({ tables }) => tables.users.put({ id: 1, mail: "ann" }));
    await expect(run(({ tables }) => tables.users.put({ id: 4, mail: "bob" }))).rejects.toThrow("again and again");
    expect(rows("counts")).toMatchObject([{ paid: 3 }]);
  });
});

test("a unique index refuses a second row, and finds the first", async () => {
  const { run } = await begin(built);
  const seen = await run(({ tables: { counts } }) => {
    for (const row of [count(1, { mail: "a" }), count(2, { mail: "ab" }), count(3), count(4)]) counts.put(row);
    counts.put(count(1, { mail: "a", paid: 1 }));
    expect(() => counts.put(count(2, { mail: "a" }))).toThrow(DuplicateError);
    counts.delete(2);
    counts.put(count(5, { mail: "ab" }));
    return [counts.byMail.get("a")?.["paid"], counts.byMail.get("ab")?.["id"], counts.byMail.get("b")];
  });
  expect(seen).toEqual([1, 5, undefined]);
  await expect(run(({ tables }) => tables.counts.put(count(6, { mail: "a" })))).rejects.toThrow(
    "counts.byMail is unique, and another row has the same mail",
  );
});

test("insert adds a row, and never replaces one", async () => {
  const { run, rows } = await begin(built);
  await run(({ tables: { counts } }) => {
    const { insert } = counts;
    insert(count(1));
    for (const paid of [0, 5])
      expect(() => insert(count(1, { paid }))).toThrow(new DuplicateError("counts", "", ["id"]));
  });
  expect(rows("counts")).toEqual([count(1)]);
});

test("count gives the length of each range", async () => {
  const { run } = await begin(built, {}, { twin: false });
  const bounds = [undefined, [0], [7], [150], [299], [300], [999]];
  const pairs = await run(({ tables: { counts } }) => {
    const empty = counts.count();
    for (let id = 1; id < 300; id++) counts.put(count(id, { mail: `m${id}` }));
    const ranges = bounds.flatMap((low) =>
      bounds.flatMap((high) => [
        { from: low, to: high },
        { after: low, before: high, limit: 200 },
        { prefix: low, to: high },
      ]),
    );
    const own = ranges.map((range) => [counts.count(range), counts.range(range).length]);
    return [[empty, 0], [counts.byMail.count({ from: ["m1"], before: ["m2"] }), 111], ...own];
  });
  expect(pairs.filter(([counted, expected]) => counted !== expected)).toEqual([]);
});

/** What the admin endpoint has beyond `testService`: orders for many rows, and lists that are read slowly. */
async function inside() {
  const { log, begun } = beginTest(() => clubOf(built), {});
  await begun;
  const { stateMachine, replicated } = log.member;
  const inspect = () => migratorOf(stateMachine)?.inspect(replicated.scheduled) as Inspection;
  const order = async (order: AdminCommand) => (await log.order(order)).changed;
  return { inspect, order, rows: (table: string) => [...inspect().rows(table)] };
}

describe("an order for rows", () => {
  test("counts what it changes, and leaves present rows alone if asked to", async () => {
    const { order, rows } = await inside();
    expect(await order(change([{ put: count(1) }, { put: count(2) }, { delete: [3] }]))).toBe(2);
    expect(await order(change([{ put: count(1) }, { put: count(2, { paid: 1 }), was: count(2) }]))).toBe(1);
    expect(await order(change([{ put: count(2) }, { put: count(3) }], true))).toBe(1);
    expect(rows("counts").map(({ paid }) => paid)).toEqual([0, 1, 0]);
  });

  test.each<[RowOrder, string]>([
    [{ put: count(2, { paid: -1 }) }, "paid"],
    [{ put: count(2, { mail: "a" }) }, "counts.byMail is unique"],
    [{ put: count(2), was: count(2, { paid: 1 }) }, "the row [ 2 ] of counts has changed meanwhile"],
    [{ delete: ["2"] }, "id of counts is"],
  ])("changes nothing, and names the place of %j", async (wrong, text) => {
    const { order, rows } = await inside();
    await expect(order(change([{ put: count(1, { mail: "a" }) }, wrong]))).rejects.toMatchObject({
      name: "AdminCommandError",
      position: 1,
      message: expect.stringContaining(text),
    });
    expect(rows("counts")).toEqual([]);
  });
});

test("a list of rows shows the moment of its call", async () => {
  const { order, inspect } = await inside();
  await order(change(["c", "a", "b"].map((mail, id) => ({ put: count(id, { mail }) }))));
  const list = inspect().rows("counts", { index: "byMail", before: ["c"], reverse: true });
  await order(change([{ delete: [1] }]));
  expect([...list].map(({ id }) => id)).toEqual([2, 1]);
  expect(inspect().tables()[1]).toMatchObject({
    name: "counts",
    rows: 2,
    key: ["id"],
    indexes: { byMail: ["mail", "id"] },
  });
  expect(() => inspect().rows("count")).toThrow("the service has no table 'count', only users, counts");
});
