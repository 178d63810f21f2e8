/**
 * `npm run verify` runs all that the gate leaves out, with fixed seeds: every night, and before a release.
 * `npm run verify -- full --resume` skips the steps and files of tests that have passed with the same sources.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { foundSeeds } from "./found-seeds.ts";
import { StoredProgress, sourcesOf } from "./progress.ts";
import { type Plan, runPlan } from "./steps.ts";

const plan: Plan = {
  alone: [
    "npm run bench -- packages",
    "npm run site -- --base /hawser/",
    "npx vitest run --project slow --project isolated",
  ],
  together: [
    "npm run verify -- conformance --only readers",
    "HAWSER_SEED=3 npm run verify -- conformance --only codecs --random 10000",
    "npm run verify -- conformance --only codecs",
    "HAWSER_SEED=2 npm run verify -- conformance --only codecs --random 50",
    "npm run verify -- schemas --seed 1 --count 60 --languages all",
    "npm run verify -- schemas --seed 1000 --count 400",
    "npm run verify -- conformance --only emulated --random 50",
    "npm run verify -- fuzz-c --seed 1 --inputs 20000",
    "npm run verify -- newer-etcd",
    "npm run verify -- simulate-etcd --mutations --seeds 1500",
    "npm run verify -- simulate-mutations",
    // With an odd seed etcd keeps the snapshots, and with an even one the servers do.
    "npm run verify -- nemesis --seed 1",
    "npm run verify -- nemesis --seed 2 --engine etcd --seconds 120",
    "npm run verify -- nemesis --seed 1 --planted",
    "npm run verify -- simulate-etcd --seed 101 --seeds 500",
    "npm run verify -- simulate --seed 31 --seeds 470",
    "npm run verify -- fuzz --seed 1 --inputs 5000",
    "npx --yes knip@6.44.2",
    "npx tsc -p bench",
    "npx tsc -p site",
    ...foundSeeds,
  ],
};

const { resume = false } = parseArgs({ options: { resume: { type: "boolean" } } }).values;
const root = join(import.meta.dirname, "../..");
const file = join(root, "node_modules/.cache/full-run.json");
process.exitCode = await runPlan(plan, new StoredProgress(file, sourcesOf(root), resume));
