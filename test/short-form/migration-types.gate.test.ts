import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Project } from "../support/short-project.ts";
import { typeErrorsIn } from "../support/type-errors.ts";

const schema = `service: club
tables:
  members: { fields: { id: id, name: string, mail: string }, indexes: { byMail: [mail] } }
  visits: { fields: { id: id } }
commands: { Join: {} }
`;

/** Compiles each step as the migration `step`. One that begins with `!` must be refused. */
async function typeErrorsOf(edits: readonly string[], migration: string, steps: readonly string[]): Promise<string> {
  const project = await Project.released(schema);
  await project.edit(...edits, "commands:", `migrations: { step: ${migration} }\ncommands:`).release();
  const folder = await project.generate();
  const lines = steps.flatMap((step, at) => [
    ...(step.startsWith("!") ? ["// @ts-expect-error"] : []),
    `export const step${at}: Handlers["migrations"]["step"] = ${step.replace(/^!/, "")};`,
  ]);
  const versionChanged = `export const changed: Handlers["versionChanged"] = (_, { before }) => void before.visits.size;`;
  writeFileSync(
    join(folder, "steps.ts"),
    ['import type { Handlers } from "./server.ts";', versionChanged, ...lines].join("\n"),
  );
  return typeErrorsIn(folder);
}

const SPLIT = [
  "name: string,",
  'first: { type: string?, was: null }, last: { type: string, was: null, fallback: "" },',
];
const ADDED = ["name: string,", "name: string, nick: string?, rank: { type: int, fallback: 0 },"];

test("a step must give each new field, or delete the row", async () => {
  const steps = [
    '({ name, ...row }) => ({ ...row, first: name, last: "" })',
    "{ up: (row) => ({ ...row, first: undefined, last: row.name }) }",
    "() => null",
    '!({ name, ...row }) => ({ ...row, frist: name, last: "" })',
    '!(row) => { void { ...row, first: row.name, last: "" }; }',
    '!(row) => { if (row.name) return { ...row, first: row.name, last: "" }; return; }',
    "!(row) => row",
    "!{ up: (row) => ({ ...row, last: row.name }) }",
    '!(row) => ({ ...row, first: row.first, last: "" })',
  ];
  expect(await typeErrorsOf(SPLIT, "members", steps)).toBe("");
});

test("before has the tables from which a step starts, and cannot be written", async () => {
  const steps = [
    '(row, { before }) => ({ ...row, first: before.members.byMail.range()[0]?.name, last: "" })',
    "{ down: (row, { before }) => (row.id ? { ...row, name: before.members.get(row.id)?.last ?? '' } : null) }",
    "{ down() {} }",
    '!(row, { before }) => ({ ...row, first: before.members.get(row.id)?.first, last: "" })',
    "!(row, { before }) => (before.members.delete(row.id), null)",
    "!(_, { before }) => (before.members.byLast.count(), null)",
    "!{ down: (row, { before }) => ({ ...row, name: before.members.get(row.id)?.name ?? '' }) }",
  ];
  expect(await typeErrorsOf([...SPLIT, "byMail: [mail]", "byMail: [mail], byLast: [last]"], "members", steps)).toBe("");
});

test.each([
  [
    "gives only what it lists",
    ADDED,
    "{ table: members, fills: [members.nick] }",
    ["(row) => ({ ...row, nick: row.name })", "!(row) => row", "!() => {}"],
  ],
  ["may return nothing if it lists no field", ADDED, "{ table: members, fills: [] }", ["() => {}", "(row) => row"]],
  ["may return nothing if its table stays the same", ADDED, "visits", ["() => {}"]],
  ["may return nothing if its table is removed", ["  visits: { fields: { id: id } }\n", ""], "visits", ["() => {}"]],
  [
    "must return its row if a table is removed",
    ["  visits: { fields: { id: id } }\n", ""],
    "members",
    ["(row) => row", "!() => {}"],
  ],
  ["must return its row if a stored field is removed", ["name: string, ", ""], "visits", ["(row) => row", "!() => {}"]],
])("a step %s", async (_, edits, migration, steps) => {
  expect(await typeErrorsOf(edits, migration, steps)).toBe("");
});
