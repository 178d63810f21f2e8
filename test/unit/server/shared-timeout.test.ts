import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SharedTimeout } from "../../../runtime/shared/shell/shared-timeout.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const never = new Promise<never>(() => {});

test("each wait ends at its own time, with one timer for all", async () => {
  const timeout = new SharedTimeout(() => 100);
  const began = performance.now();
  const endsAt = () => timeout.limit(never, performance.now()).then(() => performance.now() - began);
  expect(await timeout.limit(Promise.resolve(7), began)).toBe(7);
  await vi.advanceTimersByTimeAsync(30);
  const first = endsAt();
  await vi.advanceTimersByTimeAsync(30);
  const second = endsAt();
  expect(vi.getTimerCount()).toBe(1);
  await vi.advanceTimersByTimeAsync(1_000);
  expect([await first, await second, vi.getTimerCount()]).toEqual([130, 160, 0]);
});

test("an error is passed on, and one that comes too late is ignored", async () => {
  const timeout = new SharedTimeout(() => 100);
  await expect(timeout.limit(Promise.reject(new Error("early")), performance.now())).rejects.toThrow("early");
  const late = timeout.limit(new Promise((_, reject) => setTimeout(reject, 200, new Error("late"))), performance.now());
  await vi.advanceTimersByTimeAsync(300);
  expect(await late).toBeUndefined();
});

test("a lowered limit counts for the next wait", async () => {
  let timeoutMs = 10_000;
  const timeout = new SharedTimeout(() => timeoutMs);
  await timeout.limit(Promise.resolve(), performance.now());
  timeoutMs = 10;
  const ended = vi.fn();
  void timeout.limit(never, performance.now()).then(ended);
  await vi.advanceTimersByTimeAsync(10);
  expect(ended).toHaveBeenCalledOnce();
});
