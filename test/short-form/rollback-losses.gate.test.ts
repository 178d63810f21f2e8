/** A rollback is refused unless upgrading again gives the present rows, at any depth and whichever handler has written them. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import type { Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

/** Returns a function that rolls these rows of release 2 back, and returns the users. */
async function releasesOf(schema: string, edits: readonly string[]) {
  const { second } = await twoReleases(`service: club\n${schema}\ncommands: { Ping: {} }`, ...edits);
  return async (rows: object, migrations: object, others: object = {}, options: object = {}) => {
    const make = () => second.service({ commands: { Ping() {} }, migrations, ...others }, { upgrade: "manual" });
    const machine: Untyped = await testService(make, { version: 2, rows });
    await machine.upgrade(1, options);
    return machine.tables.users.range();
  };
}

type Step = (row: Untyped, context: Untyped) => unknown;

const MIGRATED = ["commands:", "migrations: { change: users }\ncommands:"];
const same = (row: object) => row;
const changing = (up: Step, down: Step = same) => ({ change: { up, down } });
const ADDRESS = "types:\n  Address: { fields: { street: string } }\n";
const ZIP = ["street: string", "street: string, zip: string?"];
const NOTE = ["name: string", "name: string, note: string?"];

test("a down that leaves a value out does not excuse its loss, and the refusal shows the value", async () => {
  const schema = `${ADDRESS}tables:\n  users: { fields: { id: id, homes: list<Address> } }`;
  const rollBack = await releasesOf(schema, [...ZIP, ...MIGRATED]);
  const users = [{ id: 1, homes: [{ street: "a" }, { street: "b", zip: "123" }] }];
  const withZip = (zip: object) => (row: Untyped) => ({
    ...row,
    homes: row.homes.map(({ street }: Untyped) => ({ street, ...zip })),
  });
  const up = withZip({ zip: undefined });
  for (const down of [same, withZip({}), up]) {
    await expect(rollBack({ users }, changing(up, down))).rejects.toThrow(/\[ 1 \] of users .* in place of .*123/s);
    expect(await rollBack({ users }, changing(up, down), {}, { acceptLoss: true })).toEqual([
      { id: 1, homes: [{ street: "a" }, { street: "b" }] },
    ]);
  }
});

test.each([
  ["list<string>", "[mail, sms]", ["mail", "sms"], [[], ["mail"]]],
  ["map<int>", "{ mail: 1, sms: 2 }", { mail: 1, sms: 2 }, [{}, { mail: 1 }]],
  ["Prefs", "{ theme: light }", { theme: "light" }, [{ theme: "light", lang: "de" }]],
  ["Prefs", "{ theme: light, lang: en }", { theme: "light", lang: "en" }, [{ theme: "light" }]],
])("a new %s may go only if it equals its whole fallback %s", async (type, text, whole, others) => {
  const types = type === "Prefs" ? "types:\n  Prefs: { fields: { theme: string, lang: string? } }\n" : "";
  const rollBack = await releasesOf("tables:\n  users: { fields: { id: id } }", [
    ...["tables:", `${types}tables:`],
    ...["id: id", `id: id, notify: { type: ${type}, fallback: ${text} }`],
  ]);
  const run = (notify: unknown) => rollBack({ users: [{ id: 1, notify }] }, {});
  for (const other of others) await expect(run(other)).rejects.toThrow(/\[ 1 \] of users .*notify/);
  expect(await run(whole)).toMatchObject([{ id: 1 }]);
});

test.each(["int?", "int, fallback: 0"])("a down restores a nested field that a new %s has replaced", async (type) => {
  const schema =
    "types:\n  Line: { fields: { sku: string, price: string } }\ntables:\n  users: { fields: { id: id, line: Line } }";
  const rollBack = await releasesOf(schema, ["price: string", `cents: { was: null, type: ${type} }`, ...MIGRATED]);
  const users = [{ id: 1, line: { sku: "a", cents: 150 } }];
  const up = ({ id, line }: Untyped) => ({ id, line: { sku: line.sku, cents: Number(line.price) } });
  const old = ({ id, line }: Untyped) => ({ id, line: { sku: line.sku, price: String(line.cents) } });
  for (const down of [old, (row: Untyped, { tables }: Untyped) => void tables.users.put(old(row))])
    expect(await rollBack({ users }, changing(up, down))).toMatchObject([{ id: 1, line: { sku: "a", price: "150" } }]);
});

