import { connect } from "hawser/client";
import { type ConsensusEngine, restoreBackup, type Server, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test, vi } from "vitest";
import type { AnyMessage } from "../support/build-service.ts";
import { build, clubOf, DAY_MS, mail, type Own, runner, schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";

const built = await build(schemaOf(1));

const start = (engine: ConsensusEngine, own: Own = {}) =>
  startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: clubOf(built, own), onReport() {} });

const clientOf = ({ address }: Server, Mail: (piece: AnyMessage) => AnyMessage) =>
  connect({ members: { a: address }, codec: built.clientCodec(1), jobs: { Mail } as never });

const keptBy = (server: Server) => ({
  jobs: [...(server.inspect()?.jobs() ?? [])],
  timers: [...(server.inspect()?.timers() ?? [])],
  figures: server.serviceStatus().systemTables,
});

test("a backup and a restore keep failed jobs, lines and repetitions", async () => {
  await using original = await start(memoryEngine());
  await using failing = await clientOf(original, () => {
    throw new Error("no stamp");
  });
  const [head = 0] = await runner((command) => failing.submit(command))(({ work, timers }) => {
    timers.tick.repeat(1, { everyMs: DAY_MS });
    timers.tick.repeat(2, { cron: "@yearly" });
    return ["x", "y", "z"].map((to) => work.inOrder("line", mail(to)));
  });
  await expect.poll(() => keptBy(original).figures).toMatchObject({ failedJobs: 1, queuedJobs: 2, repeatingTimers: 2 });
  const directory = newDirectory();
  expect(await restoreBackup(lmdbEngine({ directory }), original.backup())).toMatchObject({ workCount: 2 });

  await using restored = await start(lmdbEngine({ directory }));
  const sent: unknown[] = [];
  await using worker = await clientOf(restored, ({ to }) => {
    sent.push(to);
    return { type: "Sent" };
  });
  expect(keptBy(restored)).toEqual(keptBy(original));
  await runner((command) => worker.submit(command))(({ work }) => [
    work.inOrder("line", mail("new")),
    work.retry(head),
  ]);
  await expect.poll(() => sent).toEqual(["x", "y", "z", "new"]);
});

test("repetitions go on after a restore that moves the deadlines back", async () => {
  const HOUR_MS = 3_600_000;
  const real = Date.now;
  let aheadMs = 365 * DAY_MS;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => real() + aheadMs);
  onTestFinished(() => clock.mockRestore());
  const fired = new Set<unknown>();
  const own: Own = {
    timers: {
      tick(key) {
        if (key === 3 && aheadMs > DAY_MS) throw new Error("not now");
        fired.add(key);
      },
    },
  };
  await using original = await start(memoryEngine(), own);
  await using client = await clientOf(original, () => ({ type: "Sent" }));
  const inHalfAnHour = `${new Date(Date.now() + HOUR_MS / 2).getUTCMinutes()} * * * *`;
  await runner((command) => client.submit(command))(({ timers }) => {
    timers.tick.repeat(1, { everyMs: HOUR_MS });
    timers.tick.repeat(2, { cron: inHalfAnHour });
    timers.tick.repeat(3, { cron: "* * * * * *" });
  });
  await expect.poll(() => keptBy(original).figures, { timeout: 10_000 }).toMatchObject({ failedTimers: 1 });
  await runner((command) => client.submit(command))(({ timers }) => timers.tick.repeat(4, { everyMs: DAY_MS }));
  aheadMs = 0;
  const directory = newDirectory();
  const { timeRepair } = await restoreBackup(lmdbEngine({ directory }), original.backup());
  expect(timeRepair).toMatchObject({ movesDeadlines: true });
  await client.close();
  await original.stop();
  fired.clear();

  aheadMs = HOUR_MS + 60_000;
  await using restored = await start(lmdbEngine({ directory }), own);
  await expect.poll(() => [...fired].sort()).toEqual([1, 3]);
  const waits = keptBy(restored).timers.map(({ key, dueAtUnixMs = 0 }) => [
    key,
    Math.round((2 * (dueAtUnixMs - Date.now())) / HOUR_MS) / 2,
  ]);
  expect(Object.fromEntries(waits)).toEqual({ 1: 1, 2: 0.5, 3: expect.closeTo(0), 4: 23 });
});
