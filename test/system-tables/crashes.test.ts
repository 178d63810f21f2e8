import { connect } from "hawser/client";
import type { ServerOptions, ServerReport } from "hawser/server";
import type { Passes } from "hawser/service";
import { describe, expect, test, vi } from "vitest";
import { readinessOf } from "../../runtime/operations/admin/readiness.ts";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { build, count, type Own, schemaOf, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { copyOfStore } from "../support/store-copy.ts";
import { type ServedClub, serve, TOKEN } from "./served-club.ts";

// Tests what other code may do with a store whose server has crashed, also in a stalled migration.

type Step = NonNullable<Passes<Types>["users"]>;

/** What a kill would leave. */
function crashed({ directory }: ServedClub): string {
  return copyOfStore(directory);
}

describe("a draft whose command has changed", async () => {
  const draft = (fields: string) =>
    build(schemaOf(1).replace("Runs a function., fields: { n: N }", `Runs., fields: { ${fields} }`));
  const [first, swapped, longer, renamed] = await Promise.all([
    draft("n: N, other: N?, third: N?"),
    draft("n: N, third: N?, other: N?"),
    draft("n: N, other: N?, third: N?, fourth: N?"),
    draft("n: N, second: N?, third: N?"),
  ]);
  const put = (club: ServedClub, id: number) => club.run(({ tables }) => tables.counts.put(count(id)));
  const rows = ({ server }: ServedClub) => [...(server.inspect()?.rows("counts") ?? [])].length;

  test("is refused while the log has such a command, unless it reads the same", async () => {
    const old = await serve(first);
    await put(old, 1);
    for (const [built, problem] of [
      [swapped, "Run: other is stored where this code reads third"],
      [longer, "Run in version 1: this code reads fourth, which is not stored"],
    ] as const)
      await expect(serve(built, {}, {}, crashed(old))).rejects.toMatchObject({
        code: "ERR_STATE_MACHINE_VERSION",
        message: expect.stringContaining(`this code would misread a command in entry 2 of the log (${problem})`),
      });
    expect(rows(await serve(renamed, {}, {}, crashed(old)))).toBe(1);
    expect(rows(await serve(swapped, {}, {}, crashed(old), { acceptDivergence: 2 }))).toBe(1);
  });

  test("starts after a clean stop, and again after its own crash, and then the former code is refused", async () => {
    const old = await serve(first);
    await put(old, 1);
    await old.stop();
    const changed = await serve(swapped, {}, {}, old.directory);
    await put(changed, 2);
    expect(rows(await serve(swapped, {}, {}, crashed(changed)))).toBe(2);
    await expect(serve(first, {}, {}, crashed(changed))).rejects.toThrow("would misread a command");
  });
});

describe("a stalled migration that 0.5.0 has begun", async () => {
  const built = await build(
    schemaOf(2).replace("fields: { n: N } } }", "fields: { n: N, more: { type: N?, since: 2 } } } }"),
  );
  const copy: Step = (row, { tables }) => tables.people.put(row);
  const handlers = (users: Step): Own => ({
    migrations: { 2: { up: { users }, down: {} } },
    timers: { tick: (_, { tables }) => tables.people.size },
  });

  async function stalled(more: Partial<ServerOptions> = {}) {
    const flawed: Step = (row, context) => {
      if (row["id"] !== 0) throw new Error("a flaw");
      copy(row, context);
    };
    const options = { limits: { rowsRewrittenPerEntryMax: 1 }, ...more };
    const club = await serve(built, handlers(flawed), { oldestVersion: 1, hasBatches: true }, newDirectory(), options);
    await club.server.upgrade({ version: 1 });
    await club.run(({ tables }) => [0, 1, 2].map((id) => tables.users.put({ id, mail: `m${id}` })));
    await expect(club.server.upgrade()).rejects.toThrow("a flaw");
    return club;
  }

  test("shows in the readiness, and hawser upgrade --to calls it off for the former code", async () => {
    vi.stubEnv("HAWSER_OPERATOR_TOKEN", TOKEN);
    const reports: ServerReport[] = [];
    const club = await stalled({ onReport: (report) => reports.push(report) });
    expect(readinessOf(problemsOf(club.server.problemFacts()))).toMatchObject({
      ready: true,
      problem: expect.stringContaining("has stalled"),
    });
    for (const flags of [["--try"], []])
      expect(await runHawser(["upgrade", club.url, "--to", "1", ...flags])).toMatchObject({ exitCode: 0 });
    expect(readinessOf(problemsOf(club.server.problemFacts())).problem).toBeUndefined();
    await club.run(({ tables }) => tables.counts.put(count(1)));
    expect(reports.filter((report) => "version" in report && report.version === 2).map(({ type }) => type)).toEqual([
      "versionChanged",
    ]);
    // The log then has a command that only the newer code can read, and that both refuse.
    await using newer = await connect({ members: { a: club.server.address }, codec: built.clientCodec(2) });
    await expect(newer.submit({ type: "Run", n: 0, more: 1 })).rejects.toThrow("up to version 1");
    const former = await serve(await build(schemaOf(1)), {}, {}, crashed(club));
    expect(await former.run(({ tables }) => tables.users.size)).toBe(3);
    vi.unstubAllEnvs();
  });

  test("goes on with fixed code after a crash", async () => {
    const club = await stalled();
    const startsFixed = async () => {
      const { server } = await serve(built, handlers(copy), { oldestVersion: 1 }, crashed(club));
      await expect.poll(() => server.status().isRewriting).toBeFalsy();
      return [...(server.inspect()?.rows("people") ?? [])].length;
    };
    // The check of the failed batch comes with this command's entry.
    await club.run(({ tables }) => tables.counts.put(count(1)));
    await expect.poll(() => startsFixed().catch(String), { timeout: 30_000 }).toBe(3);
  });
});