test("a down may leave out a nested field that has a dropped value", async () => {
  const schema =
    "types:\n  Line: { fields: { sku: string, views: int } }\ntables:\n  users: { fields: { id: id, line: Line } }";
  const edits = [", views: int", "", "commands:", "dropped: { Line.views: 3 }\ncommands:", ...MIGRATED];
  const rollBack = await releasesOf(schema, edits);
  for (const down of [same, ({ id, line }: Untyped) => ({ id, line: { sku: line.sku } })]) {
    const users = [{ id: 1, line: { sku: "a" } }];
    expect(await rollBack({ users }, changing(same, down))).toEqual([{ id: 1, line: { sku: "a", views: 3 } }]);
  }
});

test("a row of a new table cannot bring more into an old table than fits", async () => {
  const users = "users: { fields: { mail: string, home: Address }, key: mail }";
  const accounts = "accounts: { was: null, fields: { name: string, home: Address, phone: string? }, key: name }";
  const edits = [...ZIP, users, `${accounts}\nmigrations: { change: users, back: accounts }`];
  const home = { street: "a" };
  const change = {
    up: ({ mail, home }: Untyped, { tables }: Untyped) =>
      void tables.accounts.put({ name: mail, home, phone: undefined }),
    down() {},
  };
  const move = ({ name, home }: Untyped, { tables }: Untyped) => void tables.users.put({ mail: name, home });
  const versionChanged = (_: number, context: Untyped) => {
    for (const row of context.version === 1 ? context.tables.accounts.range() : []) move(row, context);
  };
  const rollBack = await releasesOf(`${ADDRESS}tables:\n  ${users}`, edits);
  const rowsWith = (more: object) => ({ accounts: [{ name: "ann", home, ...more }] });
  const byDown = (more: object) => rollBack(rowsWith(more), { change, back: { down: move } });
  const byHandler = (more: object) => rollBack(rowsWith(more), { change, back: { down() {} } }, { versionChanged });
  for (const run of [byDown, byHandler]) {
    await expect(run({ phone: "555" })).rejects.toThrow("would have phone: undefined in place of '555'");
    await expect(run({ home: { street: "a", zip: "123" } })).rejects.toThrow(/would have home: .*123/);
    expect(await run({})).toEqual([{ mail: "ann", home }]);
  }
});

test("a new table goes by itself if it is empty, or if its rows are derived", async () => {
  const schema = "tables:\n  users: { fields: { id: id } }";
  const added = ["commands:", "  badges: { fields: { id: id } }\ncommands:"];
  const [users, badges] = [[{ id: 1 }], [{ id: 1 }]];
  const plain = await releasesOf(schema, added);
  expect(await plain({ users }, {})).toEqual(users);
  await expect(plain({ users, badges }, {})).rejects.toThrow(/\[ 1 \] of badges .*--accept-loss/);
  expect(await plain({ users, badges }, {}, {}, { acceptLoss: true })).toEqual(users);

  const filled = await releasesOf(schema, [...added, ...MIGRATED]);
  const migrations = changing((row, { tables }) => void tables.badges.put(row));
  expect(await filled({ users, badges }, migrations)).toEqual(users);
  await expect(filled({ users, badges: [{ id: 2 }] }, migrations)).rejects.toThrow(
    "the row [ 2 ] of badges would be lost; the row [ 1 ] of badges would be added",
  );
});

