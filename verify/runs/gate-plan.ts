/**
 * The gate is what every change must pass; `.ci/run` starts it on a bare machine. Its seeds are fixed and
 * its searches are bounded by counts, so a change fails only for what it has changed. It must stay below ten minutes on
 * two cores: what does not fit belongs to the full run.
 */
import type { Plan } from "./steps.ts";

/** These have most constructs. The full run takes all schemas, and compiles random ones. */
const schemas = [
  "schema/messages.yaml",
  "test/codegen/emit/every-type.yaml",
  ...["checksums", "composed"].map((name) => `test/codegen/emit/steps/${name}.yaml`),
];

export const gatePlan: Plan = {
  alone: ["npm test"],
  together: [
    // These tests often wait for etcd, so the other steps run beside them.
    "npx vitest run --project gate",
    "npm run lint",
    "npm run verify -- simulate --seed 1 --seeds 30",
    `npm run verify -- conformance --only typescript,python,go ${schemas.map((file) => `--schema ${file}`).join(" ")}`,
    "npm run verify -- schemas --seed 1 --count 20",
    "npm run verify -- protocol",
    "npm run verify -- conformance --only rust,c --schema schema/messages.yaml",
    "npm run verify -- simulate-etcd --seed 1 --seeds 100",
  ],
};
