import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { CarriedRows, type SchemaChange } from "./carried-rows.ts";
import type { Database } from "./database.ts";
import { Findings } from "./findings.ts";
import { fitOf, hasTable, type RowTarget, rowName, visitRows } from "./row-fit.ts";
import { weightOf } from "./row-sums.ts";
import type { RowText } from "./row-text.ts";
import type { StoredTable } from "./stored-table.ts";

/** Runs `versionChanged` on a database, and gives the handler these tables. */
export type RunHandler = (database: Database, tables: Database["tables"]) => void;

/**
 * Tries a change of version on copies of the tables, in two steps. `lookAhead` takes time in proportion to all rows, and
 * commands go on meanwhile. No entry may come between `finish` and the change, so it looks only at the rows that differ
 * from those of the first step.
 */
export class RowTrial {
  readonly #target: RowTarget;
  readonly #seen: StoredTable[];
  /** The rows of the first step that do not fit. The handler may still mend them. */
  readonly #misfits = new Set<RowText>();
  /** By how many bytes the rows grow when they are written anew. */
  #growth = 0;

  constructor(database: Database, target: RowTarget) {
    this.#target = target;
    this.#seen = [...database.copy().stored];
  }

  async lookAhead(): Promise<void> {
    for (const table of this.#seen) {
      if (!hasTable(this.#target.version, table.definition)) continue;
      await visitRows(table, (text) => {
        const fit = fitOf(table, text, this.#target);
        if (typeof fit === "number") this.#growth += fit;
        else this.#misfits.add(text);
      });
    }
  }

  finish(database: Database, change: SchemaChange, bytesMax: number, run: RunHandler): readonly string[] {
    // The change itself needs the heap of the rows that it replaces, so the trial must not keep them.
    const seen = this.#seen.splice(0);
    const copy = database.copy();
    const findings = new Findings();
    const carried = new CarriedRows(copy, change, this.#target.acceptsLoss ? new Findings() : findings);
    try {
      run(copy, carried.tables);
    } catch (error) {
      throw new Error(`versionChanged throws${carried.place}: ${textOfThrown(error)}`, { cause: error });
    }
    carried.check();
    for (const [position, table] of copy.stored.entries()) {
      if (hasTable(change.to, table.definition)) this.#recheck(table, seen[position] as StoredTable, findings);
      else this.#leave(table, findings);
    }
    const bytes = copy.sums.bytes + this.#growth;
    if (bytes <= Math.max(bytesMax, database.sums.bytes)) return findings.texts;
    return [...findings.texts, `the tables would grow to ${bytes} bytes: raise limits.tablesBytesMax (${bytesMax})`];
  }

  /** Walks both trees side by side. An unchanged row is the same string in both, so it costs one comparison. */
  #recheck(table: StoredTable, seen: StoredTable, findings: Findings): void {
    const forget = (text: RowText) => {
      const fit = fitOf(table, text, this.#target);
      if (typeof fit === "number") this.#growth -= fit;
    };
    const earlier = seen.rows.tree.entries();
    let old = earlier.next();
    for (const [key, text] of table.rows.tree.entries()) {
      let isSame = false;
      for (; !old.done && old.value[0] <= key; old = earlier.next()) {
        isSame = old.value[1] === text;
        if (!isSame) forget(old.value[1]);
      }
      if (isSame && !(this.#misfits.size > 0 && this.#misfits.has(text))) continue;
      const fit = fitOf(table, text, this.#target);
      const { version } = this.#target;
      if (typeof fit === "number") this.#growth += fit;
      else {
        const problem = () =>
          `${rowName(table, table.decode(text))} does not fit version ${version} of the schema: ${fit}`;
        findings.add(`misfit ${table.definition.name}`, problem);
      }
    }
    for (; !old.done; old = earlier.next()) forget(old.value[1]);
  }

  /** The rows of a removed table are deleted after the change. Those of a table that is too new would stay. */
  #leave(table: StoredTable, findings: Findings): void {
    const { version } = this.#target;
    const { name, since } = table.definition;
    for (const text of table.rows.tree.values()) {
      this.#growth -= weightOf(text);
      if (since <= version) continue;
      findings.add(
        `stranded ${name}`,
        () =>
          `${rowName(table, table.decode(text))} is in a table that version ${version} of the schema lacks: let ` +
          "versionChanged copy what is needed, and delete the rows",
      );
    }
  }
}
