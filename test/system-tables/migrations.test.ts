import type { Passes } from "hawser/service";
import { describe, expect, test } from "vitest";
import { begin, build, count, mail, type Own, START, schemaOf, type Types } from "../support/club.ts";
import { beginUpgrade } from "../support/older-versions.ts";

const built = await build(schemaOf(2));
const up: Passes<Types> = { users: (row, { tables }) => tables.people.put(row) };
const down: Passes<Types> = { people: (row, { tables }) => tables.users.put(row) };
const MAILS = ["e", "d", "c", "b", "a"];
const mails = (rows: readonly Record<string, unknown>[]) => rows.map(({ mail }) => mail).join("");

/** Five users. The background, and a migration that 0.5.0 has begun, take two rows at a time. */
async function club(own: Own, addresses = MAILS, hasBatches = false) {
  const begun = await begin(built, own, { hasBatches, limits: { rowsRewrittenPerEntryMax: 2 } });
  await begun.run(({ tables }) => addresses.map((mail, id) => tables.users.put({ id, mail })));
  return begun;
}

test("rows get a new key at one entry, forwards and back", async () => {
  const { machine, run, rows } = await club({ migrations: { 2: { up, down } } });
  await beginUpgrade(machine, 2);
  expect(await run(({ tables }) => mails(tables.people.range()))).toBe("abcde");
  await machine.upgrade(1);
  expect([mails(rows("users")), rows("people"), machine.figures.timers]).toEqual(["edcba", [], 0]);
});

test("a migration that 0.5.0 has begun goes on in batches, forwards and back, while other tables are used", async () => {
  const { machine, session, run, rows, timers } = await club({ migrations: { 2: { up, down } } }, MAILS, true);
  await beginUpgrade(machine, 2);
  expect(mails(rows("people"))).toBe("de");
  await run(({ tables }) => tables.counts.put(count(1)));
  await expect(run(({ tables }) => tables.people.has("a"))).rejects.toThrow("the table people is being migrated");
  await expect(run(({ tables }) => tables.users.delete(4))).rejects.toThrow("the table users is being migrated");
  await machine.advance(10);
  expect([mails(rows("people")), rows("users"), timers()]).toEqual(["abcde", [], []]);
  await beginUpgrade(machine, 1);
  expect(mails(rows("users"))).toBe("ba");
  await machine.advance(10);
  expect([mails(rows("users")), rows("people"), machine.figures.timers]).toEqual(["edcba", [], 0]);
  expect(await session.query({ type: "Read", table: "users" })).toMatchObject({ n: 5 });
});

test("the rollback waits until the removed table is empty, so that no deleted row returns", async () => {
  const { machine, run, rows } = await club({ migrations: { 2: { up, down } } });
  await beginUpgrade(machine, 2);
  await run(({ tables }) => MAILS.map((mail) => tables.people.delete(mail)));
  expect(rows("users")).not.toEqual([]);
  await expect(run(({ tables }) => tables.users.size)).rejects.toThrow("the table users is being migrated");
  await expect(beginUpgrade(machine, 1)).rejects.toThrow(
    "the change to version 2 has not yet deleted the old rows of users",
  );
  await machine.upgrade(1);
  expect(rows("users")).toEqual([]);
});

test("a pass gets each row once, with an id of its own, and changed sees only what it changes", async () => {
  const own: Own = {
    changed: { counts: ({ row }, { work }) => work.inOrder("feed", mail(row["id"])) },
    migrations: {
      2: {
        changed: { counts: "run" },
        up: {
          ...up,
          counts: (row, { tables, id }) =>
            tables.counts.put({ ...row, ...(row["id"] !== 3 && { paid: 1, owed: id }), note: undefined }),
        },
      },
    },
  };
  const { machine, run, rows, drain } = await club(own);
  await run(({ tables }) => [1, 2, 3, 4].map((id) => tables.counts.put(count(id))));
  await machine.upgrade(2);
  expect(rows("counts").map(({ paid }) => paid)).toEqual([1, 1, 0, 1]);
  expect(new Set(rows("counts").map(({ owed }) => owed)).size).toBe(4);
  expect((await drain()).join("")).toBe("1234124");
  await expect(machine.upgrade(1)).rejects.toThrow("migrations.2 cannot be rolled back");
});

