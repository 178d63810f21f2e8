import { existsIn } from "../definition.ts";
import type { ServiceCode } from "../service-code.ts";
import { migrationStepsOf } from "../system/migration-steps.ts";
import type { Database, RowGuard } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import { ACCEPT_LOSS, storedRowName } from "../upgrades/row-fit.ts";

/** The writes of `versionChanged` to one table. */
interface Writes {
  /** How many rows the handler has added, or replaced after reading them. Only those can be copies that lose no other row. */
  copyCount: number;
  /** The first row that the handler has replaced without reading it, which may show that two rows share a key. */
  replaced: RowText | undefined;
}

/**
 * Observes `versionChanged` in an upgrade that removes a table without a step, which only the long form can do. If the handler reads
 * that table, or the upgrade adds one, the handler must copy or delete each row. It is one call for all rows, so this class counts.
 */
export class CarriedRows implements RowGuard {
  readonly #removed: readonly StoredTable[];
  readonly #isMoving: (table: StoredTable) => boolean;
  readonly #read = new Set<RowText>();
  readonly #writes = new Map<StoredTable, Writes>();

  /** `database` is the draft. */
  constructor(code: ServiceCode, database: Database, from: number, to: number) {
    const [before, after] = [code.schemaVersionOf(from), code.schemaVersionOf(to)];
    const steps = migrationStepsOf(code, from, to);
    const hasStep = ({ definition }: StoredTable) => steps.some(({ table }) => table === definition);
    const isGone = ({ definition }: StoredTable) => !existsIn(after, definition) && definition.since <= after;
    const addsTable = database.stored.some(({ definition: { since } }) => before < since && since <= after);
    // Old versions of hawser went on after `versionChanged` had thrown, and left such rows behind.
    const isLeftBehind = ({ definition }: StoredTable) =>
      (definition.removed as number) <= before && database.system.migration.first() === undefined;
    this.#removed = database.stored.filter((table) => isGone(table) && !hasStep(table));
    this.#isMoving = (table) => addsTable || isLeftBehind(table);
  }

  read(text: RowText): void {
    if (this.#removed.length > 0) this.#read.add(text);
  }

  put(table: StoredTable, _key: TreeKey, old: RowText | undefined): void {
    const writes = this.#writes.getOrInsert(table, { copyCount: 0, replaced: undefined });
    if (old === undefined || this.#read.has(old)) writes.copyCount += 1;
    else writes.replaced ??= old;
  }

  patched(): void {}

  /** Call this when the steps have ended, which may have left rows in a table of a skipped version. */
  problems(): readonly string[] {
    return this.#removed.flatMap((table) => {
      const problem = this.#problemOf(table);
      return problem === undefined ? [] : `${problem}; ${ACCEPT_LOSS}`;
    });
  }

  #problemOf(removed: StoredTable): string | undefined {
    const { tree } = removed.rows;
    const unread = Iterator.from(tree.walk()).find(([, text]) => !this.#read.has(text));
    const isRead = this.#read.size > 0 && Iterator.from(tree.walk()).some(([, text]) => this.#read.has(text));
    if (!isRead && !this.#isMoving(removed)) return undefined;
    const advice = "copy or delete each row there, or give the table a step";
    if (unread !== undefined)
      return `${storedRowName(removed, unread[1])} would be deleted, although versionChanged has not read it: ${advice}`;
    const all = [...this.#writes];
    const hasWholeCopy = all.some(([, { copyCount }]) => copyCount >= tree.size);
    for (const [table, { copyCount, replaced }] of all) {
      // A single row that is written again and again counts the progress.
      if (replaced === undefined || copyCount >= tree.size || (copyCount <= 1 && hasWholeCopy)) continue;
      const cure = "give the rows different keys, or call has() or get() before a put that is meant to replace a row";
      return `versionChanged writes ${storedRowName(table, replaced)} twice, so the first one would be lost: ${cure}`;
    }
    const copyCount = all.reduce((sum, [, writes]) => sum + writes.copyCount, 0);
    if (copyCount >= tree.size) return undefined;
    return `versionChanged writes only ${copyCount} rows for the ${tree.size} of ${removed.definition.name}, which would be deleted: ${advice}`;
  }
}
