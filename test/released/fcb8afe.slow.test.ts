import { format1Tests, packageTests } from "./package-tests.ts";
import { describeWithReleasedCode, fcb8afe } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(fcb8afe, "the code of fcb8afe", (packages) => {
  packageTests(fcb8afe, packages);
  format1Tests(/frame\.version is 2, expected 1[\s\S]*ERR_WIRE_UNSUPPORTED_VERSION/, packages);
  surfaceTests(fcb8afe, () => packages().sources);
});
