import { expect, test } from "vitest";
import { familiesWithEnds } from "../../codegen/stream/frame-ends.ts";
import { Examined } from "../../verify/conformance/random-schemas/examined.ts";
import { completed } from "../support/short-schema.ts";

/** `B` refers to its own fields `f` and `s.k`. */
function subjectWith(fields: string) {
  return Examined.of(
    completed(`{ types: { S: { struct: { k: u8, more: bytes<u8> } }, K: { struct: { k: u8 } } }, messages: {
      A: { tag: 1, fields: { ${fields} } },
      B: { tag: 2, fields: { f: bool, a: { type: K, when: f }, s: S, b: { type: u8, when: s.k=1 } } } } }`),
  )!.subjects[0]!;
}

test.each([
  'f: { type: "sized<u8, bytes<u8>>", example: a }',
  'f: "sized<u8, list<rest, K>>"',
  's: "sized<u8, S>"',
  's: { type: "sized<u8, K>", trailingZeros: omit }',
])("a reader skips %s by its length, although another message refers to that name", (field) => {
  const endsOf = (fields: string) =>
    familiesWithEnds(subjectWith(fields).schema.model).map(({ end }) => end.instructions);
  expect(endsOf(field)).toHaveLength(1);
  expect(endsOf(field)).toEqual(endsOf("other: bytes<u8>"));
});
