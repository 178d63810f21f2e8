import { expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { callableFlows } from "../../codegen/plan/callable-flows.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

function flowsOf(flows: string, id = "type: u8, example: 1") {
  const message = (name: string, tag: number, field = "Id") =>
    `${name}: { tag: ${tag}, doc: D., fields: { id: ${field} } }`;
  const text = `protocol: p
doc: D.
versions: { 1: { status: frozen, packing: byte, doc: D. }, 2: { status: draft, packing: byte, doc: D. } }
frame: { version: u8, tag: u8 }
types: { Id: { ${id}, doc: D. } }
messages:
  request: { ${message("A", 1)}, ${message("B", 2)}, ${message("Same", 3)} }
  response: { ${message("X", 1)}, ${message("Late", 2, `{ type: Id, since: 2, default: ${id.split("example: ")[1]} }`)}, ${message("Same", 3)} }
  other: { ${message("Z", 1)} }
flows: { ${flows} }
`;
  const loaded = loadSchema(text, "p.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  return callableFlows(lowerSchema(loaded.document));
}

test.each([
  ["type: u8, example: 1", { type: "number", min: 1, max: 255 }],
  ["type: i16, range: 10..20, example: 10", { type: "number", min: 10, max: 20 }],
  ["type: u8, not: [3, 200], example: 1", { type: "number", min: 4, max: 199 }],
  ["type: u64, example: 1", { type: "bigint", min: 1, max: Number.MAX_SAFE_INTEGER }],
  ["type: string<u8>, example: a", { type: "string", min: 1, max: 99_999_999 }],
  ["type: string<u8>, length: 2.., example: ab", undefined],
  ["type: u8, scale: 0.1, example: 1", undefined],
  ["type: uuid, example: 00000000-0000-4000-8000-000000000001", undefined],
])("the ids of { %s }", (id, ids) => {
  expect(flowsOf("a: { ask: A, answer: [X], match: id }", id).flows[0]?.matching.get(2)).toEqual({ match: "id", ids });
});

test.each([
  ["a: { ask: A, answer: [X, Z], inOrder: true }", "it has answers in response and other"],
  ["a: { ask: A, answer: [X], inOrder: true }, b: { ask: A, answer: [Late], inOrder: true }", "b also asks with A"],
  ["a: { ask: A, answer: [X], inOrder: true }, b: { ask: B, answer: [Z], inOrder: true }", "a is answered in response"],
  ["a: { ask: A, answer: [X], match: id }, b: { ask: B, answer: [X], inOrder: true }", "X also answers a"],
  ["a: { ask: A, answer: [X] }", "nothing says which call an answer belongs to; add match, or inOrder: true"],
  ["a: { ask: A, answer: [Late], match: id }", "some of its messages lack id in version 1"],
])("%s", (flows, reason) => {
  expect(flowsOf(flows).omissions[0]).toContain(`has no method, because ${reason}`);
});

test("a request and its response can have one name", () => {
  const [flow] = flowsOf("same: { ask: Same, answer: [Same], inOrder: true }").flows;
  expect([flow?.requests.name, flow?.answers.name]).toEqual(["request", "response"]);
});
