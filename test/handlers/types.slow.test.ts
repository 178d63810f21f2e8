import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeService } from "../support/build-service.ts";
import { root } from "../support/run-program.ts";

const SCHEMA = `
service: ledger
tables:
  entries: { fields: { token: uuid, cents: int }, key: token, indexes: { byCents: cents } }
timers: { draw: int }
commands: { Add: {} }
queries: { Total: { returns: { cents: int } } }
`;

const PROGRAM = `
import { testService } from "hawser/testing";
import { type Context, type Handlers, service } from "./server.ts";

const add = (_: unknown, { tables, random }: Context) => tables.entries.insert({ token: random.uuid(), cents: 1 });
const handlers: Handlers = {
  budgets: { "queries.Total": { rowsRead: 500_000 } },
  commands: { Add: add },
  timers: { draw: add },
  queries: {
    Total(_, context) {
      // @ts-expect-error
      context.random;
      let cents = 0;
      for (const entry of context.tables.entries.byCents.iterate({ from: [1] })) cents += entry.cents;
      return { cents };
    },
  },
};
// @ts-expect-error
service({ ...handlers, budgets: { "queries.Add": {} } });
(await testService(() => service(handlers))).tables.entries.iterate();
`;

const NOTES = `
service: notes
types: { Place: { fields: { city: string, zip: string? } }, Kind: { enum: [Memo, Task] } }
tables:
  notes: { fields: { id: id, comment: string?, place: Place?, kind: Kind? } }
commands:
  Add: { args: { comment: string? } }
  AddNote: { args: { note: string? } }
  Pin: { args: { id: id, isPinned: boolean } }
`;

const SPREADS = `
import type { Table } from "hawser/service";
import { service } from "./server.ts";

const putInto = <Row>(table: Table<Row, [number]>, row: Row) => table.put(row);
service({
  commands: {
    Add(args, { id, tables: { notes } }) {
      notes.insert({ ...args, id, kind: "Memo" });
      for (const row of notes.range()) notes.put({ ...row, comment: "seen" });
      for (const row of notes.range()) putInto(notes, row);
      notes.range().forEach(notes.put);
      notes.put(JSON.parse("{}"));
      // @ts-expect-error
      notes.put({ ...args, id });
      // @ts-expect-error
      notes.put({ id, place: { city: "Oslo", zipp: "1" } });
      // @ts-expect-error
      notes.insert({ id, coment: "" });
      // @ts-expect-error
      notes.insert({ ...args });
    },
    AddNote: (args, { id, tables }) => tables.notes.insert({ ...args, id }),
    Pin: (args, { tables }) => tables.notes.put({ ...args }),
  },
});
`;

const BOOKINGS = `
service: bookings
types: { Booking: { fields: { id: id } } }
commands:
  Book: { returns: Bookng, refuses: Full }
  Note: { returns: { note: string? } }
  Count: { returns: { count: int } }
`;

const ANSWERS = `
import { type Handlers } from "./server.ts";

type Commands = Handlers["commands"];
export const correct: [Commands["Book"][], Commands["Note"][], Commands["Count"][]] = [
  [() => {}, () => ({}), () => ({ type: "Bookng" }), (_, { id }) => (id > 1 ? { type: "Full" } : undefined)],
  [() => {}, () => ({}), () => ({ note: "a" }), () => ({ note: "a", more: 1 })],
  [() => ({ count: 1 }), () => ({ count: 1, more: 1 })],
];
// @ts-expect-error
export const flag: Commands["Book"] = () => true;
// @ts-expect-error
export const promise: Commands["Book"] = async () => {};
export const misspeltAnswer: Commands["Book"] = (_, { id }) => ({ id });
export const misspeltField: Commands["Note"] = () => ({ nte: "a" });
`;

test("a handler whose values the answer would all drop does not compile", () => {
  expect(compilerErrors(BOOKINGS, ANSWERS).split(/\n(?=\S)/)).toEqual([
    expect.stringContaining("{ id: number; }"),
    expect.stringContaining("{ nte: string; }"),
  ]);
});

test("a schema has types for random, iterate and budgets", () => {
  expect(compilerErrors(SCHEMA, PROGRAM)).toBe("");
});

test("a spread that drops a field does not compile", () => {
  expect(compilerErrors(NOTES, SPREADS).split(/\n(?=\S)/)).toEqual([
    expect.stringContaining('tableLacksField: "note"'),
    expect.stringContaining('tableLacksField: "isPinned"'),
  ]);
});

test("patch refuses a value that has none of the row's fields", () => {
  const program = `
import { service } from "./server.ts";

declare const parsed: { success: true; data: { comment: string } } | { success: false; error: Error };
service({
  commands: {
    Add(args, { id, tables: { notes } }) {
      notes.patch(id, args);
      notes.patch(id, {});
      // @ts-expect-error
      notes.patch(id, Promise.resolve(args));
      // @ts-expect-error
      notes.patch(id, parsed);
    },
    AddNote() {},
    Pin() {},
  },
});
`;
  expect(compilerErrors(NOTES, program)).toBe("");
});

function compilerErrors(schema: string, program: string): string {
  const folder = writeService(schema);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const config = {
    extends: "../../tsconfig.json",
    compilerOptions: { incremental: false },
    include: ["."],
    exclude: [],
  };
  writeFileSync(join(folder, "program.ts"), program);
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  return spawnSync(process.execPath, [tsc, "-p", folder], { encoding: "utf8" }).stdout;
}
