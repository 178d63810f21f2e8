import { onTestFinished } from "vitest";
import { type Limits, limits } from "../../runtime/limits.ts";

/** Changes limits until the test ends, because the next file of tests may run in the same process. */
export function useLimits(changes: Partial<Limits>): void {
  const before = Object.fromEntries(Object.keys(changes).map((name) => [name, Reflect.get(limits, name)]));
  Object.assign(limits, changes);
  onTestFinished(() => void Object.assign(limits, before));
}
