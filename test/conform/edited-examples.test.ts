import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testCases } from "../../cli/conform/test-cases.ts";
import { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";

const text = `protocol: tele
versions: { 1: { status: draft }, 2: { status: draft } }
frame:
  maxSize: 20
  header: { size: length<u8>, kind: tag<u8>, rev: version<u8> }
types:
  Level: { enum: u8, values: { Low: { tag: 1 }, Max: { tag: 3, since: 2, olderAs: Low }, Odd: { tag: 4, since: 2 } } }
messages:
  up:
    Report:
      tag: 1
      fields:
        heat: { type: i8, scale: 0.1, example: -1.3 }
        level: Level
        retries: { type: u8, since: 2, default: 3, example: 1 }
    Blob: { tag: 2, fields: { text: { type: string<u8>, example: a } } }
    New: { tag: 3, since: 2, fields: { n: { type: u8, example: 9 } } }
    Tally: { tag: 4, fields: { counts: { type: "map<u8, string<u8>, u8>", example: { a: 7 } } } }
    Code: { tag: 5, fields: { code: { type: "string[4]", example: abcd } } }
`;
const schema = join(sharedDirectory(), "tele.yaml");
writeFileSync(schema, text);
const cases = testCases(await FamilyCodecs.load(documentOf(text), schema), false);
const caseOf = (id: string) => cases.find((one) => one.id === id);

test.each([
  ["v2/encode/up.Report.retries/default", { heat: -1.3, level: "Low" }, "050102f30103"],
  ["v1/encode/up.Report.level/Max/other-version", { heat: -1.3, level: "Max" }, "040101f301"],
  ["v1/encode/up.Report.heat/between", { heat: -1.275, level: "Low" }, "040101f301"],
  ["v1/encode/up.Report.heat/tie", { heat: -1.25, level: "Low" }, "040101f301"],
])("%s expects its frame", (id, fields, hex) => {
  expect(JSON.parse(caseOf(id)?.input ?? "")).toEqual({ type: "Report", ...fields });
  expect(caseOf(id)?.differences({ kind: "hex", hex })).toEqual([]);
  expect(caseOf(id)?.differences({ kind: "hex", hex: `${hex.slice(0, -2)}00` })).not.toEqual([]);
});

test.each([
  ["v1/refuse-encode/up.Report.level/Odd/other-version", { type: "Report", heat: -1.3, level: "Odd" }],
  ["v1/refuse-encode/up.Report.retries/other-version", { type: "Report", heat: -1.3, level: "Low", retries: 1 }],
  ["v1/refuse-encode/up.New/other-version", { type: "New", n: 9 }],
  ["v2/refuse-encode/up.Blob.text/max-size", { type: "Blob", text: "a".repeat(17) }],
])("%s expects an error", (id, message) => {
  expect(JSON.parse(caseOf(id)?.input ?? "")).toEqual(message);
  expect(caseOf(id)?.differences({ kind: "hex", hex: "00" })).not.toEqual([]);
});

test.each([
  ["v1/refuse/up.New/other-version", "03030109"],
  ["v1/refuse/up.size/length-short", "030101f301"],
  ["v1/refuse/up.Tally.counts/repeated-key-apart", "0c040103016100016207016107"],
  ["v1/decode/up.Code.code/after-zero", "060501000000ff"],
])("%s has the frame %s", (id, hex) => {
  expect(caseOf(id)?.input).toBe(hex);
});
