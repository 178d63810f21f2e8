import { generatorTests } from "./generator-tests.ts";
import { packageTests } from "./package-tests.ts";
import { projectTests } from "./project-tests.ts";
import { commit8c7fee1, describeWithReleasedCode } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(commit8c7fee1, "the code of 8c7fee1", (packages) => {
  packageTests(commit8c7fee1, packages);
  projectTests(commit8c7fee1, packages);
  surfaceTests(commit8c7fee1, () => packages().sources);
  generatorTests(commit8c7fee1, () => packages().sources);
});
