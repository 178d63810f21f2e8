import { test } from "node:test";
import { engineConformance } from "hawser/testing";
import { LocalCluster } from "./local-cluster.ts";

const cases = engineConformance({
  createCluster: (memberIds) => new LocalCluster(memberIds),
  without: ["handOver"],
});
for (const { name, run } of cases) await test(name, run);
