/** Slips in a migration that compile, and the correct migrations that look like them. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

const schema = `service: club
types: { Place: { fields: { city: string } } }
tables:
  members: { row: Member, fields: { id: id, name: string?, places: list<Place> } }
  cards: { fields: { id: id, label: string? } }
commands: { Add: { args: { id: id } } }
queries: { Get: { returns: { text: string } } }
jobs: { Split: { args: { id: id, text: string } } }
`;
const edits = ["name: string?", "first: { type: string?, was: null }"];
const declared = (line = "members") => ["commands:", `migrations: { split: ${line} }\ncommands:`];
const ann = { id: 1, name: "Ann", places: [{ city: "Oslo" }] };
const handlers = {
  commands: { Add: (_: Untyped, { tables }: Untyped) => void tables.members.put(ann) },
  queries: { Get: (_: Untyped, { tables }: Untyped) => ({ text: tables.members.get(1).first ?? "nothing" }) },
  jobs: { Split: {} },
};

const withoutName = ({ name: _, ...row }: Untyped) => ({ ...row, first: undefined });

type Upgrade = (split: unknown, options?: object) => Promise<Untyped>;

async function upgrader(line?: string, changes = edits): Promise<Upgrade> {
  const { second } = await twoReleases(schema, ...changes, ...declared(line));
  return async (split, options) => {
    const make = () => second.service({ ...handlers, migrations: { split } }, { upgrade: "manual" });
    const rows = { members: [ann, { id: 2, places: [] }] };
    const machine: Untyped = await testService(make, { version: 1, rows });
    await machine.upgrade(2, options);
    return machine.tables;
  };
}

test("an upgrade refuses a step that would lose a value, and no other", async () => {
  const upgrade = await upgrader();
  const misspelt = ({ name, ...row }: Untyped) => ({ ...row, firstname: name });
  await expect(upgrade(misspelt)).rejects.toThrow(
    /migrations.split .*\[ 1 \] .*RowOfMembers.row.firstname is not a field/,
  );
  await expect(upgrade((row: Untyped) => ({ ...row, city: "Oslo" }))).rejects.toThrow("row.city is not a field");
  await expect(upgrade((row: Untyped) => ({ ...row, type: row.name }))).rejects.toThrow("row.type is not a field");
  const nested = (row: Untyped) => ({ ...row, places: [{ city: "Oslo", zpi: "1" }] });
  await expect(upgrade(nested)).rejects.toThrow("row.places[].zpi is not a field");
  const putting = ({ id, name }: Untyped, { tables }: Untyped) => void tables.cards.put({ id, lable: name });
  await expect(upgrade(putting)).rejects.toThrow("RowOfCards.row.lable is not a field");
  await expect(upgrade((row: Untyped) => row)).rejects.toThrow("it gives no first");
  const idle = "first would not be filled: return the new row";
  await expect(upgrade(() => {})).rejects.toThrow(idle);
  await expect(upgrade((row: Untyped) => (row.id === 1 ? { ...row, first: row.name } : undefined))).rejects.toThrow(
    idle,
  );

  const spreading = (row: Untyped) => ({ ...row, first: row.name, unused: undefined });
  expect((await upgrade(spreading)).members.get(1).first).toBe("Ann");
  const copying = (row: Untyped, { tables }: Untyped) => {
    tables.cards.put({ id: row.id, label: row.name });
    return withoutName(row);
  };
  expect((await upgrade(copying)).cards.get(1).label).toBe("Ann");
  expect((await upgrade(({ id }: Untyped, { tables }: Untyped) => tables.members.delete(id))).members.size).toBe(0);
  await upgrade((row: Untyped, { jobs }: Untyped) => {
    jobs.add({ type: "Split", id: row.id, text: row.name ?? "" });
    return withoutName(row);
  });
  await expect(upgrade(misspelt, { acceptLoss: true })).rejects.toThrow("RowOfMembers.row.firstname is not a field");
  await expect(upgrade(() => {}, { acceptLoss: true })).rejects.toThrow(idle);
});

test("a step gives a new field of a record too, in each item of a list", async () => {
  const upgrade = await upgrader("members", ["city: string", "city: string, zip: string?"]);
  await expect(upgrade((row: Untyped) => row)).rejects.toThrow("it gives no zip");
  const zipped = (row: Untyped) => ({ ...row, places: row.places.map((place: object) => ({ ...place, zip: "1" })) });
  expect((await upgrade(zipped)).members.get(1).places).toEqual([{ city: "Oslo", zip: "1" }]);
});

test("a step gives each field of a row that it puts into a new table", async () => {
  const moved = [
    "  cards: { fields: { id: id, label: string? } }",
    "  tags: { was: null, fields: { key: id, label: string? }, key: key }",
  ];
  const { second } = await twoReleases(schema, ...moved, ...declared("cards"));
  async function labelAfter(rowOf: (card: Untyped) => object) {
    const split = (card: Untyped, { tables }: Untyped) => void tables.tags.put(rowOf(card));
    const rows = { cards: [{ id: 1, label: "gold" }, { id: 2 }] };
    const machine: Untyped = await testService(() => second.service({ ...handlers, migrations: { split } }), {
      version: 1,
      rows,
    });
    return machine.tables.tags.get(1).label;
  }
  await expect(labelAfter(({ id }) => ({ key: id }))).rejects.toThrow("it gives no tags.label");
  expect(await labelAfter(({ id, ...rest }) => ({ key: id, ...rest }))).toBe("gold");
});

test("a step confirms each row that loses a value, whatever else it writes", async () => {
  const upgrade = await upgrader("members");
  const copy = ({ id, name }: Untyped, { tables }: Untyped) => void tables.cards.put({ id, label: name });
  await expect(upgrade(copy)).rejects.toThrow(/\[ 1 \] .*first would not be filled/);
  await expect(upgrade({ down() {} })).rejects.toThrow("migrations.split has no up, so members would lose a field");

  const confirmed = await upgrade((row: Untyped, context: Untyped) => copy(row, context) ?? withoutName(row));
  expect(confirmed.cards.get(1).label).toBe("Ann");
  const put = (row: Untyped, { tables }: Untyped) => void tables.members.put({ ...row, first: row.name });
  expect((await upgrade(put)).members.get(1).first).toBe("Ann");
  const patch = ({ id, name }: Untyped, { tables }: Untyped) => tables.members.patch(id, { first: name });
  expect((await upgrade(patch)).members.get(1).first).toBe("Ann");
  const deleted = await upgrade(({ id }: Untyped, { tables }: Untyped) => void tables.members.delete(id));
  expect(deleted.members.size).toBe(0);
});

test("that also holds if the value belongs in a field that exists, and a removal needs no up", async () => {
  const upgrade = await upgrader("members", ["name: string?, ", ""]);
  const forgetful = (row: Untyped) => void { ...row, places: [{ city: row.name }] };
  await expect(upgrade(forgetful)).rejects.toThrow("its release removes data that it may have to move");
  expect((await upgrade({ down: (row: Untyped) => row })).members.size).toBe(2);
});

test("a step cannot lose its own change", async () => {
  const upgrade = await upgrader("{ table: members, fills: [] }", ["name: string?", "name: string?, first: string?"]);
  const assigning = (row: Untyped) => void Object.assign(row, { first: row.name });
  await expect(upgrade(assigning)).rejects.toThrow("changes its argument and returns nothing");
  const patch = ({ id, name }: Untyped, { tables }: Untyped) => tables.members.patch(id, { first: name });
  const copied = (row: Untyped, { tables }: Untyped) => tables.cards.put({ id: row.id }) ?? assigning(row);
  await expect(upgrade(copied)).rejects.toThrow("changes its argument");
  for (const changes of [{ first: "Ann" }, { name: null }, { places: [{ city: "Bergen" }] }]) {
    const outdated = (row: Untyped, { tables }: Untyped) =>
      tables.members.patch(row.id, changes) && { ...row, places: [] };
    await expect(upgrade(outdated)).rejects.toThrow("writes its row, and then returns another");
  }
  const forgetful = (row: Untyped, context: Untyped) => patch(row, context) && row;
  await expect(upgrade(forgetful)).rejects.toThrow("writes its row, and then returns another");
  const foreign = ({ id }: Untyped, { tables }: Untyped) => tables.cards.put({ id }) ?? tables.cards.patch(id, {});
  await expect(upgrade(foreign)).rejects.toThrow("returns the result of cards.patch");
  const reviving = (row: Untyped, { tables }: Untyped) => tables.members.delete(row.id) && row;
  await expect(upgrade(reviving)).rejects.toThrow("deletes its row, and then returns another");

  // The second stored row has `name: undefined`, which the step's object lacks.
  const twice = ({ id, name }: Untyped, { tables }: Untyped) => {
    const row = { id, first: name, places: [{ city: "Oslo" }], ...(name && { name }) };
    tables.members.put(row);
    return row;
  };
  const correct = [
    patch,
    twice,
    (row: Untyped) => Object.assign(row, { first: row.name }),
    (row: Untyped, { tables }: Untyped) => void tables.members.put(Object.assign(row, { first: row.name })),
    (row: Untyped, { tables }: Untyped) => tables.cards.put({ id: row.id }) ?? { ...row, first: row.name },
  ];
  for (const step of correct) expect((await upgrade(step)).members.get(1).first).toBe("Ann");
  expect((await upgrade(() => {})).members.get(1).first).toBeUndefined();
});

test("a step that uses the rows of a removed table must return its row", async () => {
  const removed = [
    "  cards: { fields: { id: id, label: string? } }\n",
    "",
    "name: string?",
    "name: string?, label: string?",
  ];
  const { second } = await twoReleases(schema, ...removed, ...declared());
  async function upgrade(split: unknown, cards: readonly object[]) {
    const make = () => second.service({ ...handlers, migrations: { split } }, { upgrade: "manual" });
    const machine: Untyped = await testService(make, {
      version: 1,
      rows: { members: [ann, { id: 2, places: [] }], cards },
    });
    await machine.upgrade(2);
    return machine.tables.members.get(2).label;
  }
  const labelled = (row: Untyped, { before }: Untyped) => ({ ...row, label: before.cards.get(row.id)?.label });
  const forgetful = (row: Untyped, context: Untyped) => void labelled(row, context);
  const cards = [{ id: 2, label: "gold" }];
  await expect(upgrade(forgetful, cards)).rejects.toThrow("label would not be filled");
  // The values happen to change no row.
  expect(await upgrade(labelled, [{ id: 2 }])).toBeUndefined();
  expect(await upgrade(labelled, cards)).toBe("gold");
  expect(await upgrade(labelled, [])).toBeUndefined();
});

test("a store that has run a draft refuses a migration that the draft has gained, until it has a release of its own", async () => {
  const [project, deployment] = [await Project.released(schema), new Deployment()];
  async function deploy(more: object = {}) {
    const { service, api } = await project.build();
    await deployment.deploy(service({ ...handlers, ...more }), { api });
  }
  const migrations = { split: (row: Untyped) => ({ ...row, first: row.name }) };
  await deploy();
  await post(`${deployment.url}/commands/Add`, { id: 1 });
  project.edit("name: string?", "name: string?, first: string?");
  await deploy();
  project.edit(...declared());
  await expect(deploy({ migrations })).rejects.toThrow("release 2 has gained the migration split");
  await project.release();
  await expect(deploy({ migrations })).rejects.toThrow("hawser recover --discard-later");

  expect(await project.run("recover", deployment.directory, "--discard-later")).toMatchObject({ exitCode: 0 });
  expect(await project.release()).toContain("Release 3");
  await deploy({ migrations });
  expect((await post(`${deployment.url}/queries/v3/Get`, {})).body).toMatchObject({ text: "Ann" });
});

test("a migration cannot get another name, under which it would run again", async () => {
  const { project } = await twoReleases(schema, ...declared());
  const renamed = await project.edit("split: members", "divide: members").run("release", "--yes");
  expect(renamed).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("divide takes the place of split") });
  expect(await project.edit("divide: members", "split: members, divide: members").release()).toContain(
    "+ migration divide",
  );
  expect(await project.edit("split: members, ", "number: cards, ").release()).toContain("- migration split");
  const retiring = project.edit("divide: members", "trim: members").edit("commands:", "oldest: 3\ncommands:");
  expect(await retiring.release()).toContain("+ migration trim");
});

test("a conversion that has run is told to keep its name, and not to convert again", async () => {
  const { project } = await twoReleases(schema, "name: string?", "first: { type: string?, from: name, via: toFirst }");
  expect((await project.edit("toFirst", "firstOf").run("check")).stderr).toContain("keep the name toFirst");
  expect(await project.edit(", from: name, via: firstOf", "").run("check")).toMatchObject({ exitCode: 0 });
});

test("with fills, a step gives only the fields that it lists, and the others get their fallbacks", async () => {
  const added = ["name: string?", "name: string?, first: string?, rank: { type: int, fallback: 4 }"];
  const upgrade = await upgrader("{ table: members, fills: [members.first] }", added);
  await expect(upgrade((row: Untyped) => row)).rejects.toThrow("it gives no first");
  const { members } = await upgrade((row: Untyped) => ({ ...row, first: row.name }));
  expect(members.get(1)).toEqual({ ...ann, first: "Ann", rank: 4 });
});

test("a server refuses such an upgrade at its start", async () => {
  const { first, second } = await twoReleases(schema, ...edits, ...declared());
  const deployment = new Deployment();
  await deployment.deploy(first.service(handlers), { api: first.api });
  await post(`${deployment.url}/commands/Add`, { id: 1 });
  const split = ({ name, ...row }: Untyped) => ({ ...row, firstname: name });
  const deployed = deployment.deploy(second.service({ ...handlers, migrations: { split } }), { api: second.api });
  await expect(deployed).rejects.toThrow(/migrations.split .*firstname is not a field/);
});

test("a new table has no rows, so its migration may have no up", async () => {
  const { second } = await twoReleases(
    schema,
    "  cards:",
    "  tags: { fields: { id: id } }\n  cards:",
    ...declared("tags"),
  );
  const make = (split: unknown) => () => second.service({ ...handlers, migrations: { split } });
  for (const split of [() => {}, { up() {}, down() {} }]) expect(make(split)).toThrow("has an up that would never run");
  expect(make({ down() {} })).not.toThrow();
});

test("a step cannot clear an optional field by leaving it out, at any depth", async () => {
  const withZip = schema.replace("city: string", "city: string, zip: string?");
  const { second } = await twoReleases(withZip, "name: string?", "name: string?, slug: string?", ...declared());
  const upgrade = async (split: unknown, row: object) => {
    const make = () => second.service({ ...handlers, migrations: { split } });
    const machine: Untyped = await testService(make, { version: 1, rows: { members: [row] } });
    return machine.tables.members.get(1);
  };
  const listed = ({ id, places }: Untyped) => ({ id, places, slug: "a" });
  await expect(upgrade(listed, ann)).rejects.toThrow("it leaves out name, whose value would be lost");
  const put = (row: Untyped, { tables }: Untyped) => void tables.members.put(listed(row));
  await expect(upgrade(put, ann)).rejects.toThrow("it leaves out name");
  expect(await upgrade(listed, { id: 1, places: [] })).toEqual({ id: 1, places: [], slug: "a" });
  const cleared = (row: Untyped) => ({ ...listed(row), name: undefined });
  expect(await upgrade(cleared, ann)).toEqual({ id: 1, places: ann.places, slug: "a" });

  const nested = (row: Untyped) => ({ ...row, slug: "a", places: row.places.map(({ city }: Untyped) => ({ city })) });
  const places = [{ city: "Oslo" }, { city: "Ulm", zip: "89073" }];
  await expect(upgrade(nested, { id: 1, places })).rejects.toThrow("it leaves out zip");
  expect(await upgrade(nested, ann)).toEqual({ ...ann, slug: "a" });
});

test("a conversion without down must give each field that it splits into", async () => {
  const part = (name: string) => `${name}: { type: string?, from: name, via: split }`;
  const { second } = await twoReleases(schema, "name: string?", `${part("first")}, ${part("last")}`);
  const upgrade = async (up: unknown) => {
    const make = () => second.service({ ...handlers, conversions: { split: { up, down: null } } });
    const machine: Untyped = await testService(make, { version: 1, rows: { members: [ann] } });
    return machine.tables.members.get(1);
  };
  await expect(upgrade((first: string) => ({ first }))).rejects.toThrow("conversions.split.up returns no last");
  expect(await upgrade((first: string) => ({ first, last: undefined }))).toMatchObject({ first: "Ann" });
});

test("a release names the tables whose removed values no migration reads", async () => {
  const shared = schema.replace("city: string", "city: string, zip: string?").replace("label: string?", "at: Place");
  const { notes } = await twoReleases(shared, ", zip: string?", "", ...declared());
  expect(notes).toContain("after the migration split has read those in members. NO migration runs for cards.");
});

test("a skipped release whose step makes a newer handler write says what to deploy first", async () => {
  const { project } = await twoReleases(schema, ...declared());
  await project.edit("  cards:", "  totals: { fields: { id: id } }\n  cards:").release();
  const split = { up: (row: Untyped) => ({ ...row, name: "Bo" }), changed: { members: "run" } };
  const changed = { members: (_: Untyped, { tables }: Untyped) => void tables.totals.put({ id: 1 }) };
  const third = await project.build();
  const make = () => third.service({ ...handlers, changed, migrations: { split } });
  await expect(testService(make, { version: 1, rows: { members: [ann] } })).rejects.toThrow("deploy version 2 first");
});
