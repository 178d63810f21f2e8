import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { lockShape } from "../../codegen/evolution/lock-shape.ts";
import { shapeErrorsOf } from "../../codegen/json-shape.ts";
import { metaSchema } from "../support/meta-schema.ts";

const { $defs } = metaSchema() as { readonly $defs: Readonly<Record<"shortForm" | "longForm", object>> };
const forDiagnostics = { allErrors: true, verbose: true };

describe.each([
  ["templates/typescript/schema.yaml", "short-form", { ...$defs.shortForm, $defs }, forDiagnostics],
  ["examples/tickets/tickets.yaml", "short-form", { ...$defs.shortForm, $defs }, forDiagnostics],
  ["examples/key-value/kv.yaml", "long-form", { ...$defs.longForm, $defs }, forDiagnostics],
  ["schema/protocols/mqtt.yaml", "long-form", { ...$defs.longForm, $defs }, forDiagnostics],
  ["examples/key-value/kv.lock.json", "lock", lockShape, {}],
] as const)("the compiled validator for %s", (file, name, schema, options) => {
  const data: object = parse(readFileSync(join(import.meta.dirname, "../..", file), "utf8"));

  test("accepts it", () => {
    expect(shapeErrorsOf(name, data)).toEqual([]);
  });

  test("finds the same errors in a changed copy as Ajv does with the present JSON Schema", async () => {
    const validate = new Ajv2020({ strict: true, allowUnionTypes: true, ...options }).compile(schema);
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
      (at, other, value): void => {
        const copy = structuredClone(data);
        const [parent, key] = placesIn(copy)[at]!;
        if (value === undefined) Array.isArray(parent) ? parent.pop() : delete parent[key];
        else if (Array.isArray(parent) && other !== null) parent.push(value);
        else parent[other ?? key] = value;
        fc.pre(!validate(copy));
        expect(shapeErrorsOf(name, copy)).toEqual(validate.errors);
      },
    );
    await fc.assert(property, { numRuns: 300 });
  });
});

function placesIn(value: unknown): (readonly [Record<string, unknown>, string])[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => [[value as Record<string, unknown>, key], ...placesIn(each)]);
}
