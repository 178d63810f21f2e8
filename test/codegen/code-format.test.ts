import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pack, readBit, requirePackedEnd, setBit, WireError } from "hawser/wire";
import { expect, onTestFinished, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

const SERVICE = "service: notes\ncommands: { Note: { args: { text: string } } }\n";
const PROTOCOL = `protocol: echo
doc: Any.
frame: { tag: u8 }
messages: { up: { Ping: { tag: 1, doc: Any. } }, down: { Pong: { tag: 1, doc: Any. } } }
flows: { ping: { ask: Ping, answer: [Pong], inOrder: true } }
`;

/** Loads a generated module, as if a release with that code format had written all of them. */
function load(name: string, schema: string, format?: number): Promise<unknown> {
  const loaded = loadSchema(schema, "schema.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  const options = { wireImport: "hawser/wire", importExtension: ".ts", sourceName: "schema.yaml" } as const;
  const files = generate(loaded.document, {
    ...options,
    emit: name === "calls.ts" ? ["typescript", "calls"] : ["typescript"],
  });
  const folder = mkdtempSync(join(import.meta.dirname, "../tmp-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const file of files)
    writeFileSync(
      join(folder, file.name),
      file.text.replace(/(?<=requireCodeFormat\()\d+/, (own) => `${format ?? own}`),
    );
  return import(join(folder, name));
}

test.each([
  ["codec.ts", PROTOCOL],
  ["json.ts", PROTOCOL],
  ["stream.ts", PROTOCOL],
  ["calls.ts", PROTOCOL],
  ["client.ts", SERVICE],
  ["service.ts", SERVICE],
  ["server.ts", SERVICE],
  ["http.ts", SERVICE],
])("%s loads only in this release's code format", async (name, schema) => {
  await load(name, schema);
  for (const format of [0, 1_000]) await expect(load(name, schema, format)).rejects.toThrow("run hawser generate");
});

test("the functions that only codecs of 0.2.0 and before call say to generate again, and do not blame the frame", () => {
  for (const removed of [readBit, requirePackedEnd, setBit, pack]) {
    expect(removed).toThrow("run hawser generate");
    expect(removed).not.toThrow(WireError);
  }
});
