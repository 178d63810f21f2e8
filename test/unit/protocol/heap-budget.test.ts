import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { LogRecord } from "../../../generated/log/messages.ts";
import { limits } from "../../../runtime/protocol/replicated/limits.ts";
import type { LoggedValues } from "../../../runtime/protocol/replicated/logged-limits.ts";
import { HeapBudget } from "../../../runtime/protocol/server/heap-budget.ts";
import type { NextEntry } from "../../../runtime/protocol/server/limit-rules.ts";
import { limits as endpointLimits } from "../../../runtime/protocol/server/limits.ts";
import { tries } from "../../support/effort.ts";

const MiB = 2 ** 20;
const JOB_BYTES = 850;
const PLAIN: NextEntry = { records: [], service: undefined };
const REPORT: NextEntry = { records: [{ type: "FinishWork" } as LogRecord], service: undefined };

/** A state that grows as far as the limits of each entry allow. */
class Stage {
  readonly budget: HeapBudget;
  readonly tables = { bytes: 0, heapBytes: 0, usualRatio: 5, worstRatio: 17 };
  readonly own: LoggedValues = { ...limits, workPendingMax: 1e9 };
  timerBytes = 0;
  jobs = 0;

  constructor(heapMiB: number) {
    this.budget = new HeapBudget(heapMiB * MiB);
  }

  get heapBytes(): number {
    return this.tables.heapBytes + 2 * this.timerBytes + this.jobs * JOB_BYTES;
  }

  limits(entry = PLAIN, liveBytes?: number): LoggedValues {
    const { budget, tables, timerBytes, jobs } = this;
    budget.update({ tables, timerBytes, timerHeapBytes: 2 * timerBytes, jobs, keys: 0 }, liveBytes);
    return budget.cap(budget.share(this.own, entry), entry);
  }

  /** Adds or removes rows, unless the limit refuses them. */
  put(bytes: number, ratio: number, { tablesBytesMax } = this.limits()): boolean {
    if (bytes > 0 && this.tables.bytes + bytes > tablesBytesMax) return false;
    this.tables.bytes += bytes;
    this.tables.heapBytes += bytes * ratio;
    return true;
  }
}

test("no entries fill more than 80 % of the heap, whatever they add, and no limit is below its size", async () => {
  const share = fc.constantFrom(0, 0.1, 1);
  const entry = fc.record({ rows: share, ratio: fc.constantFrom(0.8, 2, 17), timers: share, jobs: share });
  const property = fc.property(
    fc.constantFrom(64, 256, 4096),
    fc.array(entry, { minLength: 60 }),
    (heapMiB, entries) => {
      const stage = new Stage(heapMiB);
      for (const { rows, ratio, timers, jobs } of entries) {
        const given = stage.limits();
        const rooms = [
          given.tablesBytesMax - stage.tables.bytes,
          given.timersBytesMax - stage.timerBytes,
          given.workPendingMax - stage.jobs,
        ] as const;
        expect(Math.min(...rooms)).toBeGreaterThanOrEqual(0);
        stage.put(Math.floor(rows * rooms[0]), ratio, given);
        stage.timerBytes += Math.floor(timers * rooms[1]);
        stage.jobs += Math.floor(jobs * rooms[2]);
        expect(stage.heapBytes + 16 * MiB).toBeLessThan(0.805 * heapMiB * MiB);
      }
    },
  );
  await fc.assert(property, { numRuns: tries(50) });
});

test("rows fill two thirds of the heap, and the limits change in few entries, also while rows come and go", () => {
  const stage = new Stage(1024);
  let [changes, last] = [0, ""];
  const put = (bytes: number) => {
    const given = stage.limits();
    const text = `${given.tablesBytesMax} ${given.timersBytesMax} ${given.workPendingMax}`;
    if (text !== last) changes += 1;
    last = text;
    return stage.put(bytes, 2.25, given);
  };
  while (put(20_000));
  expect(stage.heapBytes / (1024 * MiB)).toBeCloseTo(0.66, 1);
  expect(changes).toBeLessThan(stage.tables.bytes / 20_000 / 100);
  changes = 0;
  for (let round = 0; round < 100; round++)
    expect([put(-20_000), put(20_000), put(20_000)]).toEqual([true, true, false]);
  expect(changes).toBe(0);
});

test("a heap without room does not change the limits with each row that is deleted", () => {
  const stage = new Stage(1024);
  stage.put(MiB, 2);
  const limitOf = () => stage.limits(PLAIN, 1000 * MiB).tablesBytesMax;
  const [, full] = [limitOf(), limitOf()];
  for (let row = 0; row < 10; row++) {
    stage.tables.bytes -= 100;
    expect(limitOf()).toBe(full);
  }
});

test("Node's largest default heap leaves the default limits of a state machine without tables as they are", () => {
  const budget = new HeapBudget(3_952 * MiB);
  budget.update({ tables: undefined, timerBytes: 0, timerHeapBytes: 0, jobs: 0, keys: 0 });
  expect(budget.cap(budget.share(limits, PLAIN), PLAIN)).toEqual(limits);
});

