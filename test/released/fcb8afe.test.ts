import { packageTests } from "./package-tests.ts";
import { describeWithReleasedCode, fcb8afe } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(fcb8afe, "the code of fcb8afe", (packages) => {
  packageTests(fcb8afe, packages);
  surfaceTests(fcb8afe, () => packages().sources);
});
