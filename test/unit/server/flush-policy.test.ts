import { describe, expect, test } from "vitest";
import { FlushPolicy } from "../../../runtime/storage/engine/lmdb/flush-policy.ts";

describe("the event loop flushes", () => {
  /** Flushes that follow each other at once. Returns whether each was on the event loop. */
  function run(
    policy: FlushPolicy,
    clock: { now: number },
    count: number,
    diskMs: (number: number) => number,
    turnMs = 0,
  ): boolean[] {
    return Array.from({ length: count }, (_, number) => {
      const isOnLoop = policy.isOnLoop(100, clock.now);
      const busyMs = isOnLoop ? 0 : turnMs;
      const ms = Math.max(diskMs(number), busyMs);
      policy.flushed(clock.now, clock.now + ms, busyMs);
      clock.now += ms + 0.1;
      return isOnLoop;
    });
  }

  function running(): readonly [FlushPolicy, { now: number }] {
    const [policy, clock] = [new FlushPolicy(), { now: 0 }];
    expect(run(policy, clock, 100, () => 0.2).indexOf(true)).toBe(21);
    return [policy, clock];
  }

  test("only short records", () => {
    const [policy, clock] = running();
    expect([16_384, 16_385].map((length) => policy.isOnLoop(length, clock.now))).toEqual([true, false]);
  });

  test("also after a short pause, but not at once after a long one", () => {
    const [policy, clock] = running();
    clock.now += 50;
    expect(run(policy, clock, 60, () => 0.2)).not.toContain(false);
    clock.now += 1_000;
    expect(run(policy, clock, 60, () => 0.2).indexOf(true)).toBe(21);
  });

  test("nothing in a service with few commands, where that would save too little", () => {
    const [policy, clock] = [new FlushPolicy(), { now: 0 }];
    for (let count = 0; count < 1_000; count++) {
      clock.now += 20;
      expect(run(policy, clock, 1, () => 0.2)).toEqual([false]);
    }
  });

  test("although clients query now and then", () => {
    const [policy, clock] = running();
    for (let count = 0; count < 1_000; count++) {
      policy.queried();
      expect(run(policy, clock, 4, () => 0.2)).not.toContain(false);
    }
  });

  test("nothing while queries are as frequent as flushes, and again soon afterwards", () => {
    const [policy, clock] = running();
    const onLoop = Array.from({ length: 1_000 }, () => {
      policy.queried();
      return run(policy, clock, 1, () => 0.2)[0];
    });
    expect(onLoop.slice(40)).not.toContain(true);
    expect(run(policy, clock, 100, () => 0.2).slice(25)).not.toContain(false);
  });

  test("although other work kept the loop from seeing the end of a thread's flush for long", () => {
    const [policy, clock] = running();
    policy.flushed(clock.now, clock.now + 50, 50);
    clock.now += 50;
    expect(run(policy, clock, 10, () => 0.2)).not.toContain(false);
  });

  test.each([1, 5, 1_000])(
    "only the first stall if every %i. flush takes 2 s, and again when the disk is well",
    (period) => {
      const [policy, clock] = running();
      const onLoop = run(policy, clock, 12 * period, (number) => (number % period === 0 ? 2_000 : 0.2));
      expect(onLoop.lastIndexOf(true)).toBe(0);
      clock.now += 600_000;
      expect(run(policy, clock, 200, () => 0.2)).toContain(true);
    },
  );

  test("nothing on a disk that is always a little slow", () => {
    expect(run(new FlushPolicy(), { now: 0 }, 500, () => 2)).not.toContain(true);
    expect(run(new FlushPolicy(), { now: 0 }, 500, () => 2, 1)).not.toContain(true);
  });

  test("on a quick disk, although a busy loop sees the end of each thread's flush late", () => {
    const [policy, clock] = [new FlushPolicy(), { now: 0 }];
    run(policy, clock, 500, () => 2);
    expect(run(policy, clock, 500, () => 0.2, 3).slice(250)).not.toContain(false);
  });

  test("seldom on a slow disk that a busy loop hides", () => {
    const onLoop = run(new FlushPolicy(), { now: 0 }, 2_000, () => 2, 3);
    expect(onLoop.filter(Boolean).length).toBeLessThan(120);
  });
});
