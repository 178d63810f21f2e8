import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type ConsensusEngine, restoreBackup, type Server, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import type { AnyMessage } from "../support/build-service.ts";
import { build, clubOf, DAY_MS, mail, runner, schemaOf } from "../support/club.ts";

const built = await build(schemaOf(1));

const start = (engine: ConsensusEngine) =>
  startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: clubOf(built), onReport() {} });

const clientOf = ({ address }: Server, Mail: (piece: AnyMessage) => AnyMessage) =>
  connect({ members: { a: address }, codec: built.clientCodec(1), work: { Mail } as never });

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
  const directory = mkdtempSync(join(tmpdir(), "hawser-club-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await restoreBackup(lmdbEngine({ directory }), original.backup());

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
