import { expect, test } from "vitest";
import { newDirectory } from "../../../test/support/directories.ts";
import { lacks, packageFolder } from "../codecs/language.ts";
import { checkedSchema } from "../codecs/schemas.ts";
import { run } from "../run-command.ts";
import { buildInRust } from "./rust-program.ts";

test.skipIf(lacks("clippy-driver", "--version"))("the tests in rust-only.rs pass", async () => {
  const folder = newDirectory();
  const schema = checkedSchema("verify/conformance/json-streams/own-values.yaml", 0);
  const table = `use ${packageFolder(schema)} as own;`;
  const program = await buildInRust(folder, "rust-only.rs", [schema], table, ['--cfg=feature="json"', "--test"]);
  const { output, status } = await run(folder, [program]);
  expect(status, output).toBe(0);
  expect(output).toMatch(/ok\. [1-9]\d* passed/);
});