test("full tables leave the default room for sessions and watches in a large heap, and less in a small one", () => {
  const sharesIn = (heapMiB: number) => {
    const stage = new Stage(heapMiB);
    while (stage.put(heapMiB * 200, 3));
    return (["sessionsMax", "watchBytesMax"] as const).map((name) => stage.budget[name] / endpointLimits[name]);
  };
  expect(Math.min(...sharesIn(4_096))).toBeGreaterThanOrEqual(1);
  expect(sharesIn(256)).toEqual([expect.closeTo(0.15, 1), 1 / 16]);
});

test("a queue that fills the heap leaves room for rows, and one from a larger heap can drain", () => {
  const stage = new Stage(256);
  stage.put(10 * MiB, 2, stage.own);
  for (let round = 0; round < 50; round++) stage.jobs = stage.limits().workPendingMax;
  expect(stage.put(MiB / 4, 2)).toBe(true);
  stage.jobs += Math.floor((34 * MiB) / JOB_BYTES);
  // Another rule gives entries with reports more room, and the last word must leave it to them.
  const roomOf = (entry: NextEntry) => {
    stage.limits();
    const { workPendingMax, tablesBytesMax } = stage.budget.cap(stage.own, entry);
    return Math.min(workPendingMax - stage.jobs, tablesBytesMax - stage.tables.bytes);
  };
  expect(roomOf(PLAIN)).toBe(0);
  expect(roomOf(REPORT)).toBeGreaterThan(1_000);
});

test("the program's own objects take room from the state, and the garbage of one entry does not", () => {
  const stage = new Stage(256);
  const roomAfter = (liveMiB: number) => stage.limits(PLAIN, liveMiB * MiB).tablesBytesMax > MiB;
  expect([20, 210, 20, 210, 210, 20].map(roomAfter)).toEqual([true, true, true, true, false, true]);
});

test("a change of version may copy tables that take a quarter of the heap", () => {
  const stage = new Stage(4096);
  stage.put(400 * MiB, 2.25, stage.own);
  const change: NextEntry = { records: [], service: [{ type: "Version", version: 2 }] };
  expect([stage.put(400 * MiB, 2.25), stage.put(400 * MiB, 2.25, stage.limits(change))]).toEqual([false, true]);
});

test("failures leave small tables their room, and all timers can fail within the heap", () => {
  const limitsWith = (timerBytes: number, failureHeapBytes: number) => {
    const budget = new HeapBudget(256 * MiB);
    const tables = { bytes: 200, heapBytes: 200, usualRatio: 2, worstRatio: 4, failureHeapBytes };
    budget.update({ tables, timerBytes, timerHeapBytes: 1.3 * timerBytes, jobs: 0, keys: 0 });
    return budget.cap(budget.share(limits, PLAIN), PLAIN);
  };
  expect(limitsWith(0, 50 * MiB).tablesBytesMax).toBeGreaterThan(MiB);
  expect(limitsWith(0, 170 * MiB).tablesBytesMax).toBeLessThan(1_000);
  let timerBytes = 0;
  for (let entry = 0; entry < 100; entry++) timerBytes = limitsWith(timerBytes, 0).timersBytesMax;
  expect(timerBytes * (1.3 + 2)).toBeGreaterThan(128 * MiB);
  expect(timerBytes * (1.3 + 2)).toBeLessThan(0.7 * 256 * MiB);
});

test.each([
  [64, 16, 38.5],
  [32, 16, 19.04],
  [128, 16, 89.6],
  [256, 64, 154],
  [4_096, 64, 2_867.2],
])("a heap of %i MiB, into which V8 can promote %i MiB at once, holds %d MiB", (heapMiB, promotedMiB, stateMiB) => {
  expect(new HeapBudget(heapMiB * MiB, promotedMiB * MiB).load.bytesMax / MiB).toBeCloseTo(stateMiB);
});

test("tables get their limit as soon as the state has them, even while they are empty", () => {
  const stage = new Stage(64);
  stage.budget.update({ tables: undefined, timerBytes: 0, timerHeapBytes: 0, jobs: 0, keys: 0 });
  expect(stage.limits().tablesBytesMax).toBe(new Stage(64).limits().tablesBytesMax);
});

test.each([64, 128, 1024])(
  "the reserves of job types exist in a full heap of %i MiB, and end below 80 %",
  (heapMiB) => {
    const stage = new Stage(heapMiB);
    const next = () => stage.limits({ ...PLAIN, hasJobReserves: true });
    for (let round = 0; round < 100; round++) stage.jobs = next().workPendingMax;
    const backlog = stage.jobs;
    for (let round = 0; round < 100; round++) stage.jobs = next().jobsWithReservesMax ?? 2 * next().workPendingMax;
    expect(stage.jobs).toBeGreaterThan(1.1 * backlog);
    expect(stage.heapBytes).toBeLessThan(0.8 * heapMiB * MiB);
  },
);
