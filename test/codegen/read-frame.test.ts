import { expect, test } from "vitest";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { Examined } from "../../verify/conformance/random-schemas/examined.ts";
import { completed } from "../support/short-schema.ts";

/** The interpreter and the generated decoder for one message. They take the bytes after its tag. */
function readersOf(fields: string, types = "") {
  const text = completed(`{ types: { ${types} }, messages: { M: { tag: 1, fields: { ${fields} } } } }`);
  const { schema, family, codec } = Examined.of(text)!.subjects[0]!;
  const frame = (hex: string) => Buffer.from(`01${hex}`, "hex");
  return {
    interpret: (hex: string) => readFrame(frame(hex), schema.model, family.name),
    decode: (hex: string) => codec.decode(frame(hex)),
  };
}

test("in a struct that may start inside a byte, an invalid value comes before missing bytes, as in the decoder", () => {
  const { interpret, decode } = readersOf(
    'count: u3, items: "list<count, i5>", rest: S, end: align<1>',
    'S: { struct: { zero: { type: i8, value: 0 }, word: u16, size: u8, more: "list<size, u8>" } }',
  );
  expect(() => decode("0c00")).toThrow("M.rest.zero is 96, expected 0");
  expect(interpret("0c00").problem?.message).toContain("M.rest.zero is 96, expected 0");
});

test.each([
  ["800001", false],
  ["80008001", false],
  ["00008100", true],
])("the interpreter knows whether %s has an overlong number", (hex, hasOverlongNumber) => {
  expect(readersOf("word: u16, amount: { type: v32, example: 1 }").interpret(hex)).toMatchObject({
    problem: undefined,
    hasOverlongNumber,
  });
});
