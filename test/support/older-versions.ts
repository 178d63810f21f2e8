import { onTestFinished, vi } from "vitest";
import { ServiceMigrator } from "../../runtime/service/upgrades/service-migrator.ts";

/**
 * Keeps each server of this test from upgrading at its start, and lets it activate older versions as `--roll-back` does. The test
 * can then look at a store before its upgrade.
 */
export function serveOlderVersions(): void {
  const spy = vi.spyOn(ServiceMigrator.prototype, "rolls").mockReturnValue(true);
  onTestFinished(() => spy.mockRestore());
}
