import type { Tree } from "../../state/tree.ts";
import type { Database } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { Finding, Findings } from "../upgrades/findings.ts";
import { fitOf, misfitOf, type RowTarget } from "../upgrades/row-fit.ts";
import { BATCH_ITEMS, type BackgroundCheck, inBatches, runAtOnce, type Work } from "./background-checks.ts";
import { TrackedCopy } from "./tracked-copy.ts";

/** Says by how many bytes a row grows in a change of version, and why it prevents the change. */
export type RowJudge = (
  table: StoredTable,
  text: RowText,
) => { readonly growth: number; readonly finding: Finding | undefined };

/** Judges each row of some tables, and later only the rows that have changed. */
export class RowChecks implements BackgroundCheck {
  growth = 0;
  readonly #judge: RowJudge;
  /** The keys of the rows that would prevent the change, each with the kind of its finding. */
  readonly #misfits: ReadonlyMap<StoredTable, Tree>;
  readonly #countsByKind = new Map<string, number>();
  #seen: TrackedCopy;

  constructor(database: Database, tables: readonly StoredTable[], judge: RowJudge) {
    this.#judge = judge;
    this.#misfits = new Map(tables.map((table) => [table, table.rows.tree.scratch()]));
    this.#seen = new TrackedCopy(database, tables);
  }

  *scan(): Work {
    for (const [original, misfits] of this.#misfits) {
      const table = this.#seen.database.counterpartOf(original);
      yield* inBatches(table.rows.tree.walk(), ([key, text]) => this.#add(table, misfits, key, text));
    }
  }

  *catchUp(): Work {
    const earlier = this.#seen;
    this.#seen = earlier.next();
    try {
      for (const [original, misfits] of this.#misfits) {
        const before = earlier.database.counterpartOf(original);
        const table = this.#seen.database.counterpartOf(original);
        yield* inBatches(earlier.changedKeys(table), (key) => {
          const old = before.rows.tree.get(key);
          if (old !== undefined) this.growth -= this.#judge(before, old).growth;
          this.#forget(misfits, key);
          const text = table.rows.tree.get(key);
          if (text !== undefined) this.#add(table, misfits, key, text);
        });
      }
    } finally {
      earlier.release();
    }
  }

  /** Follows the changes of a copy from now on. The copy must have the present rows. */
  moveTo(copy: Database): void {
    runAtOnce(this.catchUp());
    this.#seen.release();
    const tables = Array.from(this.#misfits.keys(), (table) => copy.counterpartOf(table));
    this.#seen = new TrackedCopy(copy, tables);
  }

  /** Adds the findings for the present rows. It reads a batch of each table's misfits, and only counts the others. */
  report(findings: Findings): void {
    runAtOnce(this.catchUp());
    const unread = new Map(this.#countsByKind);
    for (const [original, misfits] of this.#misfits) {
      const table = this.#seen.database.counterpartOf(original);
      let count = 0;
      for (const [key, kind] of misfits.walk()) {
        addCount(unread, kind, -1);
        // A duplicate in a unique index is fixed when the other row changes.
        const { finding } = this.#judge(table, table.rows.tree.get(key) as RowText);
        if (finding === undefined) continue;
        findings.add(finding.kind, finding.text);
        count += 1;
        if (count === BATCH_ITEMS) break;
      }
    }
    for (const [kind, count] of unread) findings.addOthers(kind, count);
  }

  release(): void {
    this.#seen.release();
    for (const misfits of this.#misfits.values()) misfits.release();
  }

  #add(table: StoredTable, misfits: Tree, key: TreeKey, text: RowText): void {
    const { growth, finding } = this.#judge(table, text);
    this.growth += growth;
    if (finding === undefined) return;
    misfits.replace(key, undefined, finding.kind);
    addCount(this.#countsByKind, finding.kind, 1);
  }

  #forget(misfits: Tree, key: TreeKey): void {
    const kind = misfits.get(key);
    if (kind === undefined) return;
    misfits.replace(key, kind, undefined);
    addCount(this.#countsByKind, kind, -1);
  }
}

/** Judges whether the rows of the service's own tables can be rewritten in a version. */
export function fitJudge(target: RowTarget): RowJudge {
  return (table, text) => {
    const fit = fitOf(table, text, target);
    const problem = misfitOf(table, text, fit, target);
    return {
      growth: typeof fit === "number" ? fit : 0,
      finding: problem && { kind: table.definition.name, text: problem },
    };
  };
}

function addCount(counts: Map<string, number>, kind: string, change: number): void {
  counts.set(kind, (counts.get(kind) ?? 0) + change);
}
