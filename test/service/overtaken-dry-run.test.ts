/** A dry run checks most rows while the service serves, so its state can change before the verdict. */
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { expect, onTestFinished, test, vi } from "vitest";
import { ServiceMigrator } from "../../runtime/service/upgrades/service-migrator.ts";
import { clubApi, startMigratingClub } from "../support/migrating-club.ts";

/** Runs `meanwhile` between the first checks of the next dry run and its verdict. */
function duringDryRun(meanwhile: () => Promise<unknown>): void {
  const { startDryRun } = ServiceMigrator.prototype;
  const spy = vi.spyOn(ServiceMigrator.prototype, "startDryRun");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementationOnce(async function (this: ServiceMigrator, input) {
    const dryRun = await startDryRun.call(this, input);
    await meanwhile();
    return dryRun;
  });
}

test("a row that is deleted meanwhile does not make the dry run start over", async () => {
  const { server } = await startMigratingClub();
  duringDryRun(() =>
    server.order({ type: "ChangeRows", table: "users", changes: [{ delete: [1] }], onlyNew: false }, "ann"),
  );
  expect(await server.upgrade({ onlyTry: true })).toMatchObject({ steps: [{ rowsRead: 3 }] });
});

test("a rollback is refused if the stalled migration has continued meanwhile", async () => {
  const { server, stall, finish } = await startMigratingClub();
  await stall();
  duringDryRun(finish);
  await expect(server.upgrade({ version: 1, onlyTry: true })).rejects.toThrow(/during the dry run/);
});

test("a version is refused if another one has become active meanwhile", async () => {
  const handlers = { commands: { Run() {} }, queries: { Read() {} }, work: { Mail: {} } };
  const versions = { version: 3, oldestVersion: 1, schemaVersionOf: (version: number) => Math.min(version, 2) };
  const stateMachine = service(clubApi.definition, handlers as never, versions);
  const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine() };
  const server = await startServer({ ...place, stateMachine, onReport() {} });
  onTestFinished(() => server.stop());
  await server.upgrade({ version: 1 });
  duringDryRun(() => server.upgrade({ version: 2 }));
  await expect(server.upgrade({ version: 3, onlyTry: true })).rejects.toThrow(/version 2 .* during/);
});
