import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { jsonShapes } from "../../codegen/json/json-shapes.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { VersionModel } from "../../codegen/model/model.ts";
import { frameSizeMax, substitutesIn } from "../../codegen/plan/encoder-rules.ts";
import { jsonCodec } from "../../runtime/wire/index.ts";
import { withFormerRules } from "../../runtime/wire/stored-rules.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { root } from "../support/run-program.ts";
import { completed } from "../support/short-schema.ts";

// The other languages are compared with TypeScript on the same schema, in verify/conformance/codecs.
const text = readFileSync(join(root, "verify/conformance/codecs/added-parts.yaml"), "utf8");
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));
const { encode, decode } = (await buildCodec(documentOf(text), folder)).get("client") as BuiltCodec;

const report = {
  type: "Report",
  state: "Open",
  front: "Red",
  back: "Red",
  history: [],
  limits: { state: "Open" },
  detail: 1,
};
const readIn = (version: number, fields: object) => decode(encode({ ...report, ...fields }, version));

describe("olderAs", () => {
  test.each([
    [1, "Paid"],
    [2, "Refunded"],
    [3, "Disputed"],
  ])("version %i gets %s for the start of a chain", (version, state) => {
    expect(readIn(version, { history: ["Disputed"], last: "Disputed" })).toMatchObject({
      history: [state],
      last: state,
    });
  });

  test("an open enum gets it for the name and for the number", () => {
    expect(readIn(1, { front: "Pink", back: { unknown: 0 } })).toMatchObject({ front: "Red", back: "Red" });
    expect(readIn(1, { front: { unknown: 9 } })).toMatchObject({ front: { unknown: 9 } });
  });

  test("the substitute selects cases and meets conditions", () => {
    const fields = { detail: "x".repeat(200), reason: 4 };
    const read = readIn(1, { state: "Refunded", limits: { state: "Disputed" }, ...fields });
    expect(read).toMatchObject({ state: "Paid", limits: { state: "Paid" }, ...fields });
    expect(() => readIn(1, { state: "Refunded" })).toThrow("Report.detail");
  });

  test("an old entry of a log refuses the value, as it did when it was answered", () => {
    expect(() => withFormerRules(() => readIn(1, { limits: { state: "Disputed" } }))).toThrow(
      'is "Disputed", version 1 has no place for it',
    );
  });

  test("a value without one is refused", () => {
    expect(() => readIn(2, { state: "Lost" })).toThrow('Report.state is "Lost", version 2 has no place for it');
  });
});

test.each([1, 2, 3])("version %i reads the defaults of fields that were left out", (version) => {
  const ask = { type: "Ask", id: 7, limits: { state: "Open" } };
  const read = decode(encode(ask, version));
  expect(read).toEqual(decode(Uint8Array.of(1, 1, 7, 0)));
  expect(read).toMatchObject({ limits: { most: 9 }, mode: "Paid", urgent: true, sizes: [1, 2], extra: 5, count: 4 });
});

test("a field that was left out gets its default wherever other fields decide that it is there", () => {
  const hexOf = (fields: object, version: number) =>
    Buffer.from(encode({ type: "Retry", ...fields }, version)).toString("hex");
  expect([hexOf({ place: 7 }, 2), hexOf({ again: false }, 3)]).toEqual(["0204040107050103", "03040000"]);
});

test("null, zero and false are no defaults", () => {
  const fields = { count: null, note: null, urgent: false, label: "", sizes: [], high: 0 };
  expect(decode(encode({ type: "Ask", id: 1, limits: { state: "Open" }, ...fields }, 3))).toMatchObject(fields);
});

test("a frame above maxSize is refused, except in an old entry of a log", () => {
  const blob = (size: number) => encode({ type: "Blob", data: new Uint8Array(size - 4) }, 1);
  expect(blob(300)).toHaveLength(300);
  const error = { code: "ERR_WIRE_TOO_LARGE", offset: 0, message: "frame has 301 bytes, maxSize is 300" };
  expect(() => blob(301)).toThrow(expect.objectContaining(error));
  expect(withFormerRules(() => blob(301))).toHaveLength(301);
});

test("the encoders of a service neither substitute nor limit", () => {
  const calls = `${text.replace("  client:", "  command:")}  result:\n    Done: { tag: 1, doc: It is done. }\nflows:\n`;
  const flows = ["Ask", "Report", "Retry", "Blob"].map(
    (ask) => `  ${ask.toLowerCase()}: { ask: ${ask}, answer: [Done] }\n`,
  );
  const model = lowerSchema(documentOf(calls + flows.join("")));
  expect([frameSizeMax(model), substitutesIn(model, model.versions[0] as VersionModel, "State")]).toEqual([
    undefined,
    [],
  ]);
});

test("JSON leaves an absent field absent, although it has a default", () => {
  const fields =
    "{ size: { type: u8, since: 2, default: 3 }, on: { type: bool?, since: 2, default: true, before: { 3: { type: bool } } } }";
  const schema = `versions: [byte, byte, byte]\nframe: { version: u8, tag: u8 }\nmessages:\n  Ask: { tag: 1, fields: ${fields} }`;
  const shapes = jsonShapes(lowerSchema(documentOf(JSON.stringify(completed(schema)))));
  const { toJson } = jsonCodec<object>(shapes, "MMessage", () => [], [3, 2, 1], { fillsDefaults: true });
  expect(toJson({ type: "Ask" })).toBe('{"type":"Ask","size":3}');
});

test("JSON has the defaults of fields that were left out, except one whose type an earlier field selects", () => {
  const fields =
    "{ kind: u8, size: { type: u8, since: 2, default: 3 }, body: { by: kind, cases: { 0: bytes<u8> }, since: 2, default: ab, example: ab } }";
  const schema = `versions: [byte, byte]\nframe: { version: u8, tag: u8 }\nmessages:\n  Ask: { tag: 1, fields: ${fields} }`;
  const shapes = jsonShapes(lowerSchema(documentOf(JSON.stringify(completed(schema)))));
  const { toJson } = jsonCodec<object>(shapes, "MMessage", () => [], [2, 1], { fillsDefaults: true });
  for (const body of [undefined, Uint8Array.of(97, 98)])
    expect(toJson({ type: "Ask", kind: 9, body })).toBe('{"type":"Ask","kind":9,"size":3}');
});
