/** Works out what a change between two versions of a service must do with its tables. */
import type { StepTraits } from "../calls/handler-table.ts";
import { existsIn, isConverted, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import type { ServiceCode } from "../service-code.ts";
import { migrationStepsOf, type StepDefinition } from "../system/migration-steps.ts";
import { RowFields } from "./row-fields.ts";

export type ChangedChoice = "skip" | "run";

/** The change by one version. A deploy that skips releases has several. */
export interface Stage {
  /** The version of the service that it leads to. */
  readonly active: number;
  /** The versions of the schema before and after it. */
  readonly from: number;
  readonly to: number;
  readonly steps: readonly BuildStep[];
  /** The authors' choices for the handlers `changed`, by table. */
  readonly changed: Readonly<Record<string, ChangedChoice | undefined>>;
}

export interface BuildStep extends Pick<StepDefinition, "name" | "table" | "handler">, Omit<StepTraits, "name"> {
  /** Whether the table's fields change, so that it starts empty and gets each row from this step. */
  readonly rebuilds: boolean;
}

export function stagesOf(code: ServiceCode, from: number, to: number): readonly Stage[] {
  const { definition, functions, handlers } = code;
  const all = migrationStepsOf(code, from, to);
  return [...Map.groupBy(all, ({ version }) => version)].map(([version, group]) => {
    const [stage] = group as [StepDefinition];
    const steps = group.flatMap(({ name, table, handler }): BuildStep[] => {
      const traits = functions.traitsOf(handler);
      // The rows of a removed table are deleted in the background.
      if (traits.isImplicit && !traits.replacesValues) return [];
      const fields = new RowFields(definition, table);
      const changesFields = fields.added(stage.from, stage.to).length + fields.added(stage.to, stage.from).length > 0;
      const rebuilds = changesFields && !traits.isImplicit && existsIn(stage.to, table);
      return [{ ...traits, name, table, handler, rebuilds }];
    });
    // No step of an author may meet an enum value that its release has replaced, other than in its own row.
    steps.sort((a, b) => Number(b.isImplicit ?? false) - Number(a.isImplicit ?? false));
    const { active, from, to } = stage;
    return { active, from, to, steps, changed: handlers.migrations?.[version]?.changed ?? {} };
  });
}

/** Whether a change calls the application's code, or changes stored values. */
export function runsCode(code: ServiceCode, from: number, to: number): boolean {
  return (
    code.handlers.versionChanged !== undefined ||
    converts(code.definition, code.schemaVersionOf(from), code.schemaVersionOf(to)) ||
    stagesOf(code, from, to).some(({ steps }) => steps.length > 0)
  );
}

/** Whether any conversion lies between two versions of the schema. */
export function converts({ conversionPlan }: ServiceDefinition, one: number, other: number): boolean {
  const isBetween = ({ since }: { readonly since: number }) =>
    Math.min(one, other) < since && since <= Math.max(one, other);
  return conversionPlan?.converted.some(isBetween) === true;
}

/**
 * Whether a build rewrites the rows of a table that are stored in a version. The others keep their values in the new version,
 * so the background can rewrite them.
 */
export function mustRewrite(
  definition: ServiceDefinition,
  table: TableDefinition,
  stored: number,
  to: number,
): boolean {
  if (stored <= to) return isConverted(definition, "row", table.message, stored, to);
  const { changedIn = definition.versions } = table;
  const isChanged = changedIn.some((version) => to < version && version <= stored);
  return isChanged || isConverted(definition, "row", table.message, to, stored);
}

/** Whether an upgrade removes a table or a stored field, whose values a step may be meant to move. */
export function removesData(definition: ServiceDefinition, { from, to }: Stage): boolean {
  const losesData = (table: TableDefinition) =>
    !existsIn(to, table) || new RowFields(definition, table).added(to, from).length > 0;
  return definition.tables.some((table) => existsIn(from, table) && losesData(table));
}