test("a timer that meets a closed table fires after the migration", async () => {
  const timers = {
    tick: (_: unknown, { tables }: { tables: { people: { delete(key: string): boolean } } }) =>
      tables.people.delete("a"),
  };
  const { machine, run, rows } = await club({ migrations: { 2: { up } }, timers }, MAILS, true);
  await run(({ timers }) => timers.tick.set(1, START + 1));
  await beginUpgrade(machine, 2);
  await machine.advance(1_001);
  expect(mails(rows("people"))).toBe("bcde");
});

describe("the build refuses", () => {
  test.each<[string, Passes<Types>, string, string[]?]>([
    [
      "a throw",
      { users: (row, context) => (Number(row["id"]) > 2 ? JSON.parse("{") : up.users?.(row, context)) },
      "migrations.2.up.users fails at the row [ 3 ] of users: SyntaxError",
    ],
    ["a row that is not copied", { users: () => {} }, "the row would be lost with its table"],
    [
      "two rows with one new key",
      up,
      "fails at the row [ 2 ] of users: Error: it replaces the row [ 'a' ] of people",
      ["a", "b", "a"],
    ],
    ["a table without a pass", {}, "the row [ 0 ] of users would be deleted"],
    [
      "a new key in the same table",
      { ...up, counts: (row, { tables }) => tables.counts.put({ ...row, id: 2, note: undefined }) },
      "a new key needs a new table",
    ],
  ])("%s, and changes nothing", async (_, passes, text, addresses = MAILS) => {
    const { machine, run, rows } = await club({ migrations: { 2: { up: passes } } }, addresses);
    await run(({ tables }) => tables.counts.put(count(1)));
    await expect(machine.upgrade(2)).rejects.toThrow(text);
    expect([await run(({ version }) => version), mails(rows("users")), rows("people")]).toEqual([
      1,
      addresses.join(""),
      [],
    ]);
  });

  test("a rollback that loses a field, unless that is accepted", async () => {
    const counts: Passes<Types>["counts"] = (row, { tables }) => tables.counts.put({ ...row, note: undefined });
    const { machine, run } = await club({ migrations: { 2: { up, down: { ...down, counts } } } }, []);
    await machine.upgrade(2);
    await run(({ tables }) => tables.counts.put(count(1, { note: "dear" })));
    await expect(machine.upgrade(1)).rejects.toThrow(
      "the row [ 1 ] of counts would have note: undefined in place of 'dear'",
    );
    await machine.upgrade(1, { acceptLoss: true });
  });

  test("an index that becomes unique while rows are alike, unless a migration step fixes them", async () => {
    const later = await build(schemaOf(2).replace("unique: true", "unique: true, since: 2"));
    for (const fixes of [false, true]) {
      const passes: Passes<Types> = {
        ...up,
        ...(fixes && {
          counts: (row, { tables }) => tables.counts.put({ ...row, mail: `m${row["id"]}`, note: undefined }),
        }),
      };
      const { machine, run } = await begin(later, { migrations: { 2: { up: passes } } });
      await run(({ tables }) => [1, 2].map((id) => tables.counts.put(count(id, { mail: "a" }))));
      if (fixes) await machine.upgrade(2);
      else
        await expect(machine.upgrade(2)).rejects.toThrow("counts.byMail is unique, and another row has the same mail");
    }
  });
});

test("a migration that 0.5.0 has begun and that stalls loses no row, and goes on when an operator has fixed it", async () => {
  const users: Passes<Types>["users"] = (row, { tables }) => {
    if (row["mail"] === "b" && tables.counts.size > 0) throw new Error("not b");
    tables.people.put(row);
  };
  const { machine, run, operator, rows, timers } = await club({ migrations: { 2: { up: { users } } } }, MAILS, true);
  const put = (row: Record<string, unknown>) => operator.put("users", row);
  await beginUpgrade(machine, 2);
  await expect(put({ id: 3, mail: "x" })).rejects.toThrow("is being migrated");
  await run(({ tables }) => tables.counts.put(count(1)));
  await machine.advance(5_000);
  expect(timers()).toMatchObject([
    { kind: "migration", key: 2, error: expect.stringContaining("the row [ 3 ] of users") },
  ]);
  await expect(operator.drop({ name: timers()[0]?.name ?? "" })).rejects.toThrow("cannot be dropped");
  await expect(put({ id: 0, mail: "late" })).rejects.toThrow("has passed this key already");
  await expect(operator.delete("users", 0)).rejects.toThrow("has passed this key already");
  await put({ id: 3, mail: "x" });
  await machine.advance(5_000);
  expect([mails(rows("people")), timers()]).toEqual(["acdex", []]);
});
