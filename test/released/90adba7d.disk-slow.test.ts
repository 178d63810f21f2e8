import { mixedClusterTests } from "./mixed-cluster-tests.ts";
import { commit90adba7d, describeWithReleasedSources } from "./released-code.ts";

describeWithReleasedSources(commit90adba7d, "the code of 0.4.0", (sources) => mixedClusterTests(sources, "disk"));
