/** Which releases are known to fit every stored row, so that a dry run on disk need not read the table. */
import { expect, test } from "vitest";
import { build, schemaOf } from "../support/club.ts";
import { Project } from "../support/short-project.ts";
import { shelfHandlers, shelfSchema } from "./shelf.ts";

const schema = shelfSchema("")
  .replace("types:", "types:\n  Part: { fields: { grams: int } }")
  .replace("kind: Kind,", "kind: Kind, parts: list<Part>,");

test.for<[string, string[], boolean]>([
  ["an optional field", ["id: id, euros", "id: id, about: string?, euros"], true],
  ["a field with a fallback", ["id: id, euros", "id: id, sold: { type: bool, fallback: false }, euros"], true],
  ["a nested field", ["grams: int", "grams: int, color: string?"], true],
  ["an enum value", ["Book, Toy", "Book, Toy, Game: { fallback: Toy }"], true],
  ["one field in place of another", ["euros: int", "about: { type: string?, was: null }"], false],
])("the short form gains %s", async ([, edits, onlyAdds]) => {
  const project = await Project.released(schema);
  await project.edit(...edits).release("--yes");
  const [items] = (await project.build()).service(shelfHandlers).definition.tables;
  expect(items).toMatchObject({ changedIn: [2], extendedIn: onlyAdds ? [2] : [] });
});

test.for([
  ["a condition", "note: { type: Text, since: 2, when: paid, default: null }", ""],
  [
    "a length around it",
    'note: { type: "sized<u8, Note>", doc: Sized. }',
    "Note: { doc: A note., struct: { a: Text, b: { type: Text?, since: 2 } } }",
  ],
] as const)("a new field with %s may not fit", async ([, field, type]) => {
  const { definition } = await build(
    schemaOf(2)
      .replace(/note: \{.*?\}/, field)
      .replace("types:", `types:\n  ${type}`),
  );
  expect(definition.tables.find(({ name }) => name === "counts")).toMatchObject({ changedIn: [2], extendedIn: [] });
});
