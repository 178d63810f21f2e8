import type { DryRunInput, VersionDryRun } from "../../protocol/replicated/migrator.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { BatchPauses } from "../../shell/time-slice.ts";
import { existsIn } from "../definition.ts";
import { type BackgroundChecks, runInBackground } from "../dry-run/background-checks.ts";
import { KeyChecks } from "../dry-run/key-checks.ts";
import { fitJudge, RowChecks } from "../dry-run/row-checks.ts";
import { queuedJobChecks, storedMessageProblems } from "../dry-run/stored-message-checks.ts";
import { rowsLeftIn } from "../old-formats/former-events.ts";
import { Transactions } from "../transactions/transactions.ts";
import { Findings } from "../upgrades/findings.ts";
import { ACCEPT_LOSS, type RowTarget } from "../upgrades/row-fit.ts";

/**
 * The dry run for cancelling a migration. The undo log restores the locked tables, but commands have kept changing the
 * others, so their rows, jobs and timers must fit the former version as in any rollback.
 */
export async function tryUndo(
  calls: Transactions,
  input: DryRunInput,
  target: RowTarget,
  checks: BackgroundChecks,
): Promise<VersionDryRun> {
  const { code, database, system } = calls;
  const { to, acceptsLoss } = input;
  const { newestBatch } = system.migrations.undoLog;
  // The added tables have been locked all the time, so only `changed` can have left rows in them.
  const former = database.stored.filter(({ definition }) => existsIn(target.version, definition));
  const open = former.filter(({ isClosed }) => !isClosed);
  const undone = database.copyForDryRun(input.heap);
  const locked = former.filter(({ isClosed }) => isClosed).map((table) => undone.counterpartOf(table));
  const findings = new Findings();
  try {
    const problem = await undoAll(new Transactions(code, undone), input);
    if (problem !== undefined) return { steps: [], finish: () => [problem] };
    await reportOnce(new RowChecks(undone, locked, fitJudge(target)), findings);
  } finally {
    undone.release();
  }
  const rollback = target.version < target.from ? { version: target.version, acceptsLoss, isUndo: true } : undefined;
  const rows = await checks.scan(new RowChecks(database, open, fitJudge(target)));
  const queued = await checks.scan(queuedJobChecks(code, database, { rollback }));
  const keys = await checks.scan(new KeyChecks(code, input.kept, rollback));
  return {
    steps: [],
    finish({ context, kept }) {
      if (system.migrations.undoesTo !== to || system.migrations.undoLog.newestBatch !== newestBatch)
        return ["the migration has advanced during the dry run: try again"];
      rows.report(findings);
      const cancelledJobs = acceptsLoss ? 0 : (system.migrations.present?.cancelledJobs ?? 0);
      return [
        ...(cancelledJobs > 0
          ? [`the migration has cancelled jobs (${cancelledJobs}), which would stay lost; ${ACCEPT_LOSS}`]
          : []),
        ...findings.texts,
        ...rowsLeftIn(calls, context, to),
        ...storedMessageProblems(code, kept, database, queued, { context, rollback }),
        ...keys.problems(kept.nowUnixMs),
      ];
    },
  };
}

/** Applies the undo log to a copy, and returns the problem if that fails. */
async function undoAll(calls: Transactions, { from, to, context }: DryRunInput): Promise<string | undefined> {
  const { database } = calls;
  const { undoLog } = calls.system.migrations;
  database.dryRunMemory?.allowBatches();
  try {
    const pauses = new BatchPauses();
    for (let isLeft = true; isLeft; await pauses.afterBatch()) {
      calls.run(context, (own) => {
        database.opensAll = true;
        database.skipChangedBetween(from, to);
        isLeft = undoLog.undoBatch();
        calls.followChanges(own);
        database.opensAll = false;
      });
    }
    return undefined;
  } catch (error) {
    return `a handler changed throws when the rows are put back: ${textOfThrown(error)}`;
  }
}

/** Checks rows that no command can change. */
async function reportOnce(rows: RowChecks, findings: Findings): Promise<void> {
  try {
    await runInBackground(rows.scan());
    rows.report(findings);
  } finally {
    rows.release();
  }
}
