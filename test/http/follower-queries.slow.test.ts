import { prometheus } from "hawser/prometheus";
import type { ServerOptions } from "hawser/server";
import { expect, test } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { club, clubApi } from "../support/migrating-club.ts";
import { buildOffice, office } from "../support/office.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { useLimits } from "../support/use-limits.ts";
import { deposit, startBanks } from "./banks.ts";
import { as, post, type Stage } from "./stage.ts";

const balanceAt = async ({ url }: Stage) => (await post(`${url}/queries/GetMine`, {}, as("ann"))).body?.["balance"];

/** Members count the calls of their handlers only with telemetry. */
const measured = (): Partial<ServerOptions> => ({ telemetry: prometheus() });

/** The number of queries that each member's handlers have answered. */
const answersOf = (...members: readonly Stage[]) =>
  members.map(({ server }) =>
    (server.serviceStatus().handlers ?? []).reduce(
      (sum, { kind, answered }) => sum + (kind === "query" ? answered : 0),
      0,
    ),
  );

describeWithEtcd("a query over HTTP at a follower", () => {
  test("is answered there, and sees every answered command, also at a former leader", async () => {
    const { a, b, c } = await startBanks(measured);
    for (let balance = 1; balance <= 20; balance++) {
      await deposit(a);
      expect(await Promise.all([b, b, c].map(balanceAt))).toEqual([balance, balance, balance]);
    }
    expect(answersOf(a, b, c)).toEqual([0, 40, 20]);
    await a.server.moveLeadership({ to: "b" });
    await deposit(c);
    expect([await balanceAt(a), await balanceAt(b), answersOf(a, b)]).toEqual([21, 21, [1, 41]]);
  });

  test("gets the leader's answers and errors for each caller", async () => {
    const built = await buildOffice();
    const { a, b } = await startBanks(() => ({ ...measured(), stateMachine: office(built) }), {
      api: built.api,
      user: ({ token }) => ({ name: token, claims: { role: token, desk: "7" } }),
    });
    const seenAt = async ({ url }: Stage) => {
      const ask = (role: string, query: string, body: object) =>
        post(`${url}/queries/${query}`, body, { authorization: `Bearer ${role}` });
      const answers = [
        await ask("clerk", "Who", {}),
        await ask("clerk", "Read", { id: "x" }),
        await ask("boss", "Read", { id: "x" }),
      ];
      return answers.map(({ status, body }) => ({ status, body }));
    };
    const seen = await seenAt(b);
    expect(seen).toMatchObject([{ body: { text: "clerk at 7" } }, { status: 403 }, { status: 200 }]);
    expect(answersOf(a, b)).toEqual([0, 2]);
    expect(await seenAt(a)).toEqual(seen);
  });

  test("goes to the leader while the follower lags", async () => {
    let lag: Promise<void> | undefined;
    const { a, b } = await startBanks((name, engine) => {
      const start = engine.start.bind(engine);
      if (name === "b")
        engine.start = (own) =>
          start({ ...own, onEntry: (entry) => Promise.resolve(lag).then(() => own.onEntry(entry)) });
      return { ...measured(), limits: { followerWaitMaxMs: 200 } };
    });
    await deposit(b);
    const caughtUp = deferred();
    lag = caughtUp.promise;
    await deposit(a);
    const seen = [await balanceAt(b), await balanceAt(b), answersOf(a, b)];
    caughtUp.resolve();
    expect(seen).toEqual([2, 2, [2, 0]]);
    await expect.poll(async () => [await balanceAt(b), answersOf(b)]).toEqual([2, [1]]);
  });

  test("goes to the leader if a rate holds for the whole service", async () => {
    const { a, b } = await startBanks(() => ({ ...measured(), admission: { total: { requestsPerSecond: 1_000 } } }));
    expect([await balanceAt(b), answersOf(a, b)]).toEqual([0, [1, 0]]);
  });

  test("gets no answer from a retired store", async () => {
    const { a, b } = await startBanks();
    expect(await balanceAt(b)).toBe(0);
    await a.server.retire();
    useLimits({ httpCallTimeoutMs: 200 });
    expect((await post(`${b.url}/queries/GetMine`, {}, as("ann"))).body).toMatchObject({ code: "ERR_NO_LEADER" });
  });

  test("sees no table halfway through a migration that 0.5.0 has begun, and reports a handler's mistake as the leader does", async () => {
    const stalling = () => {
      let firstIndex = 0;
      return club(
        [],
        (id, index) => {
          if (id === 0) firstIndex = index;
          if (index > firstIndex) throw new Error("a flaw");
        },
        true,
      );
    };
    const limits = { rowsRewrittenPerEntryMax: 1, followerWaitMaxMs: 60_000 };
    const { a, b } = await startBanks(() => ({ stateMachine: withBatchedMigrations(stalling()), limits }), {
      api: clubApi,
    });
    const read = async ({ url }: Stage, table: string) => (await post(`${url}/queries/Read`, { table })).body;
    await a.server.upgrade({ version: 1 });
    for (const n of [0, 1, 2]) await post(`${b.url}/commands/Run`, { n });
    await expect(a.server.upgrade()).rejects.toThrow("a flaw");
    expect(await read(b, "none")).toEqual({ ...(await read(a, "none")), status: 500 });
    useLimits({ httpCallTimeoutMs: 400 });
    await expect.poll(() => read(b, "people")).toMatchObject({ status: 503, code: "ERR_MIGRATING" });
  });
});
