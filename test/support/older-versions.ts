import { onTestFinished, vi } from "vitest";
import { ServiceMigrator } from "../../runtime/service/machine/upgrades/service-migrator.ts";
import { TestLog } from "../../runtime/service/testing/test-log.ts";

/**
 * Keeps each server of this test from upgrading at its start, and lets it activate older versions as `--roll-back` does. The test
 * can then look at a store before its upgrade.
 */
export function serveOlderVersions(): void {
  const spy = vi.spyOn(ServiceMigrator.prototype, "rolls").mockReturnValue(true);
  onTestFinished(() => spy.mockRestore());
}

/** Like `machine.upgrade`, but resolves at the entry of the change. `machine.advance` then runs its batches. */
export function beginUpgrade(machine: { upgrade(version: number): Promise<void> }, version: number): Promise<void> {
  const { change } = TestLog.prototype;
  const spy = vi.spyOn(TestLog.prototype, "change").mockImplementationOnce(function (this: TestLog, given) {
    return change.call(this, given, false);
  });
  return machine.upgrade(version).finally(() => spy.mockRestore());
}
