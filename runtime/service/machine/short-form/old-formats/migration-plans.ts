/** Works out which tables and fields depend on each release's migrations. */
import type { AheadCode } from "../../../../protocol/replicated/migrator.ts";
import { InvalidArgumentError } from "../../../../protocol/shared/errors.ts";
import { lacksFieldOf } from "../../../../protocol/shared/removed-fields.ts";
import { wasChecked } from "../../../../shared/release/old-editions.ts";
import type { JsonField, JsonRecordShape, JsonShapes } from "../../../../wire/json/shapes.ts";
import { existsIn, type ServiceDefinition, type TableDefinition } from "../../definition.ts";
import { resolved } from "../../inspection/row-shapes.ts";
import { fieldsAddedTo } from "../../old-formats/unfilled/new-fields.ts";
import type { MigrationPlans, ReleasePlan, TablePlan } from "../../old-formats/unfilled/plans.ts";
import { type OwnMigration, ownMigrations } from "../migration-steps.ts";
import type { ShortForm } from "../short-handlers.ts";
import { formerPlansOf } from "./former-plans.ts";

/** Whether code runs only its own release, also the previous one, or the previous one without serving it. */
export type UpgradeMode = "at-start" | "manual" | "roll-back";

/** The sections of the handlers that the plans depend on. */
interface PlannedHandlers {
  readonly migrations: Readonly<Record<string, unknown>>;
  readonly changed: object | undefined;
  readonly hasVersionChanged: boolean;
}

interface PlannedService {
  readonly definition: ServiceDefinition;
  readonly shapes: JsonShapes;
  readonly converted: readonly JsonField[];
  readonly hasVersionChanged: boolean;
}

export function migrationPlansOf(
  definition: ServiceDefinition,
  shortForm: ShortForm,
  { migrations: given, changed = {}, hasVersionChanged }: PlannedHandlers,
  mode: UpgradeMode,
): MigrationPlans {
  const migrations = ownMigrations(shortForm, given);
  const needsShapes = migrations.length > 0 || (hasVersionChanged && mode !== "at-start");
  const shapes: JsonShapes = needsShapes ? JSON.parse(definition.catalog.json) : {};
  const service = { definition, shapes, converted: convertedFields(shortForm, shapes), hasVersionChanged };
  const migrationsIn = (release: number) => migrations.filter(({ since }) => since === release);
  const planOf = (release: number, replacesData = replacesDataIn(definition, release, migrationsIn(release))) =>
    releasePlan(service, release, migrationsIn(release), replacesData);
  const releases = definition.versions.flatMap((release) => (migrationsIn(release).length > 0 ? planOf(release) : []));
  if (mode === "at-start") return { releases, shapes, runsPrevious: false };

  const newest = definition.versions.at(-1) ?? 1;
  const ofNewest = migrationsIn(newest);
  const mayFill = definition.versions.length > 1 && (hasVersionChanged || ofNewest.length > 0);
  const awaitedIf = (replacesData: boolean) => {
    const plan = mayFill ? planOf(newest, replacesData) : undefined;
    return plan?.tables.size ? plan : undefined;
  };
  const replacesData = replacesDataIn(definition, newest, ofNewest);
  const awaited = awaitedIf(replacesData);
  const isRollingBack = mode === "roll-back";
  const ahead = aheadCodeOf(isRollingBack, shortForm.isExclusive === true || replacesData, awaited);
  const former = formerPlansOf({ definition, shortForm, migrations: ofNewest, changed, isRollingBack, awaitedIf });
  return { releases, shapes, runsPrevious: true, awaited, former, ahead };
}

function aheadCodeOf(
  isRollingBack: boolean,
  isExclusive: boolean,
  awaited: ReleasePlan | undefined,
): AheadCode | undefined {
  if (isRollingBack) return { mode: "RollingBack" };
  if (isExclusive) return { mode: "Exclusive" };
  return awaited && { mode: "Shared" };
}

/** Whether a release removes data that its migrations may read. A release without an edition lacks the history's mark. */
function replacesDataIn(definition: ServiceDefinition, release: number, migrations: readonly OwnMigration[]): boolean {
  const isReplaced = (table: TableDefinition, migrated: string) =>
    (table.name === migrated && table.removed === release) || losesFieldIn(definition, release, table);
  return migrations.some(
    ({ replacesData, table: migrated }) =>
      replacesData || definition.tables.some((table) => isReplaced(table, migrated)),
  );
}

