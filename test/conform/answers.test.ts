import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AdapterError, parseAnswer } from "../../cli/conform/answers.ts";
import { KnownFailures, matches } from "../../cli/conform/known-failures.ts";
import { testCases } from "../../cli/conform/test-cases.ts";
import { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { completed } from "../support/short-schema.ts";

const schema = `{ versions: [byte, byte], frame: { version: u8, tag: u8 }, messages: {
  Names: { tag: 1, fields: { map: { type: "map<v32, string<u8>, u8>", example: { a: 1, b: 2 } } } },
  Digits: { tag: 2, fields: { map: { type: "map<v32, string<u8>, u8>", example: { "1": 1, "2": 2 } } } },
  Grown: { tag: 3, fields: { big: { type: u64, example: 1 }, added: { type: u8, since: 2, default: 9, example: 3 } } },
  Maybe: { tag: 4, fields: { n: { type: "f32?", example: 0.1 } } } } }`;
const loaded = loadSchema(JSON.stringify(completed(schema)), "p.yaml");
if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
const cases = testCases(await FamilyCodecs.load(loaded.document, "p.yaml"), false);

function differences(id: string, answer: object): readonly string[] | undefined {
  const parsed = parseAnswer(JSON.stringify({ id, ...answer }), id);
  return parsed.kind === "skip" ? undefined : cases.find((entry) => entry.id === id)?.differences(parsed);
}

test.each([
  ["v1/encode/m.Names", { hex: "010102016202016101", error: null }],
  ["v1/encode/m.Digits", { hex: "010202013202013101" }],
  ["v1/decode/m.Grown", { message: { type: "Grown", big: "1" } }],
  ["v1/decode/m.Grown", { message: { added: 9, big: 1, type: "Grown" } }],
  ["v1/decode/m.Maybe", { message: { type: "Maybe", n: Math.fround(0.1) } }],
  ["v1/decode/m.Maybe.n/absent", { message: { type: "Maybe", n: null } }],
])("%s accepts %j", (id, answer) => {
  expect(differences(id, answer)).toEqual([]);
});

test.each([
  ["v1/encode/m.Names", { hex: "01018200016101016202" }, "offset 2"],
  ["v1/encode/m.Names", { hex: "010102016201016102" }, "offset 4"],
  ["v1/encode/m.Digits", { hex: "020202013101013202" }, "offset 0"],
  ["v1/decode/m.Grown", { message: { type: "Grown", big: "1", added: 8 } }, "Grown.added is 8"],
  ["v2/decode/m.Grown", { message: { type: "Grown", big: "1" } }, "expected 3"],
  ["v1/decode/m.Names", { message: { type: "Names", map: { a: 1 } } }, "Names.map.b is absent, expected 2"],
])("%s refuses %j", (id, answer, text) => {
  expect(differences(id, answer)?.[0]).toContain(text);
});

test("requests are ASCII, and need no conversion", () => {
  for (const { request } of cases) expect(request).not.toMatch(/[^ -~]|"\$(bigint|bytes|float)"/);
});

test("a random answer gives a difference or an AdapterError", async () => {
  const value = fc.oneof(fc.jsonValue(), fc.record({ type: fc.constant("Names"), map: fc.jsonValue() }));
  await fc.assert(
    fc.property(fc.constantFrom("message", "hex", "error"), value, (key, json) => {
      try {
        expect(differences("v1/decode/m.Names", { [key]: json })?.length).toBeGreaterThan(0);
      } catch (error) {
        if (!(error instanceof AdapterError)) throw error;
      }
    }),
  );
});

const textOf = (units: string) => fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 5 });

test("a pattern matches like its regular expression", async () => {
  await fc.assert(
    fc.property(textOf("ab*"), textOf("ab"), (pattern, id) => {
      expect(matches(pattern, id)).toBe(new RegExp(`^${pattern.replaceAll("*", ".*")}$`).test(id));
    }),
  );
});

test("an updated list has the failed and skipped tests, and the unselected ones that it had before", async () => {
  const results = fc.array(fc.tuple(textOf("ab"), fc.constantFrom("passed", "failed", "skipped", "unselected")));
  await fc.assert(
    fc.property(fc.array(textOf("ab* #")), results, (lines, entries) => {
      const statuses = new Map(entries);
      const before = new KnownFailures(lines.join("\n"));
      const after = new KnownFailures(before.updated(statuses));
      expect(after.problems(statuses)).toEqual([]);
      for (const [id, status] of statuses)
        expect(after.has(id)).toBe(status === "unselected" ? before.has(id) : status !== "passed");
    }),
  );
});
