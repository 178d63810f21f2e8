import type { Passes } from "hawser/service";
import { expect, test, vi } from "vitest";
import { build, count, type Own, schemaOf, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { runHawser } from "../support/run-hawser.ts";
import { serve, TOKEN } from "./served-club.ts";

type Step = NonNullable<Passes<Types>["users"]>;

// The counts keep their fields and no data is removed, so their step may leave them as they are.
const built = await build(
  schemaOf(2)
    .replace(/, note: .*ignorable: true }/, "")
    .replace(", removed: 2", ""),
);
const users: Step = (row, { tables }) => tables.people.put(row);

async function served(own: Own, length: number, more = {}) {
  const migrations = { 2: { up: own.migrations?.[2]?.up ?? {}, down: {} } };
  const club = await serve(built, { ...own, migrations }, { oldestVersion: 1 }, newDirectory(), more);
  await club.server.upgrade({ version: 1 });
  // Each command stays within its budget, also with the writes of `changed`.
  for (let from = 0; from < length; from += 5_000)
    await club.run(({ tables }) => {
      for (let id = from; id < Math.min(length, from + 5_000); id++) tables.users.put({ id, mail: `m${id}` });
    });
  return club;
}

test("hawser upgrade prints what each step reads and changes, and warns of one that writes nothing", async () => {
  serveOlderVersions();
  vi.stubEnv("HAWSER_OPERATOR_TOKEN", TOKEN);
  const up: Passes<Types> = { users, counts: (row) => ({ ...row, paid: 100 }) };
  const onReport = vi.fn();
  const { url, run } = await served({ migrations: { 2: { up } } }, 3, { onReport });
  await run(({ tables }) => [1, 2].map((id) => tables.counts.put(count(id))));
  const idle = { type: "migrationStepIdle", step: "migrations.2.up.counts", rowsRead: 2 };
  for (const flags of [["--try"], []]) {
    expect(onReport).not.toHaveBeenCalledWith(idle);
    const { exitCode, stderr } = await runHawser(["upgrade", url, ...flags]);
    expect([exitCode, ...stderr.trim().split("\n").slice(1)]).toEqual([
      0,
      "migrations.2.up.users: 3 rows read, 3 changed",
      "migrations.2.up.counts: 2 rows read, 0 changed",
      "warning: migrations.2.up.counts has written nothing. It must call put or, in the short form, return the row",
    ]);
  }
  expect(onReport).toHaveBeenCalledWith(idle);
  vi.unstubAllEnvs();
});
