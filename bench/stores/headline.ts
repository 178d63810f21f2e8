/** The README's comparisons. */
import type { Contest } from "../show/contests.ts";
import { CONTESTED, cellOf, fastest, isOurs, shapeTitle, stackTitle } from "./lookup.ts";
import type { StoresMeasurements } from "./measurements.ts";
import { type WorkloadName, workloads } from "./plan.ts";

/** The real service, directly and over HTTP, and transfers with hot accounts. Each is beside its fastest rival. */
export function mainContests(measurements: StoresMeasurements): readonly Contest[] {
  return [
    ...contest(measurements, "service", "64x1"),
    ...contest(measurements, "http", "64x1"),
    ...contest(measurements, "zipf-1.5", "64x40"),
  ];
}

/** The shape in which hawser's rate is furthest behind that of another store. Empty if it loses none. */
export function worstLoss(measurements: StoresMeasurements): readonly Contest[] {
  return CONTESTED.flatMap((workload) =>
    workloads[workload].shapes.flatMap(({ name }) => contest(measurements, workload, name)),
  )
    .filter(({ ours, theirs }) => ours < theirs)
    .toSorted((a, b) => a.ours / a.theirs - b.ours / b.theirs)
    .slice(0, 1);
}

/** The contest with the fastest other store. Empty if one of the two was not measured. */
function contest(measurements: StoresMeasurements, workload: WorkloadName, shape: string): readonly Contest[] {
  const { title, stacks } = workloads[workload];
  const rivals = stacks.filter(({ name }) => !isOurs(name));
  const [ours, theirs] = [
    cellOf(measurements, workload, "hawser", shape),
    fastest(measurements, workload, shape, rivals),
  ];
  if (ours === undefined || theirs === undefined) return [];
  return [
    {
      task: `${title}, ${shapeTitle(ours)}`,
      ours: ours.perSecond,
      rival: stackTitle(theirs),
      theirs: theirs.perSecond,
    },
  ];
}
