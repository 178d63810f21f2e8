/** Works out which tables and fields depend on each release's migrations. It needs only what 0.3.0 has generated. */
import type { AheadCode } from "../../protocol/replicated/migrator.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { lacksFieldOf } from "../../protocol/shared/removed-fields.ts";
import { checkKeys, describe } from "../../shell/check-options.ts";
import type { JsonField, JsonRecordShape, JsonShapes } from "../../wire/json/shapes.ts";
import { existsIn, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import { resolved } from "../inspection/row-shapes.ts";
import { fieldsAddedTo } from "../unfilled/new-fields.ts";
import type { ChangedChoice, MigrationPlans, ReleasePlan, TablePlan } from "../unfilled/plans.ts";
import { type OwnMigration, ownMigrations } from "./migration-steps.ts";
import type { ShortForm } from "./short-handlers.ts";

/** Whether code runs only its own release, also the previous one, or the previous one without serving it. */
export type UpgradeMode = "at-start" | "manual" | "roll-back";

/** The sections of the handlers that the plans depend on. */
interface PlannedHandlers {
  readonly migrations: Readonly<Record<string, unknown>>;
  readonly changed: Readonly<Record<string, unknown>> | undefined;
}

export function migrationPlansOf(
  definition: ServiceDefinition,
  shortForm: ShortForm,
  handlers: PlannedHandlers,
  mode: UpgradeMode,
): MigrationPlans {
  const migrations = ownMigrations(shortForm, handlers.migrations);
  const shapes: JsonShapes = migrations.length === 0 ? {} : JSON.parse(definition.catalog?.json ?? "{}");
  const converted = convertedFields(shortForm, shapes);
  const releases = definition.versions.flatMap((release) => {
    const own = migrations.filter(({ since }) => since === release);
    return own.length === 0
      ? []
      : [releasePlan(definition, { shapes, converted }, release, own, handlers.changed ?? {})];
  });
  if (mode === "at-start") return { releases, shapes, runsPrevious: false, awaited: undefined, ahead: undefined };
  const awaited = releases.find(({ release, tables }) => release === definition.versions.at(-1) && tables.size > 0);
  return { releases, shapes, runsPrevious: true, awaited, ahead: aheadCodeOf(shortForm, awaited, mode) };
}

function aheadCodeOf(shortForm: ShortForm, awaited: ReleasePlan | undefined, mode: UpgradeMode): AheadCode | undefined {
  if (mode === "roll-back") return { mode: "RollingBack" };
  if (shortForm.isExclusive) return { mode: "Exclusive" };
  return awaited && { mode: "Shared", onlyAdds: !awaited.movesData };
}

/** A conversion fills these new fields as soon as a row is read, so they wait for no migration. */
function convertedFields({ conversions }: ShortForm, shapes: JsonShapes): readonly JsonField[] {
  return (conversions?.converted ?? []).flatMap(({ record, to, since }) => {
    const shape = shapes[record];
    return shape?.kind === "record"
      ? shape.fields.filter(({ name, versions }) => to.includes(name) && versions?.since === since)
      : [];
  });
}

function releasePlan(
  definition: ServiceDefinition,
  { shapes, converted }: { readonly shapes: JsonShapes; readonly converted: readonly JsonField[] },
  release: number,
  migrations: readonly OwnMigration[],
  changed: Readonly<Record<string, unknown>>,
): ReleasePlan {
  const isMigrated = ({ name }: TableDefinition) => migrations.some(({ table }) => table === name);
  const losesField = ({ message }: TableDefinition) =>
    lacksFieldOf(release - 1, release, definition.removedFields?.row?.[message]);
  const sources = definition.tables.filter((table) => isMigrated(table) && existsIn(release - 1, table));
  const movesRows = sources.some(({ removed }) => removed === release);
  const replacesData = migrations.some((migration) => migration.replacesData);
  const movesData = replacesData || movesRows || sources.some(losesField);
  // A function that takes only the row has no context, so it reaches other tables only through `changed`.
  const writesOthers =
    movesRows || migrations.some(({ up, table }) => up !== undefined && (up.length !== 1 || table in changed));

  const tables = new Map<string, TablePlan>();
  for (const table of definition.tables.filter((table) => existsIn(release, table))) {
    if (!writesOthers && !isMigrated(table)) continue;
    const isNew = table.since === release;
    const isHiddenInOldLogs = isNew ? movesRows : isMigrated(table) && losesField(table);
    const isReadOnly = losesField(table) && (isMigrated(table) || replacesData);
    const added = isNew ? [] : fieldsAddedTo({ kind: "named", name: table.message }, shapes, release);
    const unfilledFields = new Set(added.filter((field) => !converted.includes(field)));
    if (!isNew && !isReadOnly && unfilledFields.size === 0) continue;
    const unfilledIndexes = indexesOn(unfilledFields, table, shapes);
    tables.set(table.name, { isNew, isReadOnly, unfilledFields, unfilledIndexes, isHiddenInOldLogs });
  }
  return {
    release,
    migrationNames: migrations.map(({ name }) => name),
    sources: sources.map(({ name }) => name),
    writesOthers,
    movesData,
    tables,
    changed: choicesOf(definition, migrations),
  };
}

function indexesOn(fields: ReadonlySet<JsonField>, table: TableDefinition, shapes: JsonShapes): readonly string[] {
  const [row] = (shapes[table.message] as JsonRecordShape).fields as [JsonField];
  const added = (resolved(row.shape, shapes) as JsonRecordShape).fields.filter((field) => fields.has(field));
  const names = new Set(added.map(({ name }) => name));
  return Object.entries(table.indexes).flatMap(([index, key]) =>
    key.some(({ name }) => names.has(name)) ? index : [],
  );
}

function choicesOf({ tables }: ServiceDefinition, migrations: readonly OwnMigration[]): ReleasePlan["changed"] {
  const tableNames = tables.map(({ name }) => name);
  const choices = new Map<string, ChangedChoice>();
  for (const { name, changed = {} } of migrations) {
    checkKeys(changed, tableNames, `migrations.${name}.changed`);
    for (const [table, choice] of Object.entries(changed)) {
      const start = `migrations.${name}.changed.${table} is ${describe(choice)}`;
      if (choice !== "skip" && choice !== "run") throw new InvalidArgumentError(`${start}, it must be "skip" or "run"`);
      if ((choices.get(table) ?? choice) !== choice)
        throw new InvalidArgumentError(`${start}, but another migration of its release says the opposite`);
      choices.set(table, choice);
    }
  }
  return choices;
}
