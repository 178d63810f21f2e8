import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { integerPattern } from "../../../codegen/json/integer-pattern.ts";
import { parseJson, WireError } from "../../../runtime/wire/index.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { checkedSchemas, root } from "../codecs/schemas.ts";
import { answersOf } from "./other-languages.ts";
import { jsonAnswers, sampleSchema } from "./sample.ts";
import { outcome, type Subject, subjectsOf } from "./subjects.ts";

const folder = sharedDirectory(join(root, "verify/conformance/codecs/tmp-"));

const [values] = (await subjectsOf(sampleSchema(), folder)) as [Subject];
const { json } = values;
const schemas = checkedSchemas(0);

async function jsonOf(file: string) {
  const [subject] = await subjectsOf(schemas.find((schema) => schema.file.endsWith(file)) ?? sampleSchema(), folder);
  return (subject as Subject).json;
}

test.each(jsonAnswers.map(([input, answer]) => ({ name: input.slice(0, 70), input, answer })))(
  "$name",
  ({ input, answer }) => {
    const found = outcome(() => json.toJson(json.fromJson(input)));
    expect(found instanceof WireError ? `${found.code} ${found.path}` : found).toBe(answer);
  },
);

// Only Python uses its standard library's parser, so it differs most easily. `languages.slow.test.ts` is too slow for the gate.
test("Python names the same fault of a text as the other languages", async () => {
  const refused = jsonAnswers.filter(([, answer]) => answer.startsWith("ERR_WIRE_INVALID_VALUE json"));
  const tasks = refused.map(([text]) => ({ subject: values, kind: "json" as const, bytes: Buffer.from(text) }));
  expect(await answersOf("python", join(folder, "python"), tasks)).toEqual(refused.map(([, answer]) => [answer]));
});

test.each([
  ['{"type":"Order","value":[{"amuont":1}]}', "Order.value[0].amuont is no field, expected amount"],
  ['{"type":"Order","value":[{"amount":300}]}', "Order.value[0].amount is 300, the largest is 10"],
  [
    '{"type":"Wide","value":9007199254740993}',
    'Wide.value is 9007199254740993, expected an integer in a string, such as "12"',
  ],
  ['{"type":"Paint"}', "Paint.value is missing, expected Red"],
  ["{type:1}", 'json has "t" at position 1, expected a key in double quotes'],
])("the error of %s says what to do", (text, message) => {
  expect(() => json.fromJson(text)).toThrow(message);
});

test("values are those of decoders, and __proto__ is an ordinary key", () => {
  expect(json.fromJson('{"type":"Wide","value":"18446744073709551615"}')).toEqual({
    type: "Wide",
    value: 2n ** 64n - 1n,
  });
  expect(json.fromJson('{"type":"Data","value":"00ff"}')).toEqual({ type: "Data", value: Uint8Array.of(0, 255) });
  const { value } = json.fromJson('{"type":"Names","value":{"__proto__":1}}') as { value: object };
  expect([Object.entries(value), Object.getPrototypeOf(value)]).toEqual([[["__proto__", 1]], null]);
});

test("with the option type, the JSON can leave it out and cannot have another", () => {
  expect(json.fromJsonValue(parseJson('{"value":1}'), { type: "Integer" })).toEqual({ type: "Integer", value: 1 });
  expect(() => json.fromJson('{"type":"Wide","value":1}', { type: "Integer" })).toThrow(
    'json.type is "Wide", expected "Integer"',
  );
});

test("a program can lower the limits, and bytes must be UTF-8", () => {
  const text = '{"type":"Lines","value":["a","b"]}';
  expect(json.fromJson(Buffer.from(text), { sizeMax: text.length, valuesMax: 4 })).toEqual(JSON.parse(text));
  expect(() => json.fromJson(text, { sizeMax: text.length - 1 })).toThrow("the limit is 33");
  expect(() => json.fromJson(text, { valuesMax: 3 })).toThrow("json has more than 3 values");
  expect(() => json.fromJson(Buffer.from('{"type":"Text","value":"é"}', "latin1"))).toThrow("json is not valid UTF-8");
});

test("numbers around the end of the short whole ones are read as JSON.parse reads them, or refused", () => {
  const right = "[0,7,10,-0,-7,1e2,1E2,1.5,0.5,0e0,999999999999999,1000000000000000,9007199254740991]";
  expect(parseJson(right)).toEqual(JSON.parse(right));
  expect(parseJson("9007199254740993")).toEqual({ text: "9007199254740993" });
  for (const wrong of ["00", "01", "1.", "1e", "1x", "+1", "-"]) expect(() => parseJson(wrong)).toThrow("expected");
});

test("the writer refuses values of other types, and one that contains itself", () => {
  expect(() => json.toJson({ type: "Wide", value: 1 })).toThrow("Wide.value is 1, expected a bigint");
  expect(() => json.toJson({ type: "Order", value: new Array(1) })).toThrow("Order.value[0] is missing");
  const tree = { children: [] as unknown[] };
  tree.children.push(tree);
  expect(() => json.toJson({ type: "Grow", value: tree })).toThrow("json is nested more than 512 deep");
  expect(() => json.fromJsonValue({ type: "Grow", value: tree })).toThrow("json is nested more than 512 deep");
});

test("fields with a default can be left out", async () => {
  const defaults = await jsonOf("/defaults.yaml");
  expect(defaults.toJson(defaults.fromJson('{"type":"Zoom"}'))).toBe(
    '{"type":"Zoom","single":0.1,"singles":[0.1],"place":{"x":0.1},"none":"NaN","nones":["NaN"],"minus":-0.0,"zero":0,"all":"-Infinity","bytes":""}',
  );
  expect(defaults.fromJson('{"type":"Zoom","single":null,"place":null}')).toEqual(defaults.fromJson('{"type":"Zoom"}'));
});

test("a value that a function would write as another one is refused", async () => {
  const coap = await jsonOf("/coap.yaml");
  const text = (option: string) =>
    `{"type":"Message","messageType":"Reset","code":"0.01","messageId":1,"token":"","options":[${option}]}`;
  expect(coap.fromJson(text('{"number":1,"value":{"$bytes":"61"}}'))).toMatchObject({
    options: [{ value: Uint8Array.of(97) }],
  });
  for (const option of [
    '{"number":1,"value":"61"}',
    '{"number":"1","value":{"$bytes":""}}',
    '{"number":1,"value":{"$bytes":""},"x":1}',
  ])
    expect(() => coap.fromJson(text(option)), option).toThrow(/^Message\.options/);
});

test("the pattern of a 64-bit number accepts exactly its range", async () => {
  const number = fc.oneof(fc.bigInt(-1200n, 1200n), fc.bigInt(-(2n ** 63n), 2n ** 64n));
  await fc.assert(
    fc.property(number, number, number, async (one, other, any) => {
      const [min, max] = one < other ? [one, other] : [other, one];
      const pattern = new RegExp(integerPattern({ min, max }));
      for (const value of [any, min - 1n, min, (min + max) / 2n, max / 10n, max, max + 1n, 0n])
        expect(pattern.test(String(value)), `${value} ${pattern}`).toBe(min <= value && value <= max);
    }),
    { numRuns: 500 },
  );
});
