/** A rollback refuses to drop a value at any depth, names that value, and lets a correct `down` pass. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import type { Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

/** Returns a function that rolls these rows of release 2 back, and returns the users. */
async function releasesOf(schema: string, edits: readonly string[]) {
  const { second } = await twoReleases(`service: club\n${schema}\ncommands: { Ping: {} }`, ...edits);
  return async (rows: object, migrations: object, others: object = {}) => {
    const make = () => second.service({ commands: { Ping() {} }, migrations, ...others }, { upgrade: "manual" });
    const machine: Untyped = await testService(make, { version: 2, rows });
    await machine.upgrade(1);
    return machine.tables.users.range();
  };
}

const MIGRATED = ["commands:", "migrations: { change: users }\ncommands:"];
const same = (row: object) => row;
const changing = (down: (row: Untyped, context: Untyped) => unknown) => ({ change: { up: same, down } });
const ADDRESS = "types:\n  Address: { fields: { street: string } }\n";
const ZIP = ["street: string", "street: string, zip: string?"];

test("the refusal names a nested field, so that its cure keeps the old values around it", async () => {
  const schema = `${ADDRESS}tables:\n  users: { fields: { id: id, homes: list<Address> } }`;
  const rollBack = await releasesOf(schema, [...ZIP, ...MIGRATED]);
  const users = [{ id: 1, homes: [{ street: "a" }, { street: "b", zip: "123" }] }];
  for (const down of [same, (row: object) => Object.create(row)])
    await expect(rollBack({ users }, changing(down))).rejects.toThrow("whose homes[1].zip would be lost: leave out");
  for (const zip of [{}, { zip: undefined }, { zip: null }]) {
    const down = (row: Untyped) => ({ ...row, homes: row.homes.map(({ street }: Untyped) => ({ street, ...zip })) });
    expect(await rollBack({ users }, changing(down))).toEqual([{ id: 1, homes: [{ street: "a" }, { street: "b" }] }]);
  }
});

test.each([
  ["list<string>", "[mail, sms]", ["mail", "sms"], [[], ["mail"]]],
  ["map<int>", "{ mail: 1, sms: 2 }", { mail: 1, sms: 2 }, [{}, { mail: 1 }]],
])(
  "a part of the fallback of a %s is not the fallback, also beside a replaced field",
  async (type, text, whole, parts) => {
    const fields = `first: { type: string, was: null, fallback: "" }, notify: { type: ${type}, was: null, fallback: ${text} }`;
    const schema = "tables:\n  users: { fields: { id: id, name: string } }";
    const rollBack = await releasesOf(schema, ["name: string", fields, ...MIGRATED]);
    const migrations = changing(({ first, ...row }) => ({ ...row, name: first }));
    const run = (notify: unknown) => rollBack({ users: [{ id: 1, first: "Ann", notify }] }, migrations);
    for (const part of parts) await expect(run(part)).rejects.toThrow("whose notify would be lost");
    expect(await run(whole)).toMatchObject([{ id: 1, name: "Ann" }]);
  },
);

test.each([
  ["{ theme: light }", { theme: "light" }, { theme: "light", lang: "de" }],
  ["{ theme: light, lang: en }", { theme: "light", lang: "en" }, { theme: "light" }],
])("a record may go if it equals its fallback %s", async (fallback, equal, other) => {
  const rollBack = await releasesOf("tables:\n  users: { fields: { id: id } }", [
    ...["tables:", "types:\n  Prefs: { fields: { theme: string, lang: string? } }\ntables:"],
    ...["id: id", `id: id, rank: { type: int, fallback: 0 }, prefs: { type: Prefs, fallback: ${fallback} }`],
    ...MIGRATED,
  ]);
  const run = (prefs: object) =>
    rollBack(
      { users: [{ id: 1, rank: 1, prefs }] },
      changing(({ rank: _, ...row }) => row),
    );
  expect(await run(equal)).toMatchObject([{ id: 1 }]);
  await expect(run(other)).rejects.toThrow("whose prefs would be lost");
});

test.each(["int?", "int, fallback: 0"])("a down restores a nested field that a new %s has replaced", async (type) => {
  const schema =
    "types:\n  Line: { fields: { sku: string, price: string } }\ntables:\n  users: { fields: { id: id, line: Line } }";
  const rollBack = await releasesOf(schema, ["price: string", `cents: { was: null, type: ${type} }`, ...MIGRATED]);
  const users = [{ id: 1, line: { sku: "a", cents: 150 } }];
  const old = ({ id, line }: Untyped) => ({ id, line: { sku: line.sku, price: String(line.cents) } });
  for (const down of [old, (row: Untyped, { tables }: Untyped) => void tables.users.put(old(row))])
    expect(await rollBack({ users }, changing(down))).toMatchObject([{ id: 1, line: { sku: "a", price: "150" } }]);
});

