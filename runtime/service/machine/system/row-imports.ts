import { isDeepStrictEqual } from "node:util";
import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import { MIXED_VERSION, type RowFacts, type RowPut, type StateJson } from "../../../protocol/replicated/system-port.ts";
import { IMPORTED_ID_MAX } from "../../../protocol/shared/imported-ids.ts";
import { lockedTableError } from "../../../protocol/shared/locked-tables.ts";
import { saysStepFailed } from "../../../protocol/shared/old-protocols/error-texts.ts";
import { ReleaseRows } from "../conversions/release-rows.ts";
import { existsIn } from "../definition.ts";
import type { UniqueIndex } from "../indexes/unique-index.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { rowName } from "../upgrades/row-fit.ts";
import { migrationStepsOf } from "./migration-steps.ts";
import type { SystemRules } from "./system-rules.ts";

export interface ConvertedPut {
  readonly put: Row;
  readonly was: Row | undefined;
  /** The fields of `put` that have no value from the file, if the file lacks these columns. */
  absentFields(columns: readonly string[]): readonly string[];
}

/**
 * The leader's checks of rows for one table, before the rows get into the log. None of this may move to where admin commands
 * are applied, because a command must have the same outcome in every release.
 */
export class RowImport {
  readonly #calls: Transactions;
  readonly #system: SystemRules;
  readonly #table: StoredTable;
  readonly #version: number;
  readonly #uniques: readonly UniqueIndex[];
  readonly #releaseRows: ReleaseRows;
  readonly #undetectable = new Set<string>();

  /** `version`: the active version of the service. */
  constructor(calls: Transactions, table: StoredTable, version: number) {
    this.#calls = calls;
    this.#system = calls.system;
    this.#table = table;
    this.#version = version;
    this.#releaseRows = new ReleaseRows(calls.code.definition, table.definition);
    this.#uniques = table.uniques.filter((unique) => unique.holdsIn(calls.code.schemaVersionOf(version)));
  }

