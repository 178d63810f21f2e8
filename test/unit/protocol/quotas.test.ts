import * as fc from "fast-check";
import { expect, test } from "vitest";
import { refusedError } from "../../../runtime/protocol/client/call-errors.ts";
import { IdempotencyKeys } from "../../../runtime/protocol/replicated/keys/idempotency-keys.ts";
import { limits } from "../../../runtime/protocol/replicated/limits.ts";
import { SharedBucket } from "../../../runtime/protocol/server/quotas/shared-bucket.ts";
import { printRefusal } from "../../../runtime/protocol/shared/old-protocols/error-texts.ts";
import { overloadRefusal } from "../../../runtime/protocol/shared/overload.ts";

test.each([0, 1, 5])("%i greedy accounts leave a modest one its rate, and get the rest in equal parts", (count) => {
  const bucket = new SharedBucket({ perSecond: 100, burst: 100 }, 0);
  const served = new Map<string, number>();
  const ask = (account: string, now: number): boolean => {
    if (bucket.quotaWaitMs(account, now) > 0 || bucket.waitMs(now) > 0) return false;
    bucket.take(1, account);
    served.set(account, (served.get(account) ?? 0) + 1);
    return true;
  };
  for (let now = 0; now < 100_000; now += 5) {
    for (let greedy = 0; greedy < count; greedy++) ask(`greedy ${(greedy + now / 5) % count}`, now);
    if (now % 100 === 0) ask("modest", now);
  }
  expect(served.get("modest")).toBe(1_000);
  for (let greedy = 0; greedy < count; greedy++) {
    expect(((served.get(`greedy ${greedy}`) ?? 0) * count) / 9_000).toBeCloseTo(1, 1);
  }
});

test("an account has its share of a rate again exactly after the time that it is told", async () => {
  const takes = fc.array(fc.tuple(fc.constantFrom("a", "b", undefined), fc.integer({ min: 1, max: 40 }), fc.nat(300)));
  await fc.assert(
    fc.property(takes, (takes) => {
      const bucket = new SharedBucket({ perSecond: 7, burst: 50.5 }, 0);
      let now = 0;
      for (const [account, count, pauseMs] of takes) {
        now += pauseMs;
        bucket.waitMs(now);
        bucket.take(count, account);
      }
      bucket.take(30, "a");
      const waitMs = bucket.quotaWaitMs("a", now);
      if (waitMs > 2) expect(bucket.quotaWaitMs("a", now + waitMs - 2)).toBeGreaterThan(0);
      expect([bucket.quotaWaitMs("a", now + waitMs + 1), bucket.waitMs(now + waitMs + 1)]).toEqual([0, 0]);
    }),
  );
});

test("an owner has room for a key exactly at the time that is forecast", async () => {
  const owners = fc.constantFrom("user ann", "user bob", "key");
  const added = fc.array(fc.tuple(owners, fc.integer({ min: 1, max: 1_000 })), { minLength: 20, maxLength: 60 });
  await fc.assert(
    fc.property(added, owners, (added, asking) => {
      const keys = new IdempotencyKeys({ ...limits, idempotencyKeysBytesMax: 3_000 });
      for (const [index, [owner, expiresAt]] of added.entries()) {
        keys.add({ owner, name: `k${index}`, fingerprint: 0, index, result: undefined, expiresAt });
      }
      const at = keys.capacityAt(keys.groupOf(asking), 100);
      expect(keys.capacityAt(keys.groupOf(asking), 1)).toBe(Math.min(...added.map(([, expiresAt]) => expiresAt)));
      expect([keys.freeCapacity(asking, at - 1), keys.freeCapacity(asking, at)]).toEqual([false, true]);
    }),
  );
});

test("a client reads the time to wait from any shortage, and takes any other text after the mark for no wait", async () => {
  await fc.assert(
    fc.property(fc.string(), fc.boolean(), fc.maxSafeNat(), (limit, isQuota, retryAfterMs) => {
      const detail = printRefusal(overloadRefusal({ limit, isQuota, retryAfterMs }));
      expect(refusedError("query", { type: "InvalidRequest", detail })).toMatchObject({ retryAfterMs });
      const other = refusedError("command", { type: "Unsupported", detail: `${detail}${limit}.` });
      expect(other).toMatchObject({ code: "ERR_OVERLOADED", retryAfterMs: 0 });
    }),
  );
});
