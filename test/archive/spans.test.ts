import * as fc from "fast-check";
import { expect, test } from "vitest";
import { restorableSpans } from "../../runtime/operations/archive/history/restorable-spans.ts";
import { planRestore } from "../../runtime/operations/archive/history/restore-plan.ts";
import { historyTree } from "../../runtime/operations/archive/history/tree.ts";
import type { Chain, ChainFiles } from "../../runtime/operations/archive/names.ts";
import { withGuessedOrigins } from "../../runtime/operations/archive/old-formats/guessed-origins.ts";

const FILE_RESTORE = 100_000_009;

function treeOf(all: readonly ChainFiles[]) {
  const listed = all.map((files) => ({ ...files, origin: undefined }));
  return historyTree(withGuessedOrigins(listed, new Map([[FILE_RESTORE, "Restore"]])));
}

/** A history that continues entry 1 of epoch 1. It has a snapshot at the first time, and an entry at each later one. */
function history(epoch: number, [began = 0, ...times]: readonly number[]): ChainFiles {
  const chain: Chain = { name: `${epoch}`, number: epoch, beganAtUnixMs: began, storeId: "s", writer: `${epoch}` };
  const logs = times.map((atUnixMs, at) => {
    const index = epoch + at + 1;
    return { chain, firstIndex: index, index, epochBefore: epoch, epoch, firstAtUnixMs: atUnixMs, atUnixMs };
  });
  return { chain, snapshot: { chain, index: epoch, epoch, atUnixMs: began, attempt: 1, partCount: 1 }, logs };
}

test("the spans have exactly the times that a restore accepts, even if two histories overlap", async () => {
  const times = fc.uniqueArray(fc.nat(30), { minLength: 2 }).map((all) => all.toSorted((a, b) => a - b));
  const none = async () => undefined;
  await fc.assert(
    fc.property(times, times, async (old, restored) => {
      const all = [history(2, restored), history(1, old)];
      const spans = restorableSpans(treeOf(all), new Set()).filter(({ refusal }) => refusal === undefined);
      for (let atUnixMs = 0; atUnixMs <= 31; atUnixMs++) {
        const plan = await Promise.resolve()
          .then(() => planRestore(treeOf(all), { atUnixMs }))
          .catch(none);
        const isListed = spans.some(({ fromUnixMs, toUnixMs }) => fromUnixMs <= atUnixMs && atUnixMs <= toUnixMs);
        expect(isListed, `at ${atUnixMs}`).toBe(plan !== undefined);
      }
    }),
  );
});

test("the time between the restore of a backup file and its first snapshot is no damage", () => {
  const { chain, snapshot, logs } = history(FILE_RESTORE, [20, 21, 23, 25]);
  const restored = {
    chain,
    snapshot: { ...snapshot!, ...logs[1]! },
    logs: logs.with(0, { ...logs[0]!, epochBefore: 1 }),
  };
  expect(restorableSpans(treeOf([restored, history(1, [0, 5])]), new Set())).toEqual([
    { fromUnixMs: 0, toUnixMs: 5 },
    { fromUnixMs: 23, toUnixMs: 25 },
  ]);
});
