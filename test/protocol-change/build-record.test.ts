import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { applyChanges } from "../../scripts/apply-changes.ts";
import { BuildRecord, digestsOf } from "../../scripts/build-record.ts";

let folder: string;
const at = (path: string) => join(folder, path);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "hawser-record-"));
  mkdirSync(at("sources"));
  writeFileSync(at("sources/a"), "source");
  writeFileSync(at("output"), "output");
  return () => rmSync(folder, { recursive: true });
});

test.each([
  ["a source is saved unchanged", true, () => writeFileSync(at("sources/a"), "source")],
  ["a source is edited", false, () => writeFileSync(at("sources/a"), "edited")],
  ["a source is added", false, () => writeFileSync(at("sources/b"), "")],
  ["a source is renamed", false, () => renameSync(at("sources/a"), at("sources/b"))],
  ["an output is edited", false, () => writeFileSync(at("output"), "edited")],
  ["an output is deleted", false, () => rmSync(at("output"))],
  ["the record is damaged", false, () => writeFileSync(at("record"), "{")],
])("after %s, a step is current: %s", async (_, isCurrent, change) => {
  const record = new BuildRecord(at("record"));
  record.add("step", digestsOf([at("sources")]), [at("output")]);
  await record.save();
  change();
  expect(new BuildRecord(at("record")).isCurrent("step", digestsOf([at("sources")]))).toBe(isCurrent);
});

test("if one file cannot be written, none is replaced or removed", async () => {
  const applied = applyChanges([
    { kind: "leftover", path: at("sources/a"), text: undefined },
    { kind: "stale", path: at("output"), text: "new" },
    { kind: "missing", path: at("output/below-a-file"), text: "new" },
  ]);
  await expect(applied).rejects.toMatchObject({ name: "OutputError" });
  expect(readFileSync(at("output"), "utf8")).toBe("output");
  expect(readdirSync(folder, { recursive: true }).sort()).toEqual(["output", "sources", "sources/a"]);
});
