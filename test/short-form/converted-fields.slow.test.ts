import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { Project, type Untyped } from "../support/short-project.ts";

/** A service whose rows, calls, answers and jobs all have one record with these fields. */
function schemaWith(state: string): string {
  const [fields, types = "", more = ""] = state.split("|");
  return `service: things
types: { Thing: { fields: { id: id, ${fields} } }, ${types} }
tables: { things: { row: Thing } }
commands: { Put: { args: { row: Thing }, returns: { row: Thing } } }
queries: { Get: { returns: { row: Thing } } }
jobs: { Send: { args: { row: Thing } } }
${more.trim()}`;
}

const HANDLERS = { commands: { Put() {} }, queries: { Get() {} }, jobs: { Send: {} } };
const TYPES = { command: "Put", result: "PutResult", queryResult: "GetResult", work: "Send", row: "ThingsRow" };

/** Releases each state. Frames are written and read by the generated code of their own release. */
async function history(states: readonly string[], conversions: object = {}) {
  const project = new Project("");
  const builds: Untyped[] = [];
  let notes = "";
  for (const state of states) {
    project.rewrite(schemaWith(state));
    notes = await project.release();
    builds.push(await project.build());
  }
  const { codecs, tables } = builds.at(-1).service({ ...HANDLERS, conversions }).definition;
  const plain = (release: number, family: string) => builds[release - 1].api.definition.codecs[family];
  const message = (family: keyof typeof TYPES, fields: object) => ({
    type: family === "row" ? tables[0].message : TYPES[family],
    row: { id: 1, ...fields },
  });
  const fieldsIn = ({ message }: Untyped) => ({ ...message.row, id: undefined });
  return {
    project,
    codecs,
    notes,
    plain,
    message,
    up: (release: number, fields: object, family: keyof typeof TYPES = "command") =>
      fieldsIn(codecs[family].decode(plain(release, family).encode(message(family, fields), release))),
    down: (release: number, fields: object, family: keyof typeof TYPES = "queryResult") =>
      fieldsIn(plain(release, family).decode(codecs[family].encode(message(family, fields), release))),
  };
}

const double = { up: (value: number) => value * 2, down: (value: number) => value / 2 };
const B = "b: { type: int, from: a, via: double }";

test("a conversion applies in lists, maps, unions and types that contain themselves", async () => {
  const state = (field: string) =>
    `all: { type: list<Tree>, count: 1..9 }, named: map<Pay>, one: Pay? | Tree: { depth: 4, fields: { ${field}, more: list<Tree> } }, Pay: { cases: { Card: { ${field} }, Cash: {} } }`;
  const { up, down } = await history([state("a: int"), state(B)], { double });
  const value = (own: object) => ({
    all: [{ ...own, more: [{ ...own, more: [] }] }],
    named: { x: { type: "Card", ...own }, y: { type: "Cash" } },
  });
  expect(up(1, value({ a: 2 }))).toEqual(value({ b: 4 }));
  expect(down(1, value({ b: 4 }), "row")).toEqual(value({ a: 2 }));
});

test("conversions form chains, and keep their names when fields are renamed or added", async () => {
  const sum = { up: ({ b, unit }: Untyped) => ({ a: b, unit }), down: ({ a, unit }: Untyped) => ({ b: a, unit }) };
  const split = { up: (a: number) => ({ x: a, y: 0 }), down: ({ x, y }: Untyped) => x + y };
  const part = "{ type: int, from: a, via: split }";
  const { up, down } = await history(
    [
      "a: int",
      `${B}, unit: { type: string, fallback: m }`,
      "sum: { type: Sum, from: [b, unit], via: sum } | Sum: { fields: { a: int, unit: string } }",
      `sum: Sum | Sum: { fields: { x: ${part}, y: ${part}, unit: string, rank: { type: int, fallback: 7 } } }`,
      "sum: Amount | Amount: { was: Sum, fields: { z: { type: int, was: x }, y: int, unit: string, rank: int } }",
    ],
    { double, sum, split },
  );
  const today = { sum: { z: 6, y: 0, unit: "m", rank: 7 } };
  expect(up(1, { a: 3 })).toEqual(today);
  expect(down(1, today, "work")).toEqual({ a: 3 });
  expect(down(2, { sum: { ...today.sum, y: 1 } })).toEqual({ b: 7, unit: "m" });
  expect(() => down(2, { sum: { ...today.sum, y: 1 } }, "result")).toThrow("split.up would not give the same");
});

test("a caller that is older than a field needs neither its down nor a stand-in", async () => {
  const added = "a: { type: int, fallback: 4 }, c: { type: int, fallback: 1 }";
  const { up, down, plain, message } = await history(["", added, B], { double: { up: double.up, down: null } });
  expect(up(1, {})).toEqual({ b: 8 });
  expect(down(1, { b: 3 })).toEqual({});
  expect(() => down(2, { b: 3 })).toThrow("double has no down");
  const { encode, decode } = plain(3, "command");
  expect(decode(encode(message("command", { b: 3 }), 3)).message.row).toStrictEqual({ id: 1, b: 3 });
});

