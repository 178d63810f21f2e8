import fc from "fast-check";
import { expect, test } from "vitest";
import type { Chain, ChainFiles } from "../../runtime/server/archive/names.ts";
import { listingOf, restorableSpans } from "../../runtime/server/archive/restorable-spans.ts";
import { planRestore } from "../../runtime/server/archive/restore-plan.ts";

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
    fc.asyncProperty(times, times, async (old, restored) => {
      const all = [history(2, restored), history(1, old)];
      const spans = (await restorableSpans(all, new Set(), none)).filter(({ refusal }) => refusal === undefined);
      for (let atUnixMs = 0; atUnixMs <= 31; atUnixMs++) {
        const plan = await planRestore(listingOf(all, none), { atUnixMs }).catch(none);
        const isListed = spans.some(({ fromUnixMs, toUnixMs }) => fromUnixMs <= atUnixMs && atUnixMs <= toUnixMs);
        expect(isListed, `at ${atUnixMs}`).toBe(plan !== undefined);
      }
    }),
  );
});
