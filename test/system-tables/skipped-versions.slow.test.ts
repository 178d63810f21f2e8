import type { Passes } from "hawser/service";
import { describe, expect, test } from "vitest";
import { begin, build, type Context, count, type Own, START, schemaOf, type Types } from "../support/club.ts";
import { beginUpgrade } from "../support/older-versions.ts";

// Counters get a `note` in version 2, and swap `old` and that note for `fresh` in version 3. Only version 2 has `people`.
const built = await build(
  schemaOf(2)
    .replace("doc: Second. }", "doc: Second. }\n  3: { status: draft, packing: byte, doc: Third. }")
    .replace(
      "note: { type: Text?, since: 2, ignorable: true }",
      [
        "first: { type: Text?, removed: 2 }",
        "old: { type: Text, default: none, removed: 3, ignorable: true }",
        "note: { type: Text?, since: 2, removed: 3, ignorable: true }",
        "fresh: { type: Text?, since: 3, ignorable: true }",
        "last: { type: Text?, since: 3 }",
      ].join(", "),
    )
    .replace("key: [mail], since: 2 }", "key: [mail], since: 2, removed: 3 }")
    .replace("unique: true", "unique: true, since: 3")
    .replace("from: Text?", "from: { type: Text?, removed: 3, ignorable: true }"),
);
type Pass = NonNullable<Passes<Types>["counts"]>;
type Migrations = NonNullable<Own["migrations"]>;
const IDS = [0, 1, 2, 3, 4];
const NEW_FIELDS = { note: undefined, fresh: undefined, last: undefined, old: "none" };
const edit =
  (change: (row: Record<string, unknown>) => object): Pass =>
  (row, { tables }) =>
    tables.counts.put({ ...NEW_FIELDS, ...row, ...change(row) });
const toFresh = edit(({ old }) => ({ fresh: old }));
const byMail: Pass = (row, { tables }) => tables.people.put(row);
const column = (rows: readonly Record<string, unknown>[], name: string) => rows.map((row) => row[name]).join("");

/** Five counters with a value in `old`, in version 1. A batch has two rows. */
async function club(own: Own, hasUsers = false, hasBatches = false) {
  const begun = await begin(built, own, { hasBatches, limits: { rowsRewrittenPerEntryMax: 2 } });
  await begun.run(({ tables }) => {
    for (const id of IDS) tables.counts.put(count(id, { old: "abcde"[id] }));
    for (const id of hasUsers ? IDS : []) tables.users.put({ id, mail: `m${id}` });
  });
  return begun;
}

