import type { BuildChecks, BuildInput } from "../../../../protocol/replicated/migrator.ts";
import { textOfThrown } from "../../../../protocol/shared/thrown-text.ts";
import { Draft } from "../../build/draft.ts";
import type { SlicedTask } from "../../build/sliced-task.ts";
import { existsIn } from "../../definition.ts";
import { Transactions } from "../../transactions/transactions.ts";
import { Findings } from "../../upgrades/findings.ts";
import { KeyChecks } from "../../upgrades/key-checks.ts";
import { checkFit } from "../../upgrades/row-checks.ts";
import { ACCEPT_LOSS } from "../../upgrades/row-fit.ts";
import { checkQueuedJobs, storedMessageProblems } from "../../upgrades/stored-message-checks.ts";
import { rowsLeftIn } from "../former-events.ts";

/**
 * Why a migration that 0.5.0 has begun cannot be cancelled. The undo log restores the locked tables, but commands have kept
 * changing the others, so their rows, jobs and timers must fit the former version as in any rollback.
 */
export function* undoProblems(
  calls: Transactions,
  input: BuildInput,
  checks: BuildChecks,
): SlicedTask<readonly string[]> {
  const { code, database, system } = calls;
  const { from, to, context } = input;
  const { acceptsLoss, kept, logFormat } = checks;
  const target = { from: code.schemaVersionOf(from), version: code.schemaVersionOf(to), acceptsLoss };
  const findings = new Findings();
  const undone = new Draft(database);
  try {
    const problem = yield* undoAll(new Transactions(code, undone.database), input);
    if (problem !== undefined) return [problem];
    for (const table of undone.database.stored)
      if (existsIn(target.version, table.definition)) yield* checkFit(undone.database, table, target, findings);
  } finally {
    undone.release();
  }
  const rollback = target.version < target.from ? { version: target.version, acceptsLoss, isUndo: true } : undefined;
  yield* checkQueuedJobs(code, database, findings, { rollback });
  const keys = new KeyChecks(code, kept, rollback);
  yield* keys.scan();
  const cancelledJobs = acceptsLoss ? 0 : (system.migrations.present?.cancelledJobs ?? 0);
  return [
    ...(cancelledJobs > 0
      ? [`the migration has cancelled jobs (${cancelledJobs}), which would stay lost; ${ACCEPT_LOSS}`]
      : []),
    ...rowsLeftIn(database, logFormat, to),
    ...storedMessageProblems(code, kept, database, findings, { context, rollback }),
    ...keys.problems(),
  ];
}

/** Applies the undo log to a copy, and returns the problem if that fails. */
function* undoAll(calls: Transactions, { from, to, context }: BuildInput): SlicedTask<string | undefined> {
  const { database } = calls;
  const { undoLog } = calls.system.migrations;
  try {
    for (let isLeft = true; isLeft; yield) {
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
