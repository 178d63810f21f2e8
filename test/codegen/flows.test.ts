import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { modelJson } from "../../codegen/emit/model/emit-model.ts";
import { headerRanges } from "../../codegen/model/header-ranges.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { modelOf } from "../../codegen/model/read-model.ts";
import { formatSchema } from "../../codegen/schema/format/format-schema.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { loadStoredSchema, storedSchemaText } from "../../codegen/schema/stored-schema.ts";
import { unorderedFlows } from "../../codegen/schema/unordered-flows.ts";
import { documentOf } from "../support/document-of.ts";

const text = readFileSync(new URL("emit/conversations.yaml", import.meta.url), "utf8");
const model = lowerSchema(documentOf(text));
const stop = { ask: "Stop", answer: "Stopped" };

test("a flow has its own cancel or that of calls, and the failure of calls", () => {
  expect(model.flows["get"]).toMatchObject({ cancel: stop, failure: "Failed" });
  expect(model.flows["watch"]).toMatchObject({ cancel: { ask: "Unwatch", answer: "Unwatched" }, failure: "Failed" });
  expect(model.calls).toEqual({ versions: { ask: "Hello", answer: "Versions" } });
  expect(modelOf({ ...modelJson(model) }).flows).toEqual(model.flows);
});

test("calls leaves out the flows of other families", () => {
  const other = text
    .replace("calls:", "  peer:\n    Vote: { tag: 1 }\n    Voted: { tag: 2 }\ncalls:")
    .concat("  vote: { ask: Vote, answer: [Voted], inOrder: true }\n");
  expect(lowerSchema(documentOf(other)).flows["vote"]).toEqual({ ask: "Vote", answer: ["Voted"], inOrder: true });
});

test.each([
  ["flags.hasMore", { path: ["flags", "hasMore"], is: [true], isNot: false }],
  ["flags.hasMore=false", { is: [false], isNot: false }],
  ["flags.hasMore!=true", { is: [false], isNot: false }],
  ["id", { path: ["id"], is: [0], isNot: true }],
  ["id>=7", { is: [], ranges: [{ min: 7, max: 2 ** 32 - 1 }], isNot: false }],
  ["id!=1,2", { is: [1, 2], ranges: [], isNot: true }],
])("the condition %s has the values that programs see", (when, mark) => {
  const { flows } = lowerSchema(documentOf(text.replace("flags.hasMore=false", JSON.stringify(when))));
  expect(flows["get"]).toMatchObject({ last: [], lastWhen: { text: when, ...mark } });
});

test("a condition on an enum has names, and one on requests is the end", () => {
  expect(model.flows["run"]?.lastWhen).toMatchObject({ path: ["state"], is: ["Running"], isNot: true });
  expect(model.flows["put"]).toMatchObject({ more: ["Chunk"], end: [], endWhen: { path: ["done"], is: [true] } });
});

test.each([
  ["length: length<u32>, version: version<u8>, id: u32, kind: tag<u8>", 10, [4, 5], [5, 9]],
  ["kind: tag<u16>, id: uuid, length: length<u24>, version: version<u8>", 22, [21, 22], [2, 18]],
])("the header { %s } has its version and its id at known bytes", (header, size, version, id) => {
  const ranges = headerRanges(lowerSchema(documentOf(text.replace(/header: .*/, `header: { ${header} }`))));
  expect(ranges).toEqual({ size, version: { start: version[0], end: version[1] }, id: { start: id[0], end: id[1] } });
});

test("an import renames the messages of flows and of calls", () => {
  const names = "request, response, request.Chunk as Part, request.Stop as Cancel, response.Failed as Broken";
  const root = `${text.slice(0, text.indexOf("types:"))}imports: { ./files.yaml: [${names}] }`;
  const loaded = loadSchema(root, "root.yaml", { path: "root.yaml", read: () => text });
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  const { flows, calls } = lowerSchema(loaded.document);
  expect(flows["put"]).toMatchObject({ more: ["Part"], cancel: { ask: "Cancel" }, failure: "Broken" });
  expect(calls).toEqual(model.calls);
});

test("the formatter sorts the keys of flows and of calls", () => {
  const calls = "calls: { failure: F, cancel: { answer: B, ask: A } }";
  const flows = "flows: { f: { cancel: { answer: B, ask: A }, answer: [R], end: [M], more: [M], ask: Q } }";
  expect(formatSchema(`${calls}\n${flows}\n`, "a.yaml")).toEqual({
    ok: true,
    text: `calls: { cancel: { ask: A, answer: B }, failure: F }
flows: { f: { ask: Q, more: [M], end: [M], answer: [R], cancel: { ask: A, answer: B } } }
`,
  });
});

test.each([
  ["client", "server", "", ["F012"]],
  ["command", "response", "", ["F012"]],
  ["client", "server", ", inOrder: true", []],
  ["command", "result", "", []],
  ["query", "queryResult", "", []],
])("check of a flow from %s to %s without match%s gives %j", (asking, answering, order, rules) => {
  const schema = `protocol: p\nframe: { tag: u8 }\nmessages: { ${asking}: { A: { tag: 1 } }, ${answering}: { B: { tag: 1 } } }
flows: { a: { ask: A, answer: [B]${order} } }`;
  const loaded = loadSchema(schema, "p.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  expect(unorderedFlows({ ...loaded, text: schema, file: "p.yaml" }).map(({ rule }) => rule)).toEqual(rules);
  expect(loadStoredSchema(storedSchemaText(loaded.document)).ok).toBe(true);
});

test("the schema of the reference is valid", () => {
  const page = readFileSync(new URL("../../docs/reference/calls.md", import.meta.url), "utf8");
  const [, schema = ""] = /```yaml\n([\s\S]*?)```/.exec(page) ?? [];
  expect(Object.keys(lowerSchema(documentOf(schema)).flows)).toEqual(["put", "get", "watch"]);
});
