import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { callRuntimeClasses } from "../../../codegen/emit/java/calls/call-names.ts";
import { callableFlows } from "../../../codegen/plan/callable-flows.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { checkedSchema } from "../../../verify/conformance/codecs/schemas.ts";
import { newDirectory } from "../../support/directories.ts";
import { isJavaMissing, javaCommand, javaSources, outputOf } from "../../support/java.ts";
import { root } from "../../support/run-program.ts";
import { compileCalls, generateCalls, writeAdapter } from "./packages.ts";

describe.skipIf(isJavaMissing())(
  "calls for Java compile without a warning (needs javac and mvn)",
  { timeout: 600_000 },
  () => {
    test("for each schema with flows", async () => {
      const folders = ["test/calls", "verify/calls", "schema/protocols", "examples/device", "examples/postgresql"];
      const files = folders.flatMap((path) => readdirSync(join(root, path)).map((name) => `${path}/${name}`));
      const schemas = ["schema/messages.yaml", ...files.filter((file) => file.endsWith(".yaml"))].filter(
        (file) => callableFlows(checkedSchema(file, 0).model).flows.length > 0,
      );
      expect(schemas).toEqual(
        expect.arrayContaining(["examples/device/logger.yaml", "schema/protocols/modbus-tcp.yaml"]),
      );
      const folder = newDirectory();
      for (const schema of schemas)
        await generateCalls(folder, schema, `of${basename(schema, ".yaml").replaceAll("-", "")}`);
      // This schema has no stream of answers, and the adapter is the same for all.
      writeAdapter(folder, "examples/device/logger.yaml", "oflogger");
      await compileCalls(folder);
    });

    test("with awkward names, and a family has the fields of its header", async () => {
      const folder = newDirectory();
      await generateCalls(folder, "test/calls/java/awkward.yaml", "awkward");
      writeAdapter(folder, "test/calls/java/awkward.yaml", "awkward");
      const main = `void main() {
  awkward.CallMessage message = awkward.CallMessage.decode(new awkward.Note(7).encode(awkward.ProtocolVersion.V1)).message();
  IO.println(message.decoder_());
}`;
      writeFileSync(join(folder, "Header.java"), main);
      expect(await outputOf(javaCommand(await compileCalls(folder), "Header"))).toBe("7\n");
    });

    test("if the schema has a message for each name in their code", async () => {
      const plain = newDirectory();
      await generateCalls(plain, "test/calls/mixed.yaml", "mixed");
      const code = javaSources(plain).map((file) =>
        readFileSync(file, "utf8").replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, ""),
      );
      const schema = parse(readFileSync(join(root, "test/calls/mixed.yaml"), "utf8"));
      const own = [schema.types, ...Object.values(schema.messages), { RequestMessage: 0, ResponseMessage: 0 }].flatMap(
        Object.keys,
      );
      const names = [...new Set(code.join("\n").match(/\b[A-Z][A-Za-z\d]*[a-z][A-Za-z\d]*\b/g))].filter(
        (name) => !own.includes(name) && isAllowed(name),
      );
      expect(names).toEqual(expect.arrayContaining([...callRuntimeClasses, "Thread", "RequestClient", "SizeAnswer"]));
      schema.frame.header.kind = "tag<u16>";
      for (const [index, name] of names.entries()) schema.messages.request[name] = { tag: 100 + index };
      const folder = newDirectory();
      writeFileSync(join(folder, "taken.yaml"), JSON.stringify(schema));
      await generateCalls(folder, join(folder, "taken.yaml"), "taken");
      await compileCalls(folder);
    });
  },
);

function isAllowed(message: string): boolean {
  const schema = `{ protocol: one, doc: Has a message., frame: { tag: u8 }, messages: { any: { ${message}: { tag: 1 } } } }`;
  return loadSchema(schema, "one.yaml").ok;
}
