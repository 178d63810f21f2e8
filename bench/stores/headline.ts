/** The README's comparisons. */
import type { Contest } from "../show/contests.ts";
import { cellOf, fastest, isOurs, stackTitle } from "./lookup.ts";
import type { StoresMeasurements } from "./measurements.ts";
import { type WorkloadName, workloads } from "./plan.ts";

/** The service over HTTP, and jobs. Each is beside its fastest rival. */
export function storesHeadline(measurements: StoresMeasurements): readonly Contest[] {
  const service =
    "[A service over HTTP](bench/README.md#the-service): 64 users with rules, nine queries to one command";
  const jobs = "[Jobs](bench/README.md#jobs): enqueued, run and confirmed, 1,000 open";
  return [...contest(measurements, service, "http", "64x1"), ...contest(measurements, jobs, "jobs", "1x1000")];
}

/** The contest with the fastest other store. Empty if one of the two was not measured. */
function contest(
  measurements: StoresMeasurements,
  task: string,
  workload: WorkloadName,
  shape: string,
): readonly Contest[] {
  const { stacks } = workloads[workload];
  const rivals = stacks.filter(({ name }) => !isOurs(name));
  const [ours, theirs] = [
    cellOf(measurements, workload, "hawser", shape),
    fastest(measurements, workload, shape, rivals),
  ];
  if (ours === undefined || theirs === undefined) return [];
  return [{ task, ours: ours.perSecond, rival: stackTitle(theirs), theirs: theirs.perSecond }];
}
