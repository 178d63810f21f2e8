import { expect, test } from "vitest";
import { Schedule } from "../../../runtime/protocol/replicated/schedule.ts";

test("a schedule has its items in the order that snapshots store", () => {
  const schedule = new Schedule<number>();
  for (let step = 0; step < 60; step++) {
    schedule.set({ name: (step * 7) % 31, atUnixMs: (step * 11) % 13, position: 0 });
    if (step % 5 === 0) schedule.delete((step * 3) % 31);
    if (step % 9 === 0) schedule.takeDue(Number.POSITIVE_INFINITY);
  }
  expect(schedule.items().map(({ name }) => name)).toEqual([
    3, 5, 18, 20, 16, 0, 28, 2, 17, 15, 9, 27, 29, 19, 14, 8, 4, 30, 1, 21, 6, 22, 13, 12, 24, 10,
  ]);
});
