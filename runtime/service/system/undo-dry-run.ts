import type { DryRunInput, VersionDryRun } from "../../protocol/replicated/migrator.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { nextTurn } from "../../shell/next-turn.ts";
import { existsIn } from "../definition.ts";
import { RowDryRun } from "../row-dry-run.ts";
import { ACCEPT_LOSS, type RowTarget } from "../row-fit.ts";
import { storedMessageProblems } from "../stored-message-checks.ts";
import type { StoredTable } from "../stored-table.ts";
import { Transactions } from "../transactions.ts";
import { rowsLeftIn } from "./change-checks.ts";
import type { SystemRules } from "./system-rules.ts";

/**
 * The dry run for cancelling a migration. The undo log restores the locked tables, but commands have kept changing the
 * others, so their rows, jobs and timers must fit the former version as in any rollback.
 */
export async function tryUndo(
  present: () => Transactions,
  { from, to, context, acceptsLoss }: DryRunInput,
  target: RowTarget,
): Promise<VersionDryRun> {
  const { code, database } = present();
  const undone = new Transactions(code, database.copy());
  const { undoLog } = (undone.system as SystemRules).migrations;
  const { newestBatch } = undoLog;
  try {
    for (let isLeft = true; isLeft; await nextTurn()) {
      undone.run(context, (own) => {
        undone.database.opensAll = true;
        undone.database.skipChangedBetween(from, to);
        isLeft = undoLog.undoBatch();
        undone.followChanges(own);
        undone.database.opensAll = false;
      });
    }
  } catch (error) {
    return { steps: [], finish: () => [`a handler changed throws when the rows are put back: ${textOfThrown(error)}`] };
  }
  // These tables have been locked all the time, so only `changed` can have left rows in them.
  const added = code.definition.tables.filter((table) => !existsIn(target.version, table));
  const rows = new RowDryRun(undone.database, target, new Set(added.map(({ name }) => name)));
  await rows.prepare();
  return {
    steps: [],
    finish({ context, kept }) {
      const { database } = present();
      const system = present().system as SystemRules;
      if (system.migrations.undoesTo !== to || system.migrations.undoLog.newestBatch !== newestBatch)
        return ["the migration has advanced during the dry run: try again"];
      const copy = database.copy();
      for (const [position, table] of copy.stored.entries())
        if (database.stored[position]?.isClosed) table.copyFrom(undone.database.stored[position] as StoredTable);
      const change = { from: target.from, to: target.version, isRewriting: false };
      const rollback = change.to < change.from ? { version: change.to, acceptsLoss, isUndo: true } : undefined;
      const cancelledJobs = acceptsLoss ? 0 : (system.migrations.present?.cancelledJobs ?? 0);
      return [
        ...(cancelledJobs > 0
          ? [`the migration has cancelled jobs (${cancelledJobs}), which would stay lost; ${ACCEPT_LOSS}`]
          : []),
        ...rows.finish(copy, change, Number.POSITIVE_INFINITY, 0, () => {}),
        ...(to < system.since ? rowsLeftIn(system) : []),
        ...storedMessageProblems(code, kept, database, { context, rollback }),
      ];
    },
  };
}
