import type { Model } from "../model/model.ts";
import { serviceOf } from "../model/service-model.ts";
import { callableFlows } from "../plan/callable-flows.ts";
import { type FamilyCalls, planCalls } from "../plan/plan-calls.ts";
import type { GenerateOptions } from "./generated-file.ts";
import { Unsupported } from "./unsupported.ts";

/** The calls that each language prints. There are none without the output `calls`. */
export function plannedCalls(
  model: Model,
  { emit = [] }: Partial<Pick<GenerateOptions, "emit">>,
): readonly FamilyCalls[] {
  if (!emit.includes("calls")) return [];
  if (serviceOf(model) !== undefined && callableFlows(model).flows.length === 0)
    throw new Unsupported("the output calls is for protocols. A service's calls go through the sessions of its client");
  const plan = planCalls(model);
  if (typeof plan === "string") throw new Unsupported(plan);
  return plan;
}
