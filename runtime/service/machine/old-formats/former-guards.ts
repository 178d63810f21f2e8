/** Which calls a log before format 6 refused for data that a migration had yet to fill. That depended on the edition. */
import { hasCommonRules } from "../../../protocol/replicated/format-features.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { editionOf } from "../../../shared/release/old-editions.ts";
import type { FormerKeys } from "./former-rules.ts";
import type { HandlerCall } from "./unfilled/handler-call.ts";
import type { FormerPlan, MigrationPlans, ReleasePlan } from "./unfilled/plans.ts";

/** `undefined` from format 6 on, and for code that runs only its own release. */
export function formerPlanIn(
  format: number,
  plans: MigrationPlans | undefined,
  keys: FormerKeys,
): FormerPlan | undefined {
  return hasCommonRules(format) ? undefined : plans?.former?.[editionOf(keys)];
}

/** The plan by which a call that needs a table's unfilled data was refused; `undefined` if the call went on. */
export function refusingPlan(
  former: FormerPlan,
  { handler, context }: HandlerCall,
  table: string,
): ReleasePlan | undefined {
  const { awaited, refuses, guessed, moved } = former;
  if (context === undefined || !isAhead(context)) return undefined;
  if (guessed !== undefined) return guessed.tables.has(table) ? guessed : undefined;
  const isRefused = refuses === "all" || (refuses === "rules" && handler.kind === "rule") || moved.has(table);
  return isRefused ? awaited : undefined;
}

/** Whether some edition hid a table. */
export function mayBeHidden({ former }: MigrationPlans, table: string): boolean {
  return former?.some(({ moved }) => moved.has(table)) === true;
}

/** Whether a call failed as soon as it named a table whose data moves, as in 0.3.0, whose entries lack the field `ahead`. */
export function wasHidden({ awaited }: FormerPlan, { handler: { kind }, context }: HandlerCall): boolean {
  if (awaited === undefined || context === undefined || context.version >= awaited.release) return false;
  return (kind === "command" || kind === "timer" || kind === "jobResult") && !isAhead(context);
}

function isAhead(context: ApplyContext): boolean {
  return systemCallsOf(context).aheadMode() !== undefined;
}
