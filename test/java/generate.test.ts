import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { callRuntimeClasses } from "../../codegen/emit/java/calls/call-names.ts";
import { asciiSource, docText } from "../../codegen/emit/java/java-text.ts";
import { packageName, runtimeClasses, typeName } from "../../codegen/emit/java/names.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";
import { javaOf, many, schemaOf } from "./schemas.ts";

const byte = { type: "u8", example: 1 };

test("removes the file of a removed type, and leaves other packages and hand-written files alone", async () => {
  const out = newDirectory();
  const schema = join(out, "größe.yaml");
  const generate = (...args: readonly string[]) =>
    runHawser(["generate", schema, "--out", out, "--emit", "model,java", ...args]);
  writeFileSync(schema, schemaOf({ Kept: { byte }, Gone: { byte } }));
  await generate();
  await generate("--java-package", "com.example.usage");
  const folder = join(out, "com/example/usage");
  writeFileSync(join(folder, "Mine.java"), "class Mine {}");
  writeFileSync(schema, schemaOf({ Kept: { byte } }));

  const { stdout } = await generate("--java-package", "com.example.usage");

  expect(stdout.match(/^removed .*/gm)).toEqual([`removed ${join(folder, "Gone.java")}`]);
  expect(readdirSync(folder)).toEqual(expect.arrayContaining(["Kept.java", "Mine.java"]));
  expect(readdirSync(folder)).not.toContain("Gone.java");
  expect(readdirSync(join(out, "usage"))).toContain("Gone.java");
});

test("a record of the short form takes its fields as they are written, and not as the wire sorts them", async () => {
  const out = newDirectory();
  const call = "{ args: { source: string, destination: string }, returns: { remaining: int, fee: int } }";
  writeFileSync(join(out, "bank.yaml"), `service: bank\ncommands:\n  Transfer: ${call}\n`);
  const { stderr } = await runHawser(["generate", join(out, "bank.yaml"), "--out", out, "--emit", "java"]);
  expect(stderr).toBe("");
  const source = readdirSync(join(out, "bank"))
    .map((name) => readFileSync(join(out, "bank", name), "utf8"))
    .join();
  expect(source.match(/record Transfer\w*\(.*?\)|new Transfer\(.*?\)/g)).toMatchInlineSnapshot(`
    [
      "record Transfer(String source, String destination)",
      "record TransferResult(long remaining, long fee)",
      "new Transfer(source, destination)",
    ]
  `);
});

test.each(["", "../up", "a..b", "com.example.int", "java.mine", "a-b"])("refuses the package %j", async (name) => {
  const { stderr } = await runHawser(["generate", "a.yaml", "--out", "out", "--emit", "java", "--java-package", name]);
  expect(stderr).toContain("--java-package is a name without reserved words");
});

test("refuses a package without the output", async () => {
  const { stderr } = await runHawser(["generate", "a.yaml", "--out", "out", "--java-package", "a"]);
  expect(stderr).toContain("--java-package needs --emit java");
});

test("reserved names get a suffix", () => {
  expect(["native", "java", "aux", "mqtt"].map(packageName)).toEqual(["nativewire", "javawire", "auxwire", "mqtt"]);
  expect(["List", "SCALES", "Con", "Error"].map(typeName)).toEqual(["List_", "SCALES_", "Con_", "Error"]);
  const filesIn = (folder: string) => readdirSync(join(root, "codegen/emit/java", folder));
  const filesOf = (classes: readonly string[]) => classes.map((name) => `${name}.java`).sort();
  expect(filesIn("runtime")).toEqual([...filesOf(runtimeClasses), "calls"]);
  expect(filesIn("runtime/calls")).toEqual(filesOf(callRuntimeClasses));
});

test("a doc can neither end its comment nor depend on an encoding", () => {
  expect(asciiSource(docText("*/ \\u002a <é> @x `a<b`"))).toBe("*&#47; &#92;u002a &lt;\\u00e9&gt; &#64;x {@code a<b}");
});

test.each([
  [{ PACKETMessage: { byte } }, /packetmessage.java would be both/],
  [{ Wide: many(128, "field", () => ({ type: "u32", example: 1 })) }, "Wide has 128 fields, but a record of Java"],
])("names what Java cannot have (%#)", (messages, problem) => {
  expect(() => javaOf(schemaOf(messages))).toThrow(problem);
});
