import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type ClockReport, EntryClock } from "../../../runtime/protocol/server/entry-clock.ts";
import { limits } from "../../../runtime/protocol/server/limits.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const YEAR_MS = 365 * DAY_MS;
const NOON = 1_767_268_800_000;

/** A member that starts at noon. Its methods take and give times relative to the right one. */
class Timekeeper {
  readonly reports: ClockReport[] = [];
  readonly clock: EntryClock;
  readonly #replicated: { newestUnixMs: number; service: { limits: Readonly<Record<string, number>> } };
  errorMs: number;
  now = 0;

  constructor({ errorMs = 0, newestMs = -1_000, leads = true, note = {} } = {}) {
    this.errorMs = errorMs;
    this.#replicated = { newestUnixMs: NOON + newestMs, service: { limits: note } };
    this.clock = new EntryClock(
      { replicated: this.#replicated, limits, report: (report) => this.reports.push(report) },
      0,
    );
    this.clock.loaded(this.wall, 0);
    if (leads) this.lead();
  }

  get wall(): number {
    return NOON + this.now + this.errorMs;
  }

  lead(): void {
    this.clock.roleChanged(true, this.wall, this.now);
  }

  /** Lets time pass, with a look at the clock before and after. */
  wait(ms: number): void {
    this.clock.read(this.wall, this.now);
    this.now += ms;
    this.clock.read(this.wall, this.now);
  }

  /** Proposes an entry, and returns the error of its time. */
  propose(): number {
    const errorMs = this.clock.next(this.wall, this.now) - NOON - this.now;
    this.follow(errorMs);
    return errorMs;
  }

  follow(errorMs: number): void {
    this.#replicated.newestUnixMs = NOON + this.now + errorMs;
    this.clock.applied(this.wall, this.now);
  }

  install(errorMs: number): void {
    this.#replicated.newestUnixMs = NOON + this.now + errorMs;
  }
}

test("entries have the time of the wall clock, also after a small step forward or a long pause", () => {
  const member = new Timekeeper();
  expect(member.propose()).toBe(0);
  member.errorMs = limits.clockStepMaxMs;
  expect(member.propose()).toBe(limits.clockStepMaxMs);
  member.wait(3 * DAY_MS);
  expect([member.propose(), member.reports]).toEqual([limits.clockStepMaxMs, []]);
});

test("a small step back halves the speed until the clock has caught up", () => {
  const member = new Timekeeper();
  member.propose();
  member.errorMs = -4_000;
  const errors = [2_000, 6_000, 1_000].map((ms) => {
    member.wait(ms);
    return member.propose();
  });
  expect([errors, member.reports]).toEqual([[-1_000, -4_000, -4_000], []]);
});

test.each([25 * HOUR_MS, -25 * HOUR_MS, 10 * YEAR_MS, -50 * YEAR_MS])("a step of %i ms leaves no trace", (stepMs) => {
  const member = new Timekeeper();
  member.propose();
  member.errorMs = stepMs;
  member.wait(DAY_MS);
  expect([member.propose(), member.clock.aheadMs]).toEqual([0, -stepMs]);
  member.errorMs = 0;
  expect([member.propose(), member.clock.aheadMs]).toEqual([0, undefined]);
  expect(member.reports).toEqual([{ type: "clockDiffers", cause: "step", aheadMs: -stepMs }, { type: "clockAgrees" }]);
});

test.each([1, -1])("a lasting step of %i hour is made up in ten hours", (hours) => {
  const member = new Timekeeper();
  member.propose();
  member.errorMs = hours * HOUR_MS;
  for (let second = 0; second < 5 * 3_600; second++) member.wait(1_000);
  expect(member.propose()).toBe((hours * HOUR_MS) / 2);
  for (let second = 0; second < 5 * 3_600; second++) member.wait(1_000);
  expect(member.propose()).toBe(hours * HOUR_MS);
  expect(member.reports.map(({ type }) => type)).toEqual(["clockDiffers", "clockAgrees"]);
});

test("an operator makes the time follow a lasting step", () => {
  const member = new Timekeeper({ errorMs: -DAY_MS, newestMs: -DAY_MS });
  member.errorMs = 0;
  expect(member.propose()).toBe(-DAY_MS);
  member.clock.set(member.wall, member.now);
  expect([member.propose(), member.reports.at(-1)]).toEqual([0, { type: "clockAgrees" }]);
});

test("a log that is years ahead goes on at full speed, until an operator sets it back", () => {
  const member = new Timekeeper({ newestMs: 10 * YEAR_MS });
  member.wait(HOUR_MS);
  expect(member.propose()).toBe(10 * YEAR_MS);
  expect(member.reports).toEqual([{ type: "clockDiffers", cause: "start", aheadMs: 10 * YEAR_MS }]);
  member.clock.set(member.wall, member.now);
  // An entry from before the repair was still on its way.
  member.follow(10 * YEAR_MS);
  expect(member.propose()).toBe(0);
});

test.each([3 * DAY_MS, 2 * YEAR_MS])("a start follows a stop of %i ms, and says so", (skippedMs) => {
  const member = new Timekeeper({ newestMs: -skippedMs });
  expect([member.propose(), member.reports]).toEqual([0, [{ type: "timeSkipped", skippedMs }]]);
});

test.each([10 * YEAR_MS, -50 * YEAR_MS])(
  "a start that is %i ms off goes on from the log, until NTP comes",
  (errorMs) => {
    const member = new Timekeeper({ errorMs, newestMs: -60_000 });
    member.wait(5_000);
    expect(member.propose()).toBe(-60_000);
    expect(member.reports).toEqual([{ type: "clockDiffers", cause: "start", aheadMs: -60_000 - errorMs }]);
    member.errorMs = 0;
    member.wait(600_000);
    expect([member.propose(), member.reports.at(-1)]).toEqual([0, { type: "clockAgrees" }]);
  },
);

test.each([
  [-3 * HOUR_MS, 3 * DAY_MS],
  [-3 * HOUR_MS, HOUR_MS],
  [-50 * YEAR_MS, 3 * DAY_MS],
  [10 * YEAR_MS, YEAR_MS],
])("after a start that is %i ms off, a step to %i ms is not taken for the correction", (errorMs, laterMs) => {
  for (const hasServed of [true, false]) {
    const member = new Timekeeper({ errorMs });
    if (hasServed) member.propose();
    member.wait(15_000);
    member.errorMs = laterMs;
    expect(member.propose()).toBe(-1_000);
    expect(member.reports.slice(1)).toEqual([{ type: "clockDiffers", cause: "step", aheadMs: -1_000 - laterMs }]);
  }
});

test.each([
  ["is still wrong", 3 * DAY_MS, 0],
  ["is still wrong, and has lost an hour", 3 * DAY_MS - HOUR_MS, -60_000],
  ["was corrected", 0, 0],
])("a start goes by the leader's note of a step if the clock %s", (_name, errorMs, expectedMs) => {
  const leader = new Timekeeper();
  expect([leader.clock.isNoteDue, leader.clock.note]).toEqual([false, {}]);
  leader.errorMs = 3 * DAY_MS;
  leader.propose();
  expect(leader.clock.isNoteDue).toBe(true);
  const member = new Timekeeper({ errorMs, newestMs: -60_000, note: leader.clock.note });
  expect([member.propose(), member.clock.isNoteDue]).toEqual([expectedMs, errorMs !== 3 * DAY_MS]);
  expect(member.reports.map(({ type }) => type)).toEqual(errorMs === 0 ? [] : ["clockDiffers"]);
});

test("a clock that is corrected before the first entry replaces that of the start", () => {
  const member = new Timekeeper({ errorMs: YEAR_MS });
  member.wait(5_000);
  member.errorMs = 0;
  expect([member.propose(), member.clock.aheadMs]).toEqual([0, undefined]);
});

test.each([HOUR_MS, YEAR_MS, -YEAR_MS])(
  "a step of %i ms on a follower stays out of the log when it leads",
  (stepMs) => {
    const member = new Timekeeper({ leads: false });
    member.follow(0);
    member.errorMs = stepMs;
    member.wait(DAY_MS);
    member.lead();
    expect(member.propose()).toBe(0);
  },
);

test.each([HOUR_MS, YEAR_MS, -YEAR_MS])("a member that starts %i ms off learns the time from entries", (errorMs) => {
  const member = new Timekeeper({ errorMs, leads: false });
  member.wait(60_000);
  member.follow(-5);
  member.lead();
  expect([member.propose(), member.clock.aheadMs]).toEqual([-5, -5 - errorMs]);
});

test("entries that a follower gets an hour late do not hold its time back", () => {
  const member = new Timekeeper({ leads: false });
  member.wait(2 * HOUR_MS);
  member.follow(-HOUR_MS);
  member.lead();
  expect([member.propose(), member.reports]).toEqual([0, []]);
});

test.each(["follow", "install"] as const)("a follower with a wrong clock does not undo a repair (%s)", (way) => {
  const member = new Timekeeper({ errorMs: DAY_MS, newestMs: DAY_MS, leads: false });
  member.wait(2 * DAY_MS);
  member.follow(DAY_MS);
  member[way](0);
  member.lead();
  expect(member.propose()).toBe(0);
});

test("whatever large steps the clock makes, a leader's time passes within a tenth of the monotonic clock", async () => {
  const error = fc.oneof(fc.integer({ min: -120, max: 120 }), fc.integer({ min: -1e7, max: 1e7 }));
  const moves = fc.array(fc.tuple(error, fc.integer({ min: 0, max: HOUR_MS })));
  await fc.assert(
    fc.property(moves, (steps) => {
      const member = new Timekeeper();
      let before = member.propose();
      for (const [minutes, waitMs] of steps) {
        member.errorMs = minutes * 60_000;
        member.wait(waitMs);
        const errorMs = member.propose();
        expect(Math.abs(errorMs - before)).toBeLessThanOrEqual(waitMs / 10 + limits.clockStepMaxMs + 1);
        expect(errorMs + waitMs).toBeGreaterThanOrEqual(before);
        before = errorMs;
      }
    }),
  );
});
