/** Finds cells in the results, and their titles in the plan. */
import type { Cell, Position, StoresMeasurements } from "./measurements.ts";
import { type Stack, type WorkloadName, workloads } from "./plan.ts";

export function cellOf(
  { cells }: StoresMeasurements,
  workload: WorkloadName,
  stack: string,
  shape: string,
): Cell | undefined {
  return cells.find((cell) => isAt(cell, { workload, stack, shape }));
}

export function fastest(
  measurements: StoresMeasurements,
  workload: WorkloadName,
  shape: string,
  stacks: readonly Stack[],
): Cell | undefined {
  const cells = stacks.flatMap(({ name }) => cellOf(measurements, workload, name, shape) ?? []);
  return cells.toSorted((a, b) => b.perSecond - a.perSecond)[0];
}

function isAt(one: Position, other: Position): boolean {
  return one.workload === other.workload && one.shape === other.shape && one.stack === other.stack;
}

export function isOurs(stack: string): boolean {
  return stack.startsWith("hawser");
}

export function shapeTitle({ workload, shape }: Position): string {
  return workloads[workload].shapes.find(({ name }) => name === shape)?.title ?? shape;
}

export function stackTitle({ workload, stack }: Position): string {
  return workloads[workload].stacks.find(({ name }) => name === stack)?.title ?? stack;
}
