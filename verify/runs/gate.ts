/** `npm run verify -- gate` records what passes, and skips nothing. */
import { CheckRun } from "./check-run.ts";
import { gatePlan } from "./gate-plan.ts";

process.exitCode = await new CheckRun().run(gatePlan);
