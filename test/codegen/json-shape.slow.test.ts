import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { lockShape } from "../../codegen/evolution/lock-shape.ts";
import { shapeChecker, surelyFits } from "../../codegen/json-shape.ts";
import { metaSchema } from "../../codegen/schema/shape.ts";

const { $defs } = metaSchema() as { readonly $defs: Readonly<Record<string, object>> };

describe.each([
  ["templates/typescript/schema.yaml", { ...$defs["shortForm"], $defs }],
  ["examples/tickets/tickets.yaml", { ...$defs["shortForm"], $defs }],
  ["examples/key-value/kv.yaml", { ...$defs["longForm"], $defs }],
  ["schema/protocols/mqtt.yaml", { ...$defs["longForm"], $defs }],
  ["examples/key-value/kv.lock.json", lockShape],
])("the quick check of %s", (file, schema) => {
  const data: object = parse(readFileSync(join(import.meta.dirname, "../..", file), "utf8"));

  test("accepts it, so that Ajv is not loaded", () => {
    expect(surelyFits(schema, data)).toBe(true);
  });

  test("accepts no changed copy that Ajv refuses", () => {
    const validate = new Ajv2020({ strict: true, allowUnionTypes: true }).compile(schema);
    const places = placesIn(data);
    const key = fc.constantFrom(...new Set(places.map(([, key]) => key)), "", "constructor", "A b");
    const value = fc.oneof(
      fc.constantFrom(...places.map(([parent, key]) => parent[key])),
      fc.constantFrom(undefined, null, true, -1, 0, 0.5, 2 ** 60, 1 / 0, Number.NaN, "", "x".repeat(5_000), [], {}),
    );
    const property = fc.property(
      fc.nat(places.length - 1),
      fc.option(key, { freq: 2 }),
      value,
      (at, other, value): boolean => {
        const copy = structuredClone(data);
        const [parent, key] = placesIn(copy)[at]!;
        if (value === undefined) Array.isArray(parent) ? parent.pop() : delete parent[key];
        else if (Array.isArray(parent) && other !== null) parent.push(value);
        else parent[other ?? key] = value;
        fc.pre(!validate(copy));
        return !surelyFits(schema, copy);
      },
    );
    expect(fc.check(property, { numRuns: 300 })).toMatchObject({ failed: false });
  });
});

test("Ajv decides where the quick check does not know a keyword", () => {
  const schema = { not: { type: "integer", multipleOf: 2 } };
  expect([1, 2, "a"].map((data) => surelyFits(schema, data))).toEqual([false, false, false]);
  expect([1, 2].map((data) => shapeChecker(schema)(data).length)).toEqual([0, 1]);
});

function placesIn(value: unknown): (readonly [Record<string, unknown>, string])[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => [[value as Record<string, unknown>, key], ...placesIn(each)]);
}
