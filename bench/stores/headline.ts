/** The README's comparisons. They are about tables, which is the usual kind of service and the slower one. */
import { count } from "../markdown.ts";
import type { Contest } from "../show/contests.ts";
import type { StoresFigures } from "./figures.ts";
import { CONTESTED, cellOf, fastest, isOurs, stackTitle } from "./lookup.ts";
import { type WorkloadName, workloads } from "./plan.ts";

/** TPC-B with and without a hot row, beside the faster form of PostgreSQL. */
export function tpcbContests(figures: StoresFigures): readonly Contest[] {
  return [...contest(figures, "tpcb-hot", "64x1"), ...contest(figures, "tpcb-spread", "64x1")];
}

/** The shape in which hawser's rate is furthest behind that of another store. Empty if it loses none. */
export function worstLoss(figures: StoresFigures): readonly Contest[] {
  return CONTESTED.flatMap((workload) =>
    workloads[workload].shapes.flatMap(({ name }) => contest(figures, workload, name)),
  )
    .filter(({ ours, theirs }) => ours < theirs)
    .toSorted((a, b) => a.ours / a.theirs - b.ours / b.theirs)
    .slice(0, 1);
}

/** The contest with the fastest other store. Empty if one of the two was not measured. */
function contest(figures: StoresFigures, workload: WorkloadName, shape: string): readonly Contest[] {
  const { title, stacks } = workloads[workload];
  const rivals = stacks.filter((stack) => !isOurs(stack) && !stack.isEmpty);
  const [ours, theirs] = [cellOf(figures, workload, "hawser-tables", shape), fastest(figures, workload, shape, rivals)];
  if (ours === undefined || theirs === undefined) return [];
  const [clients = 1, calls = 1] = shape.split("x").map(Number);
  const load = clients > 1 ? `${count(clients)} clients` : `${calls > 1 ? count(calls) : "one"} at a time`;
  return [{ task: `${title}, ${load}`, ours: ours.perSecond, rival: stackTitle(theirs), theirs: theirs.perSecond }];
}
