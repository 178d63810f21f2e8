/** `hawser release` says what prevents a rollback, and the cures that it and the rollback print work. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";
import { typeErrorsIn } from "../support/type-errors.ts";

const USERS = "users: { row: User, fields: { mail: string, views: int }, key: mail }";
const schema = `service: club\ntables:\n  ${USERS}\ncommands: { Ping: {} }\n`;
const ann = { mail: "ann", views: 7 };
const newKey = (more = "") => [
  USERS,
  `accounts: { was: null, fields: { id: id, mail: string } }\nmigrations: { number: users${more} }`,
];
const up = ({ mail, views }: Untyped, { tables }: Untyped) => void tables.accounts.put({ id: views, mail });

async function rolledBack(build: Build, own: object): Promise<unknown> {
  const make = () => build.service({ commands: { Ping() {} }, ...own }, { upgrade: "manual" });
  const machine: Untyped = await testService(make, { version: 1, rows: { users: [ann] } });
  await machine.upgrade(2);
  await machine.upgrade(1);
  return machine.tables.users.get("ann");
}

test("the rollback of a new key names its migration, and versionChanged has the removed table", async () => {
  const { project, second, notes } = await twoReleases(schema, ...newKey());
  expect(notes).toContain("A rollback FAILS because nothing moves the rows of accounts back");
  expect(notes).toContain("Let its down put each row into users.");
  await expect(rolledBack(second, { migrations: { number: up } })).rejects.toThrow(
    "migrations.number cannot be rolled back: write it as { up, down }",
  );
  const migrations = { number: { up, down() {} } };
  await expect(rolledBack(second, { migrations })).rejects.toThrow(/the row .* of accounts would be lost/);

  project.write(
    `import type { Context, Handlers } from "./generated-2/server.ts";
export const versionChanged: NonNullable<Handlers["versionChanged"]> = (from, { version, tables }) => {
  for (const { id, mail } of version < from ? tables.accounts.range() : []) {
    tables.users.put({ mail, views: 7 });
    tables.accounts.delete(id);
  }
};
export const forEarlierHawser: Handlers["versionChanged"] = (_: number, { tables }: Context) => tables.accounts.size;`,
    "cure.ts",
  );
  expect(typeErrorsIn(project.folder)).toBe("");
  const { versionChanged } = await import(project.path("cure.ts"));
  expect(await rolledBack(second, { migrations, versionChanged })).toEqual(ann);
}, 60_000);

test("a second migration allows that rollback", async () => {
  const { second, notes } = await twoReleases(schema, ...newKey(", back: accounts"));
  expect(notes).not.toContain("rolled back");
  const back = { down: ({ id, mail }: Untyped, { tables }: Untyped) => void tables.users.put({ mail, views: id }) };
  expect(await rolledBack(second, { migrations: { number: { up, down() {} }, back } })).toEqual(ann);
  // Another upgrade would draw other ids, whereas clients may know the present ones.
  const drawing = ({ mail }: Untyped, { id, tables }: Untyped) => void tables.accounts.put({ id, mail });
  await expect(rolledBack(second, { migrations: { number: { up: drawing, down() {} }, back } })).rejects.toThrow(
    "--accept-loss",
  );
});

test("a required field that is removed needs dropped, or a down", async () => {
  const removal = [", views: int", ""];
  const plain = await twoReleases(schema, ...removal);
  expect(plain.notes).toMatch(/A rollback FAILS for each row of users.*write dropped: { User.views: VALUE }/);
  await expect(rolledBack(plain.second, {})).rejects.toThrow("does not list it as dropped");

  const dropped = await twoReleases(schema, ...removal, "commands:", "dropped: { User.views: 3 }\ncommands:");
  expect(await rolledBack(dropped.second, {})).toEqual({ ...ann, views: 3 });
  const migrated = await twoReleases(schema, ...removal, "commands:", "migrations: { views: users }\ncommands:");
  await expect(rolledBack(migrated.second, { migrations: { views: { down() {} } } })).rejects.toThrow(
    "release 1 needs views: return the row with the removed fields",
  );
  const views = { down: (row: object) => ({ ...row, views: 4 }) };
  expect(await rolledBack(migrated.second, { migrations: { views } })).toEqual({ ...ann, views: 4 });
  expect(dropped.notes + migrated.notes).not.toContain("rolled back");
});

test("release asks for consent if no rollback is possible", async () => {
  const project = await Project.released(schema);
  expect((await project.edit(", views: int", "").run("release")).printed).toContain("A rollback FAILS");
});

test("a new field may go if the upgrade computes it again", async () => {
  const added = [", views: int", ", views: int, note: string?", "commands:", "migrations: { note: users }\ncommands:"];
  const { second } = await twoReleases(schema, ...added);
  const rollBack = (down: (row: Untyped) => object) =>
    rolledBack(second, { migrations: { note: { up: (row: Untyped) => ({ ...row, note: `${row.views}` }), down } } });
  for (const down of [(row: object) => row, ({ note: _, ...row }: Untyped) => row])
    expect(await rollBack(down)).toEqual(ann);
  await expect(rollBack((row) => ({ ...row, views: 8 }))).rejects.toThrow(
    /the row .*ann.* of users would have views: 8 in place of 7, note: '8' in place of '7'.*--accept-loss/,
  );
});
