/**
 * The gate is what every change must pass; `.ci/run` starts it on a bare machine. It must stay below 15 minutes on
 * two cores. It has the checks of the riskiest code, so room comes from removing repeated work, and not from moving tests out.
 */
import { gateCommands } from "./checks.ts";
import type { Plan } from "./steps.ts";

export const gatePlan: Plan = {
  alone: ["npm test"],
  // These tests often wait for etcd, so the other steps run beside them.
  // `disk` runs them on Node 24, where they need less processor time than on Node 20.
  together: ["npm run verify -- disk --project gate --project disk", ...gateCommands.map(({ name }) => name)],
};
