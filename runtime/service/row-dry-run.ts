import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { CarriedRows, type SchemaChange } from "./carried-rows.ts";
import type { Database } from "./database.ts";
import { existsIn } from "./definition.ts";
import { Findings, lineOfFault } from "./findings.ts";
import type { TreeKey } from "./keys.ts";
import { fitOf, misfitOf, type RowTarget, rowName, visitRows } from "./row-fit.ts";
import type { StoredTable } from "./stored-table.ts";

/** Runs `versionChanged` on a database, and gives the handler these tables. */
export type RunHandler = (database: Database, tables: Database["tables"]) => void;

/** A table as the first step saw it. */
interface SeenTable {
  readonly table: StoredTable;
  /** The keys of the rows that would prevent the change. The handler may still fix them. */
  readonly misfits: Set<TreeKey>;
}

/**
 * The dry run of a version change, on copies of the tables, in two steps. `prepare` takes time in proportion to all
 * rows, and commands continue meanwhile. No entry may come between `finish` and the change, so `finish` checks only the
 * rows that have changed since the first step. Tables with migration steps have a separate dry run.
 */
export class RowDryRun {
  readonly #target: RowTarget;
  readonly #migrated: ReadonlySet<string>;
  readonly #seen: SeenTable[];
  /** By how many bytes the rows grow when they are rewritten. */
  #growth = 0;

  constructor(database: Database, target: RowTarget, passed: ReadonlySet<string>) {
    this.#target = target;
    this.#migrated = passed;
    this.#seen = database.copy().stored.map((table) => ({ table, misfits: new Set() }));
  }

  async prepare(): Promise<void> {
    for (const { table, misfits } of this.#seen) {
      if (!this.#isChecked(table)) continue;
      await visitRows(table, (text, key) => {
        const fit = fitOf(table, text, this.#target);
        if (typeof fit === "number") this.#growth += fit;
        if (misfitOf(table, text, fit, this.#target) !== undefined) misfits.add(key);
      });
    }
  }

  /** `passGrowth`: the bytes that migration steps add to the tables of the new version. */
  finish(
    database: Database,
    change: SchemaChange,
    bytesMax: number,
    passGrowth: number,
    run: RunHandler,
  ): readonly string[] {
    // The change itself needs the heap of the rows that it replaces, so the dry run must not keep them.
    const seen = this.#seen.splice(0);
    const copy = database.copy();
    const findings = new Findings();
    const carried = new CarriedRows(copy, change, this.#migrated, this.#target.acceptsLoss ? new Findings() : findings);
    try {
      run(copy, carried.tables);
    } catch (error) {
      throw new Error(`versionChanged throws${carried.place}: ${textOfThrown(error)}${lineOfFault(error)}`, {
        cause: error,
      });
    }
    carried.check();
    for (const [position, table] of copy.stored.entries()) {
      if (this.#isChecked(table)) this.#recheck(table, seen[position] as SeenTable, findings);
      else if (!existsIn(change.to, table.definition)) this.#leave(table, findings);
    }
    const bytes = copy.sums.bytes + this.#growth + passGrowth;
    if (bytes <= Math.max(bytesMax, database.sums.bytes)) return findings.texts;
    return [...findings.texts, `the tables would grow to ${bytes} bytes: raise limits.tablesBytesMax (${bytesMax})`];
  }

  #isChecked({ definition }: StoredTable): boolean {
    return existsIn(this.#target.version, definition) && !this.#migrated.has(definition.name);
  }

  #recheck(table: StoredTable, seen: SeenTable, findings: Findings): void {
    const look = (key: TreeKey) => {
      const [old, text] = [seen.table.rows.tree.get(key), table.rows.tree.get(key)];
      const [oldFit, fit] = [old, text].map((one) => (one === undefined ? 0 : fitOf(table, one, this.#target)));
      if (typeof oldFit === "number") this.#growth -= oldFit;
      if (typeof fit === "number") this.#growth += fit;
      const problem = text === undefined ? undefined : misfitOf(table, text, fit ?? 0, this.#target);
      if (problem !== undefined) findings.add(`misfit ${table.definition.name}`, problem);
    };
    for (const key of seen.misfits) look(key);
    table.rows.differences(seen.table.rows, (key) => seen.misfits.has(key) || look(key));
  }

  /**
   * The rows of a removed table are deleted after the change. Those of a table that is too new would stay, unless a
   * migration step converts them.
   */
  #leave(table: StoredTable, findings: Findings): void {
    this.#growth -= table.bytes;
    // The dry run of the steps knows which rows they leave.
    if (this.#migrated.size === 0) findStranded(table, this.#target.version, findings);
  }
}

/** Reports the rows of a table that is newer than the version of a rollback. */
export function findStranded(table: StoredTable, version: number, findings: Findings): void {
  const { name, since } = table.definition;
  for (const text of since > version ? table.rows.walk({}) : []) {
    findings.add(
      `stranded ${name}`,
      () =>
        `${rowName(table, table.decode(text))} is in a table that version ${version} of the schema lacks: let ` +
        "versionChanged or a migration's down copy what is needed, and delete the rows",
    );
  }
}
