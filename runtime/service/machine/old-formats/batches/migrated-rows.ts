import type { WireError } from "../../../../wire/wire-error.ts";
import { existsIn, isConverted, type ServiceDefinition, type TableDefinition } from "../../definition.ts";
import type { StepDefinition } from "../../system/migration-steps.ts";
import type { RowVersions, RowWriter } from "../../tables/database.ts";
import type { TreeKey } from "../../tables/keys.ts";
import type { Row, StoredTable } from "../../tables/stored-table.ts";
import { fieldsLost, firstLost, versionsFrom } from "../../upgrades/lost-fields.ts";
import { differencesOf, pathLostIn } from "../../upgrades/row-differences.ts";
import { rowName } from "../../upgrades/row-fit.ts";
import { predates } from "../former-rules.ts";

/** The progress of the migration steps of a version change. */
export interface StepPosition {
  readonly migrationStep: StepDefinition;
  /** The last key that this step has processed. */
  readonly after: TreeKey | undefined;
  /** Whether the writer is the step itself, rather than `versionChanged`, `changed` or an operator. */
  readonly isWriter: boolean;
}

/** The next migration step that will be called with the row that has this key. */
export function stepAhead(
  { migrationStep, after }: StepPosition,
  table: TableDefinition,
  key: TreeKey,
): StepDefinition | undefined {
  return migrationStep.table === table && (after === undefined || key > after)
    ? migrationStep
    : laterStep(migrationStep, table);
}

export function laterStep({ later }: StepDefinition, table: TableDefinition): StepDefinition | undefined {
  return later.find((one) => one.table === table);
}

/** Whether a change between these versions of the schema drops something from the rows of a table. */
export function losesFields(definition: ServiceDefinition, table: TableDefinition, from: number, to: number): boolean {
  // A converted field is not lost, although its layout is gone.
  if (from < to && isConverted(definition, "row", table.message, from, to))
    return (definition.removedFields?.row?.[table.message] ?? []).some(
      ([, removed]) => from < removed && removed <= to,
    );
  return fieldsLost(definition, table, to, versionsFrom(definition, from, to)).length > 0;
}

/**
 * The active version may lack a field or a table that a migration step has yet to convert. So until the steps have finished,
 * a row is stored in the nearest version that holds what the steps need. All rows are rewritten afterwards.
 */
export function rowVersionsAt(definition: ServiceDefinition, place: StepPosition): RowVersions {
  const { migrationStep, isWriter } = place;
  return {
    stored: (table, given, writer) =>
      isStoredAsUsual(definition, migrationStep, table.definition)
        ? undefined
        : storedVersion(definition, place, table, given, writer),
    // The later step fixes the duplicate rows.
    unique: (table) => (isWriter && laterStep(migrationStep, table.definition) ? migrationStep.to : undefined),
  };
}

/** A migration step asks this for each of its rows, so the answers are cached. */
function isStoredAsUsual(
  definition: ServiceDefinition,
  migrationStep: StepDefinition,
  table: TableDefinition,
): boolean {
  let answers = storedAsUsual.get(migrationStep);
  if (answers === undefined) {
    const isUsual = (one: TableDefinition) =>
      existsIn(migrationStep.target, one) && !losesFields(definition, one, migrationStep.from, migrationStep.target);
    answers = new Set(definition.tables.filter(isUsual));
    storedAsUsual.set(migrationStep, answers);
  }
  return answers.has(table);
}

const storedAsUsual = new WeakMap<StepDefinition, ReadonlySet<TableDefinition>>();

/**
 * Returns `undefined` if the row is to be written as usual, and throws if a migration step would miss one of its
 * values.
 */
function storedVersion(
  definition: ServiceDefinition,
  place: StepPosition,
  table: StoredTable,
  given: Row,
  { database, context }: RowWriter,
): number | undefined {
  const { migrationStep, isWriter } = place;
  const { target } = migrationStep;
  const { name } = table.definition;
  const back = (last: number) => versionsFrom(definition, target, last);
  const inTarget = storedIn(table, given, target);
  const row =
    inTarget ??
    back(migrationStep.from).reduce<Row | undefined>((one, at) => one ?? storedIn(table, given, at), undefined);
  // The encoder says what is wrong with the row, in a version that has its table.
  if (row === undefined) return back(migrationStep.from).find((version) => existsIn(version, table.definition));
  const ahead = stepAhead(place, table.definition, table.keyOf(row));
  if (ahead === undefined && inTarget === undefined) {
    if (!isWriter || existsIn(target, table.definition)) return undefined;
    throw new Error(
      `version ${target} of the schema lacks ${name}, and no later migration step gets its rows: add one, or ${STEP_BY_STEP}`,
    );
  }
  const lostIn = (version: number, versions: readonly number[]) => {
    const stored = version === target ? inTarget : storedIn(table, given, version);
    if (!stored) return "values";
    const fields = fieldsLost(definition, table.definition, version, versions);
    if (fields.length === 0) return undefined;
    if (predates("returnedRows", database, context, migrationStep.version)) return firstLost(fields, given, stored);
    return pathLostIn(version, fields, differencesOf(definition, table.definition, given, stored));
  };
  const holding = (versions: readonly number[]) => versions.find((version) => !lostIn(version, versions));
  // A step may drop what its own version removes, unless another step of that version has yet to process the row.
  const needed = back(
    isWriter && ahead?.version !== migrationStep.version ? migrationStep.to : (ahead?.from ?? target),
  );
  // Steps also read rows other than the one that they are called with.
  const version = (isWriter ? undefined : holding(back(migrationStep.from))) ?? holding(needed);
  if (version !== undefined) return version;
  // An invalid value also keeps a version from holding the row, and the encoder's error names that value.
  const refusing = needed.find((one) => existsIn(one, table.definition) && isInvalidIn(table, given, one));
  if (refusing !== undefined) return refusing;
  const before = ahead ? ` before ${ahead.name} gets it` : "";
  const advice =
    ahead?.version === migrationStep.version ? "set its new fields in that migration step, or after it" : STEP_BY_STEP;
  throw new Error(
    `${rowName(table, row)} would lose its ${lostIn(target, needed)}${before}, because no version holds all its fields: ${advice}`,
  );
}

function storedIn(table: StoredTable, row: Row, version: number): Row | undefined {
  try {
    return table.decodeBytes(table.encode(row, version));
  } catch {
    return undefined;
  }
}

function isInvalidIn(table: StoredTable, row: Row, version: number): boolean {
  try {
    table.encode(row, version);
    return false;
  } catch (error) {
    return (error as WireError).code !== "ERR_WIRE_NOT_IN_VERSION";
  }
}

const STEP_BY_STEP = "take the versions one by one";