test("nothing can shorten a fallback while the row waits for its step, not even an import", async () => {
  const schema = "service: club\ntables:\n  users: { fields: { id: id, name: string } }\ncommands: { Ping: {} }";
  const fields =
    'first: { type: string, was: null, fallback: "" }, tags: { type: list<string>, was: null, fallback: [new] }';
  const { second } = await twoReleases(schema, "name: string", fields, ...MIGRATED);
  const handlers = {
    commands: { Ping() {} },
    versionChanged: (_: number, { tables }: Untyped) => void tables.users.patch(1, { tags: [] }),
    migrations: { change: ({ id, name }: Untyped) => ({ id, first: name, tags: ["new"] }) },
  };
  const rows = { users: [{ id: 1, name: "Ann" }] };
  const machine: Untyped = await testService(() => second.service(handlers, { upgrade: "manual" }), {
    version: 1,
    rows,
  });
  await expect(machine.upgrade(2)).rejects.toThrow("migrations.change has not yet migrated all rows of users");
  const put = (tags: readonly string[]) => machine.operator.put("users", { id: 2, name: "Bob", tags });
  await expect(put([])).rejects.toThrow("would lose its tags");
  expect(await put(["new"])).toBe(true);
});

test("what encoding changes beside a new field is no loss", async () => {
  const types = "types:\n  Device: { fields: { key: bytes, serial: uuid, volts: f32, turns: int } }\n";
  const edits = ["turns: int", "turns: int, note: string?", ...MIGRATED];
  const rollBack = await releasesOf(`${types}tables:\n  users: { fields: { id: id, device: Device } }`, edits);
  const serial = "0a1b2c3d-0000-4000-8000-00000000000f";
  const device = { key: Uint8Array.of(1), serial, volts: Math.fround(0.1), turns: 0 };
  const up = (row: Untyped) => ({ ...row, device: { ...row.device, note: undefined } });
  const down = ({ id }: Untyped) => ({
    id,
    device: { key: Buffer.of(1), serial: serial.toUpperCase(), volts: 0.1, turns: -0 },
  });
  expect(await rollBack({ users: [{ id: 1, device }] }, changing(up, down))).toEqual([{ id: 1, device }]);
});

test("neither versionChanged nor a handler in changed can drop a new field", async () => {
  const schema = "tables:\n  people: { fields: { id: id } }\n  users: { fields: { id: id, name: string } }";
  const rollBack = await releasesOf(schema, NOTE);
  const users = [{ id: 1, name: "Ann", note: "kept" }];
  const writes: readonly ((table: Untyped) => unknown)[] = [
    (table) => table.patch(1, { name: "Ann" }),
    (table) => table.patch(1, { note: null }),
    (table) => table.put(table.get(1)),
    (table) => table.delete(1) && table.put(users[0]),
    (table) => table.patch(1, { note: null }) && table.patch(1, { note: "kept" }),
  ];
  const inRollback = (write: (tables: Untyped) => unknown) => ({
    versionChanged: (_: number, { version, tables }: Untyped) => void (version === 1 && write(tables)),
  });
  for (const write of writes) {
    const people = (_: Untyped, { tables }: Untyped) => void write(tables.users);
    const byChanged = { ...inRollback((tables) => tables.people.put({ id: 7 })), changed: { people } };
    for (const handlers of [inRollback((tables) => write(tables.users)), byChanged])
      await expect(rollBack({ users }, {}, handlers), String(write)).rejects.toThrow("undefined in place of 'kept'");
  }
});

test("a rollback does not call a handler in changed that the migration skips", async () => {
  const schema = "tables:\n  people: { fields: { id: id } }\n  users: { fields: { id: id, name: string } }";
  const rollBack = await releasesOf(schema, [...NOTE, "commands:", "migrations: { change: people }\ncommands:"]);
  const migrations = { change: { up: same, down: same, changed: { people: "skip" } } };
  const versionChanged = (_: number, { version, tables }: Untyped) =>
    void (version === 1 ? tables.people.put({ id: 7 }) : tables.people.delete(7));
  const people = (_: Untyped, { tables }: Untyped) => void tables.users.patch(1, { name: "Eve" });
  const users = [{ id: 1, name: "Ann" }];
  expect(await rollBack({ users }, migrations, { versionChanged, changed: { people } })).toEqual(users);
});

