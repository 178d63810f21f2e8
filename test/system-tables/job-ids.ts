import { clockIdAt } from "../../runtime/protocol/replicated/clock-ids.ts";
import { START } from "../support/club.ts";

/** The id of the first, second or later job of a test that begins at `START`. */
export function jobId(position: number): number {
  return clockIdAt(START) + position;
}
