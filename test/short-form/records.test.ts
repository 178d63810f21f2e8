/** The stored form of the records of releases, and their comparer. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { loadSchema } from "../../codegen/schema/load.ts";
import { compareRecords } from "../../runtime/shared/release/compare-records.ts";
import {
  type RecordedLayout,
  type ReleaseRecord,
  readRecords,
  storedRecords,
} from "../../runtime/shared/release/record.ts";
import { Project } from "../support/short-project.ts";

const meaning = fc.record(
  { types: fc.constantFrom(["Euros"], ["Cents"], ["Price", "Euros"]), unit: fc.constantFrom("ct", "km / h") },
  { requiredKeys: [] },
);
const layoutNamed = (name: string, id: number): fc.Arbitrary<RecordedLayout> =>
  fc.tuple(meaning, meaning).map((meanings) => ({
    kind: "row",
    id: String(id),
    name,
    values: meanings.map((meaning, at) => [`field${at}`, "i53be", meaning] as const),
  }));
const layouts = fc.tuple(...["a", "b", "c"].map(layoutNamed));
const record: fc.Arbitrary<ReleaseRecord> = fc.record({
  layouts: layouts.chain((all) => fc.subarray(all)),
  changes: fc.subarray([{ kind: "migration", name: "fill", table: 1, fills: "all" } as const]),
});

test("records read back as they were, although each stores only what has changed", async () => {
  const byName = (a: RecordedLayout, b: RecordedLayout) => a.name.localeCompare(b.name);
  await fc.assert(
    fc.property(fc.array(record, { maxLength: 6 }), (records) => {
      const stored = storedRecords(new Map(records.map((record, at) => [at + 1, record])));
      const read = [...readRecords(JSON.parse(JSON.stringify(stored))).values()];
      expect(read.map((record) => ({ ...record, layouts: record.layouts.toSorted(byName) }))).toEqual(records);
    }),
  );
});

test("the comparer names exactly the values whose meanings differ", async () => {
  await fc.assert(
    fc.property(layouts, layouts, (known, own) => {
      const expected = known.flatMap(({ name, values }, layout) =>
        values
          .filter((value, at) => JSON.stringify(value) !== JSON.stringify(own[layout]?.values[at]))
          .map(([path]) => `${name}.${path}`),
      );
      const found = compareRecords({ layouts: known }, { layouts: own });
      expect(found.map((found) => found.kind === "meaning" && `${found.layout.name}.${found.path}`)).toEqual(expected);
    }),
  );
});

test("no edit of a history's records makes the loader throw", async () => {
  const project = await Project.released(`service: shop
types: { Cents: { type: int, unit: ct } }
tables: { items: { fields: { id: id, prices: list<Cents> } } }
commands: { Put: { args: { price: Cents } } }
`);
  const text = project.read("schema.history.yaml");
  const junk = fc.oneof(fc.constantFrom("like prices", "like id", "case 1", "", "prices[]", "row 1"), fc.jsonValue());
  await fc.assert(
    fc.property(fc.array(fc.nat(), { minLength: 1, maxLength: 6 }), junk, (steps, value) => {
      const history = parse(text);
      let [holder, key] = [history.shortForm, "records"];
      for (const step of steps) {
        const keys = typeof holder[key] === "object" ? Object.keys(holder[key]) : [];
        if (keys.length > 0) [holder, key] = [holder[key], keys[step % keys.length] ?? ""];
      }
      holder[key] = value;
      const loaded = loadSchema(project.read(), "schema.yaml", { path: "schema.yaml", read: () => stringify(history) });
      expect(loaded.ok || loaded.diagnostics.length > 0).toBe(true);
    }),
  );
});
