import { archiveTests } from "./archive-tests.ts";
import { generatorTests } from "./generator-tests.ts";
import { jobFormatTests } from "./job-format-tests.ts";
import { packageTests } from "./package-tests.ts";
import { projectTests } from "./project-tests.ts";
import { commit04a4acd8, describeWithReleasedCode } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(commit04a4acd8, "the code of 0.3.0", (packages) => {
  packageTests(commit04a4acd8, packages);
  projectTests(commit04a4acd8, packages);
  surfaceTests(commit04a4acd8, () => packages().sources);
  archiveTests(() => packages().sources);
  jobFormatTests(() => packages().sources, 3);
  generatorTests(commit04a4acd8, () => packages().sources);
});
