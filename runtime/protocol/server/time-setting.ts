import type { StateFigures } from "../replicated/replicated-state.ts";
import { roughDuration } from "../shared/rough-duration.ts";

/** Describes what would happen to the state if the service's time moved by `movedMs`; `undefined` if nothing would. */
export function effectOfMove(
  movedMs: number,
  figures: Pick<StateFigures, "timers" | "keys" | "work">,
): string | undefined {
  const { timers, keys, work } = figures;
  let jobs = 0;
  for (const { delayed, running } of work.values()) jobs += delayed + running;
  if (timers + jobs + keys === 0) return undefined;
  const counts = `timers: ${timers}, delayed or running jobs: ${jobs}, idempotency keys: ${keys}`;
  const span = roughDuration(movedMs);
  return movedMs > 0
    ? `the time would go forward by ${span}, and each deadline within that span would pass at once (${counts})`
    : `the time would go back by ${span}, and each deadline would keep its date and so come that much later (${counts}); a backup and a restore move the deadlines back too`;
}
