/** Two schemas with the same layouts, whose numbers have different units. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { decodeTablesMessage } from "../../generated/tables/codec.ts";
import { catalogChunk, StoredCatalog } from "../../runtime/service/machine/system/stored-catalog.ts";
import { Project } from "../support/short-project.ts";

const payroll = `service: payroll
types:
  Span: { type: int, unit: min }
  Pay: { cases: { Flat: {}, Hourly: { spans: map<list<Span>> } } }
  Team: { fields: { teams: list<Team>, budget: { type: int, unit: EUR } }, depth: 4 }
tables:
  sheets: { fields: { id: id, pay: Pay? } }
  teams: { fields: { id: id, team: Team } }
timers: { due: Span }
commands: { Add: { args: { span: Span } } }
jobs: { Send: { args: { spans: list<Span> }, returns: { took: Span } } }
`;

async function compared(stored: Project, own: Project, edit = (schema: string) => schema): Promise<StoredCatalog> {
  const catalogOf = async (project: Project) => (await import(join(await project.generate(), "catalog.ts"))).catalog;
  const written = await catalogOf(stored);
  const { message } = decodeTablesMessage(catalogChunk({ ...written, schema: edit(written.schema) }, 1));
  if (message.type !== "Catalog") throw new Error(`the chunk is ${message.type}`);
  return new StoredCatalog(message, await catalogOf(own));
}

test("another unit is found in all that is stored, also after renames", async () => {
  const own = await Project.released(payroll.replace("unit: min", "unit: s"));
  await own.edit("pay: Pay?", "wage: { type: Pay?, was: pay }", "due: Span", "end: { key: Span, was: due }").release();
  const catalog = await compared(new Project(payroll), own);
  const problem = "is stored in the unit min, and this code reads it as s";
  expect(catalog.problemOf("row", "sheets", 1)).toBe(`pay.Hourly.spans ${problem}`);
  expect(catalog.problemOf("command", "Add", 1)).toBe(`span ${problem}`);
  expect(catalog.problemOf("work", "Send", 1)).toBe(`spans ${problem}`);
  expect(catalog.problemOf("workResult", "SendResult", 1)).toBe(`took ${problem}`);
  expect(catalog.problemOf("timer", "due", 0)).toBe(`key ${problem}`);
  expect(catalog.problemOf("row", "teams", 1)).toBeUndefined();
});

test("a store whose releases 0.5.0 has made without an edition accepts another unit", async () => {
  const unchecked = (schema: string) => schema.replace(/,"checkedSince":1|"checkedSince":1,/, "");
  const catalog = await compared(new Project(payroll), new Project(payroll).edit("min", "s"), unchecked);
  expect(catalog.problemOf("row", "sheets", 1)).toBeUndefined();
});
