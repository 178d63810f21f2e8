import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { generateCommand } from "../../cli/generate/generate.ts";
import { plain } from "../../codegen/paint.ts";
import { sharedDirectory } from "../support/directories.ts";

const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

test("code from an installed schema with functions needs no TypeScript file of the package", async () => {
  const [installed, out, schema] = ["node_modules", "generated", "time.yaml"].map((name) => join(folder, name)) as [
    string,
    string,
    string,
  ];
  // Other tests load these schemas meanwhile, and the loader puts a hidden file beside them for a moment.
  const options = { recursive: true, filter: (path: string) => !basename(path).startsWith(".") };
  cpSync(join(import.meta.dirname, "../../schema/protocols"), join(installed, "protocols"), options);
  const output = { print: () => {}, printError: (line: string) => expect.fail(line), paint: plain, paintError: plain };
  const generate = (path: string) => generateCommand.run([path, "--out", out, "--import-extension", ".ts"], output);
  writeFileSync(
    schema,
    `protocol: time
doc: Tells the time.
imports: { protocols/dns.yaml: [Name] }
frame: { tag: u8 }
messages:
  clock: { Now: { tag: 1, doc: The time., fields: { at: Name } } }
`,
  );
  expect(await generate(schema)).toBe(0);
  expect(readFileSync(join(out, "codec.ts"), "utf8")).toContain('"./dns-functions.ts"');
  expect(await generate(join(installed, "protocols/dns.yaml"))).toBe(0);
  rmSync(installed, { recursive: true });
  const { decodeMessageMessage } = await import(join(out, "codec.ts"));
  const query = Buffer.from("00070100000100000000000001610000010001", "hex");
  expect(decodeMessageMessage(query).questions).toMatchObject([{ name: "a" }]);
});
