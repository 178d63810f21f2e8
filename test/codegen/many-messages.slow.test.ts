import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { manyMessages } from "../../bench/many-messages/many-messages.ts";
import { yamlOf } from "../../bench/many-messages/yaml.ts";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { sequencesOf } from "../../codegen/model/measure.ts";
import type { Family, Model, SequenceType } from "../../codegen/model/model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { sharedDirectory } from "../support/directories.ts";
import { exampleMessages } from "../support/example-messages.ts";

/**
 * Checks that the schema of 200 messages for `npm run bench -- codegen` compiles, and that its examples can be encoded
 * and decoded.
 */
const root = join(import.meta.dirname, "../..");
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

let document: SchemaDocument;
let model: Model;
let codec: Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;

beforeAll(async () => {
  const loaded = loadSchema(yamlOf(manyMessages(), 2), "trade.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  document = loaded.document;
  model = lowerSchema(document);
  const wireImport = "../../../../runtime/wire/index.ts";
  for (const { name, text } of generate(document, {
    emit: ["typescript"],
    wireImport,
    importExtension: ".ts",
    sourceName: "trade.yaml",
  })) {
    writeFileSync(join(folder, name), text);
  }
  codec = await import(join(folder, "codec.ts"));
});

test("it is as large as it says, and the same each time", () => {
  expect(model.all.families.map((family) => messagesOf(family).length)).toEqual([100, 100]);
  expect(model.versions).toHaveLength(2);
  expect(new Set(model.all.types.map(({ kind }) => kind))).toEqual(new Set(["alias", "enum", "struct", "union"]));
  expect(yamlOf(manyMessages(), 2)).toBe(yamlOf(manyMessages(), 2));
});

test("what is generated compiles under this project's own rules", () => {
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ extends: join(root, "tsconfig.json"), exclude: [], include: ["."] }),
  );
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const { stdout, status } = spawnSync(process.execPath, [tsc, "-p", folder], { encoding: "utf8" });
  expect(stdout).toBe("");
  expect(status).toBe(0);
});

test.each([1, 2])("every message of version %i carries its examples", (version) => {
  const carried = new Set<string>();
  for (const family of model.all.families) {
    for (const example of exampleMessages(document, family.name, version)) {
      expect(roundTrip(family, example, version)).toEqual({ version, message: example });
      carried.add(`${family.name}.${example.type}`);
    }
  }
  expect(carried.size).toBe(model.all.families.flatMap(messagesOf).filter(({ since }) => since <= version).length);
});

test("version 1 drops the fields of version 2, and refuses its messages", () => {
  for (const family of model.all.families) {
    const [older, newer] = [1, 2].map((version) => exampleMessages(document, family.name, version));
    for (const { name, since } of messagesOf(family)) {
      const sent = newer?.find(({ type }) => type === name);
      if (since === 1) {
        const received = older?.find(({ type }) => type === name);
        expect(roundTrip(family, sent, 1)).toEqual({ version: 1, message: received });
      } else {
        const refused = expect.objectContaining({ code: "ERR_WIRE_NOT_IN_VERSION" });
        expect(() => roundTrip(family, sent, 1)).toThrow(refused);
      }
    }
  }
});

function messagesOf({ frame }: Family): readonly SequenceType[] {
  return sequencesOf(frame).flatMap(({ type }) => type ?? []);
}

function roundTrip({ typeName }: Family, message: unknown, version: number): unknown {
  const frame = codec[`encode${typeName}`]?.(message, version);
  return codec[`decode${typeName}`]?.(frame);
}