  /** The migration steps of the table since version 1, and the conversions that the rows so far may predate. */
  get earlierSteps(): readonly string[] {
    return [...this.#steps(1, this.#version), ...this.#undetectable];
  }

  /** Returns the rows of a put as handlers see them. Throws unless the table can take their values. */
  converted(change: RowPut): ConvertedPut {
    this.#checkVersion(change);
    const rows = this.#releaseRows;
    const put = change.put as Row;
    const was = change.was as Row | undefined;
    const needed = this.#versionAt(put);
    // The test kit and an export during a migration give rows as handlers see them.
    const newest = this.#calls.code.definition.versions.at(-1) ?? 1;
    const release = rows.releaseOf(put, typeof change.version === "number" ? [change.version] : [needed, newest]);
    for (const name of rows.undetectable(put, release)) this.#undetectable.add(name);
    return {
      put: rows.imported(put, release, needed),
      was: was && rows.imported(was, rows.releaseOf(was, [needed, release, newest]), needed, { mayRound: true }),
      absentFields: (columns) => rows.absentFields(columns, release, needed),
    };
  }

  /** Throws unless the row's values have the version that the table has at its key, or only conversions lie between. */
  #checkVersion({ put, was, version }: RowPut): void {
    if (version === undefined) return;
    const [table, row] = [this.#table, put as Row];
    const { migrations, isStalled, tables } = this.#system;
    if (table.isClosed && !isStalled) throw lockedTableError(table.definition.name);
    const needed = this.#versionAt(row);
    if (version === needed || (typeof version !== "number" && was !== undefined)) return;
    const migration = migrations.isPassing ? migrations.present : undefined;
    const steps = migration === undefined ? [] : this.#steps(migration.from, migration.to);
    const progress = needed === this.#version ? "has passed" : "has yet to convert";
    const need =
      steps.length > 0
        ? `the migration ${progress} ${rowName(table, row)}, so it needs values of version ${needed}`
        : `the table needs values of version ${needed}`;
    const cure = `If the row has such values, give --rows-version ${needed}, or in a test { version: ${needed} }`;
    if (version === MIXED_VERSION) throw new Error(`the row was exported during a migration, and ${need}. ${cure}`);
    if (version !== "unknown") {
      const between = this.#steps(version, needed);
      // A rollback has no steps for a migration without `down`, so the steps of the upgrade count in both directions.
      const upgrade = this.#steps(Math.min(version, needed), Math.max(version, needed));
      if (upgrade.length === 0 && this.#releaseRows.converts(version, needed)) return;
      const why = between.length > 0 ? `an import does not run ${between.join(" and ")}` : "no conversion leads there";
      throw new Error(`the row has version ${version}, but ${need}, and ${why}. ${cure}`);
    }
    // A removed table has rows of one version only, and the row at which the migration has stopped is known to be unconverted.
    if (steps.length === 0 || !existsIn(this.#calls.code.schemaVersionOf(this.#version), table.definition)) return;
    const failure = tables.problems.get(REWRITE_TIMER)?.text ?? "";
    if (needed !== this.#version && steps.some((step) => saysStepFailed(failure, step, rowName(table, row)))) return;
    throw new Error(`the row does not say its version, and ${need}. ${cure}`);
  }

  /**
   * Returns the stored rows that must be deleted before `rows` are put in order. Such a stored row gives up a unique value
   * that an earlier one of `rows` takes. Each deleted row is put again as one of `rows`, so handlers see a single change per
   * row.
   */
  conflictingRows(rows: readonly Row[]): readonly Row[] {
    if (this.#uniques.length === 0) return [];
    const table = this.#table;
    const positions = new Map(rows.map((row, position) => [table.keyOf(row), position]));
    const found = new Map<number, Row>();
    for (const [position, row] of rows.entries())
      for (const unique of this.#uniques) {
        const holder = holderOf(table, unique, row);
        const later = holder && positions.get(table.keyOf(holder));
        if (holder === undefined || later === undefined || later <= position) continue;
        if (!isDeepStrictEqual(valuesIn(unique, holder), valuesIn(unique, rows[later]))) found.set(later, holder);
      }
    return [...found.values()];
  }

  /** Throws if the row would replace a stored value in one of the `absent` fields. */
  factsOf(row: Row, absent: readonly string[], json: StateJson): RowFacts {
    const table = this.#table;
    const { name } = table.definition;
    const text = table.rows.tree.get(table.keyOf(row));
    const stored = text === undefined ? undefined : table.decode(text);
    const lost = stored && absent.find((field) => !isDeepStrictEqual(stored[field], row[field]));
    if (lost !== undefined)
      throw new Error(`${rowName(table, row)} would lose its ${lost}, because the file has no such column: add it`);
    const changed = this.#uniques.filter((one) => !isDeepStrictEqual(valuesIn(one, stored), valuesIn(one, row)));
    const uniques = changed.map((unique) => {
      const holder = holderOf(table, unique, row);
      const parts: unknown[] = JSON.parse(json.keyText(name, unique.name, row));
      return {
        index: unique.name,
        value: valuesIn(unique, row) && JSON.stringify(parts.slice(0, unique.fields.length)),
        holder: holder && json.keyText(name, undefined, holder),
      };
    });
    return { key: json.keyText(name, undefined, row), isStored: stored !== undefined, ids: idsIn(table, row), uniques };
  }

  #versionAt(row: Row): number {
    const { migrations } = this.#system;
    const migrationStep = migrations.stepAhead(this.#table, this.#table.keyOf(row));
    if (migrationStep === undefined || migrations.present === undefined) return this.#version;
    const { from, to } = migrations.present;
    if (migrationStepsOf(this.#calls.code, from, to)[0]?.version === migrationStep.version) return from;
    return from < to ? migrationStep.version - 1 : migrationStep.version;
  }

  #steps(from: number, to: number): readonly string[] {
    const migrationSteps = migrationStepsOf(this.#calls.code, from, to);
    return migrationSteps.flatMap(({ name, table }) => (table === this.#table.definition ? [name] : []));
  }
}

/** Returns another stored row that has the same values as this row in a unique index. */
export function holderOf(table: StoredTable, unique: UniqueIndex, row: Row): Row | undefined {
  const prefix = valuesIn(unique, row);
  const texts = prefix && table.indexes.get(unique.name)?.texts({ prefix, limit: 2 });
  return texts?.map((text) => table.decode(text)).find((other) => table.keyOf(other) !== table.keyOf(row));
}

/** The numbers in a row's key that a service could have taken from `context.id`: whole numbers, and texts such as 17 or order-17. */
export function idsIn({ definition }: StoredTable, row: Row): readonly number[] {
  return definition.key.flatMap(({ name, kind }) => {
    const part = row[name];
    const digits = kind === "string" ? /(?:^\D*|[^\p{L}\d])(\d{1,30})$/u.exec(part as string)?.[1] : undefined;
    const id = Number(kind === "number" || kind === "bigint" ? part : digits);
    return id > 0 && id <= IMPORTED_ID_MAX ? [id] : [];
  });
}

function valuesIn({ fields }: UniqueIndex, row: Row | undefined): unknown[] | undefined {
  const values = fields.map((name) => row?.[name]);
  return values.includes(undefined) ? undefined : values;
}
