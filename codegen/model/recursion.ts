import type { NamedType, Step, VersionModel } from "./model.ts";
import { stepsIn } from "./steps-in.ts";

/** Whether a value of a named type can contain another value of this type. */
export function isRecursive(name: string, version: VersionModel): boolean {
  return cycleOf(name, version).length > 0;
}

/** The types that are mutually recursive with a type, including itself. Empty if the type is not recursive. */
export function cycleOf(name: string, version: VersionModel): readonly NamedType[] {
  let cycles = cyclesByVersion.get(version);
  if (cycles === undefined) {
    cycles = findCycles(version);
    cyclesByVersion.set(version, cycles);
  }
  return cycles.get(name) ?? [];
}

const cyclesByVersion = new WeakMap<VersionModel, ReadonlyMap<string, readonly NamedType[]>>();

/** Finds the cycles of types. Every cycle has a type with a `depth`, so the search starts only at those types. */
function findCycles({ types }: VersionModel): ReadonlyMap<string, readonly NamedType[]> {
  const cycles = new Map<string, readonly NamedType[]>();
  const limited = types.filter(({ depth }) => depth !== undefined);
  if (limited.length === 0) return cycles;
  const inner = new Map(types.map(({ name, step }) => [name, namesIn(step)]));
  for (const { name } of limited) {
    if (cycles.has(name)) continue;
    const inside = reachable(name, inner);
    const cycle = types.filter((type) => inside.has(type.name) && reachable(type.name, inner).has(name));
    for (const type of cycle) cycles.set(type.name, cycle);
  }
  return cycles;
}

/** The named types that a step refers to directly. */
export function namesIn(step: Step): readonly string[] {
  return step.kind === "named" ? [step.name] : stepsIn(step).flatMap(namesIn);
}

/** The names that are reachable from `start` by one or more references. */
export function reachable(start: string, next: ReadonlyMap<string, readonly string[]>): ReadonlySet<string> {
  const found = new Set(next.get(start));
  for (const name of found) for (const inner of next.get(name) ?? []) found.add(inner);
  return found;
}
