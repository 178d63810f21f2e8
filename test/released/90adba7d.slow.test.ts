import { archiveTests } from "./archive-tests.ts";
import { callTests } from "./call-tests.ts";
import { generatorTests, javaTests } from "./generator-tests.ts";
import { jobFormatTests } from "./job-format-tests.ts";
import { mixedClusterTests } from "./mixed-cluster-tests.ts";
import { packageTests } from "./package-tests.ts";
import { projectTests } from "./project-tests.ts";
import { commit90adba7d, describeWithReleasedCode } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(commit90adba7d, "the code of 0.4.0", (packages) => {
  const sources = () => packages().sources;
  packageTests(commit90adba7d, packages);
  projectTests(commit90adba7d, packages);
  surfaceTests(commit90adba7d, sources);
  archiveTests(sources, "with origins");
  jobFormatTests(sources, 4);
  generatorTests(commit90adba7d, sources);
  javaTests(commit90adba7d, sources);
  callTests(sources);
  mixedClusterTests(sources, "memory");
});
