import { archiveTests } from "./archive-tests.ts";
import { generatorTests } from "./generator-tests.ts";
import { importTests } from "./import-tests.ts";
import { jobFormatTests } from "./job-format-tests.ts";
import { migrationTests } from "./migration-tests.ts";
import { packageTests } from "./package-tests.ts";
import { projectTests } from "./project-tests.ts";
import { commit4cc4c648, describeWithReleasedCode } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(commit4cc4c648, "the code of 0.2.0", (packages) => {
  packageTests(commit4cc4c648, packages);
  projectTests(commit4cc4c648, packages);
  surfaceTests(commit4cc4c648, () => packages().sources);
  generatorTests(commit4cc4c648, () => packages().sources);
  migrationTests(() => packages().sources);
  importTests(() => packages().sources);
  archiveTests(() => packages().sources);
  jobFormatTests(() => packages().sources, 2);
});
