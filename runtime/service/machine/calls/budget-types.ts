import type { ServiceTypes } from "../definition.ts";
import type { Budget } from "./budget.ts";

export interface WithBudgets<Types extends ServiceTypes> {
  /** The budgets that differ from the default. They decide outcomes, so they belong to a version like the handlers do. */
  readonly budgets?: { readonly [Path in HandlerPath<Types>]?: Budget };
}

/** The place of a handler that can use tables. */
export type HandlerPath<Types extends ServiceTypes> =
  | `${"commands" | "allow"}.${keyof Types["commands"] & string}`
  | `${"queries" | "allow"}.${keyof Types["queries"] & string}`
  | `timers.${keyof Types["timers"] & string}`
  | `jobs.${keyof Types["work"] & string}.${"done" | "failed"}`
  | `changed.${keyof Types["tables"] & string}`
  | `migrations.${string}`
  | "caller"
  | "sessionCreated"
  | "sessionEnded"
  | "versionChanged";
