import { limitsOf } from "../../protocol/replicated/logged-limits.ts";
import type { ApplyContext } from "../../protocol/replicated/state-machine.ts";
import type { StepDefinition } from "../system/migration-steps.ts";
import { runStep } from "../system/run-step.ts";
import type { TreeKey } from "../tables/keys.ts";
import { weightOf } from "../tables/row-sums.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { inBatches, type Work } from "./background-checks.ts";
import { type DryRunMemory, heapToReplace, type StepCost } from "./dry-run-memory.ts";

/**
 * Runs migration steps on a sample of their rows, and says if the heap is too small for all of them. That spares the server
 * a dry run which fills its heap. A sample proves nothing if rows depend on each other, so the full run decides then.
 */
export function* sampledHeapProblem(
  calls: Transactions,
  steps: readonly StepDefinition[],
  context: ApplyContext,
): Work<string | undefined> {
  const { database, code } = calls;
  const memory = database.dryRunMemory as DryRunMemory;
  const limits = limitsOf(context);
  if (database.isOnDisk || code.handlers.versionChanged !== undefined) return undefined;
  if (memory.fitsOneEntry(limits, database.sums.bytes)) return undefined;
  const samples = new Map<StoredTable, ReadonlyMap<TreeKey, number>>();
  for (const table of new Set(steps.map((step) => database.table(step.table.name))))
    samples.set(table, yield* sampleOf(table));
  for (const table of database.stored) table.isFollowed = false;
  const cost: StepCost = { replacedBytes: 0, replacedHeapBytes: 0, growth: 0 };
  try {
    for (const step of steps) {
      const table = database.table(step.table.name);
      yield* inBatches(samples.get(table) ?? [], ([key, factor]) => {
        const old = table.rows.get(key);
        const { bytes } = database.sums;
        calls.run(context, (own) => runStep(calls, step, key, own, () => {}));
        cost.growth += factor * (database.sums.bytes - bytes);
        if (table.rows.get(key) === old) return;
        cost.replacedBytes += factor * weightOf(old);
        cost.replacedHeapBytes += factor * heapToReplace(table, old as RowText);
      });
    }
  } catch {
    // The full run reports the error with all its rows.
    return undefined;
  }
  return database.readCount > 0 ? undefined : memory.estimatedProblem(limits, cost);
}

/**
 * Chooses a row from each equal part of a table's bytes, so that a few long rows cannot distort the result. Each key has the
 * number of such rows that it stands for.
 */
function* sampleOf(table: StoredTable): Work<ReadonlyMap<TreeKey, number>> {
  const sample = new Map<TreeKey, number>();
  const partBytes = table.bytes / SAMPLE_ROWS;
  let part = 0;
  let bytes = 0;
  yield* inBatches(table.rows.tree.walk(), ([key, text]) => {
    bytes += weightOf(text);
    // The place varies from part to part, because a step may change every nth row.
    for (; (part + ((part * GOLDEN_RATIO) % 1)) * partBytes < bytes; part++)
      sample.set(key, (sample.get(key) ?? 0) + partBytes / weightOf(text));
  });
  return sample;
}

const SAMPLE_ROWS = 1_000;
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