test("the generated codec neither invents nor drops a converted value", async () => {
  const { up, down, plain, message } = await history(["a: int?", B.replace("int", "int?")], { double });
  expect([up(1, {}), up(1, { a: 1 }), down(1, {}), down(1, { b: 2 })]).toEqual([{}, { b: 2 }, {}, { a: 1 }]);
  const { encode } = plain(2, "command");
  expect(() => encode(message("command", { b: 2 }), 1)).toThrow("has no place for it");
  expect(() => encode(message("command", { a: 2 }), 2)).toThrow("has no place for it");
});

test("a field that becomes required keeps its name and its values", async () => {
  const fill = { up: (a = 5) => Math.min(a, 9) };
  const { up, down } = await history(["a: int?", "a: { type: int, via: fill }", "a: int, c: int?"], { fill });
  expect([up(1, {}), up(1, { a: 1 }), down(1, { a: 1 }, "row")]).toEqual([{ a: 5 }, { a: 1 }, { a: 1 }]);
  expect(() => up(1, { a: 10 })).toThrow("fill.up changes a value of a");
  expect(() => down(3, {})).toThrow(expect.objectContaining({ code: "ERR_WIRE_INVALID_VALUE" }));
});

test("a field can be computed from one that stays", async () => {
  const { up, down } = await history(["a: int", `a: int, ${B}`], { double: { up: double.up } });
  expect(up(1, { a: 1 })).toEqual({ a: 1, b: 2 });
  expect(down(1, { a: 1, b: 9 }, "result")).toEqual({ a: 1 });
  expect(() => down(1, { a: 1, b: 9 }, "row")).toThrow("would not give the same b back");
});

test("down gets only values of its own release", async () => {
  const show = { up: (hidden: boolean) => (hidden ? "Staff" : "All"), down: (shown: string) => shown === "Staff" };
  const { up, down } = await history(
    [
      "hidden: boolean",
      "shown: { type: Shown, from: hidden, via: show } | Shown: { enum: [All, Staff] }",
      "shown: Shown? | Shown: { enum: [All, Staff, Owner: { fallback: null }, Team: { fallback: Staff }] }",
      "shown: Shown? | Shown: { enum: [All, Owner, Team: { replaces: Staff }] }",
    ],
    { show },
  );
  expect(up(1, { hidden: true })).toEqual({ shown: "Team" });
  expect(down(1, { shown: "Team" })).toEqual({ hidden: true });
  for (const fields of [{}, { shown: "Owner" }]) expect(() => down(1, fields)).toThrow("the values of release 2");
});

test("old callers lose or read a removed field only with dropped, which a later release can add", async () => {
  const bare = await history(["a: int, c: int?", "a: int"]);
  expect(bare.notes).toContain("dropped: { Thing.c: null }");
  expect(bare.up(1, { a: 1 })).toEqual({ a: 1 });
  for (const family of ["command", "work"] as const)
    expect(() => bare.up(1, { a: 1, c: 7 }, family)).toThrow("release 2 has removed Thing.c");
  expect(() => bare.down(1, { a: 1 })).toThrow("release 2 has removed Thing.c");

  const { up, down, notes } = await history(["a: int, c: int?", "", "|| dropped: { Thing.a: -1, Thing.c: null }"]);
  expect(notes).toMatch(/Release 3 .*Thing.a is dropped/s);
  expect(up(1, { a: 1, c: 7 }, "work")).toEqual({});
  expect(down(1, {})).toEqual({ a: -1 });
});

test("the words may stay or go after their release, and oldest ends the functions", async () => {
  const { project, up } = await history(["a: int", B, `${B}, c: int?`], { double });
  expect(up(2, { b: 1 })).toEqual({ b: 1 });
  project.rewrite(schemaWith("b: int, c: int?"));
  expect(await project.release()).toContain("unchanged");
  project.rewrite(schemaWith(`${B}, c: int? || oldest: 2`));
  await project.release();
  const { service } = await project.build();
  expect(() => service({ conversions: { double } })).toThrow("delete it if oldest has reached its release");
});

