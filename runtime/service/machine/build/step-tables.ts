/** The tables as `versionChanged`, migration steps and `changed` see them during a build. */
import { existsIn } from "../definition.ts";
import type { Database, RowGuard, RowMeter } from "../tables/database.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import type { Table } from "../tables/table-types.ts";
import { RowFields } from "./row-fields.ts";
import type { StepRun } from "./step-run.ts";

type AnyTable = Table<Row, unknown[]>;
type Tables = Database["tables"];

/** The tables by name. `tableOf` is asked at each use, because a table's state changes as the build goes on. */
export function tablesBy(database: Database, tableOf: (name: string) => AnyTable): Tables {
  const tables = {};
  for (const name of Object.keys(database.tables))
    Object.defineProperty(tables, name, { enumerable: true, get: () => tableOf(name) });
  return tables;
}

/** Fails the build, even if the handler catches the error. */
export function notMigrated(database: Database, table: string, step: string): Error {
  return database.failCall(new Error(`${step} has not yet migrated all rows of ${table}: read before.${table}`));
}

/**
 * A table while its step rebuilds it. It has the rows up to the step's own, and refuses any question whose answer would
 * depend on a later row. An index on a new field is complete as it is, because no later row has that field yet.
 */
export function tableInProgress(database: Database, run: StepRun): AnyTable {
  const { definition, rows } = run.table;
  const plain = database.tables[definition.name] as AnyTable;
  const refuse = (): never => {
    throw notMigrated(database, definition.name, run.counts.name);
  };
  /** Returns the step's own row if the key is that row's, and the step has not written it. */
  const unwrittenAt = (parts: readonly unknown[]) => {
    const key = rows.keys.ofParts(parts);
    const { own = refuse() } = run;
    if (key > own.key) refuse();
    return key === own.key && (!own.isInTable || rows.get(key) === own.text) ? own : undefined;
  };
  const scans = { range: refuse, iterate: refuse, count: refuse, page: refuse };
  const indexes = Object.entries(definition.indexes).map(([name, fields]) => {
    const isNew = fields.some((field) => run.addedNames.includes(field.name));
    return [name, isNew ? Reflect.get(plain, name) : { ...scans, get: refuse }];
  });
  return {
    ...scans,
    insert: plain.insert,
    patch(...given: unknown[]) {
      const own = unwrittenAt(given.slice(0, -1));
      if (own !== undefined) {
        run.checkGiven({ ...run.oldRow(own), ...(given.at(-1) as Row) });
        run.placeOldRow();
      }
      return plain.patch(...(given as [never]));
    },
    ...Object.fromEntries(indexes),
    get(...key) {
      const own = unwrittenAt(key);
      return own === undefined ? plain.get(...key) : run.oldRow(own);
    },
    has: (...key) => unwrittenAt(key) !== undefined || plain.has(...key),
    put: plain.put,
    delete(...key) {
      if (unwrittenAt(key) !== undefined) run.placeOldRow();
      return plain.delete(...key);
    },
    get size() {
      return refuse();
    },
  };
}

/** A copy of the tables that never changes, with the fields of one version. Reads count against the call on `database`. */
export class EarlierTables {
  readonly tables: Tables;
  readonly #copy: Database;

  constructor(database: Database, version: number) {
    const copy = database.copy();
    const views = new Map<StoredTable, (row: Row) => Row>();
    const viewOf = ({ definition }: StoredTable) => new RowFields(database.definition, definition).viewIn(version);
    const running = () => database.meter as RowMeter;
    copy.isDraft = true;
    copy.cursorCiphers = database.cursorCiphers;
    copy.rowView = (table, row) => views.getOrInsertComputed(table, viewOf)(row);
    copy.meter = new Proxy({} as RowMeter, {
      get: (_, name) => (name === "reads" ? (length: number) => running().reads(length) : Reflect.get(running(), name)),
    });
    const names = copy.stored.flatMap(({ definition }) => (existsIn(version, definition) ? [definition.name] : []));
    this.tables = Object.fromEntries(names.map((name) => [name, copy.tables[name] as AnyTable]));
    this.#copy = copy;
  }

  observe(observer: RowGuard | undefined): void {
    this.#copy.guard = observer;
  }

  /** The tables can be read only within this call. */
  during(run: () => void): void {
    this.#copy.read(undefined, run);
  }

  release(): void {
    this.#copy.release();
  }
}
