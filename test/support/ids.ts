/** The ids of a new store begin at its clock's microseconds, so tests name a call or a job by its position. */
import { clockIdAt } from "../../runtime/protocol/replicated/clock-ids.ts";

/** 1 for the first id after a start. It counts to 999. */
export function positionOf(id: unknown): number {
  return Number(id) % 1_000;
}

/** The id at this position under `testService`, whose clock always starts at the same time. */
export function testId(position: number): number {
  return clockIdAt(Date.UTC(2030, 0)) + position;
}