describe.each([
  ["step by step", [2, 3], [2, 1]],
  ["at once", [3], [1]],
])("%s", (_, up, down) => {
  async function upgraded(migrations: Migrations, hasUsers = false) {
    const begun = await club({ migrations }, hasUsers);
    for (const version of up) await begun.machine.upgrade(version);
    return begun;
  }

  test("each pass gets the fields of its versions, forwards and back", async () => {
    const { machine, rows } = await upgraded({
      2: {
        up: { counts: (row, { tables, version }) => tables.counts.put({ ...row, note: `${version}` }) },
        down: { counts: edit(({ note }) => ({ old: note, note: undefined })) },
      },
      3: {
        up: { counts: edit(({ old, note }) => ({ fresh: `${old}${note}` })) },
        down: { counts: edit(({ fresh }) => ({ note: fresh, fresh: undefined })) },
      },
    });
    expect([column(rows("counts"), "fresh"), rows("counts")[0]?.["old"]]).toEqual(["a2b2c2d2e2", "none"]);
    // These `down` functions are no inverses.
    for (const version of down) await machine.upgrade(version, { acceptLoss: true });
    expect(column(rows("counts"), "old")).toBe("a2b2c2d2e2");
  });

  test("rows go through a table that lives only in between", async () => {
    const people: Pass = ({ id, mail }, { tables }) => tables.counts.put(count(Number(id) + 5, { fresh: mail }));
    const { rows } = await upgraded({ 2: { up: { users: byMail } }, 3: { up: { people } } }, true);
    expect([column(rows("counts"), "fresh"), rows("people"), rows("users")]).toEqual(["m0m1m2m3m4", [], []]);
  });

  test("an index is unique only from its version on", async () => {
    const { rows } = await upgraded({
      2: { up: { counts: edit(() => ({ mail: "m" })) } },
      3: { up: { counts: edit(({ id, mail }) => ({ mail: `${mail}${id}` })) } },
    });
    expect(column(rows("counts"), "mail")).toBe("m0m1m2m3m4");
  });

  test("the job of a pass keeps a field that a later version removes", async () => {
    const counts: Pass = (row, context) => {
      context.work.add({ type: "Mail", to: "a", from: row["old"] });
      edit(() => ({}))(row, context);
    };
    const { jobs } = await upgraded({ 2: { up: { counts } } });
    expect(jobs().map(({ piece }) => Reflect.get(Object(piece), "from"))).toEqual([..."abcde"]);
  });

  test("a rollback says that a field from in between would be lost", async () => {
    const toNote = edit(({ fresh }) => ({ note: fresh, fresh: undefined }));
    const fromNote = edit(({ note }) => ({ fresh: note, note: undefined }));
    const migrations = { 2: { up: {}, down: {} }, 3: { up: { counts: fromNote }, down: { counts: toNote } } };
    const { machine, run } = await upgraded(migrations);
    await run(({ tables }) => IDS.map((id) => tables.counts.put(count(id, { old: "none", fresh: "dear" }))));
    for (const version of down.slice(0, -1)) await machine.upgrade(version);
    await expect(machine.upgrade(1)).rejects.toThrow("undefined in place of 'dear'");
    await machine.upgrade(1, { acceptLoss: true });
  });
});

describe("in a migration that 0.5.0 has begun, a row keeps a removed field until its pass", () => {
  const touch = ({ id }: Record<string, unknown>, { tables }: Pick<Context, "tables">) =>
    tables.counts.put({ ...tables.counts.get(id), paid: 1 });
  const last: Migrations = { 3: { up: { people() {}, counts: toFresh } } };

  test.each<[string, Own]>([
    ["versionChanged", { versionChanged: (_, context) => touch({ id: 4 }, context) }],
    ["another pass", { migrations: { 3: { up: { people: (...call) => pass(touch, ...call), counts: toFresh } } } }],
    [
      "changed",
      {
        changed: { people: ({ after }, context) => after === undefined && touch({ id: 4 }, context) },
        migrations: { 3: { up: { people: (...call) => pass(() => {}, ...call), counts: toFresh } } },
      },
    ],
  ])("if %s puts it", async (_, own) => {
    const { machine, run, rows } = await club({ migrations: last, ...own }, false, true);
    await machine.upgrade(2);
    if (own.migrations) await run(({ tables }) => IDS.map((id) => tables.people.put({ id, mail: `m${id}` })));
    await machine.upgrade(3);
    expect([column(rows("counts"), "fresh"), rows("counts")[4]?.["paid"]]).toEqual(["abcde", 1]);
  });

  test("if an operator fixes it", async () => {
    const counts: Pass = (row, context) =>
      row["old"] === "e" && context.atUnixMs > START ? JSON.parse("{") : toFresh(row, context);
    const { machine, operator, rows } = await club({ migrations: { 3: { up: { counts } } } }, false, true);
    await beginUpgrade(machine, 3);
    await machine.advance(5_000);
    await operator.put("counts", count(4, { old: "x" }));
    await machine.advance(10_000);
    expect(column(rows("counts"), "fresh")).toBe("abcdx");
  });

  test("because commands wait, also if a pass only reads its table", async () => {
    const seen: unknown[] = [];
    const users: Pass = ({ id }, { tables }) => {
      seen[Number(id)] = tables.counts.get(id)?.["old"];
      tables.users.delete(id);
    };
    const { machine, run } = await club({ migrations: { 3: { up: { users } } } }, true, true);
    await beginUpgrade(machine, 3);
    await expect(run((context) => touch({ id: 4 }, context))).rejects.toThrow("the table counts is being migrated");
    await machine.advance(100);
    await run((context) => touch({ id: 4 }, context));
    expect(seen.join("")).toBe("abcde");
  });

  function pass(run: Pass, ...[row, context]: Parameters<Pass>): void {
    run(row, context);
    context.tables.people.delete(row["mail"]);
  }
});

