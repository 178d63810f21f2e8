import { test } from "vitest";
import { newDirectory } from "../../support/directories.ts";
import { isJavaMissing } from "../../support/java.ts";
import { buildCases, writeAdapter } from "./packages.ts";

// test/java/lint.gate.test.ts runs Checkstyle on the same hand-written files.
test.skipIf(isJavaMissing())(
  "the calls, their adapter and their test programs compile without a warning (needs javac and mvn)",
  async () => {
    const folder = newDirectory();
    writeAdapter(folder, "test/calls/mixed.yaml", "mixed");
    await buildCases(folder);
  },
);
