import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import { mixedClusterTests } from "./mixed-cluster-tests.ts";

describeWithReleasedSources(release050, "the code of 0.5.0", (sources) => mixedClusterTests(sources, "disk"));
