import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, test } from "vitest";
import { callRuntimeNames } from "../../../codegen/emit/go/calls/runtime-files.ts";
import { callableFlows } from "../../../codegen/plan/callable-flows.ts";
import { lacks } from "../../../verify/conformance/codecs/language.ts";
import { checkedSchema, root } from "../../../verify/conformance/codecs/schemas.ts";
import { newDirectory } from "../../support/directories.ts";
import { GoModule } from "./go-module.ts";

const patterns = [
  "{test,verify,bench}/calls/*.yaml",
  "test/calls/go/*.yaml",
  "test/codegen/emit/conversations.yaml",
  "schema/{messages,protocols/*}.yaml",
  "examples/{device/logger,zeromq/stock}.yaml",
  "templates/protocol/typescript/schema.yaml",
];

describe.skipIf(lacks("go", "version"))("Go's calls", () => {
  test.skipIf(lacks("pkg-config", "libzmq"))("of each schema pass gofmt and go vet", { timeout: 600_000 }, async () => {
    const files = globSync(patterns, { cwd: root }).filter(
      (file) => callableFlows(checkedSchema(file, 0).model).flows.length > 0,
    );
    expect(files).toContain("schema/messages.yaml");
    const module = new GoModule(newDirectory(), true);
    for (const file of files) module.addPackageWithAdapter(file);
    expect(await module.complaints([])).toEqual([]);
  });

  test("pass gofmt and go vet if the schema has every name that the runtime exports", {
    timeout: 600_000,
  }, async () => {
    const names = [...callRuntimeNames()].filter((name) => name.startsWith("Call"));
    const file = join(newDirectory(), "taken.yaml");
    const types = names.map((name) => `  ${name}: { doc: "A type.", struct: { size: u8 } }\n`).join("");
    const schema = readFileSync(join(root, "test/calls/mixed.yaml"), "utf8");
    const fields = names.map((name, index) => `field${index}: ${name}`).join(", ");
    const withUses = schema.replace("Copy: { tag: 7 }", `Copy: { tag: 7, fields: { ${fields} } }`);
    writeFileSync(file, withUses.replace("types:\n", `$&${types}`));
    const module = new GoModule(newDirectory(), false);
    const path = module.addPackage(relative(root, file));
    expect(readFileSync(join(module.folder, path, "wire_call_errors.go"), "utf8")).toContain("type CallError2 struct");
    expect(await module.complaints([])).toEqual([]);
  });

  test("compile for Windows, whose sockets have another type", { timeout: 600_000 }, async () => {
    const module = new GoModule(newDirectory(), false);
    module.addPackage("test/calls/mixed.yaml");
    expect(await module.complaints([], { GOOS: "windows" })).toEqual([]);
  });
});
