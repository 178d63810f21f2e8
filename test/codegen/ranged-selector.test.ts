import { join } from "node:path";
import { expect, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { buildCodec } from "../support/build-codec.ts";
import { newDirectory } from "../support/directories.ts";
import { completed } from "../support/short-schema.ts";

test("a selector that cannot be compared with a range of cases gets a WireError", async () => {
  const schema = completed(`
types: { Label: { type: string<u8> }, Raw: { type: bytes<u8> } }
messages: { Select: { tag: 1, fields: { form: u8, subject: { by: form, cases: { 1..9: Label, 10..200: Raw } } } } }
`);
  const loaded = loadSchema(JSON.stringify(schema), "schema.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const folder = newDirectory(join(import.meta.dirname, "../tmp-"));
  const codec = (await buildCodec(loaded.document, folder)).get("m");
  const encode = (form: unknown) => codec?.encode({ type: "Select", form, subject: "a" }, 1);
  expect(encode(2)).toEqual(Uint8Array.of(1, 2, 1, 97));
  for (const form of [Symbol(), Object.create(null)])
    expect(() => encode(form)).toThrow(expect.objectContaining({ name: "WireError" }));
});