test("a rollback says that upgrading again would repeat a step's jobs, unless they have keys", async () => {
  const schema = "tables:\n  users: { fields: { id: id, n: int? } }\njobs: { Greet: { args: { id: id } } }";
  const rollBack = await releasesOf(schema, MIGRATED);
  const greet = (keyOf: (id: number) => string | undefined, options = {}) => {
    const up = ({ id }: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Greet", id }, { key: keyOf(id) });
    return rollBack({ users: [{ id: 1 }, { id: 2 }] }, changing(up), { jobs: { Greet: {} } }, options);
  };
  await expect(greet(() => undefined)).rejects.toThrow("would add its jobs a second time, 2 in all");
  expect(await greet(() => undefined, { acceptLoss: true })).toHaveLength(2);
  expect(await greet((id) => `greet-${id}`)).toHaveLength(2);

  // The jobs of a feed of changes are no repetition.
  const users = ({ row }: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Greet", id: row.id });
  const adding = (step: number) => (row: Untyped) => ({ ...row, n: (row.n ?? 0) + step });
  const change = { up: adding(1), down: adding(-1), changed: { users: "run" } };
  const others = { jobs: { Greet: {} }, changed: { users } };
  expect(await rollBack({ users: [{ id: 1, n: 1 }] }, { change }, others)).toEqual([{ id: 1, n: 0 }]);
});

test("a refusal counts the rows that would get other keys on both sides, and first advises a down", async () => {
  const tables = "tables:\n  users: { fields: { id: id } }\n  cards: { fields: { id: id } }";
  const rollBack = await releasesOf(tables, MIGRATED);
  const up = (_: Untyped, { id, tables }: Untyped) => void tables.cards.put({ id });
  const down = ({ id }: Untyped, { tables }: Untyped) => void tables.cards.delete(id);
  const rows = [1, 2, 3, 4, 5].map((id) => ({ id }));
  await expect(rollBack({ users: rows, cards: rows }, changing(up, down))).rejects.toThrow(
    /would be lost; .* would be added \(in all, 5 lost and 5 added\); let a down move/,
  );
});

test("a row with a new enum value prevents a rollback, which says how to go on", async () => {
  const schema = "types: { Plan: { enum: [Free] } }\ntables:\n  users: { fields: { id: id, plan: Plan } }";
  const rollBack = await releasesOf(schema, ["[Free]", "[Free, Paid: { fallback: Free }]"]);
  await expect(rollBack({ users: [{ id: 1, plan: "Paid" }] }, {})).rejects.toThrow("repair or delete such rows first");
});

test("a rollback does not let changed derive a total of the old release from fallbacks", async () => {
  const tables = "tables:\n  users: { fields: { id: id, euros: int } }\n  totals: { fields: { id: id, cents: int } }";
  const rollBack = await releasesOf(tables, [
    "euros: int",
    "cents: { type: int, fallback: 0, was: null }",
    ...MIGRATED,
  ]);
  const rows = { users: [{ id: 1, cents: 300 }], totals: [{ id: 1, cents: 300 }] };
  const users = ({ row }: Untyped, { tables }: Untyped) => tables.totals.put({ id: row.id, cents: row.cents });
  const up = ({ id, euros }: Untyped) => ({ id, cents: euros * 100 });
  const down = ({ id, cents }: Untyped) => ({ id, euros: cents / 100 });
  const choosing = (choice: string) =>
    rollBack(rows, { change: { up, down, changed: { users: choice } } }, { changed: { users } });
  await expect(choosing("run")).rejects.toThrow(
    "changed.users does not know the restored euros, and would write totals",
  );
  expect(await choosing("skip")).toMatchObject([{ id: 1, euros: 3 }]);
});
