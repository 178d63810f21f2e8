import type { Handler } from "../calls/handler-table.ts";
import type { TableDefinition } from "../definition.ts";
import type { ServiceCode } from "../service-code.ts";

/** A migration step ("pass"): a function of `migrations` with its table. */
export interface StepDefinition {
  /** Such as `migrations.2.up.users`. */
  readonly name: string;
  readonly version: number;
  readonly table: TableDefinition;
  /** The version of the service that would be active if the versions were taken one by one. */
  readonly active: number;
  /** The versions of the schema before and after that step, and after the whole change. */
  readonly from: number;
  readonly to: number;
  readonly target: number;
  /** The steps of the change that follow this one. */
  readonly later: readonly StepDefinition[];
  readonly handler: Handler;
}

/** The migration steps of a change between two versions of the service, in their order. */
export function migrationStepsOf(
  { handlers, functions, definition, schemaVersionOf }: ServiceCode,
  from: number,
  to: number,
): readonly StepDefinition[] {
  const way = from < to ? "up" : "down";
  const versions = versionsBetween(handlers.migrations, from, to);
  const migrationSteps = (way === "up" ? versions : versions.toReversed()).flatMap((version) =>
    Object.keys(handlers.migrations?.[version]?.[way] ?? {}).flatMap((name) => {
      const handler = functions.step(version, way, name);
      const table = definition.tables.find((one) => one.name === name);
      const [before, active] = way === "up" ? [version - 1, version] : [version, version - 1];
      const versions = { version, active, from: schemaVersionOf(before), to: schemaVersionOf(active) };
      return table && handler ? [{ name: handler.path, table, handler, ...versions }] : [];
    }),
  );
  const target = schemaVersionOf(to);
  const linked: StepDefinition[] = [];
  for (const migrationStep of migrationSteps.reverse())
    linked.unshift({ ...migrationStep, target, later: [...linked] });
  return linked;
}

/** The versions with a migration that a change enters or leaves, lowest first. */
export function versionsBetween(migrations: object | undefined, from: number, to: number): readonly number[] {
  return Object.keys(migrations ?? {})
    .map(Number)
    .filter((version) => Math.min(from, to) < version && version <= Math.max(from, to));
}
