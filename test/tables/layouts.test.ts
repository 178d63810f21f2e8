import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { layoutsOf } from "../../codegen/layouts/layouts.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import type { Layout } from "../../runtime/service/machine/upgrades/layouts.ts";
import { compareRecords } from "../../runtime/shared/release/compare-records.ts";
import { tries } from "../support/effort.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The layouts of a service whose row, work and result all have these fields. The key of its timer is the type `Key`. */
function layouts(fields: Fields, types: Fields = {}): readonly Layout[] {
  // A schema must use all its types.
  const used = ["Small", "Text", ...Object.keys(types)].map((type) => [`a${type}`, type]);
  const schema = {
    protocol: "bank",
    doc: "-",
    versions: { 1: { status: "draft", packing: "byte", doc: "-" } },
    frame: { version: "u8", tag: "u8" },
    types: {
      Small: { type: "u8", example: 1, doc: "-" },
      Money: { type: "u32", example: 1, doc: "-" },
      Text: { type: "string<u8>", example: "a", doc: "-" },
      Key: struct({ id: "Money" }),
      Row: struct({ id: "Money", ...fields }),
      ...types,
    },
    tables: { accounts: { tag: 1, row: "Row", key: ["id"] } },
    timers: { close: "Key" },
    messages: {
      command: { Open: { tag: 1, doc: "-", fields: Object.fromEntries(used) } },
      result: { Opened: { tag: 1, doc: "-" } },
      work: { Charge: { tag: 2, doc: "-", fields } },
      workResult: { Charged: { tag: 3, doc: "-", fields } },
    },
    flows: { open: { ask: "Open", answer: ["Opened"] }, charge: { ask: "Charge", answer: ["Charged"] } },
  };
  const loaded = loadSchema(JSON.stringify(schema, undefined, 1), "bank.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return layoutsOf(lowerSchema(loaded.document));
}

function struct(fields: Fields) {
  return { doc: "-", struct: fields };
}

/** The tags count from 1. */
function union(cases: Readonly<Record<string, Fields>>) {
  const entries = Object.entries(cases).map(([name, fields], at) => [name, { tag: at + 1, doc: "-", fields }]);
  return { doc: "-", union: "u8", cases: Object.fromEntries(entries) };
}

function enumOf(...names: readonly string[]) {
  return {
    doc: "-",
    enum: "u8",
    values: Object.fromEntries(names.map((name, at) => [name, { tag: at + 1, doc: "-" }])),
  };
}

/** The reasons for the row, the work, the result and the timer. */
function reasons(stored: readonly Layout[], own: readonly Layout[]): readonly (string | undefined)[] {
  return stored.map(
    (layout, at) =>
      compareRecords(
        { layouts: [layout] },
        { layouts: [{ ...layout, values: (own[at] ?? expect.unreachable()).values }] },
      )[0]?.text,
  );
}

const inFrames = (reason: unknown) => [reason, reason, reason, undefined];

test("the layouts have the texts that stores keep", () => {
  const all = layouts(
    { state: "State", note: "Text?", parts: { type: "list<u8, Small>", doc: "-" } },
    { State: enumOf("Open") },
  );
  expect(all.map(({ kind, id, name, version }) => [kind, id, name, version])).toEqual([
    ["row", "1", "accounts", 1],
    ["work", "2", "Charge", 1],
    ["workResult", "3", "Charged", 1],
    ["timer", "close", "close", 0],
  ]);
  expect(all[0]?.values).toEqual([
    ["(version)", "u8 = 1"],
    ["(tag)", "u8"],
    ["id", "u32be"],
    ["state", "tag u8"],
    ["state=Open", "case 1"],
    ["note", "optional<bool8>"],
    ["note?", "string<u8>"],
    ["parts", "list<u8>"],
    ["parts[]", "u8"],
  ]);
  expect(all[3]?.values).toEqual([["id", "number"]]);
});

test.each<[Fields, string | undefined]>([
  [{ credit: "Money", debt: "Money" }, undefined],
  [{ credit: "Money", loan: "Money" }, undefined],
  [{ debt: "Money", balance: "Money" }, "balance is stored where this code reads debt"],
  [{ debt: "Money", loan: "Money" }, "balance is stored where this code reads debt"],
  [{ balance: "Small", debt: "Money" }, "balance is stored as u32be, and this code reads it as u8"],
  [{ balance: "Money" }, "debt is stored, and this code does not read it"],
  [{ balance: "Money", debt: "Money", fee: "Money" }, "this code reads fee, which is not stored"],
])("balance and debt, read as %j: %s", (fields, reason) => {
  expect(reasons(layouts({ balance: "Money", debt: "Money" }), layouts(fields))).toEqual(inFrames(reason));
});

const [paid, both] = [{ sum: "Money" }, { sum: "Money", fee: "Money" }];
const children = { type: "list<u8, Inner>", example: [], doc: "-" };
const scaled = (scale: number | string) => ({ type: "u8", scale, example: 0, doc: "-" });
const tree = (fields: Fields) => ({ ...struct({ ...fields, children }), depth: 4 });

test.each<[string, unknown, unknown, string | undefined]>([
  ["a new value", enumOf("Open"), enumOf("Open", "Shut"), undefined],
  ["the same scale in other words", scaled(0.25), scaled("1/4"), undefined],
  [
    "another scale",
    scaled(0.1),
    scaled(0.01),
    "it is stored as u8 (raw*1+0)/10, and this code reads it as u8 (raw*1+0)/100",
  ],
  ["a renamed value", enumOf("Open", "Shut"), enumOf("Open", "Closed"), undefined],
  [
    "swapped values",
    enumOf("Open", "Shut"),
    enumOf("Shut", "Open"),
    "it=Open is stored as case 1, and this code has it as case 2",
  ],
  ["a deleted value", enumOf("Open", "Shut"), enumOf("Open"), "it=Shut is stored as case 2, which this code lacks"],
  ["a new case", union({ Paid: paid }), union({ Paid: paid, Lent: both }), undefined],
  ["a renamed case", union({ Paid: paid }), union({ Settled: paid }), undefined],
  [
    "swapped cases",
    union({ Paid: paid, Lent: paid }),
    union({ Lent: paid, Paid: paid }),
    "it=Paid is stored as case 1, and this code has it as case 2",
  ],
  [
    "swapped fields of a case",
    union({ Paid: both }),
    union({ Settled: { fee: "Money", sum: "Money" } }),
    "it=Paid.sum is stored where this code reads it=Settled.fee",
  ],
  ["a renamed field of a type that contains itself", tree(both), tree({ sum: "Money", tax: "Money" }), undefined],
  [
    "swapped fields of a type that contains itself",
    tree(both),
    tree({ fee: "Money", sum: "Money" }),
    "it.sum is stored where this code reads it.fee",
  ],
])("%s", (_, stored, own, reason) => {
  const [was, is] = [layouts({ it: "Inner" }, { Inner: stored }), layouts({ it: "Inner" }, { Inner: own })];
  expect(reasons(was, is)).toEqual(inFrames(reason));
});

test("the second use of a shared type is compared on its own", () => {
  const types = { State: enumOf("Open", "Shut"), Other: enumOf("Shut", "Open"), Same: enumOf("Open", "Shut") };
  const read = (second: string) => layouts({ first: "State", second }, types);
  expect(reasons(read("State"), read("Same"))).toEqual(inFrames(undefined));
  expect(reasons(read("State"), read("Other"))).toEqual(inFrames(expect.stringContaining("second=Open is stored")));
});

test.each<[Fields, string | undefined]>([
  [{ owner: "Small", month: "Money" }, undefined],
  [{ month: "Money", payer: "Money" }, "payer is stored where this code reads month"],
  [{ payer: "Text", month: "Money" }, "payer is stored as number, and this code reads it as string"],
])("a timer's key of payer and month, read as %j: %s", (key, reason) => {
  const withKey = (fields: Fields) => layouts({ sum: "Money" }, { Key: struct(fields) });
  expect(reasons(withKey({ payer: "Money", month: "Money" }), withKey(key)).at(-1)).toBe(reason);
});

describe("for any nesting of types", () => {
  type Shape = "Small" | "Money" | "Text" | readonly ["struct" | "union" | "list" | "optional", readonly Shape[]];

  const { shape } = fc.letrec<{ shape: Shape }>((tie) => ({
    shape: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom("Small", "Money", "Text"),
      fc.tuple(
        fc.constantFrom("struct", "union", "list", "optional"),
        fc.array(tie("shape"), { minLength: 2, maxLength: 3 }),
      ),
    ),
  }));

  /** Changes the fields of a struct or the cases of a union. */
  type Edit = (members: readonly (readonly [name: string, type: string])[], group: number) => typeof members;

  /** All groups use the same names, so that a name in another group must not count as moved. */
  function build(shapes: readonly Shape[], edit: Edit = (members) => members) {
    const types: Record<string, unknown> = {};
    let groups = 0;
    const membersOf = (inner: readonly Shape[]) =>
      edit(
        inner.map((one, at) => [`m${at}`, typeOf(one)]),
        groups++,
      );
    const typeOf = (one: Shape): string => {
      if (typeof one === "string") return one;
      const [kind, members] = [one[0], membersOf(one[1])];
      const name = `Type${groups}x`;
      const cases = members.map(([member, value]) => [`Case${member}`, { value }]);
      types[name] = kind === "union" ? union(Object.fromEntries(cases)) : struct(Object.fromEntries(members));
      if (kind === "list") types[`${name}s`] = { type: `list<u8, ${name}>`, doc: "-" };
      return { list: `${name}s`, optional: `${name}?`, struct: name, union: name }[kind];
    };
    const fields = Object.fromEntries(membersOf(shapes));
    return { all: layouts(fields, types), groups };
  }

  async function check(change: (members: Parameters<Edit>[0]) => ReturnType<Edit>, reason: unknown): Promise<void> {
    const property = fc.property(fc.array(shape, { minLength: 2, maxLength: 3 }), fc.nat(), (shapes, choice) => {
      const stored = build(shapes);
      const own = build(shapes, (members, group) => (group === choice % stored.groups ? change(members) : members));
      expect(reasons(stored.all, own.all)).toEqual(inFrames(reason));
    });
    await fc.assert(property, { numRuns: tries(10) });
  }

  test("new names pass", async () => {
    await check((members) => members.map(([name, type]) => [`new${name}`, type]), undefined);
  });

  test("names that change places are found, although all bytes stay", async () => {
    await check(
      (members) => members.map(([, type], at) => [`m${(at + 1) % members.length}`, type]),
      expect.any(String),
    );
  });

  test("a deleted field or case is found", async () => {
    await check((members) => members.slice(0, -1), expect.any(String));
  });

  test("another type is found", async () => {
    await check(
      (members) => members.map(([name, type], at) => [name, at > 0 ? type : type === "Text" ? "Money" : "Text"]),
      expect.any(String),
    );
  });
});