test("a down may leave out a nested field that has a dropped value", async () => {
  const schema =
    "types:\n  Line: { fields: { sku: string, views: int } }\ntables:\n  users: { fields: { id: id, line: Line } }";
  const edits = [", views: int", "", "commands:", "dropped: { Line.views: 3 }\ncommands:", ...MIGRATED];
  const rollBack = await releasesOf(schema, edits);
  for (const down of [same, ({ id, line }: Untyped) => ({ id, line: { sku: line.sku } })]) {
    const users = [{ id: 1, line: { sku: "a" } }];
    expect(await rollBack({ users }, changing(down))).toEqual([{ id: 1, line: { sku: "a", views: 3 } }]);
  }
});

test("a row of a new table cannot bring more into an old table than fits", async () => {
  const users = "users: { fields: { mail: string, home: Address }, key: mail }";
  const accounts = "accounts: { was: null, fields: { id: id, mail: string, home: Address, phone: string? } }";
  const edits = [...ZIP, users, `${accounts}\nmigrations: { change: users, back: accounts }`];
  const ann = { mail: "ann", home: { street: "a" } };
  const change = { up: (row: object, { id, tables }: Untyped) => void tables.accounts.put({ id, ...row }), down() {} };
  const mover =
    (pick: (row: Untyped) => object) =>
    (row: Untyped, { tables }: Untyped) => {
      tables.users.put(pick(row));
      tables.accounts.delete(row.id);
    };
  const withoutId = mover(({ id: _, ...row }) => row);
  const versionChanged = (_: number, context: Untyped) => {
    for (const row of context.version === 1 ? context.tables.accounts.range() : []) withoutId(row, context);
  };
  const rollBack = await releasesOf(`${ADDRESS}tables:\n  ${users}`, edits);
  const byDown = (more: object, down = withoutId) =>
    rollBack({ accounts: [{ id: 5, ...ann, ...more }] }, { change, back: { down } });
  const byHandler = (more: object) =>
    rollBack({ accounts: [{ id: 5, ...ann, ...more }] }, { change, back: { down() {} } }, { versionChanged });
  for (const run of [byDown, byHandler]) {
    await expect(run({ phone: "555" })).rejects.toThrow("RowOfUsers.row.phone is not a field");
    await expect(run({ home: { street: "a", zip: "123" } })).rejects.toThrow("whose home.zip would be lost");
    expect(await run({})).toEqual([ann]);
  }
  await expect(byDown({}, mover(same))).rejects.toThrow("RowOfUsers.row.id is not a field");
});

test("an upgrade cannot shorten a fallback while the row waits for its step, and neither can an import", async () => {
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
  await expect(machine.upgrade(2)).rejects.toThrow("set its new fields in that migration step, or after it");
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
  const down = ({ id }: Untyped) => ({
    id,
    device: { key: Buffer.of(1), serial: serial.toUpperCase(), volts: 0.1, turns: -0 },
  });
  expect(await rollBack({ users: [{ id: 1, device }] }, changing(down))).toEqual([{ id: 1, device }]);
});

test("a patch in versionChanged cannot drop a new field", async () => {
  const schema = "tables:\n  users: { fields: { id: id, name: string } }";
  const rollBack = await releasesOf(schema, ["name: string", "name: string, note: string?"]);
  const run = (changes: object) => {
    const versionChanged = (_: number, { version, tables }: Untyped) => {
      if (version === 1) tables.users.patch(1, changes);
    };
    return rollBack({ users: [{ id: 1, name: "Ann", note: "kept" }] }, {}, { versionChanged });
  };
  await expect(run({ name: "Bob" })).rejects.toThrow(/versionChanged writes .* whose note would be lost/);
  expect(await run({ name: "Bob", note: null })).toEqual([{ id: 1, name: "Bob" }]);
});

