/** The checks of each run. All have fixed seeds, so a change fails only for what it has changed. */
import { globSync } from "node:fs";
import { join } from "node:path";
import type { Plan, Step } from "./steps.ts";

export interface Check {
  /** A command, or the path of a test file. */
  readonly name: string;
  /** Commands that install something for it. Each runs once. */
  readonly needs?: readonly Step[];
}

/** These have most constructs. The full run takes all schemas. */
const gateSchemas = ["schema/messages.yaml", "test/codegen/emit/every-type.yaml"].map((file) => `--schema ${file}`);
const benchPackages = "npm run bench -- packages";
const sitePackages = "npm ci --prefix site --loglevel error";

/**
 * What every change must pass. It must stay below 15 minutes on two cores. It has the checks of the riskiest code, so
 * room comes from removing repeated work, and not from moving tests out.
 */
export const gatePlan: Plan = {
  alone: ["npm test"],
  // These tests often wait for etcd, so the other steps run beside them.
  together: [
    "npx vitest run --project gate",
    "npm run lint",
    `npm run verify -- conformance --only codecs ${gateSchemas.join(" ")}`,
    "npm run verify -- recovery --seed 2 --seeds 1 --steps 7",
    "npm run verify -- protocol",
    "npm run verify -- simulate --seed 1 --seeds 8",
    "npm run verify -- releases --seed 23 --seeds 1 --worlds 1 --steps 60",
    "npm run verify -- simulate-etcd --seed 1 --seeds 100",
  ],
};

/** What depends more on other people's tools than on a change of hawser, and the remaining cases of `someOf`. */
export const weeklyChecks: readonly Check[] = [
  { name: "test/package/install.isolated.test.ts" },
  { name: "test/package/init-react.isolated.test.ts" },
  { name: "test/build-recipes.slow.test.ts" },
  { name: "test/protocol-change/all-checks.slow.test.ts" },
  { name: "npm run verify -- conformance --only readers" },
  { name: "npm run verify -- conformance --only emulated --random 50" },
  { name: "npm run verify -- newer-etcd" },
  { name: "npx tsx site/build.ts --base /hawser/", needs: [sitePackages] },
  { name: "HAWSER_EFFORT=4 npx vitest run test/handlers/stuck tables/small-heap floods/small-heap migration-heap" },
];

/** These show that the oracles find bugs, so they need to run only when an oracle changes. */
export const plantedChecks: readonly Check[] = [
  { name: "verify/releases/planted-bugs.slow.test.ts" },
  { name: "test/calls/languages/planted-bugs.slow.test.ts" },
  { name: "npm run verify -- simulate-mutations" },
  { name: "npm run verify -- simulate-etcd --mutations --seeds 1500" },
  { name: "npm run verify -- nemesis --seed 1 --planted" },
];

/** All slow tests that no other run has. The nemesis, the fuzzers, and random schemas and releases are left to the search. */
export function fullChecks(): readonly Check[] {
  const elsewhere = new Set([...weeklyChecks, ...plantedChecks].map(({ name }) => name));
  const tests = globSync("{test,verify}/**/*.{slow,isolated}.test.ts", {
    cwd: join(import.meta.dirname, "../.."),
    exclude: ["**/tmp-*"],
  });
  return [
    { name: "npm run verify -- conformance --only codecs" },
    { name: "npm run verify -- simulate --seed 9 --seeds 122" },
    { name: "npm run verify -- simulate-etcd --seed 101 --seeds 100" },
    { name: "npm run verify -- recovery --seed 3 --seeds 5" },
    { name: "npm run verify -- recovery --seed 12 --seeds 1" },
    { name: "npx --yes knip@6.63.0", needs: [benchPackages, sitePackages] },
    { name: "npx tsc -p bench", needs: [benchPackages] },
    { name: "npx tsc -p site", needs: [sitePackages] },
    ...tests
      .filter((name) => !elsewhere.has(name))
      .map((name) => ({ name, needs: name.startsWith("test/bench.") ? [benchPackages] : [] })),
  ];
}
