import { expect, test } from "vitest";
import { Project } from "../support/short-project.ts";

const schema = `service: club
types: { Rank: { enum: [Guest, Member] } }
tables:
  members: { fields: { id: id, mail: string, note: string?, rank: Rank } }
commands: { Join: {} }
`;
const withLine = (line: string) => ["commands:", `${line}\ncommands:`];
const notesOf = async (edits: readonly string[]) => (await Project.released(schema)).edit(...edits).release();

test.each([
  ["converted values", ["note: string?", "words: { type: int?, from: note, via: count }"]],
  ["the migration fill", withLine("migrations: { fill: members }")],
  [
    "the unique index members.byMail",
    ["Rank } }\ncommands", "Rank }, indexes: { byMail: { unique: mail } } }\ncommands"],
  ],
  ["replaces Rank.Guest", ["[Guest, Member]", "[{ Member: { replaces: Guest } }]"]],
  ["removes MembersRow.note", ["note: string?, ", ""]],
])("a release needs a stop: %s", async (reason, edits) => {
  expect(await notesOf(edits)).toMatch(new RegExp(`this release needs a stop.*\n.*${reason}`));
});

test.each([
  ["a new field", ["note: string?", "note: string?, nick: string?"]],
  ["a plain index", ["Rank } }\ncommands", "Rank }, indexes: { byMail: mail } }\ncommands"]],
  ["a dropped field", ["note: string?, ", "", ...withLine("dropped: { MembersRow.note: null }")]],
  ["a new table", withLine("  bans: { fields: { id: id, mail: string }, indexes: { byMail: { unique: mail } } }")],
])("%s needs no stop, and no code for a rollback", async (_, edits) => {
  expect(await notesOf(edits)).not.toMatch(/stop|rollback/);
});