test("an operator's row is refused if the active version would drop one of its values", async () => {
  const { machine, operator, rows } = await club({ migrations: { 3: { up: { people() {}, counts: toFresh } } } });
  await expect(operator.put("counts", count(0, { old: "a", fresh: "x" }))).rejects.toThrow(
    "the row [ 0 ] of counts would lose its fresh, because version 1 of the schema has no place for it",
  );
  const [exported = {}] = rows("counts");
  await machine.upgrade(3);
  await expect(operator.put("counts", exported)).rejects.toThrow("would lose its old, because version 3");
  expect(column(rows("counts"), "fresh")).toBe("abcde");
  // A removed field is listed with its default, which is no loss.
  expect(await operator.put("counts", { ...rows("counts")[0], paid: 1 })).toBe(true);
});

test.each<[string, Own, string]>([
  [
    "an invalid value in a field from in between, and names it",
    {
      migrations: {
        2: { up: { users: byDeleting, counts: edit(() => ({ note: 7 })) } },
        3: { up: { counts: toFresh } },
      },
    },
    "row.note is 7, expected a string",
  ],
  [
    "a row that no version can hold until its pass",
    {
      versionChanged: (_, { tables }) => tables.counts.put({ ...tables.counts.get(4), last: "z" }),
      migrations: { 3: { up: { users: byDeleting, counts: toFresh } } },
    },
    "migrations.3.up.counts has not yet migrated all rows of counts",
  ],
  [
    "rows that no pass carries to a table from in between",
    { migrations: { 3: { up: { people() {} } } } },
    "of users would be deleted",
  ],
  [
    "rows that would stay in a table from in between",
    { migrations: { 2: { up: { users: byMail } } } },
    "of people would be deleted",
  ],
  [
    "a versionChanged that would miss what the pass of a skipped version writes",
    {
      versionChanged(_, { tables }) {
        for (const { id, mail } of tables.people.range()) tables.counts.put(count(Number(id), { fresh: mail }));
      },
      migrations: {
        2: { up: { users: byMail } },
        3: { up: { people: (row, { tables }) => tables.people.delete(row["mail"]) } },
      },
    },
    "versionChanged uses people, and would run before migrations.2.up.users: deploy version 2 first",
  ],
])("the build refuses %s", async (_, own, text) => {
  const { machine, rows } = await club(own, true);
  await expect(machine.upgrade(3)).rejects.toThrow(text);
  expect(column(rows("counts"), "old")).toBe("abcde");
});

test("a rollback waits until a table from in between is empty, so that no deleted row returns", async () => {
  const people: Pass = ({ id }, { tables }) => tables.counts.put(count(Number(id) + 5));
  const { machine, rows } = await club(
    {
      migrations: {
        2: { up: { users: byMail }, down: { people: ({ id, mail }, { tables }) => tables.users.put({ id, mail }) } },
        3: { up: { people }, down: {} },
      },
    },
    true,
  );
  await beginUpgrade(machine, 3);
  while (rows("users").length > 0) await machine.advance(1);
  await expect(beginUpgrade(machine, 1)).rejects.toThrow("has not yet deleted the old rows of people");
});

test.each<[string, Own]>([
  ["a pass", { migrations: { 2: { up: {}, down: { counts: edit(() => ({ first: "a" })) } } } }],
  [
    "versionChanged",
    { versionChanged: (from, { tables }) => from === 2 && tables.counts.put({ ...tables.counts.get(0), first: "a" }) },
  ],
])("a rollback says that %s loses a field, also beside one that only the older version has", async (_, own) => {
  const { machine, run } = await club(own);
  await machine.upgrade(2);
  await run(({ tables }) => tables.counts.put(count(0, { old: "a", note: "dear" })));
  await expect(machine.upgrade(1)).rejects.toThrow("note: undefined in place of 'dear'");
});

function byDeleting(...[row, { tables }]: Parameters<Pass>): void {
  tables.users.delete(row["id"]);
}
