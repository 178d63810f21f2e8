import type { Passes } from "hawser/service";
import { describe, expect, test, vi } from "vitest";
import { build, type Club, count, type Own, schemaOf, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { serve, TOKEN } from "./served-club.ts";

type Step = NonNullable<Passes<Types>["users"]>;

const built = await build(schemaOf(2));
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

describe("a dry run during which commands change rows", () => {
  /** Runs the command while the dry run waits between two of its batches. */
  async function tried(own: Own, length: number, command: Parameters<Club["run"]>[0]) {
    const up = own.migrations?.[2]?.up ?? {};
    let isBegun = false;
    let commandsDuring = 0;
    const first: Step = (row, context) => {
      isBegun = true;
      return up.users?.(row, context);
    };
    const { server, run } = await served({ ...own, migrations: { 2: { up: { ...up, users: first } } } }, length);
    let isOver = false;
    const verdict = server.upgrade({ onlyTry: true }).then(() => "passes", String);
    void verdict.then(() => {
      isOver = true;
    });
    while (!isOver)
      await run((context) => {
        if (isBegun && !isOver) [command(context), commandsDuring++];
      });
    expect(commandsDuring).toBeGreaterThan(0);
    return verdict;
  }

  // The two lengths lie on both sides of the limit for a second whole run.
  test.each([10_000, 51_000])("passes a healthy change of %i rows whose sum changed keeps", async (length) => {
    const own: Own = {
      migrations: { 2: { up: { users } } },
      changed: {
        people(_, { tables }) {
          const paid = Number(tables.counts.get(0)?.["paid"] ?? 0) + 1;
          if (paid > length) throw new Error("a person is counted twice");
          tables.counts.put(count(0, { paid }));
        },
      },
    };
    expect(await tried(own, length, ({ tables, id }) => tables.users.put({ id: 0, mail: `new${id}` }))).toBe("passes");
  });

  test.each([10_000, 51_000])("refuses a row that a command has broken, among %i", async (length) => {
    const verdict = await tried({ migrations: { 2: { up: { users } } } }, length, ({ tables }) =>
      tables.users.put({ id: 0, mail: "m1" }),
    );
    expect(verdict).toContain("it replaces the row [ 'm1' ] of people");
  });

  test("refuses a change for a row of another table that its step reads", async () => {
    const checked: Step = (row, context) => {
      if (context.tables.counts.has(row["id"])) throw new Error("the user has a count");
      users(row, context);
    };
    const own = { migrations: { 2: { up: { users: checked } } } };
    expect(await tried(own, 10_000, ({ tables }) => tables.counts.put(count(0)))).toContain("the user has a count");
  });
});

test("hawser upgrade prints what each step reads and changes, and warns of one that writes nothing", async () => {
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
