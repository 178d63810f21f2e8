import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { callsOf } from "../../codegen/model/service-model.ts";
import { openApiDocument } from "../../codegen/openapi/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

function documentOf(file: string, edit = (text: string) => text) {
  const loaded = loadSchema(edit(readFileSync(join(import.meta.dirname, file), "utf8")), "schema.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const model = lowerSchema(loaded.document);
  return JSON.parse(JSON.stringify(openApiDocument(model, callsOf(model))));
}

const PROBE = "../../verify/conformance/openapi-clients/probe.yaml";
const probe = documentOf(PROBE);
const { schemas } = probe.components;

const ajv = new Ajv2020({ strict: false, validateFormats: false }).addSchema({ components: probe.components }, "probe");
const accepts = (name: string, value: unknown) => ajv.validate(`probe#/components/schemas/${name}`, value);

function objectsIn(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  if (typeof value !== "object" || value === null) return [];
  return [{ ...value }, ...Object.values(value).flatMap(objectsIn)];
}

test("each number has a format that holds its whole type", () => {
  const numbers = objectsIn(probe).filter(({ type }) => type === "integer" || type === "number");
  expect(numbers.filter(({ format }) => format === undefined)).toEqual([]);
  const { tiny, signed, exact, wide, celsius } = schemas.Sample.properties;
  const types = [tiny, signed, schemas.Size, exact, wide, schemas.Huge, celsius, schemas.Float32.anyOf[0]];
  expect(types.map(({ type, format }) => `${type} ${format}`)).toEqual([
    "integer int32",
    "integer int32",
    "integer int64",
    "integer int64",
    "string int64",
    "string uint64",
    "number double",
    "number float",
  ]);
});

test("each union has its discriminator, and each case its type as the default", () => {
  for (const name of ["Shape", "ShapeInput", "Extra", "ExtraInput", "NewestAnswer", "RefuseReason"])
    expect(schemas[name].discriminator.propertyName).toBe("type");
  expect(schemas.ShapeInput.discriminator.mapping.Circle).toBe("#/components/schemas/ShapeCircleInput");
  expect(schemas.ShapeCircleInput.properties.type.default).toBe("Circle");
});

test.each([
  ["a field", "Shape", { type: "Circle", size: 1, later: 1 }],
  ["a case", "Shape", { type: "Later" }],
  ["a value", "Color", "Later"],
])("answers may have %s of a later release, and requests may not", (_, name, value) => {
  expect([accepts(name, value), accepts(`${name}Input`, value)]).toEqual([true, false]);
});

test("a listed case of an answer must still be right", () => {
  expect(accepts("Shape", { type: "Circle", size: -1 })).toBe(false);
});

test("a request must keep the conditions between its fields", () => {
  const { sample } = probe.paths["/commands/Echo"].post.requestBody.content["application/json"].examples.Echo.value;
  const withLimit = (color: string) => accepts("SampleInput", { ...sample, color, limit: 1 });
  expect([withLimit("Green"), withLimit("Red")]).toEqual([true, false]);
});

test("the API's own schemas do not take the names of the service's types", () => {
  const renamed = documentOf(PROBE, (text) =>
    text.replaceAll(/\bHuge\b/g, "ShapeInput").replaceAll(/\bSize\b/g, "Problem"),
  );
  const { ShapeInput, ShapeInput2, Problem, Problem2 } = renamed.components.schemas;
  expect([ShapeInput.format, Problem.format]).toEqual(["uint64", "int64"]);
  expect([ShapeInput2.oneOf.length, Problem2.type]).toEqual([3, "object"]);
});

test("each refusal is listed under its status", () => {
  const { responses } = probe.paths["/commands/Refuse"].post;
  expect([404, 409, 410].map((status) => /with (\w+),/.exec(responses[status].description)?.[1])).toEqual([
    "Missing",
    "Locked",
    "Gone",
  ]);
});

test("a service with a caller needs a token, and each of its routes can be forbidden", () => {
  const billing = documentOf("callers/billing.yaml");
  expect([probe.security, billing.security]).toEqual([[{}, { bearer: [] }], [{ bearer: [] }]]);
  const operations = objectsIn(billing.paths).filter(({ operationId }) => operationId !== undefined);
  expect(operations.length).toBeGreaterThan(10);
  for (const { responses } of operations) expect(responses).toHaveProperty("403");
});