test("a handler in changed cannot drop a stored new field", async () => {
  const schema = "tables:\n  people: { fields: { id: id } }\n  users: { fields: { id: id, name: string } }";
  const edits = ["name: string", "name: string, note: string?"];
  const users = [
    { id: 1, name: "Ann", note: "kept" },
    { id: 2, name: "Bob" },
  ];
  const writing = (write: (users: Untyped) => unknown) => ({
    changed: { people: (_: Untyped, { tables }: Untyped) => void write(tables.users) },
  });
  const versionChanged = (_: number, { version, tables }: Untyped) => {
    if (version === 1) tables.people.put({ id: 7 });
  };
  const rollBack = await releasesOf(schema, edits);
  const run = (write: (users: Untyped) => unknown) => rollBack({ users }, {}, { versionChanged, ...writing(write) });
  const rename = (table: Untyped) => table.patch(1, { name: "Eve" });
  const replace = (table: Untyped) => table.put({ ...table.get(1), name: "Eve" });
  const deleteAndPut = (table: Untyped) => {
    const row = table.get(1);
    table.delete(1);
    table.put(row);
  };
  const move = (table: Untyped) => {
    table.put({ ...table.get(1), id: 2 });
    table.delete(1);
  };
  const clearAndRestore = (table: Untyped) => {
    const { note } = table.get(1);
    table.patch(1, { note: null });
    table.patch(1, { note });
  };
  for (const write of [rename, replace, deleteAndPut, move, clearAndRestore])
    await expect(run(write)).rejects.toThrow(/a handler in changed writes .* whose note would be lost/);
  const dropAndCompute = (table: Untyped) => {
    table.patch(1, { note: null });
    table.patch(2, { note: "computed" });
    table.put({ id: 3, name: "Cat", note: "computed" });
  };
  expect(await run(dropAndCompute)).toEqual(["Ann", "Bob", "Cat"].map((name, at) => ({ id: at + 1, name })));
  expect(await run((table) => table.delete(1))).toEqual([{ id: 2, name: "Bob" }]);
  const moveAndCompute = (table: Untyped) => {
    table.patch(1, { note: null });
    table.delete(2);
    table.insert({ id: 3, name: "Bob", note: "computed" });
  };
  expect(await run(moveAndCompute)).toMatchObject([{ id: 1 }, { id: 3 }]);

  const afterDown = await releasesOf(schema, [...edits, "commands:", "migrations: { change: people }\ncommands:"]);
  const down = (_: object, { tables }: Untyped) => void tables.people.delete(7);
  await expect(afterDown({ users, people: [{ id: 7 }] }, changing(down), writing(rename))).rejects.toThrow(
    "its note would be lost",
  );

  const withStep = await releasesOf(schema, [...edits, ...MIGRATED]);
  const intoName = changing(({ id, name, note = "" }) => ({ id, name: name + note }));
  const marking = writing((table) => table.patch(1, { name: `${table.get(1).name}!` }));
  expect(await withStep({ users }, intoName, { versionChanged, ...marking })).toEqual([
    { id: 1, name: "Ann!kept" },
    { id: 2, name: "Bob" },
  ]);
});

test("the dry run of a rollback does not call a handler in changed that the migration skips", async () => {
  const schema = "tables:\n  people: { fields: { id: id } }\n  users: { fields: { id: id, name: string } }";
  const migrated = ["commands:", "migrations: { change: people }\ncommands:"];
  const rollBack = await releasesOf(schema, ["name: string", "name: string, note: string?", ...migrated]);
  const migrations = { change: { up: same, down: same, changed: { people: "skip" } } };
  const versionChanged = (_: number, { version, tables }: Untyped) => {
    if (version === 1) tables.people.put({ id: 7 });
  };
  const run = (user: object, patch: object) => {
    const people = (_: Untyped, { tables }: Untyped) => void tables.users.patch(1, patch);
    return rollBack({ users: [user] }, migrations, { versionChanged, changed: { people } });
  };
  const ann = { id: 1, name: "Ann" };
  await expect(run({ ...ann, note: "kept" }, { note: null })).rejects.toThrow("its note would be lost");
  expect(await run(ann, { name: 5 })).toEqual([ann]);
});

test("a row that stays in its table can also be copied into a narrower one, without its other fields", async () => {
  const schema = "tables:\n  people: { fields: { id: id, name: string } }\n  users: { fields: { id: id } }";
  const edits = [
    "name: string",
    "name: string, note: string?",
    "commands:",
    "migrations: { change: people }\ncommands:",
  ];
  const rollBack = await releasesOf(schema, edits);
  const rows = { people: [{ id: 1, name: "Ann" }] };
  const whole = (row: object, { tables }: Untyped) => void tables.users.put(row);
  await expect(rollBack(rows, changing(whole))).rejects.toThrow("RowOfUsers.row.name is not a field");
  const down = ({ id }: Untyped, { tables }: Untyped) => void tables.users.put({ id });
  expect(await rollBack(rows, changing(down))).toEqual([{ id: 1 }]);
});