test.each([
  ["a: int", "b: { type: string, fallback: x }", "Thing.a is gone and b is new"],
  ["a: int", "b: { type: int, from: a }", "needs via"],
  ["a: int", "b: { type: int, from: aa, via: x }", "the last release has no Thing.aa"],
  ["a: int", "b: { type: int, from: a, via: x, fallback: 0 }", "remove fallback"],
  ["a: number", "a: { type: int, via: x }", "needs a new name"],
  ["a: int", "a: { type: int, via: x }", "needs a new name"],
  ["a: int?", "a: int", "add via"],
  ["a: int", `${B}, c: { type: int, from: a, via: x }`, "the same from and via"],
  ["a: int", `${B} || migrations: { fix: things }`, "also migrates the rows of things"],
  ["a: int", "|| dropped: { Thing.aa: 0 }", "did you mean"],
  ["a: int", "|| dropped: { Thing.a: none }", 'not "none"'],
  ["a: int", "a: int || dropped: { Thing.a: 0 }", "is not a removed field"],
  ["|| caller: { a: int }", `|| caller: { ${B} }`, "a claim cannot be converted"],
  [
    "| Key: { fields: { a: int } } | timers: { end: Key }",
    `| Key: { fields: { ${B} } } | timers: { end: Key }`,
    "a key or",
  ],
])("release refuses to change %s to %s", async (before, after, problem) => {
  const project = await Project.released(schemaWith(before));
  project.rewrite(schemaWith(after));
  expect(await project.run("release", "--yes")).toMatchObject({
    exitCode: 1,
    printed: expect.stringContaining(problem),
  });
});

test("a store can skip from a conversion to a migration, but not the other way round", async () => {
  const half = { up: (value: number) => Math.floor(value / 2), down: (value: number) => value * 2 };
  const upgraded = async (states: readonly string[]) => {
    const project = new Project("");
    for (const state of ["a: int", ...states]) {
      project.rewrite(schemaWith(state));
      await project.release();
    }
    const { service } = await project.build();
    const migrations = { more: (row: Untyped) => ({ ...row, b: row.b + 1 }) };
    const make = () => service({ ...HANDLERS, conversions: { half }, migrations });
    return (a: number): Promise<Untyped> => testService(make, { version: 1, rows: { things: [{ id: 1, a }] } });
  };
  const field = "b: { type: int, from: a, via: half }";
  const more = "|| migrations: { more: things }";
  const startWith = await upgraded([field, field + more]);
  expect((await startWith(4)).tables.things.get(1)).toEqual({ id: 1, b: 3 });
  await expect(startWith(5)).rejects.toThrow("conversions.half rounds it");
  await expect((await upgraded([`a: int ${more}`, field + more]))(4)).rejects.toThrow("deploy release 2 first");
});

test("a function that changes its argument leaves the source as it is", async () => {
  const states = ["all: list<int>", "all: list<int>, low: { type: int, from: all, via: low }"];
  const { up } = await history(states, { low: { up: (all: number[]) => all.sort()[0] } });
  expect(up(1, { all: [3, 1, 2] })).toEqual({ all: [3, 1, 2], low: 1 });
});

test.each([
  ["Eur, Usd", "Eur, Dollar: { was: Usd }", "Unit.Usd"],
  ["unit: Unit", "kind: { type: Unit, was: unit }", "Price.unit"],
])("names within the values of a conversion stay until it ends: %s", async (before, after, label) => {
  const rest = "prices: list<Price> | Price: { fields: { unit: Unit } }, Unit: { enum: [Eur, Usd] }";
  const states = [rest, `text: { type: string, from: prices, via: print }, ${rest}`];
  const { project } = await history(states, { print: { up: JSON.stringify } });
  const { printed } = await project.edit(before, after).run("release", "--yes");
  expect(printed).toContain(`${label} cannot be renamed, because conversions.print`);
  expect(await project.edit("commands:", "oldest: 2\ncommands:").release()).toContain("Release 3");
});

test("a function does not see the fields that later releases add", async () => {
  const state = (own: string, added = "") => `${own} at: Place | Place: { fields: { zip: int, ${added} } }`;
  const text = "text: { type: string, from: at, via: print },";
  const states = [state(""), state(text), state(text, "floor: { type: int, fallback: 1 }")];
  const { up } = await history(states, { print: { up: JSON.stringify } });
  expect(up(1, { at: { zip: 7 } })).toEqual({ text: '{"zip":7}', at: { zip: 7, floor: 1 } });
});

test.each([
  "first: { type: string, from: name, via: split }, last: { type: string?, from: name, via: split }",
  "parts: { type: Name, from: name, via: split } | Name: { fields: { first: string, last: string? } }",
])("a misspelt optional field in a result is refused: %s", async (state) => {
  const { up } = await history(["name: string", state], {
    split: { up: () => ({ first: "A", lastName: "B" }), down: null },
  });
  expect(() => up(1, { name: "A B" })).toThrow("conversions.split.up returns the unknown field lastName");
});

test("a missing return counts as a loss, and release names an optional field that was left behind", async () => {
  const other = "view: View? | View: { fields: { a: int? } }";
  const states = [`a: int, ${other}`, `b: { type: int?, from: a, via: forget }, ${other}`];
  const { codecs, plain, message, notes } = await history(states, { forget: { up() {}, down: null } });
  expect(codecs.row.rounding(plain(1, "row").encode(message("row", { a: 1 }), 1))).toContain("up returns nothing");
  expect(notes).toContain("Not converted, although it has the old name: View.a.");
});
