import { expect, test } from "vitest";
import { generatorTests } from "./generator-tests.ts";
import { compileProgram } from "./old-programs.ts";
import { packageTests } from "./package-tests.ts";
import { projectTests } from "./project-tests.ts";
import { commit8c7fee1, describeWithReleasedCode } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(commit8c7fee1, "the code of 8c7fee1", (packages) => {
  // This test comes first, because the comparison of exports edits the released declarations.
  test.each(["released", "today"] as const)(
    "generic functions and contexts by hand compile with the %s package",
    (name) => {
      expect(compileProgram(packages(), name, "programs/stock/own-types.ts")).toBe("");
    },
  );
  packageTests(commit8c7fee1, packages);
  projectTests(commit8c7fee1, packages);
  surfaceTests(commit8c7fee1, () => packages().sources);
  generatorTests(commit8c7fee1, () => packages().sources);
});
