/**
 * The gate is what every change must pass; `.ci/run` starts it on a bare machine. It must stay below 15 minutes on
 * two cores. It has the checks of the riskiest code, so room comes from removing repeated work, and not from moving tests out.
 */
import { gateCommands } from "./checks.ts";
import type { Plan } from "./steps.ts";

export const gatePlan: Plan = {
  alone: ["npm test"],
  // These tests often wait for etcd, so the other steps run beside them.
  together: ["npx vitest run --project gate", ...gateCommands.map(({ name }) => name)],
};
