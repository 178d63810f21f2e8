/** `npm run verify -- gate` */
import { gatePlan } from "./gate-plan.ts";
import { runPlan } from "./steps.ts";

process.exitCode = await runPlan(gatePlan);
