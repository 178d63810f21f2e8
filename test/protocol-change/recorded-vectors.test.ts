import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { writeOutput } from "../../codegen/output.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { BuildRecord } from "../../scripts/build-record.ts";
import { RecordedVectors } from "../../scripts/recorded-vectors.ts";

const frozen = `protocol: small
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
`;
const withDraft = frozen.replace("frame:", '  2: { status: draft, packing: byte, doc: "Next." }\nframe:');

let folder: string;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "hawser-vectors-"));
  await computedBy(frozen);
  return () => rmSync(folder, { recursive: true });
});

test("after a version is added, only its vectors are computed", async () => {
  const first = readFileSync(join(folder, "vectors/small-v1.json"), "utf8");
  expect(await computedBy(withDraft)).toEqual(["vectors/small-v2.json"]);
  expect(readFileSync(join(folder, "vectors/small-v1.json"), "utf8")).toBe(first);
  expect(await computedBy(withDraft)).toEqual([]);
});

test("vectors are computed again after their version has changed", async () => {
  expect(await computedBy(frozen.replace("tag: 1", "tag: 2"))).toEqual(["vectors/small-v1.json"]);
});

test("vectors are computed again by another generator", async () => {
  expect(await computedBy(frozen, "another")).toEqual(["vectors/small-v1.json"]);
});

test("vectors are computed again after one of their files was edited", async () => {
  writeFileSync(join(folder, "vectors/small-v1-refused.json"), "\n", { flag: "a" });
  expect(await computedBy(frozen)).toEqual(["vectors/small-v1.json"]);
});

/** Writes the vectors of a schema as `npm run codegen` does. Returns the first file of each version that was not reused. */
async function computedBy(schema: string, generator = "one"): Promise<readonly string[]> {
  const loaded = loadSchema(schema, "small.yaml");
  if (!loaded.ok) throw new Error("the schema has errors");
  const record = new BuildRecord(join(folder, "record"));
  const vectors = new RecordedVectors(record, { generator });
  const computed: string[] = [];
  const files = generate(loaded.document, {
    emit: ["vectors"],
    wireImport: "",
    importExtension: "",
    sourceName: "small.yaml",
    earlierVectors(names, inputs) {
      const earlier = vectors.inFolder(folder)(names, inputs);
      if (earlier === undefined) computed.push(names[0]!);
      return earlier;
    },
  });
  await writeOutput(folder, files);
  vectors.addComputed();
  await record.save();
  return computed;
}
