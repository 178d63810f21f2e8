import { expect, test } from "vitest";
import { crossesRelease } from "../../runtime/operations/archive/history/code-changes.ts";
import { planRestore } from "../../runtime/operations/archive/history/restore-plan.ts";
import { type ChainRecord, historyTree } from "../../runtime/operations/archive/history/tree.ts";
import { chainOf } from "../../runtime/operations/archive/names.ts";

const EPOCH = 7;

/** A chain of the only leader, which begins after entry `index`, and has a file for each of `entries`. */
function record(number: number, version: number, index: number, entries: readonly number[]): ChainRecord {
  const chain = chainOf(number, 0, "store", "leader");
  const point = { chain, epoch: EPOCH, atUnixMs: 0 };
  const history = { index, epochs: [{ epoch: EPOCH, index: 1 }], branchIndex: 0, replaces: {}, restores: [] };
  return {
    chain,
    origin: { ...history, cause: number === 1 ? "First" : "Version", atUnixMs: 0, code: { version } },
    snapshot: number === 1 ? { ...point, index, attempt: 1, partCount: 1 } : undefined,
    logs: entries.map((index) => ({ ...point, index, firstIndex: index, firstAtUnixMs: 0, epochBefore: EPOCH })),
  };
}

test.each([
  { where: "the chain of the rollback", before: [2], after: [3] },
  { where: "the chain before it", before: [2, 3], after: [] },
])("a rollback without its snapshot is found if the last entry is in $where", ({ before, after }) => {
  const rolledBack = record(2, 1, 2, after);
  const tree = historyTree([rolledBack, record(1, 2, 1, before)]);
  const plan = planRestore(tree, {})!;
  expect(plan.leaderChanges).toEqual([{ index: 4, isCovered: false, chain: rolledBack.chain }]);
  expect(crossesRelease(tree, plan)).toBe(true);
});
