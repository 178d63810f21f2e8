import type { ServiceTypes } from "../definition.ts";
import type { Budget } from "./budget.ts";

/** Adds `Extra` only if the service's schema has `strict`. The condition selects a key; `WithSystemTables` explains why. */
export type IfStrict<Types extends ServiceTypes, Extra> = {
  readonly with: Extra;
  readonly without: unknown;
}[StrictOf<Types>];

/** Whether a service is with or without `strict`. */
export type StrictOf<Types extends ServiceTypes> = Types extends { readonly strict: true } ? "with" : "without";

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
