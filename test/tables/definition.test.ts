import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadStoredSchema } from "../../codegen/schema/stored-schema.ts";
import { buildService } from "../support/build-service.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";

const schema = `protocol: club
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  Rank: { enum: u8, doc: A rank., values: { Guest: { tag: 1, doc: Visits. } } }
  User: { doc: A row., struct: { id: Id, shop: Id, badge: Id, rank: Rank } }
tables:
  users: { tag: 1, row: User, key: [id], indexes: { byShop: [shop], byBadge: { fields: [badge], unique: true } } }
systemTables: { since: 4 }
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
`;

test("the definition has the unique indexes, the version of the system tables and the catalog", async () => {
  const { systemTablesSince, tables, catalog = expect.unreachable() } = (await buildService(schema)).definition;
  expect(systemTablesSince).toBe(4);
  expect(tables[0]?.unique).toEqual({ byBadge: { since: 1 } });
  expect(Object.keys(tables[0]?.indexes ?? {})).toEqual(["byShop", "byBadge"]);
  expect(catalog.layouts).toMatchObject([{ kind: "row", id: "1", name: "users", version: 1 }]);
  expect(Object.keys(JSON.parse(catalog.json)).toSorted()).toEqual(["Rank", "RowMessage", "RowOfUsers", "User"]);
  expect(loadStoredSchema(catalog.schema)).toMatchObject({ ok: true, document: { systemTables: { since: 4 } } });
});

test("a catalog.ts that somebody wrote stays, and the definition still has its catalog", async () => {
  const folder = newDirectory(join(import.meta.dirname, "../tmp-"));
  writeFileSync(join(folder, "club.yaml"), schema);
  writeFileSync(join(folder, "catalog.ts"), "// mine\n");
  const options = ["--out", folder, "--emit", "typescript,manual", "--import-extension", ".ts"];
  expect(await runHawser(["generate", join(folder, "club.yaml"), ...options])).toMatchObject({
    exitCode: 0,
    stderr: "",
  });
  const read = (name: string) => readFileSync(join(folder, name), "utf8");
  expect(read("catalog.ts")).toBe("// mine\n");
  const { definition } = await import(join(folder, "service.ts"));
  expect(definition.catalog).toEqual((await buildService(schema)).definition.catalog);
  expect(read("service.ts")).toMatch(/unique: \{\s+byBadge: \[badge: [^\n]+\];\s+\};/s);
  expect(read("REFERENCE.md")).toMatch(/`byBadge`: `badge` \(unique\)/);
});
