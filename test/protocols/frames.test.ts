import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { loadFunctions } from "../../codegen/interpret/load-functions.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { parseFramesFile } from "../../codegen/try/frames-file.ts";
import { tryFrame } from "../../codegen/try/try-frame.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";

/** The schemas of existing protocols, with frames that were written by hand from their specifications. */
const schemas = join(import.meta.dirname, "../../schema/protocols");
const protocols = readdirSync(schemas)
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => file.replace(".yaml", ""));
const folder = sharedDirectory(join(import.meta.dirname, "../tmp-protocols-"));

describe.each(protocols)("%s", async (name) => {
  const file = join(schemas, `${name}.yaml`);
  const document = documentOf(file);
  const model = lowerSchema(document);
  const { frames } = parseFramesFile(readFileSync(join(import.meta.dirname, "frames", `${name}.json`), "utf8"));
  const functions = document.functions === undefined ? {} : await loadFunctions(file, document.functions);
  const trials = frames.map((frame) => tryFrame(frame, model, functions));

  test("frames are read to what they mean, and written as the same bytes", () => {
    const differences = trials.filter(({ difference }) => difference !== undefined);
    expect(differences.map(({ frame, difference }) => [frame.name, difference])).toEqual([]);
  });

  test("the generated codec reads and writes them as the interpreter does", async () => {
    const codecs = await buildCodec(document, folder, schemas);
    for (const { bytes, family = "" } of frames) {
      const codec = codecs.get(family);
      const value = readFrame(bytes, model, family, functions).value;
      expect(codec?.decode(bytes)).toEqual(value);
      expect(Buffer.from(codec?.encode(value, 1) ?? []).toString("hex")).toBe(Buffer.from(bytes).toString("hex"));
      if (codec?.frameLength === undefined) continue;
      expect(codec.frameLength(Buffer.concat([bytes, bytes]))).toBe(bytes.length);
      expect(codec.frameLength(bytes.subarray(0, 1))).toBeUndefined();
    }
  });

  test("every message has a frame", () => {
    const tried = trials.map(({ family, message }) => `${family}.${message}`);
    const all = Object.entries(document.messages).flatMap(([family, messages]) =>
      Object.keys(messages).map((message) => `${family}.${message}`),
    );
    expect(all.filter((message) => !tried.includes(message))).toEqual([]);
  });
});

test("Modbus has the same messages with and without the header of TCP", () => {
  const [plain, withHeader] = ["modbus-pdu", "modbus-tcp"].map((name) => documentOf(join(schemas, `${name}.yaml`)));
  expect(plain?.messages).toEqual(withHeader?.messages);
  expect(plain?.types).toEqual(withHeader?.types);
});

test.each(protocols)("%s says at its top what it covers, and what not", (name) => {
  const [top = ""] = readFileSync(join(schemas, `${name}.yaml`), "utf8").split("\nprotocol:");
  expect(top.replaceAll("\n# ", " ")).toMatch(/Covers: .*Does not cover: /s);
});

function documentOf(file: string): SchemaDocument {
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${file} has errors:\n${JSON.stringify(loaded.diagnostics, undefined, 2)}`);
  return loaded.document;
}
