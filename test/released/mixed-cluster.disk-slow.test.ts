import { mixedClusterTests } from "./mixed-cluster-tests.ts";
import { describeWithReleasedSources, release050 } from "./released-code.ts";

describeWithReleasedSources(release050, "the code of 0.5.0", (sources) => mixedClusterTests(sources, "disk"));
