import { expect, test } from "vitest";
import type { SnapshotRecord } from "../../generated/log/messages.ts";
import { repaired, timeRepair } from "../../runtime/operations/backup/restored-time.ts";

const HOUR_MS = 3_600_000;

test("a restore moves deadlines only if two clocks say that the time was far ahead", () => {
  expect(timeRepair(9 * HOUR_MS, 0, 10 * HOUR_MS)).toBeUndefined();
  expect(timeRepair(HOUR_MS, 0, 0)).toEqual({ backMs: HOUR_MS, movesDeadlines: false });
  expect(timeRepair(9 * HOUR_MS, 9 * HOUR_MS, 0)).toEqual({ backMs: 9 * HOUR_MS, movesDeadlines: false });
  expect(timeRepair(9 * HOUR_MS, 0, HOUR_MS)).toEqual({ backMs: 8 * HOUR_MS, movesDeadlines: true });
});

test("timers, keys and the deadlines of work move by the same span", () => {
  const policy = { attemptsMax: 2, timeoutMs: 1, retryAfterMs: 1, retryAfterMaxMs: 1 };
  const work = { type: "Work", workId: 1, capability: "job", payload: new Uint8Array() } as const;
  const recordsAt = (at: number): readonly SnapshotRecord[] => [
    { type: "Timer", name: "a", at },
    { type: "Key", owner: "", name: "a", fingerprint: 1, index: 1, expiresAt: at },
    { ...work, attempts: { policy, begun: 1, lost: 0, stage: "Delayed", until: at } },
    { ...work, attempts: { policy, begun: 0, lost: 0, stage: "Waiting" } },
  ];
  const after = (movesDeadlines: boolean) =>
    recordsAt(900).map((each) => repaired(each, { backMs: 800, movesDeadlines }));
  expect([after(true), after(false)]).toEqual([recordsAt(100), recordsAt(900)]);
});