function losesFieldIn({ removedFields }: ServiceDefinition, release: number, { message }: TableDefinition): boolean {
  return lacksFieldOf(release - 1, release, removedFields?.row?.[message]);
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
  service: PlannedService,
  release: number,
  migrations: readonly OwnMigration[],
  replacesData: boolean,
): ReleasePlan {
  const { definition, shapes, hasVersionChanged } = service;
  const isMigrated = ({ name }: TableDefinition) => migrations.some(({ table }) => table === name);
  const losesField = (table: TableDefinition) => losesFieldIn(definition, release, table);
  const sources = definition.tables.filter((table) => isMigrated(table) && existsIn(release - 1, table));
  const movesRows = sources.some(({ removed }) => removed === release);
  // Nothing shows what a function will write. So a release may fill all that it adds, unless each migration has `fills`.
  const isListed = migrations.length > 0 && migrations.every(({ fills }) => fills !== undefined);
  const fills = isListed ? migrations.flatMap(({ fills = [] }) => fills) : definition.tables.map(({ name }) => name);

  const tables = new Map<string, TablePlan>();
  for (const table of definition.tables.filter((table) => existsIn(release, table))) {
    const isNew = table.since === release;
    if (isNew && !fills.some((filled) => filled.split(".")[0] === table.name)) continue;
    const isReadOnly = losesField(table) && (isMigrated(table) || replacesData);
    const unfilledFields = new Set(isNew ? [] : newFields(service, release, table, fills));
    if (!isNew && !isReadOnly && unfilledFields.size === 0) continue;
    if (losesField(table) && wasChecked(definition, 2, release)) demandUp(migrations, table, unfilledFields);
    const unfilledIndexes = indexesOn(unfilledFields, table, shapes);
    tables.set(table.name, { isNew, isReadOnly, unfilledFields, unfilledIndexes });
  }
  return {
    release,
    withoutDown: migrations.filter(({ down }) => down === undefined),
    sources: sources.map(({ name }) => name),
    hasVersionChanged,
    movesRows,
    movesData: replacesData || movesRows || sources.some(losesField),
    tables,
    skipped: migrations.flatMap(({ changed = {} }) =>
      Object.keys(changed).filter((table) => changed[table] === "skip"),
    ),
  };
}

/** Without an `up` the build has no step to check, and the removed field's values would be gone. */
function demandUp(migrations: readonly OwnMigration[], table: TableDefinition, [added]: Iterable<JsonField>): void {
  const idle = migrations.find((migration) => migration.table === table.name && migration.up === undefined);
  if (idle === undefined || added === undefined) return;
  throw new InvalidArgumentError(
    `migrations.${idle.name} has no up, so ${table.name} would lose a field and ${added.name} not be filled: write up, even if it returns each row unchanged`,
  );
}

/** The fields that a release adds to a table, at any depth, within the tables and fields that `places` names. */
function newFields(
  { shapes, converted }: PlannedService,
  release: number,
  table: TableDefinition,
  places: readonly string[],
): readonly JsonField[] {
  const isNamed = ({ name }: JsonField) => places.includes(table.name) || places.includes(`${table.name}.${name}`);
  const added = fieldsAddedTo({ kind: "record", fields: fieldsOf(table, shapes).filter(isNamed) }, shapes, release);
  return added.filter((field) => !converted.includes(field));
}

function fieldsOf(table: TableDefinition, shapes: JsonShapes): readonly JsonField[] {
  const [row] = (shapes[table.message] as JsonRecordShape).fields as [JsonField];
  return (resolved(row.shape, shapes) as JsonRecordShape).fields;
}

function indexesOn(fields: ReadonlySet<JsonField>, table: TableDefinition, shapes: JsonShapes): readonly string[] {
  const added = fieldsOf(table, shapes).filter((field) => fields.has(field));
  const names = new Set(added.map(({ name }) => name));
  return Object.entries(table.indexes).flatMap(([index, key]) =>
    key.some(({ name }) => names.has(name)) ? index : [],
  );
}
